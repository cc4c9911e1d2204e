// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/field_channels.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/image/channel_names.h"
#include "libfrag/ingest/read/channel_files.h"
#include "libfrag/ingest/read/group_channels.h"
#include "libfrag/ingest/survey/proposal.h"

namespace frag::trainer {
namespace {

struct MarkedFields {
  std::vector<std::string> marks{};
  std::vector<ChannelField> complete{};
};

// Running numbers also match a mark now and then, so most images must be in complete fields.
MarkedFields marked_fields(const std::vector<std::string>& images) {
  constexpr std::size_t kTriedImages = 4;
  for (const std::string& image : evenly_chosen(images, kTriedImages)) {
    MarkedFields found{marks_of_channels(image, images)};
    if (found.marks.empty()) continue;
    for (std::string& mark : found.marks) mark = literal_expression(mark);
    found.complete = find_channel_fields(images, found.marks).fields;
    std::erase_if(found.complete, [](const ChannelField& one) { return !one.problem.empty(); });
    if (2 * found.complete.size() * found.marks.size() > images.size()) return found;
  }
  return {};
}

[[noreturn]] void ask(const ChannelField& field, const std::string& what,
                      std::vector<Notice::Answer> answers) {
  Notice question("channel_files", "files such as " + field.files[0] + " and " + field.files[1] +
                                       " look like channels of one field. " + what);
  question.answers = std::move(answers);
  question.answers.push_back({"each file is a field of its own", {{"channel-files", "none"}}});
  throw Error(Errc::bad_input, question);
}

}  // namespace

void require_whole_fields(const std::vector<std::string>& images) {
  const auto [marks, fields] = marked_fields(images);
  if (marks.empty()) return;
  std::vector<Notice::Answer> answers;
  answers.reserve(marks.size());
  for (const std::string& mark : marks) {
    answers.push_back(
        {name_of_mark(mark),
         {{"channel-files", join(marks, ",")}, {"channels", std::to_string(answers.size())}}});
  }
  ask(fields.front(), "Which is for the model?", std::move(answers));
}

std::vector<std::string> channels_of_masked_fields(
    const std::vector<std::string>& images,
    const std::function<bool(const std::string&)>& has_mask) {
  auto [marks, fields] = marked_fields(images);
  std::set<std::size_t> masked;
  for (const ChannelField& field : fields) {
    for (std::size_t i = 0; i < marks.size(); ++i) {
      if (has_mask(field.files[i])) masked.insert(i);
    }
  }
  const auto beginning_with = [&marks](std::size_t i) {
    std::vector<std::string> all = marks;
    const auto first = all.begin() + static_cast<std::ptrdiff_t>(i);
    std::rotate(all.begin(), first, first + 1);
    return all;
  };
  if (masked.empty()) return {};
  if (masked.size() == 1) return beginning_with(*masked.begin());
  std::vector<Notice::Answer> answers;
  answers.reserve(masked.size());
  for (const std::size_t i : masked)
    answers.push_back({name_of_mark(marks[i]), {{"channel-files", join(beginning_with(i), ",")}}});
  ask(fields.front(), "Whose masks count?", std::move(answers));
}

}  // namespace frag::trainer
