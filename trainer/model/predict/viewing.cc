// SPDX-License-Identifier: Apache-2.0
//
// The result of a part has the "rows" of the views that were computed. If it may pass over some,
// "places" says for each view which row of "samples" stands for it, or -1.
#include "trainer/model/predict/viewing.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/image/render.h"
#include "libfrag/image/resize.h"
#include "trainer/data/texture.h"
#include "trainer/data/views.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/model/parts/uniform_area.h"
#include "trainer/prediction/input/region.h"

namespace frag::trainer {
namespace {

constexpr double kUsualSizeFactor = 1.3;
constexpr std::int32_t kComputedView = -1;
// A sample grows by this many fragments at least. The owner of a grid computes its first parts.
constexpr std::size_t kLeastSampled = 8, kFirstSampledParts = 4;

// Whether the mean of all fragments will favour the same class as that of these, which are a
// sample: it leads every other class by three standard errors.
bool is_decided(std::span<const float> probabilities, std::size_t classes, std::size_t all) {
  // A few fragments that agree by chance must not show that all do.
  constexpr double kErrors = 3, kLeastSquares = 0.25;
  const std::size_t rows = probabilities.size() / classes;
  if (rows == 0) return false;
  const auto count = static_cast<double>(rows);
  std::vector<double> means(classes);
  for (std::size_t i = 0; i < probabilities.size(); ++i)
    means[i % classes] += probabilities[i] / count;
  const auto first = static_cast<std::size_t>(std::ranges::max_element(means) - means.begin());
  for (std::size_t other = 0; other < classes; ++other) {
    const double lead = means[first] - means[other];
    double squares = kLeastSquares;
    for (std::size_t row = 0; row < probabilities.size(); row += classes)
      squares += std::pow(probabilities[row + first] - probabilities[row + other] - lead, 2);
    const double unseen = 1 - count / static_cast<double>(all);
    if (other != first && lead < kErrors * std::sqrt(unseen * squares / (count * (count - 1))))
      return false;
  }
  return true;
}

// A multiple of the batches of in_batches(), so that parts change no bit of a result.
std::size_t views_of_part(std::int64_t input) {
  constexpr std::int64_t kBatch = 64, kMostBatches = 16, kPixelsOfView = 2L * 224 * 224;
  return static_cast<std::size_t>(
      kBatch * std::clamp<std::int64_t>(kPixelsOfView / (input * input), 1, kMostBatches));
}

std::vector<std::uint64_t> numbers_from(std::uint64_t first, std::uint64_t end) {
  std::vector<std::uint64_t> numbers(end - first);
  std::iota(numbers.begin(), numbers.end(), first);
  return numbers;
}

// The whole image is resized and tiles are not, so one of them shows something else than it did in
// training.
void compare_size(const ViewPlan& plan, const Tiling& tiling, std::vector<PictureRemark>& remarks) {
  const auto edge = static_cast<double>(std::min(tiling.width(), tiling.height()));
  const bool smaller = edge * kUsualSizeFactor < static_cast<double>(plan.least_edge);
  if (!smaller && edge <= kUsualSizeFactor * static_cast<double>(plan.most_edge)) return;
  const std::string least = std::to_string(plan.least_edge), most = std::to_string(plan.most_edge);
  Remedy remedy{"give images of that size and magnification"};
  if (!smaller && !plan.per_group && plan.most_edge <= kMaxTile)
    remedy = {remedy.words + ", or map it tile by tile with {}", {{"tile", most}}};
  remarks.push_back({{"other_size",
                      std::string("the image is ") + (smaller ? "smaller" : "larger") +
                          " than those in training, whose shorter edge has " + least +
                          (most != least ? " to " + most : "") + " px",
                      remedy},
                     true});
}

// Side by side. What the recipe leaves out stays out.
Picture in_tiles(Picture picture, std::int64_t tile) {
  if (tile == 0) return picture;
  const std::int64_t width = picture.tiling.width(), height = picture.tiling.height();
  if (tile > std::min(width, height))
    picture.remarks.push_back(
        {"the image is smaller than a tile, so its tiles have another magnification", true});
  const Tiling grid(width, height, std::array{Angle()},
                    central_tiles(std::min({tile, width, height})));
  const bool upright =
      picture.angles[picture.tiling.locate(picture.tiles.front()).angle] == Angle();
  picture.tiles = tiles_within(grid, picture.tiling,
                               std::span(picture.tiles).first(upright ? picture.tiles.size() : 0));
  picture.angles = {Angle()};
  picture.tiling = grid;
  return picture;
}

void add_features(std::span<const float> rows, std::size_t count, std::size_t scale,
                  std::size_t scales, Viewed& viewed) {
  const std::size_t width = rows.size() / count;
  viewed.feature_sums.resize(scales * width);
  for (std::size_t i = 0; i < rows.size(); ++i)
    viewed.feature_sums[scale * width + i % width] += rows[i];
}

}  // namespace

std::int64_t default_tile(const ModelCard& card, const Picture& picture) {
  const double size = picture.footprint.value_or(Footprint()).micrometres_per_pixel;
  if (!card.views.of_tiles || !card.pixel_sizes || size <= 0) return 0;
  const std::int64_t tile =
      std::llround(static_cast<double>(card.views.most_edge) * facts_of(card).scaled(size) / size);
  constexpr std::int64_t kLeastTile = 8;
  return tile >= kLeastTile && tile <= kMaxTile &&
                 2 * tile <= std::min(picture.tiling.width(), picture.tiling.height())
             ? tile
             : 0;
}

Viewing::Viewing(Predictor& predictor, const ViewRows& rows, const Picture& picture,
                 ViewingWanted wanted)
    : predictor_(predictor),
      rows_(rows),
      card_(predictor.card_),
      wanted_(wanted),
      picture_(in_tiles(picture, wanted.tile)),
      is_large_(picture.tiling.width() * picture.tiling.height() >= kLeastPixelsToPassOver) {
  if (!card_.views.empty() && wanted.tile == 0) {
    plan_views();
    return;
  }
  keep_tiles_in_region(picture_);
  if (card_.views.empty() && picture_.tiles.size() > wanted.all_up_to) {
    plan_sample();
    return;
  }
  card_.views.empty() ? add_parts(Role::of_class, 0, picture_.tiles) : plan_tiles();
}

void Viewing::add_parts(Role role, std::size_t scale, std::span<const std::uint64_t> views) {
  const std::size_t most = views_of_part(input_at(predictor_.classifier_, scale).edge);
  for (std::size_t first = 0; first < views.size(); first += most) {
    const std::span some = views.subspan(first, std::min(most, views.size() - first));
    parts_.push_back({role, scale, {some.begin(), some.end()}});
  }
}

// Steps of the golden ratio spread every beginning of the order over the whole image.
void Viewing::plan_sample() {
  samples_ = true;
  const std::size_t count = picture_.tiles.size(), most = views_of_part(card_.input);
  auto stride = static_cast<std::size_t>(static_cast<double>(count) / std::numbers::phi);
  while (std::gcd(stride, count) != 1) ++stride;
  for (std::size_t taken = 0, place = count / 2; taken < count;) {
    std::vector<std::uint64_t> views(
        std::min(count - taken, std::clamp(taken / 2, kLeastSampled, most)));
    for (std::uint64_t& view : views)
      view = picture_.tiles[std::exchange(place, (place + stride) % count)];
    std::ranges::sort(views);
    taken += views.size();
    parts_.push_back({Role::of_class, 0, std::move(views)});
  }
}

void Viewing::plan_views() {
  const std::vector<ViewScale>& scales = card_.views.scales;
  viewed_.scales.resize(scales.size());
  for (std::size_t i = 0; i < scales.size(); ++i)
    add_parts(Role::of_class, i,
              views_among(scaled_.emplace_back(predictor_.at_scale(picture_, i)).tiles, scales[i]));
  const std::size_t shown = predictor_.shown_;
  const std::vector<std::uint64_t>& all = scaled_[shown].tiles;
  if (!wanted_.maps || views_among(all, scales[shown]).size() == all.size()) return;
  mapped_.scales.resize(scales.size());
  add_parts(Role::of_map, shown, all);
}

// The scales take turns, so that few tiles wait for their last one.
void Viewing::plan_tiles() {
  const ViewPlan& plan = card_.views;
  const std::int64_t edge = std::clamp(wanted_.tile, plan.least_edge, plan.most_edge);
  std::size_t run = SIZE_MAX;
  for (const ViewScale& scale : plan.scales) {
    const Tiling grid = view_grid(edge, edge, scale);
    scaled_.push_back(
        {"", nullptr, {Angle()}, grid, views_among(numbers_from(0, grid.tiles()), scale)});
    run = std::clamp<std::size_t>(views_of_part(scale.input) / scaled_.back().tiles.size(), 1, run);
  }
  for (std::size_t first = 0; first < picture_.tiles.size(); first += run) {
    for (std::size_t i = 0; i < scaled_.size(); ++i) {
      const std::size_t views = scaled_[i].tiles.size(),
                        end = std::min(first + run, picture_.tiles.size());
      parts_.push_back({Role::of_tiles, i, numbers_from(first * views, end * views)});
    }
  }
}

double Viewing::seconds_of(std::size_t part) const {
  if (samples_ && part >= kFirstSampledParts) return 0;  // most images need no more
  return wanted_.seconds[parts_[part].scale] * static_cast<double>(parts_[part].views.size());
}

// A shortcut leaves the later scales out, unless more than the class is wanted.
bool Viewing::needs(std::size_t part) const {
  if (samples_) return !is_decided_;
  return parts_[part].role != Role::of_class || parts_[part].scale == 0 || wanted_.maps ||
         wanted_.features || !takes_shortcut(viewed_.scales[0], card_.views.shortcut);
}

bool Viewing::decides(std::size_t part) const {
  if (samples_) return part < kFirstSampledParts && !is_decided_;
  return card_.views.shortcut && parts_[part].role == Role::of_class && parts_[part].scale == 0 &&
         !wanted_.maps && !wanted_.features;
}

FragmentSet Viewing::render(const Part& part, std::span<const std::uint64_t> views) const {
  if (card_.views.empty()) return predictor_.render(picture_, views, 0);
  const Picture& scaled = scaled_[part.scale];
  if (part.role != Role::of_tiles) return predictor_.render(scaled, views, part.scale);
  FragmentSet set(input_at(predictor_.classifier_, part.scale));
  const std::size_t of_tile = scaled.tiles.size();
  DecodedSource tile;
  for (const std::uint64_t view : views) {
    if (!tile.whole || view % of_tile == 0)
      tile.whole = resize_area(render_tile(picture_, picture_.tiles[view / of_tile]),
                               scaled.tiling.width(), scaled.tiling.height());
    set.add(render_view(tile, scaled.tiling, scaled.tiles[view % of_tile],
                        card_.views.scales[part.scale]),
            0, 0);
  }
  return set;
}

// Removes the views that it passes over from the set.
void Viewing::pass_over(const Part& part, FragmentSet& set, ComputedPart& result) const {
  UniformArea area(card_, set.shape().edge);
  std::vector<std::uint32_t> even, others, sampled;
  for (std::uint32_t i = 0; i < set.size(); ++i)
    (area.add(i, set.image(i), {0, 0, set.shape().edge, set.shape().edge}) ? even : others)
        .push_back(i);
  for (const UniformArea::Spot& spot : area.samples())
    sampled.push_back(static_cast<std::uint32_t>(spot.piece));
  std::vector<std::int32_t> places(set.size(), kComputedView);
  if (even.size() > 2 * sampled.size()) {
    const std::vector<float> samples = rows_.rows_of(set.subset(sampled), part.scale),
                             all = rows_.probabilities_in(samples, part.scale);
    const Probabilities said(all, card_.classes.size());
    const std::uint32_t called = most_probable(said).front();
    if (std::ranges::all_of(numbers_from(0, said.size()),
                            [&](std::size_t i) { return said.row(i)[called] >= kSureOfEven; })) {
      const std::size_t before = result.get<float>("samples").size() / rows_.width(part.scale);
      for (const std::uint32_t i : even)
        places[i] = static_cast<std::int32_t>(before + i % sampled.size());
      result.append("samples", samples);
      set = set.subset(others);
    }
  }
  result.append("places", places);
}

// All but the network's work is done meanwhile.
ComputedPart Viewing::compute(std::size_t part, Parcel* parcel) const {
  const Part& own = parts_[part];
  ComputedPart result{.fragments = std::ssize(own.views)}, described;
  LevelCounter levels;
  const auto prepare = [&](std::span<const std::uint64_t> views) {
    FragmentSet set = render(own, views);
    if (own.scale > 0 || own.role == Role::of_map) return set;
    levels.add(set);
    if (card_.textures && !predictor_.classifier_.familiarity)
      described.append("unfamiliar", unfamiliarity(*card_.textures, set));
    if (views.data() == own.views.data())
      described.set<float>("moments",
                           {set.moments().begin(), set.moments().begin() + 2 * card_.channels});
    return set;
  };
  const bool is_of_class = own.role == Role::of_class && !card_.views.empty();
  FragmentSet sent(input_at(predictor_.classifier_, own.scale));
  in_batches(own.views, prepare, [&](std::span<const std::uint64_t> views, FragmentSet set) {
    throw_if_stopped();
    if (wanted_.passes_over && is_large_ && !is_of_class) pass_over(own, set, result);
    if (parcel != nullptr) {
      for (std::size_t i = 0; i < set.size(); ++i) sent.add(set, i);
    } else if (const std::string& key = picture_.pixels_key;
               is_of_class && own.scale < card_.views.encoded()) {
      result.append(
          "rows", predictor_.keeper_.of_views(
                      set, key.empty() ? key : series_of_views(key, card_.views.scales[own.scale]),
                      picture_.marks, views));
    } else {
      result.append("rows", rows_.rows_of(set, own.scale));
    }
  });
  result.append(described);
  result.set("levels", levels.numbers());
  if (parcel == nullptr) return result;
  *parcel = rows_.parcel_of(sent, own.scale);
  parcel->seconds = wanted_.seconds[own.scale] * static_cast<double>(sent.size());
  return result;
}

std::vector<float> Viewing::all_rows(const ComputedPart& result, std::size_t scale) {
  std::vector<float> computed = result.get<float>("rows"), rows;
  const auto samples = result.get<float>("samples");
  if (samples.empty()) return computed;
  const auto width = static_cast<std::ptrdiff_t>(rows_.width(scale));
  auto next = computed.cbegin();
  for (const std::int32_t place : result.get<std::int32_t>("places")) {
    const auto row = place == kComputedView ? std::exchange(next, next + width)
                                            : samples.begin() + place * width;
    rows.insert(rows.end(), row, row + width);
    passed_views_ += place == kComputedView ? 0 : 1;
  }
  return rows;
}

void Viewing::absorb(std::span<const float> rows, std::size_t scale, Viewed& into) const {
  const Classifier& classifier = predictor_.classifier_;
  const std::size_t count = rows.size() / rows_.width(scale), encoded = card_.views.encoded();
  if (card_.views.empty() || scale == predictor_.shown_)
    std::ranges::copy(rows_.probabilities_in(rows, scale), std::back_inserter(into.probabilities));
  if (!card_.views.empty()) {
    if (scale < encoded) add_features(rows, count, scale, encoded, into);
    return into.scales[scale].append(apply_head(classifier.heads[scale], rows));
  }
  const std::vector<float> features = rows_.features_in(rows, 0);
  if (wanted_.features) add_features(features, count, 0, 1, into);
  const std::size_t width = features.size() / count;
  for (std::size_t i = 0; classifier.familiarity && i < count; ++i)
    into.unfamiliar.push_back(
        classifier.familiarity->distance(std::span(features).subspan(i * width, width)));
}

void Viewing::absorb_tiles(std::span<const float> rows, const Part& part) {
  const std::size_t of_tile = rows.size() / open_tiles_.size();
  for (std::size_t i = 0; i < open_tiles_.size(); ++i) {
    open_tiles_[i].scales.resize(scaled_.size());
    absorb(rows.subspan(i * of_tile, of_tile), part.scale, open_tiles_[i]);
  }
  if (part.scale + 1 < scaled_.size()) return;
  for (const Viewed& tile : std::exchange(open_tiles_, {})) {
    const PicturePrediction answer = predictor_.predict("", tile);
    for (const double one : answer.mean) viewed_.probabilities.push_back(static_cast<float>(one));
    if (const auto distance = answer.unfamiliarity()) viewed_.unfamiliar.push_back(*distance);
    if (wanted_.features) add_features(predictor_.features(tile), 1, 0, 1, viewed_);
  }
}

void Viewing::take(std::size_t part, const ComputedPart& result) {
  const Part& own = parts_[part];
  taken_views_ += static_cast<double>(own.views.size());
  levels_.add(result.get<std::uint64_t>("levels"));
  if (viewed_.moments.empty()) viewed_.moments = result.get<float>("moments");
  const auto unfamiliar = result.get<double>("unfamiliar");
  if (own.role != Role::of_tiles) {
    std::ranges::copy(unfamiliar, std::back_inserter(viewed_.unfamiliar));
    absorb(all_rows(result, own.scale), own.scale, own.role == Role::of_map ? mapped_ : viewed_);
    is_decided_ =
        samples_ && is_decided(viewed_.probabilities, card_.classes.size(), picture_.tiles.size());
    return;
  }
  const std::size_t of_tile = scaled_[own.scale].tiles.size();
  open_tiles_.resize(own.views.size() / of_tile);
  for (std::size_t i = 0; i < unfamiliar.size(); ++i)
    open_tiles_[i / of_tile].unfamiliar.push_back(unfamiliar[i]);
  absorb_tiles(all_rows(result, own.scale), own);
}

Viewed Viewing::viewed() const {
  Viewed all = viewed_;
  compare_pixels(card_, picture_, levels_, all.remarks);
  if (!all.scales.empty()) compare_size(card_.views, picture_.tiling, all.remarks);
  return all;
}

Predictor::Map Viewing::map() const {
  constexpr std::size_t kMostExplainedTiles = 1024;  // a map shows too little of each of more
  PicturePrediction prediction = predictor_.predict(picture_.name, viewed_);
  if (viewed_.scales.empty()) {
    const bool is_coarse = wanted_.tile > 0 || (wanted_.passes_over && is_large_ &&
                                                picture_.tiles.size() > kMostExplainedTiles);
    return {picture_, std::move(prediction), {}, is_coarse};
  }
  const std::size_t shown = predictor_.shown_;
  const Viewed& all = mapped_.scales.empty() ? viewed_ : mapped_;
  prediction.unfamiliar.clear();  // it is known for the image, not for each tile
  prediction.take_fragments(all.probabilities, card_.classes.size());
  return {scaled_[shown], std::move(prediction),
          card_.views.scales[shown].attention > 0 ? view_shares(all.scales[shown])
                                                  : std::vector<float>()};
}

}  // namespace frag::trainer
