// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/contents.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/label_history.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

std::string read_content(const fs::path& path) {
  constexpr std::uint64_t kBlocks = 16, kBlock = 65'536;
  const FileReader file(path);
  const std::uint64_t size = file.size();
  Xxh3 digest;
  if (size <= kBlocks * kBlock) {
    digest.update(file.read(0, size));
  } else {
    for (std::uint64_t i = 0; i < kBlocks; ++i)
      digest.update(file.read(i * (size - kBlock) / (kBlocks - 1), kBlock));
  }
  return std::to_string(size) + "-" + digest.hex();
}

// The files that have one of these contents, below the root.
std::multimap<std::string, std::string> files_with(const std::set<std::string>& wanted,
                                                   const fs::path& root, const std::string& folder,
                                                   Contents& contents) {
  std::multimap<std::string, std::string> found;
  if (wanted.empty() || !fs::is_directory(root / folder)) return found;
  for (const std::string& name : walk_folder(root / folder).files) {
    const std::string file = below_root(folder, name);
    std::error_code absent;
    const std::string size = std::to_string(fs::file_size(root / file, absent)) + "-";
    const auto next = wanted.lower_bound(size);
    if (next != wanted.end() && next->starts_with(size) && is_utf8(name))
      found.emplace(contents.of(root / file), file);
  }
  return found;
}

}  // namespace

std::string stamp_of(const fs::path& file) {
  struct stat facts {};
  if (::stat(file.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode)) return {};
  return Json{facts.st_ino, facts.st_size, facts.st_mtim.tv_sec, facts.st_mtim.tv_nsec}.dump();
}

bool can_open(const fs::path& file) {
  const int fd = stamp_of(file).empty() ? -1 : ::open(file.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd >= 0) ::close(fd);
  return fd >= 0;
}

std::string Contents::of(const fs::path& file) {
  const std::string stamp = stamp_of(file);
  if (stamp.empty() || !may_read(file)) return {};
  const std::lock_guard lock(mutex_);
  auto& [known_stamp, content] = known_[file.string()];
  if (known_stamp == stamp) return content;
  if (!can_open(file)) return {};
  content = read_content(file);
  known_stamp = stamp;
  return content;
}

std::string file_of_entry(const fs::path& root, const std::string& entry) {
  std::error_code absent;
  if (!entry.contains('#') || fs::exists(root / entry, absent)) return entry;
  const std::string boxed = without_page(entry);
  const std::size_t at = boxed.rfind('#');
  return boxed.find(',', at) == std::string::npos ? boxed : boxed.substr(0, at);
}

std::string below_root(const std::string& folder, const std::string& name) {
  return folder == "." ? name : folder + "/" + name;
}

std::set<std::string> copied_contents(const std::set<std::string>& some, const fs::path& root,
                                      const std::string& folder, Contents& contents) {
  const auto files = files_with(some, root, folder, contents);
  std::set<std::string> copied = some;
  std::erase_if(copied, [&](const std::string& content) { return files.count(content) < 2; });
  return copied;
}

bool follow_contents(const NamedRows& table, const std::vector<NamedRows::Row*>& rows,
                     const fs::path& root, const std::string& folder, Contents& contents) {
  const auto content_at = [&](const std::string& entry) {
    return entry.empty() ? "" : contents.of(root / file_of_entry(root, entry));
  };
  bool has_changed = false;
  std::set<std::string> taken, wanted;
  std::vector<NamedRows::Row*> lost;
  for (NamedRows::Row* row : rows) {
    const std::string& path = table.cell(*row, "path");
    std::string& content = table.cell(*row, "content");
    const std::string found = content == kAnyContent ? content : content_at(path);
    if (content.empty() || content == found) {
      has_changed = std::exchange(content, found) != found || has_changed;
      taken.insert(path);
    } else {
      lost.push_back(row);
      wanted.insert(content);
    }
  }
  const auto files = files_with(wanted, root, folder, contents);
  for (NamedRows::Row* row : lost) {
    const NamedRows::Row before = *row;
    std::string &path = table.cell(*row, "path"), &was = table.cell(*row, "was");
    const std::string old = path.empty() ? was : path;
    const std::string part = old.substr(file_of_entry(root, old).size());
    auto [file, end] = files.equal_range(table.cell(*row, "content"));
    while (file != end && !taken.insert(file->second + part).second) ++file;
    if (file != end) {
      path = file->second + part;
      was.clear();
    } else if (!content_at(path).empty()) {
      was = std::exchange(path, "");
    }
    has_changed = has_changed || *row != before;
  }
  return has_changed;
}

}  // namespace frag::workbench
