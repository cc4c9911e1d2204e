// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/published_tensors.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <cstdlib>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/weights/model_weights.h"
#include "libfrag/weights/public_tensors.h"
#include "tests/support/support.h"

namespace frag::trainer {
namespace {

// A hub's cache, and a network that has begun with the weights that it is given.
struct CachedEncoder {
  const test::TempDir cache;
  rounds::ModelWeights encoder{
      {.tensors = {{.name = "conv1.weight", .shape = {2}}, {.name = "layer1.weight", .shape = {2}}},
       .card = {},
       .report = {}},
      {{{1, 2}, {}}, {{3, 4}, {}}}};

  CachedEncoder() { ::setenv("HF_HUB_CACHE", cache.path().c_str(), 1); }
  ~CachedEncoder() { ::unsetenv("HF_HUB_CACHE"); }

  void download_as(const std::string& folder) const {
    const std::string commit(40, 'a');
    const std::filesystem::path model = cache.path() / folder, files = model / "snapshots" / commit;
    make_folders(model / "refs");
    make_folders(files);
    write_file_atomic(model / "refs/main", commit);
    write_file_atomic(files / "config.json", "{}");
    write_file_atomic(files / "preprocessor_config.json", "{}");
    write_file_atomic(files / "model.safetensors", rounds::write_weights(encoder));
  }

  std::vector<std::string> public_after_training(const std::string& name) const {
    rounds::ModelWeights trained = encoder;
    trained.numbers[1].floats[0] = std::nextafter(3.0F, 4.0F);
    trained.layout.card = {{"seen", {{"published", {name}}}}};
    std::string file = rounds::write_weights(trained);
    mark_published_tensors(file);
    CHECK(rounds::read_weights(rounds::parse_weights(file)).numbers[1].floats ==
          trained.numbers[1].floats);
    std::vector<std::string> digests;
    for (const auto& one : rounds::public_tensors_in(file, file.size()))
      digests.push_back(one.sha256);
    return digests;
  }
};

}  // namespace

TEST_CASE("of a published encoder, only the unchanged tensors are public") {
  const CachedEncoder hub;
  CHECK(hub.public_after_training("timm/tiny").empty());
  hub.download_as("models--timm--tiny");
  CHECK(hub.public_after_training("timm/tiny") ==
        std::vector{sha256_hex(rounds::bytes_of(hub.encoder.numbers[0]))});
}

TEST_CASE("a model of the hub that may be private is not public, nor is a user's file") {
  const CachedEncoder hub;
  hub.download_as("models--hospital--tiny");
  hub.download_as("models--timm--tiny");
  CHECK(hub.public_after_training("hospital/tiny").empty());
  CHECK(hub.public_after_training("tiny.safetensors").empty());
}

}  // namespace frag::trainer
