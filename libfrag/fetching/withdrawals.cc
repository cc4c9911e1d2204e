// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetching/withdrawals.h"

#include <chrono>
#include <optional>

#include "libfrag/base/stop.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/fetching/file_cache.h"
#include "libfrag/http/client/client.h"
#include "libfrag/http/client/url.h"

namespace frag {
namespace {

constexpr std::chrono::seconds kBriefly{2};

// Of dataset.json; nullopt without an answer.
std::optional<http::Answer> ask_briefly(const std::string& mirror, const char* key,
                                        const std::string& id) {
  if (!mirror.starts_with("http")) return std::nullopt;
  try {
    http::Client client({.connect_timeout = kBriefly,
                         .stall_timeout = kBriefly,
                         .bearer_token = "",
                         .cancelled = stop_requested});
    const std::string base = http::normalise_base_url(mirror.substr(0, mirror.find('?')));
    return client.get(base + "/files/" + kDatasetFile + http::make_query({{key, id}}));
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return std::nullopt;
  }
}

// Empty unless the mirror has a later version of that dataset.
Marks withdrawn_since(const std::string& mirror, const std::string& id) {
  const auto newest = ask_briefly(mirror, "newest", id);
  if (!newest || newest->status != 200) return {};
  try {
    History history = history_of(newest->body);
    return history.has(id) ? std::move(history.withdrawn) : Marks();
  } catch (const Error&) {
    return {};  // a page for people
  }
}

}  // namespace

void heed_withdrawals(const std::vector<std::string>& urls, const std::string& id,
                      const Catalog* catalog) {
  for (const std::string& url : urls) {
    const Marks marks = withdrawn_since(url, id);
    if (marks.empty()) continue;
    FileCache(usual_cache_folder(), kUsualCacheBytes).drop_withdrawn(marks);
    const std::string version = "dataset " + id.substr(0, 12), at = http::shown_url(url);
    constexpr const char* kWayOut = "; submit the job again, for the newest version";
    if (catalog != nullptr) {
      if (holds_withdrawn(*catalog, marks))
        throw Withdrawn(version + " holds images that were withdrawn, says " + at + kWayOut);
    } else if (const auto own = ask_briefly(url, "dataset", id); own && own->status == 409) {
      throw Withdrawn(version + " has ended at " + at + ", where images were withdrawn" + kWayOut);
    }
  }
}

}  // namespace frag
