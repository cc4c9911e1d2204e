// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/hub/hub.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <set>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/client/download.h"
#include "libfrag/http/client/rate_limits.h"
#include "libfrag/http/client/url.h"
#include "trainer/encoders/hub/hub_cache.h"
#include "trainer/encoders/hub/hub_download.h"
#include "trainer/encoders/hub/hub_environment.h"
#include "trainer/encoders/hub/hub_folder.h"
#include "trainer/encoders/refuse.h"
#include "trainer/encoders/timm.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr const char* kWithoutHub =
    "copy the model's folder from another machine with cp -rL, and name that folder instead";

bool is_hub_word(std::string_view word) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  constexpr std::size_t kLongest = 96;
  return !word.empty() && word.size() <= kLongest && word.front() != '.' && word.front() != '-' &&
         word.find_first_not_of(kLetters) == std::string::npos && !word.contains("--");
}

http::ClientOptions options_with_pauses(HubRequest request) {
  http::ClientOptions options = options_for_hub(request);
  options.limits = std::make_shared<http::RateLimits>(
      std::vector<std::string>{address_of_hub()},
      [](const std::string& note) { tell_status(note); }, http::Alternatives::none);
  return options;
}

// The model, and its revision.
std::pair<std::string, std::string> split_hub_name(const std::string& name) {
  const std::size_t at = name.find('@');
  return {name.substr(0, at), at == std::string::npos ? "main" : name.substr(at + 1)};
}

// Brings one revision of a model into the cache.
class HubFetch {
 public:
  HubFetch(const std::string& model, const HubCache& cache) : model_(model), cache_(cache) {}

  fs::path run(const std::string& revision, bool has_model) {
    explaining(revision, [&] {
      revision_ = parse_hub_revision(ask("revision/" + revision));
      files_ = parse_hub_files(ask("tree/" + revision_.commit));
      bring_settings();
    });
    // Our own weights describe themselves.
    if (!files_.contains(kWeightsFiles[0])) require_runnable(has_model);
    explaining(revision, [&] { bring(files_of_weights()); });
    cache_.set_revision(revision, revision_.commit);
    return cache_.snapshot(revision_.commit);
  }

 private:
  void explaining(const std::string& revision, const std::function<void()>& step) const {
    try {
      step();
    } catch (const http::AnswerError& error) {
      if (error.status() != 401 && error.status() != 403 && error.status() != 404) explain(error);
      refuse_access(revision, error.status());
    } catch (const Error& error) {
      explain(error);
    }
  }

  void bring_settings() {
    for (const char* name : {kModelSettings, kPixelSettings}) {
      if (files_.contains(name)) bring_alone(listed(name));
      if (!files_.contains(name)) cache_.mark_absent(revision_.commit, name);
    }
  }

  void require_runnable(bool has_model) const {
    const HubSettings settings = read_hub_settings(cache_.snapshot(revision_.commit));
    if (!settings.fault.empty()) refuse(settings.fault);
    if (!has_model && !settings.architecture.empty())
      known_model_of_timm(model_, settings.architecture);
    refuse_other_arithmetic(model_, settings.architecture);
  }

  Json ask(const std::string& question) {
    const std::string url = address_ + "/api/models/" + model_ + "/" + question;
    return parse_json(lister_.get(url, http::Client::kMostAnswer),
                      "the answer of " + http::shown_url(url));
  }

  const HubFile& listed(const std::string& name) const {
    const auto found = files_.find(name);
    if (found == files_.end() || fs::path(name).has_parent_path())
      refuse("the part " + printable(name) + " of its weights is missing");
    if (found->second.digest.empty()) throw http::AnswerError(Errc::refused, "", 403, std::nullopt);
    return found->second;
  }

  // Of weights in shards, this brings the index, to read it.
  std::vector<HubFile> files_of_weights() {
    const auto weights = std::ranges::find_if(
        kWeightsFiles, [&](const char* name) { return files_.contains(name); });
    if (weights == std::end(kWeightsFiles)) {
      refuse(
          "it has no model.safetensors or pytorch_model.bin; download its weights yourself, and "
          "name that file");
    }
    if (!is_index_of_shards(*weights)) return {listed(*weights)};
    bring_alone(listed(*weights));
    std::vector<HubFile> files;
    for (const std::string& name : names_of_shards(cache_.snapshot(revision_.commit) / *weights))
      files.push_back(listed(name));
    return files;
  }

  bool is_cached(const HubFile& file) const {
    return fs::exists(cache_.blob(file)) && has_hub_digest(cache_.blob(file), file.digest);
  }

