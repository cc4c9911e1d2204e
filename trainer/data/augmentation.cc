// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/augmentation.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <limits>
#include <numeric>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/random.h"
#include "libfrag/base/text.h"
#include "libfrag/image/blur.h"
#include "libfrag/image/convert.h"

namespace frag::trainer {
namespace {

// Each effect draws from a stream of its own, so adding one does not change the others.
enum class Purpose : std::uint64_t {
  symmetry = 1,
  blur,
  light,
  noise,
  colour,
  erase,
  shift,
  angle,
  stain,
  contrast,
  defocus,
  grain,
  dye
};

SplitMix64 stream_for(std::uint64_t seed, Purpose purpose) {
  return SplitMix64(mix64(seed + static_cast<std::uint64_t>(purpose)));
}

struct Strength {
  const char* word;
  double Augmentation::*value;
  double usual, most;
};
constexpr std::array<Strength, 10> kStrengths{{{"light", &Augmentation::light, 0.2, 1},
                                               {"blur", &Augmentation::blur, 1, 100},
                                               {"noise", &Augmentation::noise, 0.05, 1},
                                               {"colour", &Augmentation::colour, 0.2, 1},
                                               {"erase", &Augmentation::erase, 0.25, 1},
                                               {"shift", &Augmentation::shift, 2, 100},
                                               {"stain", &Augmentation::stain, 0.15, 1},
                                               {"contrast", &Augmentation::contrast, 0.7, 2},
                                               {"degrade", &Augmentation::degrade, 1, 10},
                                               {"zoom", &Augmentation::zoom, 0.5, 1}}};

struct Switch {
  const char* word;
  bool Augmentation::*value;
};
constexpr std::array<Switch, 4> kSwitches{{{"mirror", &Augmentation::mirror},
                                           {"turns", &Augmentation::turns},
                                           {"rotate", &Augmentation::rotate},
                                           {"alternate", &Augmentation::alternate}}};

[[noreturn]] void refuse(std::string_view text, const std::string& why) {
  throw Error(
      Errc::usage,
      "--augment " + std::string(text) + ": " + why +
          "; use none, or a comma-separated list of mirror, alternate, turns, rotate, zoom, shift, "
          "light, contrast, blur, noise, degrade, colour, stain and erase, optionally with a "
          "strength, as in light:0.3");
}

double strength_of(const Strength& strength, const std::string& number, std::string_view text) {
  const double value = parse_number(number).value_or(-1);
  if (value > 0 && value <= strength.most) return value;
  refuse(text, std::string(strength.word) + ":" + number +
                   ": the strength must be above 0 and at most " + format_fixed(strength.most, 0));
}

void add_word(Augmentation& augmentation, const std::string& word, std::string_view text) {
  for (const Switch& one : kSwitches) {
    if (word == one.word) {
      augmentation.*one.value = true;
      return;
    }
  }
  const std::size_t colon = word.find(':');
  for (const Strength& one : kStrengths) {
    if (word.substr(0, colon) != one.word) continue;
    augmentation.*one.value =
        colon == std::string::npos ? one.usual : strength_of(one, word.substr(colon + 1), text);
    return;
  }
  refuse(text, "\"" + word + "\" is not an augmentation");
}

// Quantiles of the normal distribution at (i + 1/2) / 4096: a random index gives a normal number.
const std::array<float, 4096>& normal_quantiles() {
  static const auto table = [] {
    std::array<float, 4096> quantiles{};
    for (std::size_t i = 0; i < quantiles.size(); ++i) {
      const double wanted = (static_cast<double>(i) + 0.5) / static_cast<double>(quantiles.size());
      double low = -5, high = 5;
      while (high - low > 1e-9) {
        const double middle = (low + high) / 2;
        (std::erfc(-middle / std::sqrt(2.0)) / 2 < wanted ? low : high) = middle;
      }
      quantiles[i] = static_cast<float>(low);
    }
    return quantiles;
  }();
  return table;
}

// The levels that strengths refer to.
struct LevelRange {
  double centre = 127.5;
  double width = 255;
};

// 16-bit images often fill a small part of their range, so a fragment's own levels count: two
// deviations to either side of its mean.
LevelRange range_of(const Image& pixels) {
  if (pixels.bits() == 8) return {};
  const std::int64_t samples = pixels.width() * pixels.channels();
  double sum = 0, squares = 0;
  for (std::int64_t y = 0; y < pixels.height(); ++y) {
    const std::uint16_t* row = pixels.row16(y);
    for (std::int64_t i = 0; i < samples; ++i) {
      const double value = row[i];
      sum += value;
      squares += value * value;
    }
  }
  const auto count = static_cast<double>(samples * pixels.height());
  const double mean = sum / count;
  return {.centre = mean, .width = 4 * std::sqrt(std::max(0.0, squares / count - mean * mean))};
}

template <class Sample>
Sample rounded(double value) {
  constexpr double kMost = std::numeric_limits<Sample>::max();
  return static_cast<Sample>(std::clamp(value + 0.5, 0.0, kMost));
}

double drawn_normal(SplitMix64& stream) {
  return normal_quantiles()[stream.below(normal_quantiles().size())];
}

template <class Change>
void change_levels(Image& pixels, const Change& changed) {
  const std::int64_t samples = pixels.width() * pixels.channels();
  if (pixels.bits() == 16) {
    for (std::int64_t y = 0; y < pixels.height(); ++y) {
      std::uint16_t* row = pixels.row16(y);
      for (std::int64_t i = 0; i < samples; ++i) row[i] = rounded<std::uint16_t>(changed(row[i]));
    }
    return;
  }
  std::array<std::uint8_t, 256> table;
  for (int value = 0; value < 256; ++value)
    table[static_cast<std::size_t>(value)] = rounded<std::uint8_t>(changed(value));
  for (std::int64_t y = 0; y < pixels.height(); ++y) {
    std::uint8_t* row = pixels.row(y);
    for (std::int64_t i = 0; i < samples; ++i) row[i] = table[row[i]];
  }
}

void change_light(Image& pixels, double strength, const LevelRange& range, SplitMix64 stream) {
  const double contrast = 1 + strength * (2 * stream.uniform() - 1);
  const double shift = strength * (range.width / 2) * (2 * stream.uniform() - 1);
  change_levels(pixels, [&](double value) {
    return (value - range.centre) * contrast + range.centre + shift;
  });
}

// Levels of 16 bits are counts of a camera, which the exposure multiplies. Those of 8 bits were
// spread by an operator, who keeps the usual level of the specimen within the range. The ratio of
// two dyes may tell the classes apart, so each departs only a little from the factor of all.
void change_contrast(Image& pixels, double strength, SplitMix64 stream, SplitMix64 of_dye) {
  // Deviations, per unit of the strength.
  constexpr double kOfGamma = 0.4, kOfBrightness = 40, kOfDye = 0.15;
  const double factor = std::exp(strength * drawn_normal(stream));
  if (pixels.bits() == 16) {
    const double own = std::exp(kOfDye * strength * drawn_normal(of_dye));
    return change_levels(pixels, [&](double value) { return own * factor * value; });
  }
  const double gamma = std::exp(kOfGamma * strength * drawn_normal(stream));
  const double shift = kOfBrightness * strength * drawn_normal(stream);
  const auto bent = [gamma](double value) { return 255 * std::pow(value / 255, gamma); };
  const std::int64_t samples = pixels.width() * pixels.channels();
  std::int64_t sum = 0;
  for (std::int64_t y = 0; y < pixels.height(); ++y)
    sum = std::accumulate(pixels.row(y), pixels.row(y) + samples, sum);
  const double mean =
      bent(static_cast<double>(sum) / static_cast<double>(samples * pixels.height()));
  change_levels(pixels, [&](double value) { return (bent(value) - mean) * factor + mean + shift; });
}

template <class Sample>
void add_noise_to(Sample* row, std::int64_t samples, float deviation, SplitMix64& stream) {
  const auto& quantiles = normal_quantiles();
  for (std::int64_t from = 0; from < samples; from += 5) {
    std::uint64_t bits = stream.next();  // 5 indices of 12 bits
    for (std::int64_t i = from; i < std::min(from + 5, samples); ++i, bits >>= 12) {
      row[i] = rounded<Sample>(static_cast<float>(row[i]) + deviation * quantiles[bits & 0xfff]);
    }
  }
}

void add_noise(Image& pixels, double strength, const LevelRange& range, SplitMix64 stream) {
  const auto deviation = static_cast<float>(strength * range.width * stream.uniform());
  const std::int64_t samples = pixels.width() * pixels.channels();
  for (std::int64_t y = 0; y < pixels.height(); ++y) {
    if (pixels.bits() == 16) {
      add_noise_to(pixels.row16(y), samples, deviation, stream);
    } else {
      add_noise_to(pixels.row(y), samples, deviation, stream);
    }
  }
}

// Optical density is the negative logarithm of a level, so its factor is the level's exponent.
void change_colour(Image& pixels, double strength, SplitMix64 stream) {
  if (pixels.channels() != 3) return;
  std::array<std::array<std::uint8_t, 256>, 3> tables;
  for (auto& table : tables) {
    const double factor = 1 + strength * (2 * stream.uniform() - 1);
    for (int level = 0; level < 256; ++level)
      table[static_cast<std::size_t>(level)] =
          rounded<std::uint8_t>(256 * std::pow((level + 1) / 256.0, factor) - 1);
  }
  for (std::int64_t y = 0; y < pixels.height(); ++y) {
    std::uint8_t* row = pixels.row(y);
    for (std::int64_t i = 0; i < 3 * pixels.width(); ++i)
      row[i] = tables[static_cast<std::size_t>(i % 3)][row[i]];
  }
}

void change_stain(Image& pixels, double strength, SplitMix64 stream) {
  // Deviations, as multiples of the strength.
  constexpr double kOfAll = 4.0 / 3, kOfMixing = 1.0 / 3, kOfOffset = 4.0 / 15;
  if (pixels.channels() != 3) return;
  const auto normal = [&](double deviation) { return strength * deviation * drawn_normal(stream); };
  // Densities add up where levels multiply, so each pair of channels has a table of factors.
  const double of_all = std::exp(normal(kOfAll));
  std::array<std::array<std::array<float, 256>, 3>, 3> factors;
  for (std::size_t to = 0; to < 3; ++to) {
    const double own = 1 + normal(1), white = 256 * std::exp(normal(kOfOffset));
    for (std::size_t from = 0; from < 3; ++from) {
      const double exponent = of_all * (normal(kOfMixing) + (from == to ? own : 0));
      for (std::size_t level = 0; level < 256; ++level) {
        const double share = std::pow(static_cast<double>(level + 1) / 256, exponent);
        factors[to][from][level] = static_cast<float>(from == to ? white * share : share);
      }
    }
  }
  for (std::int64_t y = 0; y < pixels.height(); ++y) {
    std::uint8_t* pixel = pixels.row(y);
    for (std::int64_t x = 0; x < pixels.width(); ++x, pixel += 3) {
      const std::uint8_t red = pixel[0], green = pixel[1], blue = pixel[2];
      for (std::size_t to = 0; to < 3; ++to)
        pixel[to] = rounded<std::uint8_t>(
            factors[to][0][red] * factors[to][1][green] * factors[to][2][blue] - 1);
    }
  }
}

void erase_rectangle(Image& pixels, double probability, double grey, SplitMix64 stream) {
  if (stream.uniform() >= probability) return;
  const double area = 0.02 + 0.31 * stream.uniform();
  const double aspect = std::exp(std::log(3.3) * (2 * stream.uniform() - 1));
  const auto edge_of = [](std::int64_t whole, double share) {
    return std::clamp<std::int64_t>(std::llround(static_cast<double>(whole) * share), 1, whole);
  };
  const std::int64_t width = edge_of(pixels.width(), std::sqrt(area * aspect));
  const std::int64_t height = edge_of(pixels.height(), std::sqrt(area / aspect));
  const auto place = [&stream](std::int64_t space) {
    return static_cast<std::int64_t>(stream.below(static_cast<std::uint64_t>(space + 1)));
  };
  const std::int64_t left = place(pixels.width() - width), top = place(pixels.height() - height);
  const auto fill = [&](auto* row, auto value) {
    std::fill_n(row + left * pixels.channels(), width * pixels.channels(), value);
  };
  for (std::int64_t y = top; y < top + height; ++y) {
    if (pixels.bits() == 16) {
      fill(pixels.row16(y), rounded<std::uint16_t>(grey));
    } else {
      fill(pixels.row(y), rounded<std::uint8_t>(grey));
    }
  }
}

// The pixel that stands for `place`, which may lie beyond the edge.
std::int64_t reflected(std::int64_t place, std::int64_t size) {
  const std::int64_t period = std::max<std::int64_t>(1, 2 * (size - 1));
  const std::int64_t within = std::abs(place) % period;
  return within < size ? within : period - within;
}

void shift_randomly(Image& pixels, double most, SplitMix64 stream) {
  const auto reach = static_cast<std::int64_t>(most);
  const auto draw = [&] { return static_cast<std::int64_t>(stream.below(2 * reach + 1)) - reach; };
  const std::int64_t right = draw(), down = draw();
  pixels = shifted(pixels, right, down);
}

// `own_seed` decides the levels, `seed` the rest.
void change_together(Image& pixels, const Augmentation& augmentation, std::uint64_t seed,
                     std::uint64_t own_seed) {
  const LevelRange range = range_of(pixels);
  if (augmentation.colour > 0)
    change_colour(pixels, augmentation.colour, stream_for(seed, Purpose::colour));
  if (augmentation.stain > 0)
    change_stain(pixels, augmentation.stain, stream_for(seed, Purpose::stain));
  if (augmentation.blur > 0) {
    pixels = gaussian_blur(pixels, augmentation.blur * stream_for(seed, Purpose::blur).uniform());
  }
  constexpr std::uint64_t kDegradedOneIn = 4;
  SplitMix64 defocus = stream_for(seed, Purpose::defocus),
             grain = stream_for(own_seed, Purpose::grain);
  if (augmentation.degrade > 0 && defocus.below(kDegradedOneIn) == 0)
    pixels = gaussian_blur(pixels, 2 * augmentation.degrade * defocus.uniform());
  if (augmentation.degrade > 0 && grain.below(kDegradedOneIn) == 0)
    add_noise(pixels, augmentation.degrade / 10, range, grain);
  if (augmentation.contrast > 0)
    change_contrast(pixels, augmentation.contrast, stream_for(seed, Purpose::contrast),
                    stream_for(own_seed, Purpose::dye));
  if (augmentation.light > 0)
    change_light(pixels, augmentation.light, range, stream_for(own_seed, Purpose::light));
  if (augmentation.noise > 0)
    add_noise(pixels, augmentation.noise, range, stream_for(own_seed, Purpose::noise));
  if (augmentation.erase > 0)
    erase_rectangle(pixels, augmentation.erase, range.centre, stream_for(seed, Purpose::erase));
}

}  // namespace

Augmentation parse_augmentation(std::string_view text) {
  Augmentation augmentation;
  if (trimmed(text) == "none") return augmentation;
  for (const std::string& word : split_text(text, ',')) {
    add_word(augmentation, std::string(trimmed(word)), text);
  }
  if (augmentation.shift != std::floor(augmentation.shift))
    refuse(text, "shift takes a whole number of pixels");
  if (augmentation.zoom > 0 && !augmentation.rotate) refuse(text, "zoom needs rotate");
  if (augmentation.alternate && (augmentation.mirror || augmentation.turns))
    refuse(text, "mirror and turns draw their mirroring, so they do not go with alternate");
  return augmentation;
}

std::string to_text(const Augmentation& augmentation) {
  std::vector<std::string> words;
  for (const Switch& one : kSwitches) {
    if (augmentation.*one.value) words.push_back(one.word);
  }
  for (const Strength& one : kStrengths) {
    const double value = augmentation.*one.value;
    if (value <= 0) continue;
    char number[32];
    std::snprintf(number, sizeof number, "%.9g", value);
    words.push_back(std::string(one.word) + ":" + number);
  }
  return words.empty() ? "none" : join(words, ",");
}

std::uint64_t augmentation_seed(std::uint64_t seed, std::int64_t epoch, std::uint64_t position) {
  return mix64(mix64(mix64(seed + 1) + static_cast<std::uint64_t>(epoch)) + position);
}

std::uint8_t drawn_symmetry(const Augmentation& augmentation, std::uint64_t seed) {
  SplitMix64 stream = stream_for(seed, Purpose::symmetry);
  if (augmentation.turns) return static_cast<std::uint8_t>(stream.below(8));
  return augmentation.mirror && stream.below(2) == 1 ? kMirrorX : std::uint8_t{0};
}

Angle drawn_angle(std::uint64_t seed) {
  return make_angle(static_cast<std::int64_t>(stream_for(seed, Purpose::angle).below(360'000)));
}

std::uint8_t alternating_symmetry(std::uint64_t seed, std::uint64_t fragment,
                                  std::uint64_t visits) {
  return (mix64(mix64(seed + 1) + fragment) + visits) % 2 == 1 ? kMirrorX : std::uint8_t{0};
}

Image shifted(const Image& pixels, std::int64_t right, std::int64_t down) {
  const std::int64_t width = pixels.width(), bytes = pixels.pixel_bytes();
  Image moved(width, pixels.height(), pixels.channels(), pixels.bits());
  const std::int64_t begin = std::clamp<std::int64_t>(right, 0, width);
  const std::int64_t end = std::clamp<std::int64_t>(width + right, 0, width);
  for (std::int64_t y = 0; y < pixels.height(); ++y) {
    const std::uint8_t* from = pixels.row(reflected(y - down, pixels.height()));
    for (std::int64_t x = 0; x < width;) {
      const std::int64_t count = x == begin && begin < end ? end - begin : 1;
      std::copy_n(from + reflected(x - right, width) * bytes, count * bytes,
                  moved.row(y) + x * bytes);
      x += count;
    }
  }
  return moved;
}

void change_pixels(Image& pixels, const Augmentation& augmentation, std::uint64_t seed) {
  if (!augmentation.changes_pixels()) return;
  if (augmentation.shift > 0)
    shift_randomly(pixels, augmentation.shift, stream_for(seed, Purpose::shift));
  if (pixels.channels() == 1 || pixels.bits() == 8)
    return change_together(pixels, augmentation, seed, seed);
  // One dye may be a thousand times darker than another, so each has its own range.
  std::vector<Image> dyes;
  for (int dye = 0; dye < pixels.channels(); ++dye) {
    dyes.push_back(channel_of(pixels, dye));
    change_together(dyes.back(), augmentation, seed, mix64(seed + dyes.size()));
  }
  pixels = join_channels(dyes);
}

}  // namespace frag::trainer
