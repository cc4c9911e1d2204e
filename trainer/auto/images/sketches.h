// SPDX-License-Identifier: Apache-2.0
//
// Small copies of some images, in which the verdict looks for marks and margins.
#pragma once

#include <vector>

#include "libfrag/dataset/source_store.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// Makes Trial::sketches for some items of each class; `trial` needs its sources, groups and sizes.
// Fragments, tiny images and slides get none. Errors as SourceStore::open_source().
std::vector<Sketch> sketch_items(const Trial& trial, const SourceStore& store);

}  // namespace frag::trainer
