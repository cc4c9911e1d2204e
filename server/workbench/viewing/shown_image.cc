// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/viewing/shown_image.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "libfrag/base/error.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/channel_names.h"
#include "libfrag/image/contrast.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/tiff_tags/channel_looks.h"
#include "libfrag/image/part.h"
#include "libfrag/image/resize.h"
#include "server/workbench/project/contents.h"

namespace frag::workbench {
namespace {

constexpr std::int64_t kMostPixelsAtOnce = std::int64_t{1} << 25;
constexpr std::int64_t kLargestRead = 2048;  // edge, in a slide that has no pyramid

auto prepare_existing(const LabelledFile& entry, const Recipe& recipe) {
  if (!std::filesystem::is_regular_file(entry.path))
    throw Error(Errc::not_found, entry.path.string() + " has been moved or removed");
  return prepare_file(entry, recipe, kNewestDecoder);
}

// For a channel whose file states none: that of its dye, or else those of Fiji's composites. Joined
// files begin with green and magenta, which all eyes can tell apart.
Colour usual_colour(const std::string& label, std::size_t place, bool is_joined) {
  constexpr std::array<std::size_t, 9> kOfJoined{1, 5, 2, 6, 0, 4, 7, 8, 3};
  static const std::array<std::pair<const char*, Colour>, 9> kColours{
      {{"red|rfp|cherry|tritc|cy3|5[569]\\d", {255, 0, 0}},
       {"green|gfp|fitc|cy2|488", {0, 255, 0}},
       {"blue|dapi|hoechst|dna|405", {0, 0, 255}},
       {"bright|phase|^(dic|bf)$", {255, 255, 255}},
       {"cfp", {0, 255, 255}},
       {"cy[57]|6[34]\\d", {255, 0, 255}},
       {"yfp|yellow", {255, 255, 0}},
       {"orange", {255, 128, 0}},
       {"violet", {128, 64, 255}}}};
  for (const auto& [dyes, colour] : kColours) {
    if (RE2::PartialMatch(without_case(label), dyes)) return colour;
  }
  place %= kColours.size();
  return kColours[is_joined ? kOfJoined[place] : place].second;
}

Box within(const Box& box, std::int64_t width, std::int64_t height) {
  const std::int64_t x = std::clamp<std::int64_t>(box.x, 0, width - 1);
  const std::int64_t y = std::clamp<std::int64_t>(box.y, 0, height - 1);
  return {x, y, std::clamp<std::int64_t>(box.width, 1, width - x),
          std::clamp<std::int64_t>(box.height, 1, height - y)};
}

std::int64_t divided(std::int64_t pixels, double by) {
  return std::llround(static_cast<double>(pixels) / by);
}

}  // namespace

ShownImage::ShownImage(const LabelledFile& entry, std::uint32_t page, const Recipe& recipe)
    : prepared_(prepare_existing(entry, recipe)),
      file_(ImageFile::from_path(prepared_.path)),
      page_(page),
      info_(file_.info(page, {0})),
      taken_(recipe.picked),
      has_dyes_(!info_.names.empty()) {
  name_channels(!entry.channel_files.empty());
  const bool is_deep = info_.bits == 16;
  if (has_dyes_ || is_deep) {
    for (const ShownChannel& one : channels_) options_.picked.push_back(one.number);
  }
  info_ = file_.info(page, options_.picked);
  options_.bits = has_dyes_ || is_deep ? 16 : 8;
  if (!info_.by_region) whole_ = file_.read(page_, options_);
  if (has_dyes_ || is_deep) choose_levels();
}

void ShownImage::name_channels(bool is_joined) {
  constexpr std::size_t kLongestLabel = 60;
  static const RE2 kNoLabel(R"(^$|^c:\d|\.[A-Za-z]\w{2,3}\b)");  // ImageJ's often name a file
  std::vector<std::string> names = names_of_channels(file_, page_);
  names.resize(std::min<std::size_t>(names.size(), UINT8_MAX + 1));
  std::vector<ChannelLook> looks(names.size());
  if (has_dyes_) {
    const auto bytes = std::make_shared<const FileReader>(path());
    looks = looks_of_channels(TiffTags(bytes, 0, bytes->size()), names.size());
  }
  const bool are_many = std::ssize(names) > kMostChannels && !taken_.empty();
  for (std::size_t i = 0; i < names.size() && std::ssize(channels_) < kMostChannels; ++i) {
    if (are_many && !std::ranges::contains(taken_, i)) continue;
    const std::string label = one_line(
        RE2::PartialMatch(looks[i].label, kNoLabel) ? names[i] : looks[i].label, kLongestLabel);
    channels_.push_back({printable(names[i]), label,
                         looks[i].colour.value_or(usual_colour(label, channels_.size(), is_joined)),
                         static_cast<std::uint8_t>(i)});
  }
}

// Their levels often fill a small part of the range, and would look black.
void ShownImage::choose_levels() {
  const Image overview = read_small(std::nullopt, kTile);
  for (int i = 0; ShownChannel & one : channels_) {
    Histogram histogram(overview.bits());
    histogram.add(channel_of(overview, i++));
    one.black = histogram.percentile(1'000);
    one.white = histogram.percentile(999'000);
  }
  // A photograph that fills its range keeps its colours.
  const bool is_photograph =
      !has_dyes_ && channels_.size() == 3 &&
      std::ranges::max(channels_, {}, &ShownChannel::white).white > UINT16_MAX / 2;
  for (ShownChannel& one : channels_) {
    if (one.white > one.black && !is_photograph) continue;
    one.black = 0;
    one.white = overview.bits() == 8 ? UINT8_MAX : UINT16_MAX;
  }
}

// A channel that is shown alone is grey, because the eye sees little in pure blue or red.
Image ShownImage::in_colours(const Image& levels, Brightness brightness) const {
  const bool is_usual = brightness.empty();
  brightness.resize(channels_.size(), 1);
  std::vector<std::size_t> shown;
  for (std::size_t i = 0; i < channels_.size(); ++i) {
    if (is_usual ? taken_.empty() || std::ranges::contains(taken_, channels_[i].number)
                 : brightness[i] > 0)
      shown.push_back(i);
  }
  if (is_usual && shown.empty()) shown.push_back(0);
  Image rgb(levels.width(), levels.height(), 3);
  for (const std::size_t i : shown) {
    const ShownChannel& one = channels_[i];
    const Colour colour = shown.size() == 1 ? Colour{255, 255, 255} : one.colour;
    const auto gain = static_cast<float>(brightness[i] / (one.white - one.black));
    for (std::int64_t y = 0; y < rgb.height(); ++y) {
      std::uint8_t* to = rgb.row(y);
      for (std::int64_t x = 0; x < rgb.width(); ++x) {
        const std::int64_t at = x * levels.channels() + static_cast<std::int64_t>(i);
        const int level = levels.bits() == 8 ? levels.row(y)[at] : levels.row16(y)[at];
        const float light = std::clamp(static_cast<float>(level - one.black) * gain, 0.0F, 1.0F);
        for (const float part : {colour.red, colour.green, colour.blue}) {
          *to = static_cast<std::uint8_t>(
              std::min(255.0F, static_cast<float>(*to) + light * part + 0.5F));
          ++to;
        }
      }
    }
  }
  return rgb;
}

bool ShownImage::can_be_seen_whole() const {
  const PageLevel& smallest = info_.levels.back();
  return !info_.by_region || smallest.width * smallest.height <= kMostPixelsAtOnce;
}

int ShownImage::most_halvings() const {
  const double edge = can_be_seen_whole() ? static_cast<double>(std::max(info_.width, info_.height))
                                          : kLargestRead * info_.levels.back().downsample;
  return std::max(0, static_cast<int>(std::ceil(std::log2(edge / kTile) - 0.01)));
}

Image ShownImage::read(const Box& box, std::int64_t width, std::int64_t height) const {
  if (!whole_.empty()) return resize_area(part_of(whole_, box), width, height);
  constexpr double kTolerance = 1.03;
  const double shrink = static_cast<double>(std::max(box.width, box.height)) /
                        static_cast<double>(std::max(width, height));
  ReadOptions options = options_;
  for (int level = 1; level < std::ssize(info_.levels); ++level) {
    if (info_.levels[level].downsample <= shrink * kTolerance) options.level = level;
  }
  const PageLevel& level = info_.levels[options.level];
  const double by = level.downsample;
  const Box part{divided(box.x, by), divided(box.y, by), divided(box.width, by),
                 divided(box.height, by)};
  return resize_area(file_.read_region(page_, options, within(part, level.width, level.height)),
                     width, height);
}

Box ShownImage::box_of_thumbnail(const std::optional<Box>& box) const {
  Box shown = within(box.value_or(Box{0, 0, info_.width, info_.height}), info_.width, info_.height);
  if (!can_be_seen_whole()) {
    const std::int64_t most = kTile << most_halvings();
    const std::int64_t width = std::min(most, shown.width), height = std::min(most, shown.height);
    shown = {shown.x + (shown.width - width) / 2, shown.y + (shown.height - height) / 2, width,
             height};
  }
  return shown;
}

Image ShownImage::read_small(const std::optional<Box>& box, std::int64_t edge) const {
  const Box shown = box_of_thumbnail(box);
  const double by = std::max(
      1.0, static_cast<double>(std::max(shown.width, shown.height)) / static_cast<double>(edge));
  return read(shown, std::max<std::int64_t>(1, divided(shown.width, by)),
              std::max<std::int64_t>(1, divided(shown.height, by)));
}

Image ShownImage::tile(int halvings, std::int64_t column, std::int64_t row,
                       const Brightness& brightness) const {
  const std::int64_t edge = kTile << std::clamp(halvings, 0, most_halvings());
  if (halvings < 0 || halvings > most_halvings() || column < 0 || row < 0 ||
      column > (info_.width - 1) / edge || row > (info_.height - 1) / edge) {
    throw Error(Errc::not_found, "the image has no such tile");
  }
  const Box box = within({column * edge, row * edge, edge, edge}, info_.width, info_.height);
  return in_colours(
      read(box, ((box.width - 1) >> halvings) + 1, ((box.height - 1) >> halvings) + 1), brightness);
}

Image ShownImage::thumbnail(const std::optional<Box>& box, std::int64_t edge,
                            const Brightness& brightness) const {
  return in_colours(read_small(box, edge), brightness);
}

std::shared_ptr<const ShownImage> ShownImages::open(const LabelledFile& entry, std::uint32_t page,
                                                    const Recipe& recipe) {
  constexpr std::size_t kKept = 3;
  std::string key = entry.path.string() + stamp_of(entry.path) +
                    Json{page, recipe.picked, recipe.channel_files}.dump();
  for (const std::filesystem::path& file : entry.channel_files) key += stamp_of(file);
  const std::lock_guard lock(mutex_);
  const auto found =
      std::ranges::find_if(newest_first_, [&](const auto& one) { return one.first == key; });
  if (found == newest_first_.end()) {
    newest_first_.emplace_front(key, std::make_shared<const ShownImage>(entry, page, recipe));
    if (newest_first_.size() > kKept) newest_first_.pop_back();
  } else {
    newest_first_.splice(newest_first_.begin(), newest_first_, found);
  }
  return newest_first_.front().second;
}

}  // namespace frag::workbench
