// SPDX-License-Identifier: Apache-2.0
//
// Builds a dataset's tables from examined sources: class numbers, groups, splits, label bitmaps,
// publishable names.
//
// Belongs to one thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/dataset/tables.h"
#include "libfrag/ingest/cut/cut_options.h"
#include "libfrag/ingest/groups/group_table.h"
#include "libfrag/ingest/read/anonymiser.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/split/found_groups.h"
#include "libfrag/ingest/store/store_writer.h"
#include "libfrag/labels/labels.h"

namespace frag {

class TableBuilder {
 public:
  // For a new dataset, or for the next version of `old`, whose store and class numbers are kept;
  // `options` are then those from adopt(). Errc::not_found if the key of an anonymous dataset is
  // missing.
  TableBuilder(const Recipe& recipe, const std::vector<Angle>& angles, const CutOptions& options,
               const DatasetFolder* old);

  // The old dataset's id; empty if there is none.
  const std::string& parent() const { return tables_.parent; }
  // How the sources of the old dataset and the added ones are decoded.
  Decoder decoder() const { return tables_.decoder; }
  // The position at which the store continues.
  StorePosition store_begin() const;

  // Errc::bad_input if the recipe's group expression does not match the file's name; checked early,
  // before hours of decoding.
  void require_group(const LabelledFile& file) const;
  void add(ExaminedSource source);
  void add(const Shard& shard) { tables_.shards.push_back(shard); }
  // With an old dataset, instead of add(): takes all sources of its next version. Its classes keep
  // their order, but only those that still have a source remain.
  void replace_old(std::vector<ExaminedSource> sources);
  // Call after that, if the classes need not keep their numbers.
  void renumber_classes();

  // The groups of these sources will be one.
  void unite(std::vector<SourcePair> ties) { ties_ = std::move(ties); }

  // Gets the tables before their split, and returns the sources that belong together.
  using Regroup = std::function<Partition(const Tables&, StatedSplits&)>;
  // Numbers the classes and assigns a split to every source. Errc::bad_input if there are too few
  // groups, or if one would lie in two splits. Afterwards, use only the next three functions.
  Tables finish(const Regroup& regroup = {});
  // As GroupTable::apply() has returned it; empty without a table.
  const std::vector<bool>& listed() const { return listed_; }
  // The original names and groups of an anonymous dataset, by their hashes; otherwise empty.
  const std::map<std::string, std::string>& originals() const;
  // Writes the key file of an anonymous dataset.
  void save_key() const;

 private:
  void take_old(const DatasetFolder& old);
  void keep_spelling(const std::string& group);
  void number_classes();
  void number_mask_classes();
  void require_one_split_per_group(const StatedSplits& stated) const;
  std::uint32_t class_number(const std::string& name) const;

  Tables tables_;
  const GroupRule groups_;
  std::optional<GroupTable> group_table_;
  std::optional<Anonymiser> anonymiser_;
  std::vector<ExaminedSource> added_;
  std::vector<SourcePair> ties_;
  std::vector<bool> listed_;
  std::map<std::string, std::uint32_t> numbers_;  // of classes, by name
  std::map<std::string, std::string> spellings_;  // of groups in the old dataset, by normal form
};

}  // namespace frag
