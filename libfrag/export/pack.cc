// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/pack.h"

#include <algorithm>
#include <map>

#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/export/pack_layouts.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

void check_options(const PackOptions& options) {
  const auto refuse = [](const std::string& why) { throw Error(Errc::usage, why); };
  if (options.quality < 1 || options.quality > 100)
    refuse("quality " + std::to_string(options.quality) + " is out of range; use 1 to 100");
  if (options.layout == PackLayout::imagefolder && options.format == SampleFormat::raw)
    refuse("an imagefolder cannot store raw pixels; use png or jpg");
  if (options.layout == PackLayout::coordinates && options.masks)
    refuse(
        "a coordinates export contains no pixels; leave out --masks, or choose another --layout");
  if (options.count == 0) refuse("a count of 0 fragments exports nothing; use at least 1");
  if (options.balances_masks && !options.count)
    refuse("an export of all fragments is not balanced; add --count, or leave out --balance");
  if (options.shard_fragments == 0 || options.shard_bytes == 0)
    refuse("the shard size must be above 0");
  if (options.memory_bytes < (std::uint64_t{16} << 20))
    refuse("at least 16 MiB of memory are required");
}

// Held while this part is written, so that a job started twice does not write twice.
FileLock lock_part(const fs::path& folder, const PackPart& part) {
  const fs::path path = folder / (".pack" + part_suffix(part.number, part.count) + ".lock");
  std::optional<FileLock> lock = FileLock::try_lock(
      path, {.target = LockTarget::temporary_file, .without = WithoutLocks::proceed, .mode = 0644});
  if (!lock) {
    throw Error(Errc::unavailable, folder.string() +
                                       ": another frag pack is writing this part; wait for it, or "
                                       "choose another folder");
  }
  return std::move(*lock);
}

PackRecipe make_recipe(const PackOptions& options, const Catalog& catalog) {
  PackRecipe recipe;
  recipe.dataset = catalog.id();
  recipe.layout = options.layout;
  recipe.parts = options.part.count;
  recipe.splits = options.split ? std::vector<std::string>{*options.split} : catalog.splits();
  recipe.count = options.count;
  recipe.seed = options.seed;
  recipe.masks = options.masks;
  recipe.balances_masks = options.balances_masks;
  // Options that a layout does not use keep their defaults, so that equal exports compare equal.
  if (options.layout != PackLayout::coordinates) recipe.format = options.format;
  if (options.format == SampleFormat::jpg) recipe.quality = options.quality;
  if (options.layout == PackLayout::webdataset) {
    recipe.window_bytes = options.memory_bytes / 3 * 2;
    recipe.shard_bytes = options.shard_bytes;
    recipe.shard_fragments = options.shard_fragments;
  }
  return recipe;
}

// The option that sets a key of an export's recipe: "--count" for `count`.
std::string option_of(const std::string& key) {
  static const std::map<std::string, std::string> kOthers = {
      {"dataset", "dataset"},
      {"splits", "--split"},
      {"parts", "--part"},
      {"window_bytes", "--memory"},
      {"shard_bytes", "--shard-size"},
      {"shard_fragments", "--shard-fragments"}};
  const auto found = kOthers.find(key);
  return found != kOthers.end() ? found->second : "--" + key;
}

// The options in which two exports differ, for messages.
std::string differences(const PackManifest& a, const PackManifest& b) {
  const Json one = parse_json(encode(a), "")["recipe"], two = parse_json(encode(b), "")["recipe"];
  std::vector<std::string> options;
  for (const auto& [key, value] : one.items()) {
    if (!two.contains(key) || two[key] != value) options.push_back(option_of(key));
  }
  for (const auto& [key, value] : two.items()) {
    if (!one.contains(key)) options.push_back(option_of(key));
  }
  return join(options, ", ");
}

