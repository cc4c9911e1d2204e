// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/input_match.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <functional>
#include <numeric>
#include <set>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

constexpr double kClippedShare = 0.005;
constexpr double kSizeTolerance = 1.1, kMixedSizes = 1.5, kLevelTolerance = 3;
constexpr double kLevelRange = 256;
constexpr int kDroppedBits = 4;        // of 16-bit samples
constexpr std::size_t kPixelStep = 5;  // between the pixels that are counted

// The middle of the first bin that `share` of the samples do not exceed, in the unit of ModelCard.
double level_below(const std::vector<std::uint64_t>& counts, double share) {
  const auto all = static_cast<double>(std::reduce(counts.begin(), counts.end()));
  std::size_t bin = 0;
  for (std::uint64_t sum = counts[0]; static_cast<double>(sum) < share * all;) sum += counts[++bin];
  return (static_cast<double>(bin) + 0.5) * kLevelRange / static_cast<double>(counts.size());
}

std::string three_digits(double number) {
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.3g", number);
  return text.data();
}

std::string sizes_text(const PixelSizes& sizes) {
  const std::string least = three_digits(sizes.least);
  return (least == three_digits(sizes.most) ? "" : least + " to ") + pixel_size_text(sizes.most);
}

std::string tile_text(std::int64_t tile) {
  return tile == 0 ? "whole images" : "tiles of " + std::to_string(tile) + " px";
}

// The edge of all sources, if they are squares of one size; else 0.
std::int64_t common_edge(const SourceTable& sources) {
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (sources.width(i) != sources.width(0) || sources.height(i) != sources.width(0)) return 0;
  }
  return sources.empty() ? 0 : sources.width(0);
}

class Comparison {
 public:
  Comparison(const InputFacts& trained, const InputFacts& given)
      : trained_(trained), given_(given) {}

  std::vector<Difference> run() {
    compare_scale();
    compare_preparation();
    compare_samples();
    compare_levels();
    return std::move(found_);
  }

 private:
  void add(Aspect aspect, const std::string& given, const std::string& trained,
           const std::string& option, bool severe = true) {
    found_.push_back({aspect, given + ", but " + trained + " in training", option, severe});
  }

  void compare_scale() {
    if (!trained_.tile || !given_.tile) return;
    const std::int64_t tile = *trained_.tile;
    const std::int64_t edge = *given_.tile == 0 && tile > 0 ? given_.image_edge : *given_.tile;
    const bool sized = tile > 0 && edge > 0 && trained_.pixel_sizes && given_.pixel_sizes;
    if (sized && fits(static_cast<double>(edge) / static_cast<double>(tile))) return;
    if (edge != tile) {
      add(Aspect::tile, "fragments are " + tile_text(*given_.tile), tile_text(tile),
          tile == 0 ? "<fit whole>"_spelled : spelled("tile", std::to_string(tile)));
    }
    if (sized && !fits(1)) {
      add(Aspect::pixel_size, "the pixel size is " + sizes_text(*given_.pixel_sizes),
          sizes_text(*trained_.pixel_sizes),
          spelled("micrometres_per_pixel", three_digits(trained_.pixel_sizes->median)));
    }
    if (sized || !trained_.recipe || !given_.recipe) return;
    const Recipe &then = *trained_.recipe, &now = *given_.recipe;
    if (then.level != now.level) {
      add(Aspect::level, "the level of the pyramid is " + std::to_string(now.level),
          std::to_string(then.level), spelled("level", std::to_string(then.level)));
    }
    if (tile > 0 && trained_.pixel_sizes && !given_.pixel_sizes) {
      add(Aspect::pixel_size, "the pixel size is unknown", sizes_text(*trained_.pixel_sizes), "",
          then.micrometres_per_pixel > 0);
    }
  }

  // Whether the given pixel sizes, times `factor`, are among the trained ones.
  bool fits(double factor) const {
    return given_.pixel_sizes->least * factor * kSizeTolerance >= trained_.pixel_sizes->least &&
           given_.pixel_sizes->most * factor <= trained_.pixel_sizes->most * kSizeTolerance;
  }

