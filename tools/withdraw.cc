// SPDX-License-Identifier: Apache-2.0
//
// frag withdraw: takes images out of a dataset and all its versions, and keeps them out.
#include "libfrag/cutting/withdraw.h"

#include <iostream>
#include <memory>

#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/recipe_options/recipe_options.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct WithdrawArguments {
  WithdrawOptions withdraw;
  bool json = false;
};

constexpr const char* kBeyondReach =
    "a copy loses these images at its next frag mirror; this command cannot reach your own files "
    "and tables, exports, reports, trained models, caches of features (frag cache --clear), "
    "backups, or "
    "copies that other programs made";

void print_withdrawn(const Withdrawal& withdrawal) {
  for (const WithdrawnSource& source : withdrawal.sources) {
    std::cout << "  " << source.name << " (" << source.split
              << (source.is_earlier ? ", in an earlier version" : "") << ")\n";
  }
  std::cout.flush();
}

void run(const WithdrawArguments& arguments) {
  WithdrawOptions options = arguments.withdraw;
  if (!arguments.json) options.show = print_withdrawn;
  Withdrawal done = withdraw(options);
  done.notes.emplace_back(kBeyondReach);
  print_notes(done.notes);
  if (arguments.json) {
    Json sources = Json::array();
    for (const WithdrawnSource& one : done.sources)
      sources.push_back({{"name", one.name}, {"split", one.split}, {"earlier", one.is_earlier}});
    std::cout << json_text({{"id", done.id},
                            {"before", done.before},
                            {"withdrawn", sources},
                            {"ended", done.ended},
                            {"notes", done.notes}})
              << "\n";
    return;
  }
  std::cout << options.dataset.string() << (options.dry_run ? ": would withdraw " : ": withdrew ")
            << count_of(done.sources.size(), "source")
            << (options.dry_run ? " and end " : " and ended ")
            << count_of(done.ended.size(), "version") << "\n";
  if (!options.dry_run) std::cout << "id " << done.id << "\n";
}

}  // namespace

void add_withdraw(cli::Command& program) {
  auto arguments = std::make_shared<WithdrawArguments>();
  WithdrawOptions& options = arguments->withdraw;
  cli::Command& command = program.command(
      "withdraw", "Delete a patient's images from a dataset and its versions, and keep them out",
      "frag withdraw gels.frag --group patient-17 --dry-run\n"
      "  frag withdraw gels.frag --image cells/a.png --image cells/b.png");
  command.argument("dataset", options.dataset, "Dataset folder").required();
  command.option("--group", options.groups, "Group whose images leave; may be repeated")
      .value_name("NAME")
      .one_value_each();
  command.option("--image", options.images, "Image that leaves, by its name; may be repeated")
      .value_name("NAME")
      .one_value_each();
  command.flag("--dry-run", options.dry_run, "Print what would leave, and write nothing");
  command.flag("--json", arguments->json, "Print JSON");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
