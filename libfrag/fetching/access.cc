// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetching/access.h"

#include "libfrag/base/error.h"
#include "libfrag/fetching/places.h"
#include "libfrag/fetching/sample_fetch.h"
#include "libfrag/fetching/store_reader.h"
#include "libfrag/sampling/sampler.h"

namespace frag {
namespace {

// Renders from sources on the local disk.
class StoreAccess : public Access {
 public:
  explicit StoreAccess(std::unique_ptr<const SourceStore> store,
                       std::vector<std::string> notes = {})
      : store_(std::move(store)),
        notes_(std::move(notes)),
        sampler_(store_->catalog()),
        reader_(*store_) {}

  const Catalog& catalog() const override { return store_->catalog(); }
  std::vector<std::string> notes() const override { return notes_; }

  void read(const ReadRequest& request, const std::function<void(Fragment)>& visit) override {
    reader_.read(sampler_.draw(request.spec), request, visit);
  }

 private:
  const std::unique_ptr<const SourceStore> store_;
  const std::vector<std::string> notes_;
  const Sampler sampler_;
  StoreReader reader_;
};

class MirrorAccess : public Access {
 public:
  MirrorAccess(const std::vector<std::string>& urls, const std::string& dataset_id,
               std::vector<std::string> notes = {})
      : mirrors_(urls, {.dataset = dataset_id}),
        fetcher_(mirrors_, {.cancelled = [this] { return cancelled_ && cancelled_(); }}),
        reader_(fetcher_.store()),
        notes_(std::move(notes)) {}

  const Catalog& catalog() const override { return mirrors_.catalog(); }

  std::vector<std::string> notes() const override {
    std::vector<std::string> all = notes_;
    for (const std::string& note : fetcher_.notes()) all.push_back(note);
    return all;
  }

  void read(const ReadRequest& request, const std::function<void(Fragment)>& visit) override {
    cancelled_ = request.cancelled;
    const WantedSample wanted = fetcher_.want(request.spec);
    if (request.skip >= wanted.list.size()) return;
    if (request.free_turns) return by_sources(wanted, request, visit);
    if (fetcher_.choose(wanted, request.skip) == FetchBy::fragments)
      return by_fragments(wanted, request, visit);
    ReadRequest rest = request;
    rest.damaged = {};
    std::uint64_t next = request.skip;  // not in `rest`, which the rendering threads read
    bool visiting = false;
    try {
      by_sources(wanted, rest, [&](Fragment fragment) {
        visiting = true;
        visit(std::move(fragment));
        visiting = false;
        next += request.step;
      });
    } catch (const Error& error) {
      if (visiting) throw;
      // The local decoder disagrees with the dataset, or no mirror has the file: mirrors may still
      // render.
      if (error.code() != Errc::bad_input && error.code() != Errc::unavailable) throw;
      notes_.push_back(std::string(error.what()) +
                       "; fetching the remaining fragments as rendered pixels");
      rest.skip = next;
      by_fragments(wanted, rest, visit);
    }
  }

 private:
  void by_sources(const WantedSample& wanted, const ReadRequest& request,
                  const std::function<void(Fragment)>& visit) {
    const auto prefetch = fetcher_.prefetch_sources(wanted, request.skip);
    reader_.read(wanted.list, request, visit);
  }

  void by_fragments(const WantedSample& wanted, const ReadRequest& request,
                    const std::function<void(Fragment)>& visit) {
    fetcher_.fetch(wanted, request.skip, [&](std::uint64_t position, const EncodedFragment& one) {
      request.expect_wanted();
      if ((position - request.skip) % request.step != 0) return;
      Fragment fragment{position, one.id, catalog().source_of(one.id), one.class_number, {}};
      Image pixels = decode_fragment(one);
      fragment.pixels = request.prepare ? request.prepare(fragment, pixels) : std::move(pixels);
      visit(std::move(fragment));
    });
  }

  const Mirrors mirrors_;
  std::function<bool()>
      cancelled_;  // of the current read(), the only call that has threads using it
  SampleFetcher fetcher_;
  StoreReader reader_;
  std::vector<std::string> notes_;
};

}  // namespace

std::unique_ptr<Access> open_access(const std::vector<std::string>& places,
                                    const std::string& dataset_id) {
  OpenedPlaces opened = open_places(places, dataset_id);
  if (opened.local)
    return std::make_unique<StoreAccess>(std::move(opened.local), std::move(opened.notes));
  try {
    return std::make_unique<MirrorAccess>(opened.mirrors, dataset_id, opened.notes);
  } catch (const Error& error) {
    throw with_notes(error, opened.notes);
  }
}

}  // namespace frag
