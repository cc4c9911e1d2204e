// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/mask_survey.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/ingest/survey/mask_shades.h"
#include "libfrag/ingest/survey/stated_classes.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/masks/mask_census.h"

namespace frag {
namespace {

constexpr std::size_t kShapedMasks = 64, kMostSurveyedValues = 32, kUsualValues = 10,
                      kLeastObjects = 5;
constexpr double kShareOfBlank = 0.9;  // beyond it, a value may stand for "no label"
// A value with less of both, in all masks together, is a slip of the brush and gets no class.
constexpr std::uint64_t kLeastPixels = 10;
constexpr double kShareOfSlips = 1e-5;
constexpr MaskColour kWhiteValue = mask_value(UINT8_MAX);

// 0 if only a converter can tell.
std::uint32_t pages_of_image(const std::filesystem::path& image) {
  static const std::set<std::string> kOfOnePage{".png", ".jpg", ".jpeg", ".bmp"};
  try {
    return kOfOnePage.contains(lower_extension(image.string()))
               ? 1
               : ImageFile::from_path(image).pages();
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    return 0;
  }
}

MaskCensus census_of_masks(const std::filesystem::path& folder, const std::string& pattern,
                           const std::vector<LabelledPair>& pairs,
                           bool has_fourth_channel = false) {
  MaskCensus census;
  census.has_fourth_channel = has_fourth_channel;
  const std::size_t step = (pairs.size() - 1) / kShapedMasks + 1;
  Progress progress("masks", pairs.size(), "files");
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    throw_if_stopped();
    census.add(folder / pairs[i].label,
               {.pages = pages_of_image(folder / pairs[i].image),
                .class_masks = class_masks_of(folder, pattern, pairs[i].image)},
               i % step == 0);
    progress.add(1);
  }
  if (patterns_in(pattern).size() > 1) {
    census.channels = classes_in_patterns(pattern);
    return census;
  }
  // A mask with only that channel looks like black paint.
  if (census.channels.size() == 4 && !has_fourth_channel)
    return census_of_masks(folder, pattern, pairs, true);
  return census;
}

std::vector<MaskColour> nameable_values(const MaskAreas& areas) {
  std::vector<MaskColour> values;
  for (const auto& [value, pixels] : areas.pixels) {
    if ((value <= kTransparent || value >= kLargeMaskValue) &&
        (pixels >= kLeastPixels || areas.share(value) > kShareOfSlips))
      values.push_back(value);
  }
  return values;
}

std::string name_for_value(MaskColour value) {
  const std::string text = mask_value_text(value);
  if (value == kTransparent) return "unpainted";
  return text.starts_with('#') ? text.substr(1) : "class" + text;
}

std::string values_option(const std::vector<MaskColour>& values,
                          std::optional<MaskColour> without = {}) {
  std::vector<std::string> parts;
  for (const MaskColour value : values) {
    if (value != without) parts.push_back(name_for_value(value) + "=" + mask_value_text(value));
  }
  return join(parts, ",");
}

class MaskSurveyor {
 public:
  MaskSurveyor(const std::filesystem::path& folder, const LabelSource& masks,
               const LabelScope& scope)
      : pattern_(masks.labels),
        scope_(scope),
        census_(census_of_masks(
            folder, pattern_,
            evenly_chosen(masks.pairs, scope.states("values") ? kShapedMasks : scope.most_masks))),
        values_(nameable_values(census_.areas)),
        stated_(stated_classes(folder / masks.pairs.front().label)),
        have_("the masks have the values " + census_.areas.text()),
        has_rest_(scope.states("rest")) {}

  FolderSurvey run() {
    if (!scope_.states("values")) {
      propose_values();
    } else if (has_unequal_palettes()) {
      found_.notes.emplace_back(
          "an index has different colours in the palettes of the masks; a number in <values> means "
          "the index, and a colour such as #ff0000 the colour"_spelled);
    }
    if (!scope_.states("blank")) look_for_blanks();
    return std::move(found_);
  }

 private:
  void propose(const Proposal& reading) {
    found_.proposals.push_back({"values", reading.value,
                                have_ +
                                    (reading.evidence.empty() ? "" : ", and " + reading.evidence) +
                                    "; name the classes this way"});
    for (const auto& [key, value] : reading.more)
      found_.proposals.push_back({key, value, "all other values are one class"});
  }

  void ask(const std::string& question, std::vector<Proposal> readings) {
    found_.problem = have_ + question;
    found_.readings = std::move(readings);
  }

