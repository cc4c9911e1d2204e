// SPDX-License-Identifier: Apache-2.0
//
// frag workbench: starts the program frag-workbench, so that other commands load no server.
#include <unistd.h>

#include <filesystem>
#include <memory>

#include "libfrag/base/error.h"
#include "libfrag/base/programs.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct WorkbenchArguments {
  std::string folder = ".";
  int port = 0;
  bool no_browser = false;
};

// Replaces this process.
void run(const WorkbenchArguments& arguments) {
  const std::string program = (own_folder() / FRAG_WORKBENCH_PATH).lexically_normal();
  const std::string port = std::to_string(arguments.port);
  ::execl(program.c_str(), "frag", "--port", port.c_str(), "--", arguments.folder.c_str(),
          arguments.no_browser ? "no-browser" : nullptr, nullptr);
  throw_errno("start", program);
}

}  // namespace

void add_workbench(cli::Command& program) {
  auto arguments = std::make_shared<WorkbenchArguments>();
  cli::Command& command =
      program.command("workbench", "Make a dataset and train a network on a page in the browser",
                      "frag workbench images/");
  command.argument("folder", arguments->folder,
                   "Folder with images; datasets and networks are written there");
  command.option("--port", arguments->port, "Port of the page on this machine (0: any free port)")
      .range(0, 65535);
  command.flag("--no-browser", arguments->no_browser, "Only print the page's address");
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
