// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/model_weights.h"

#include <catch2/catch.hpp>

#include "tests/libfrag/rounds/weights.h"

using namespace frag;
using namespace frag::rounds;

namespace {

// A file with a matrix, a vector, statistics and a counter.
std::string small_file(const std::vector<float>& matrix, const std::vector<float>& vector) {
  return testing::Weights()
      .counters("seen", {7})
      .floats("matrix", matrix)
      .shaped({2, 1})
      .floats("mean", {3, 4}, TensorKind::buffer)
      .floats("vector", vector)
      .card({{"model", "tiny"}})
      .file();
}

ModelWeights weights_in(const std::string& file) {
  return read_weights(parse_weights(file));
}

Error error_of_mismatch(const ModelWeights& weights, const TensorInfo& tensor) {
  try {
    weights.of(tensor);
  } catch (const Error& error) {
    return error;
  }
  return Error(Errc::internal, "no error");
}

}  // namespace

TEST_CASE("reading and writing weights gives the same bytes") {
  const std::string file = write_weights(weights_in(small_file({1, 2}, {5})));
  CHECK(write_weights(weights_in(file)) == file);
  CHECK(weights_in(file).layout.card == weights_in(small_file({1, 2}, {5})).layout.card);
}

TEST_CASE("with_floats() puts the numbers back where floats_of() found them") {
  const ModelWeights weights = weights_in(small_file({1, 2}, {5}));
  const std::vector<TensorInfo> tensors = parameters_of(weights.layout);
  std::vector<float> floats = floats_of(weights, tensors);
  CHECK(floats == std::vector<float>{1, 2, 5});
  CHECK(write_weights(with_floats(weights, tensors, floats)) == write_weights(weights));
  floats.back() = 9;
  CHECK(floats_of(with_floats(weights, tensors, floats), tensors) == floats);
  CHECK_THROWS(with_floats(weights, tensors, std::vector<float>(2)));
  CHECK_THROWS(with_floats(weights, tensors, std::vector<float>(4)));
}

TEST_CASE("a change has parameters as start - now, and everything else as it is now") {
  const ModelWeights start = weights_in(small_file({1, 2}, {5}));
  ModelWeights now = weights_in(small_file({0.5f, 4}, {5}));
  now.of(*now.layout.find("seen")).integers = {8};
  now.of(*now.layout.find("mean")).floats = {6, 6};
  const ModelWeights change = change_from(start, now);
  CHECK(floats_of(change, parameters_of(start.layout)) == std::vector<float>{0.5f, -2, 0});
  CHECK(change.of(*start.layout.find("seen")).integers == std::vector<std::int64_t>{8});
  CHECK(change.of(*start.layout.find("mean")).floats == std::vector<float>{6, 6});
}

TEST_CASE("the message names a tensor that is missing or has another shape") {
  const ModelWeights weights = weights_in(small_file({1, 2}, {5}));
  TensorInfo tensor = *weights.layout.find("matrix");
  tensor.shape = {1, 2};
  CHECK(error_of_mismatch(weights, tensor).code() == Errc::bad_input);
  tensor.name = "other";
  CHECK(std::string(error_of_mismatch(weights, tensor).what()).find("\"other\"") !=
        std::string::npos);
}
