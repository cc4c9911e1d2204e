// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/places.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/file_cache.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/withdrawal_marks.h"
#include "libfrag/export/shards/shard_store.h"
#include "libfrag/fetch/mirrors.h"
#include "libfrag/fetch/remote_store.h"

namespace frag {
namespace {

// The reader of a store has no end at which it could wait, so it is warned when it begins.
constexpr std::chrono::seconds kBriefly{2};

// The sources of a dataset on mirrors.
class MirrorStore : public SourceStore {
 public:
  MirrorStore(const std::vector<std::string>& urls, const std::string& dataset_id)
      : mirrors_(urls, {.dataset = dataset_id}),
        cache_(usual_cache_folder(), kUsualCacheBytes),
        store_(mirrors_, cache_) {
    mirrors_.catalog();  // throws, with the reason, if there is none
    mirrors_.withdrawals().conclude(kBriefly);
  }

  const Catalog& catalog() const override { return mirrors_.catalog(); }
  void heed_withdrawals() const override { store_.heed_withdrawals(); }
  SourcePixels open_source(std::uint32_t source) const override {
    return store_.open_source(source);
  }
  std::string read_mask_file(std::uint32_t source) const override {
    return store_.read_mask_file(source);
  }

 private:
  const Mirrors mirrors_;
  FileCache cache_;
  const RemoteStore store_;
};

std::string not_that_one(const std::string& place, const std::string& holds,
                         const std::string& wanted) {
  return place + " holds dataset " + holds.substr(0, 12) + "..., not " + wanted.substr(0, 12) +
         "...";
}

OpenedPlaces open_local(const std::vector<std::string>& places) {
  if (std::all_of(places.begin(), places.end(), names_shards)) {
    auto store = open_shards(places);
    std::vector<std::string> notes = store->notes();
    return {std::move(store), {}, std::move(notes)};
  }
  if (places.size() > 1)
    throw Error(
        Errc::usage,
        "give one dataset folder, or only WebDataset tars, or only mirrors (http://HOST:PORT)");
  return {std::make_unique<DatasetFolder>(places.front()), {}, {}};
}

// The dataset in the folder; nullptr, with a note, if it is another one or cannot be opened.
std::unique_ptr<const SourceStore> open_if(const std::string& folder, const std::string& dataset_id,
                                           std::vector<std::string>& notes) {
  try {
    auto store = std::make_unique<DatasetFolder>(folder);
    const std::string id = store->catalog().id();
    if (id == dataset_id) return store;
    notes.push_back(not_that_one(folder, id, dataset_id) + "; skipped");
  } catch (const Error& error) {
    notes.push_back(std::string(error.what()) + "; skipped");
  }
  return nullptr;
}

// Folders come before mirrors: local files need no download.
OpenedPlaces open_mixed(const std::vector<std::string>& places, const std::string& dataset_id) {
  OpenedPlaces opened;
  for (const std::string& place : places) {
    if (is_mirror(place)) {
      opened.mirrors.push_back(place);
    } else if (!opened.local) {
      opened.local = open_if(place, dataset_id, opened.notes);
    }
  }
  return opened;
}

}  // namespace

bool is_mirror(const std::string& place) {
  return place.find("://") != std::string::npos;
}

OpenedPlaces open_places(const std::vector<std::string>& places, const std::string& dataset_id) {
  if (places.empty())
    throw Error(Errc::usage, "no dataset given; name a folder or the address of a mirror");
  if (std::all_of(places.begin(), places.end(), is_mirror)) return {nullptr, places, {}};
  if (!dataset_id.empty() && std::any_of(places.begin(), places.end(), is_mirror))
    return open_mixed(places, dataset_id);
  OpenedPlaces opened = open_local(places);
  if (!dataset_id.empty() && opened.local->catalog().id() != dataset_id) {
    throw Error(Errc::refused,
                not_that_one(places.front(), opened.local->catalog().id(), dataset_id));
  }
  return opened;
}

Error with_notes(const Error& error, const std::vector<std::string>& notes) {
  return notes.empty()
             ? error
             : Error(error.code(), std::string(error.what()) + "\n  " + join(notes, "\n  "));
}

std::unique_ptr<const SourceStore> open_store(const std::vector<std::string>& places,
                                              const std::string& dataset_id) {
  OpenedPlaces opened = open_places(places, dataset_id);
  if (opened.local) {
    WithdrawalCheck check(opened.mirrors, {}, dataset_id, &opened.local->catalog());
    check.ask();
    check.conclude(kBriefly);
    return std::move(opened.local);
  }
  try {
    return std::make_unique<MirrorStore>(opened.mirrors, dataset_id);
  } catch (const Withdrawn&) {
    throw;
  } catch (const Error& error) {
    throw with_notes(error, opened.notes);
  }
}

}  // namespace frag
