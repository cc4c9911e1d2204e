// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/page.h"

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/study/methods.h"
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

std::string html_of_plot(const Figure& plot) {
  return "<figure>" + plot.svg + "<figcaption>" + html_text(plot.caption) +
         "</figcaption></figure>\n";
}

std::string section_of_kind(const Study& study, const MeasureKind& kind, const std::string& plot) {
  std::string html =
      "<h2>" + html_text(title_of_measure(study, study.measures[kind.front()])) + "</h2>\n" + plot;
  for (const std::size_t m : kind) {
    const StudyMeasure& one = study.measures[m];
    std::vector<std::vector<std::string>> rows = rows_of_measure(study, one);
    std::vector<std::string> titles = rows.front();
    for (std::size_t i = 1; i < titles.size(); ++i) titles[i].insert(0, "#");
    rows.erase(rows.begin());
    const std::string name = study.class_name_if_needed(one);
    for (std::vector<std::string>& row : rows) {
      for (std::string& cell : row) cell = html_text(cell);
    }
    html += html_table((name.empty() ? "" : name + ": ") + one.verdict + " (" + one.reason + ")",
                       titles, rows);
  }
  return html;
}

std::string section_of_specimens(const Study& study, const MeasureKind& kind) {
  std::vector<std::string> headings{"specimen", "condition", "#images", "#unfamiliar", "#left out"};
  for (const std::size_t m : kind) headings.push_back("#" + study.name_of_class(study.measures[m]));
  const StudyMeasure& first = study.measures[kind.front()];
  const int decimals = decimals_of_measure(study, first);
  std::vector<std::vector<std::string>> rows;
  for (const Condition& condition : study.conditions) {
    for (std::size_t i = 0; i < condition.specimens.size(); ++i) {
      const Specimen& one = condition.specimens[i];
      rows.push_back({html_text(one.name), html_text(condition.name), format_count(one.images),
                      format_count(one.unfamiliar), format_count(one.left_out)});
      for (const std::size_t m : kind)
        rows.back().push_back(
            with_decimals(shown_factor(first) * condition.values[m].values[i], decimals));
    }
  }
  return "<h2>Specimens</h2>\n" + html_table(title_of_measure(study, first), headings, rows);
}

}  // namespace

std::string page_of_study(const Study& study, const std::vector<Figure>& plots,
                          const StudyFigure& figure, const Transcript& told) {
  const std::vector<MeasureKind> kinds = kinds_of_measures(study);
  const std::size_t skipped = plots.size() - kinds.size();  // the one with all chosen measures
  const auto section = [&](std::size_t i) {
    return section_of_kind(study, kinds[i], html_of_plot(plots[skipped + i]));
  };
  const auto leads = [&](const MeasureKind& kind) {
    return study.measures[kind.front()].key == study.leading_measure().key;
  };
  const auto first = static_cast<std::size_t>(std::ranges::find_if(kinds, leads) - kinds.begin());
  std::string body = list_of_remarks("Warnings", told.texts(Event::Kind::warning)) + section(first);
  if (study.has_maps()) {
    body += "<p>" + html_text(advice_on_points(study)) + "</p>\n<h2>Images</h2>\n<figure>" +
            html_zoomable(figure.image, figure.caption) + "<figcaption>" +
            html_text(figure.caption + " " + figure.sources) + "</figcaption></figure>\n";
  }
  body += section_of_specimens(study, kinds[first]);
  for (std::size_t i = 0; i < kinds.size(); ++i) body += i == first ? "" : section(i);
  body += list_of_remarks("Notes", told.texts(Event::Kind::note)) + "<h2>Methods</h2>\n";
  const std::vector<std::string> methods = methods_of_study(study);
  for (std::size_t i = 0; i < methods.size(); ++i)
    body += (i < kParagraphsOfMethods ? "<p>" : "<p class=\"soft\">") + html_text(methods[i]) +
            "</p>\n";
  const std::string title = study.options.title.empty()
                                ? "Study of " + join(study.options.names, ", ")
                                : study.options.title;
  return html_page(title, kStudyStyle, "<h1>" + html_text(title) + "</h1>\n", body);
}

}  // namespace frag::trainer::studies
