// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/probe.h"

#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/base/file.h"
#include "libfrag/ingest/cut/cut.h"
#include "tests/support/support.h"
#include "tests/trainer/learning_sets.h"
#include "trainer/model/heads/fitting.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// A dataset of stripes of three widths, and random weights: even these tell widths apart.
struct StripedImages {
  test::TempDir dir;
  ProbeRequest request{.encoder = {.from = (dir / "random.safetensors").string()}, .count = 90};

  StripedImages() {
    ::setenv("XDG_CACHE_HOME", (dir / "cache").c_str(), 1);
    for (std::uint32_t i = 0; i < 30; ++i) {
      test::write_png(dir / ("images/" + std::to_string(i % 3) + "/" + std::to_string(i) + ".png"),
                      test::striped_image(i % 3, i, 64));
    }
    CutOptions options = test::small_cut(dir);
    options.recipe.split = "60/20/20";
    cut(options);
    const Network network(test::striped_card(test::striped_set(9)), 1);
    write_file_atomic(dir / "random.safetensors", network.weights());
  }

  Probe probed() const {
    const auto access = open_access({(dir / "dataset").string()});
    return probe(request, *access);
  }
};

}  // namespace

TEST_CASE("a probe learns classes that its weights were not trained on") {
  const StripedImages images;
  const Probe fitted = images.probed();
  CHECK(fitted.fragments == 90);
  CHECK(fitted.network.card().classes == std::vector<std::string>{"0", "1", "2"});
  REQUIRE(fitted.validation);
  CHECK(fitted.validation->accuracy > 0.9);
}

TEST_CASE("kept features give the same weights, and do not hide damaged images") {
  const StripedImages images;
  const std::string first = images.probed().network.weights();
  CHECK_FALSE(std::filesystem::is_empty(images.dir / "cache/libfrag/features"));
  CHECK(images.probed().network.weights() == first);
  const auto store = images.dir / "dataset/store/00000.tar";
  write_file_atomic(store, std::string(std::filesystem::file_size(store), '\0'));
  CHECK(test::error_of([&] { images.probed(); }).code() == Errc::bad_input);
}

TEST_CASE("a probe works without a cache") {
  const StripedImages images;
  write_file_atomic(images.dir / "cache", "a file where the folder should be");
  CHECK(images.probed().fragments == 90);
}

TEST_CASE("a feature that is nearly always the same gets no large weight") {
  // The first feature tells both classes apart; the second is 0, except for one fragment.
  const std::vector<float> odd_one{-1, 1e-4f}, even{-1, 0}, odd{1, 0};
  Examples set{.classes = 2, .width = 2, .features = {odd_one}, .targets = {0}};
  for (std::uint32_t i = 1; i < 100; ++i) {
    set.targets.push_back(i % 2);
    set.features.emplace_back(i % 2 == 0 ? even : odd);
  }
  const LinearHead head = fit_logistic(set, 0.01);
  CHECK(std::abs(head.weight[1]) < std::abs(head.weight[0]));
}

TEST_CASE("the last layer is the minimum of its loss") {
  // Two classes at -1 and 1: by symmetry the bias is 0, and the derivative by the weight w is
  // decay w - 1 / (1 + exp(2 w)) for each class.
  const std::vector<float> low{-1}, high{1};
  const LinearHead head = fit_logistic({2, 1, {low, high}, {0, 1}}, 0.1);
  const double weight = head.weight[1];
  CHECK(head.weight[0] == Approx(-weight));
  CHECK(head.bias[0] == Approx(0).margin(1e-6));
  CHECK(0.1 * weight == Approx(1 / (1 + std::exp(2 * weight)) / 1).epsilon(1e-4));
}
