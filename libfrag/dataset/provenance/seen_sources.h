// SPDX-License-Identifier: Apache-2.0
//
// Which images a network and its ancestors have seen, so that an evaluation can tell whether it
// measures on them. It holds short digests, but no names, classes or groups.
//
// Values and pure functions; any thread.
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
  others,  // but none of those that it reserves
  any,
};

// One training. The sets hold the SourceKeys of sources.
struct TrainingRecord {
  std::string dataset{};              // id
  std::vector<std::string> splits{};  // of that dataset, which it drew from; empty: unknown
  std::string preparation{};          // preparation_of() its pixels; empty: unknown
  bool original_files = false;        // its keys of files are those of the user's files
  Unrecorded unrecorded = Unrecorded::none;
  KeySet trained{};
  KeySet validated{};  // these chose an epoch, a decay or the temperature
  KeySet reserved{};   // no worker of its job may train on these, whatever its dataset

  bool operator==(const TrainingRecord&) const = default;
};

struct SeenSources {
  std::vector<std::string> published{};     // weights of other programs that it began with
  std::vector<TrainingRecord> trainings{};  // oldest first

  // Puts those of the weights that a training began with first.
  void inherit(const SeenSources& earlier);

  bool operator==(const SeenSources&) const = default;
};

// Equal if the same file gets the same pixels.
std::string preparation_of(const Recipe& recipe, Decoder decoder);

// Each vector has a flag per source, or is empty.
struct SourceUse {
  std::vector<bool> trained{}, validated{}, reserved{};
};
TrainingRecord record_of(const Catalog& catalog, const SourceUse& use);

Json to_json(const SeenSources& seen);
// Errc::bad_input begins with `what`.
SeenSources seen_sources_from_json(const Json& json, const std::string& what);

// Looks up the sources of a catalogue. Finds copies of a file or of its pixels, but no other views.
class SeenCheck {
 public:
  // Both must outlive it.
  SeenCheck(const SeenSources& seen, const Catalog& catalog);

  Answer trained(std::uint32_t source) const;
  bool validated(std::uint32_t source) const;
  // Of the newest training, which is that of the job.
  Answer trained_in_job(std::uint32_t source) const;
  Answer reserved_by_job(std::uint32_t source) const;

  // Why trained() may answer "cannot tell", and the way out if there is one.
  std::string doubt() const;
  // Whether a training prepared pixels otherwise, so that only copies of whole files are found.
  bool compares_only_files() const;

 private:
  bool has_same_pixels(const TrainingRecord& record) const;
  bool can_compare(const TrainingRecord& record) const;
  Answer find(const TrainingRecord& record, const KeySet& set, const SourceKeys& keys) const;
  Answer trained_in(const TrainingRecord& record, std::uint32_t source) const;

  const SeenSources& seen_;
  const Catalog& catalog_;
  const TrainingRecord own_;  // of a training on the catalogue, without sources
};

}  // namespace frag
