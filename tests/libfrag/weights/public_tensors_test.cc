// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/public_tensors.h"

#include <catch2/catch.hpp>

#include "libfrag/base/digest.h"
#include "libfrag/weights/model_weights.h"
#include "tests/libfrag/rounds/weights.h"

namespace frag::rounds {
namespace {

const std::string kPlain = testing::Weights()
                               .floats("first", {1, 2})
                               .floats("own", {3})
                               .floats("last", {4, 5, 6}, TensorKind::fixed)
                               .card({{"model", "vit"}})
                               .file();

std::string marked_weights() {
  return with_public_tensors(kPlain, [](const TensorInfo& one) { return one.name != "own"; });
}

}  // namespace

TEST_CASE("the list of public tensors changes no weights, and does not outlast their file") {
  const std::string file = marked_weights();
  const std::vector<PublicTensor> listed = public_tensors_in(file, file.size());
  REQUIRE(listed.size() == 2);
  for (const PublicTensor& one : listed)
    CHECK(one.sha256 == sha256_hex(file.substr(one.offset, one.bytes)));
  CHECK((!listed[0].is_fixed && listed[1].is_fixed));
  CHECK(write_weights(read_weights(parse_weights(file))) == kPlain);
  const auto none = [](const TensorInfo&) { return false; };
  CHECK(with_public_tensors(kPlain, none) == kPlain);
  const std::string cleared = with_public_tensors(file, none);
  CHECK(public_tensors_in(cleared, cleared.size()).empty());
}

TEST_CASE("thin weights become whole only from kept tensors that have their digests") {
  const testing::TempDir dir;
  const std::string file = marked_weights();
  const std::vector<PublicTensor> listed = public_tensors_in(file, file.size());
  write_file_atomic(dir / "thin", without_public_tensors(file));
  const FileReader thin(dir / "thin");
  CHECK(thin.size() == file.size() - 5 * sizeof(float));
  std::string tuned = file;
  tuned[listed[0].offset] ^= 1;
  CHECK(without_public_tensors(tuned) == tuned);
  PublicTensors kept(dir / "kept");
  const auto restored = [&] {
    std::string whole;
    const auto write = [&](std::string_view bytes) { whole += bytes; };
    return restore_public_tensors(thin, file.size(), kept, write) ? whole : "";
  };

  for (const PublicTensor& one : listed) kept.keep(one, std::string(one.bytes, 'x'));
  CHECK(restored().empty());
  for (const PublicTensor& one : listed) kept.keep(one, file.substr(one.offset, one.bytes));
  CHECK(restored() == file);
  write_file_atomic(dir / "kept" / listed[1].sha256, std::string(listed[1].bytes, 'x'));
  CHECK(restored().empty());
}

}  // namespace frag::rounds