  Proposal with_rest(const std::string& values, const std::string& evidence,
                     const char* rest) const {
    Proposal reading{"values", values, evidence};
    if (!has_rest_) reading.more.emplace_back("rest", rest);
    return reading;
  }

  // A stated rest takes the commonest value.
  Proposal each_value(const std::vector<MaskColour>& values, const MaskAreas& areas,
                      const std::string& evidence) const {
    return {"values",
            values_option(values, has_rest_ ? std::optional(areas.commonest()) : std::nullopt),
            evidence};
  }

  Proposal as_objects() const {
    constexpr double kLeastGround = 0.3;  // grains fill their images, and have no ground
    const MaskColour commonest = census_.areas.commonest();
    const bool has_none = census_.areas.share(commonest) < kLeastGround;
    const MaskColour ground = census_.areas.pixels.contains(0) || has_none ? 0 : commonest;
    const std::string values = "background=" + mask_value_text(ground);
    const std::string evidence = "they are numbered objects, which are one class";
    if (has_rest_ || ground != 0 || std::ranges::any_of(values_, is_mask_colour))
      return with_rest(values, evidence, "object");
    return {"values", values + ",object=1-", evidence};
  }

  void propose_values() {
    if (values_.empty()) {
      found_.problem = census_.areas.all == 0
                           ? "none of the masks " + pattern_ + " can be read: " + census_.problem
                           : have_ + "; save them with one whole number per class";
    } else if (!census_.channels.empty()) {
      propose_channels();
    } else if (are_stated()) {
      propose_stated();
    } else if (scope_.wants_objects()) {
      propose(as_objects());
    } else if (has_unequal_palettes() && census_.colours.pixels.size() <= kUsualValues) {
      propose_colours();
    } else if (separate_touching_objects()) {
      ask(", but all except one occur only where objects touch, so they may merely separate these",
          {as_objects(), each_value(values_, census_.areas, "each value is a class")});
    } else if (!propose_objects() && !propose_shades()) {
      values_.size() > kUsualValues ? ask_about_many() : propose_few();
    }
  }

  static bool suits_values(const std::string& name) {
    return class_name_problem(name).empty() && name.find_first_of(",=") == std::string::npos;
  }

  bool are_stated() const {
    const auto is_number = [](MaskColour value) { return number_in_mask(value).has_value(); };
    return std::ranges::all_of(values_, is_number) &&
           std::ranges::any_of(values_, [this](MaskColour value) {
             return value != 0 && stated_.contains(number_in_mask(value).value_or(0));
           });
  }

  void propose_stated() {
    std::vector<std::string> parts;
    std::string evidence = "dataset.json names them";
    for (const MaskColour value : values_) {
      const auto found = stated_.find(number_in_mask(value).value_or(0));
      const bool is_named = found != stated_.end() && suits_values(found->second);
      if (is_named && found->second == kIgnoredLabel) {
        evidence += "; " + mask_value_text(value) + " is no label";
      } else {
        parts.push_back((is_named ? found->second : name_for_value(value)) + "=" +
                        mask_value_text(value));
      }
    }
    propose({"values", join(parts, ","), evidence});
  }

  // As in colouring a map: an object gets the first value that none of its neighbours has. So the
  // later values are rarer, touch another one and the ground, and have objects of the usual size.
  bool separate_touching_objects() const {
    constexpr double kNearlyAll = 0.9;  // some objects are enclosed, or have lost their neighbour
    constexpr double kMostOfSizes = 3;  // times; spots on an object are smaller still
    std::vector<MaskCensus::Regions> paints;
    for (const auto& [value, regions] : census_.shapes.regions) paints.push_back(regions);
    std::ranges::sort(paints, std::greater(), &MaskCensus::Regions::count);
    const auto share = [](std::uint64_t part, const MaskCensus::Regions& all) {
      return static_cast<double>(part) / static_cast<double>(all.count);
    };
    if (paints.size() < 2 || paints.size() > kUsualValues || paints[0].count < 2 * kLeastObjects ||
        share(paints[0].at_paint, paints[0]) >= kNearlyAll)
      return false;
    const double size = share(paints[0].pixels, paints[0]);
    MaskCensus::Regions later;
    for (const MaskCensus::Regions& one : std::span(paints).subspan(1)) {
      later = {later.count + one.count, later.pixels + one.pixels, later.at_paint + one.at_paint,
               later.at_ground + one.at_ground};
    }
    return share(later.at_paint, later) >= kNearlyAll &&
           share(later.at_ground, later) >= kNearlyAll &&
           kMostOfSizes * share(later.pixels, later) >= size &&
           share(later.pixels, later) <= kMostOfSizes * size;
  }

