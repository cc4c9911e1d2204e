// SPDX-License-Identifier: Apache-2.0
//
// A parcel is what a worker gets for a part of a prediction: the pixels that the model reads, and
// instructions. Each is stored as one source of the job's dataset (python/worker/protocol.md).
#pragma once

#include <cstdint>

#include "libfrag/base/json.h"
#include "libfrag/dataset/catalog.h"
#include "libfrag/image/image.h"

namespace frag::trainer {

inline constexpr char kPredictedParts[] = "predict";  // the kind of such a rounds::Computation

struct Parcel {
  Json order = Json::object();  // tells the model what to compute from `pixels`
  Image pixels{};      // a region, or tiles stacked vertically; empty if nothing is left to compute
  double seconds = 0;  // the estimated time to compute it on one core
  std::uint64_t result_bytes = 0;  // an upper bound on the size of the result
};

// The raw bytes of `pixels` as an 8-bit grey image, so that one recipe serves any pixel format.
Image stored_parcel(const Image& pixels);
// A parcel's entry in a job: its `order`, with the keys "source", "channels" and "bits".
Json entry_of_parcel(const Parcel& parcel, std::uint32_t source);

// The number of the source that stores the parcel. Errc::bad_input if `catalog` lacks it.
std::uint32_t source_of_parcel(const Json& entry, const Catalog& catalog);
// Reverses stored_parcel(). Errc::bad_input if the entry's channels and bits do not fit `stored`.
Image pixels_of_parcel(const Json& entry, const Image& stored);

}  // namespace frag::trainer
