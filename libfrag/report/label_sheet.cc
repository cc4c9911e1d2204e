// SPDX-License-Identifier: Apache-2.0
#include "libfrag/report/label_sheet.h"

#include <algorithm>
#include <numeric>
#include <optional>

#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/draw.h"
#include "libfrag/image/resize.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/report/panels.h"

namespace frag {
namespace {

constexpr std::size_t kSheetColumns = 4, kSheetImages = 12, kLegendRows = 16, kToldClasses = 24;
constexpr std::int64_t kSheetCell = 232, kSheetGap = 12, kSheetLine = 22;
constexpr Colour kSheetInk{40, 40, 40}, kUnlabelledGrey{200, 200, 200};

class SheetDrawer {
 public:
  explicit SheetDrawer(const DatasetFolder& folder) : folder_(folder), catalog_(folder.catalog()) {}

  LabelSheet run(const std::vector<std::uint32_t>& sources) {
    if (catalog_.has_masks()) {
      take_masks(sources);
    } else {
      take_classes(sources, catalog_.recipe().labels.within_sources());
    }
    std::vector<std::size_t> order(classes_.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, std::greater(), [this](std::size_t i) { return amounts_[i]; });
    std::vector<std::string> told;
    for (std::size_t i = 0; i < std::min(order.size(), kToldClasses); ++i)
      told.push_back(entry_of(order[i]));
    if (order.size() > kToldClasses)
      told.push_back(format_count(order.size() - kToldClasses) + " more");
    if (unlabelled_ > 0) told.push_back("unlabelled " + percent_of(unlabelled_));
    return {draw(order), join(told, ", ") + " of " + whole_};
  }

 private:
  struct Shown {
    Image picture;
    std::string caption;
    std::optional<Colour> frame{};
  };

  std::string percent_of(double amount) const {
    return format_fixed(100 * amount / std::reduce(amounts_.begin(), amounts_.end(), unlabelled_),
                        1) +
           " %";
  }
  std::string entry_of(std::size_t i) const {
    const std::string count = " (" + format_count(static_cast<std::uint64_t>(amounts_[i])) + ")";
    return one_line(classes_[i], 40) + " " + percent_of(amounts_[i]) +
           (catalog_.recipe().labels.within_sources() ? "" : count);
  }

  Image small_picture(std::uint32_t source) const {
    throw_if_stopped();
    const Image picture = to_rgb(to_8_bit(folder_.open_source(source).overview(kSheetCell)));
    const std::int64_t edge = std::max(picture.width(), picture.height());
    return resize_area(picture, std::max<std::int64_t>(1, picture.width() * kSheetCell / edge),
                       std::max<std::int64_t>(1, picture.height() * kSheetCell / edge));
  }

  std::string short_name_of(std::uint32_t source) const {
    const std::string_view name = catalog_.sources().name(source);
    return one_line(name.substr(name.rfind('/') + 1), 28);
  }

  void take_classes(const std::vector<std::uint32_t>& sources, bool by_fragment) {
    classes_ = catalog_.classes();
    amounts_.resize(classes_.size());
    for (std::size_t i = 0; i < classes_.size(); ++i) colours_.push_back(class_colour(i));
    const SourceTable& table = catalog_.sources();
    for (const std::uint32_t source : sources) {
      if (!by_fragment) ++amounts_[table.class_number(source)];
      for (const ClassRun& run : catalog_.runs(source))
        amounts_[run.class_number] += by_fragment ? static_cast<double>(run.count) : 0;
    }
    whole_ = (by_fragment ? "the fragments of " : "") + count_of(sources.size(), "image");
    const auto class_of = [&](std::uint32_t source) {
      return by_fragment ? "" : classes_[table.class_number(source)];
    };
    for (const std::uint32_t source : chosen_from_each(sources, kSheetImages, class_of)) {
      Shown& shown = shown_.emplace_back(Shown{small_picture(source), short_name_of(source)});
      if (by_fragment) continue;
      shown.caption = one_line(class_of(source) + ": " + shown.caption, 30);
      shown.frame = colours_[table.class_number(source)];
    }
  }

