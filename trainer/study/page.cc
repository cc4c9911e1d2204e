// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/page.h"

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

namespace {

const char* const kStudyStyle = R"(
figure { margin: 1rem 0; overflow-x: auto; }
figure svg, figure img { max-width: 100%; height: auto; }
)";

std::string list_of_remarks(const char* heading, const std::vector<std::string>& texts) {
  if (texts.empty()) return "";
  std::string html = std::string("<h2>") + heading + "</h2>\n<ul>\n";
  for (const std::string& text : texts) html += "<li>" + html_text(text) + "</li>\n";
  return html + "</ul>\n";
}

std::string section_of_kind(const Study& study, const MeasureKind& kind, const Figure& plot) {
  std::string html = "<h2>" + html_text(title_of_measure(study.measures[kind.front()])) +
                     "</h2>\n<figure>" + plot.svg + "<figcaption>" + html_text(plot.caption) +
                     "</figcaption></figure>\n";
  for (const std::size_t m : kind) {
    const StudyMeasure& one = study.measures[m];
    std::vector<std::vector<std::string>> rows = rows_of_measure(study, m);
    for (std::vector<std::string>& row : rows) row[0] = html_text(row[0]);
    html +=
        html_table(study.model().classes[one.number] + ": " + one.verdict + " (" + one.reason + ")",
                   {"condition", "#mean", "#95 % interval", "#specimens"}, rows);
  }
  return html;
}

std::string section_of_specimens(const Study& study, const MeasureKind& kind) {
  std::vector<std::string> headings{"specimen", "condition", "#images", "#unfamiliar", "#left out"};
  for (const std::size_t m : kind)
    headings.push_back("#" + study.model().classes[study.measures[m].number]);
  std::vector<std::vector<std::string>> rows;
  for (const Condition& condition : study.conditions) {
    for (std::size_t i = 0; i < condition.specimens.size(); ++i) {
      const Specimen& one = condition.specimens[i];
      rows.push_back({html_text(one.name), html_text(condition.name), format_count(one.images),
                      format_count(one.unfamiliar), format_count(one.left_out)});
      for (const std::size_t m : kind)
        rows.back().push_back(
            shown_number(shown_factor(study.measures[m]) * condition.values[m].values[i]));
    }
  }
  return "<h2>Specimens</h2>\n" +
         html_table(title_of_measure(study.measures[kind.front()]), headings, rows);
}

}  // namespace

std::string page_of_study(const Study& study, const std::vector<Figure>& plots, const Image& figure,
                          const Transcript& told) {
  const std::vector<MeasureKind> kinds = kinds_of_measures(study);
  std::string body = list_of_remarks("Warnings", told.texts(Event::Kind::warning)) +
                     section_of_kind(study, kinds[0], plots[0]);
  if (study.has_maps()) {
    const std::string caption =
        "For each condition, the image that is nearest to its mean area fractions, and its map.";
    body += "<p>" + html_text(advice_on_points(study)) + "</p>\n<h2>Images</h2>\n<figure>" +
            html_zoomable(figure, caption) + "<figcaption>" + caption + "</figcaption></figure>\n";
  }
  body += section_of_specimens(study, kinds[0]);
  for (std::size_t i = 1; i < kinds.size(); ++i) body += section_of_kind(study, kinds[i], plots[i]);
  body += list_of_remarks("Notes", told.texts(Event::Kind::note)) + "<h2>Methods</h2>\n";
  const std::vector<std::string> methods = methods_of_study(study);
  for (std::size_t i = 0; i < methods.size(); ++i)
    body += (i < 2 ? "<p>" : "<p class=\"soft\">") + html_text(methods[i]) + "</p>\n";
  const std::string title = study.options.title.empty()
                                ? "Study of " + join(study.options.names, ", ")
                                : study.options.title;
  return html_page(title, kStudyStyle, "<h1>" + html_text(title) + "</h1>\n", body);
}

}  // namespace frag::trainer::studies
