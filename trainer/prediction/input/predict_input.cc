// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/predict_input.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/fetch/withdrawals.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/ingest/survey/proposal.h"
#include "libfrag/operations/recipe_options.h"
#include "trainer/prediction/input/open_pictures.h"
#include "trainer/prediction/output/remark_list.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {
namespace {

void warn_of_options_for_other_input(const PredictInput& input, const PredictOptions& options) {
  const auto datasets = std::ranges::count_if(input.places, is_dataset_folder);
  const bool are_arrays = input.places.empty();
  warn_of_unused({{"as_cut", options.as_cut && datasets == 0},
                  {"split", !options.split.empty() && are_arrays}},
                 "these images are not in a dataset");
  warn_of_unused(
      {{"channel_files", !options.channel_files.empty() && datasets == std::ssize(input.places)},
       {"group", !options.group.empty() && are_arrays},
       {"table", !options.image_table.empty() && are_arrays}},
      "these images are not read from a folder");
}

void read_otherwise(const PredictInput& input, const RecipeKeys& keys, PictureRules& rules) {
  for (const auto& [key, value] : keys) {
    if (!std::ranges::contains(kKeysOfReading, key))
      throw Error(
          Errc::usage,
          "a prediction takes the keys channels, page, range, crop and contrast, but not " + key);
    if (std::ranges::any_of(input.places, is_dataset_folder))
      throw Error(Errc::usage, spelled(key) +
                                   " says how to read files, but a dataset is already cut; give "
                                   "its images, or cut it with that option");
    warn_of_unused({{"page", key == "page" && input.places.empty()}}, "an array has no pages");
    const bool lacks_contrast = key == "range" && rules.recipe.contrast != Contrast::none,
               lacks_range = key == "contrast" && !rules.recipe.range.empty();
    const std::string other = lacks_contrast ? "contrast" : "range";
    if ((lacks_contrast || lacks_range) && std::ranges::count(keys, other, &KeyText::first) == 0)
      throw Error(Errc::usage, "the model has learned with " + spelled(other) +
                                   "; to replace that, also give " +
                                   spelled(other, lacks_contrast ? "none" : "full"));
    if (key == "channels") rules.trained.dyes.clear();  // else their names would pick them
  }
  if (keys.empty()) return;
  const std::size_t trained = rules.recipe.picked.size();
  rules.recipe = with_keys(rules.recipe, keys);
  if (const std::size_t given = rules.recipe.picked.size();
      input.masks.pattern.empty() && given != trained && std::max(given, trained) > 3) {
    throw Error(Errc::usage,
                "<channels> must pick as many as in training: "_spelled +
                    std::to_string(trained > 0 ? trained
                                               : static_cast<std::size_t>(rules.trained.channels)));
  }
}

// An image that cannot be listed is left out when it is read.
std::uint64_t bytes_of_origin(const PictureOrigin& origin) {
  std::uint64_t bytes = origin.bytes;
  for (const std::filesystem::path& file : origin.files) {
    std::error_code gone;
    const std::uint64_t own = std::filesystem::file_size(file, gone);
    bytes += gone ? 0 : own;
  }
  return bytes;
}

std::string marks_of_files(const PictureOrigin& origin) {
  std::string marks;
  for (const std::filesystem::path& file : origin.files) {
    if (std::error_code gone; !is_regular_file(file, gone) || !may_read(file)) continue;
    const FileReader reader(file);
    marks += " " + withdrawal_mark(sha256_of(reader, 0, reader.size()));
  }
  return marks;
}

void require_own_masks(const std::string& pattern,
                       std::span<const std::unique_ptr<PictureSource>> sources) {
  std::map<std::filesystem::path, PictureOrigin> owners;
  for (const auto& source : sources) {
    for (std::size_t i = 0; i < source->size(); ++i) {
      const PictureOrigin own = source->origin(i);
      const std::filesystem::path mask =
          sidecar_of(pattern, own.name, own.files.empty() ? "" : own.files.front());
      const auto [other, is_new] = owners.emplace(weakly_canonical(mask), own);
      if (is_new || !exists(mask) || (!own.files.empty() && other->second.files == own.files))
        continue;
      throw Error(Errc::usage, other->second.name + " and " + own.name +
                                   " would both have the mask " + mask.string() +
                                   "; give <masks> a pattern that tells them apart, as in "
                                   "'masks/{dir}/{stem}.tif'"_spelled);
    }
  }
}

// Files of another kind, such as a further channel, lack masks too. Their names tell them apart.
void require_empty_fields(const std::string& pattern,
                          std::span<const std::unique_ptr<PictureSource>> sources) {
  std::set<std::string> of_masked;
  std::vector<std::vector<std::string>> of_others;
  for (const auto& source : sources) {
    for (std::size_t i = 0; i < source->size(); ++i) {
      const PictureOrigin own = source->origin(i);
      const std::vector<std::string> words =
          words_of_name(std::filesystem::path(own.name).filename().string());
      if (exists(sidecar_of(pattern, own.name, own.files.empty() ? "" : own.files.front()))) {
        of_masked.insert(words.begin(), words.end());
      } else {
        of_others.push_back(words);
      }
    }
  }
  if (of_masked.empty())
    throw Error(Errc::bad_input, "no image has a mask; check the pattern of <masks>"_spelled);
  for (const std::string& word :
       of_others.size() > 1 ? of_others.front() : std::vector<std::string>()) {
    const auto has_word = [&](const auto& words) { return std::ranges::contains(words, word); };
    if (parse_integer(word) || of_masked.contains(word) ||
        !std::ranges::all_of(of_others, has_word))
      continue;
    throw Error(Errc::bad_input,
                "only the images with " + in_quotes(word) +
                    " in their names lack masks, so they may be no empty fields; join channels "
                    "with <channel_files>, or save empty masks for them"_spelled);
  }
}

// A camera with 10 to 14 bits fills only the lowest levels of its files. All files get one white,
// because an empty field alone would look like that of a camera with fewer bits. 0: the usual one.
std::uint16_t white_of_camera(std::span<const std::unique_ptr<PictureSource>> sources,
                              const std::optional<Levels>& trained) {
  constexpr std::size_t kExaminedFiles = 16;
  std::vector<std::pair<const PictureSource*, std::size_t>> files;
  for (const auto& source : sources) {
    for (std::size_t i = 0; i < source->size(); ++i) files.emplace_back(source.get(), i);
  }
  double highest = 0;
  for (const auto& [source, i] : evenly_chosen(files, kExaminedFiles))
    highest = std::max<double>(highest, source->highest_level(i).value_or(0));
  if (highest == 0) return 0;
  const auto misfit = [&](double white) {
    if (white < highest) return HUGE_VAL;
    return trained ? std::abs(std::log(UINT8_MAX * highest / white / trained->high)) : white;
  };
  constexpr std::array<std::uint16_t, 5> kWhites{UINT16_MAX, 16383, 4095, 1023, 255};
  const std::uint16_t white = std::ranges::min(kWhites, {}, misfit);
  return white == UINT16_MAX ? 0 : white;
}

Notice withdrawn_notice() {
  return {kWithdrawnImages,
          "it was withdrawn from one of your datasets",
          {"delete the file, or take it back with <update.admit>"_spelled}};
}

}  // namespace

