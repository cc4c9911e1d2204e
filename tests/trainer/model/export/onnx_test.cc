// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <opencv2/dnn.hpp>

#include "tests/trainer/learning_sets.h"
#include "trainer/model/export/export.h"
#include "trainer/nn/network.h"

using namespace frag::trainer;

namespace {

// The logits that OpenCV computes from an ONNX file.
std::vector<float> by_opencv(const std::string& file, const FragmentSet& set) {
  cv::dnn::Net net = cv::dnn::readNetFromONNX(file.data(), file.size());
  const int edge = static_cast<int>(set.shape().edge);
  const int channels = static_cast<int>(set.shape().channels);
  std::vector<cv::Mat> images;
  for (std::size_t i = 0; i < set.size(); ++i)
    std::copy_n(set.pixels(i), set.values(),
                images.emplace_back(edge, edge, CV_8UC(channels)).data);
  net.setInput(cv::dnn::blobFromImages(images));
  const cv::Mat logits = net.forward();
  return {logits.begin<float>(), logits.end<float>()};
}

}  // namespace

TEST_CASE("OpenCV reads every convolutional network as ONNX and computes the same logits") {
  for (const ModelInfo& model : list_models()) {
    if (model.name == kTransformer) continue;      // transformer_test.py reads it with ONNX Runtime
    if (task_of(model.target).has_maps) continue;  // maps_test.py and objects_test.py read them
    INFO(model.name);
    const std::int64_t edge = std::max<std::int64_t>(model.smallest_input, 64);
    const FragmentSet set = frag::test::striped_set(3, 1, edge);
    Network network(frag::test::striped_card(set, model.name), 1);
    const std::vector<float> expected = network.logits(set);
    network.set_temperature(2);
    const std::vector<float> found = by_opencv(to_onnx({Network(network.numbers(), "copy")}), set);
    REQUIRE(found.size() == expected.size());
    // Untrained networks without a mean of their own may return huge numbers.
    float largest = 1;
    for (const float logit : expected) largest = std::max(largest, std::abs(logit));
    for (std::size_t i = 0; i < found.size(); ++i)
      CHECK(std::abs(2 * found[i] - expected[i]) < 1e-4F * largest);
  }
}

TEST_CASE("OpenCV reads networks with depths, whose files lack the later layers") {
  const FragmentSet set = frag::test::striped_set(GENERATE(1U, 3U));
  Network network(frag::test::striped_card(set, GENERATE("resnet18", "mobilenet_v3_small")), 1);
  std::vector<std::size_t> sizes;
  for (const auto& depths : {network.usual_depths(), std::vector<std::int64_t>{2}}) {
    network.set_depths(depths);
    std::vector<float> weight(3 * static_cast<std::size_t>(network.feature_count()));
    for (std::size_t i = 0; i < weight.size(); ++i) weight[i] = static_cast<float>(i % 7);
    network.set_head(weight, std::vector<float>(3));
    const std::string file = to_onnx({Network(network.numbers(), "copy")});
    CHECK_THAT(by_opencv(file, set), Catch::Matchers::Approx(network.logits(set)).epsilon(1e-4F));
    sizes.push_back(file.size());
  }
  CHECK(sizes[1] < sizes[0] / 10);
}

TEST_CASE("OpenCV scales each colour of each fragment of a batch") {
  FragmentSet set({.edge = 32, .channels = 3});
  for (std::uint32_t i = 0; i < 3; ++i) set.add(frag::test::striped_image(i, i), i, i);
  ModelCard card = frag::test::striped_card(set);
  card.channels = 3;
  card.mean = {60, 100, 140};
  card.deviation = {30, 50, 70};
  CHECK_THAT(by_opencv(to_onnx({Network(card, 1)}), set),
             Catch::Matchers::Approx(Network(card, 1).logits(set)).margin(1e-4F));
}
