// SPDX-License-Identifier: Apache-2.0
//
// frag-workbench: `frag workbench` and `frag laboratory` start it, so that the other commands of
// frag load no server.
#include <cstdlib>
#include <iostream>
#include <optional>

#include "libfrag/base/child_process.h"
#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/cli/program.h"
#include "libfrag/http/server/server.h"
#include "server/laboratory/commands.h"
#include "server/laboratory/state/project_process.h"
#include "server/workbench/tasks/commands.h"
#include "server/workbench/workbench.h"

namespace frag::workbench {
namespace {

struct Options {
  std::string folder = ".";
  int port = 0;
  bool no_browser = false;
  std::string work;
  std::string device = "auto";
};

// On a desktop, opens the address; a person without one can still type it. Every user can read a
// command line, so the browser gets a file in the private folder `of_link`, which leads there.
void open_in_browser(const std::string& address, std::optional<TemporaryFolder>& of_link) {
  if (std::getenv("DISPLAY") == nullptr && std::getenv("WAYLAND_DISPLAY") == nullptr) return;
  try {
    const std::filesystem::path link = of_link.emplace("frag-workbench").path() / "open.html";
    write_file_atomic(link, "<meta http-equiv='refresh' content='0;url=" + address + "'>\n");
    run_child({"xdg-open", link}, "/");
  } catch (const Error&) {  // the address was printed
  }
}

// From here on, messages are for the page, also those of the commands that it runs.
http::Server server_for(Workbench& workbench, int port) {
  ::setenv("FRAG_SPELLING", "labels", 1);  // NOLINT(concurrency-mt-unsafe): nothing is served yet
  set_spelling(spelling_of_page());
  http::ServerOptions listen;
  listen.port = port;
  listen.threads = 16;
  return {listen, [&workbench](http::Request& request) { return workbench.handle(request); }};
}

void wait_until_ended() {
  while (!wait_for_stop(std::chrono::seconds(1))) {
  }
}

void run_project(const std::filesystem::path& file) {
  const ProjectStart start = project_start_from_json(read_json(file));
  enter_project(start);
  ::setenv("FRAG_TABLES_STAY_INSIDE", "1", 1);  // NOLINT(concurrency-mt-unsafe): no thread runs yet
  Workbench workbench(start.files / "images", start.token, start.files / "work", start.terms);
  const http::Server server = server_for(workbench, 0);
  std::cout << server.url() << std::endl;
  wait_until_ended();
}

void run(const Options& options) {
  const std::string token = random_hex(16);
  Workbench workbench(options.folder, token, options.work, {.device = options.device});
  const http::Server server = server_for(workbench, options.port);
  const std::string address = server.url() + "/#" + token;
  std::cout << "Open this address in a browser on this machine; Ctrl-C ends the workbench:\n"
            << address << "\nYour images are only read. Results go to " << workbench.work().string()
            << std::endl;
  std::optional<TemporaryFolder> of_link;
  if (!options.no_browser) open_in_browser(address, of_link);
  wait_until_ended();
}

}  // namespace
}  // namespace frag::workbench

// `frag workbench` has checked the arguments.
int main(int argc, char** argv) {
  frag::workbench::Options options;
  std::string how, laboratory, project;
  frag::cli::Command program("frag", "The page of frag workbench.", "frag workbench images/");
  program.option("--port", options.port, "Port to listen on");
  program.option("--work", options.work, "Folder for results");
  program.option("--device", options.device, "Device for fragtrain");
  program.option("--laboratory", laboratory, "The arguments of frag laboratory, as JSON");
  program.option("--project", project, "File that describes a project of a laboratory to serve");
  program.argument("folder", options.folder, "Folder with images");
  program.argument("how", how, "no-browser, or nothing");
  program.action([&] {
    if (!laboratory.empty())
      return frag::workbench::run_laboratory(frag::parse_json(laboratory, "--laboratory"));
    if (!project.empty()) return frag::workbench::run_project(project);
    options.no_browser = !how.empty();
    frag::workbench::run(options);
  });
  return frag::cli::run_program(program, argc, argv);
}
