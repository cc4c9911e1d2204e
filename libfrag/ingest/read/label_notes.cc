// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/label_notes.h"

#include <algorithm>

#include "libfrag/base/text.h"

namespace frag {

std::vector<std::string> notes_on_labels(const Examination& examined) {
  std::vector<std::string> notes;
  for (const ExaminedSource& source : examined.sources) {
    for (const std::string& note : source.notes) {
      if (!std::ranges::contains(notes, note)) notes.push_back(note);
    }
  }
  return notes;
}

void LabelNotes::add(const Examination& examined) {
  constexpr std::size_t kShown = 5;
  const std::vector<std::string> notes = notes_on_labels(examined);
  if (notes.empty()) return;
  if (first_.size() < kShown) {
    first_.push_back(examined.name + ": " + join(notes, "; "));
  } else {
    ++others_;
  }
}

std::vector<std::string> LabelNotes::notes() const {
  std::vector<std::string> notes = first_;
  if (others_ > 0)
    notes.push_back("the cut report has notes on the labels of " + count_of(others_, "more file"));
  return notes;
}

}  // namespace frag
