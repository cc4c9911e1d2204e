// SPDX-License-Identifier: Apache-2.0
//
// Initial weights, from LibTorch's random generator: seed that first. A shape-only pass (layers.h)
// draws nothing.
#pragma once

#include <functional>
#include <memory>

#include "trainer/nn/models/layers.h"

namespace frag::models {

// While one lives, this thread's new layers keep their uninitialised numbers, because weights will
// be loaded over them.
class Undrawn {
 public:
  Undrawn();
  ~Undrawn();
  Undrawn(const Undrawn&) = delete;
  Undrawn& operator=(const Undrawn&) = delete;

 private:
  bool before_;
};

// Initialises a layer's weight and bias.
using Draw = std::function<void(Weighted& layer)>;

// Weights from a normal distribution, biases constant.
Draw normal(double deviation, double bias = 0.0);

// He et al. 2015: normal with deviation sqrt(2 / fan), which preserves the variance of the signal
// (in) or of the gradient (out) through ReLUs; biases 0.
enum class Fan { in, out };
Draw he_normal(Fan fan);

// PyTorch's default: weight and bias uniform within 1 / sqrt(fan in).
Draw uniform();

// Initialises every convolution and every linear layer in `model`, and returns it.
std::shared_ptr<Model> drawn(std::shared_ptr<Model> model, const Draw& convolutions,
                             const Draw& linears);

// Initialises this layer alone, and returns it.
std::shared_ptr<Weighted> drawn(std::shared_ptr<Weighted> layer, const Draw& draw);

}  // namespace frag::models
