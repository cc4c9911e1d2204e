// SPDX-License-Identifier: Apache-2.0
//
// A network applied to fragments, batch by batch.
#include <ATen/Functions.h>
#include <ATen/Parallel.h>
#include <c10/core/GradMode.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cmath>
#include <functional>
#include <numeric>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/stop.h"
#include "trainer/nn/between_batches.h"
#include "trainer/nn/data_parallel/group.h"
#include "trainer/nn/devices.h"
#include "trainer/nn/kernels/processor.h"
#include "trainer/nn/kernels/threads.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/transformer_block.h"
#include "trainer/nn/network_impl.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kLargestBatch = 64;
constexpr std::size_t kPackedPixels = std::size_t{4} * 224 * 224;  // of a batch

std::function<void()> g_between_batches;

// Packed layers are fastest if their maps stay in the cache.
std::size_t packed_batch(std::int64_t edge) {
  const std::size_t fitting = kPackedPixels / static_cast<std::size_t>(edge * edge);
  return std::bit_floor(std::clamp<std::size_t>(fitting, 1, kLargestBatch));
}

// Activations of the kernels may turn NaN into 0, so the outputs would not show it.
void require_finite(const models::Model& model) {
  const c10::NoGradGuard no_grad;
  for (const auto& tensors : {model.parameters(), model.buffers()}) {
    for (const at::Tensor& tensor : tensors) {
      if (!std::isfinite(tensor.sum().item<double>())) throw NoNumbers(kNotFinite);
    }
  }
}

void pack_blocks_in_int8(models::Model& model) {
  const c10::NoGradGuard no_grad;
  for (const auto& module : model.modules()) {
    if (auto* block = dynamic_cast<models::TransformerBlock*>(module.get())) block->pack(at::kChar);
  }
}

}  // namespace

BetweenBatches::BetweenBatches(std::function<void()> check) {
  g_between_batches = std::move(check);
}

BetweenBatches::~BetweenBatches() {
  g_between_batches = nullptr;
}

Precision Network::pack(std::optional<Precision> precision) {
  impl_->model->eval();  // its calls may come from the threads of another network
  const Precision wanted = precision.value_or(
      card().precision == Precision::mixed ? Precision::automatic : card().precision);
  const std::string lacking = lacking_for_int8(card());
  if (precision == Precision::int8 && !lacking.empty())
    tell_status("int8 needs " + lacking + "; using 32 bits");
  const bool packs = impl_->device.is_cpu() && card().model != kTorchScript;
  const bool allows_mixed_precision =
      packs && kernels::bfloat16_support() != kernels::Bfloat16::absent;
  if (wanted == Precision::mixed && !allows_mixed_precision)
    tell_status(impl_->device.is_cpu()
                    ? "bfloat16 needs AVX-512 and a built-in model on the processor; using 32 bits"
                    : "on a GPU, only training can use bfloat16; using 32 bits");
  if (!packs) return Precision::full;
  const bool possible = wanted == Precision::int8 ? lacking.empty() : allows_mixed_precision;
  const Precision chosen = possible ? precision_for(wanted, card().model) : Precision::full;
  require_finite(*impl_->model);
  models::pack_layers(*impl_->model, chosen == Precision::mixed ? at::kBFloat16 : at::kFloat);
  if (chosen == Precision::int8) pack_blocks_in_int8(*impl_->model);
  impl_->packed = true;
  return chosen;
}

void Network::side_by_side(std::size_t count, const std::function<void(std::size_t)>& work) {
  impl_->model->eval();
  trainer::side_by_side(count, work);
}

std::vector<float> Network::view_features(const FragmentSet& set) {
  std::unique_lock lock(impl_->computing, std::defer_lock);
  if (!impl_->packed) lock.lock();
  return impl_->rows_of(set, 0, static_cast<std::size_t>(feature_count()), &models::Model::features,
                        Impl::Filling::none);
}

