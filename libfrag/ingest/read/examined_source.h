// SPDX-License-Identifier: Apache-2.0
//
// The result of examine() for one source: its row, classes, fragments and mask.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/source_table.h"

namespace frag {

// Which fragments of a source belong to a class: one bit per fragment.
struct ClassBits {
  std::string class_name;
  std::vector<bool> bits;
};

// A source as its file and labels describe it, before it gets a class number, a place in the store
// and its final group.
struct ExaminedSource {
  Source row;
  std::string class_name;                   // empty if its fragments have their own classes
  std::vector<ClassBits> kept;              // fragments by class; empty if all are of class_name
  std::optional<std::string> group, split;  // nullopt unless the labels state them
  std::vector<std::string> notes{};         // messages about its mask or annotations
  // For each class of row.mask, a bit per fragment: whether sampling counts it for that class.
  std::vector<std::vector<bool>> contained{};
  std::string mask_file{};  // the bytes of the mask, until they are stored; not in the journal
};

}  // namespace frag
