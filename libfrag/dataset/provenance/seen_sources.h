// SPDX-License-Identifier: Apache-2.0
//
// Records which images a network and its ancestors were trained on, so that an evaluation can
// detect leakage. It holds short digests, but no names, classes or groups. Pure; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/origin.h"
#include "libfrag/dataset/provenance/key_set.h"

namespace frag {

// Whether a training also saw images that its record lacks.
enum class Unrecorded {
  none,
  others,  // it did, but none of those in TrainingRecord::reserved
  any,     // it may have seen any image
};

// The images that one training used. The sets hold the SourceKeys of sources.
struct TrainingRecord {
  std::string dataset{};              // the id of the training's dataset
  std::vector<std::string> splits{};  // the splits that it trained on; empty: unknown
  std::string preparation{};          // preparation_of() its recipe; empty: unknown
  bool original_files = false;        // its file keys are of originals, not of stripped copies
  Unrecorded unrecorded = Unrecorded::none;
  KeySet trained{};
  KeySet validated{};  // images that chose an epoch, a weight decay or the temperature
  KeySet reserved{};   // held-out images: no worker of the job may train on them, in any dataset

  bool operator==(const TrainingRecord&) const = default;
};

struct SeenSources {
  std::vector<std::string> published{};     // pretrained weights that it started from
  std::vector<TrainingRecord> trainings{};  // oldest first

  // Prepends `earlier`, the record of the weights that this training started from.
  void inherit(const SeenSources& earlier);

  bool operator==(const SeenSources&) const = default;
};

// A digest of the settings that turn a file into a source's pixels. Equal digests: equal pixels.
std::string preparation_of(const Recipe& recipe, Decoder decoder);

// How a training used the sources of a catalogue. Each vector has a flag per source, or is empty.
struct SourceUse {
  std::vector<bool> trained{}, validated{}, reserved{};
};
TrainingRecord record_of(const Catalog& catalog, const SourceUse& use);

Json to_json(const SeenSources& seen);
// Parses the output of to_json(). The message of Errc::bad_input begins with `what`.
SeenSources seen_sources_from_json(const Json& json, const std::string& what);

// Tells whether a model has seen a catalogue's sources. Finds only equal files or equal pixels.
class SeenCheck {
 public:
  // `seen` and `catalog` must outlive this object.
  SeenCheck(const SeenSources& seen, const Catalog& catalog);

  Answer trained(std::uint32_t source) const;
  bool validated(std::uint32_t source) const;
  // Whether the newest training, which is the job's, lists `source` as trained on, or as held out.
  Answer trained_in_job(std::uint32_t source) const;
  Answer reserved_by_job(std::uint32_t source) const;

  // A message that says why trained() may answer `cannot_tell`, with a remedy if there is one.
  std::string doubt() const;
  // Whether a training prepared pixels differently, so that only copies of whole files are found.
  bool compares_only_files() const;

 private:
  bool has_same_pixels(const TrainingRecord& record) const;
  bool can_compare(const TrainingRecord& record) const;
  Answer find(const TrainingRecord& record, const KeySet& set, const SourceKeys& keys) const;
  Answer trained_in(const TrainingRecord& record, std::uint32_t source) const;

  const SeenSources& seen_;
  const Catalog& catalog_;
  const TrainingRecord own_;  // describes `catalog_` for comparisons; its sets are empty
};

}  // namespace frag