  void take_masks(const std::vector<std::uint32_t>& sources) {
    classes_ = catalog_.mask_classes();
    colours_ = mask_colours(catalog_);
    amounts_.resize(classes_.size());
    for (const std::uint32_t source : sources) {
      const std::vector<std::uint64_t> areas = catalog_.mask_areas(source);
      for (std::size_t i = 0; i < classes_.size(); ++i)
        amounts_[i] += static_cast<double>(areas[i]);
      unlabelled_ += static_cast<double>(areas.back());
    }
    whole_ = "the area of " + count_of(sources.size(), "image");
    for (const std::uint32_t source : evenly_chosen(sources, kSheetImages)) {
      Image picture = small_picture(source);
      const Image mask = folder_.read_mask(source).resized(picture.width(), picture.height());
      shown_.push_back({tinted(std::move(picture), mask, colours_), short_name_of(source)});
    }
  }

  Image draw(const std::vector<std::size_t>& order) const {
    std::vector<std::pair<std::string, Colour>> legend;
    for (std::size_t i = 0; i < std::min(order.size(), kLegendRows); ++i)
      legend.emplace_back(entry_of(order[i]), colours_[order[i]]);
    if (order.size() > kLegendRows)
      legend.emplace_back("and " + format_count(order.size() - kLegendRows) + " more", kPaper);
    if (unlabelled_ > 0)
      legend.emplace_back("unlabelled (no tint) " + percent_of(unlabelled_), kUnlabelledGrey);
    std::int64_t tallest = 1;
    for (const Shown& one : shown_) tallest = std::max(tallest, one.picture.height());
    const auto columns = static_cast<std::int64_t>(kSheetColumns);
    const std::int64_t across = kSheetCell + kSheetGap, down = tallest + kSheetLine + kSheetGap;
    const std::int64_t top = kSheetGap * 2 + kSheetLine * (1 + (std::ssize(legend) + 1) / 2);
    Canvas canvas(kSheetGap + columns * across,
                  top + down * ((std::ssize(shown_) + columns - 1) / columns), kPaper);
    canvas.text(kSheetGap, kSheetGap + kSheetLine * 2 / 3, "Shares of " + whole_, kSheetInk, 1.1);
    for (std::int64_t i = 0; const auto& [text, colour] : legend) {
      const std::int64_t x = kSheetGap + i % 2 * 2 * across,
                         y = kSheetGap + (1 + i / 2) * kSheetLine;
      canvas.rectangle(x, y + 3, kSheetGap + 2, kSheetGap + 2, colour);
      canvas.text(x + kSheetLine, y + kSheetLine * 2 / 3, text, kSheetInk);
      ++i;
    }
    for (std::int64_t i = 0; const auto& [picture, caption, frame] : shown_) {
      const std::int64_t x = kSheetGap + i % columns * across, y = top + i / columns * down;
      if (frame) canvas.rectangle(x - 3, y - 3, picture.width() + 6, picture.height() + 6, *frame);
      canvas.paste(picture, x, y, picture.width(), picture.height());
      canvas.text(x, y + picture.height() + kSheetLine - 4, caption, kSheetInk, 0.9);
      ++i;
    }
    return canvas.image().clone();
  }

  const DatasetFolder& folder_;
  const Catalog& catalog_;
  std::vector<std::string> classes_;
  std::vector<Colour> colours_;  // by class
  std::vector<double> amounts_;  // by class
  double unlabelled_ = 0;
  std::string whole_;  // of which they are shares
  std::vector<Shown> shown_;
};

}  // namespace

LabelSheet draw_label_sheet(const DatasetFolder& folder,
                            const std::vector<std::uint32_t>& sources) {
  return SheetDrawer(folder).run(sources);
}

}  // namespace frag
