// SPDX-License-Identifier: Apache-2.0
//
// A part is a list of entries (data/feature_entries.h). Its result repeats the list, and has a row
// of features for each fragment and view.
#include "trainer/grid/feature_parts.h"

#include <cmath>

#include "libfrag/base/digest.h"
#include "libfrag/base/stop.h"
#include "libfrag/dataset/withdrawn.h"
#include "trainer/data/views.h"
#include "trainer/model/parts/feature_check.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {
namespace {

// These keep a job's description below the aggregator's limit, and its results within a quota.
constexpr std::size_t kMostBytesOfEntries = 800'000, kMostBytesOfRows = std::size_t{512} << 20;
// Sending the weights for fewer would take longer than computing them.
constexpr std::size_t kFewestRowsOfJob = 16;

std::vector<float> features_of_views(Network& network, const SourceStore& store,
                                     const WantedViews& wanted) {
  const auto pixels = read_source(store, wanted.source);
  const SourceTable& sources = store.catalog().sources();
  const Tiling grid =
      view_grid(sources.width(wanted.source), sources.height(wanted.source), wanted.scale.tile);
  const auto render = [&](std::span<const std::uint64_t> some) {
    FragmentSet views({wanted.scale.input, network.card().channels, network.card().bits});
    for (const std::uint64_t tile : some)
      views.add(render_view(*pixels, grid, tile, wanted.scale), 0, wanted.source);
    return views;
  };
  std::vector<float> rows;
  in_batches(wanted.tiles, render, [&](std::span<const std::uint64_t>, const FragmentSet& views) {
    std::ranges::copy(network.view_features(views), std::back_inserter(rows));
  });
  return rows;
}

void add_fragments_of(const PartInput& input, Network& network, std::vector<float>& rows) {
  std::vector<FragmentId> ids;
  for (const Json& entry : input.part)
    std::ranges::copy(fragments_in(entry, input.access->catalog()), std::back_inserter(ids));
  const auto render = [&](std::span<const FragmentId> some) {
    const SampleList list({some.begin(), some.end()});
    FragmentSet set(network.input());
    input.access->read({.spec = {}, .instead = &list},
                       [&](const Fragment& one) { set.add(one.pixels, 0, one.source, one.id); });
    return set;
  };
  in_batches(ids, render, [&](std::span<const FragmentId>, const FragmentSet& set) {
    std::ranges::copy(network.features(set), std::back_inserter(rows));
    input.check();
  });
}

void add_views_of(const Json& entries, const SourceStore& store, Network& network,
                  const std::function<void()>& check, std::vector<float>& rows) {
  const SourceTable& sources = store.catalog().sources();
  for (auto entry = entries.begin(); entry != entries.end();) {
    std::vector<WantedViews> some;
    std::int64_t pixels = 0;
    do {
      if (is_of_fragments(*entry)) refuse_entry();
      const std::uint32_t source = some.emplace_back(views_in(*entry, store.catalog())).source;
      pixels += sources.width(source) * sources.height(source);
    } while (++entry != entries.end() && !fills_threads(some.size(), pixels));
    std::vector<std::vector<float>> features(some.size());
    network.side_by_side(some.size(), [&](std::size_t i) {
      features[i] = features_of_views(network, store, some[i]);
    });
    for (const std::vector<float>& one : features) std::ranges::copy(one, std::back_inserter(rows));
    check();
  }
}

}  // namespace

GridFeatures::GridFeatures(Grid& grid, const GridData& data, Network& network,
                           FeatureKeeper& keeper)
    : grid_(grid),
      data_(data),
      network_(network),
      keeper_(keeper),
      place_of_(data.original()),
      renderer_(data.store(), 0),  // fragments come source by source
      taker_{.take = std::bind_front(&GridFeatures::keep, this),
             .check = std::bind_front(&GridFeatures::check, this),
             .precision = name_of(network.card().precision)} {
  work_.weights = without_seen_images(network.weights());
  work_.model = network.card().model;
  work_.name =
      "features " + sha256_hex(data.catalog().id() + xxh3_128_hex(work_.weights)).substr(0, 12);
  work_.compute.kind = kFeatureParts;
  work_.published = network.card().seen.published;
  grid_.rejoin(work_.name, taker_);
}

