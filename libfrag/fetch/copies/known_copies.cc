// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/copies/known_copies.h"

#include <algorithm>
#include <functional>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/stop.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/client/known_servers.h"
#include "libfrag/http/client/url.h"
#include "libfrag/http/invitation.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

fs::path list_of_copies(const fs::path& dataset) {
  return fs::weakly_canonical(fs::absolute(dataset) / kDatasetFile).parent_path().string() +
         ".copies.json";
}

constexpr const char* kDeletedCopies = "copies";

Json json_of_hosted(const KnownCopy& copy) {
  return {{"invitation", copy.invitation.string()}, {"address", copy.address}, {"id", copy.id}};
}

KnownCopy hosted_from(const Json& one, const std::string& what) {
  const auto text = [&](const char* key) { return json_get<std::string>(one, key, what); };
  return {{}, text("invitation"), text("address"), text("id")};
}

// A folder is named from the list, so that a model's folder may move.
void change_copies(const fs::path& dataset,
                   const std::function<void(std::vector<KnownCopy>&)>& change) {
  const fs::path file = list_of_copies(dataset);
  const FileLock lock =
      FileLock::wait(file.string() + ".lock",
                     {.target = LockTarget::temporary_file, .without = WithoutLocks::proceed});
  std::vector<KnownCopy> copies = known_copies(dataset);
  change(copies);
  Json list = Json::array();
  for (const KnownCopy& copy : copies) {
    list.push_back(
        copy.folder.empty()
            ? json_of_hosted(copy)
            : Json{{"folder", copy.folder.lexically_relative(file.parent_path()).string()}});
  }
  if (list.empty()) {
    fs::remove(file);
  } else {
    write_file_atomic(file, json_text({{"copies", list}}, 2) + "\n");
  }
}

KnownCopy with_full_paths(KnownCopy copy) {
  for (fs::path* path : {&copy.folder, &copy.invitation}) {
    if (!path->empty()) *path = fs::weakly_canonical(fs::absolute(*path));
  }
  return copy;
}

void record_deleted(const fs::path& dataset, const KnownCopy& copy) {
  try {
    change_user_record(dataset, kDeletedCopies, [&](Json& record) {
      Json& list = record["deleted"];
      if (!std::ranges::contains(list, json_of_hosted(copy))) list.push_back(json_of_hosted(copy));
    });
  } catch (const Error& error) {  // a withdrawal tells that it cannot keep its record
    if (error.code() != Errc::io) throw;
  }
}

// The list may come from a stranger, so it must not be able to name just any folder.
void delete_local_copy(const fs::path& folder) {
  if (!fs::exists(folder)) return;
  const bool is_named = fs::exists(folder / kDatasetFile) &&
                        !DatasetFolder(folder, EvenIfWithdrawn()).catalog().anonymous();
  if (is_named || folder.filename() != kFolderOfCopy || !foreign_file_in(folder).empty())
    throw Error(Errc::refused, "it has other files than those of a copy");
  remove_tree(folder);
}

}  // namespace

std::vector<KnownCopy> known_copies(const fs::path& dataset) {
  constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 24;
  const fs::path file = list_of_copies(dataset);
  if (!fs::exists(file)) return {};
  const std::string what = file.string();
  std::vector<KnownCopy> copies;
  for (const Json& one :
       json_get<std::vector<Json>>(parse_json(read_file(file, kMostBytes), what), "copies", what)) {
    copies.push_back(one.contains("folder") ? KnownCopy{(file.parent_path() /
                                                         json_get<std::string>(one, "folder", what))
                                                            .lexically_normal()}
                                            : hosted_from(one, what));
  }
  return copies;
}

void remember_copy(const fs::path& dataset, const KnownCopy& copy) {
  change_copies(dataset, [full = with_full_paths(copy)](std::vector<KnownCopy>& copies) {
    if (!std::ranges::contains(copies, full)) copies.push_back(full);
  });
}

void forget_copy(const fs::path& dataset, const KnownCopy& copy) {
  if (copy.folder.empty()) record_deleted(dataset, with_full_paths(copy));
  if (!fs::exists(list_of_copies(dataset))) return;
  change_copies(dataset, [&](std::vector<KnownCopy>& copies) {
    std::erase(copies, copy);
    std::erase(copies, with_full_paths(copy));
  });
}

std::vector<std::int64_t> delete_copy(const KnownCopy& copy) {
  if (!copy.folder.empty()) {
    delete_local_copy(copy.folder);
    return {};
  }
  const http::Invitation invited = http::read_invitation(copy.invitation);
  const std::string& grid = invited.address;
  if (grid != copy.address)
    throw Error(Errc::refused, copy.invitation.string() + " is now for another grid");
  http::know_servers({{.address = grid, .certificate = invited.certificate}});
  http::Client client({.bearer_token = invited.token, .cancelled = stop_requested});
  const http::Answer answer = client.remove(grid + "/v1/data/" + http::percent_encode(copy.id));
  auto jobs = json_get<std::vector<std::int64_t>>(answer.expect_ok(grid).json(grid), "jobs", grid);
  std::erase_if(jobs, [&](std::int64_t job) {
    return client.get(grid + "/v1/jobs/" + std::to_string(job)).status == 404;
  });
  return jobs;
}

std::vector<std::string> delete_copies_again(const fs::path& dataset) {
  const std::string what = "the record of deleted copies";
  std::vector<std::string> problems;
  std::set<fs::path> failed;
  for (const Json& one : json_get_or<std::vector<Json>>(read_user_record(dataset, kDeletedCopies),
                                                        "deleted", {}, what)) {
    const KnownCopy copy = hosted_from(one, what);
    if (failed.contains(copy.invitation)) continue;
    if (!fs::exists(copy.invitation)) {
      failed.insert(copy.invitation);
      tell_note(copy.address +
                " was not asked whether a backup has brought back a deleted copy, because " +
                copy.invitation.string() + " is gone");
      continue;
    }
    try {
      delete_copy(copy);
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      failed.insert(copy.invitation);
      problems.push_back(
          describe(copy) +
          " was deleted before, but it is unknown whether a backup has brought it back: " +
          error.what());
    }
  }
  return problems;
}

std::string describe(const KnownCopy& copy) {
  return copy.folder.empty() ? "the copy at " + copy.address : "the copy " + copy.folder.string();
}

}  // namespace frag
