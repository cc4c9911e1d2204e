// SPDX-License-Identifier: Apache-2.0
//
// frag synth: writes synthetic micrographs to try the programs with.
#include <iostream>
#include <memory>

#include "libfrag/base/text.h"
#include "libfrag/ingest/cut/synth_set.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct SynthArguments {
  SynthSetOptions set;
  std::string size = "2272x1704";
};

void run(SynthArguments& arguments) {
  std::tie(arguments.set.width, arguments.set.height) = parse_size(arguments.size);
  write_synth_set(arguments.set);
  std::cout << arguments.set.folder.string() << ": " << arguments.set.classes << " classes of "
            << count_of(arguments.set.per_class, "image") << ", " << arguments.size << " pixels\n";
}

}  // namespace

void add_synth(cli::Command& program) {
  auto arguments = std::make_shared<SynthArguments>();
  cli::Command& command = program.command(
      "synth", "Write synthetic, gel-like micrographs whose classes differ only in structure",
      "frag synth images/ --classes 3 --per-class 8 --seed 1");
  command
      .argument("folder", arguments->set.folder,
                "Folder to write to, with a subfolder for each class")
      .required();
  command.option("--classes", arguments->set.classes, "Number of classes, 2 to 4");
  command.option("--per-class", arguments->set.per_class, "Number of images of each class");
  command.option("--size", arguments->size, "Size of the images in pixels").value_name("WxH");
  command.option("--seed", arguments->set.seed, "Seed of the images");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
