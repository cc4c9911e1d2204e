// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/user_record.h"

#include <algorithm>
#include <iterator>
#include <mutex>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/given_paths.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/base/user_cache.h"
#include "libfrag/dataset/layout.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

using RecordTexts = std::set<std::string>;

constexpr const char *kOrigins = "origins", *kWithdrawals = "withdrawals", *kAdmitted = "admitted",
                     *kOriginals = "originals";

// With a final slash, and fit for JSON.
std::string full_name(const fs::path& path) {
  std::error_code unknown;
  const fs::path full = fs::weakly_canonical(fs::absolute(path, unknown), unknown);
  return printable(((unknown ? path : full) / "").string());
}

fs::path folder_of_records(const std::string& kind) {
  const fs::path home = user_state_home();
  return home.empty() ? home : home / "libfrag" / kind;
}

fs::path file_of_record(const fs::path& dataset, const std::string& kind) {
  constexpr std::size_t kDigits = 32;
  const fs::path folder = folder_of_records(kind);
  return folder.empty() ? folder
                        : folder / (sha256_hex(full_name(dataset)).substr(0, kDigits) + ".json");
}

Json read_record(const fs::path& file) {
  std::error_code absent;
  if (!fs::exists(file, absent)) return Json::object();
  Json record = parse_if_json(read_file(file));
  if (record.is_object()) return record;
  throw Error(Errc::bad_input, file.string() +
                                   " is damaged; delete it, and run frag withdraw DATASET for each "
                                   "dataset from which images were withdrawn");
}

RecordTexts texts_of(const Json& record, const char* key) {
  const auto texts =
      json_get_or<std::vector<std::string>>(record, key, {}, "a record of a dataset");
  return {texts.begin(), texts.end()};
}

void add_texts(Json& record, const char* key, RecordTexts more) {
  more.merge(texts_of(record, key));
  record[key] = more;
}

// The datasets of a workbench lie next to their images, in FOLDER.workbench.
RecordTexts origins_of(const fs::path& dataset) {
  RecordTexts folders = texts_of(read_user_record(dataset, kOrigins), "folders");
  const std::string name = full_name(dataset);
  if (const std::size_t end = name.rfind(".workbench/"); end != std::string::npos)
    folders.insert(name.substr(0, end) + "/");
  return folders;
}

bool may_exist(const std::string& folder) {
  std::error_code unknown;
  return fs::exists(fs::path(folder).parent_path(), unknown) || unknown;
}

bool share_images(const RecordTexts& folders, const RecordTexts& others) {
  return std::ranges::any_of(folders, [&](const std::string& one) {
    return std::ranges::any_of(others, [&](const std::string& other) {
      return one.starts_with(other) || other.starts_with(one);
    });
  });
}

struct RecordedWithdrawal {
  fs::path dataset;
  Marks marks;
  bool binds = false;  // else it is about another collection, which may have equal images
  bool is_of_original = false;
};

// Without those that `dataset` has taken back.
Marks marks_for(const fs::path& dataset, const Json& record) {
  Marks marks = texts_of(record, "marks");
  if (dataset.empty() || !record.contains(kAdmitted)) return marks;
  for (const std::string& mark : texts_of(record.at(kAdmitted), full_name(dataset).c_str()))
    marks.erase(mark);
  return marks;
}

void warn_once(const std::string& text) {
  static std::mutex mutex;
  static RecordTexts told;
  const std::lock_guard lock(mutex);
  if (told.insert(text).second) tell_warning(text);
}

// A program may run with the home of another user, so this is no error.
std::vector<fs::path> records_of_withdrawals() {
  try {
    std::vector<fs::path> files = entries_of(folder_of_records(kWithdrawals));
    std::erase_if(files, [](const fs::path& file) { return file.extension() != ".json"; });
    return files;
  } catch (const Error& error) {
    warn_once(std::string("withdrawals were not checked in your record (") + error.what() +
              "); make it readable, or set XDG_STATE_HOME");
    return {};
  }
}

// The binding ones come first. Others count only while their dataset exists, or for its copies.
std::vector<RecordedWithdrawal> withdrawals_for(const fs::path& dataset, const std::string& id,
                                                const fs::path& images) {
  std::vector<RecordedWithdrawal> found;
  std::error_code absent;
  const std::vector<fs::path> files = records_of_withdrawals();
  if (files.empty()) return found;
  RecordTexts origins = dataset.empty() ? RecordTexts() : origins_of(dataset);
  if (!images.empty()) origins.insert(full_name(with_given_paths(images.string())));
  for (const fs::path& file : files) {
    const Json record = read_record(file);
    const auto name = json_get<std::string>(record, "dataset", file.string());
    const bool exists = fs::exists(fs::path(name) / kDatasetFile, absent);
    const bool is_of_original = origins.empty() && texts_of(record, "versions").contains(id);
    const bool binds =
        !dataset.empty() && (name == full_name(dataset) ||
                             share_images(origins, origins_of(name)) || (exists && is_of_original));
    if (binds || exists || is_of_original)
      found.push_back(
          {fs::path(name).parent_path(), marks_for(dataset, record), binds, is_of_original});
  }
  std::ranges::sort(found, {}, [](const auto& one) { return std::pair(!one.binds, one.dataset); });
  return found;
}

}  // namespace

Json read_user_record(const fs::path& dataset, const std::string& kind) {
  return read_record(file_of_record(dataset, kind));
}

