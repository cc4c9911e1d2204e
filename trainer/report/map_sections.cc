// SPDX-License-Identifier: Apache-2.0
//
// The sections of a report on maps.
#include <algorithm>
#include <numeric>

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/evaluation/verdict/map_measures.h"
#include "trainer/evaluation/verdict/object_measures.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/prediction/output/class_map.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kListedImages = 30;

std::string pixel_classes(const Verdict& verdict, const std::vector<Colour>& colours) {
  std::vector<std::vector<std::string>> rows = of_pixels::class_rows(verdict);
  std::vector<std::string> headings = rows.front();
  rows.erase(rows.begin());
  for (std::size_t i = 1; i < headings.size(); ++i) headings[i].insert(0, "#");
  for (std::size_t c = 0; c < rows.size(); ++c)
    rows[c].front() = html_swatch(colours.at(c)) + html_text(rows[c].front());
  return "<h2>Classes</h2>\n" +
         html_table(verdict.maps.value().complete > 0
                        ? "Overlap, and the area fraction in an image: its mean in the labels and "
                          "in the maps, and their mean difference in percentage points"
                        : "Overlap, on the labelled pixels",
                    headings, rows);
}

std::string pixel_sizes_table(const Verdict& verdict) {
  std::vector<std::vector<std::string>> rows = of_pixels::size_rows(verdict);
  if (rows.empty()) return "";
  for (std::size_t i = 1; i < rows[0].size(); ++i) rows[0][i].insert(0, "#");
  for (std::vector<std::string>& row : rows) row[0] = html_text(row[0]);
  const char* const scope =
      verdict.objects ? "; as in a study, those at the edge are left out, and the others weighted"
                      : "";
  return html_table(of_pixels::kCaptionOfSizes + std::string(scope), rows[0],
                    {rows.begin() + 1, rows.end()});
}

std::string pixel_confusion(const Trial& trial) {
  PixelCounts all(trial.classes.size());
  for (const TestedMap& map : trial.maps) all.add(map.counts);
  std::vector<std::string> headings{"label"};
  std::vector<std::vector<std::string>> rows;
  for (std::size_t label = 0; label < all.classes(); ++label) {
    headings.push_back("#" + trial.classes[label]);
    if (all.labelled(label) == 0) continue;
    std::vector<std::string>& row = rows.emplace_back(1, html_text(trial.classes[label]));
    for (std::size_t c = 0; c < all.classes(); ++c)
      row.push_back(percent_text(all.at(label, c) / all.labelled(label)));
  }
  return "<h2>Confusion matrix</h2>\n" +
         html_table("Of the pixels with each label, the share that the maps give to each class",
                    headings, rows);
}

// In the order of ObjectFate. People with a colour deficiency can tell them apart (Okabe and Ito
// 2008).
std::vector<Colour> colours_of_fates() {
  return {{0, 158, 115}, {86, 180, 233}, {240, 228, 66}, {204, 121, 167}, {213, 94, 0}};
}

std::string object_fates(const Verdict& verdict) {
  std::vector<std::vector<std::string>> rows = of_objects::fate_rows(verdict);
  if (rows.empty()) return "";
  rows.erase(rows.begin());
  for (std::size_t i = 0; i < rows.size(); ++i)
    rows[i][0].insert(0, html_swatch(colours_of_fates()[i]));
  return "<h2>Objects</h2>\n" +
         html_table("What became of the labelled objects, with the colours of the outlines below",
                    {"objects", "#number", "#share", "meaning"}, rows);
}

std::string pixel_examples(std::span<const MapExample> examples, const ModelCard& card) {
  if (examples.empty()) return "";
  std::string html =
      "<h2>Maps</h2>\n<p class=\"soft\">Up to 512 pixels of tested images. The worst image comes "
      "first, with its most mistaken part; the others are taken evenly from their list.</p>\n"
      "<div class=\"maps\">\n";
  const auto add = [&](const Image& image, const std::string& caption) {
    html += "<figure>" + html_zoomable(image, caption) + "<figcaption>" + html_text(caption) +
            "</figcaption></figure>\n";
  };
  for (const MapExample& one : examples) {
    add(one.pixels, one.name);
    if (task_of(card.target).has_depths) {
      add(with_outlines(one.pixels, one.labels, colours_of_fates()), "Its labelled objects");
      add(with_outlines(one.pixels, one.predicted, colours_of_fates()), "Its found objects");
    } else {
      add(with_classes(one.pixels, one.labels, class_colours(card)), "Its labels");
      add(with_classes(one.pixels, one.predicted, class_colours(card)), "Its map");
    }
  }
  return html + "</div>\n";
}

std::string pixel_images(const Trial& trial) {
  std::vector<std::size_t> order(trial.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return trial.maps[i].score(); });
  order.resize(std::min(order.size(), kListedImages));
  const bool has_objects = task_of(trial.target).has_depths;
  std::vector<std::string> headings{"image", "#labelled", "#right", "#mean IoU"};
  if (has_objects) headings.insert(headings.end(), {"#objects", "#found", "#average precision"});
  std::vector<std::vector<std::string>> rows;
  rows.reserve(order.size());
  for (const std::size_t i : order) {
    const TestedMap& map = trial.maps[i];
    rows.push_back({html_text(trial.names[i]), percent_text(map.coverage),
                    format_fixed(100 * map.counts.accuracy(), 1) + " %",
                    format_fixed(map.counts.mean_iou(), 3)});
    if (!has_objects) continue;
    rows.back().insert(rows.back().end(), {format_count(map.objects.labelled.size()),
                                           format_count(map.objects.found.size()),
                                           format_fixed(map.objects.precision(), 3)});
  }
  return "<h2>Images</h2>\n" + html_table(format_count(order.size()) + " of " +
                                              count_of(trial.size(), "image") + ", the worst first",
                                          headings, rows);
}

}  // namespace

const char* const kMapStyle = R"(
.maps { display: grid; gap: .5rem; grid-template-columns: repeat(3, 1fr); }
.maps figure { margin: 0 0 .6rem; }
.maps img { width: 100%; }
)";

std::string map_sections(const Report& report) {
  if (!report.verdict->maps) return "";
  std::string html = object_fates(*report.verdict) +
                     pixel_classes(*report.verdict, class_colours(report.card)) +
                     pixel_sizes_table(*report.verdict);
  if (report.trial == nullptr) return html;
  return html + pixel_confusion(*report.trial) + pixel_examples(report.examples, report.card) +
         pixel_images(*report.trial);
}

}  // namespace frag::trainer