std::vector<float> Network::patch_features(const FragmentSet& set,
                                           const std::vector<std::int64_t>& depths,
                                           std::int64_t grid) {
  std::unique_lock lock(impl_->computing, std::defer_lock);
  if (!impl_->packed) lock.lock();
  const c10::NoGradGuard no_grad;
  if (!at::in_parallel_region()) impl_->model->eval();
  std::vector<at::Tensor> parts;
  impl_->model->visit_depths(impl_->tensor_of(set, std::array{0U}), depths,
                             [&](const models::AtDepth<at::Tensor>& one) {
                               at::Tensor maps = one.maps.to(at::kFloat, false, true);
                               if (maps.size(2) > grid)
                                 maps = at::adaptive_avg_pool2d(maps, {grid, grid});
                               if (maps.size(2) < grid)
                                 maps = at::upsample_bilinear2d(maps, {grid, grid}, false);
                               parts.push_back(maps[0].flatten(1).t());
                             });
  const at::Tensor all = at::cat(parts, 1).cpu().contiguous();
  if (!std::isfinite(all.sum().item<double>())) throw NoNumbers(kNotFinite);
  return {all.data_ptr<float>(), all.data_ptr<float>() + all.numel()};
}

std::int64_t Network::patch_width(const std::vector<std::int64_t>& depths) const {
  const ModelCard& own = card();
  const std::vector<std::int64_t> widths = models::feature_widths(
      *models::find_kind(own.model), {own.channels, 2, own.input, own.transformer}, depths);
  // A depth has a mean and a deviation of each map, and in a transformer its class token.
  return std::reduce(widths.begin(), widths.end()) / (own.model == kTransformer ? 3 : 2);
}

void Network::Impl::unpack() {
  if (std::exchange(packed, false)) models::pack_layers(*model, std::nullopt);
}

std::size_t Network::Impl::in_fitting_batch(std::int64_t edge, std::size_t wanted,
                                            const std::function<void(std::size_t)>& compute) {
  std::size_t size =
      halved_batches_.contains(edge) ? std::min(wanted, halved_batches_[edge]) : wanted;
  for (bool halved = false;; halved = true) {
    try {
      compute(size);
      if (halved)
        tell_status("the memory of " + device.str() + " was full; continuing with batches of " +
                    std::to_string(size));
      return size;
    } catch (const std::exception& error) {
      if (size == 1 || !is_gpu_full(error)) throw;
    }
    size /= 2;
    halved_batches_[edge] = size;
  }
}

std::vector<float> Network::Impl::rows_of(const FragmentSet& set, std::uint8_t symmetry,
                                          std::size_t width, Step step, Filling filling) {
  const c10::NoGradGuard no_grad;
  if (!at::in_parallel_region()) model->eval();  // else side_by_side() has done so
  Group* group = Group::current();
  const std::uint32_t ranks = group == nullptr ? 1 : static_cast<std::uint32_t>(group->ranks());
  std::vector<std::uint32_t> order;  // this rank's share
  for (auto i = group == nullptr ? 0 : static_cast<std::uint32_t>(group->rank()); i < set.size();
       i += ranks)
    order.push_back(i);
  const std::size_t batch = packed ? packed_batch(set.shape().edge) : kLargestBatch;
  std::vector<float> all(set.size() * width);
  for (std::span<const std::uint32_t> rest = order; !rest.empty();) {
    throw_if_stopped();
    if (g_between_batches && group == nullptr) g_between_batches();
    const std::size_t fitting = std::min(batch, rest.size());
    at::Tensor rows;
    const auto compute = [&](std::size_t size) {
      std::vector<std::uint32_t> filled(rest.data(), rest.data() + size);
      if (packed) filled.resize(filling == Filling::whole_batches ? batch : std::bit_ceil(size));
      rows = std::invoke(step, *model, tensor_of(set, filled, symmetry))
                 .to(at::kCPU, at::kFloat)
                 .contiguous();
    };
    const std::size_t wanted = filling == Filling::none ? std::bit_floor(fitting) : fitting;
    const auto indices = rest.first(in_fitting_batch(set.shape().edge, wanted, compute));
    rest = rest.subspan(indices.size());
    const float* row = rows.data_ptr<float>();
    for (const std::uint32_t index : indices) {
      std::copy_n(row, width, all.data() + index * width);
      row += width;
    }
  }
  if (group != nullptr) group->sum(all);
  if (!std::ranges::all_of(all, [](float one) { return std::isfinite(one); }))
    throw NoNumbers(kNotFinite);
  return all;
}

}  // namespace frag::trainer
