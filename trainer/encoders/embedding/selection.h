// SPDX-License-Identifier: Apache-2.0
//
// The fragments that a command embeds, in ascending order. Pure; memory does not depend on their
// number.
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
  PackPart part = {};       // parts differ in size by at most 1
};

class Selection {
 public:
  // `catalog` must outlive it. Throws Errc::not_found for a split or an angle that it lacks.
  Selection(const Catalog& catalog, const SelectionRequest& request);

  std::uint64_t size() const { return size_; }
  // nullopt after the last one.
  std::optional<FragmentId> next();

 private:
  std::optional<FragmentId> next_of_all_parts();

  const Catalog& catalog_;
  const std::string split_;
  const std::vector<bool> angles_;  // by the dataset's index
  FragmentId next_ = 0;
  std::uint64_t size_ = 0, given_ = 0;
};

}  // namespace frag::trainer
