// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/resume_cache.h"

#include <sys/stat.h>

#include <set>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/presence.h"
#include "libfrag/base/text.h"
#include "libfrag/operations/tables.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

std::string key_of_parts(const Json& model, const PredictOptions& given) {
  return xxh3_128_hex(json_text({kVersionOfParts, model, given.features,
                                 operations::Table(given).affecting(cli::Kept::parts)}));
}

// The key under which 0.6.0 and 0.7.0 kept parts. Empty if they lacked one of the given settings.
std::string earlier_key_of_parts(const Json& model, const PredictOptions& given) {
  Json stated = operations::Table(given).affecting(cli::Kept::parts);
  for (const char* key :
       {"pixel_size", "angles", "views", "channel_files", "as_cut", "channels", "page", "range",
        "crop", "contrast", "region", "tile", "compute_all", "default_pixel_size"})
    stated.erase(key);
  if (!stated.empty()) return "";
  return xxh3_128_hex(
      json_text({kVersionOfParts, "0.6.0", model, given.pixel_size, given.angles, given.views,
                 given.channel_files, given.as_cut, given.features, given.reading, given.region,
                 given.tile.value_or(-1), given.compute_all, given.default_pixel_size}));
}

// The folder of an image may decide its group, and so may those of the other files that are named.
std::string key_of_outputs(const PredictOptions& given, const std::vector<std::string>& places) {
  std::string folders;
  std::set<std::string> of_files;
  for (const std::string& place : places) {
    if (fs::is_directory(place)) {
      folders += place + "\n";
    } else {
      of_files.insert(fs::path(place).parent_path().string());
    }
  }
  for (const std::string& folder : of_files) folders += folder + "/*\n";
  return xxh3_128_hex(
      folders + fs::current_path().string() +
      json_text({given.thumbnails, operations::Table(given).affecting(cli::Kept::outcomes)}));
}

std::vector<fs::path> partial_folders_in(const fs::path& folder) {
  std::vector<fs::path> all = entries_of(folder);
  std::erase_if(all, [](const fs::path& one) {
    return one.extension() != ".partial" || !one.filename().string().starts_with("predict-");
  });
  return all;
}

}  // namespace

std::string key_of_places(const std::vector<std::string>& places) {
  std::set<std::string> all;
  for (const std::string& place : places)
    all.insert(fs::weakly_canonical(fs::absolute(place) / ""));
  return "places\n" + join({all.begin(), all.end()}, "\n");
}

fs::path folder_to_resume(const PredictOptions& options, const std::vector<std::string>& places) {
  std::vector<fs::path> all;
  std::error_code unknown;
  for (fs::path table : {options.table, options.fragments_table, options.groups_table,
                         options.points_table, options.objects_table}) {
    const fs::file_status status = fs::symlink_status(table, unknown);  // /dev/stdout is a link
    if (table.empty() || (fs::exists(status) && !fs::is_regular_file(status))) continue;
    all.push_back(table.extension() == ".csv" ? table.replace_extension(".partial")
                                              : table += ".partial");
  }
  for (const fs::path& folder :
       {options.map_folder, options.outline_folder, options.result_folder}) {
    if (folder.empty()) continue;
    all.push_back(folder /
                  ("predict-" + xxh3_128_hex(join(places, "\n")).substr(0, 8) + ".partial"));
    if (places.empty()) continue;
    std::ranges::copy_if(
        partial_folders_in(folder), std::back_inserter(all),
        [key = key_of_places(places)](const fs::path& one) { return KeptResults(one).has(key); });
  }
  const auto begun =
      std::ranges::find_if(all, [&](const fs::path& one) { return fs::exists(one, unknown); });
  return begun != all.end() ? *begun : all.empty() ? fs::path() : all.front();
}

