// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/mask_survey.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/path_rule.h"
#include "libfrag/ingest/survey/glance.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/masks/mask_file.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMasksForPatterns = 32, kMasksOfFolder = 3, kMostPatterns = 512,
                      kMostSurveyedValues = 32, kUsualValues = 10;
constexpr double kShareOfBlank = 0.9;  // beyond it, a value may stand for "no label"

// Its labels would pass for masks, and a test against them would find no mistake.
constexpr const char* kOfPredict = R"(\.[^./]+\.(labels|map|evidence)\.(png|ome\.tif)$)";

bool is_called_mask(const std::string& path) {
  static const RE2 kWord(
      "(?i)(^|[^a-z])((mask|label|annotation|stroke|scribble|seg|segmentation)s?|gt|truth|"
      "groundtruth|segmentationclass)($|[^a-z])");
  return RE2::PartialMatch(path, kWord);
}

bool is_called_strokes(const std::string& path) {
  static const RE2 kWord("(?i)stroke|scribble");
  return RE2::PartialMatch(path, kWord);
}

// The patterns under which `mask` is that of `image`, the plainest first.
std::vector<std::string> patterns_between(const fs::path& image, const fs::path& mask) {
  std::string name = mask.filename().string();
  const std::string stem = image.stem().string();
  const std::size_t at = mask.stem().string().find(stem);
  if (at == std::string::npos) return {};
  name.replace(at, stem.size(), "{stem}");
  const std::string own = image.parent_path().string(), theirs = mask.parent_path().string();
  std::vector<fs::path> folders{theirs};
  if (theirs.ends_with("/" + own))
    folders.emplace_back(theirs.substr(0, theirs.size() - own.size()) + "{dir}");
  folders.push_back(
      own == theirs
          ? "{dir}"
          : "{dir}" / ("." / mask.parent_path()).lexically_relative("." / image.parent_path()));
  std::vector<std::string> patterns;
  patterns.reserve(folders.size());
  for (const fs::path& folder : folders) patterns.push_back((folder / name).string());
  return patterns;
}

std::string values_option(const MaskAreas& areas, std::optional<MaskColour> blank) {
  std::vector<std::string> parts;
  for (const auto& [value, pixels] : areas.pixels) {
    const std::string text = mask_value_text(value);
    if (value != blank)
      parts.push_back((text.starts_with('#') ? text.substr(1) : "class" + text) + "=" + text);
  }
  return join(parts, ",");
}

class MaskSurveyor {
 public:
  MaskSurveyor(const fs::path& folder, AskedRecipe asked, std::string pattern, bool has_values)
      : folder_(folder),
        asked_(std::move(asked)),
        pattern_(std::move(pattern)),
        has_values_(has_values) {
    const Recipe recipe = asked_.provisional();
    const FolderWalk walk = walk_folder(folder, {}, recipe.links == FolderLinks::all);
    add_files(images_among(folder, walk.files, recipe.exclude));
  }

  FolderSurvey run(MaskSearch search) {
    const bool is_stated = !pattern_.empty();
    if (!is_stated && !find_pattern(search)) return {};
    if (!found_.problem.empty()) return std::move(found_);
    pair_up();
    if (images_.empty() && is_stated) {  // the images themselves are named like masks
      images_ = std::exchange(masks_, {});
      pair_up();
    }
    if (images_.empty()) return {};
    if (!asked_.states("exclude")) propose_exclusion();
    if (!has_values_) propose_values();
    if (!asked_.states("split") && !asked_.states("expression")) propose_splits();
    return std::move(found_);
  }

 private:
  void add_files(std::vector<std::string> names) {
    static const RE2 kWritten(kOfPredict);
    for (std::string& name : names) {
      if (RE2::PartialMatch(name, kWritten)) {
        has_maps_ = true;
      } else {
        (is_called_mask(name) ? masks_ : images_).push_back(std::move(name));
      }
    }
  }

  // As in "../masks/a.png", if the user has named the folder of the images themselves.
  void add_masks_beside() {
    std::error_code unlisted;
    const fs::path own = fs::canonical(folder_);
    for (const fs::directory_entry& entry : fs::directory_iterator(own.parent_path(), unlisted)) {
      const std::string name = entry.path().filename().string();
      if (entry.path() == own || !entry.is_directory(unlisted) || !is_called_mask(name)) continue;
      for (const std::string& file : images_among(entry, walk_folder(entry).files, {}))
        add_files({(fs::path("..") / name / file).string()});
    }
    std::ranges::sort(masks_);
  }

