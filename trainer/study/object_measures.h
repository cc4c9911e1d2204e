// SPDX-License-Identifier: Apache-2.0
//
// The measures that a study takes from the table of objects: their count, the median of a column,
// and the share above a threshold (docs/reference/objects.md). Values and pure functions.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "trainer/model/objects/object_table.h"

namespace frag::trainer::studies {

struct ObjectQuestion {
  enum class Kind { count, median, above };
  Kind kind = Kind::count;
  std::size_t column = 0;
  std::string title{};  // of that column
  double threshold = 0;
  std::shared_ptr<const ObjectQuestion> among{};  // only the objects above its threshold count

  bool is_of_levels() const { return column >= ObjectColumns::kOfShape; }
  std::string key() const;
  std::string words() const;
};

// `medians` are columns, and `thresholds` are as "ratio_ch1=1.3". The medians `of_positive` objects
// need exactly one threshold. Errc::usage lists the columns.
std::vector<ObjectQuestion> questions_about(const ObjectColumns& columns,
                                            std::span<const std::string> medians,
                                            std::span<const std::string> thresholds,
                                            std::span<const std::string> of_positive = {});

// What the objects of one class in any number of images say to one question.
class ObjectAnswers {
 public:
  // The edge cuts sizes and shapes, so for those `weight` counts as in ConnectedRegion.
  void add(const ObjectQuestion& question, const ObjectColumns& columns,
           std::span<const double> row, double weight);
  void add(const ObjectAnswers& more);

  // NaN without objects that have a value, or for the count without images.
  double value(const ObjectQuestion& question, double images) const;
  // These two are shares of all objects.
  double saturated() const { return share_of_all(saturated_); }
  double without_value() const { return share_of_all(without_value_); }

 private:
  double share_of_all(double some) const { return all_ > 0 ? some / all_ : 0; }

  std::vector<std::pair<double, double>> weighted_;  // values with their weights
  double all_ = 0, saturated_ = 0, without_value_ = 0;
};

}  // namespace frag::trainer::studies
