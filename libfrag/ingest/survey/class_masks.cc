// SPDX-License-Identifier: Apache-2.0
//
// Several sets of masks for the same images are classes if they cover different pixels, and
// alternatives, such as those of two observers, if they cover the same.
#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/labels/masks/mask_areas.h"
#include "libfrag/labels/masks/mask_page.h"

namespace frag {
namespace {

constexpr std::size_t kComparedImages = 24;
// Of the smaller of two classes. Outlines that were drawn one by one overlap a little.
constexpr double kMostOverlapOfClasses = 0.2;
// Observers agree on more than this share of their union. A nucleus covers less of its cell.
constexpr double kLeastIouOfAlternatives = 0.6;
// Of the paint, what its commonest value covers. Slips of the brush leave a few other values, and
// soft edges or JPEG leave many.
constexpr double kShareOfOneValue = 0.99, kShareIfSoft = 0.6;
constexpr std::size_t kValuesOfSoftEdges = 16;

enum class MaskKinship { classes, unclear, alternatives };
// Of the labels, what lies in the region in which they were drawn.
constexpr double kLeastInRegion = 0.97;

struct PaintedPixels {
  std::vector<bool> pixels;
  double count = 0;
  std::optional<MaskColour>
      paint{};  // absent if it has several, as classes and numbered objects do
};

std::optional<PaintedPixels> painted_pixels(const std::filesystem::path& file) {
  PaintedPixels found;
  MaskAreas areas;
  try {
    MaskPage(file, {.pages = 0, .class_masks = {file}}, true).read([&](auto row) {
      for (const MaskColour value : row) found.pixels.push_back(value != 0);
    });
    auto pixel = found.pixels.begin();
    MaskPage(file, {.pages = 0}, true).read([&](auto row) {
      for_each_mask_run(row, [&](MaskColour value, std::size_t first, std::size_t end) {
        if (pixel[static_cast<std::ptrdiff_t>(first)]) areas.add(value, end - first);
      });
      pixel += std::ssize(row);
    });
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    return std::nullopt;
  }
  found.count = static_cast<double>(areas.all);
  const bool is_soft = areas.pixels.size() >= kValuesOfSoftEdges;
  if (areas.all > 0 &&
      areas.share(areas.commonest()) >= (is_soft ? kShareIfSoft : kShareOfOneValue))
    found.paint = areas.commonest();
  return found;
}

// Absent if they have no image in common. `encloses`: whether `other` may be the region of `one`.
std::optional<MaskKinship> kinship_of(const std::filesystem::path& folder, const LabelSource& one,
                                      const LabelSource& other, bool* encloses = nullptr) {
  std::set<std::string_view> taken;
  for (const LabelledPair& pair : other.pairs) taken.insert(pair.label);
  std::vector<std::pair<std::string, std::string>> both;
  for (const LabelledPair& pair : one.pairs) {
    if (taken.contains(pair.label)) return MaskKinship::alternatives;  // no file serves twice
    const auto found = std::ranges::lower_bound(other.pairs, pair.image, {}, &LabelledPair::image);
    if (found != other.pairs.end() && found->image == pair.image)
      both.emplace_back(pair.label, found->label);
  }
  if (both.empty()) return std::nullopt;
  double first = 0, second = 0, shared = 0;
  std::set<std::pair<std::optional<MaskColour>, std::optional<MaskColour>>> paints;
  for (const auto& [own, theirs] : evenly_chosen(both, kComparedImages)) {
    const auto a = painted_pixels(folder / own), b = painted_pixels(folder / theirs);
    if (!a || !b || a->pixels.size() != b->pixels.size()) return MaskKinship::alternatives;
    if (a->count == 0 || b->count == 0) continue;
    paints.emplace(a->paint, b->paint);
    first += a->count;
    second += b->count;
    for (std::size_t i = 0; i < a->pixels.size(); ++i)
      shared += a->pixels[i] && b->pixels[i] ? 1 : 0;
  }
  if (encloses != nullptr) {
    *encloses = shared > kLeastInRegion * first && kLeastInRegion * second > first &&
                std::ranges::all_of(paints, [](const auto& two) { return two.second.has_value(); });
  }
  if (shared > kLeastIouOfAlternatives * (first + second - shared))
    return MaskKinship::alternatives;
  const bool have_one_class = paints.size() == 1 && paints.begin()->first && paints.begin()->second;
  if (shared <= kMostOverlapOfClasses * std::min(first, second))
    return have_one_class ? MaskKinship::classes : MaskKinship::unclear;
  // A map of several classes has the other set among them.
  return have_one_class ? MaskKinship::unclear : MaskKinship::alternatives;
}

// Dots and thin lines of two observers hardly overlap, so their names must tell.
bool may_name_observers(const std::string& joined) {
  static const RE2 kCounted(R"((\d+_?[a-z]{0,2})?|[a-z])");
  return std::ranges::any_of(classes_in_patterns(joined), [](const std::string& name) {
    return RE2::FullMatch(name, kCounted);
  });
}

LabelSource union_of(const std::vector<LabelSource>& sets) {
  std::map<std::string, std::string> labels;
  std::set<std::string> patterns;
  for (const LabelSource& one : sets) {
    patterns.insert(one.labels);
    for (const LabelledPair& pair : one.pairs) labels.emplace(pair.image, pair.label);
  }
  LabelSource all = sets.front();
  all.labels = join({patterns.begin(), patterns.end()}, "|");
  all.pairs.clear();
  for (const auto& [image, label] : labels) all.pairs.push_back({image, label});
  return all;
}

}  // namespace

void join_class_masks(const std::filesystem::path& folder, std::vector<LabelSource>& sources) {
  std::vector<LabelSource> ranked = sources;
  std::ranges::stable_sort(ranked, std::greater(), &LabelSource::weight);
  for (const LabelSource& one : ranked) {
    if (2 * one.weight() <= ranked.front().weight()) break;
    for (const LabelSource& other : ranked) {
      bool encloses = false;
      if (!other.is_constant && !names_result(other.labels) && other.labels != one.labels)
        kinship_of(folder, one, other, &encloses);
      if (encloses)
        sources.emplace_back(one).needs.push_back(
            {"region", other.labels,
             other.pairs.front().label + " marks the region in which they are valid"});
    }
  }
  std::vector<LabelSource> family;
  for (auto first = ranked.begin(); first != ranked.end() && family.size() < 2; ++first) {
    if (2 * first->weight() <= ranked.front().weight()) return;
    family = {*first};
    bool is_clear = true;
    for (auto next = first + 1; next != ranked.end(); ++next) {
      // A class that few images have may be too rare to be sure of.
      if (next->doubts > first->doubts + (next->is_sure ? 0 : 1) ||
          std::ssize(family) == kMostChannels)
        continue;
      std::optional<MaskKinship> kinship;
      for (std::size_t i = 0; i < family.size() && kinship != MaskKinship::alternatives; ++i)
        kinship = std::max(kinship, kinship_of(folder, family[i], *next));
      if (!kinship || kinship == MaskKinship::alternatives) continue;
      is_clear = is_clear && kinship == MaskKinship::classes && next->is_sure;
      family.push_back(*next);
    }
    if (family.size() < 2) continue;
    is_clear = is_clear && !may_name_observers(union_of(family).labels);
    std::erase_if(sources, [&](const LabelSource& one) {
      return is_clear && std::ranges::count(family, one.labels, &LabelSource::labels) > 0;
    });
    sources.insert(is_clear ? sources.begin() : sources.end(), union_of(family));
  }
}

std::vector<std::string> classes_in_patterns(const std::string& joined) {
  static const RE2 kField(R"(\{[^}=]*=?([^}]*)\}|\.[^./]*$)");
  std::vector<std::string> patterns = patterns_in(joined), names;
  for (std::string& pattern : patterns) RE2::GlobalReplace(&pattern, kField, " \\1 ");
  for (const std::string& pattern : patterns) {
    std::vector<std::string> own;
    for (const std::string& word : words_of_name(pattern)) {
      const auto lacks_it = [&](const std::string& other) {
        return std::ranges::count(words_of_name(other), word) == 0;
      };
      if (!std::ranges::contains(own, word) && std::ranges::any_of(patterns, lacks_it))
        own.push_back(word);
    }
    names.push_back(join(own, "_"));
  }
  return names;
}

}  // namespace frag
