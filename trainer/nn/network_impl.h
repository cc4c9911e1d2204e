// SPDX-License-Identifier: Apache-2.0
//
// The content of a Network. Shared by the files that compute.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "trainer/data/batch.h"
#include "trainer/nn/models/model.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

inline constexpr const char* kNotFinite =
    "the network's outputs are not finite; its weights cannot be used";

struct Network::Impl {
  ModelCard card;
  Normaliser normaliser;
  std::shared_ptr<models::Model> model;
  const at::Device device;  // where the model is
  bool packed = false;      // see Network::pack()
  std::mutex computing;     // lets one thread at a time use layers that are not packed

  // `what` names the source in messages.
  Impl(ModelCard card_in, const std::string& what, const ModuleFile* module);

  // [n, channels, edge, edge] in channels-last order, on the device. On the CPU it is a view, valid
  // until the batch ends or this thread calls it again.
  at::Tensor tensor_of(const Batch& batch) const;
  at::Tensor tensor_of(const FragmentSet& set, std::span<const std::uint32_t> indices,
                       std::uint8_t symmetry = 0);

  // What `step` of the model computes from every fragment: [size, width] row by row. The ranks of a
  // group share the work. Throws NoNumbers if some are not finite.
  using Step = at::Tensor (models::Model::*)(const at::Tensor&);
  // Packed layers are planned for each size of batch, so the last one is filled up. In whole
  // batches, a fragment's bits do not depend on the size of the set.
  // With none, the rest is divided into powers of two.
  enum class Filling { power_of_two, whole_batches, none };
  std::vector<float> rows_of(const FragmentSet& set, std::uint8_t symmetry, std::size_t width,
                             Step step, Filling filling = Filling::power_of_two);

  // Calls `compute` with `wanted` as the size of a batch, and with half as many while the GPU's
  // memory is full. Later batches with that `edge` are no larger. Returns the size that fitted.
  std::size_t in_fitting_batch(std::int64_t edge, std::size_t wanted,
                               const std::function<void(std::size_t)>& compute);

  // Before weights change.
  void unpack();

 private:
  at::Tensor view_of(const float* pixels, std::size_t fragments, std::int64_t edge) const;

  std::map<std::int64_t, std::size_t> halved_batches_;  // by edge
};

}  // namespace frag::trainer
