// SPDX-License-Identifier: Apache-2.0
//
// The measures that a study takes from the table of objects: their count and share, the median of a
// column, the share above a threshold, and the H-score (docs/reference/objects.md). Values and pure
// functions.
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
  std::string title{};  // of that column
  double threshold = 0;
  std::shared_ptr<const ObjectQuestion> among{};  // only the objects above its threshold count
  std::vector<double> grades{};                   // the three thresholds of an H-score
  bool says_positive = false;  // it is the only threshold on the levels of its channel

  bool has_column() const { return kind != Kind::count && kind != Kind::share; }
  bool is_share() const { return kind == Kind::share || kind == Kind::above; }
  bool is_of_levels() const { return column >= ObjectColumns::kOfShape; }
  std::string key() const;
  // The objects above its threshold, as "GFP-positive nuclei" or "nuclei with area above 9 µm²".
  std::string selection(const ObjectNames& names) const;
  // As part of a sentence.
  std::string words(const ObjectNames& names) const;
  // For an axis or a table, with the unit.
  std::string heading(const ObjectNames& names) const;
};

// `medians` are columns, and `thresholds` are as "ratio_ch1=1.3". The medians `of_positive` objects
// need exactly one threshold. Three thresholds of one column also give its H-score. Errc::usage
// lists the columns.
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

  // NaN without objects that have a value. A count or share is one among `whole` images or objects.
  double value(const ObjectQuestion& question, double whole) const;
  // Whether the value could be far higher, because objects that it depends on are mostly saturated.
  bool is_clipped(const ObjectQuestion& question) const;
  // Of all objects, each once.
  std::size_t count_above() const { return above_; }
  // These two are shares of all objects.
  double saturated() const { return share_of_all(saturated_); }
  double without_value() const { return share_of_all(without_value_); }

 private:
  double share_of_all(double some) const { return all_ > 0 ? some / all_ : 0; }

  struct Answer {
    double value, weight;
    bool is_clipped;  // so the true value is higher
  };
  static double value_of(const ObjectQuestion& question, std::vector<Answer> answers);

  std::vector<Answer> answers_;
  std::size_t above_ = 0;
  double all_ = 0, saturated_ = 0, without_value_ = 0;
};

}  // namespace frag::trainer::studies
