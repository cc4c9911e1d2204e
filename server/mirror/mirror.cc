// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/mirror.h"

#include <algorithm>
#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/processors.h"
#include "libfrag/base/text.h"
#include "server/mirror/files.h"
#include "server/mirror/fragments.h"
#include "server/mirror/samples.h"

namespace frag {
namespace {

using http::HttpError;
using http::Request;
using http::Response;

constexpr std::size_t kInstanceBytes = 16;

template <Response (*answer)(const ServedDataset&, const Request&)>
Response without_gate(const ServedDataset& dataset, RenderGate&, const Request& request) {
  return answer(dataset, request);
}

template <SampleFormat format>
Response fragment_as(const ServedDataset& dataset, RenderGate& gate, const Request& request) {
  return fragment_answer(dataset, gate, request, format);
}

int slots_of(const MirrorOptions& options) {
  return options.renders > 0 ? options.renders : usable_processors();
}

}  // namespace

Mirror::Mirror(const std::vector<const DatasetFolder*>& folders, const MirrorOptions& options)
    : instance_(random_hex(kInstanceBytes)),
      cache_(options.cache_bytes),
      gate_(slots_of(options), options.queue) {
  if (folders.empty()) throw Error(Errc::usage, "no dataset to serve");
  std::set<std::string> ids;
  for (const DatasetFolder* folder : folders) {
    if (!ids.insert(folder->catalog().id()).second)
      throw Error(Errc::usage, folder->path().string() + ": dataset " + folder->catalog().id() +
                                   " is already served from another folder; name it once");
    const auto number = static_cast<std::uint32_t>(datasets_.size());
    datasets_.push_back(std::make_unique<ServedDataset>(*folder, cache_, number));
  }
  add_routes();
}

// If two patterns match a path, the longer one must be added first.
void Mirror::add_routes() {
  router_.add("GET", "/healthz", [](Request&) { return Response::text("ok\n"); });
  router_.add("GET", "/v1/datasets", [this](Request&) {
    Json list = Json::array();
    for (const auto& dataset : datasets_) list.push_back(dataset->describe());
    return Response::json({{"datasets", list}});
  });
  router_.add("GET", "/v1/dataset", [this](Request& request) {
    Json description = dataset_of(request).describe();
    description["instance"] = instance_;
    return Response::json(description);
  });
  add("/v1/sample", sample_answer);
  add("/v1/sample/ids", sample_ids_answer);
  add("/v1/sample/digests", sample_digests_answer);
  add("/v1/sources", without_gate<sources_answer>);
  router_.add("GET", "/v1/sources/{id}/picture.jpg", [this](Request& request) {
    return picture_answer(dataset_of(request), gate_, pictures_, request);
  });
  add("/v1/sources/{id}/tiles", tiles_answer);
  add("/v1/sources/{id}", without_gate<source_answer>);
  add("/v1/fragments/{id}.png", fragment_as<SampleFormat::png>);
  add("/v1/fragments/{id}.jpg", fragment_as<SampleFormat::jpg>);
  add("/v1/fragments/{id}.raw", fragment_as<SampleFormat::raw>);
  add("/v1/fragments/{id}", without_gate<fragment_address_answer>);
  for (const char* path : {"/files/", "/files/{path...}"})
    router_.add("GET", path, [this](Request& request) { return file(request); });
}

// Programs that follow links drop the query, so a path may name the dataset: /files/ID/PATH.
Response Mirror::file(const Request& request) const {
  const auto captured = request.captures.find("path");
  const std::string path = captured == request.captures.end() ? "" : captured->second;
  for (const auto& dataset : datasets_) {
    const std::string folder = dataset->catalog().id() + "/";
    if (path.starts_with(folder)) return file_answer(*dataset, request, path.substr(folder.size()));
  }
  if (path.empty() && datasets_.size() > 1 && !request.param("dataset")) return folder_list(ids());
  return file_answer(dataset_of(request), request, path);
}

void Mirror::add(const std::string& pattern, Answer answer) {
  router_.add("GET", pattern, [this, answer](Request& request) {
    return answer(dataset_of(request), gate_, request);
  });
}

std::vector<std::string> Mirror::ids() const {
  std::vector<std::string> ids;
  for (const auto& dataset : datasets_) ids.push_back(dataset->catalog().id());
  return ids;
}

std::string Mirror::list() const {
  std::vector<std::string> shown;
  for (const auto& dataset : datasets_)
    shown.push_back(dataset->catalog().id() + " (" + dataset->folder().name() + ")");
  return join(shown, ", ");
}

const ServedDataset& Mirror::dataset_of(const Request& request) const {
  if (const auto wanted = request.param("newest")) return newest_of(*wanted);
  const auto wanted = request.param("dataset");
  if (wanted)
    return only_one(*wanted, [&](const ServedDataset& one) { return one.is_called(*wanted); });
  if (datasets_.size() == 1) return *datasets_.front();
  throw HttpError(
      400,
      "this mirror serves " + std::to_string(datasets_.size()) +
          " datasets; name one with --dataset NAME, or ?dataset=NAME after the address: " + list());
}

// Another split of a dataset is derived from it too, but is not a newer version while both are
// here.
const ServedDataset& Mirror::newest_of(const std::string& wanted) const {
  const bool is_here = std::any_of(datasets_.begin(), datasets_.end(),
                                   [&](const auto& one) { return one->is_called(wanted); });
  const ServedDataset* newest = &only_one(wanted, [&](const ServedDataset& one) {
    return is_here ? one.is_called(wanted) : one.catalog().parent() == wanted;
  });
  while (true) {
    const auto next = std::find_if(datasets_.begin(), datasets_.end(), [&](const auto& one) {
      return one->catalog().parent() == newest->catalog().id() &&
             one->catalog().recipe().cuts_as(newest->catalog().recipe());
    });
    if (next == datasets_.end()) return *newest;
    newest = next->get();
  }
}

const ServedDataset& Mirror::only_one(
    const std::string& wanted, const std::function<bool(const ServedDataset&)>& is_wanted) const {
  std::vector<const ServedDataset*> found;
  for (const auto& dataset : datasets_)
    if (is_wanted(*dataset)) found.push_back(dataset.get());
  if (found.size() == 1) return *found.front();
  throw HttpError(
      409, "this mirror serves dataset" + std::string(datasets_.size() == 1 ? " " : "s ") + list() +
               (found.empty() ? ", not " + wanted
                              : "; " + wanted + " means several, so name one by its id"));
}

}  // namespace frag
