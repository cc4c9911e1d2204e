// SPDX-License-Identifier: Apache-2.0
//
// The parts of a report about the items of its verdict.
#include <algorithm>
#include <map>

#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "trainer/evaluation/metrics/members.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/prediction/output/thumbnail.h"
#include "trainer/report/run_sections.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kExampleImages = 48, kExamplesPerClass = 3;
constexpr std::size_t kShownConfusions = 6, kImagesPerConfusion = 4, kShownDoubts = 24;
static_assert(kExampleImages + kShownConfusions * kImagesPerConfusion + kShownDoubts ==
              kMostReportImages);
constexpr std::int64_t kThumbnailEdge = 256;

// The images of items, each asked for once.
class Thumbnails {
 public:
  Thumbnails(const Trial& trial, const std::function<Image(std::size_t)>& image_of)
      : trial_(trial), image_of_(image_of) {}

  std::string image(std::size_t item) {
    std::string& html = made_[item];
    if (html.empty())
      html = html_zoomable(thumbnail(image_of_(item), kThumbnailEdge), item_name(trial_, item));
    return html;
  }

  // `caption` is HTML; the item's name follows it.
  std::string card(std::size_t item, const std::string& caption) {
    return "<figure>" + image(item) + "<figcaption>" + caption +
           html_text(item_name(trial_, item)) + "</figcaption></figure>\n";
  }

 private:
  const Trial& trial_;
  const std::function<Image(std::size_t)>& image_of_;
  std::map<std::size_t, std::string> made_;
};

// Spread over the class, and recognised ones if there are any: mistakes have their own section.
std::string examples_cell(const std::vector<std::uint32_t>& items, std::size_t most,
                          const Trial& trial, const std::vector<std::uint32_t>& predicted,
                          Thumbnails& thumbnails) {
  std::vector<std::uint32_t> pool = items;
  if (!predicted.empty())
    std::erase_if(pool, [&](std::uint32_t i) { return predicted[i] != trial.truth[i]; });
  if (pool.empty()) pool = items;
  const std::size_t count = std::min(most, pool.size());
  std::string html = "<div class=\"row\">";
  for (std::size_t i = 0; i < count; ++i) html += thumbnails.image(pool[i * pool.size() / count]);
  return html + "</div>";
}

std::string recall_cell(const ClassVerdict& one) {
  if (!one.rates) return "untested";
  const Estimate& recall = one.rates->sensitivity;
  return percent_text(recall.value) + " <span class=\"soft\">(" + percent_range(recall.interval) +
         ")</span>" + html_bar(recall.value);
}

// `thumbnails` is null if the items are unknown.
std::string classes_part(const Report& report, const std::vector<std::uint32_t>& predicted,
                         Thumbnails* thumbnails) {
  const Verdict& verdict = *report.verdict;
  const Members members = thumbnails != nullptr ? members_of(report.trial->truth) : Members();
  std::vector<std::uint32_t> order = classes_by_recall(verdict);
  for (std::uint32_t c = 0; c < verdict.classes.size(); ++c) {
    if (verdict.classes[c].items > 0 && !verdict.classes[c].recall) order.push_back(c);
  }
  if (order.empty()) return "";
  const std::size_t each =
      std::clamp<std::size_t>(kExampleImages / order.size(), 1, kExamplesPerClass);
  std::vector<std::vector<std::string>> rows;
  for (const std::uint32_t c : order) {
    const ClassVerdict& one = verdict.classes[c];
    const std::size_t most = rows.size() < kExampleImages ? each : 0;
    std::vector<std::string> row{html_text(one.name), format_count(one.items),
                                 format_count(one.groups)};
    if (verdict.accuracy) {
      row.push_back(recall_cell(one));
      row.push_back(html_text(mistakes_text(verdict, one, 40)));
    }
    if (thumbnails != nullptr)
      row.push_back(examples_cell(members.at(c), most, *report.trial, predicted, *thumbnails));
    rows.push_back(std::move(row));
  }
  std::vector<std::string> headings{"Class", "#Count", "#Groups"};
  if (verdict.accuracy) headings.insert(headings.end(), {"#Sensitivity", "Mistaken for"});
  if (thumbnails != nullptr) headings.emplace_back("Examples");
  const std::string caption = verdict.accuracy ? "Sensitivity (recall) is the share of a class "
                                                 "that the model recognises. The lowest is first."
                                               : "The sensitivities are unknown.";
  return "<h2>Classes</h2>\n<div class=\"classes\">" + html_table(caption, headings, rows) +
         "</div>\n";
}

