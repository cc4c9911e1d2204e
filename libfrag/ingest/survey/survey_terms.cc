// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/survey_terms.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/labels/image_table.h"

namespace frag {

bool LabelScope::states(std::string_view key) const {
  return std::ranges::count(stated, key, &KeyText::first) > 0;
}

std::string LabelScope::value_of(std::string_view key) const {
  const auto last = std::ranges::find(stated.rbegin(), stated.rend(), key, &KeyText::first);
  return last == stated.rend() ? "" : last->second;
}

std::vector<KeyText> FolderSurvey::keys() const {
  std::vector<KeyText> texts;
  texts.reserve(proposals.size());
  for (const Proposal& proposal : proposals) texts.emplace_back(proposal.key, proposal.value);
  return texts;
}

void FolderSurvey::require_clear(const std::string& given, const std::string& command) const {
  if (problem.empty()) return;
  Notice question = lacks_masks ? Notice("no_masks", problem) : Notice("unclear_labels", problem);
  question.command = command;
  for (const Proposal& reading : readings) question.answers.push_back(reading.answer(given));
  if (!given.contains(" --table")) question.answers.push_back(answer_by_table(!readings.empty()));
  throw Error(lacks_masks ? Errc::usage : Errc::bad_input, question);
}

}  // namespace frag
