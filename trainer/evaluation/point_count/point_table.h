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

// The CSV table for a person to fill in: a row per point, with an empty column for the class.
std::string point_table(const PointRecord& record);

struct NamedPoints {
  // The points up to the last answered one. Their order is random, so a person may stop at any.
  std::vector<CountedPoint> points;
  std::vector<std::string> classes;  // those of the record, then kOtherClass if it is used
  std::vector<Notice> notes;
};

// Parses a filled-in table, in any format of read_table() and any order of rows. Throws
// Errc::bad_input for an unknown class or point and, except in a study, if no point is named.
NamedPoints read_point_table(std::string_view bytes, const std::string& name,
                             const PointRecord& record);

}  // namespace frag::trainer
