// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/loss.h"

#include <algorithm>

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include "libfrag/image/label_image.h"

namespace frag::trainer {

namespace {

// [fragments, classes, edge, edge]: 1 for a pixel's label, and else 0.
at::Tensor planes_of_labels(const at::Tensor& labels, std::int64_t classes) {
  return labels.unsqueeze(1)
      .eq(at::arange(classes, labels.options()).view({-1, 1, 1}))
      .to(at::kFloat);
}

// One minus the mean over the classes of their soft Dice coefficient in the whole batch (Milletari
// et al. 2016). It counts a rare class as much as a frequent one, as the mean IoU does.
at::Tensor dice_loss(const at::Tensor& logits, const at::Tensor& labels) {
  const at::Tensor truth = planes_of_labels(labels, logits.size(1));
  const at::Tensor said = logits.softmax(1) * truth.sum(1, true);
  const auto area = [](const at::Tensor& planes) { return planes.sum({2, 3}).sum(0); };
  return 1 - ((2 * area(said * truth) + 1) / (area(said) + area(truth) + 1)).mean();
}

}  // namespace

at::Tensor Loss::labels_of(const Batch& batch, std::int64_t edge) const {
  const at::Tensor labels = at::tensor(at::ArrayRef<std::int64_t>(batch.labels), at::kLong);
  return target == Target::pixel ? labels.view({-1, edge, edge}) : labels;
}

// A classifier of items may have more classes than a mask can hold.
std::int64_t Loss::no_label() const {
  constexpr std::int64_t kNoClass = -100;
  return target == Target::pixel ? kUnlabelled : kNoClass;
}

at::Tensor Loss::of(const at::Tensor& logits, const at::Tensor& labels) const {
  const bool of_pixels = target == Target::pixel;
  // Strokes may miss all fragments of a batch, and the mean over no pixel is not a number.
  const bool is_empty = of_pixels && labels.eq(no_label()).all().item<bool>();
  const at::Tensor shifted =
      shifts.defined() ? logits + (of_pixels ? shifts.view({-1, 1, 1}) : shifts) : logits;
  const at::Tensor entropy = at::cross_entropy_loss(
      shifted, labels, class_weights.defined() ? c10::make_optional(class_weights) : c10::nullopt,
      sums || is_empty ? at::Reduction::Sum : at::Reduction::Mean, no_label(), smoothing);
  return of_pixels ? entropy + dice_loss(logits, labels) : entropy;
}

double Loss::right(const at::Tensor& logits, const at::Tensor& labels) const {
  if (target == Target::item) return logits.argmax(1).eq(labels).sum().item<double>();
  // The largest value is found several times faster than its place.
  const at::Tensor labelled = labels.ne(no_label());
  const at::Tensor own = logits.gather(1, (labels * labelled).unsqueeze(1)).squeeze(1);
  const at::Tensor hits = own.eq(logits.amax(1)).logical_and_(labelled);
  const auto count = labelled.count_nonzero().item<double>();
  return hits.count_nonzero().item<double>() / std::max(1.0, count) *
         static_cast<double>(labels.size(0));
}

}  // namespace frag::trainer
