// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/masks/mask_file.h"

#include <algorithm>
#include <set>

#include "libfrag/base/text.h"

namespace frag {
namespace {

MaskValues values_of_all_classes(const LabelRule& rule) {
  MaskValues all;
  for (const auto& [name, values] : rule.values) all.add(values);
  return all;
}

MaskAreas areas_of_page(MaskPage& mask) {
  MaskAreas areas;
  mask.read([&areas](std::span<const MaskColour> row) { areas.add(row); });
  return areas;
}

// In a numbered mask, only a few objects are hidden in part, or have stray pixels.
bool repeats_values(const ObjectMap& objects, const ObjectMap& pieces) {
  constexpr std::int64_t kLeastPiece = 10;
  const auto count = std::ranges::count_if(
      pieces.objects(), [](const MapObject& one) { return one.area >= kLeastPiece; });
  return count > 0 && count >= 2 * std::ssize(objects.objects());
}

// Most values lie in specks, as those of soft edges or of a photograph do.
bool is_speckled(const ObjectMap& objects, const ObjectMap& pieces) {
  std::vector<std::int64_t> spare(objects.objects().size());  // pixels beyond two for each run
  for (const ObjectRun& run : objects.runs()) spare[run.object] += run.end - run.begin - 2;
  return pieces.objects().size() >= 3 * spare.size() &&
         2 * std::ranges::count_if(spare, [](std::int64_t one) { return one < 0; }) >
             std::ssize(spare);
}

// All values as one; the commonest must have a fifth of their pixels.
ObjectMap without_soft_edges(const ObjectMap& objects) {
  std::int64_t all = 0, most = 0;
  for (const MapObject& one : objects.objects())
    std::tie(all, most) = std::pair(all + one.area, std::max(most, one.area));
  if (5 * most < all)
    throw Error(
        Errc::bad_input,
        "its values lie in specks, as in a photograph; give a mask with a number for each object");
  std::vector<ObjectRun> runs = objects.runs();
  for (ObjectRun& run : runs) run.object = 1;
  return {objects.width(), objects.height(), std::move(runs), ObjectMap::Numbers::of_keys};
}

// By object: its pieces of more than three pixels, and the sum of their lengths.
struct Pieces {
  std::int64_t count = 0, length = 0;
};
std::vector<Pieces> pieces_by_object(const ObjectMap& objects, const ObjectMap& pieces) {
  std::vector<Pieces> all(objects.objects().size());
  std::vector<bool> is_counted(pieces.objects().size());
  for (const ObjectRun& run : pieces.runs()) {
    const MapObject& piece = pieces.objects()[run.object];
    if (piece.area <= 3 || is_counted[run.object]) continue;
    is_counted[run.object] = true;
    objects.for_each_run({run.begin, run.y, 1, 1}, [&](const ObjectRun& whole) {
      ++all[whole.object].count;
      all[whole.object].length += std::max(piece.box.width, piece.box.height);
    });
  }
  return all;
}

// The pieces of an object that is hidden in part lie close together. Those of a value that was used
// again do not.
std::size_t count_scattered(const ObjectMap& objects, const std::vector<Pieces>& pieces) {
  constexpr std::int64_t kMostPieces = 8;
  std::size_t count = 0;
  for (std::size_t i = 0; i < pieces.size(); ++i) {
    const Box& box = objects.objects()[i].box;
    const bool lie_apart =
        pieces[i].count > 1 && std::max(box.width, box.height) > 2 * pieces[i].length;
    count += lie_apart || pieces[i].count > kMostPieces ? 1U : 0U;
  }
  return count;
}

// Its numbers reach the end of their type, and then begin again, stay there or turn negative.
bool has_overflowed(const ObjectMap& objects, std::size_t scattered, bool has_negative) {
  const std::size_t count = objects.objects().size();
  const std::size_t last = count == 0 ? 0 : objects.objects().back().number;
  if (2 * count < last) return false;
  return last == INT8_MAX || last == INT16_MAX
             ? has_negative
             : (last == UINT8_MAX || last == UINT16_MAX) && scattered > 0;
}

}  // namespace

bool palette_means_greys(MaskPage& mask, const MaskValues& named) {
  const std::span<const MaskColour> palette = mask.palette();
  if (palette.empty() || std::set(palette.begin(), palette.end()).size() >= 256) return false;
  const MaskAreas used = areas_of_page(mask);
  const auto finds = [&](MaskColour value) { return value != 0 && named.contains(value) ? 1 : 0; };
  int lead = 0;  // of greys over indices, in classes found
  bool all_grey = true, all_same = true;
  for (std::uint32_t index = 0; index < palette.size(); ++index) {
    if (!used.pixels.contains(mask_value(index))) continue;
    lead += finds(palette[index]) - finds(mask_value(index));
    all_grey = all_grey && !is_mask_colour(palette[index]);
    all_same = all_same && palette[index] == mask_value(index);
  }
  return !all_same && (lead > 0 || (lead == 0 && all_grey && palette.size() < 256));
}

MaskFile::MaskFile(const std::filesystem::path& path, const MaskedPage& source,
                   const LabelRule& rule)
    : name_((path.has_filename() ? path : path.parent_path()).filename().string()),
      rule_(rule),
      named_(values_of_all_classes(rule)),
      page_(open(path, source)) {
  for (const auto& [name, values] : rule.values) classes_.push_back(name);
  // No layer of black paint has that number.
  if (named_.contains(mask_value(4)) && !named_.contains(kTransparent) &&
      !named_.contains(mask_value(5)))
    page_.expect_fourth_channel();
  if (rule.rest.empty()) return;
  rest_ = static_cast<std::uint8_t>(std::ranges::find(classes_, rule.rest) - classes_.begin());
  if (rest_ == classes_.size()) classes_.push_back(rule.rest);
}

MaskPage MaskFile::open(const std::filesystem::path& path, const MaskedPage& source) const {
  try {
    return {path, source, !named_.names_colours()};
  } catch (const Error& error) {
    refuse(error);
  }
}

void MaskFile::refuse(const Error& error) const {
  if (error.code() != Errc::bad_input) throw Error(error.code(), error.what());
  throw Error(Errc::bad_input, "its mask " + name_ + ": " + error.what());
}

LabelMap MaskFile::read(const CellGrid& grid, LabelImage* pixels) {
  try {
    if (palette_means_greys(page_, named_)) {
      notes_.emplace_back("the values are taken for the greys of its mask's palette, not indices");
      page_.use_colours();
    }
    if (page_.is_misread()) {
      notes_.emplace_back(
          "its mask is read wrongly (inverted, shifted or filled with black), because an earlier "
          "release began this dataset; cut or train again into a new folder");
    } else if (page_.info().unlike_imagej != nullptr && !page_.is_turned() &&
               page_.info().channels == 1) {
      notes_.push_back(std::string("in its mask, ") + page_.info().unlike_imagej);
    }
    LabelMap map = read_classes(grid, pixels);
    if (map.classes() > 0) return map;
    throw Error(Errc::bad_input,
                "no area has the value of a class, so none of the fragments has one; it has " +
                    areas().text());
  } catch (const BlankMask&) {
    throw;
  } catch (const Error& error) {
    refuse(error);
  }
}

// What cannot be read is never the rest.
std::uint8_t MaskFile::class_of(MaskColour value) const {
  std::uint8_t number = 0;
  for (const auto& [name, values] : rule_.values) {
    if (values.contains(value)) return number;
    ++number;
  }
  return value > kTransparent && value < kLargeMaskValue ? LabelMap::kNone : rest_;
}

// Programs show it as black or as white. It is the one that names a class and is not painted.
std::uint8_t MaskFile::class_of_transparent() {
  if (!page_.may_be_transparent() || named_.contains(kTransparent) || rest_ != LabelMap::kNone)
    return class_of(kTransparent);
  const MaskAreas painted = areas();
  std::vector<MaskColour> unused{mask_value(0), mask_value(UINT8_MAX)};
  std::erase_if(unused, [&](MaskColour value) {
    return !named_.contains(value) || painted.pixels.contains(value);
  });
  if (unused.size() != 1 || !painted.pixels.contains(kTransparent)) return LabelMap::kNone;
  const std::uint8_t number = class_of(unused.front());
  notes_.push_back("the transparent part of its mask is taken for " +
                   mask_value_text(unused.front()) + ", which is " + in_quotes(classes_[number]) +
                   "; to choose its class, give that the value transparent");
  named_.add(kTransparent);
  return number;
}

LabelMap MaskFile::read_classes(const CellGrid& grid, LabelImage* pixels) {
  const std::uint8_t of_transparent = class_of_transparent();
  LabelMapBuilder builder(grid, classes_.size(), pixels);
  std::vector<std::uint8_t> numbers(static_cast<std::size_t>(width()));
  bool is_blank = rule_.blank.has_value(), has_others = false;
  // Strokes leave most pixels at 0 on purpose.
  const bool are_strokes = ("/" + rule_.mask).find("/strokes/") != std::string::npos;
  page_.read([&](std::span<const MaskColour> row) {
    for_each_mask_run(row, [&](MaskColour value, std::size_t first, std::size_t end) {
      const std::uint8_t number = value == kTransparent ? of_transparent : class_of(value);
      std::fill_n(numbers.data() + first, end - first, number);
      has_others |= number == LabelMap::kNone && !(are_strokes && value == mask_value(0));
      is_blank = is_blank && rule_.blank && rule_.blank->contains(value);
    });
    builder.add_row(numbers);
  });
  if (is_blank) throw BlankMask();
  if (has_others && rest_ != LabelMap::kNone) {
    notes_.emplace_back("its mask has negative, fractional or huge values, which have no class");
  } else if (has_others) {
    notes_.push_back("its mask has values without a class: " + areas().text(named_));
  }
  if (page_.overlap() > 0)
    notes_.emplace_back("channels of its mask overlap; the one that covers less lies on top");
  return builder.finish();
}

ObjectMap MaskFile::read_objects(const CellGrid& grid) {
  if (page_.channels().size() > 1 && named_classes(rule_).size() <= 2 && page_.overlap() > 0) {
    refuse(Error(Errc::bad_input,
                 "its " + std::to_string(page_.channels().size()) +
                     " pages or channels overlap, as cells and their nuclei do; save each kind of "
                     "object as a mask of its own"));
  }
  const bool is_folder = page_.number_files();
  std::vector<bool> has_objects(kUnlabelled + 1);
  for (std::size_t c = 0; c < classes_.size(); ++c) has_objects[c] = !is_ground(rule_, classes_[c]);
  std::vector<ObjectRun> runs;
  bool are_numbers = true, has_negative = false;
  std::int32_t y = 0;
  page_.read([&](std::span<const MaskColour> row) {
    for_each_mask_run(row, [&](MaskColour value, std::size_t first, std::size_t end) {
      has_negative = has_negative || value == kNegativeValue;
      if (!has_objects[class_of(is_folder && value != 0 ? mask_value(UINT8_MAX) : value)]) return;
      const std::uint32_t number = number_in_mask(value).value_or(0);
      are_numbers = are_numbers && number > 0;
      runs.push_back({y, static_cast<std::int32_t>(first), static_cast<std::int32_t>(end),
                      number > 0 ? number : value | kLargeMaskValue});
    });
    ++y;
  });
  ObjectMap objects(width(), height(), std::move(runs),
                    are_numbers ? ObjectMap::Numbers::of_keys : ObjectMap::Numbers::by_rows);
  ObjectMap pieces = objects.pieces();
  const std::size_t scattered = count_scattered(objects, pieces_by_object(objects, pieces));
  // A program has few colours, but numbers enough, so that a stray piece of a number is a slip.
  const std::size_t least_scattered =
      are_numbers ? std::max(3UZ, objects.objects().size() / 10) : 1;
  if (is_speckled(objects, pieces)) {
    try {
      objects = without_soft_edges(objects).pieces();
    } catch (const Error& error) {
      refuse(error);
    }
    notes_.emplace_back(
        "its mask has soft edges, so each connected piece of all that is not background is an "
        "object, and two that touch count as one");
  } else if (are_numbers && has_overflowed(objects, scattered, has_negative)) {
    refuse(Error(Errc::bad_input, "its numbers overflow after " +
                                      format_count(objects.objects().back().number) +
                                      ", which loses objects; save it again with 32 bits"));
  } else if (repeats_values(objects, pieces) || scattered >= least_scattered) {
    notes_.emplace_back(
        "its mask has the same value in many places, so each connected piece is an object, and two "
        "of one value that touch count as one");
    objects = std::move(pieces);
  }
  return objects.sampled(grid.raster_columns(), grid.raster_rows());
}

MaskAreas MaskFile::areas() {
  return areas_of_page(page_);
}

}  // namespace frag
