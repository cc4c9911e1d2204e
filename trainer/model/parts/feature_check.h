// SPDX-License-Identifier: Apache-2.0
//
// Verifies a worker's features against one row that the job's owner has computed again.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "libfrag/settings/train_spec.h"

namespace frag::trainer {

// The rows that a part needs so that verifying one of them is a small share of the work.
inline constexpr std::size_t kRowsPerCheck = 40;

// Returns why row number `row` of `rows` differs from `own` by more than rounding; empty if it does
// not. The tolerance grows with the spread of the rows.
std::string fault_of_features(std::span<const float> rows, std::size_t row,
                              std::span<const float> own, Precision precision);

}  // namespace frag::trainer
