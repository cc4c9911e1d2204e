// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cutting/group_table.h"

#include <algorithm>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/labels/csv.h"
#include "libfrag/split/united_groups.h"

namespace frag {

GroupTable::GroupTable(const std::filesystem::path& file) : file_(file.string()) {
  std::ptrdiff_t source = -1, group = -1;
  read_csv(read_file(file), file_, [&](const CsvRow& row) {
    const auto column = [&row](const char* name) {
      const auto found = std::find(row.fields.begin(), row.fields.end(), name);
      return found == row.fields.end() ? -1 : found - row.fields.begin();
    };
    if (source < 0) {
      source = column("source");
      group = column("group");
      if (source < 0 || group < 0)
        refuse_line(file_, row.line, "the header must name the columns source and group");
      return;
    }
    const std::string& name = row.fields[static_cast<std::size_t>(source)];
    const std::string& wanted = row.fields[static_cast<std::size_t>(group)];
    if (name.empty() || wanted.empty())
      refuse_line(file_, row.line, "a source and a group are required");
    if (!group_of_.emplace(name, wanted).second)
      refuse_line(file_, row.line, "source " + name + " occurs twice");
  });
}

void GroupTable::apply(Tables& tables, std::size_t settled,
                       const std::map<std::string, std::string>& originals) const {
  std::vector<std::string> groups;
  std::vector<SourcePair> pairs;
  std::map<std::string, std::uint32_t> first_of;  // by the table's group
  for (std::uint32_t i = 0; i < tables.sources.size(); ++i) {
    groups.emplace_back(tables.sources.group(i));
    const std::string name(tables.sources.name(i));
    auto listed = group_of_.find(name);
    if (const auto original = originals.find(name);
        listed == group_of_.end() && original != originals.end())
      listed = group_of_.find(original->second);
    if (listed != group_of_.end())
      pairs.emplace_back(first_of.emplace(listed->second, i).first->second, i);
  }
  if (pairs.empty() && !group_of_.empty())
    throw Error(Errc::bad_input, file_ + " names none of the dataset's sources");
  const std::vector<std::string> united = unite_groups(groups, pairs);
  for (std::size_t i = settled; i < groups.size(); ++i) {
    if (united[i] != groups[i]) tables.sources.set_group(i, united[i]);
  }
}

}  // namespace frag
