// SPDX-License-Identifier: Apache-2.0
//
// Exports a network for export_test.py.
//
//   probe export MODEL CHANNELS EDGE STEPS FOLDER
//
// Initialises a network from a fixed seed and trains it for STEPS steps, so that its batch norms
// have statistics. Writes model.pt and model.onnx to FOLDER, and said.safetensors with
//   exact, large, small                        fragments of the network's input size, larger and
//                                              smaller: integers [n, channels, height, width]
//   exact_logits, large_logits, small_logits   the network's logits for them
#include <cmath>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/image/image.h"
#include "libfrag/weights/safetensors.h"
#include "tests/probe/probe.h"
#include "trainer/model/export/export.h"
#include "trainer/nn/network.h"
#include "trainer/nn/training/training.h"

using namespace frag;
using namespace frag::trainer;

namespace {

constexpr std::int64_t kFragments = 6;

// Waves of random length, direction, brightness and contrast, with a little noise.
Image random_image(std::int64_t width, std::int64_t height, std::int64_t channels,
                   SplitMix64& stream) {
  const auto draw = [&stream](std::uint64_t from, std::uint64_t to) {
    return static_cast<double>(from + stream.below(to - from));
  };
  Image image(width, height, channels);
  for (std::int64_t c = 0; c < channels; ++c) {
    const double middle = draw(60, 190), depth = draw(5, 55), across = draw(5, 60),
                 down = draw(5, 60);
    for (std::int64_t y = 0; y < height; ++y) {
      for (std::int64_t x = 0; x < width; ++x) {
        const double wave =
            std::sin((across * static_cast<double>(x)) / static_cast<double>(width) +
                     (down * static_cast<double>(y)) / static_cast<double>(height));
        image.row(y)[x * channels + c] =
            static_cast<std::uint8_t>(middle + depth * wave + draw(0, 8));
      }
    }
  }
  return image;
}

// Collects fragments and their logits as tensors of a safetensors file.
class Recorder {
 public:
  explicit Recorder(Network& network) : network_(network) {}

  void record(const std::string& name, std::int64_t width, std::int64_t height,
              SplitMix64& stream) {
    const std::int64_t channels = network_.card().channels;
    FragmentSet set(network_.input());
    std::vector<std::int64_t> pixels;
    for (std::int64_t i = 0; i < kFragments; ++i) {
      const Image image = random_image(width, height, channels, stream);
      set.add(image, 0, 0);
      for (std::int64_t c = 0; c < channels; ++c) {
        for (std::int64_t y = 0; y < height; ++y) {
          for (std::int64_t x = 0; x < width; ++x) pixels.push_back(image.row(y)[x * channels + c]);
        }
      }
    }
    const std::vector<float> logits = network_.logits(set);
    const auto classes = static_cast<std::int64_t>(network_.card().classes.size());
    add({.name = name,
         .dtype = rounds::DType::i64,
         .kind = rounds::TensorKind::counter,
         .shape = {kFragments, channels, height, width}},
        pixels.data());
    add({.name = name + "_logits", .shape = {kFragments, classes}}, logits.data());
  }

  std::string file() {
    std::vector<rounds::TensorInfo> infos;
    for (const Recorded& one : recorded_) infos.push_back(one.info);
    std::string file = rounds::make_header(infos, nullptr);
    for (const rounds::TensorInfo& info : infos) {
      for (const Recorded& one : recorded_) file += one.info.name == info.name ? one.bytes : "";
    }
    return file;
  }

 private:
  struct Recorded {
    rounds::TensorInfo info;
    std::string bytes;
  };

  template <class Number>
  void add(const rounds::TensorInfo& info, const Number* numbers) {
    recorded_.push_back({info, std::string(reinterpret_cast<const char*>(numbers),
                                           info.elements() * sizeof(Number))});
  }

  Network& network_;
  std::vector<Recorded> recorded_;
};

Network trained_network(const std::string& model, InputShape shape, std::int64_t steps,
                        SplitMix64& stream) {
  FragmentSet set(shape);
  for (std::uint32_t i = 0; i < 8; ++i)
    set.add(random_image(shape.edge, shape.edge, shape.channels, stream), i % 3, i);
  PixelStatistics statistics = pixel_statistics(set);
  if (model_info(model).subtracts_mean_only)
    statistics.deviation.assign(statistics.deviation.size(), 1.0);
  Network network(ModelCard{.model = model,
                            .classes = {"cells", "fibres \"long\"", "gr\xc3\xbcn"},
                            .channels = shape.channels,
                            .input = shape.edge,
                            .mean = statistics.mean,
                            .deviation = statistics.deviation},
                  7);
  Training training(network, {{.epochs = steps, .batch = 8, .learning_rate = 1e-4}});
  for (std::int64_t step = 0; step < steps; ++step) training.epoch(set, step);
  return network;
}

}  // namespace

void probe::exported(const Words& words) {
  set_compute_threads(1);
  const std::string& folder = words.at(4);
  SplitMix64 stream(5);
  const InputShape shape{.edge = std::stoll(words.at(2)), .channels = std::stoll(words.at(1))};
  Network network = trained_network(words.at(0), shape, std::stoll(words.at(3)), stream);
  Recorder recorder(network);
  recorder.record("exact", shape.edge, shape.edge, stream);
  recorder.record("large", shape.edge * 2 + 5, shape.edge * 4, stream);
  recorder.record("small", shape.edge - 3, shape.edge + 9, stream);
  write_file_atomic(folder + "/model.pt", network.torchscript());
  write_file_atomic(folder + "/model.onnx", to_onnx({std::move(network)}));
  write_file_atomic(folder + "/said.safetensors", recorder.file());
}
