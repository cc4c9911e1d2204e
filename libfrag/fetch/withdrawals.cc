// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/withdrawals.h"

#include <chrono>
#include <optional>

#include "libfrag/base/file_cache.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/withdrawn_features.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/fetch/at_once.h"
#include "libfrag/fetch/kept_results.h"
#include "libfrag/fetch/private_folder.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/client/url.h"

namespace frag {
namespace {

constexpr std::chrono::seconds kBriefly{2};
constexpr std::size_t kMostMirrorsAtOnce = 16;

using KeptClient = std::optional<http::Client>;

// nullopt without an answer. A kept connection may have died, so a new one is tried after it.
std::optional<http::Answer> ask_briefly(KeptClient& client, const std::string& mirror,
                                        const std::string& path) {
  if (!mirror.starts_with("http")) return std::nullopt;
  for (bool is_new = false; !is_new; client.reset()) {
    try {
      is_new = !client;
      if (is_new) {
        client.emplace(http::ClientOptions{.connect_timeout = kBriefly,
                                           .stall_timeout = kBriefly,
                                           .bearer_token = "",
                                           .cancelled = stop_requested});
      }
      return client->get(http::normalise_base_url(mirror.substr(0, mirror.find('?'))) + path);
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
    }
  }
  return std::nullopt;
}

std::optional<http::Answer> ask_for_version(KeptClient& client, const std::string& mirror,
                                            const char* key, const std::string& id) {
  return ask_briefly(client, mirror,
                     std::string("/files/") + kDatasetFile + http::make_query({{key, id}}));
}

// Of the newest version of `id`. If the mirror knows none, because the dataset was cut again or its
// split undone, the marks of all its datasets: they stand for content, whatever version has it.
History newest_history(KeptClient& client, const std::string& mirror, const std::string& id) {
  const auto newest = ask_for_version(client, mirror, "newest", id);
  if (!newest) return {};
  try {
    if (newest->status == 200) return history_of(newest->body);
    const auto list =
        newest->status == 409 ? ask_briefly(client, mirror, "/v1/datasets") : std::nullopt;
    if (!list) return {};
    History all;
    for (const Json& one : json_get<Json>(list->json(mirror), "datasets", mirror)) {
      const auto other =
          ask_for_version(client, mirror, "dataset", json_get<std::string>(one, "id", mirror));
      if (other && other->status == 200) all.withdrawn.merge(history_of(other->body).withdrawn);
    }
    return all;
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return {};  // a page for people
  }
}

// Returns the number of files that it has deleted.
std::uint64_t delete_features(const std::filesystem::path& root, const Marks& marks,
                              std::vector<std::string>& notes) {
  const DeletedFeatures deleted = delete_withdrawn_features(root, marks);
  if (deleted.unmarked == 0) return deleted.withdrawn;
  notes.push_back("features of 0.3.0, and damaged ones, do not name their image: " + root.string() +
                  (deleted.kept_unmarked ? " still has " : " has lost ") +
                  count_of(deleted.unmarked, "such file") +
                  (deleted.kept_unmarked ? "; to be sure, delete that folder"
                                         : ", which will be computed again"));
  return deleted.withdrawn + (deleted.kept_unmarked ? 0 : deleted.unmarked);
}

}  // namespace

void forget_withdrawn_sources(const Marks& marks, const FileCache& cache) {
  if (marks.empty()) return;
  cache.drop_withdrawn([&](const auto& sha256) { return marks.contains(withdrawal_mark(sha256)); });
}

void forget_withdrawn_sources(const Marks& marks) {
  std::error_code absent;
  if (std::filesystem::exists(usual_cache_folder(), absent))
    forget_withdrawn_sources(marks, FileCache(usual_cache_folder(), kUsualCacheBytes));
  forget_withdrawn_results(marks);
}

std::uint64_t forget_withdrawn(const Marks& marks, std::vector<std::filesystem::path> more_features,
                               std::vector<std::string>& notes) {
  more_features.push_back(usual_features_folder());
  std::uint64_t files = 0;
  for (const std::filesystem::path& root : more_features)
    files += delete_features(root, marks, notes);
  forget_withdrawn_sources(marks);
  return files;
}

std::vector<RemainingCopy> delete_known_copies(const std::filesystem::path& dataset,
                                               std::vector<std::string>& notes) {
  remove_abandoned_folders();
  std::vector<RemainingCopy> remaining;
  for (const KnownCopy& copy : known_copies(dataset)) {
    try {
      const std::vector<std::int64_t> jobs = delete_copy(copy);
      forget_copy(dataset, copy);
      notes.push_back("deleted " + describe(copy));
      for (const std::int64_t job : jobs) {
        notes.push_back(
            "the grid keeps weights that have learned from that copy; to delete them: "
            "fragtrain job remove --job " +
            std::to_string(job) + " --invitation " + shell_word(copy.invitation.string()));
      }
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      remaining.push_back({copy, error.what()});
    }
  }
  return remaining;
}

void heed_withdrawals(const std::vector<std::string>& urls, const std::string& id,
                      const Catalog* catalog, WithdrawalClients* clients) {
  WithdrawalClients once;
  WithdrawalClients& used = clients != nullptr ? *clients : once;
  used.resize(urls.size());
  std::vector<History> histories(urls.size());
  for_each_at_once(kMostMirrorsAtOnce, urls.size(),
                   [&](std::size_t i) { histories[i] = newest_history(used[i], urls[i], id); });
  for (std::size_t i = 0; i < urls.size(); ++i) {
    const std::string& url = urls[i];
    const History& newest = histories[i];
    const Marks& marks = newest.withdrawn;
    if (marks.empty()) continue;
    forget_withdrawn_sources(marks);
    heed_in_feature_cache(marks);
    const std::string version = "dataset " + id.substr(0, 12), at = http::shown_url(url);
    constexpr const char* kWayOut =
        "; update any copy among the mirrors with frag mirror, and start again";
    if (catalog != nullptr) {
      if (holds_withdrawn(*catalog, marks))
        throw Withdrawn(version + " holds images that were withdrawn, says " + at + kWayOut);
    } else if (const auto own = ask_for_version(used[i], url, "dataset", id);
               newest.has(id) && own && own->status == 409) {
      throw Withdrawn(version + " has ended at " + at + ", where images were withdrawn" + kWayOut);
    }
  }
}

}  // namespace frag
