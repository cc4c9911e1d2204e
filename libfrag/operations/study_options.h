// SPDX-License-Identifier: Apache-2.0
//
// The settings of `frag study`. The help texts in libfrag/operations/study.cc explain the members.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

struct StudyOptions {
  std::vector<std::string> results, names;
  std::filesystem::path folder, table;
  std::string specimen, condition, columns, reference, title, within, axis, pages, namesakes,
      object_name;
  std::vector<std::string> leave_out, exclude, factors, order, rename, report, median, above,
      positive_median, channel_names;
  bool paired = false, unweighted = false, show_images = false, one_scale = false;
  double min_diameter = 0, margin = 2;
  std::size_t points = 0;
  std::uint64_t seed = 1;
};

}  // namespace frag
