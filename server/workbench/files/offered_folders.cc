// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/files/offered_folders.h"

#include <algorithm>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"
#include "server/workbench/files/traces.h"
#include "server/workbench/files/withdrawn_files.h"

namespace frag::workbench {

namespace fs = std::filesystem;

Json link_folder(Project& project, const fs::path& outside) {
  const std::string name = outside.filename();
  const fs::path inside = below(project.root(), name);
  const auto lock = project.lock();
  const WithdrawnFiles withdrawn(project);
  std::uint64_t added = 0, barred = 0, passed = 0;
  for (auto entry =
           fs::recursive_directory_iterator(outside, fs::directory_options::skip_permission_denied);
       entry != fs::recursive_directory_iterator(); ++entry) {
    if (entry->path().filename().string().starts_with('.')) {
      entry.disable_recursion_pending();
      continue;
    }
    if (fs::is_directory(entry->symlink_status())) continue;
    std::error_code broken;
    const fs::path file = fs::canonical(entry->path(), broken);
    const fs::path link = inside / entry->path().lexically_relative(outside);
    if (fs::equivalent(link, file, broken)) continue;
    if (!is_within(file, outside) || !can_open(file) || fs::exists(fs::symlink_status(link))) {
      ++passed;
    } else if (withdrawn.has(file) || withdrawn.marks().contains(mark_of_link(project, file))) {
      ++barred;
    } else {
      make_folders(link.parent_path());
      fs::create_symlink(file, link);
      ++added;
    }
  }
  return {{"folder", name}, {"added", added}, {"withdrawn", barred}, {"passed", passed}};
}

bool is_away(const fs::path& folder) {
  std::error_code unreadable;
  return fs::directory_iterator(folder, unreadable) == fs::directory_iterator();
}

std::vector<std::string> notes_on_away_folders(const Project& project) {
  std::vector<std::string> notes;
  for (const fs::path& folder : project.terms().folders) {
    if (!is_away(folder)) continue;
    const fs::path inside = project.root() / folder.filename();
    const auto links = std::ranges::count_if(names_below(inside), [&](const std::string& name) {
      std::error_code no_link;
      return is_within(fs::read_symlink(inside / name, no_link), folder);
    });
    if (links == 0) continue;
    notes.push_back("the server's folder " + in_quotes(printable(folder.filename().string())) +
                    " is away, with " + count_of(static_cast<std::uint64_t>(links), "file") +
                    " of this project. Their labels are kept, and all works again when it is "
                    "back. Tell the operator; if it is gone for good, remove these files under "
                    "Project");
  }
  return notes;
}

void require_all_folders(const Project& project) {
  if (const auto notes = notes_on_away_folders(project); !notes.empty())
    throw http::HttpError(409, notes.front());
}

}  // namespace frag::workbench
