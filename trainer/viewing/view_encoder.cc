// SPDX-License-Identifier: Apache-2.0
#include "trainer/viewing/view_encoder.h"

#include <algorithm>
#include <future>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/note.h"
#include "libfrag/base/text.h"
#include "libfrag/features/feature_file.h"
#include "libfrag/image/bicubic.h"
#include "trainer/settings/feature_facts.h"
#include "trainer/viewing/views.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kViewsAtOnce = 64;

// A slide is not read at full resolution for a view of all of it.
Image render_view(const ViewEncoder::Request& request, std::uint64_t tile) {
  constexpr std::int64_t kOverviewEdge = 2048;
  if (request.scale.tile == 0 && request.pixels.by_region)
    return request.pixels.by_region->overview(kOverviewEdge);
  return FragmentRenderer::render(request.pixels,
                                  view_of_tile(request.grid, tile, request.scale.turned));
}

std::string digest_of_views(const FragmentSet& views) {
  Xxh3 digest;
  digest.update(std::to_string(views.shape().edge));
  digest.update({reinterpret_cast<const char*>(views.pixels(0)), views.size() * views.stride()});
  return digest.hex();
}

void note_not_kept(const Error& error) {
  if (error.code() != Errc::io && error.code() != Errc::not_found) throw error;
  print_note(std::string("features are not cached: ") + error.what());
}

}  // namespace

FragmentSet render_views(const ViewEncoder::Request& request, InputShape shape) {
  shape.edge = request.scale.input;
  FragmentSet views(shape);
  for (const std::uint64_t tile : request.tiles)
    views.add(resize_bicubic(render_view(request, tile), shape.edge, shape.edge), request.label,
              request.source);
  return views;
}

ViewEncoder::ViewEncoder(Network& network, std::optional<EncoderFolder> folder)
    : network_(network), folder_(std::move(folder)) {}

void ViewEncoder::encode(const Request& request, const Take& take) {
  std::span<const std::uint64_t> rest = request.tiles;
  const auto render_next = [&] {
    Request some = request;
    some.tiles = rest.first(std::min(kViewsAtOnce, rest.size()));
    rest = rest.subspan(some.tiles.size());
    return render_views(some, network_.input());
  };
  for (FragmentSet views = render_next(); !views.empty();) {
    auto next = std::async(rest.empty() ? std::launch::deferred : std::launch::async, render_next);
    take(views, features(views));
    views = next.get();
  }
}

std::vector<float> ViewEncoder::features(const FragmentSet& views) {
  const std::string name = folder_ ? digest_of_views(views) : "";
  FeatureBlock block;
  if (folder_) block = read_feature_file(*folder_, name, FeatureDamage::noted);
  std::vector<float> rows;
  for (const auto& [number, row] : block) rows.insert(rows.end(), row.begin(), row.end());
  if (block.size() == views.size()) return rows;

  rows = network_.view_features(views);
  if (!folder_) return rows;
  const std::int64_t width = folder_->width();
  for (std::int64_t i = 0; i < std::ssize(views); ++i)
    block[i].assign(rows.begin() + i * width, rows.begin() + (i + 1) * width);
  try {
    write_feature_file(*folder_, name, block);
  } catch (const Error& error) {
    note_not_kept(error);
    folder_.reset();
  }
  return rows;
}

std::optional<EncoderFolder> folder_for_views(const Network& network, Precision precision,
                                              const std::string& root) {
  const ModelCard& card = network.card();
  const rounds::ModelWeights weights = network.numbers();
  const std::set<std::string> head = head_tensors(card);
  Xxh3 digest;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    if (!head.contains(weights.layout.tensors[i].name))
      digest.update(rounds::bytes_of(weights.numbers[i]));
  }
  Json facts = facts_of_features(card, precision == Precision::mixed);
  facts["layers"] = digest.hex();
  try {
    return EncoderFolder::create(root.empty() ? usual_features_folder().string() : root, facts,
                                 network.feature_count(),
                                 "views: " + join(card.seen.published, ", "));
  } catch (const Error& error) {
    note_not_kept(error);
    return std::nullopt;
  }
}

}  // namespace frag::trainer
