// SPDX-License-Identifier: Apache-2.0
//
// The sample to fetch. It is drawn locally, so that data from mirrors can be checked against it.
//
// Immutable once made; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/export/archive/sample_tar.h"
#include "libfrag/export/sample_layout.h"

namespace frag {

struct WantedSample {
  SampleSpec spec;
  SampleList list;
  SampleFormat format = SampleFormat::raw;
  std::string dataset;               // id
  std::vector<std::string> classes;  // names, by number
  // Must outlive this object; null if only packed shards are known of the dataset.
  const Catalog* catalog = nullptr;

  // The key of the fragment at a position.
  std::string key(std::uint64_t position) const {
    return sample_key(list.at(position), position, spec.repeats);
  }

  // Why `fragment` is not the one for `position`; empty if it is, as far as the catalogue can tell.
  std::string problem(std::uint64_t position, const EncodedFragment& fragment) const {
    if (catalog == nullptr) return "";
    return fragment_problem(*catalog, list.at(position), key(position), fragment);
  }
};

}  // namespace frag