void GridFeatures::compute(const std::vector<WantedViews>& views) {
  compute(views.size(), [&](std::size_t i) {
    const auto& [source, scale, tiles] = views[i];
    return Json::array(
        {data_.source(source), scale.tile, scale.input, scale.turned ? 1 : 0, tiles});
  });
}

void GridFeatures::compute(const std::vector<FragmentId>& fragments) {
  std::vector<std::array<std::uint64_t, 2>> runs;
  for (const FragmentId original : fragments) {
    const FragmentId id = data_.fragment(original);
    if (runs.empty() || runs.back()[0] + runs.back()[1] != id ||
        runs.back()[1] == kFragmentsOfEntry)
      runs.push_back({id, 0});
    ++runs.back()[1];
  }
  compute(runs.size(), [&](std::size_t i) { return Json(runs[i]); });
}

std::int64_t GridFeatures::input_of(const Json& entry) const {
  return is_of_fragments(entry) ? network_.card().input : entry[2].get<std::int64_t>();
}

std::vector<FeatureKey> GridFeatures::places_of(const Json& entry) {
  std::vector<FeatureKey> places;
  if (is_of_fragments(entry)) {
    for (const FragmentId id : fragments_in(entry, data_.catalog()))
      places.push_back(place_of_(data_.original_fragment(id)));
    return places;
  }
  const WantedViews views = views_in(entry, data_.catalog());
  const Source row = data_.original().sources()[data_.original_source(views.source)];
  const std::string series = series_of_views(pixels_key(row), views.scale), marks = marks_of(row);
  for (const std::uint64_t tile : views.tiles)
    places.push_back({series, static_cast<std::int64_t>(tile), marks});
  return places;
}

void GridFeatures::compute(std::size_t count, const std::function<Json(std::size_t)>& entry_at) {
  const std::size_t row_bytes = static_cast<std::size_t>(network_.feature_count()) * sizeof(float);
  std::vector<WorkPiece> pieces;
  std::size_t rows = 0, bytes = 0;
  for (std::size_t i = 0; i < count; ++i) {
    Json json = entry_at(i);
    const std::vector<FeatureKey> places = places_of(json);
    if (std::ranges::all_of(places, std::bind_front(&FeatureKeeper::has, &keeper_))) continue;
    const std::int64_t input = input_of(json);
    const auto [known, is_new] = seconds_.try_emplace(input);
    if (is_new)
      known->second = seconds_of_operations(static_cast<double>(network_.operations(input)));
    rows += places.size();
    const std::size_t of_entry = json.dump().size() + 1;
    bytes += of_entry;
    pieces.push_back({std::move(json), known->second * static_cast<double>(places.size()),
                      of_entry + places.size() * row_bytes});
    if (bytes < kMostBytesOfEntries && rows * row_bytes < kMostBytesOfRows) continue;
    share(std::exchange(pieces, {}), rows);
    rows = bytes = 0;
  }
  if (rows >= (has_begun_ ? kFewestRowsOfJob : 1)) share(std::move(pieces), rows);
}

bool GridFeatures::is_kept(const Json& entry) {
  return std::ranges::all_of(places_of(entry), std::bind_front(&FeatureKeeper::has, &keeper_));
}

void GridFeatures::share(std::vector<WorkPiece> pieces, std::size_t rows) {
  has_begun_ = true;
  std::set<std::int64_t> inputs;
  for (const WorkPiece& piece : pieces) inputs.insert(input_of(piece.entry));
  work_.calls = network_.calls_for_features(inputs);
  const SharedWork work{.pieces = std::move(pieces),
                        .data = [&]() -> const GridData& { return data_; },
                        .is_done = [&](std::size_t i) { return is_kept(work.pieces[i].entry); },
                        .compute =
                            [&](std::span<const std::size_t> some) {
                              Json entries = Json::array();
                              for (const std::size_t i : some)
                                entries.push_back(work.pieces[i].entry);
                              compute_here(entries);
                            },
                        .side_by_side = true,
                        .most_parts = rows / kRowsPerCheck};
  share_work(grid_, work_, work, taker_);
}