  void propose_channels() {
    std::vector<std::string> parts;
    std::set<std::string> taken;
    for (const MaskColour value : values_) {
      const std::size_t number = number_in_mask(value).value_or(0);
      std::string name =
          number > 0 && number <= census_.channels.size() ? census_.channels[number - 1] : "";
      if (!suits_values(name) || !taken.insert(name).second)
        name = number == 0 ? "background" : "channel" + std::to_string(number);
      if (number > 0 || !has_rest_) parts.push_back(name + "=" + mask_value_text(value));
    }
    const bool are_files = patterns_in(pattern_).size() > 1;
    have_ = std::string("the masks have a ") + (are_files ? "file" : "channel or page") +
            " for each class, counted from 1: " + census_.areas.text();
    if (census_.overlap <= 0.5 || are_files) return propose({"values", join(parts, ","), ""});
    ask("; but most pixels lie in several, as with probabilities or slices",
        {{"values", join(parts, ","), "the channel that covers less lies on top"}});
  }

  bool has_unequal_palettes() const {
    const auto same_index = [](const auto& a, const auto& b) { return a.first == b.first; };
    if (std::ranges::adjacent_find(census_.palette, same_index) != census_.palette.end())
      return true;
    // Other masks have the same colours without a palette.
    return std::ranges::any_of(census_.palette, [this](const auto& entry) {
      return is_mask_colour(entry.second) && census_.areas.pixels.contains(entry.second);
    });
  }

  // A palette with unused entries may be a mere table for display.
  void propose_colours() {
    const std::vector<MaskColour> colours = nameable_values(census_.colours);
    const Proposal by_colour = each_value(colours, census_.colours,
                                          "their palettes differ, so the colours are the classes");
    std::set<MaskColour> used;
    for (const auto& [index, colour] : census_.palette) used.insert(colour);
    have_ = "the masks have the colours " + census_.colours.text();
    if (std::ranges::none_of(colours, is_mask_colour)) return propose_few();
    if (!census_.has_spare_entries || used.size() < census_.palette.size())
      return propose(by_colour);
    ask(", and an index has different colours in their palettes",
        {by_colour, each_value(values_, census_.areas, "the indices are the classes")});
  }

  // Each object is one region. Layers and nested parts can be that too, but they touch each other,
  // and are the same in all masks.
  bool propose_objects() {
    const MaskCensus::Shapes& shapes = census_.shapes;
    std::set<std::size_t> counts;
    bool count_up = true;
    for (const MaskCensus::Page& page : census_.pages) {
      if (page.paints > 0) counts.insert(page.paints);
      count_up = count_up && page.counts_up;
    }
    const bool are_many = values_.size() > kUsualValues;
    if (counts.empty() || 5 * shapes.connected < 4 * shapes.paints ||
        (!are_many && (*counts.rbegin() < 3 || !count_up)))
      return false;
    // The levels of a photograph may each be one pixel.
    if (10 * shapes.borders > 9 * shapes.areas.all) return false;
    const bool touch = 2 * shapes.between_paints > shapes.borders;
    const bool are_alike = counts.size() == 1 && census_.pages.size() > 1;
    if (!are_many && touch && are_alike) return false;
    if (values_.size() > kMostSurveyedValues || has_rest_ ||
        (!are_alike && (are_many || (!touch && *counts.rbegin() >= kLeastObjects)))) {
      propose(as_objects());
    } else {
      ask(", each in one region, so they can be numbered objects or classes",
          {as_objects(), each_value(values_, census_.areas, "each value is a class")});
    }
    return true;
  }

  bool propose_shades() {
    if (const std::vector<MaskColour> paints = paints_over_image(census_); !paints.empty()) {
      constexpr double kLeastPaint = 0.05;
      double share = 0;
      for (const MaskColour paint : paints) share += census_.areas.share(paint);
      have_ = "the masks are painted over their images, and " + format_fixed(100 * share, 1) +
              " % is paint";
      const Proposal whole =
          with_rest(values_option(paints), "the unpainted rest is a class", "unpainted");
      const Proposal strokes{"values", values_option(paints),
                             "the unpainted rest is no label, as between strokes"};
      if (has_rest_ || paints.size() == 1 || (share >= kLeastPaint && !are_strokes())) {
        propose(whole);
      } else {
        are_strokes() ? propose(strokes) : ask("", {whole, strokes});
      }
      return true;
    }
    // A few small numbers in a file without loss are classes, however thin.
    const auto is_small = [](MaskColour value) {
      return value != 0 && number_in_mask(value).value_or(UINT8_MAX) <= kMostSurveyedValues;
    };
    if (values_.size() <= kUsualValues && std::ranges::any_of(values_, is_small) &&
        !lower_extension(pattern_).starts_with(".jp"))
      return false;
    std::vector<std::string> parts;
    for (const auto& [centre, range] : blurred_values(census_)) {
      if (!(has_rest_ || are_strokes()) ||
          !MaskValues::parse(range).value_or(MaskValues()).contains(census_.areas.commonest()))
        parts.push_back(name_for_value(centre) + "=" + range);
    }
    if (parts.empty()) return false;
    propose({"values", join(parts, ","), "soft edges or JPEG have blurred them"});
    return true;
  }

