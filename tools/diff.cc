// SPDX-License-Identifier: Apache-2.0
//
// frag diff: shows what changed between two versions of a dataset.
#include <iostream>
#include <memory>

#include "libfrag/audit/diff.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/connection_options.h"
#include "libfrag/fetch/places.h"
#include "tools/commands.h"

namespace frag {
namespace {

constexpr std::size_t kShown = 20;

struct DiffArguments {
  std::string before, after;
  bool json = false;
  bool all = false;
};

// `split "50/50" -> "80/20"`
std::string shown(const ChangedValue& value) {
  if (value.key == "pixels") return value.key;
  return value.key + " " + value.before.dump() + " -> " + value.after.dump();
}

std::string shown(const ChangedSource& source) {
  std::vector<std::string> values;
  for (const ChangedValue& value : source.values) values.push_back(shown(value));
  return source.name + ": " + join(values, ", ");
}

const std::string& shown(const std::string& name) {
  return name;
}

Json to_json(const std::vector<ChangedValue>& values) {
  Json json = Json::object();
  for (const ChangedValue& value : values)
    json[value.key] = {{"before", value.before}, {"after", value.after}};
  return json;
}

template <class Item>
void print_list(const char* heading, const std::vector<Item>& items, bool all) {
  if (items.empty()) return;
  std::cout << "\n" << heading << "\n";
  const std::size_t count = all ? items.size() : std::min(kShown, items.size());
  for (std::size_t i = 0; i < count; ++i) std::cout << "  " << shown(items[i]) << "\n";
  if (count < items.size())
    std::cout << "  and " << format_count(items.size() - count) << " more (--all)\n";
}

void run(const DiffArguments& arguments) {
  const auto before = open_store({arguments.before}), after = open_store({arguments.after});
  const DatasetDiff diff = compare(before->catalog(), after->catalog());
  if (arguments.json) {
    Json changed = Json::object();
    for (const ChangedSource& source : diff.changed) changed[source.name] = to_json(source.values);
    std::cout << json_text({{"before", before->catalog().id()},
                            {"after", after->catalog().id()},
                            {"recipe", to_json(diff.recipe)},
                            {"added", diff.added},
                            {"removed", diff.removed},
                            {"changed", changed},
                            {"unchanged", diff.unchanged}})
              << "\n";
    return;
  }
  std::cout << "before   " << before->catalog().id() << "\nafter    " << after->catalog().id()
            << "\nsources  " << format_count(diff.added.size()) << " added, "
            << format_count(diff.removed.size()) << " removed, "
            << format_count(diff.changed.size()) << " changed, " << format_count(diff.unchanged)
            << " unchanged\n";
  print_list("recipe", diff.recipe, true);
  print_list("added", diff.added, arguments.all);
  print_list("removed", diff.removed, arguments.all);
  print_list("changed", diff.changed, arguments.all);
}

}  // namespace

void add_diff(cli::Command& program) {
  auto arguments = std::make_shared<DiffArguments>();
  cli::Command& command =
      program.command("diff", "Show what changed between two versions of a dataset",
                      "frag diff gels.frag http://lab-server:8080");
  command.argument("before", arguments->before, "Dataset folder, or a mirror").required();
  command.argument("after", arguments->after, "Dataset folder, or a mirror").required();
  command.flag("--all", arguments->all, "List all sources, not only the first 20 of each kind");
  command.flag("--json", arguments->json, "Print JSON");
  cli::add_connection_options(command);
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