class Packer {
 public:
  explicit Packer(const PackOptions& options)
      : options_(options), dataset_(options.dataset), sampler_(dataset_.catalog()) {
    manifest_.recipe = make_recipe(options, dataset_.catalog());
    manifest_.part = options.part.number;
    manifest_.classes = dataset_.catalog().classes();
    if (options.masks) {
      dataset_.catalog().require_masks();
      manifest_.mask_classes = dataset_.catalog().mask_classes();
      if (options.layout == PackLayout::imagefolder) tell_note(kNoteOnMasksInFolders);
    }
    manifest_.cutting = cutting_of(dataset_.catalog());
    safe_file_names(manifest_.recipe.splits, "splits");
    for (const std::string& split : manifest_.recipe.splits) {
      const PackSelection selection = selection_of(split);
      const auto order = orders_.try_emplace(split, dataset_.catalog(), sampler_, selection).first;
      manifest_.splits.push_back({split, order->second.size(), 0, 0});
    }
  }

  PackResult run() {
    make_folders(options_.folder);
    record_place(PlaceKind::exports, options_.folder, dataset_.catalog().id());
    const FileLock lock = lock_part(options_.folder, options_.part);
    settle();
    PackResult result;
    for (const PackedSplit& split : manifest_.splits) {
      result.fragments += split.fragments;
      result.written += split.fragments - split.written;
    }
    if (!manifest_.complete) {
      save();
      write(result.written);
      manifest_.complete = true;
      save();
    }
    write_file_atomic(options_.folder / sums_name(manifest_.part, manifest_.recipe.parts),
                      pack_sums(manifest_));
    for (const auto& [split, shard] : manifest_.shards)
      result.bytes += shard.tar.bytes + shard.index.bytes;
    for (const auto& [split, table] : manifest_.tables) result.bytes += table.bytes;
    result.manifest = manifest_;
    return result;
  }

 private:
  PackSelection selection_of(const std::string& split) const {
    PackSelection selection;
    selection.split = split;
    selection.count = options_.count;
    selection.seed = options_.seed;
    if (options_.balances_masks) selection.balance = Balance::by_masks;
    selection.part = options_.part;
    if (options_.layout == PackLayout::webdataset)
      selection.window_bytes = manifest_.recipe.window_bytes;
    else
      selection.sequence = PackSequence::by_id;
    return selection;
  }

  fs::path manifest_path() const {
    return options_.folder / manifest_name(manifest_.part, manifest_.recipe.parts);
  }
  void save() const { write_file_atomic(manifest_path(), encode(manifest_)); }

  // Examines the folder: empty, this export (then resumes it), or something else, which is left
  // alone.
  void settle() {
    const std::vector<fs::path> there = find_manifests(options_.folder);
    if (there.empty()) require_empty();
    for (const fs::path& path : there) {
      const PackManifest other = decode_pack_manifest(read_file(path), path.filename().string());
      const bool own = path == manifest_path();
      if (own && options_.force) {
        remove(other);
      } else if (other.recipe != manifest_.recipe) {
        throw Error(Errc::usage,
                    options_.folder.string() + " already contains an export made with another " +
                        differences(other, manifest_) + "; choose another folder" +
                        (own ? ", or start over with --force" : ", or remove that export"));
      } else if (own) {
        go_on(other);
      }
    }
    remove_unfinished();
  }

  void require_empty() const {
    for (const auto& entry : fs::directory_iterator(options_.folder)) {
      const std::string name = entry.path().filename().string();
      // Files that other parts, started at the same moment, create first.
      const bool ours = name.substr(0, 5) == ".pack" || name.substr(0, 5) == "pack-" ||
                        name == std::string("pack.json") + kUnfinished;
      if (!ours) {
        throw Error(Errc::usage, options_.folder.string() +
                                     " contains files that are not an export (" + name +
                                     "); choose an empty folder");
      }
    }
  }

