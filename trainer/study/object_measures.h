// SPDX-License-Identifier: Apache-2.0
//
// The measures that a study takes from the table of objects: count, share, median of a column,
// share above a threshold, and H-score (docs/reference/objects.md). Values and pure functions.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "trainer/prediction/objects/object_table.h"
#include "trainer/study/object_names.h"

namespace frag::trainer::studies {

struct ObjectQuestion {
  enum class Kind { count, share, median, above, h_score };
  Kind kind = Kind::count;
  std::size_t column = 0;
  std::string title{};  // the title of `column`
  double threshold = 0;
  std::shared_ptr<const ObjectQuestion> among{};  // if set, count only objects above its threshold
  std::vector<double> grades{};                   // the three thresholds of an H-score
  bool says_positive = false;  // as a channel's only threshold, it defines "positive" objects

  bool has_column() const { return kind != Kind::count && kind != Kind::share; }
  bool is_share() const { return kind == Kind::share || kind == Kind::above; }
  bool is_of_levels() const { return column >= ObjectColumns::kOfShape; }
  std::string key() const;
  // Names the objects above the threshold, as "GFP-positive nuclei" or "nuclei with area above 9".
  std::string selection(const ObjectNames& names) const;
  // Names the measure within a sentence, as "median area of nuclei".
  std::string words(const ObjectNames& names) const;
  // Names the measure for an axis or a table, with its unit.
  std::string heading(const ObjectNames& names) const;
};

// Parses options into questions. `medians` and `of_positive` are columns, and `thresholds` are as
// "ratio_ch1=1.3". Medians `of_positive` objects need exactly one threshold. Three thresholds of
// one column also give its H-score. Errc::usage for an unknown column lists the known ones.
std::vector<ObjectQuestion> questions_about(const ObjectColumns& columns,
                                            std::span<const std::string> medians,
                                            std::span<const std::string> thresholds,
                                            std::span<const std::string> of_positive = {});

// Collects the values for one question from the objects of one class, over any number of images.
class ObjectAnswers {
 public:
  // Adds one object's `row`. Its edge correction, `weight`, applies to sizes and shapes only.
  void add(const ObjectQuestion& question, const ObjectColumns& columns,
           std::span<const double> row, double weight);
  void add(const ObjectAnswers& more);

  // Returns the measure, or NaN without values. A count or share is per `whole` images or objects.
  double value(const ObjectQuestion& question, double whole) const;
  // Whether the value could be far higher, because objects that it depends on are mostly saturated.
  bool is_clipped(const ObjectQuestion& question) const;
  // Returns the number of objects above the threshold, without weights.
  std::size_t count_above() const { return above_; }
  // These return the shares of the objects that are saturated, and that have no value.
  double saturated() const { return share_of_all(saturated_); }
  double without_value() const { return share_of_all(without_value_); }

 private:
  double share_of_all(double some) const { return all_ > 0 ? some / all_ : 0; }

  struct Answer {
    double value, weight;
    bool is_clipped;  // it is saturated, so the true value is higher
  };
  static double value_of(const ObjectQuestion& question, std::vector<Answer> answers);

  std::vector<Answer> answers_;
  std::size_t above_ = 0;
  double all_ = 0, saturated_ = 0, without_value_ = 0;
};

}  // namespace frag::trainer::studies
