// SPDX-License-Identifier: Apache-2.0
//
// PyTorch 2 wrote the files in tests/fuzz/inputs/torch_file: "weight" is [[-2.5, -1.5, -0.5], [0.5,
// 1.5, 2.5]], and "count" is 7.
#include "trainer/encoders/checkpoints/torch_file.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "tests/support/source_file.h"
#include "trainer/encoders/checkpoints/foreign_safetensors.h"
#include "trainer/encoders/checkpoints/pickled_tensors.h"

using namespace frag;
using namespace frag::trainer;
using Catch::Matchers::Contains;

namespace {

std::string file_of(const std::string& name) {
  return read_file(test::source_file("tests/fuzz/inputs/torch_file/") + name + ".pth");
}

const std::vector<float> kWeight{-2.5, -1.5, -0.5, 0.5, 1.5, 2.5};

}  // namespace

TEST_CASE("a file of torch.save() is read in every form that a state dict has") {
  const auto [name, prefix] = GENERATE(table<std::string, std::string>({{"state-dict", ""},
                                                                        {"checkpoint", "module."},
                                                                        {"parameters", ""},
                                                                        {"half", ""},
                                                                        {"bfloat16", ""},
                                                                        {"transposed", ""},
                                                                        {"before-1.6", ""}}));
  CAPTURE(name);
  const auto weights = read_torch_file(file_of(name));
  REQUIRE(weights.layout.tensors.size() == 2);
  CHECK(weights.layout.tensors[0].name == prefix + "weight");
  CHECK(weights.layout.tensors[0].shape == std::vector<std::int64_t>{2, 3});
  CHECK(weights.numbers[0].floats == kWeight);
  CHECK(weights.numbers[1].integers == std::vector<std::int64_t>{7});
}

TEST_CASE("a tensor that is a part of another is read with its strides") {
  const auto weights = read_torch_file(file_of("slice"));
  CHECK(weights.numbers[1].floats == std::vector<float>{5, 6, 9, 10});
}

TEST_CASE("a file that is no state dict is refused with the reason") {
  const auto [name, reason] = GENERATE(table<std::string, std::string>(
      {{"call", "it would run posix.system, which a state dict does not need. Nothing was run"},
       {"nothing", "has no tensors"},
       {"outside", "tensor \"weight\": it lies outside its storage"},
       {"claims", "tensor \"weight\": it claims more numbers than its file holds"}}));
  CHECK_THROWS_WITH(read_torch_file(file_of(name)), Contains(reason));
}

TEST_CASE("tensors and dicts are read as Python 2 and the first PyTorch pickled them") {
  std::string_view pickle =
      "ccollections\nOrderedDict\n](](U\x06weightctorch._utils\n_rebuild_tensor\n("
      "(U\x07storagectorch\nFloatStorage\nU\x01xtQK\x01K\x02\x85K\x01\x85tRee\x85R.";
  const Pickled pickled = take_tensors(pickle);
  REQUIRE(pickled.tensors.size() == 1);
  CHECK(pickled.tensors[0].name == "weight");
  CHECK(pickled.tensors[0].shape == std::vector<std::int64_t>{2});
}

TEST_CASE("safetensors of other programs may have bfloat16, but must be whole") {
  const std::string file =
      read_file(test::source_file("tests/fuzz/inputs/foreign_safetensors/bfloat16"));
  const auto weights = read_foreign_safetensors(file).value();
  CHECK(weights.of(*weights.layout.find("weight")).floats == std::vector<float>{1, -2});
  CHECK(weights.of(*weights.layout.find("count")).integers == std::vector<std::int64_t>{7});
  CHECK_THROWS_WITH(read_foreign_safetensors(file.substr(0, file.size() - 1)),
                    Contains("truncated"));
}

TEST_CASE("a truncated file is refused at every length") {
  const std::string whole = file_of(GENERATE("state-dict", "before-1.6"));
  for (std::size_t length = 0; length < whole.size(); length += 13) {
    CAPTURE(length);
    CHECK_THROWS_AS(read_torch_file(whole.substr(0, length)), Error);
  }
}