  void compare_preparation() {
    if (!trained_.recipe || !given_.recipe) return;
    const Recipe &then = *trained_.recipe, &now = *given_.recipe;
    if (then.crop != Crop() && now.crop == Crop()) {
      add(Aspect::crop, "the images are not cropped", "were cropped by " + crop_text(then.crop),
          spelled("crop", crop_text(then.crop)));
    }
    if (then.leaves_out() && !now.leaves_out()) {
      add(Aspect::crop, "blank fragments are kept", "were left out",
          then.min_detail > 0 ? spelled("min_detail", three_digits(then.min_detail))
                              : spelled("min_foreground", three_digits(then.min_foreground)));
    }
    if (then.contrast != now.contrast) {
      add(Aspect::contrast, std::string("the contrast correction is ") + name_of(now.contrast),
          name_of(then.contrast), spelled("contrast", name_of(then.contrast)));
    }
    if (then.range != now.range) {
      add(Aspect::contrast, "the range of 16 bits is " + range_text(now.range),
          range_text(then.range), spelled("range", range_text(then.range)));
    }
    if (then.field == FieldOfView::round && now.field != then.field)
      add(Aspect::crop, "the surround of a round field is kept", "was left out",
          "<field round>"_spelled);
    if (then.dyes == ManyDyes::blend && now.dyes != then.dyes)
      add(Aspect::channels, "the dyes are separate", "were blended", "<dyes blend>"_spelled);
    if (!trained_.dyes.empty() && !given_.dyes.empty()) {
      if (trained_.dyes != given_.dyes)
        add(Aspect::channels, "the channels are " + join(given_.dyes, ", "),
            join(trained_.dyes, ", "), "");
    } else if (then.picked != now.picked) {
      std::string list = channels_text(then);
      std::erase(list, ' ');
      add(Aspect::channels, "the channels are " + channels_text(now), channels_text(then),
          spelled("channels", list));
    }
  }

  void compare_samples() {
    const auto coloured = [](const InputFacts& facts) {
      return facts.channels == 3 && (!facts.levels || facts.levels->coloured);
    };
    if (given_.channels != 0 && coloured(trained_) && !coloured(given_))
      add(Aspect::channels, "fragments are grey", "had colours", "");
    if (trained_.channels == 1 && given_.channels == 3)
      add(Aspect::channels, "colours are dropped: fragments have 3 channels", "1", "", false);
    if (trained_.bits == 16 && given_.bits == 8) {
      const bool reduced = given_.recipe && given_.recipe->bits != 16;
      add(Aspect::bits, "details may be missing: fragments have 8 bits", "16",
          reduced ? "<bits 16>"_spelled : "", false);
    }
    if (trained_.bits == 8 && given_.bits == 16)
      add(Aspect::bits, "sources of 16 bits lose details: they have 16 bits", "8", "", false);
  }

  void compare_levels() {
    if (!trained_.levels || !given_.levels) return;
    const Levels &then = *trained_.levels, &now = *given_.levels;
    const bool dark = now.high * kLevelTolerance < (given_.all_classes ? then.high : then.dimmest);
    if (!dark && now.high <= then.high * kLevelTolerance) return;
    add(Aspect::levels,
        std::string("fragments are much ") + (dark ? "darker" : "brighter") +
            ": their levels reach " + three_digits(now.high) + " of 255",
        three_digits(then.high), "");
  }

  const InputFacts &trained_, &given_;
  std::vector<Difference> found_;
};

}  // namespace

void LevelCounter::add(const FragmentSet& set) {
  const bool deep = set.shape().bits == 16;
  const auto channels = static_cast<std::size_t>(set.shape().channels);
  for (std::size_t i = 0; i < set.size(); ++i) {
    std::vector<std::uint64_t>& counts = counts_[set.labels()[i]];
    counts.resize(std::size_t{1} << (deep ? 16 - kDroppedBits : 8));
    const std::uint8_t* pixels = set.pixels(i);
    const auto level_at = [&](std::size_t at) -> std::size_t {
      return deep ? reinterpret_cast<const std::uint16_t*>(pixels)[at] >> kDroppedBits : pixels[at];
    };
    for (std::size_t at = 0; at < set.values(); at += kPixelStep * channels) {
      for (std::size_t c = 0; c < channels; ++c) {
        ++counts[level_at(at + c)];
        coloured_ = coloured_ || level_at(at + c) != level_at(at);
      }
    }
  }
}

std::vector<std::uint64_t> LevelCounter::numbers() const {
  if (counts_.empty()) return {};
  std::vector<std::uint64_t> all = counts_.at(0);
  all.push_back(coloured_ ? 1 : 0);
  return all;
}

void LevelCounter::add(const std::vector<std::uint64_t>& numbers) {
  if (numbers.empty()) return;
  std::vector<std::uint64_t>& counts = counts_[0];
  counts.resize(numbers.size() - 1);
  std::ranges::transform(counts, numbers, counts.begin(), std::plus());
  coloured_ = coloured_ || numbers.back() != 0;
}

