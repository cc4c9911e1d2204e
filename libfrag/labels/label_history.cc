// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/label_history.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/tables/named_rows.h"

namespace frag {

void check_how(const std::string& how, const std::string& what) {
  const std::vector<std::string> known{kChosenImage, kAcceptedProposal, kRandomSample,
                                       kReviewedPrediction};
  if (how.empty() || std::ranges::contains(known, how)) return;
  throw Error(Errc::bad_input, what + ": " + is_none_of(how, known));
}

LabelHistory read_label_history(const std::filesystem::path& file) {
  if (!std::filesystem::exists(file))
    throw Error(Errc::not_found, file.string() + ": this table does not exist");
  const NamedRows table(file, {"path", "class"}, {"first", "how", "skip"});
  LabelHistory history;
  for (const NamedRows::Row& row : table.rows) {
    const auto text = [&](const char* title) {
      return normal_form(trimmed(table.cell(row, title)));
    };
    const std::string& path = table.cell(row, "path");
    if (path.empty() || (text("class") + text("first") + text("skip")).empty()) continue;
    const PastLabel label{text("class"), text("first"), without_case(text("how"))};
    check_how(label.how, file.string() + ": the column how of " + printable(path));
    if (!history.emplace(path, label).second)
      throw Error(Errc::bad_input,
                  file.string() + " lists " + printable(path) + " twice; keep one row");
  }
  return history;
}

void write_label_history(const std::filesystem::path& file, const LabelHistory& history) {
  NamedRows table({}, {"path", "class", "first", "how", "skip"});
  for (const auto& [path, label] : history)
    table.rows.push_back(
        {path, label.class_name, label.first, label.how, label.class_name.empty() ? "1" : ""});
  table.write(file);
}

std::string without_page(std::string_view source) {
  std::string_view box;
  if (const std::size_t at = source.rfind('#'); source.find(',', at) != std::string_view::npos)
    box = source.substr(at);
  source.remove_suffix(box.size());
  if (const std::size_t at = source.rfind('#');
      at != std::string_view::npos && parse_integer(source.substr(at + 1)))
    source = source.substr(0, at);
  return std::string(source).append(box);
}

}  // namespace frag
