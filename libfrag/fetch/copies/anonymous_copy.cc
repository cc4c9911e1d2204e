// SPDX-License-Identifier: Apache-2.0
#include "libfrag/fetch/copies/anonymous_copy.h"

#include <oneapi/tbb/parallel_for.h>

#include <map>
#include <ranges>

#include "libfrag/base/folder_change.h"
#include "libfrag/base/processors.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/origin.h"
#include "libfrag/ingest/store/store_writer.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

// Expressions and tables of labels may name people.
Tables nameless_tables(const DatasetFolder& dataset, const CopiedFragments& fragments) {
  const Catalog& catalog = dataset.catalog();
  Tables tables{.parent = {},
                .decoder = catalog.decoder(),
                .recipe = recipe_of_fragments(catalog.recipe()),
                .classes = catalog.classes(),
                .angles = catalog.angles(),
                .sources = {},
                .shards = {},
                .in_place = {},
                .stripped = catalog.stripped(),
                .anonymous = true,
                .packing = {}};
  Recipe& recipe = tables.recipe;
  if (!fragments) {
    if (catalog.recipe().labels.within_sources()) recipe.labels = catalog.recipe().labels;
    // The masks are stored, and the paths of a table or a region would name the images.
    LabelRule& rule = recipe.labels;
    if (!rule.places_files())
      (rule.from == LabelsFrom::mask ? rule.mask : rule.annotations) = "{name}";
    rule.table = rule.region = "";
    return tables;
  }
  recipe.fit = fragments->fit;
  if (recipe.fit != Fit::whole) {
    recipe.tile = fragments->tile;
    recipe.stride = fragments->stride;
    recipe.anchor = fragments->anchor;
  }
  recipe.angles = "0";
  recipe.min_detail = recipe.min_foreground = 0;
  tables.angles = recipe.make_angles();
  return tables;
}

// A slide is read by region, so it stays a file of its own.
SourceFile store_again(const DatasetFolder& dataset, std::uint32_t source, StoreWriter& store) {
  const Catalog& catalog = dataset.catalog();
  SourceFile file = catalog.sources()[source].file;
  const std::string extension = lower_extension(file.name);
  fs::path alone;
  if (file.shard == kNoShard) {
    alone = fs::path(catalog.in_place()) / file.name;
  } else if (const Shard& shard = catalog.shards()[file.shard]; shard.bytes == file.bytes) {
    alone = dataset.path() / shard.file;
  }
  if (alone.empty()) {
    store.add(dataset.read_source(source), extension, file);
  } else {
    store.add_alone(alone, extension, file);
  }
  return file;
}

FileToStore strip_stored(const DatasetFolder& dataset, std::uint32_t source, Source& row) {
  const Catalog& catalog = dataset.catalog();
  const fs::path path = row.file.shard == kNoShard
                            ? fs::path(catalog.in_place()) / row.file.name
                            : dataset.path() / catalog.shards()[row.file.shard].file;
  const FilePart original{std::make_shared<const FileReader>(path), row.file.offset,
                          row.file.bytes};
  return strip_source(dataset.open_source(source).file(), original, catalog.recipe(), row);
}

void copy_labels(Source& row, const LabelBits& from, LabelBits& to) {
  for (KeptClass& kept : row.kept)
    kept.offset = to.append(from.view(kept.offset, row.fragments).unpacked());
  if (!row.mask) return;
  for (MaskClass& one : row.mask->classes)
    one.offset = to.append(from.view(one.offset, row.fragments).unpacked());
}

// A slide that is used in place may consist of several files, but a store has only one.
void require_whole_files(const Catalog& original, const std::vector<CopiedSource>& sources,
                         const fs::path& folder) {
  const DatasetFolder copy(folder);
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    try {
      copy.open_source(i);
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      throw Error(Errc::bad_input,
                  std::string(original.sources().name(sources[i].source)) +
                      " cannot be read without the files around it; convert it to one TIFF file");
    }
  }
}

}  // namespace

LabelRule without_paths(LabelRule rule) {
  rule.expression = rule.table = rule.region = "";
  if (rule.within_sources())
    (rule.from == LabelsFrom::mask ? rule.mask : rule.annotations) = "{name}";
  return rule;
}

void write_anonymous_copy(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
                          const CopiedFragments& fragments, const fs::path& folder,
                          const CopyOptions& options) {
  const Catalog& catalog = dataset.catalog();
  Tables tables = nameless_tables(dataset, fragments);
  tables.mask_classes = options.mask_classes;
  if (options.storage == Storage::in_place) tables.in_place = catalog.in_place();
  if (options.storage == Storage::strip) {
    tables.stripped = true;
    tables.recipe.labels = without_paths(tables.recipe.labels);
  }
  const bool strips = tables.stripped && !catalog.stripped();
  remove_tree(folder);
  make_folders(folder / "store");
  StoreWriter store(folder, {}, [&](const Shard& shard) { tables.shards.push_back(shard); });
  std::map<std::uint32_t, SourceFile> stored;  // by the number of the file
  std::map<std::string, std::size_t> groups;
  Progress progress("copy", sources.size(), "images");
  const auto add = [&](const CopiedSource& copied, Source row, const FileToStore& stripped) {
    const auto& [source, split, group] = copied;
    if (strips) {
      store.add(stripped, row.file);
    } else if (tables.in_place.empty()) {
      const auto [file, is_new] = stored.try_emplace(catalog.sources().file_number(source));
      if (is_new) file->second = store_again(dataset, source, store);
      row.file = file->second;
    }
    if (options.mask_classes.empty())
      row.mask.reset();
    else if (row.mask)
      store.add(dataset.read_mask_file(source), lower_extension(row.mask->file.name),
                row.mask->file);
    row.name = "image" + std::to_string(tables.sources.size());
    const auto known = groups.try_emplace(group.empty() ? row.group : group, groups.size()).first;
    row.group = "group" + std::to_string(known->second);
    if (!split.empty()) row.split = split;
    if (fragments) {
      row.fragments = Tiling(row.width, row.height, tables.angles, *fragments).tiles();
      row.kept.clear();
    }
    copy_labels(row, *catalog.labels(), *tables.labels);
    tables.sources.push_back(row);
    progress.add(1);
  };
  for (const auto some : sources | std::views::chunk(4 * usable_processors())) {
    throw_if_stopped();
    std::vector<Source> rows(some.size());
    std::vector<FileToStore> files(some.size());
    oneapi::tbb::parallel_for(std::ptrdiff_t{0}, std::ssize(some), [&](std::ptrdiff_t i) {
      rows[i] = catalog.sources()[some[i].source];
      if (strips) files[i] = strip_stored(dataset, some[i].source, rows[i]);
    });
    for (const auto& [copied, row, file] : std::views::zip(some, rows, files))
      add(copied, row, file);
  }
  store.finish();
  tables.labels->seal();
  write_metadata(folder, tables);
  if (!strips && catalog.in_place() != tables.in_place)
    require_whole_files(catalog, sources, folder);
}

}  // namespace frag