  void ask_about_many() {
    std::vector<Proposal> readings;
    if (census_.areas.share(census_.areas.commonest()) > 0.1) readings.push_back(as_objects());
    if (values_.size() <= kMostSurveyedValues)
      readings.push_back(each_value(values_, census_.areas, "each value is a class"));
    ask(", as numbered objects, soft edges or photographs have them; name the classes, as in "
        "<values matrix=0-127,pore=128-255>"_spelled,
        std::move(readings));
  }

  bool are_strokes() const {
    static const RE2 kWord("(?i)stroke|scribble");
    return RE2::PartialMatch(pattern_, kWord);
  }

  void propose_few() {
    const auto without = [&](MaskColour blank, const char* how) {
      return Proposal{"values", values_option(values_, blank),
                      mask_value_text(blank) + " is no label" + how};
    };
    const MaskColour largest = census_.areas.commonest();
    if (has_rest_ || (values_.size() < 3 && !are_strokes()))
      return propose(each_value(values_, census_.areas, ""));
    if (are_strokes()) return propose(without(largest, ""));
    // As in Pascal VOC: small numbers for the classes, and 255 for none.
    const bool counts_up =
        values_.back() == kWhiteValue &&
        std::all_of(values_.begin(), values_.end() - 1, [](MaskColour value) {
          return number_in_mask(value).value_or(UINT8_MAX) <= kMostSurveyedValues;
        });
    const bool one_has_three =
        std::ranges::any_of(census_.pages, [](const auto& page) { return page.values > 2; });
    if (counts_up && one_has_three) return propose(without(kWhiteValue, ""));
    if (!counts_up && census_.areas.share(largest) < kShareOfBlank)
      return propose(each_value(values_, census_.areas, ""));
    const MaskColour blank = counts_up ? kWhiteValue : largest;
    const std::string name = mask_value_text(blank);
    ask(", and " + name + " can be a class or no label",
        {without(blank, ", as between strokes"),
         each_value(values_, census_.areas, name + " is a class")});
    if (counts_up)
      found_.readings.push_back(
          {"values", "background=0,object=1-", "all values but 0 are one class"});
  }

  // People paint a few slices of a stack, but a specimen may also end before the stack does.
  void look_for_blanks() {
    const MaskColour ground = census_.areas.commonest();
    std::size_t blank = 0, slices = 0, blank_slices = 0;
    for (const MaskCensus::Page& page : census_.pages) {
      blank += page.only == ground ? 1 : 0;
      slices += page.is_slice ? 1 : 0;
      blank_slices += page.is_slice && page.only == ground ? 1 : 0;
    }
    if (blank == 0 || blank == census_.pages.size() || !MaskValues::parse(mask_value_text(ground)))
      return;
    const Proposal proposal{"blank", mask_value_text(ground),
                            format_count(blank) + " of " +
                                count_of(census_.pages.size(), slices > 0 ? "slice" : "mask") +
                                (blank == 1 ? " has" : " have") + " only the value " +
                                mask_value_text(ground)};
    if (3 * blank_slices > slices && 2 * slices > census_.pages.size()) {
      found_.proposals.push_back(proposal);
      found_.proposals.back().evidence +=
          ", so they count as unpainted; <blank none> learns from them"_spelled;
    } else {
      found_.notes.push_back(proposal.evidence + "; if they are unpainted, leave them out with " +
                             proposal.option());
    }
  }

  const std::string pattern_;
  const LabelScope& scope_;
  const MaskCensus census_;
  const std::vector<MaskColour> values_;
  const std::map<std::uint32_t, std::string> stated_;
  std::string have_;
  const bool has_rest_;
  FolderSurvey found_;
};

}  // namespace

FolderSurvey survey_masks(const std::filesystem::path& folder, const LabelSource& masks,
                          const LabelScope& scope) {
  return MaskSurveyor(folder, masks, scope).run();
}

}  // namespace frag
