// SPDX-License-Identifier: Apache-2.0
//
// The table in which a person names the classes of the points. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "frag/notice.h"
#include "trainer/evaluation/point_count/point_count.h"
#include "trainer/evaluation/point_count/point_record.h"

namespace frag::trainer {

// What a person may write besides the classes: none of them, and "I cannot tell".
inline constexpr const char *kOtherClass = "other", *kUnclearClass = "?";

// CSV, with an empty column for the class.
std::string point_table(const PointRecord& record);

struct NamedPoints {
  // Up to the last one that is named. Their order is random, so a person may stop at any of them.
  std::vector<CountedPoint> points;
  std::vector<std::string> classes;  // those of the record, then kOtherClass if it is used
  std::vector<Notice> notes;
};

// In any format of read_table(), with its rows in any order. Errc::bad_input with `name` and the
// line for an unknown class or point, and if no point is named, except in a study.
NamedPoints read_point_table(std::string_view bytes, const std::string& name,
                             const PointRecord& record);

}  // namespace frag::trainer
