// SPDX-License-Identifier: Apache-2.0
//
// Iterates over the fragments that a command embeds, by ascending id, in constant memory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/export/pack_order.h"

namespace frag::trainer {

struct SelectionRequest {
  std::string split = {};   // empty: all
  std::string angles = {};  // as in a recipe; empty: all of the dataset
  PackPart part = {};       // which of n parts; their sizes differ by at most 1
};

class Selection {
 public:
  // `catalog` must outlive this object. Errc::not_found if it lacks the split or an angle.
  Selection(const Catalog& catalog, const SelectionRequest& request);

  std::uint64_t size() const { return size_; }
  // The id of the next selected fragment, skipping those without a class; nullopt at the end.
  std::optional<FragmentId> next();

 private:
  std::optional<FragmentId> next_of_all_parts();

  const Catalog& catalog_;
  const std::string split_;
  const std::vector<bool> angles_;  // whether each of the dataset's angles is selected
  FragmentId next_ = 0;
  std::uint64_t size_ = 0, given_ = 0;
};

}  // namespace frag::trainer
