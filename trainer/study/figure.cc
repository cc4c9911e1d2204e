// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/figure.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <ranges>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/part.h"
#include "libfrag/image/resize.h"
#include "trainer/prediction/output/class_map.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

namespace {

constexpr std::int64_t kFigureWidth = 2100, kGutter = 18, kTextRow = 58;
constexpr double kFigureLetters = 2.3;  // 8 points in print
constexpr Colour kBlack{0, 0, 0}, kWhite{255, 255, 255};

const StudyImage* typical_image(const Study& study, std::size_t c) {
  const StudyImage* nearest = nullptr;
  std::pair least(true, HUGE_VAL);  // an unfamiliar image is the last resort
  for (const Specimen& specimen : study.conditions[c].specimens) {
    for (const StudyImage& image : specimen.members) {
      std::pair own(image.unfamiliar > 1, 0.0);
      for (std::size_t m = 0; m < study.measures.size(); ++m) {
        if (study.measures[m].key == study.leading_measure().key)
          own.second += std::abs(image.values[m] - study.measures[m].means[c].value);
      }
      if (std::isnan(own.second)) own.second = std::numeric_limits<double>::max();
      if (image.left_out.empty() && own < least) std::tie(least, nearest) = std::pair(own, &image);
    }
  }
  return nearest;
}

// Those that are reported. If these are all, the matrix needs none, because the outlines of the
// others show it. That is the largest of the continuous classes, which have no number of regions.
std::set<std::size_t> outlined_classes(const Study& study) {
  std::set<std::size_t> all;
  for (const StudyMeasure& one : study.measures) {
    if (one.is_reported) all.insert(one.number);
  }
  std::vector<double> areas(study.model().classes.size());
  for (const Condition& condition : study.conditions) {
    for (const Specimen& one : condition.specimens)
      std::ranges::transform(areas, one.areas, areas.begin(), std::plus());
  }
  if (study.model().separated) {
    std::erase_if(all, [&](std::size_t c) { return !study.has_regions_of(c); });
    for (std::size_t c = 0; all.empty() && c < areas.size(); ++c) {
      if (study.has_regions_of(c)) all.insert(c);
    }
  } else if (all.size() == areas.size() && all.size() > 1) {
    all.erase(std::ranges::max(all, {}, [&](std::size_t c) {
      const auto counts_it = [c](const StudyMeasure& one) {
        return one.number == c && one.size == kNumberMeasure;
      };
      return std::pair(std::ranges::none_of(study.measures, counts_it), areas[c]);
    }));
  }
  return all;
}

class FigureDrawing {
 public:
  explicit FigureDrawing(const Study& study) : study_(study) {
    std::vector<double> shapes;
    for (std::size_t c = 0; c < study.conditions.size(); ++c) {
      const StudyImage* image = typical_image(study, c);
      if (image == nullptr) continue;
      panels_.push_back({image, true});
      shapes.push_back(static_cast<double>(image->height) / static_cast<double>(image->width));
    }
    find_channel();
    const std::int64_t count = std::ssize(panels_),
                       levels = std::ssize(study.factors.back().levels);
    const bool is_grid = study.factors.size() > 1 && levels > 1 && levels <= 6 &&
                         count == levels * std::ssize(study.factors[0].levels) &&
                         count <= levels * (levels + 1);
    columns_ = is_grid ? levels : count <= 4 ? count : std::llround(std::ceil(std::sqrt(count)));
    if (columns_ == count) {  // there is room for the plain images too
      const std::vector<Panel> outlined = panels_;
      for (Panel& one : panels_) one.has_outlines = false;
      panels_.insert(panels_.end(), outlined.begin(), outlined.end());
      columns_ = std::max<std::int64_t>(2, count);
    }
    std::ranges::sort(shapes);
    width_ = (kFigureWidth - kGutter) / columns_ - kGutter;
    height_ =
        std::llround(static_cast<double>(width_) * std::clamp(shapes[shapes.size() / 2], 0.6, 1.0));
  }

