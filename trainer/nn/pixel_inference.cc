// SPDX-License-Identifier: Apache-2.0
//
// A network of pixels applied to images, and the score of any network.
#include <ATen/Functions.h>
#include <ATen/Parallel.h>

#include <malloc.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <atomic>
#include <cmath>
#include <fstream>
#include <mutex>
#include <set>
#include <vector>

#include "libfrag/base/stop.h"
#include "libfrag/image/objects/object_depths.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/nn/network.h"
#include "trainer/nn/network_impl.h"

namespace frag::trainer {
namespace {

std::vector<float> finite_floats(const at::Tensor& tensor) {
  const at::Tensor dense = tensor.to(at::kCPU, at::kFloat).contiguous();
  if (!std::isfinite(dense.sum().item<double>())) throw NoNumbers(kNotFinite);
  return {dense.data_ptr<float>(), dense.data_ptr<float>() + dense.numel()};
}

std::int64_t resident_bytes() {
  std::int64_t all = 0, resident = 0;
  std::ifstream("/proc/self/statm") >> all >> resident;
  return resident * ::sysconf(_SC_PAGESIZE);
}

// glibc seldom reuses the hole of an aligned block, so region after region would grow its heap by
// gigabytes. Returning the holes each time would cost a seventh of the speed.
void limit_freed_memory() {
  constexpr std::int64_t kMostGrowth = 450 << 20;
  static std::atomic<std::int64_t> after_last = 0;
  if (resident_bytes() < after_last + kMostGrowth) return;
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
  after_last = resident_bytes();
}

// Each step undoes itself, so the same steps in reverse bring the answer back.
at::Tensor in_symmetry(at::Tensor x, int symmetry, bool back) {
  const bool transposes = (symmetry & kTranspose) != 0;
  if (transposes && !back) x = x.transpose(2, 3);
  if ((symmetry & kMirrorX) != 0) x = x.flip(3);
  if ((symmetry & kMirrorY) != 0) x = x.flip(2);
  return transposes && back ? x.transpose(2, 3) : x;
}

// The first `views` symmetries, and with `half_turn` each of them turned by 180 degrees.
std::set<int> symmetries_of(int views, bool half_turn) {
  std::set<int> all;
  for (int symmetry = 0; symmetry < views; ++symmetry)
    all.insert({symmetry, half_turn ? symmetry ^ (kMirrorX | kMirrorY) : symmetry});
  return all;
}

// The probabilities, and then the depth if there is one.
at::Tensor answers_of(const at::Tensor& logits, std::int64_t classes) {
  if (logits.size(1) == classes) return logits.softmax(1);
  return at::cat({logits.slice(1, 0, classes).softmax(1), logits.slice(1, classes).sigmoid()}, 1);
}

}  // namespace

PixelAnswers Network::map_pixels(const Image& image, int views) {
  limit_freed_memory();
  std::unique_lock lock(impl_->computing, std::defer_lock);
  if (!impl_->packed) lock.lock();
  const c10::NoGradGuard no_grad;
  if (!at::in_parallel_region()) impl_->model->eval();
  const at::Tensor levels = at::empty({1, image.height(), image.width(), image.channels()});
  impl_->normaliser.fill(image, levels.data_ptr<float>());
  const at::Tensor x = levels.permute({0, 3, 1, 2}).to(impl_->device);

  std::vector<at::Tensor> features;
  const models::DepthVisitor describe = [&](const models::AtDepth<at::Tensor>& one) {
    const std::int64_t places = one.maps.size(2) * models::kUnetCell / image.height();
    features.push_back(at::avg_pool2d(one.maps.to(at::kFloat), places));
  };
  const std::int64_t classes = std::ssize(card().classes);
  at::Tensor sum;
  const std::set<int> symmetries = symmetries_of(views, card().half_turn);
  for (const int symmetry : symmetries) {
    throw_if_stopped();
    const at::Tensor seen =
        in_symmetry(x, symmetry, false).contiguous(at::MemoryFormat::ChannelsLast);
    const at::Tensor logits = impl_->model->map_pixels(seen, symmetry == 0 ? describe : nullptr);
    const at::Tensor own = in_symmetry(answers_of(logits.to(at::kFloat), classes), symmetry, true);
    sum = symmetry == 0 ? own : sum.add_(own);
  }
  if (symmetries.size() > 1) sum.div_(std::ssize(symmetries));
  return {finite_floats(sum.slice(1, 0, classes)), finite_floats(at::cat(features, 1)),
          finite_floats(sum.slice(1, classes))};
}

void Network::weigh_classes(std::span<const double> factors) {
  const c10::NoGradGuard no_grad;
  const at::Tensor by_class = impl_->model->head().bias.view({std::ssize(factors), -1});
  for (std::size_t c = 0; c < factors.size(); ++c)
    by_class[static_cast<std::int64_t>(c)].add_(std::log(factors[c]));
}

SetScore Network::score(const FragmentSet& set) {
  if (set.shape().window == 0) {
    std::vector<float> own = logits(set);
    const std::vector<float> rows = softmax(own, card().classes.size());
    const Probabilities probabilities(rows, card().classes.size());
    return {accuracy_of(set.labels(), most_probable(probabilities)),
            cross_entropy(probabilities, set.labels()), std::move(own)};
  }
  constexpr double kLeastProbability = 1e-12;
  const std::size_t codes = set.shape().depths ? kDepthCodes : 1;
  double labelled = 0;
  SetScore sums;
  for (std::size_t i = 0; i < set.size(); ++i) {
    const std::vector<float> planes = map_pixels(set.image(i)).probabilities;
    const std::span<const std::uint8_t> mask = set.mask(i);
    for (std::size_t pixel = 0; pixel < mask.size(); ++pixel) {
      if (mask[pixel] == kUnlabelled) continue;
      std::size_t best = pixel;
      for (std::size_t at = pixel; at < planes.size(); at += mask.size())
        best = planes[at] > planes[best] ? at : best;
      const std::size_t right = mask[pixel] / codes * mask.size() + pixel;
      ++labelled;
      sums.accuracy += best == right ? 1 : 0;
      sums.cross_entropy -= std::log(std::max<double>(planes.at(right), kLeastProbability));
    }
  }
  labelled = std::max(1.0, labelled);
  return {sums.accuracy / labelled, sums.cross_entropy / labelled};
}

}  // namespace frag::trainer