// Images are read by the code of `cut`, whose remedies are keys of a recipe.
Notice for_prediction(Notice reason) {
  const std::vector<Remedy::Setting>& settings = reason.remedy.settings;
  if (settings.empty() || settings.front().option == "pixel-size" || reason.kind == "no_mask" ||
      std::ranges::contains(kKeysOfReading, settings.front().option))
    return reason;
  reason.remedy = {
      "the model prepares every image as in its training, so save this one like the training "
      "images, or train a model on images like it"};
  return reason;
}

PredictReader::PredictReader(const ModelCard& card, const PredictInput& input,
                             const PredictOptions& options, const WayOfPredicting& way)
    : side_by_side_(way.side_by_side_up_to > 0),
      has_region_(!options.region.empty() || !options.image_table.empty()),
      region_(options.region),
      copies_images_(!options.map_folder.empty() || !options.outline_folder.empty() ||
                     !options.result_folder.empty() || !options.points_table.empty()) {
  const bool takes_whole = way.whole_bytes > 0;
  PictureRules rules = rules_of(card);
  rules.angles = options.angles;
  rules.split = options.split;
  rules.whole_paths = input.places.size() > 1;
  rules.pixel_size = options.pixel_size;
  rules.default_pixel_size = options.default_pixel_size;
  rules.as_cut = options.as_cut;
  rules.table = options.image_table;
  rules.masks = input.masks.pattern;
  rules.fields = &fields_;
  rules.for_views = rules.for_views || takes_whole;
  if (takes_whole) rules.whole_bytes = way.whole_bytes;
  read_otherwise(input, options.reading, rules);
  rules.measures = task_of(card.target).has_maps;
  rules.skips_unmasked = options.missing_masks == "skip";
  rules.deep_white = &deep_white_;
  rules.files_are_fields = options.channel_files == "none";
  if (rules.files_are_fields) {
    rules.recipe.channel_files.clear();
  } else if (!options.channel_files.empty()) {
    rules.recipe.channel_files = channel_marks_of(options.channel_files);
  }
  for (const std::string& place : input.places) sources_.push_back(open_pictures(place, rules));
  if (!input.images.empty()) sources_.push_back(pictures_in_memory(input.images, rules));
  if (!input.masks.pattern.empty() && !input.masks.is_shared)
    require_own_masks(input.masks.pattern, sources_);
  if (input.masks.missing_are_empty) require_empty_fields(input.masks.pattern, sources_);
  if (card.files.bits == 8 && rules.recipe.contrast == Contrast::none &&
      rules.recipe.range.empty() &&
      !std::ranges::contains(options.reading, "range", &KeyText::first))
    deep_white_ = white_of_camera(sources_, card.levels);

  if (options.pixel_size > 0 && input.masks.pattern.empty() &&
      (!rules.trained.pixel_sizes || (rules.trained.tile == 0 && !card.views.of_tiles))) {
    tell_remark(
        {"<pixel_size> scales nothing, because the weights record no pixel size of tiles"_spelled,
         !takes_whole});
  }
  warn_of_unused(
      {{"angles", options.angles != "0" && rules.recipe.fit == Fit::whole && !options.as_cut}},
      "the network takes each image as a whole");
  warn_of_unused({{"default_pixel_size", options.default_pixel_size > 0 && options.pixel_size > 0}},
                 "<pixel_size> applies to all images"_spelled);
  warn_of_options_for_other_input(input, options);
}

