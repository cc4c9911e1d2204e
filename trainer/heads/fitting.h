// SPDX-License-Identifier: Apache-2.0
//
// The two kinds of heads, fitted to some of the items. All classes count equally; one without items
// is never predicted. Equal input and thread counts give equal bits.
#pragma once

#include <span>
#include <vector>

#include "trainer/heads/bags.h"
#include "trainer/heads/view_head.h"

namespace frag::trainer {

// Ridge regression from each item's mean view to its class, once for each penalty. Features are
// standardised, and penalties are per feature.
std::vector<ViewHead> fit_ridge(const Bags& bags, const Labels& labels, const ItemRows& rows,
                                std::span<const double> penalties);

// Gated attention, for a class that a few views decide. Its width is the number of classes.
ViewHead fit_attention(const Bags& bags, const Labels& labels, const ItemRows& rows);

}  // namespace frag::trainer
