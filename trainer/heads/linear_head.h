// SPDX-License-Identifier: Apache-2.0
//
// The last layer of a network, fitted to the features that the layers before it compute: a
// multinomial logistic regression. Pure functions.
#pragma once

#include <cstdint>
#include <vector>

namespace frag::trainer {

struct LabelledFeatures {
  std::vector<float> values;          // [labels, width] row by row
  std::vector<std::uint32_t> labels;  // class numbers
  std::int64_t width = 0;             // features per fragment
};

// Logits are weight x features + bias.
struct LinearHead {
  std::vector<float> weight;  // [classes, width] row by row
  std::vector<float> bias;    // [classes]
};

// Minimises the mean cross entropy plus decay / 2 times the squared weights of the standardised
// features. The minimum is unique, so there are no further settings.
LinearHead fit_head(const LabelledFeatures& set, std::int64_t classes, double decay);

// [labels, classes] row by row.
std::vector<float> logits_of(const LinearHead& head, const LabelledFeatures& set);

// The mean cross entropy, and the share of right classes.
struct HeadScore {
  double loss = 0;
  double accuracy = 0;
};
HeadScore score(const LinearHead& head, const LabelledFeatures& set);

}  // namespace frag::trainer
