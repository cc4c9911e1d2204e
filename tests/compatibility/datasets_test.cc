// SPDX-License-Identifier: Apache-2.0
//
// Datasets and tars that earlier versions wrote keep their ids, splits, samples and pixels.
#include <catch2/catch.hpp>

#include "frag/split.h"
#include "libfrag/audit/verify.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/export/sample_export.h"
#include "libfrag/fetch/access.h"
#include "libfrag/image/image.h"
#include "tests/compatibility/fixtures.h"

using namespace frag;
using test::fixture;

namespace {

const Json& expected() {
  static const Json json = parse_json(read_file(fixture("expected.json")), "expected.json");
  return json;
}

std::string sha256_of_tar(const DatasetFolder& dataset, const SampleList& list,
                          const SampleSpec& spec) {
  FragmentRenderer renderer(dataset);
  Sha256 digest;
  export_sample(dataset.catalog(), renderer, list,
                {.format = SampleFormat::raw, .skip = 0, .limit = {}, .repeats = spec.repeats},
                [&](std::string_view bytes) { digest.update(bytes); });
  return digest.hex();
}

}  // namespace

TEST_CASE("a dataset of 0.1.0 keeps its id, its counts and the split of every source") {
  for (const auto& [name, wanted] : expected().items()) {
    INFO(name);
    const DatasetFolder dataset(fixture(name));
    const Catalog& catalog = dataset.catalog();
    CHECK(wanted["id"] == catalog.id());
    CHECK(catalog.fragments() == wanted["fragments"]);
    CHECK(catalog.kept() == wanted["kept"]);
    CHECK(Json(catalog.classes()) == wanted["classes"]);
    Json splits;
    for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
      const Source source = catalog.sources()[i];
      splits[source.name] = source.split;
    }
    CHECK(splits == wanted["sources"]);
  }
}

TEST_CASE("a dataset of 0.1.0 keeps its decoder, and its tables are written to the same bytes") {
  for (const auto& [name, wanted] : expected().items()) {
    INFO(name);
    const DatasetFolder dataset(fixture(name));
    CHECK(dataset.catalog().decoder() == Decoder::v1);
    CHECK(encode(dataset.read_tables()).dataset_json == dataset.dataset_json());
  }
}

TEST_CASE("a dataset of 0.1.0 gets the split of 0.1.0 if it is asked for again") {
  const test::TempDir dir;
  const auto path = test::fixture_copy(dir, "gels.frag");
  const std::string id = DatasetFolder(path).catalog().id();
  CHECK(resplit(path, {.split = DatasetFolder(path).catalog().recipe().split}) == id);
  CHECK(resplit(path, {.seed = 2}) != id);
  CHECK(resplit(path, {.seed = 1}) == id);
}

TEST_CASE("a sample of 0.1.0 has the same fragments") {
  for (const auto& [name, wanted] : expected().items()) {
    const DatasetFolder dataset(fixture(name));
    const Sampler sampler(dataset.catalog());
    for (const Json& sample : wanted["samples"]) {
      INFO(name << " " << sample["spec"].dump());
      const SampleList list = sampler.draw(sample_spec_from_json(sample["spec"]));
      CHECK(list.size() == sample.value("size", sample["ids"].size()));
      for (std::size_t i = 0; i < sample["ids"].size(); ++i) CHECK(list.at(i) == sample["ids"][i]);
    }
  }
}

TEST_CASE("the fragments of a dataset of 0.1.0 have the same pixels, in the same tar") {
  for (const auto& [name, wanted] : expected().items()) {
    const DatasetFolder dataset(fixture(name));
    const Sampler sampler(dataset.catalog());
    for (const Json& sample : wanted["samples"]) {
      INFO(name << " " << sample["spec"].dump());
      const SampleSpec spec = sample_spec_from_json(sample["spec"]);
      CHECK(sample["raw_tar_sha256"] == sha256_of_tar(dataset, sampler.draw(spec), spec));
    }
  }
}

TEST_CASE("datasets and tars of 0.1.0 verify") {
  for (const std::string name : {"gels.frag", "deep.frag", "shards"}) {
    INFO(name);
    CHECK(verify(fixture(name), PixelCheck::decode).damage.empty());
  }
}

TEST_CASE("tars that 0.1.0 packed have the same pixels as their dataset") {
  const DatasetFolder dataset(fixture("gels.frag"));
  FragmentRenderer renderer(dataset);
  const auto tars = open_access({fixture("shards").string()});
  int fragments = 0;
  SampleSpec all;
  all.split = "test";
  tars->read({.spec = all}, [&](const Fragment& fragment) {
    const std::string key = tars->catalog().sources()[fragment.source].name;
    const FragmentId id = std::stoull(key.substr(key.find('/') + 1));
    CHECK(pixel_digest(fragment.pixels) == pixel_digest(renderer.render(id)));
    ++fragments;
  });
  CHECK(fragments == 4);
}