  void bring(const std::vector<HubFile>& files) {
    std::uint64_t all = 0, lacking = 0;
    for (const HubFile& file : files) {
      all += file.bytes;
      if (!is_cached(file) && !cache_.has_copy(revision_.commit, file)) lacking += file.bytes;
    }
    if (lacking > 0) {
      tell_status("downloading " + model_ + " (" + format_bytes(lacking) +
                  ", licence: " + (revision_.licence.empty() ? "not stated" : revision_.licence) +
                  ") from " + http::shown_url(address_) + " to " + cache_.root().string());
    }
    Progress progress(model_, all, "bytes");
    for (const HubFile& file : files) bring(file, progress);
  }

  void bring_alone(const HubFile& file) {
    Progress progress(file.name, file.bytes, "bytes");
    bring(file, progress);
  }

  void bring(const HubFile& file, Progress& progress) {
    const FileLock lock = cache_.lock(file);
    if (cache_.has_copy(revision_.commit, file)) return progress.add(file.bytes);
    const bool was_cached = is_cached(file);
    if (was_cached) {
      progress.add(file.bytes);
    } else {
      download_blob(address_ + "/" + model_ + "/resolve/" + revision_.commit + "/" +
                        http::percent_encode(file.name),
                    options_, file, cache_.blob(file), progress);
    }
    cache_.link(revision_.commit, file, !was_cached);
  }

  // The hub does not tell strangers whether a private model exists.
  [[noreturn]] void refuse_access(const std::string& revision, int status) const {
    const std::string page = http::shown_url(address_) + "/" + model_;
    const std::string token = options_.bearer_token.empty()
                                  ? "set HF_TOKEN to a token of your account"
                                  : "check that your token (HF_TOKEN) may read it";
    if (revision_.gated)
      throw Error(Errc::refused,
                  model_ + " is gated; ask for access at " + page + ", and " + token);
    const std::string blocked =
        status == 403 ? ". A proxy or firewall may also block " + http::shown_url(address_) : "";
    throw Error(Errc::not_found,
                model_ +
                    " is no file or folder, and the hub gives no such model with the revision " +
                    revision + " (status " + std::to_string(status) + "); check the name at " +
                    page + ". If it is private, " + token + blocked);
  }

  [[noreturn]] void explain(const Error& error) const {
    std::string text = model_ + ": " + error.what();
    if (error.code() == Errc::unavailable) {
      text = model_ +
             " is no file or folder here, and the hub does not deliver it: " + error.what() +
             "; try again, which resumes a download, or " + kWithoutHub;
    }
    if (error.code() == Errc::io) text += "; free some space or set HF_HOME, and try again";
    throw Error(error.code(), text);
  }

  const std::string& model_;
  const HubCache& cache_;
  const std::string address_ = address_of_hub();
  const http::ClientOptions options_ = options_with_pauses(HubRequest::download);
  http::Downloader lister_{options_with_pauses(HubRequest::listing), stop_requested};
  HubRevision revision_;
  std::map<std::string, HubFile> files_;
};

}  // namespace

bool is_hub_name(const std::string& text) {
  const std::size_t slash = text.find('/'), at = text.find('@');
  if (slash == std::string::npos || at < slash) return false;
  const std::set<fs::path> of_files{".safetensors", ".pth",  ".pt", ".bin",
                                    ".ckpt",        ".json", ".tar"};
  const std::string_view all = text;
  return is_hub_word(all.substr(0, slash)) && is_hub_word(all.substr(0, at).substr(slash + 1)) &&
         (at == std::string::npos || is_hub_word(all.substr(at + 1))) &&
         !of_files.contains(fs::path(text).extension());
}

std::optional<fs::path> cached_from_hub(const std::string& name) {
  const auto [model, revision] = split_hub_name(name);
  return HubCache(model).complete(revision);
}

fs::path fetch_from_hub(const std::string& name, bool has_model) {
  const auto [model, revision] = split_hub_name(name);
  const HubCache cache(model);
  const bool may_have_moved = model != name && !is_git_id(revision);
  if (!may_have_moved || hub_is_offline()) {
    if (const auto folder = cache.complete(revision)) return *folder;
  }
  if (!hub_is_offline()) return HubFetch(model, cache).run(revision, has_model);
  throw Error(Errc::not_found,
              name + ": there is no such file or folder, and " + cache.root().string() +
                  " lacks this model or a part of it; set HF_HUB_OFFLINE=0, or " + kWithoutHub);
}

}  // namespace frag::trainer
