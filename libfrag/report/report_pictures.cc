// SPDX-License-Identifier: Apache-2.0
//
// The image sections of a report.
#include <algorithm>
#include <optional>

#include "libfrag/base/text.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/resize.h"
#include "libfrag/report/html.h"
#include "libfrag/report/panels.h"
#include "libfrag/report/report_parts.h"

namespace frag {
namespace {

constexpr std::size_t kExamples = 7, kMeasured = 20, kMostClasses = 40;
constexpr std::int64_t kExampleEdge = 256;  // maximum longer edge of an example, in pixels

std::string figure(const Panel& panel) {
  std::string html = "<figure>" + html_zoomable(panel.picture, panel.title);
  if (!panel.levels.empty())
    html += html_histogram(panel.levels, "Histogram of the levels 0 to 255: " + panel.title);
  html += "<figcaption>" + html_text(panel.title);
  if (panel.heat_most || !panel.legend.empty()) html += "<br>";
  if (panel.heat_most) html += html_heat_scale(*panel.heat_most);
  for (const LegendEntry& entry : panel.legend)
    html += "<span class=\"key\">" + html_swatch(entry.colour) + html_text(entry.text) + "</span>";
  return html + "</figcaption></figure>\n";
}

// Scales large fragments down to keep the page small.
Image example_of(const Image& fragment) {
  const std::int64_t edge = std::max(fragment.width(), fragment.height());
  if (edge <= kExampleEdge) return fragment.clone();
  return resize_area(fragment, std::max<std::int64_t>(1, fragment.width() * kExampleEdge / edge),
                     std::max<std::int64_t>(1, fragment.height() * kExampleEdge / edge));
}

struct Look {
  double brightness = 0;  // levels
  Colour colour{};        // the mean of all pixels
};

Look look_of(const Image& fragment) {
  const Image mean = resize_area(fragment, 1, 1);
  const std::uint8_t* rgb = mean.row(0);
  return {static_cast<double>(to_gray(mean).row(0)[0]), {rgb[0], rgb[1], rgb[2]}};
}

// Shows whether light or stain gives the class away: each fragment is a point of its mean colour.
std::string looks(const std::vector<ClassRow>& classes, const Catalog& catalog) {
  // 16-bit fragments are shown with their own range, which hides their brightness.
  if (catalog.recipe().bits == 16) return "";
  std::vector<std::vector<Look>> all;
  double darkest = 255, brightest = 0;
  for (const ClassRow& row : classes) {
    all.emplace_back();
    for (const Image& fragment : row.fragments) {
      all.back().push_back(look_of(fragment));
      darkest = std::min(darkest, all.back().back().brightness);
      brightest = std::max(brightest, all.back().back().brightness);
    }
  }
  const double range = std::max(1.0, brightest - darkest);
  std::vector<std::vector<std::string>> rows;
  for (std::size_t i = 0; i < classes.size(); ++i) {
    std::vector<std::pair<double, Colour>> points;
    for (const Look& look : all[i])
      points.emplace_back((look.brightness - darkest) / range, look.colour);
    rows.push_back({html_text(catalog.classes()[classes[i].class_number]), html_points(points)});
  }
  return "<h2>Brightness and colour</h2>\n" +
         html_table(
             "Fragments as points of their mean colour. If classes differ here, a network "
             "may learn the light or the stain instead of structure",
             {"Class", "From the darkest to the brightest"}, rows);
}

std::string examples(const DatasetFolder& folder, std::uint64_t seed) {
  const Catalog& catalog = folder.catalog();
  std::string html = "<h2>Examples</h2>\n<p class=\"soft\">Fragments drawn at random from \"" +
                     html_text(catalog.splits().front()) + "\". Choose one to enlarge it.</p>\n";
  const std::vector<ClassRow> classes = draw_class_rows(folder, seed, kMeasured, kMostClasses);
  for (const ClassRow& row : classes) {
    const std::string& name = catalog.classes()[row.class_number];
    html += "<div class=\"examples\"><h3>" + html_text(name) + "</h3><div class=\"row\">";
    if (row.fragments.empty()) html += "<p class=\"soft\">none in this split</p>";
    for (std::size_t i = 0; i < std::min(kExamples, row.fragments.size()); ++i)
      html += html_zoomable(example_of(row.fragments[i]), "A fragment of class " + name);
    html += "</div></div>\n";
  }
  if (catalog.classes().size() > kMostClasses) {
    html += "<p class=\"soft\">and " + format_count(catalog.classes().size() - kMostClasses) +
            " more classes</p>\n";
  }
  return html + looks(classes, catalog);
}

}  // namespace

std::string pictures_section(const DatasetFolder& folder, std::uint64_t seed) {
  constexpr std::uint32_t kSource = 0;
  const Catalog& catalog = folder.catalog();
  std::string html = examples(folder, seed);
  html += "<h2>A source and its fragments</h2>\n<div class=\"pair\">" +
          figure(tiles_panel(folder, kSource, choose_angle(catalog, std::nullopt))) +
          figure(coverage_panel(folder, kSource)) + "</div>\n";
  if (catalog.recipe().contrast != Contrast::none && !folder.open_source(kSource).by_region()) {
    const ContrastPanels panels = contrast_panels(folder, kSource);
    html += "<h2>Contrast</h2>\n<div class=\"pair\">" + figure(panels.before) +
            figure(panels.after) + "</div>\n";
  }
  return html;
}

}  // namespace frag
