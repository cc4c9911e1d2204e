// SPDX-License-Identifier: Apache-2.0
#include <catch2/catch.hpp>

#include "libfrag/image/label_image.h"

// LibTorch has a macro of that name too.
#pragma push_macro("CHECK")
#undef CHECK
#include <ATen/core/ivalue.h>  // first, for clang; see cmake/FragTorch.cmake

#include <ATen/Functions.h>

#include "trainer/nn/training/loss.h"
#pragma pop_macro("CHECK")

using namespace frag;
using namespace frag::trainer;

TEST_CASE("labelled pixels have the loss of as many items, plus their Dice loss") {
  Batch batch;
  batch.labels = {0, kUnlabelled, 2, 1, kUnlabelled, kUnlabelled, kUnlabelled, 2};
  const at::Tensor logits = at::arange(24, at::kFloat).mul(1.7).sin().view({2, 3, 2, 2});
  TrainSettings settings;
  settings.label_smoothing = 0.1;
  ModelCard card;
  card.input = 2;
  const auto of_items = loss_for(card, settings);
  card.target = Target::pixel;
  const auto of_maps = loss_for(card, settings);
  of_items->class_weights = of_maps->class_weights = at::tensor({1.0F, 2.0F, 0.5F});
  const Loss& loss = *of_maps;
  const at::Tensor labels = loss.targets_of(batch);
  const auto of_pixels = loss.of(logits, labels).item<double>();
  CHECK(loss.of(logits, at::full_like(labels, kUnlabelled)).item<double>() == 0);
  const at::Tensor perfect = at::one_hot(labels.clamp_max(2), 3).permute({0, 3, 1, 2});
  CHECK(loss.right(perfect, labels) == 2);

  const at::Tensor labelled = at::tensor({0, 2, 3, 7}, at::kLong);
  const at::Tensor rows = logits.permute({0, 2, 3, 1}).reshape({8, 3}).index_select(0, labelled);
  const at::Tensor own = labels.view(8).index_select(0, labelled);
  const at::Tensor said = rows.softmax(1), truth = at::one_hot(own, 3);
  const at::Tensor dice = said.mul(truth).sum(0).mul(2).add(1).div(said.add(truth).sum(0).add(1));
  CHECK(of_items->of(rows, own).item<double>() + 1 - dice.mean().item<double>() ==
        Approx(of_pixels));
}
