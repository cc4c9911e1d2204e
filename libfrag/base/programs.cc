// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/programs.h"

#include <unistd.h>

#include <sstream>
#include <vector>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"

namespace frag {
namespace {

bool is_program(const std::filesystem::path& file) {
  std::error_code unknown;
  return std::filesystem::is_regular_file(file, unknown) && ::access(file.c_str(), X_OK) == 0;
}

}  // namespace

std::filesystem::path own_folder() {
  std::error_code unknown;
  return std::filesystem::read_symlink("/proc/self/exe", unknown).parent_path();
}

std::string installed_program(const std::string& name) {
  if (const std::string named = environment("FRAG_TRAINER_PATH");
      name == "fragtrain" && !named.empty()) {
    if (is_program(named)) return std::filesystem::absolute(named);
    throw Error(Errc::not_found,
                "FRAG_TRAINER_PATH is " + named +
                    ", which is no program; give the path of fragtrain, or unset it");
  }
  const std::filesystem::path here = own_folder();
  std::vector<std::filesystem::path> folders{here};
  if (here.filename() == "libfrag") folders.push_back(here / "../../bin");  // from the helpers'
  std::istringstream listed(environment("PATH"));
  for (std::string folder; std::getline(listed, folder, ':');) folders.emplace_back(folder);
  for (const std::filesystem::path& folder : folders) {
    const std::filesystem::path file = (folder / name).lexically_normal();
    if (folder.is_absolute() && is_program(file)) return file;
  }
  throw Error(Errc::not_found, name + " is not installed; " + how_to_install(name));
}

// The names of the wheels are not registered with PyPI, where anyone could publish under them.
std::string how_to_install(const std::string& program) {
  const bool trains = program == "fragtrain";
  return "install the Debian package " + (program == "frag" ? "libfrag-tools" : program) +
         ", or run `pip install ./libfrag" + (trains ? "_train" : "") +
         "-" FRAG_VERSION "-*.whl` or `pip install 'git+URL" +
         (trains ? "#subdirectory=trainer" : "") + "'` with the URL of libfrag's repository";
}

}  // namespace frag