std::string confusions_part(const Trial& trial, const Verdict& verdict,
                            const std::vector<std::uint32_t>& predicted, Thumbnails& thumbnails) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<std::size_t>> by_pair;
  for (std::size_t i = 0; i < predicted.size(); ++i) {
    if (predicted[i] != trial.truth[i]) by_pair[{trial.truth[i], predicted[i]}].push_back(i);
  }
  if (by_pair.empty()) return "";
  std::vector<std::vector<std::size_t>> pairs;
  for (auto& [classes, items] : by_pair) pairs.push_back(std::move(items));
  std::ranges::stable_sort(pairs, std::greater{}, [](const auto& items) { return items.size(); });
  std::string html =
      "<h2>Confused classes</h2>\n<p class=\"soft\">The most frequent mistakes, with "
      "examples. Choose an image to enlarge it.</p>\n<div class=\"confusions\">";
  pairs.resize(std::min(pairs.size(), kShownConfusions));
  for (const std::vector<std::size_t>& items : pairs) {
    const ClassVerdict& own = verdict.classes[trial.truth[items.front()]];
    html += "<div class=\"examples\"><h3>" + html_text(own.name) + " mistaken for " +
            html_text(trial.classes[predicted[items.front()]]) + " <span class=\"soft\">(" +
            format_count(items.size()) + " of " + format_count(own.items) +
            ")</span></h3><div class=\"cards\">";
    const std::size_t count = std::min(items.size(), kImagesPerConfusion);
    for (std::size_t i = 0; i < count; ++i)
      html += thumbnails.card(items[i * items.size() / count], "");
    html += "</div></div>\n";
  }
  return html + "</div>\n";
}

std::string doubts_part(const Verdict& verdict, Thumbnails& thumbnails) {
  const std::string sentence = doubt_sentence(verdict);
  if (sentence.empty()) return "";
  std::string html =
      "<h2>Doubtful labels</h2>\n<p>" + html_text(sentence) + "</p>\n<div class=\"cards large\">";
  const std::size_t shown = std::min(verdict.doubtful.size(), kShownDoubts);
  for (std::size_t i = 0; i < shown; ++i) {
    const DoubtfulLabel& one = verdict.doubtful[i];
    html += thumbnails.card(one.item, "labelled <b>" + html_text(verdict.classes[one.label].name) +
                                          "</b><br>looks like <b>" +
                                          html_text(verdict.classes[one.predicted].name) +
                                          "</b> (" + percent_text(one.of_predicted) + ")<br>");
  }
  html += "</div>\n";
  if (shown == verdict.doubtful.size()) return html;
  return html + "<p class=\"soft\">and " + format_count(verdict.doubtful.size() - shown) +
         " more in held-out.csv, or in the table of frag eval</p>\n";
}

}  // namespace

std::string item_sections(const Report& report) {
  const Verdict& verdict = *report.verdict;
  if (report.trial == nullptr) return classes_part(report, {}, nullptr);
  const Trial& trial = *report.trial;
  std::vector<std::uint32_t> predicted;
  if (verdict.accuracy)
    predicted = most_probable(Probabilities(trial.probabilities, trial.classes.size()));
  Thumbnails thumbnails(trial, report.image_of);
  std::string html = classes_part(report, predicted, &thumbnails);
  html += confusions_part(trial, verdict, predicted, thumbnails);
  return html + doubts_part(verdict, thumbnails);
}

const char* const kItemStyle = R"(
header .verdict { font-size: 1.3rem; margin-top: 1rem; }
tbody th, td { overflow-wrap: anywhere; }
thead th { white-space: nowrap; }
.classes tbody th, .classes td { vertical-align: middle; }
.classes tbody th { min-width: 4rem; }
.classes .bar { width: 5rem; margin-left: .5rem; }
.classes .row { gap: .25rem; flex-wrap: nowrap; }
.classes .row img { width: 6rem; max-width: none; height: auto; max-height: 6rem; }
.cards { display: grid; gap: .8rem; grid-template-columns: repeat(auto-fill, minmax(6.2rem, 1fr)); }
.cards.large { grid-template-columns: repeat(auto-fill, minmax(11rem, 1fr)); }
.cards figure { margin: 0; }
.cards img { width: 100%; max-height: 12rem; object-fit: contain; }
.cards figcaption { font-size: .8rem; line-height: 1.35; }
.cards b { color: var(--ink); font-weight: 600; }
.confusions { display: grid; gap: 0 2rem;
  grid-template-columns: repeat(auto-fill, minmax(min(28rem, 100%), 1fr)); }
main .zoom input:checked + img { width: 100vw; height: 100vh; max-height: none; }
.drawn { display: flex; flex-wrap: wrap; gap: 1rem; align-items: flex-start; }
.drawn figure { margin: 0; max-width: 100%; }
.drawn svg { display: block; max-width: 100%; height: auto; }
.drawn figcaption { width: 0; min-width: 100%; }
.choices tbody th { white-space: nowrap; }
@media (max-width: 40rem) {
  .classes .bar, .classes .zoom + .zoom { display: none; }
  thead th { white-space: normal; }
}
)";

}  // namespace frag::trainer
