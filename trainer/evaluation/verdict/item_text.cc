// SPDX-License-Identifier: Apache-2.0
//
// A verdict on items, on a terminal.
#include <algorithm>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/help.h"
#include "trainer/evaluation/verdict/item_measures.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer::of_items {
namespace {

constexpr std::size_t kPrintedClasses = 20, kPrintedDoubts = 25, kClassWidth = 22;

std::string recall_lines(const Verdict& verdict) {
  const std::vector<std::uint32_t> order = classes_by_recall(verdict);
  if (order.empty()) return "";
  const std::size_t shown = std::min(order.size(), kPrintedClasses);
  TextTable table({"class", verdict.unit + "s", "sensitivity", "interval"});
  std::vector<std::string> mistakes{"mistaken for"};
  for (std::size_t i = 0; i < shown; ++i) {
    const ClassVerdict& one = verdict.classes[order[i]];
    table.add({short_name(one.name, kClassWidth), format_count(one.items),
               percent_text(one.recall.value_or(0)),
               one.rates ? percent_range(one.rates->sensitivity.interval) : ""});
    mistakes.push_back(mistakes_text(verdict, one, kClassWidth));
  }
  std::string text = "Sensitivity (recall) is the share of a class that the model recognises.\n";
  // The last column is text, which a table would align to the right.
  const std::vector<std::string> rows = split_text(table.text(), '\n');
  for (std::size_t i = 0; i < mistakes.size(); ++i) {
    const std::size_t column = text_width(rows[i]) + 2;
    text += rows[i];
    if (!mistakes[i].empty())
      text += "  " + cli::wrapped(mistakes[i], kTerminalWidth, column, column);
    text += "\n";
  }
  if (shown == order.size()) return text;
  return text + "The sensitivity of the other classes (" + format_count(order.size() - shown) +
         ") is at least " + percent_text(verdict.classes[order[shown]].recall.value_or(0)) +
         "; <json> lists all.\n"_spelled;
}

std::string doubt_lines(const Verdict& verdict) {
  const std::string sentence = doubt_sentence(verdict);
  if (sentence.empty()) return "";
  std::string text = lines_of({sentence});
  const std::size_t shown = std::min(verdict.doubtful.size(), kPrintedDoubts);
  for (std::size_t i = 0; i < shown; ++i) {
    const DoubtfulLabel& one = verdict.doubtful[i];
    const std::string line = short_name(one.name, kTerminalWidth - 5) + ": labelled " +
                             short_name(verdict.classes[one.label].name) + ", looks like " +
                             short_name(verdict.classes[one.predicted].name);
    text += "  " + cli::wrapped(line, kTerminalWidth, 4, 2) + "\n";
  }
  if (shown == verdict.doubtful.size()) return text;
  return text + "  and " + format_count(verdict.doubtful.size() - shown) +
         " more; <json> lists all\n"_spelled;
}

}  // namespace

std::vector<std::string> short_sentences(const Verdict& verdict) {
  std::vector<std::string> sentences = short_accuracy_sentences(verdict);
  if (verdict.more_images == MoreImages::likely)
    sentences.push_back(outlook_sentences(verdict).front());
  if (!verdict.doubtful.empty()) sentences.push_back(doubt_sentence(verdict));
  std::erase(sentences, "");
  return sentences;
}

std::vector<std::string> details(const Verdict& verdict) {
  const std::string area = verdict.roc_auc ? "The ROC AUC per " + verdict.unit + " is " +
                                                 format_fixed(*verdict.roc_auc, 3) +
                                                 ", as the mean over the classes.\n"
                                           : "";
  return {recall_lines(verdict) + area, lines_of(outlook_sentences(verdict)), doubt_lines(verdict)};
}

}  // namespace frag::trainer::of_items