std::optional<Levels> LevelCounter::levels() const {
  if (counts_.empty()) return std::nullopt;
  std::vector<std::uint64_t> all(counts_.begin()->second.size());
  double dimmest = kLevelRange;
  for (const auto& [label, counts] : counts_) {
    std::transform(all.begin(), all.end(), counts.begin(), all.begin(), std::plus<>());
    dimmest = std::min(dimmest, level_below(counts, 1 - kClippedShare));
  }
  const auto on_scale = [](double level) { return std::min(level, kLevelRange - 1); };
  return Levels{.low = on_scale(level_below(all, kClippedShare)),
                .high = on_scale(level_below(all, 1 - kClippedShare)),
                .dimmest = on_scale(dimmest),
                .coloured = coloured_};
}

double InputFacts::scaled(double size) const {
  return scales_to_nearest ? std::clamp(size, pixel_sizes->least, pixel_sizes->most)
                           : pixel_sizes->median;
}

InputFacts facts_of(const ModelCard& card) {
  InputFacts facts{.tile = card.fragment,
                   .recipe = card.recipe,
                   .pixel_sizes = card.pixel_sizes,
                   .channels = card.channels,
                   .bits = card.bits,
                   .levels = card.levels,
                   .scales_to_nearest = card.scales_to_nearest,
                   .dyes = card.dyes};
  // A job of sites takes three channels without knowing whether their images have colours.
  if (!card.levels && card.decoder >= Decoder::v3 && card.channels == 3 && card.recipe &&
      card.recipe->channels == Channels::keep)
    facts.channels = 0;
  if (!card.recipe_is_of_data) facts.recipe.reset();
  if (!facts.recipe && card.fragment == 0) facts.tile.reset();
  if (card.recipe && !card.pixel_sizes)
    facts.pixel_sizes = pixel_sizes_of({card.recipe->micrometres_per_pixel});
  return facts;
}

InputFacts facts_of(const Catalog& catalog, const FragmentSet& sample) {
  const InputShape shape = natural_shape(catalog, 0);
  LevelCounter counter;
  counter.add(sample);
  InputFacts facts{.tile = 0,
                   .image_edge = common_edge(catalog.sources()),
                   .channels = shape.channels,
                   .bits = shape.bits,
                   .levels = counter.levels()};
  if (const std::optional<Cutting> cutting = cutting_of(catalog)) {
    facts.recipe = cutting->recipe;
    facts.pixel_sizes = cutting->pixel_sizes;
    if (cutting->recipe.fit != Fit::whole) facts.tile = cutting->recipe.tile;
  } else if (catalog.packing()->exported) {
    facts.tile = facts.image_edge;
  }
  std::vector<double> sizes;
  for (const std::uint32_t source : std::set(sample.sources().begin(), sample.sources().end()))
    sizes.push_back(catalog.sources().micrometres_per_pixel(source));
  const auto of_sample = pixel_sizes_of(std::move(sizes));
  if (of_sample && catalog.packing() == nullptr) facts.pixel_sizes = of_sample;
  return facts;
}

std::string Difference::with_advice() const {
  if (aspect == Aspect::levels) return text + advice_on_levels();
  if (aspect == Aspect::pixel_size && option.empty())
    return text +
           "; if the files or a column mpp state it, cut the images again with <force>"_spelled;
  return option.empty() ? text : text + "; add " + option + " to the command that cut the images";
}

std::string magnification_note(const ModelCard& card) {
  const std::optional<PixelSizes>& sizes = card.pixel_sizes;
  if (card.fragment == 0 || !sizes || sizes->most < kMixedSizes * sizes->least) return "";
  return "the training images have pixel sizes of " + sizes_text(*sizes) +
         "; for one magnification, cut them with <micrometres_per_pixel> "_spelled +
         three_digits(sizes->median);
}

std::vector<Difference> compare_input(const InputFacts& trained, const InputFacts& given) {
  return Comparison(trained, given).run();
}

bool differs_in(const std::vector<Difference>& differences, Aspect aspect) {
  return std::ranges::find(differences, aspect, &Difference::aspect) != differences.end();
}

std::string crop_text(const Crop& crop) {
  std::string text;
  for (const auto& [side, pixels] : {std::pair{"left=", crop.left},
                                     {"top=", crop.top},
                                     {"right=", crop.right},
                                     {"bottom=", crop.bottom}}) {
    if (pixels > 0) text += (text.empty() ? "" : ",") + (side + std::to_string(pixels));
  }
  return text;
}

std::string pixel_size_text(double micrometres) {
  return three_digits(micrometres) + " \u00b5m";
}

}  // namespace frag::trainer
