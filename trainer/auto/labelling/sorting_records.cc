// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/sorting_records.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

constexpr int kSortingDecimals = 4;

double rounded_for_sorting(float value) {
  const double unit = std::pow(10, kSortingDecimals);
  return std::round(unit * value) / unit;
}

std::string first_names(const ItemRows& rows, const ImageLayout& layout) {
  constexpr std::size_t kNamed = 5;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(rows.size(), kNamed); ++i)
    names.push_back(printable(layout.names[rows[i]]));
  return names.empty() ? "none" : join(names, ", ");
}

}  // namespace

Json to_json(const Sorting& sorting, const ImageLayout& layout) {
  Json images = Json::array(), right;
  for (std::size_t i = 0; i < layout.names.size(); ++i) {
    Json& image = images.emplace_back(Json{{"name", layout.names[i]},
                                           {"x", rounded_for_sorting(layout.map[2 * i])},
                                           {"y", rounded_for_sorting(layout.map[2 * i + 1])},
                                           {"cluster", layout.clusters.of_items[i] + 1}});
    if (const std::optional<std::uint32_t>& proposed = sorting.proposed[i]) {
      image["proposed"] = sorting.classes[*proposed];
      image["margin"] = rounded_for_sorting(sorting.margins[i]);
    }
  }
  if (const std::optional<Estimate>& found = sorting.right)
    right = {{"share", found->value}, {"interval", {found->interval.low, found->interval.high}}};
  return {{"images", std::move(images)},   {"classes", sorting.classes},
          {"next", sorting.next},          {"varied", sorting.varied},
          {"sample", sorting.sample},      {"tested", sorting.tested},
          {"untested", sorting.untested},  {"right", std::move(right)},
          {"strangers", sorting.strangers}};
}

std::string sorting_csv(const Sorting& sorting, const ImageLayout& layout) {
  std::string text =
      csv_line({"path", "class", "how", "skip", "proposed", "margin", "cluster", "map_x", "map_y"});
  const auto add = [&](std::uint32_t row, const std::string& name, const std::string& how) {
    const std::optional<std::uint32_t>& proposed = sorting.proposed[row];
    const auto number = [](float value) { return format_fixed(value, kSortingDecimals); };
    text += csv_line(
        {layout.names[row], name, how, sorting.labels[row] != nullptr && name.empty() ? "1" : "",
         proposed ? sorting.classes[*proposed] : "", proposed ? number(sorting.margins[row]) : "",
         std::to_string(layout.clusters.of_items[row] + 1),
         number(layout.map[std::size_t{2} * row]), number(layout.map[std::size_t{2} * row + 1])});
  };
  for (const std::uint32_t row : sorting.next) add(row, "", kChosenImage);
  for (const std::uint32_t row : sorting.sample) add(row, "", kRandomSample);
  for (const std::uint32_t row : all_rows(layout.names.size())) {
    if (const PastLabel* label = sorting.labels[row]) add(row, label->class_name, label->how);
  }
  return text;
}

std::string format_sorting(const Sorting& sorting, const ImageLayout& layout) {
  const std::size_t all = layout.names.size();
  const std::size_t labelled = all - sorting.next.size() - sorting.sample.size();
  std::string text = "labels   " + format_count(labelled) + " of " + count_of(all, "image") +
                     "\nnext     " + first_names(sorting.next, layout) + "\nsample   " +
                     first_names(sorting.sample, layout) + "\ntest     ";
  if (sorting.classes.size() < 2)
    return text + "there are no proposals until two classes have labels\n";
  if (!sorting.right) return text + "label the sample in its order to test the proposals\n";
  return text + percent_text(sorting.right->value) + " (" + percent_range(sorting.right->interval) +
         ") of the proposals are right, in a random sample of " + format_count(sorting.tested) +
         (sorting.untested > 0 ? "; " + format_count(sorting.untested) + " more were left out\n"
                               : "\n");
}

}  // namespace frag::trainer
