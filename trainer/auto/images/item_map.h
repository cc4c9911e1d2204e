// SPDX-License-Identifier: Apache-2.0
//
// Writes map.csv of `fragtrain auto`: each item's place on the similarity map and in its source.
#pragma once

#include <string>

#include "libfrag/dataset/folder.h"
#include "trainer/auto/images/learned.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// The text of map.csv, with a row per item of `trial`. docs/reference/auto.md has the columns.
std::string map_csv(const Learned& learned, const Trial& trial, const DatasetFolder& dataset);

}  // namespace frag::trainer
