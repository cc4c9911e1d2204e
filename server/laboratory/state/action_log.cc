// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/action_log.h"

#include <algorithm>
#include <ctime>
#include <set>
#include <utility>

#include "libfrag/base/day.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/text.h"

namespace frag::workbench {

namespace fs = std::filesystem;

ActionLog::ActionLog(fs::path folder) : folder_(std::move(folder)) {
  std::uint64_t damaged = 0;
  withdrawals_ = read(damaged);
  std::erase_if(withdrawals_, [](const Json& entry) { return entry["action"] != "withdraw"; });
  if (damaged == 0) return;
  tell_warning((folder_ / kLogFile).string() + " has " + count_of(damaged, "damaged line") +
               ". A power cut can leave one, of an action that had not begun; otherwise compare "
               "it with the log in a backup");
}

std::vector<Json> ActionLog::read(std::uint64_t& damaged) const {
  std::vector<Json> all;
  if (!fs::exists(folder_ / kLogFile)) return all;
  for (const std::string& line : split_text(read_file(folder_ / kLogFile), '\n')) {
    if (line.empty()) continue;
    Json entry = parse_if_json(line);
    const auto has = [&](const char* key) { return entry.value(key, Json()).is_string(); };
    if (entry.is_object() && has("time") && has("by") && has("action") && has("id")) {
      all.push_back(std::move(entry));
    } else {
      ++damaged;
    }
  }
  std::ranges::stable_sort(all, {}, [](const Json& one) { return one["time"].get<std::string>(); });
  return all;
}

void ActionLog::append(const std::vector<Json>& entries) {
  const fs::path file = folder_ / kLogFile;
  make_folders(folder_);
  const FileLock lock = FileLock::wait(folder_ / "log.lock", {.without = WithoutLocks::proceed});
  const std::uint64_t size = fs::exists(file) ? fs::file_size(file) : 0;
  std::string text = size > 0 && FileReader(file).read(size - 1, 1) != "\n" ? "\n" : "";
  for (const Json& entry : entries) text += json_text(entry) + "\n";
  FileWriter writer(file, size);
  writer.write(text);
  writer.close();
  if (size == 0) sync_directory(folder_);
  const std::lock_guard of_memory(mutex_);
  std::ranges::copy_if(entries, std::back_inserter(withdrawals_),
                       [](const Json& entry) { return entry["action"] == "withdraw"; });
}

Json ActionLog::add(const std::string& by, const std::string& action, const Json& more) {
  Json entry{{"time", utc_text(std::time(nullptr))}, {"by", by}, {"action", action}};
  entry.update(more);
  entry["id"] = random_hex(8);
  append({entry});
  return entry;
}

void ActionLog::note(const std::string& by, const std::string& action, const Json& more) {
  try {
    add(by, action, more);
  } catch (const std::exception& error) {
    tell_warning("the log lacks " + in_quotes(action) + " by " + by + ": " + error.what());
  }
}

void ActionLog::take_over(const ActionLog& other) {
  std::set<std::string> known;
  for (const Json& entry : entries()) known.insert(entry["id"].get<std::string>());
  std::vector<Json> more = other.entries();
  std::erase_if(more,
                [&](const Json& one) { return known.contains(one["id"].get<std::string>()); });
  append(more);
}

std::vector<Json> ActionLog::entries(const std::string& action) const {
  std::uint64_t damaged = 0;
  std::vector<Json> all = read(damaged);
  if (!action.empty()) std::erase_if(all, [&](const Json& one) { return one["action"] != action; });
  return all;
}

std::vector<Json> ActionLog::withdrawals() const {
  const std::lock_guard lock(mutex_);
  return withdrawals_;
}

std::size_t ActionLog::withdrawal_count() const {
  const std::lock_guard lock(mutex_);
  return withdrawals_.size();
}

}  // namespace frag::workbench