  // Keeps what is complete: of each split the shards up to the first missing one.
  void go_on(const PackManifest& other) {
    manifest_ = other;
    manifest_.cutting = cutting_of(dataset_.catalog());
    manifest_.shards.clear();
    for (PackedSplit& split : manifest_.splits) {
      if (manifest_.recipe.layout == PackLayout::webdataset) split.written = 0;
      for (const auto& [name, shard] : other.shards) {
        if (name != split.name) continue;
        if (!is_there(shard.tar) || !is_there(shard.index)) {
          manifest_.complete = false;
          break;
        }
        split.written += shard.fragments;
        manifest_.shards.emplace_back(name, shard);
      }
    }
    const auto gone = [this](const auto& table) { return !is_there(table.second); };
    const std::string lost = [&] {
      const auto found = std::find_if(manifest_.tables.begin(), manifest_.tables.end(), gone);
      return found == manifest_.tables.end() ? std::string() : found->second.file;
    }();
    if (!lost.empty()) {
      throw Error(
          Errc::bad_input,
          (options_.folder / lost).string() +
              " is missing or its length changed since it was written; start over with --force");
    }
  }

  bool is_there(const StatedFile& file) const {
    std::error_code absent;
    return fs::file_size(options_.folder / file.file, absent) == file.bytes && !absent;
  }

  // Removes the files of a manifest, and the manifest last, so that an interrupted removal can be
  // repeated.
  void remove(const PackManifest& other) {
    for (const auto& [split, shard] : other.shards) {
      fs::remove(options_.folder / shard.tar.file);
      fs::remove(options_.folder / shard.index.file);
    }
    const PackPart part{other.part, other.recipe.parts};
    for (const PackedSplit& split : other.splits) {
      if (other.recipe.layout != PackLayout::imagefolder) break;
      remove_tree(options_.folder / image_folder_name(split.name, part));
      remove_tree(options_.folder / unfinished_folder_name(split.name, part));
    }
    for (const auto& [split, table] : other.tables) fs::remove(options_.folder / table.file);
    fs::remove(options_.folder / sums_name(other.part, other.recipe.parts));
    fs::remove(manifest_path());
  }

  // Removes unfinished files of a killed run. Their names contain the split and this part, so
  // running parts are not affected.
  void remove_unfinished() {
    std::vector<fs::path> left;
    for (const auto& entry : fs::directory_iterator(options_.folder)) {
      if (!entry.is_regular_file() || entry.path().extension() != kUnfinished) continue;
      for (const std::string& split : manifest_.recipe.splits) {
        const std::string stem =
            safe_file_name(split) + part_suffix(manifest_.part, manifest_.recipe.parts) + "-";
        if (entry.path().filename().string().substr(0, stem.size()) == stem)
          left.push_back(entry.path());
      }
    }
    for (const fs::path& path : left) fs::remove(path);
  }

  void write(std::uint64_t fragments) {
    Progress progress("pack", fragments, "fragments");
    MaskRenderer masks(dataset_, options_.memory_bytes);
    PackJob job{options_, dataset_, masks, manifest_, orders_, progress, [this] { save(); }};
    switch (options_.layout) {
      case PackLayout::webdataset:
        return pack_shards(job);
      case PackLayout::imagefolder:
        return pack_image_folder(job);
      case PackLayout::coordinates:
        return pack_coordinates(job);
    }
  }

  const PackOptions& options_;
  const DatasetFolder dataset_;
  const Sampler sampler_;
  std::map<std::string, PackOrder> orders_;
  PackManifest manifest_;
};

}  // namespace

StatedFile state_file(const fs::path& folder, const std::string& name) {
  const FileReader file(folder / name);
  return {name, file.size(), sha256_of(file, 0, file.size())};
}

PackResult pack(const PackOptions& options) {
  check_options(options);
  try {
    return Packer(options).run();
  } catch (const fs::filesystem_error& error) {
    throw Error(Errc::io, std::string(error.what()));
  } catch (const Error& error) {
    if (error.code() != Errc::interrupted) throw;
    throw Error(Errc::interrupted, std::string(error.what()) + ": finished files are kept in " +
                                       options.folder.string() +
                                       ", run the same command again to resume");
  }
}

}  // namespace frag