  std::set<std::string> masks_under(const std::string& pattern) const {
    std::set<std::string> found;
    for (const std::string& image : images_) {
      std::string mask = sidecar_name(pattern, image);
      if (std::ranges::binary_search(masks_, mask)) found.insert(std::move(mask));
    }
    return found;
  }

  // The one that fits most images first; the plainest among equals.
  std::vector<std::pair<std::size_t, std::string>> ranked_patterns() const {
    std::vector<std::pair<std::size_t, std::string>> ranked;
    std::set<std::string> tried;
    const auto folder_of = [](const std::string& mask) {
      return fs::path(mask).parent_path().string();
    };
    for (const std::string& mask :
         chosen_from_each(masks_, kMasksForPatterns, folder_of, kMasksOfFolder)) {
      for (const std::string& image : images_) {
        for (const std::string& pattern : patterns_between(image, mask)) {
          if (is_mask_pattern(pattern) && tried.size() < kMostPatterns &&
              tried.insert(pattern).second)
            ranked.emplace_back(masks_under(pattern).size(), pattern);
        }
      }
    }
    std::ranges::stable_sort(ranked, std::greater(), [](const auto& one) { return one.first; });
    return ranked;
  }

  // Whether the folders of the images differ by more than their splits.
  bool has_class_folders() const {
    std::set<std::vector<std::string>> folders;
    for (const std::string& image : images_) {
      std::vector<std::string> parts = split_text(image, '/');
      parts.pop_back();
      std::erase_if(parts, [](const std::string& part) { return split_named(part).has_value(); });
      folders.insert(std::move(parts));
    }
    return folders.size() > 1;
  }

  bool find_pattern(MaskSearch search) {
    if (search == MaskSearch::without_classes && has_class_folders()) return false;
    if (masks_.empty()) add_masks_beside();
    const auto ranked = ranked_patterns();
    if (ranked.empty() || ranked.front().first == 0) return false;
    pattern_ = ranked.front().second;
    std::set<std::string> taken = masks_under(pattern_);
    if (search == MaskSearch::without_classes && !glance_at(folder_ / *taken.begin()).is_drawn)
      return false;
    const auto proposal = [&](std::size_t count, const std::string& pattern) {
      return Proposal{"labels", pattern,
                      format_count(count) + " of " + count_of(images_.size(), "image") +
                          (count == 1 ? " has" : " have") + " such a mask"};
    };
    found_.proposals.push_back(proposal(taken.size(), pattern_));
    for (const auto& [count, pattern] : ranked) {
      if (2 * count <= ranked.front().first) break;
      std::set<std::string> own = masks_under(pattern);
      const bool is_rival =
          std::ranges::none_of(own, [&](auto& mask) { return taken.contains(mask); });
      if (is_rival || pattern == pattern_)
        found_.readings.push_back({"labels", pattern, "the masks are those like " + *own.begin()});
      taken.merge(own);
    }
    if (found_.readings.size() > 1) found_.problem = "several sets of masks fit the images";
    return true;
  }

  // They would count as images.
  void propose_exclusion() {
    std::set<std::string> folders;
    for (const std::string& mask : masks_) {
      const std::string folder = fs::path(mask).parent_path().filename().string();
      if (!mask.starts_with("../") && is_called_mask(folder) &&
          ("/" + pattern_).find("/" + folder + "/") == std::string::npos)
        folders.insert("(^|/)" + literal_expression(folder) + "/");
    }
    if (has_maps_) folders.insert(kOfPredict);
    if (folders.empty()) return;
    found_.proposals.push_back({"exclude", join({folders.begin(), folders.end()}, "|"),
                                "these are other masks, or maps of fragtrain predict"});
  }

  // Keeps the images that have a mask.
  void pair_up() {
    std::set<std::string> masks;
    for (const std::string& image : images_) masks.insert(sidecar_name(pattern_, image));
    std::erase_if(images_, [&](const std::string& image) {
      return masks.contains(image) || !fs::is_regular_file(folder_ / sidecar_name(pattern_, image));
    });
  }

  // Also gives the most values that one mask has.
  MaskAreas read_areas(std::size_t& most_of_one) const {
    MaskAreas all;
    Progress progress("masks", images_.size(), "files");
    for (const std::string& image : images_) {
      throw_if_stopped();
      try {
        const MaskAreas one = MaskFile::areas_of(folder_ / sidecar_name(pattern_, image));
        most_of_one = std::max(most_of_one, one.pixels.size());
        all.add(one);
      } catch (const Error& error) {  // the cut reports it
        if (error.code() != Errc::bad_input) throw;
      }
      progress.add(1);
    }
    return all;
  }

