// SPDX-License-Identifier: Apache-2.0
//
// frag verify: checks that the files are still as they were written.
#include "libfrag/audit/verify.h"

#include <iostream>
#include <memory>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct VerifyArguments {
  std::vector<std::string> places;
  bool pixels = false;
  bool json = false;
};

bool only_unfinished(const VerifyReport& report) {
  return report.unfinished > 0 && report.unfinished == report.damage.size();
}

void print(const VerifyReport& report) {
  for (const Damage& damage : report.damage)
    std::cerr << report.place << ": " << to_line(damage) << "\n";
  for (const std::string& note : report.notes)
    std::cerr << report.place << ": note: " << note << "\n";
  const std::string inside = report.kind == "dataset" ? "source" : "member";
  std::cout << report.place << ": "
            << (report.whole()            ? "intact"
                : report.refused          ? "REFUSED"
                : only_unfinished(report) ? "NOT FINISHED"
                                          : "DAMAGED")
            << ", " << count_of(report.files, "file") << ", " << count_of(report.members, inside)
            << " checked\n";
}

std::string remedy(const VerifyReport& report) {
  if (only_unfinished(report)) return "run the same frag pack again to finish the export";
  if (report.refused) return "follow the advice above";
  if (report.in_place) return "restore the images named above, or cut again";
  const std::string replace = "replace the files named above from an intact copy";
  return report.kind == "dataset" ? replace + ", or delete the dataset and copy it again" : replace;
}

void run(const VerifyArguments& arguments) {
  Json reports = Json::array();
  std::size_t damaged = 0, unfinished = 0, refused = 0;
  std::set<std::string> remedies;
  for (const std::string& place : arguments.places) {
    const VerifyReport report =
        verify(place, arguments.pixels ? PixelCheck::decode : PixelCheck::skip);
    damaged += report.whole() ? 0 : 1;
    unfinished += only_unfinished(report) ? 1 : 0;
    refused += report.refused ? 1 : 0;
    if (!report.whole()) remedies.insert(remedy(report));
    arguments.json ? reports.push_back(to_json(report)) : print(report);
  }
  if (arguments.json)
    std::cout << json_text({{"whole", damaged == 0}, {"places", reports}}, 1) << "\n";
  if (damaged > 0) {
    throw Error(Errc::bad_input, std::to_string(damaged) + " of " +
                                     count_of(arguments.places.size(), "place") +
                                     (unfinished == damaged ? " unfinished; "
                                      : refused == damaged  ? " refused; "
                                                            : " damaged; ") +
                                     join({remedies.begin(), remedies.end()}, "; "));
  }
}

}  // namespace

void add_verify(cli::Command& program) {
  auto arguments = std::make_shared<VerifyArguments>();
  cli::Command& command =
      program.command("verify", "Check datasets, exports and shards against their checksums",
                      "frag verify gels.frag shards/ && frag verify shards/train-000000.tar");
  command
      .argument("places", arguments->places,
                "Dataset folders, folders written by frag pack, or single shards")
      .required();
  command.flag("--pixels", arguments->pixels, "Also decode the images and check their pixels");
  command.flag("--json", arguments->json, "Print JSON");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