void PredictReader::heed_withdrawals() const {
  const Marks now = all_recorded_withdrawals();
  if (now == withdrawn_ || !has_any_of(marks_, now)) return;
  for (const std::string& problem : clear_places({now}).problems) tell_warning(problem);
  throw Withdrawn("images were withdrawn while this command ran; start it again");
}

bool PredictReader::has_regions() const {
  for (const auto& source : sources_) {
    for (std::size_t i = 0; has_region_ && i < source->size(); ++i) {
      if (region_.limits(source->origin(i))) return true;
    }
  }
  return false;
}

std::size_t PredictReader::files() const {
  std::size_t all = 0;
  for (const auto& source : sources_) all += source->size();
  return all;
}

std::vector<SkippedImage> PredictReader::ignored() const {
  std::vector<SkippedImage> all;
  for (const auto& source : sources_) {
    for (const auto& [name, reason] : source->ignored()) all.push_back({name, reason});
  }
  return all;
}

void PredictReader::read(ResumeCache* kept, const Calls& calls) const {
  using Visit = PictureSource::Visit;
  using Leave = PictureSource::LeftOut;
  std::size_t next = 0;
  const ReadFile read_file = [&](const PictureSource& source, std::size_t i, const Visit& visit,
                                 const Leave& left_out) -> std::function<void()> {
    const std::size_t number = next++;
    const PictureOrigin origin =
        kept != nullptr || has_region_ || !withdrawn_.empty() ? source.origin(i) : PictureOrigin();
    if (calls.wants && !calls.wants(number, bytes_of_origin(origin))) return {};
    const ResumeCache::File file =
        kept != nullptr ? kept->identify(origin, region_.file_for(origin))
                        : ResumeCache::File{"", withdrawn_.empty() ? "" : marks_of_files(origin)};
    const auto read_now = [this, &source, i, number, origin, file](const Visit& take,
                                                                   const Leave& leave) {
      const auto complete = [&](Picture picture) {
        picture.file = number;
        picture.file_key = file.key;
        picture.marks += " " + file.marks;
        if (!has_any_of(picture.marks, withdrawn_)) {
          const std::lock_guard lock(mutex_);
          marks_ += picture.marks + " ";
        } else if (copies_images_) {
          return leave(picture.name, withdrawn_notice());
        } else {
          picture.remarks.push_back({withdrawn_notice(), true});
        }
        try {
          region_.apply(origin, picture);
        } catch (const Error& error) {
          if (error.code() != Errc::bad_input) throw;
          return leave(picture.name, error.notice());
        }
        take(picture);
      };
      source.read(i, complete, leave);
    };
    if (kept == nullptr || has_any_of(file.marks, withdrawn_) ||
        !kept->has_outcome(file.key, origin.name)) {
      read_now(visit, left_out);
      return {};
    }
    const std::lock_guard lock(mutex_);
    marks_ += file.marks + " ";
    return [&calls, read_now, key = file.key, name = origin.name] {
      if (!calls.take_kept(key, name))
        read_now([&](Picture one) { calls.take({&one, 1}); }, calls.left_out);
    };
  };
  read_ahead(sources_, side_by_side_, calls.take, calls.left_out, calls.file_done, read_file);
}

}  // namespace frag::trainer
