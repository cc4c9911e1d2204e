// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/ingest/groups/group_table.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/ingest/split/kept_splits.h"
#include "libfrag/ingest/split/splits.h"
#include "libfrag/ingest/store/new_version.h"

namespace frag {
namespace {

// Without a group expression, a file forms a group with all its pages and boxes, which follow a '#'
// in source names. A set is different: its images merely share a file.
std::string file_of(const Source& source, const Recipe& recipe) {
  return recipe.labels.from == LabelsFrom::set ? source.name : file_of_source(source.name);
}

void group_anew(Tables& tables) {
  const GroupRule rule(tables.recipe.group);
  for (std::size_t i = 0; i < tables.sources.size(); ++i) {
    const Source source = tables.sources[i];
    tables.sources.set_group(
        i, rule.is_given() ? rule.group_of(source.name) : file_of(source, tables.recipe));
  }
}

// Earlier versions took two Unicode forms of one name for two groups.
void unite_forms(Tables& tables) {
  for (std::size_t i = 0; i < tables.sources.size(); ++i) {
    const std::string group(tables.sources.group(i));
    if (is_ascii(group) || group == tables.sources.name(i)) continue;
    if (const std::string form = normal_form(group); form != group)
      tables.sources.set_group(i, form);
  }
}

using Column = std::string_view (SourceTable::*)(std::size_t) const;

bool same(const SourceTable& one, const SourceTable& other, Column column) {
  for (std::size_t i = 0; i < one.size(); ++i) {
    if ((one.*column)(i) != (other.*column)(i)) return false;
  }
  return true;
}

// True if `before`, the same dataset at some time, has the recipe and groups of `wanted` and the
// split that its own splitter gives them. False for a split that the labels stated.
bool has_wanted_split(const Tables& before, Tables wanted) {
  if (!(before.recipe == wanted.recipe) ||
      !same(before.sources, wanted.sources, &SourceTable::name) ||
      !same(before.sources, wanted.sources, &SourceTable::group))
    return false;
  wanted.splitter = before.splitter;
  assign_splits(wanted, parse_split(wanted.recipe.split), wanted.recipe.seed);
  return same(before.sources, wanted.sources, &SourceTable::split);
}

// The kept version of the dataset that has the wanted split; empty if there is none.
std::string find_wanted_split(const KeptSplits& kept, const Tables& wanted) {
  for (const std::string& id : kept.ids()) {
    try {
      if (has_wanted_split(kept.tables(id), wanted)) return id;
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;  // images were added since
    }
  }
  return {};
}

}  // namespace

std::string resplit(const std::filesystem::path& folder, const ResplitOptions& options) {
  const DatasetFolder old(folder);
  Tables tables = old.read_tables();
  tables.parent = old.catalog().id();
  Recipe& recipe = tables.recipe;
  if (options.split) recipe.split = complete_split(*options.split);
  if (options.folds) recipe.split = std::to_string(*options.folds) + " folds";
  recipe.seed = options.seed.value_or(recipe.seed);
  if (options.group) {
    recipe.group = *options.group;
    recipe.validate();
    if (tables.anonymous)
      throw Error(Errc::usage,
                  folder.string() + ": its names are hashes, so no expression can group them");
    group_anew(tables);
  }
  unite_forms(tables);
  if (!options.groups.empty()) GroupTable(options.groups).apply(tables);
  if (has_wanted_split(old.read_tables(), tables)) return old.catalog().id();
  const KeptSplits kept(old);
  if (const std::string id = find_wanted_split(kept, tables); !id.empty()) {
    kept.restore(id);
    return id;
  }
  tables.splitter = splitter_for(tables);
  assign_splits(tables, parse_split(recipe.split), recipe.seed);
  kept.keep();
  return publish_version(old, tables, keep_days_of_split(old, tables));
}

std::string undo_resplit(const std::filesystem::path& folder) {
  const DatasetFolder dataset(folder);
  const std::string& parent = dataset.catalog().parent();
  const KeptSplits kept(dataset);
  const std::vector<std::string> ids = kept.ids();
  if (parent.empty() || std::find(ids.begin(), ids.end(), parent) == ids.end()) {
    throw Error(Errc::usage, folder.string() +
                                 ": there is no earlier split; only the splits that frag split "
                                 "replaced are kept, next to the dataset");
  }
  kept.restore(parent);
  return parent;
}

}  // namespace frag