void GridFeatures::compute_here(const Json& entries) {
  const Catalog& catalog = data_.catalog();
  if (!is_of_fragments(entries.front())) {
    std::vector<float> rows;
    add_views_of(entries, data_.store(), network_, throw_if_stopped, rows);
    ComputedPart part{.head = {{"entries", entries}}};
    part.set("features", rows);
    return keep(part);
  }
  std::vector<FragmentId> ids;
  for (const Json& entry : entries)
    std::ranges::copy(fragments_in(entry, catalog), std::back_inserter(ids));
  const auto render = [&](std::span<const FragmentId> some) {
    FragmentSet set(network_.input());
    for (const FragmentId id : some)
      set.add(renderer_.render(id), 0, catalog.source_of(id), data_.original_fragment(id));
    return set;
  };
  in_batches(ids, render, [&](std::span<const FragmentId>, const FragmentSet& set) {
    throw_if_stopped();
    keeper_.of_fragments(set, data_.original());
  });
}

std::vector<FeatureKey> GridFeatures::places_in(const ComputedPart& part,
                                                std::span<const float> rows) {
  std::vector<FeatureKey> places;
  for (const Json& entry : json_get<std::vector<Json>>(part.head, "entries", "its result"))
    std::ranges::move(places_of(entry), std::back_inserter(places));
  if (places.empty() ||
      rows.size() != places.size() * static_cast<std::size_t>(network_.feature_count()))
    throw Error(Errc::bad_input, "its result lacks features");
  return places;
}

std::vector<float> GridFeatures::own_row(const Json& entry, std::size_t row) {
  const Catalog& catalog = data_.catalog();
  if (!is_of_fragments(entry)) {
    WantedViews views = views_in(entry, catalog);
    views.tiles = {views.tiles[row]};
    return features_of_views(network_, data_.store(), views);
  }
  const FragmentId id = fragments_in(entry, catalog)[row];
  FragmentSet set(network_.input());
  set.add(FragmentRenderer(data_.store()).render(id), 0, catalog.source_of(id), id);
  return network_.view_features(set);
}

// The digest of the numbers chooses the row, so that no fault can stay clear of it.
std::string GridFeatures::check(const ComputedPart& part) {
  const std::vector<float> rows = part.get<float>("features");
  const std::size_t count = places_in(part, rows).size();
  if (!std::ranges::all_of(rows, [](float one) { return std::isfinite(one); }))
    return "some of its features are not finite";
  const std::size_t chosen = sha256_word(xxh3_128_hex(rounds::bytes_of(rows))) % count;
  std::size_t row = chosen;
  for (const Json& entry : part.head.at("entries")) {
    const std::size_t of_entry = places_of(entry).size();
    if (row < of_entry)
      return fault_of_features(rows, chosen, own_row(entry, row), network_.card().precision);
    row -= of_entry;
  }
  throw Error(Errc::internal, "a part has fewer entries than rows");
}

void GridFeatures::keep(const ComputedPart& part) {
  const std::vector<float> rows = part.get<float>("features");
  keeper_.keep(places_in(part, rows), rows);
}

ComputedPart compute_features(Network& network, const PartInput& input) {
  if (!input.part.is_array() || input.part.empty() || network.feature_count() == 0) refuse_entry();
  std::vector<float> rows;
  is_of_fragments(input.part.front())
      ? add_fragments_of(input, network, rows)
      : add_views_of(input.part, input.access->store(), network, input.check, rows);
  ComputedPart part{.head = {{"entries", input.part}},
                    .fragments = std::ssize(rows) / network.feature_count()};
  part.set("features", rows);
  return part;
}

}  // namespace frag::trainer