void change_user_record(const fs::path& dataset, const std::string& kind,
                        const std::function<void(Json&)>& change) {
  const fs::path file = file_of_record(dataset, kind);
  if (file.empty()) throw Error(Errc::io, "neither XDG_STATE_HOME nor HOME is set");
  make_folders(file.parent_path());
  std::error_code as_it_is;
  fs::permissions(file.parent_path(), fs::perms::owner_all, as_it_is);
  const FileLock lock =
      FileLock::wait(file.string() + ".lock", {LockTarget::temporary_file, WithoutLocks::proceed});
  const Json before = read_record(file);
  Json record = before;
  record["dataset"] = full_name(dataset);
  change(record);
  if (record != before) write_file_atomic(file, json_text(record, 1) + "\n");
}

void record_origin(const fs::path& dataset, const fs::path& images) {
  try {
    change_user_record(dataset, kOrigins, [&](Json& record) {
      add_texts(record, "folders", {full_name(with_given_paths(images.string()))});
    });
  } catch (const Error& error) {  // a withdrawal tells that it cannot keep its record
    if (error.code() != Errc::io) throw;
  }
}

void record_withdrawal(const fs::path& dataset, const Marks& marks,
                       const std::vector<std::string>& versions) {
  change_user_record(dataset, kWithdrawals, [&](Json& record) {
    const Marks known = texts_of(record, "marks");
    add_texts(record, "marks", marks);
    add_texts(record, "versions", {versions.begin(), versions.end()});
    if (!record.contains(kAdmitted)) return;
    const Json before = record.at(kAdmitted);
    for (const auto& [other, ignored] : before.items()) {
      Marks admitted = texts_of(before, other.c_str());
      std::erase_if(admitted, [&](const std::string& mark) {
        return !known.contains(mark) && marks.contains(mark);
      });
      record[kAdmitted][other] = admitted;
    }
  });
}

Marks recorded_withdrawals(const fs::path& dataset, const std::string& id, const fs::path& images) {
  Marks marks;
  for (RecordedWithdrawal& one : withdrawals_for(dataset, id, images)) {
    if (one.binds) marks.merge(one.marks);
  }
  return marks;
}

void record_originals(const fs::path& dataset, const std::map<std::string, std::string>& marks) {
  change_user_record(dataset, kWithdrawals, [&](Json& record) {
    for (const auto& [source, original] : marks) record[kOriginals][source] = original;
  });
}

Marks all_recorded_withdrawals(const fs::path& dataset) {
  Marks all;
  for (const fs::path& file : records_of_withdrawals()) {
    if (!dataset.empty() && file != file_of_record(dataset, kWithdrawals)) continue;
    const Json record = read_record(file);
    const auto name = json_get<std::string>(record, "dataset", file.string());
    if (!may_exist(name) && std::ranges::none_of(origins_of(name), may_exist)) continue;
    Marks marks = texts_of(record, "marks");
    for (const auto& [source, original] :
         json_get_or<std::map<std::string, std::string>>(record, kOriginals, {}, file.string())) {
      if (marks.contains(source)) all.insert(original);
    }
    all.merge(marks);
  }
  return all;
}

std::set<std::string> recorded_origins(const fs::path& dataset) {
  return origins_of(dataset);
}

bool have_same_origin(const fs::path& dataset, const fs::path& other) {
  return share_images(origins_of(dataset), origins_of(other));
}

Marks withdrawals_of_original(const fs::path& copy, const std::string& id) {
  Marks marks;
  for (RecordedWithdrawal& one : withdrawals_for(copy, id, {})) {
    if (one.is_of_original) marks.merge(one.marks);
  }
  return marks;
}

void record_admission(const fs::path& dataset, const Marks& marks) {
  for (RecordedWithdrawal& one : withdrawals_for(dataset, "", {})) {
    Marks admitted;
    std::ranges::set_intersection(one.marks, marks, std::inserter(admitted, admitted.end()));
    if (!one.binds || admitted.empty()) continue;
    change_user_record(one.dataset, kWithdrawals, [&](Json& record) {
      if (full_name(one.dataset) != full_name(dataset)) {
        if (!record.contains(kAdmitted)) record[kAdmitted] = Json::object();
        add_texts(record[kAdmitted], full_name(dataset).c_str(), admitted);
        return;
      }
      std::erase_if(one.marks, [&](const std::string& mark) { return admitted.contains(mark); });
      record["marks"] = one.marks;
    });
  }
}

void heed_recorded_withdrawals(const Catalog& catalog, const fs::path& dataset) {
  const std::vector<RecordedWithdrawal> all = withdrawals_for(dataset, catalog.id(), {});
  Marks any;
  for (const RecordedWithdrawal& one : all) any.insert(one.marks.begin(), one.marks.end());
  if (!holds_withdrawn(catalog, any)) return;
  const RecordedWithdrawal& first = *std::ranges::find_if(
      all, [&](const RecordedWithdrawal& one) { return holds_withdrawn(catalog, one.marks); });
  if (!first.binds) {
    std::size_t example = 0;
    while (!is_withdrawn(catalog.sources()[example], first.marks)) ++example;
    const std::string advice =
        first.is_of_original && !dataset.empty()
            ? "take them out with: frag withdraw " + shell_word(dataset.string())
            : "withdraw them there too, if they must not be used at all";
    return warn_once((dataset.empty() ? "the dataset of these mirrors" : dataset.string()) +
                     " holds images that were withdrawn from " + first.dataset.string() +
                     ", for example " + catalog.sources()[example].name + "; " + advice);
  }
  const bool is_own = full_name(first.dataset) == full_name(dataset);
  throw Withdrawn(dataset.string() + " holds images that were withdrawn from " +
                  (is_own ? "it before, as after restoring a backup" : first.dataset.string()) +
                  "; update a copy with frag mirror, or else take them out with: frag withdraw " +
                  shell_word(dataset.string()));
}

}  // namespace frag
