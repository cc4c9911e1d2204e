// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/mirror_address.h"

#include <filesystem>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/recipe/about.h"
#include "libfrag/export/pack_manifest.h"
#include "libfrag/fetch/health.h"
#include "libfrag/http/client/url.h"

namespace frag {
namespace {

bool may_be_service(const std::string& url) {
  return url.starts_with("http");
}

std::string shown(const std::string& id) {
  return id.substr(0, 12) + "...";
}

// Looks for files that a mirror may not have. Some servers answer 403 for those.
class Probe {
 public:
  explicit Probe(http::Downloader& downloader) : downloader_(downloader) {}

  std::optional<std::string> get(const std::string& url) {
    try {
      return downloader_.get(url, kMostManifest);
    } catch (const http::AnswerError& error) {
      if (error.status() == 403 && !refusal_) refusal_ = error;
      if (error.status() != 403 && error.status() != 404) throw;
    } catch (const Error& error) {
      if (error.code() != Errc::not_found) throw;
    }
    return std::nullopt;
  }
  // Some servers answer with a page for people instead.
  std::optional<std::string> get_json(const std::string& url) {
    auto text = get(url);
    return text && parse_if_json(*text).is_object() ? text : std::nullopt;
  }
  bool has(const std::string& url) {
    try {
      downloader_.open(url, http::ByteRange{0, 1});
      return true;
    } catch (const http::AnswerError& error) {
      if (error.status() != 403 && error.status() != 404) throw;
      return false;
    }
  }
  [[noreturn]] void fail() const {
    if (refusal_) throw http::AnswerError(*refusal_);
    throw Error(Errc::not_found, "is neither a fragd nor a folder with a dataset or packed shards");
  }

 private:
  http::Downloader& downloader_;
  std::optional<http::AnswerError> refusal_;
};

void check_id(const std::string& id, const MirrorsOptions& options) {
  if (is_dataset_id(options.dataset) && id != options.dataset)
    throw WrongAnswer("holds dataset " + shown(id) + ", not " + shown(options.dataset));
}

// A file server cannot look for a name, but its dataset or its folder may have one.
void check_folder(const std::string& url, const std::string& dataset_json,
                  const MirrorsOptions& options) {
  check_id(sha256_hex(dataset_json), options);
  if (options.dataset.empty() || is_dataset_id(options.dataset)) return;
  const Json recipe =
      json_get<Json>(parse_json(dataset_json, kDatasetFile), "recipe", kDatasetFile);
  const Json about = json_get_or<Json>(recipe, "about", Json::object(), kDatasetFile);
  const std::string folder = std::filesystem::path(url).stem().string();
  const std::string name = json_get_or<std::string>(about, "name", folder, kDatasetFile);
  if (name != options.dataset)
    throw WrongAnswer("holds a dataset that is called " + name + ", not " + options.dataset);
}

std::string newest_url(const std::string& url, const std::string& known) {
  return url + "/files/" + kDatasetFile + http::make_query({{"newest", known}});
}

std::optional<std::string> dataset_of_service(Probe& probe, const std::string& url,
                                              const MirrorsOptions& options) {
  if (!options.dataset.empty() && !is_dataset_id(options.dataset))
    return probe.get_json(newest_url(url, options.dataset));
  if (!options.earlier.empty()) {
    try {
      return probe.get_json(newest_url(url, options.earlier));
    } catch (const http::AnswerError& error) {
      if (error.status() != 409) throw;
    }
  }
  const MirrorAddress service{url, MirrorKind::service};
  return probe.get_json(service.file_url(kDatasetFile, options.dataset));
}

// Zenodo and the releases of GitHub keep all files in one folder.
MirrorAddress folder_at(Probe& probe, const std::string& url, const std::string& dataset_json) {
  const MirrorAddress folder{url, MirrorKind::folder}, flat{url, MirrorKind::folder, true};
  if (!may_be_service(url)) return folder;
  const Json store = json_get<Json>(parse_json(dataset_json, kDatasetFile), "store", kDatasetFile);
  if (store.empty()) return folder;
  const auto file = json_get<std::string>(store.front(), "file", kDatasetFile);
  return !probe.has(folder.file_url(file, "")) && probe.has(flat.file_url(file, "")) ? flat
                                                                                     : folder;
}

}  // namespace

std::string MirrorAddress::file_url(const std::string& name, const std::string& dataset) const {
  if (kind == MirrorKind::service)
    return url + "/files/" + name + http::make_query({{"dataset", dataset}});
  return url + "/" + (flat ? name.substr(name.rfind('/') + 1) : name);
}

MirrorDescription describe_mirror(http::Downloader& downloader, const std::string& url,
                                  const MirrorsOptions& options) {
  Probe probe(downloader);
  if (may_be_service(url)) {
    if (auto json = dataset_of_service(probe, url, options)) {
      check_id(sha256_hex(*json), options);
      return {{url, MirrorKind::service}, std::move(*json)};
    }
  }
  if (auto json = probe.get_json(url + "/" + kDatasetFile)) {
    check_folder(url, *json, options);
    return {folder_at(probe, url, *json), std::move(*json)};
  }
  const MirrorAddress shards{url, MirrorKind::shards};
  const std::string manifest = manifest_name(1, 1);
  if (auto json = probe.get_json(shards.file_url(manifest, ""))) {
    check_id(decode_pack_manifest(*json, manifest).recipe.dataset, options);
    return {shards, std::move(*json)};
  }
  probe.fail();
}

std::vector<std::string> newest_versions(http::Downloader& downloader, const std::string& url,
                                         const std::string& id) {
  Probe probe(downloader);
  try {
    if (const auto json = may_be_service(url) ? probe.get_json(newest_url(url, id)) : std::nullopt)
      return {*json};
  } catch (const http::AnswerError& error) {
    if (error.status() != 409) throw;
    const Json list = parse_json(downloader.get(url + "/v1/datasets", kMostManifest), url);
    std::vector<std::string> all;
    for (const Json& one : json_get<Json>(list, "datasets", url))
      all.push_back(
          downloader.get(newest_url(url, json_get<std::string>(one, "id", url)), kMostManifest));
    return all;
  }
  if (const auto json = probe.get_json(url + "/" + kDatasetFile)) return {*json};
  if (probe.get_json(url + "/" + manifest_name(1, 1))) return {};
  probe.fail();
}

bool serves_version(http::Downloader& downloader, const std::string& url, const std::string& id) {
  try {
    return may_be_service(url) &&
           Probe(downloader).get_json(MirrorAddress{url}.file_url(kDatasetFile, id));
  } catch (const http::AnswerError& error) {
    if (error.status() != 409) throw;
    return false;
  }
}

std::optional<std::string> get_if_there(http::Downloader& downloader, const std::string& url) {
  return Probe(downloader).get(url);
}

}  // namespace frag
