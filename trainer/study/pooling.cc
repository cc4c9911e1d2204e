// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/pooling.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "libfrag/audit/resemblances.h"
#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/convert.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/labels/label_history.h"
#include "libfrag/labels/scan_notes.h"
#include "trainer/data/input_match.h"

namespace frag::trainer::studies {
namespace {

using SpecimenName = std::pair<std::string, std::string>;  // its condition, and its own

SpecimenName specimen_of(const StudyImage& image) {
  return {image.condition, image.specimen};
}

bool shows_one_class(const StudyImage& image) {
  return std::ranges::count_if(image.pixels, [](double area) { return area > 0; }) == 1;
}

void ask_about_masks(const std::vector<StudyImage>& images) {
  std::set<std::string> unmasked;
  for (const StudyImage& one : images) {
    if (one.lacks_mask) unmasked.insert(one.name);
  }
  if (unmasked.empty()) return;
  throw Error(Errc::bad_input,
              "images such as " + some_of(unmasked) +
                  " have no mask. They may be empty fields, for which Cellpose writes none, and "
                  "then all counts would be too high without them; measure again with "
                  "<missing_masks empty> or <missing_masks skip>"_spelled);
}

void ask_about_stacks(const std::vector<StudyImage>& images) {
  std::map<std::tuple<SpecimenName, std::size_t, std::string>, std::string> pages;
  for (const StudyImage& one : images) {
    const std::string file = file_of_source(one.name), part = one.name.substr(file.size());
    const std::string page = part.substr(0, part.size() - without_page(part).size());
    if (!one.left_out.empty() ||
        pages.try_emplace({specimen_of(one), one.result, file}, page).first->second == page)
      continue;
    Notice question("stacks",
                    file +
                        " is a stack. If its pages are slices or times, an object would count once "
                        "in each, so then measure only one of them, with <page>"_spelled);
    question.answers = {{"each page is a field of its own", {{"pages", "fields"}}}};
    throw Error(Errc::bad_input, question);
  }
}

void treat_namesakes(std::vector<StudyImage>& images, const StudyOptions& options) {
  std::map<SpecimenName, std::set<std::size_t>> results;
  for (const StudyImage& one : images) {
    if (one.left_out.empty()) results[specimen_of(one)].insert(one.result);
  }
  std::erase_if(results, [](const auto& one) { return one.second.size() < 2; });
  if (results.empty() || options.namesakes == "same") return;
  if (options.namesakes == "different") {
    for (StudyImage& one : images) one.specimen = options.names[one.result] + "/" + one.specimen;
    return;
  }
  std::set<std::string> names;
  for (const auto& [specimen, own] : results) names.insert(specimen.second);
  if (!options.table.empty())
    return tell_note(
        {"namesakes",
         "as the table says, these specimens have images in several results: " + some_of(names)});
  Notice question("namesakes", "several results have a specimen of one name, such as " +
                                   some_of(names) + ". Are they the same?");
  question.answers = {{"yes, so their images are pooled", {{"namesakes", "same"}}},
                      {"no, each result has its own specimens", {{"namesakes", "different"}}}};
  throw Error(Errc::bad_input, question);
}

// The picture without the layout of its classes: each pixel's departure from the mean of its class,
// and none near a border.
Image texture_of(const MeasuredResult& result, const StudyImage& image) {
  constexpr std::int64_t kReach = 2;
  constexpr double kGrey = 128, kGain = 3;
  Image grey = to_gray(result.picture_of(image));
  const std::int64_t width = grey.width(), height = grey.height();
  const Image map = result.map_of(image).resized(width, height);
  PerLabel<double> sums{}, counts{};
  for (std::int64_t y = 0; y < height; ++y) {
    for (std::int64_t x = 0; x < width; ++x) {
      sums[map.row(y)[x]] += grey.row(y)[x];
      ++counts[map.row(y)[x]];
    }
  }
  for (std::int64_t y = 0; y < height; ++y) {
    for (std::int64_t x = 0; x < width; ++x) {
      const std::uint8_t own = map.row(y)[x];
      bool is_inside = true;
      for (const std::int64_t row : {y - kReach, y, y + kReach}) {
        for (const std::int64_t column : {x - kReach, x, x + kReach})
          is_inside &=
              map.row(std::clamp(row, 0L, height - 1))[std::clamp(column, 0L, width - 1)] == own;
      }
      const double departure = is_inside ? grey.row(y)[x] - sums[own] / counts[own] : 0;
      grey.row(y)[x] = static_cast<std::uint8_t>(std::clamp(kGrey + kGain * departure, 0.0, 255.0));
    }
  }
  return grey;
}

// As `frag cut` finds them. An image for which `picture_of` gives none pairs only with equal files.
std::set<SourcePair> pairs_of_one_place(const std::vector<StudyImage*>& images,
                                        const std::function<Image(std::uint32_t)>& picture_of) {
  std::vector<ComparedSource> sources;
  sources.reserve(images.size());
  for (const StudyImage* one : images) sources.push_back({one->name, one->key});
  Fingerprints prints;
  const FingerprintParts parts = parts_needed(Sought::overlaps, sources.size());
  Progress progress("compare", images.size(), "images");
  oneapi::tbb::parallel_for(0U, static_cast<std::uint32_t>(images.size()), [&](std::uint32_t i) {
    throw_if_stopped();
    if (const Image picture = picture_of(i); !picture.empty())
      prints.add(images[i]->key, picture, parts);
    progress.add(1);
  });
  const Resemblances found = find_resemblances(sources, prints, Sought::overlaps);
  std::set pairs(found.copies.begin(), found.copies.end());
  pairs.insert(found.overlaps.begin(), found.overlaps.end());
  return pairs;
}

// Arrays and scaffolds have one layout in all specimens, so the texture must confirm a pair. Wells
// cannot overlap, and a result without maps has no pictures.
std::set<SourcePair> copies_among(const std::vector<StudyImage*>& images, const Study& study) {
  const auto result_of = [&](std::uint32_t i) -> auto& {
    return study.results[images[i]->result];
  };
  const std::set<SourcePair> pairs = pairs_of_one_place(images, [&](std::uint32_t i) {
    return study.has_maps() && !study.is_of_plates ? result_of(i).picture_of(*images[i]) : Image();
  });
  std::set<std::uint32_t> doubted;
  for (const auto& [a, b] : pairs) {
    if (images[a]->key != images[b]->key && specimen_of(*images[a]) != specimen_of(*images[b]))
      doubted.insert({a, b});
  }
  return pairs_of_one_place(images, [&](std::uint32_t i) {
    return doubted.contains(i) ? texture_of(result_of(i), *images[i]) : Image();
  });
}

}  // namespace

std::string identity_of(const StudyImage& image) {
  return image.key + (shows_one_class(image) ? image.name : "");
}

void ask_about_pooling(std::vector<StudyImage>& images, const Study& study) {
  ask_about_masks(images);
  if (study.model().separated && study.options.pages.empty()) ask_about_stacks(images);
  treat_namesakes(images, study.options);
}

void leave_out_overviews(std::vector<StudyImage>& images) {
  constexpr double kTimesCoarser = 3;
  const auto has_area = [](const StudyImage& one) {
    return one.left_out.empty() && one.pixel_of_file() > 0 && !one.pixels.empty();
  };
  std::map<SpecimenName, std::vector<double>> sizes;
  for (const StudyImage& one : images) {
    if (has_area(one)) sizes[specimen_of(one)].push_back(one.pixel_of_file());
  }
  for (auto& [specimen, own] : sizes) std::ranges::sort(own);
  std::vector<std::string> overviews;
  for (StudyImage& one : images) {
    if (!has_area(one)) continue;
    const std::vector<double>& own = sizes[specimen_of(one)];
    const double usual = own[(own.size() - 1) / 2];
    if (one.pixel_of_file() < kTimesCoarser * usual) continue;
    overviews.push_back(one.name);
    one.is_overview = true;
    one.exclude("an overview, with pixels of " + pixel_size_text(one.pixel_of_file()) +
                " among fields of " + pixel_size_text(usual));
  }
  if (!overviews.empty())
    tell_note(
        {"overviews", "these overviews are left out, because they would outweigh the fields: " +
                          one_line(join(overviews, ", "), 600)});
}

void join_copied_specimens(std::vector<StudyImage>& images, const Study& study) {
  std::vector<StudyImage*> compared;
  std::map<SpecimenName, std::set<std::string>> joined;  // each with all that are one with it
  for (StudyImage& one : images) {
    if (!one.left_out.empty() || shows_one_class(one)) continue;
    compared.push_back(&one);
    joined[specimen_of(one)] = {one.specimen};
  }
  if (joined.size() < 2) return;
  std::string within, across;
  for (const auto& [first, second] : copies_among(compared, study)) {
    const StudyImage &a = *compared[first], &b = *compared[second];
    if (specimen_of(a) == specimen_of(b) || (study.options.paired && a.specimen == b.specimen))
      continue;
    (a.condition == b.condition ? within : across) = a.name + " and " + b.name;
    if (a.condition != b.condition) continue;
    std::set<std::string> all = joined[specimen_of(a)];
    all.insert(joined[specimen_of(b)].begin(), joined[specimen_of(b)].end());
    for (const std::string& name : all) joined[{a.condition, name}] = all;
  }
  std::set<std::string> names;
  for (StudyImage& one : images) {
    const std::set<std::string>& all = joined[specimen_of(one)];
    if (all.size() > 1) names.insert(one.specimen = join({all.begin(), all.end()}, "+"));
  }
  if (!within.empty())
    tell_warning({"copied_specimens",
                  "images such as " + within +
                      " are copies or overlap, so these specimens count as one: " + some_of(names),
                  {"if an image is in the wrong place, leave it out with {}", {{"exclude"}}}});
  if (!across.empty())
    tell_warning({"copied_specimens",
                  "images such as " + across +
                      " are copies or overlap, so their conditions are not independent"});
}

void name_training_images(const std::vector<StudyImage>& images) {
  std::vector<std::string> names;
  for (const StudyImage& one : images) {
    if (one.left_out.empty() && one.is_trained_on) names.push_back(one.name);
  }
  if (!names.empty())
    tell_fact(
        {"trained_image",
         "the model has learned from these images, so it errs less on them than on the others: " +
             one_line(join(names, ", "), 600)});
}

}  // namespace frag::trainer::studies