ResumeCache::ResumeCache(const Json& model, const PredictOptions& options,
                         const std::vector<std::string>& places)
    : of_parts_(key_of_parts(model, options)),
      of_outcomes_(of_parts_ + key_of_outputs(options, places)),
      of_places_(key_of_places(places)),
      keeps_outcomes_(options.points_table.empty() && !options.map && !options.probability_map),
      results_(folder_to_resume(options).empty() ? private_.emplace().path() / "predict.partial"
                                                 : folder_to_resume(options, places)) {
  if (std::string earlier = earlier_key_of_parts(model, options);
      !earlier.empty() && results_.has(earlier))
    of_parts_ = std::move(earlier);
  if (!options.part.empty()) return;
  if (!fs::exists(results_.folder())) {
    for (const fs::path& folder :
         {options.map_folder, options.outline_folder, options.result_folder}) {
      for (const fs::path& other : partial_folders_in(folder))
        tell_status(other.string() +
                    " has the results of other files or folders, so it is not used");
    }
    return;
  }
  tell_status(
      results_.has(of_parts_)
          ? "going on with the results in " + results_.folder().string()
          : results_.folder().string() +
                " has no results of this model with these options, so all is computed anew");
}

// A large file is read only once, as long as the system shows no change of it.
std::string ResumeCache::digest_of(const fs::path& file) {
  constexpr std::int64_t kLargeFile = 4 << 20;
  const FileReader reader(file);
  struct stat state {};
  if (::stat(file.c_str(), &state) != 0 || state.st_size < kLargeFile)
    return sha256_of(reader, 0, reader.size());
  const std::string key =
      fs::absolute(file).string() + json_text({state.st_size, state.st_ino, state.st_mtim.tv_sec,
                                               state.st_ctim.tv_sec, state.st_ctim.tv_nsec});
  if (std::optional<std::string> known = results_.get(key)) return std::move(*known);
  std::string digest = sha256_of(reader, 0, reader.size());
  results_.put(key, withdrawal_mark(digest), digest);
  return digest;
}

ResumeCache::File ResumeCache::identify(const PictureOrigin& origin, const fs::path& region) {
  const auto is_readable = [](const fs::path& one) {
    std::error_code unknown;
    return fs::is_regular_file(one, unknown) && may_read(one);
  };
  File known{origin.content, origin.marks};
  for (const fs::path& file : origin.files) {
    if (!is_readable(file)) return {random_hex(16), ""};  // its reader says why
    const std::string digest = digest_of(file);
    known.key += digest;
    known.marks += " " + withdrawal_mark(digest);
  }
  if (is_readable(region)) known.key += digest_of(region);
  known.key = xxh3_128_hex(known.key);
  return known;
}

std::string ResumeCache::key_of(const Picture& picture, const std::string& part) const {
  const std::string start = of_parts_ + picture.file_key + part + " ";
  const std::string name = picture.source ? "source " + std::to_string(*picture.source)
                                          : fs::path(picture.name).filename().string();
  // 0.6.0 has used the path as it was typed.
  return start + (name != picture.name && results_.has(start + picture.name) ? picture.name : name);
}

std::optional<ComputedPart> ResumeCache::part(const std::string& key) const {
  std::optional<std::string> bytes = results_.get(key);
  return bytes ? std::optional(read_part(std::move(*bytes))) : std::nullopt;
}

void ResumeCache::keep(const std::string& key, const std::string& marks,
                       const ComputedPart& result) {
  std::call_once(signed_, [this] {
    for (const std::string& own : {of_parts_, of_places_}) results_.put(own, "", "");
  });
  results_.put(key, marks, write_part(result, {}));
}

bool ResumeCache::has_outcome(const std::string& file_key, const std::string& name) const {
  return keeps_outcomes_ && results_.has(of_outcomes_ + file_key + name);
}

std::optional<ImageOutcome> ResumeCache::outcome(const std::string& file_key,
                                                 const std::string& name) const {
  std::optional<std::string> bytes = results_.get(of_outcomes_ + file_key + name);
  return bytes && keeps_outcomes_ ? read_outcome(std::move(*bytes)) : std::nullopt;
}

void ResumeCache::keep(const Picture& picture, const ImageOutcome& outcome) {
  if (!keeps_outcomes_) return;
  results_.put(of_outcomes_ + picture.file_key + picture.name, picture.marks,
               write_outcome(outcome));
}

}  // namespace frag::trainer
