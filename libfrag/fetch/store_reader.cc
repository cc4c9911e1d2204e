// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/store_reader.h"

#include "libfrag/base/random.h"
#include "libfrag/export/fragment_stream.h"
#include "libfrag/image/geometry/free_turn.h"

namespace frag {

// A fragment as the render stream delivers it.
struct ReadFragment {
  Fragment fragment;
  std::string damage;  // why the pixels are missing
};

inline std::uint64_t held_bytes(const ReadFragment& one) {
  return one.fragment.pixels.memory() + one.fragment.mask.memory() + sizeof(one);
}

namespace {

Angle drawn_angle(std::uint64_t seed, std::uint64_t position) {
  constexpr std::uint64_t kCircle = 360'000;  // millidegrees
  return make_angle(
      static_cast<std::int64_t>(SplitMix64(mix64(seed + 1) + position).below(kCircle)));
}

ReadFragment start_of(const Catalog& catalog, const StreamPlace& at) {
  return {.fragment = {.position = at.position,
                       .id = at.id,
                       .source = catalog.source_of(at.id),
                       .class_number = catalog.class_of(at.id).value(),
                       .pixels = {}},
          .damage = {}};
}

}  // namespace

std::optional<TileView> free_view(const Catalog& catalog, std::uint64_t seed,
                                  std::uint64_t position, FragmentId id) {
  const FragmentAddress address = catalog.locate(id);
  const Tiling& tiling = catalog.tiling(address.source);
  const Angle angle = drawn_angle(seed, position);
  const bool one_class = catalog.runs(address.source).size() == 1;
  const auto frame = turned_frame(tiling.width(), tiling.height(),
                                  catalog.angles()[address.tile.angle], tiling.frame(address.tile),
                                  angle, one_class ? BeyondEdge::move_inwards : BeyondEdge::refuse);
  if (!frame) return std::nullopt;
  return TileView{angle, *frame};
}

StoreReader::StoreReader(const SourceStore& store, std::size_t cache_bytes)
    : renderer_(store, cache_bytes), masks_(store, cache_bytes) {}

void StoreReader::read(const SampleList& list, const ReadRequest& request,
                       const std::function<void(Fragment)>& visit) {
  const Catalog& catalog = renderer_.store().catalog();
  if (request.masks) catalog.require_masks();
  const PackOrder order(catalog, request.numbered(list), request.skip);
  const auto in_sample = [&](const StreamPlace& at) {
    return StreamPlace{request.position_of(request.skip + at.position), at.id};
  };
  const auto started = [&](const StreamPlace& at) {
    ReadFragment one = start_of(catalog, in_sample(at));
    one.fragment.number = request.skip + at.position;
    return one;
  };
  FragmentStream<ReadFragment> stream;
  stream.make = [&](const StreamPlace& at, const Image& pixels) {
    ReadFragment one = started(at);
    if (request.masks)
      one.fragment.mask =
          masks_.render(at.id, stream.view ? stream.view(at) : std::nullopt, request.depths);
    one.fragment.pixels = request.prepare ? request.prepare(one.fragment, pixels) : pixels.clone();
    return one;
  };
  stream.write = [&](ReadFragment& one) {
    request.expect_wanted();
    if (one.damage.empty()) return visit(std::move(one.fragment));
    request.damaged(one.fragment, one.damage);
  };
  if (request.damaged) {
    stream.make_of_damaged = [&](const StreamPlace& at, const Error& error) {
      ReadFragment one = started(at);
      one.damage = error.what();
      return one;
    };
  }
  if (request.view) {
    stream.view = [&](const StreamPlace& at) { return request.view(started(at).fragment); };
  } else if (request.free_turns) {
    stream.view = [&](const StreamPlace& at) {
      return free_view(catalog, *request.free_turns, in_sample(at).position, at.id);
    };
  }
  stream_fragments(renderer_, order, 0, reading_memory(order, renderer_), stream);
}

}  // namespace frag
