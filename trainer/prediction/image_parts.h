// SPDX-License-Identifier: Apache-2.0
//
// A model's work on one image, in parts. A part is an address: its number, the image and the
// options decide its result, so any thread or machine can compute it at any time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "trainer/data/parcel.h"
#include "trainer/data/part_result.h"

namespace frag::trainer {

// Part of the keys of kept work. Raise it if parts are numbered anew, or their results change form.
inline constexpr int kVersionOfParts = 1;

// Estimates the seconds that one core needs for that many multiply-adds of inference.
inline double seconds_of_operations(double multiply_adds) {
  constexpr double kPerSecond = 40e9;
  return multiply_adds / kPerSecond;
}

class ImageParts {
 public:
  ImageParts() = default;
  virtual ~ImageParts() = default;
  ImageParts(const ImageParts&) = delete;
  ImageParts& operator=(const ImageParts&) = delete;

  virtual std::size_t size() const = 0;
  // Returns the name under which the part's result is stored in ResumeCache.
  virtual std::string name_of(std::size_t part) const { return std::to_string(part); }
  // Estimates the seconds that one core needs for the part, if no even region is skipped.
  virtual double seconds_of(std::size_t part) const = 0;
  // Whether each thread should take parts of its own, instead of helping with one.
  virtual bool go_side_by_side() const { return false; }
  // Computes the part. With a `parcel`, the model's work is put there for a worker instead, whose
  // answer the caller must append to the result.
  virtual ComputedPart compute(std::size_t part, Parcel* parcel) const = 0;

  // False if the results taken so far make this part needless.
  virtual bool needs(std::size_t /*part*/) const { return true; }
  // Whether this part's result can make later parts needless. Such parts come first.
  virtual bool decides(std::size_t /*part*/) const { return false; }
  // Adds a part's result to that of the image. Call it for each needed part, in ascending order.
  virtual void take(std::size_t part, const ComputedPart& result) = 0;
  // Returns the share of the work so far that was skipped as uniform.
  virtual double passed_over() const = 0;
};

// Calls work(i) for each i below `count`: in turn, or `at_once` by side_by_side().
void call_each(std::size_t count, bool at_once, const std::function<void(std::size_t)>& work);
// Passes result_of(part) to take() for each needed part, in order. `result_of` runs on any thread.
void take_parts(ImageParts& parts, const std::function<ComputedPart(std::size_t)>& result_of);

// A packed model as the owner and the workers of a grid use it. Orders and answers are untrusted; a
// malformed one causes Errc::bad_input.
class ParcelModel {
 public:
  ParcelModel() = default;
  virtual ~ParcelModel() = default;
  ParcelModel(const ParcelModel&) = delete;
  ParcelModel& operator=(const ParcelModel&) = delete;

  virtual std::string weights() const = 0;
  // Returns the network as a list of calls for JobSpec::calls; null if pip workers cannot run it.
  virtual Json calls() = 0;
  // Whether answer(), and compute() of the model's parts, may run in parallel in side_by_side().
  virtual bool is_shared() const = 0;

  virtual ComputedPart answer(const Json& order, const Image& pixels) = 0;
  // Throws Errc::bad_input unless `answer` fits `order`, so that take() can trust its sizes.
  virtual void require_whole(const Json& order, const ComputedPart& answer) const = 0;
  // Recomputes a sample of `answer` that `choice` picks. Returns the mismatch in words, or "".
  virtual std::string fault_of(const Json& order, const Image& pixels, const ComputedPart& answer,
                               std::uint64_t choice) = 0;
};

}  // namespace frag::trainer
