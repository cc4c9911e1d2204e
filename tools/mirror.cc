// SPDX-License-Identifier: Apache-2.0
//
// frag mirror: copies a dataset from mirrors into a folder, or updates a copy.
#include <iostream>
#include <memory>
#include <optional>

#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "libfrag/fetch/mirror_copy.h"
#include "tools/commands.h"
#include "tools/mirror_options.h"

namespace frag {
namespace {

struct MirrorArguments {
  MirrorPlaces mirrors;
  std::string folder;
  bool force = false;
  bool dry_run = false;
  double keep_days = kUsualKeepDays;
};

MirrorCopy copy_with_progress(const Mirrors& mirrors, const std::string& folder, OtherDataset other,
                              double keep_days) {
  std::optional<Progress> progress;
  return copy_dataset(
      mirrors, folder, other,
      [&progress](std::uint64_t bytes) { progress.emplace("mirror", bytes >> 10, "KiB"); },
      [&progress, left = std::uint64_t{0}](std::uint64_t bytes) mutable {
        left += bytes;
        progress->add(left >> 10);
        left &= 1023;
      },
      keep_days);
}

void run(MirrorArguments& arguments) {
  // The last argument is the folder.
  arguments.folder = arguments.mirrors.urls.back();
  if (arguments.mirrors.urls.size() < 2 || arguments.folder.find("://") != std::string::npos)
    throw Error(Errc::usage, "give the folder to copy to after the addresses, as in frag mirror " +
                                 http::shown_url(arguments.mirrors.urls.front()) + " copy.frag");
  arguments.mirrors.urls.pop_back();
  const auto mirrors =
      mirrors_for_copy(arguments.mirrors.urls, arguments.mirrors.options(), arguments.folder);
  const OtherDataset other = arguments.force ? OtherDataset::move_aside : OtherDataset::refuse;
  const MirrorCopy copy = arguments.dry_run ? plan_copy(*mirrors, arguments.folder, other)
                                            : copy_with_progress(*mirrors, arguments.folder, other,
                                                                 arguments.keep_days);
  tell_notes(copy.notes);
  const std::string would = arguments.dry_run ? "would copy dataset " : "copied dataset ";
  std::cout << arguments.folder << ": " << (copy.changed ? would : "already has dataset ")
            << mirrors->dataset() << ", " << format_bytes(copy.fetched_bytes)
            << (arguments.dry_run ? " to fetch" : " fetched");
  if (copy.kept_bytes > 0)
    std::cout << ", " << format_bytes(copy.kept_bytes) << " reused from the older dataset";
  std::cout << "\n";
  if (!copy.moved_to.empty()) {
    std::cout << "the folder that "
              << (arguments.dry_run ? "is there would be renamed to " : "was there is now ")
              << copy.moved_to.string() << "\n";
  }
}

}  // namespace

void add_mirror(cli::Command& program) {
  auto arguments = std::make_shared<MirrorArguments>();
  cli::Command& command = program.command(
      "mirror", "Copy a dataset from mirrors, or update a copy",
      "frag mirror http://one:8080 ftp://two/gels.frag gels.frag && fragd gels.frag");
  add_mirror_options(command, arguments->mirrors)
      .value_name("MIRROR... FOLDER")
      .help("Addresses of mirrors, then the folder to copy to");
  command.flag("--force", arguments->force,
               "Rename another dataset in the folder to FOLDER.old instead of refusing it");
  command.flag("--dry-run", arguments->dry_run, "Print what would be copied, and copy nothing");
  command
      .option("--keep-days", arguments->keep_days,
              "Days for which the replaced version is kept and served, for running jobs")
      .value_name("DAYS")
      .range(0, kMostKeepDays);
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
