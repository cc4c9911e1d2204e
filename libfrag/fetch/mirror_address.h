// SPDX-License-Identifier: Apache-2.0
//
// What is at the address of a mirror. It is detected by asking: a fragd, a folder with a dataset on
// any file server, or a folder with shards written by `frag pack`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/http/client/download.h"

namespace frag {

// Maximum size in bytes of dataset.json, pack.json and a signature.
inline constexpr std::uint64_t kMostManifest = std::uint64_t{32} << 20;

enum class MirrorKind {
  service,  // fragd: renders samples and serves the dataset's files
  folder,   // a dataset's files
  shards,   // written by `frag pack`: pack.json, tars and their indexes
};

struct MirrorsOptions {
  // The id, or the name on its mirrors, of the required dataset; empty: that of the first mirror.
  std::string dataset{};
  // If no dataset is required: the id of an earlier version, which chooses one of several.
  std::string earlier{};
  std::string trust{};  // file with the public key that must have signed the dataset; empty: any
  http::ClientOptions client = patient_client();

  // Treats a mirror that is silent for this long as stalled.
  static http::ClientOptions patient_client() {
    http::ClientOptions client;
    client.stall_timeout = std::chrono::seconds(15);
    return client;
  }
};

// A mirror's address and kind.
struct MirrorAddress {
  std::string url;
  MirrorKind kind = MirrorKind::service;
  bool flat = false;  // a folder without subfolders, as public archives have them

  // URL of a file of the dataset; `dataset` is its id.
  std::string file_url(const std::string& name, const std::string& dataset) const;
};

// Detects the kind of mirror at `url` and fetches dataset.json, or pack.json for shards. Errors as
// http::Downloader::open, and: Errc::not_found if it is of another kind, Errc::refused if it has
// another dataset than the required one.
struct MirrorDescription {
  MirrorAddress mirror;
  std::string document;
};
MirrorDescription describe_mirror(http::Downloader& downloader, const std::string& url,
                                  const MirrorsOptions& options);

// The dataset.json of the newest version of `id` at a mirror. If a fragd knows none, because the
// dataset was cut again or its split undone, those of all its datasets. None of packed shards.
// Errors as describe_mirror().
std::vector<std::string> newest_versions(http::Downloader& downloader, const std::string& url,
                                         const std::string& id);

// Whether a fragd still has that version. Errors as http::Downloader::get.
bool serves_version(http::Downloader& downloader, const std::string& url, const std::string& id);

// A file of at most kMostManifest bytes; nullopt if the server does not have it, or, as some say
// instead, refuses it with status 403. Other errors as http::Downloader::get.
std::optional<std::string> get_if_there(http::Downloader& downloader, const std::string& url);

}  // namespace frag
