// SPDX-License-Identifier: Apache-2.0
//
// frag workbench: starts the program frag-workbench, so that other commands load no server.
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/programs.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct WorkbenchArguments {
  std::string folder = ".";
  int port = 0;
  bool no_browser = false;
  std::string work;
  std::string device = "auto";
};

void run(const WorkbenchArguments& arguments) {
  std::vector<std::string> words{"--port", std::to_string(arguments.port)};
  if (!arguments.work.empty()) words.push_back("--work=" + arguments.work);
  words.push_back("--device=" + arguments.device);
  words.insert(words.end(), {"--", arguments.folder});
  if (arguments.no_browser) words.emplace_back("no-browser");
  become_workbench(std::move(words));
}

}  // namespace

void become_workbench(std::vector<std::string> words) {
  const std::string program = (own_folder() / FRAG_WORKBENCH_PATH).lexically_normal();
  if (!std::filesystem::exists(program)) {
    throw Error(Errc::io, program +
                              " is missing; install frag again, which includes it. After "
                              "./quickstart, build it with ./install");
  }
  words.insert(words.begin(), "frag");
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  ::execv(program.c_str(), pointers.data());
  throw_errno("start", program);
}

void add_workbench(cli::Command& program) {
  auto arguments = std::make_shared<WorkbenchArguments>();
  cli::Command& command = program.command(
      "workbench", "Label, train, measure and compare in a browser", "frag workbench images/");
  command.argument("folder", arguments->folder, "Folder with images");
  command.option("--work", arguments->work, "Folder for models, corrections and results")
      .value_name("DIR")
      .default_text("FOLDER.workbench");
  command.option("--port", arguments->port, "Port of the page on this machine (0: any free port)")
      .range(0, 65535);
  command
      .option("--device", arguments->device,
              "Device to compute on: cpu, cuda, cuda:1, or auto (a GPU if one is usable)")
      .value_name("DEVICE");
  command.flag("--no-browser", arguments->no_browser, "Only print the page's address");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
