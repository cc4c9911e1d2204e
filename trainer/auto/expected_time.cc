// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/expected_time.h"

#include "libfrag/base/progress.h"

namespace frag::trainer {
namespace {

// The other scales are computed only if the cheaper ones leave mistakes, so they count half.
double chance_of_scale(ScaleRole role) {
  return role == ScaleRole::given || role == ScaleRole::usual ? 1 : 0.5;
}

}  // namespace

void expect_preparation(const Workload& work) {
  const double seconds = seconds_to_prepare(work);
  expect_phase("cut", seconds / 2);
  expect_phase("read", seconds / 2);
}

void expect_views(const Workload& work, const EncoderCosts& encoder, const ViewBudget& budget,
                  bool on_grid) {
  double of_image = 0;
  for (std::size_t i = 0; i < budget.scales.size(); ++i)
    of_image += chance_of_scale(budget.roles[i]) * seconds_of(budget.scales[i], encoder);
  expect_phase("embed", on_grid ? 0 : of_image * static_cast<double>(work.images.size()));
  expect_heads(work, encoder, budget.scales.size());
}

void expect_heads(const Workload& work, const EncoderCosts& encoder, std::size_t scales) {
  constexpr double kSecondsOfItem = 0.01, kSecondsToWrite = 2;
  const auto images = static_cast<double>(work.images.size());
  expect_phase("validate", static_cast<double>(scales) *
                               (seconds_of_heads(work, encoder) + kSecondsOfItem * images));
  expect_phase("report", kSecondsToWrite + kSecondsOfItem * images);
}

void expect_training(double seconds) {
  for (const char* before : {"embed", "validate", "report"}) expect_phase(before, 0);
  expect_phase("training", seconds);
}

}  // namespace frag::trainer
