// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_census.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/labels/masks/mask_file.h"

namespace frag {
namespace {

bool is_mask_paint(MaskColour value) {
  return value != 0 && (value < kTransparent || value >= kLargeMaskValue);
}

// Joins the runs of each row to those of the row above that they touch, also by a corner.
class ShapeCounter {
 public:
  explicit ShapeCounter(MaskCensus::Shapes& shapes) : shapes_(shapes) {}

  void add_row(std::span<const MaskColour> row) {
    if (parents_.size() > kMostRuns) return;
    std::vector<Run> runs;
    std::size_t next = 0;
    for_each_mask_run(row, [&](MaskColour value, std::size_t first, std::size_t end) {
      const Run run{value, first, end, static_cast<std::uint32_t>(parents_.size())};
      parents_.push_back(run.number);
      contacts_.push_back({value});
      shapes_.areas.add(value, end - first);
      if (is_mask_paint(value)) shapes_.regions[value].pixels += end - first;
      if (!runs.empty()) count_border(runs.back(), run);
      while (next < above_.size() && above_[next].end < first) ++next;
      std::int64_t& regions = regions_[value];
      ++regions;
      for (std::size_t i = next; i < above_.size() && above_[i].first <= end; ++i)
        regions -= join(run, above_[i]) ? 1 : 0;
      runs.push_back(run);
    });
    above_ = std::move(runs);
  }

  void finish() {
    for (std::uint32_t i = 0; i < contacts_.size(); ++i) {
      contacts_[root_of(i)].at_paint |= contacts_[i].at_paint;
      contacts_[root_of(i)].at_ground |= contacts_[i].at_ground;
    }
    for (std::uint32_t i = 0; i < contacts_.size(); ++i) {
      if (parents_[i] != i || !is_mask_paint(contacts_[i].value)) continue;
      MaskCensus::Regions& regions = shapes_.regions[contacts_[i].value];
      ++regions.count;
      regions.at_paint += contacts_[i].at_paint ? 1 : 0;
      regions.at_ground += contacts_[i].at_ground ? 1 : 0;
    }
    for (const auto& [value, regions] : regions_) {
      shapes_.paints += is_mask_paint(value) ? 1 : 0;
      shapes_.connected += is_mask_paint(value) && regions == 1 ? 1 : 0;
    }
  }

 private:
  static constexpr std::size_t kMostRuns = 1 << 20;  // a photograph has one for each pixel

  struct Run {
    MaskColour value;
    std::size_t first, end;
    std::uint32_t number;
  };

  struct Contacts {
    MaskColour value;
    bool at_paint = false, at_ground = false;
  };

  void touch(const Run& one, const Run& other) {
    for (const auto& [own, theirs] : {std::pair(&one, &other), {&other, &one}}) {
      Contacts& contacts = contacts_[own->number];
      (is_mask_paint(theirs->value) ? contacts.at_paint : contacts.at_ground) = true;
    }
  }

  void count_border(const Run& left, const Run& right) {
    ++shapes_.borders;
    if (is_mask_paint(left.value) && is_mask_paint(right.value)) ++shapes_.between_paints;
    touch(left, right);
  }

  std::uint32_t root_of(std::uint32_t number) {
    while (parents_[number] != number) number = parents_[number] = parents_[parents_[number]];
    return number;
  }

  // Whether two regions have become one.
  bool join(const Run& run, const Run& above) {
    if (above.value != run.value) {
      touch(run, above);
      return false;
    }
    const std::size_t from = std::max(run.first, above.first) + 1,
                      to = std::min(run.end, above.end);
    if (to > from) shapes_.inner[run.value] += to - from;
    const std::uint32_t one = root_of(run.number), other = root_of(above.number);
    parents_[one] = other;
    return one != other;
  }

  MaskCensus::Shapes& shapes_;
  std::vector<Run> above_;
  std::vector<std::uint32_t> parents_;  // by run
  std::vector<Contacts> contacts_;
  std::map<MaskColour, std::int64_t> regions_;
};

MaskCensus::Page page_of_areas(const MaskAreas& areas) {
  MaskCensus::Page page{.values = areas.pixels.size(), .counts_up = true};
  for (const auto& [value, count] : areas.pixels) {
    if (is_mask_paint(value) && number_in_mask(value) != ++page.paints) page.counts_up = false;
  }
  if (page.values == 1) page.only = areas.pixels.begin()->first;
  return page;
}

void count_mask_page(MaskPage& mask, bool with_shapes, MaskCensus& census) {
  if (palette_means_greys(mask, {})) mask.use_colours();
  MaskAreas own;
  ShapeCounter counter(census.shapes);
  mask.read([&](std::span<const MaskColour> row) {
    own.add(row);
    if (with_shapes) counter.add_row(row);
  });
  counter.finish();
  census.areas.add(own);
  census.pages.push_back(page_of_areas(own));
  census.pages.back().is_slice = mask.pages() > 1;
  if (mask.channels().size() > census.channels.size()) census.channels = mask.channels();
  census.overlap = std::max(census.overlap, mask.overlap());
  const std::span<const MaskColour> palette = mask.palette();
  if (palette.empty()) return census.colours.add(own);
  // GIF fills a palette up with black.
  const auto entries = std::set(palette.begin(), palette.end()).size();
  census.has_spare_entries = census.has_spare_entries || entries > own.pixels.size() + 1;
  for (const auto& [value, count] : own.pixels) {
    const std::size_t index = number_in_mask(value).value_or(0);
    const MaskColour colour = index < palette.size() ? palette[index] : 0;
    census.palette.emplace(value, colour);
    census.colours.add(colour, count);
  }
}

}  // namespace

void MaskCensus::add(const std::filesystem::path& mask, MaskedPage source, bool with_shapes) {
  const OpenMaskStacks stacks;
  try {
    for (std::uint32_t count = 1; source.page < count; ++source.page) {
      MaskPage one(mask, source, true);
      count = one.pages();
      if (has_fourth_channel) one.expect_fourth_channel();
      count_mask_page(one, with_shapes, *this);
    }
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    if (problem.empty()) problem = mask.filename().string() + ": " + error.what();
  }
}

}  // namespace frag