  void propose_values() {
    std::size_t most_of_one = 0;
    const MaskAreas areas = read_areas(most_of_one);
    const std::string have = "the masks have the values " + areas.text();
    if (areas.pixels.empty() || areas.pixels.size() > kMostSurveyedValues) {
      found_.problem = areas.all == 0 ? "none of the masks " + pattern_ + " can be read"
                                      : have +
                                            ", as numbered objects, soft edges or JPEG give them; "
                                            "save them with one value per class, or name the "
                                            "classes, as in --values matrix=0,pore=255";
      return;
    }
    if (areas.pixels.size() > kUsualValues) {
      found_.problem = have + "; these may be numbered objects, soft edges or JPEG";
      found_.readings = {{"values", values_option(areas, {}), "each value is a class"}};
      return;
    }
    const auto propose = [&](std::optional<MaskColour> blank) {
      const std::string without = blank ? ", and " + mask_value_text(*blank) + " is no label" : "";
      found_.proposals.push_back(
          {"values", values_option(areas, blank), have + without + "; name the classes this way"});
    };
    const MaskColour white = mask_value(UINT8_MAX);
    const MaskColour largest =
        std::ranges::max_element(areas.pixels, {}, [](auto& one) { return one.second; })->first;
    if (is_called_strokes(pattern_)) return propose(largest);
    if (areas.pixels.size() < 3) return propose({});
    // As in Pascal VOC: small numbers for the classes, and 255 for none.
    const bool counts_up =
        areas.pixels.rbegin()->first == white &&
        std::all_of(areas.pixels.begin(), --areas.pixels.end(), [](auto& one) {
          return one.first == mask_value(one.first % 256) && one.first % 256 <= kMostSurveyedValues;
        });
    if (counts_up && most_of_one > 2) return propose(white);
    if (!counts_up && areas.share(largest) < kShareOfBlank) return propose({});
    const MaskColour blank = counts_up ? white : largest;
    const std::string name = mask_value_text(blank);
    found_.problem = have + ", and " + name + " can be a class or no label";
    found_.readings = {
        {"values", values_option(areas, blank), name + " is no label, as between strokes"},
        {"values", values_option(areas, {}), name + " is a class"}};
  }

  void propose_splits() {
    std::set<std::string> folders, splits;
    for (const std::string& image : images_) {
      const std::vector<std::string> parts = split_text(image, '/');
      const auto folder = std::find_if(parts.begin(), parts.end() - 1, split_named);
      if (folder == parts.end() - 1) return;
      folders.insert(literal_expression(*folder));
      splits.insert(split_named(*folder).value_or(""));
    }
    if (splits.size() < 2) return;
    found_.proposals.push_back(
        {"expression", "(?:^|/)(?P<split>" + join({folders.begin(), folders.end()}, "|") + ")/",
         "the folders are splits"});
    if (splits.erase("test") > 0) found_.learned_splits = join({splits.begin(), splits.end()}, ",");
  }

  const fs::path& folder_;
  const AskedRecipe asked_;  // without the masks and their values
  std::string pattern_;
  const bool has_values_;
  std::vector<std::string> images_, masks_;  // sorted
  bool has_maps_ = false;
  FolderSurvey found_;
};

}  // namespace

FolderSurvey survey_masks(const fs::path& images, const fs::path& recipe,
                          std::span<const KeyText> keys, MaskSearch search) {
  std::string pattern;
  bool has_values = false;
  std::vector<KeyText> others;
  for (const KeyText& key : keys) {
    if (key.first == "labels" && !is_mask_pattern(key.second)) {
      const bool are_outlines = with_keys({}, {&key, 1}).labels.from == LabelsFrom::geojson;
      if (!are_outlines || search != MaskSearch::always) return {};
      has_values = true;  // only their splits are left to find
    }
    if (key.first == "labels") pattern = key.second;
    has_values = has_values || key.first == "values";
    if (key.first != "labels" && key.first != "values" && key.first != "rest")
      others.push_back(key);
  }
  AskedRecipe asked(recipe, std::move(others));
  if (pattern.empty() && (search == MaskSearch::never || asked.states("labels"))) return {};
  return MaskSurveyor(images, std::move(asked), pattern, has_values)
      .run(has_values ? MaskSearch::always : search);
}

}  // namespace frag