  StudyFigure draw() && {
    const std::int64_t rows = (std::ssize(panels_) + columns_ - 1) / columns_,
                       step = kTextRow + height_ + kGutter;
    Canvas canvas(kFigureWidth, rows * step + kTextRow * std::ssize(outlined_) + kGutter, kWhite);
    std::vector<std::string> parts, sources;
    for (std::int64_t i = 0; i < std::ssize(panels_); ++i) {
      const Panel& panel = panels_.begin()[i];
      const std::string letter = letter_of_panel(static_cast<std::size_t>(i));
      const std::string name = study_.conditions.size() > 1 ? panel.image->condition : "";
      const std::int64_t x = kGutter + i % columns_ * (width_ + kGutter),
                         y = i / columns_ * step + kTextRow;
      for (const std::int64_t bold : {0, 1, 2})
        canvas.text(x + bold, y - 12, letter, kBlack, 1.2 * kFigureLetters);
      const double fitting =
          static_cast<double>(width_ - 50) / static_cast<double>(1 + Canvas::text_width(name));
      canvas.text(x + 48, y - 12, name, kBlack, std::clamp(0.95 * fitting, 0.5, kFigureLetters));
      canvas.paste(picture_of(panel), x, y, width_, height_);
      if (!name.empty())
        parts.push_back("(" + letter + ") " + name +
                        (panel.has_outlines ? "" : " without outlines"));
      if (panel.has_outlines) sources.push_back(letter + " is " + panel.image->name);
    }
    const std::int64_t bottom = draw_legend(canvas, rows * step);
    return {part_of(canvas.image(), {0, 0, kFigureWidth, bottom}), caption(parts),
            "The panel " + listed_in_words(sources) + "."};
  }

 private:
  struct Panel {
    const StudyImage* image;
    bool has_outlines;
  };

  bool has_one_name() const {
    return study_.model().separated && study_.class_name_if_needed(study_.measures.back()).empty();
  }
  std::string name_of_class(std::size_t c) const {
    return has_one_name() ? study_.names.objects() : study_.model().classes[c];
  }

  // The one of the leading measure, if all panels have a picture of it.
  void find_channel() {
    const auto& asked = study_.leading_measure().question;
    if (!asked) return;
    channel_ = channel_of_column(asked->title);
    for (const Panel& one : panels_) {
      std::optional own = study_.results[one.image->result].channel_of(*one.image, channel_);
      if (!own) return of_channel_.clear();
      of_channel_.emplace(one.image, std::move(*own));
    }
  }

  // In grey, with the same range in all panels.
  Image picture_of_channel(const StudyImage& image) const {
    double black = HUGE_VAL, white = -HUGE_VAL;
    for (const ChannelPicture& one : of_channel_ | std::views::values) {
      black = std::min(black, one.lowest);
      white = std::max(white, one.bright);
    }
    return of_channel_.at(&image).shown(black, white);
  }

  std::string caption(const std::vector<std::string>& parts) const {
    const bool has_choice = std::ranges::any_of(study_.conditions, [](const Condition& one) {
      return one.unfamiliar > 0 && one.unfamiliar < one.images;
    });
    std::vector<std::string> names;
    names.reserve(outlined_.size());
    for (const std::size_t c : outlined_) names.push_back(name_of_class(c));
    std::vector<std::string> titles;
    titles.reserve(study_.factors.size());
    for (const Factor& one : study_.factors) titles.push_back(one.title);
    return (study_.conditions.size() == 1 ? "The panels show the"
            : titles.size() == 1
                ? "For each condition, the figure shows the"
                : "The panels differ in " + listed_in_words(titles) + ". Each shows the") +
           " image whose " + study_.leading_measure().words + " was nearest to the mean" +
           (has_choice ? ", preferring those that resembled the training images" : "") +
           (is_cropped_ ? ", cropped to its centre" : "") +
           (of_channel_.empty()
                ? ""
                : ". The grey values are the " + study_.names.quantity("mean_" + channel_) +
                      ", with one display range for all panels") +
           (!study_.model().separated ? ". The outlines show what was classified as "
            : has_one_name()          ? ". The outlines show the "
                                      : ". The outlines show the objects of the class ") +
           listed_in_words(names) + "." + (parts.empty() ? "" : " " + join(parts, "; ") + ".");
  }

  // The image covers its panel.
  Image picture_of(const Panel& panel) {
    const StudyImage& image = *panel.image;
    const std::int64_t width = std::max(width_, height_ * image.width / image.height);
    const std::int64_t height = std::max(height_, width_ * image.height / image.width);
    const Box box{(width - width_) / 2, (height - height_) / 2, width_, height_};
    is_cropped_ = is_cropped_ || box.x + box.y > 2;
    const MeasuredResult& result = study_.results[image.result];
    const Image whole = of_channel_.empty() ? result.picture_of(image) : picture_of_channel(image);
    Image seen = to_rgb(part_of(resize_area(whole, width, height), box));
    if (panel.has_outlines && result.separated) {
      const ObjectMap objects = result.objects_of(image).resized(width, height);
      const auto code_of = [&](std::size_t i) {
        const std::uint8_t own = objects.objects()[i].class_number;
        return outlined_.contains(own) ? own : kUnlabelled;
      };
      seen = with_outlines(seen, objects.outlines_in(box, code_of, 2), result.colours);
    } else if (panel.has_outlines) {
      draw_outlines(seen, part_of(result.map_of(image).resized(width, height), box));
    }
    Canvas canvas(width_, height_, kWhite);
    canvas.paste(seen, 0, 0, width_, height_);
    if (const double size = image.place.micrometres_per_pixel; size > 0) {
      const ScaleBar bar(
          width_, size * static_cast<double>(image.width * width_) / static_cast<double>(width));
      const std::int64_t of_text = Canvas::text_width(bar.text, 2),
                         wide = std::max(bar.pixels, of_text) + 20;
      const std::int64_t left = width_ - wide - 12, top = height_ - 70;
      canvas.rectangle(left, top, wide, 58, kWhite);
      canvas.text(left + (wide - of_text) / 2, top + 31, bar.text, kBlack, 2);
      canvas.rectangle(left + (wide - bar.pixels) / 2, top + 42, bar.pixels, 8, kBlack);
    }
    return canvas.image().clone();
  }

  // Three pixels wide, inside each region.
  void draw_outlines(Image& seen, const Image& map) const {
    for (std::int64_t y = 0; y < height_; ++y) {
      for (std::int64_t x = 0; x < width_; ++x) {
        const std::uint8_t own = map.row(y)[x];
        const auto differs = [&](std::int64_t right, std::int64_t down) {
          return own !=
                 map.row(std::clamp<std::int64_t>(
                     y + down, 0, height_ - 1))[std::clamp<std::int64_t>(x + right, 0, width_ - 1)];
        };
        const auto is_near = [&](std::int64_t by) {
          return differs(by, 0) || differs(-by, 0) || differs(0, by) || differs(0, -by);
        };
        if (!outlined_.contains(own) || !(is_near(1) || is_near(2) || is_near(3))) continue;
        const Colour colour = study_.model().colours[own];
        std::ranges::copy(std::array{colour.red, colour.green, colour.blue}, seen.row(y) + 3 * x);
      }
    }
  }

  // Returns where it ends.
  std::int64_t draw_legend(Canvas& canvas, std::int64_t top) const {
    constexpr std::int64_t kSample = 56;
    std::int64_t x = kGutter, y = top + kTextRow - kGutter;
    for (const std::size_t c : outlined_) {
      const std::string name = name_of_class(c);
      const std::int64_t width = kSample + 3 * kGutter + Canvas::text_width(name, kFigureLetters);
      if (x > kGutter && x + width > kFigureWidth)
        std::tie(x, y) = std::pair(kGutter, y + kTextRow);
      canvas.rectangle(x, y - 15, kSample, 8, study_.model().colours[c]);
      canvas.text(x + kSample + kGutter, y, name, kBlack, kFigureLetters);
      x += width;
    }
    return y + kGutter;
  }

  const Study& study_;
  const std::set<std::size_t> outlined_ = outlined_classes(study_);
  std::vector<Panel> panels_;
  std::string channel_;
  std::map<const StudyImage*, ChannelPicture> of_channel_;  // empty: as the model saw them
  std::int64_t columns_ = 1, width_ = 0, height_ = 0;       // the last two of a panel
  bool is_cropped_ = false;
};

}  // namespace

StudyFigure figure_of_study(const Study& study) {
  return study.has_maps() ? FigureDrawing(study).draw() : StudyFigure();
}

}  // namespace frag::trainer::studies
