// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/notices.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "libfrag/base/child_process.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"

namespace frag::bridge {
namespace {

namespace fs = std::filesystem;

constexpr char kPreface[] = R"(This application is fragtrain of libfrag, under Apache-2.0.
It contains nlohmann-json (MIT, copyright Niels Lohmann) and CLI11 (BSD-3-Clause, copyright
University of Cincinnati), and carries the libraries below as separate files.

They come from packages of Debian or of a system based on it. On that system, the command
`apt-get source SOURCE=VERSION` gets their source code; https://snapshot.debian.org keeps all
versions of Debian. Their code is unchanged. `fragboinc` has left out the parts that are not loaded,
and in some it has removed other libraries from the tables for the loader;
trainer/distributed/boinc/bridge/shared_object.cc of libfrag is the source of that.

The source GCC=BUILD marks a library of GCC that is not Debian's build, although it has the licence
of the named package. Its code is at https://gcc.gnu.org/releases.html; the distributor that BUILD
names has any changes.

library, licence, package, SOURCE=VERSION
)";

// Empty if the table lacks the library. Its rows are NAME,LICENCE, each between blanks.
std::string license_of(const fs::path& library) {
  const std::string table = " " FRAG_LICENSES " ", name = library.filename();
  const std::string key = " " + name.substr(0, name.find(".so")) + ",";
  const std::size_t row = table.find(key);
  if (row == std::string::npos) return "";
  return table.substr(row + key.size(), table.find(' ', row + 1) - row - key.size());
}

// The lines "LEFT: RIGHT" that dpkg-query prints.
std::vector<std::pair<std::string, std::string>> ask_dpkg(std::vector<std::string> words) {
  words.insert(words.begin(), "/usr/bin/dpkg-query");
  if (!fs::exists(words.front()))
    throw Error(Errc::not_found, "this system has no dpkg, which knows the libraries' licences");
  std::vector<std::pair<std::string, std::string>> rows;
  for (const std::string& line : split_text(run_child(words, "/"), '\n')) {
    const std::size_t colon = line.find(": ");
    if (colon != std::string::npos && line.find(' ') > colon)  // no diversions or warnings
      rows.emplace_back(line.substr(0, colon), line.substr(colon + 2));
  }
  return rows;
}

// Packages may name a file in /lib although it is in /usr/lib.
std::map<fs::path, std::string> packages_of_files() {
  std::map<fs::path, std::string> packages;
  for (const auto& [package, file] : ask_dpkg({"--search", "*/lib/*.so*"}))
    packages[file] = packages["/usr" + file] = package.substr(0, package.find(':'));
  return packages;
}

std::map<std::string, std::string> sources_of_packages() {
  const auto rows = ask_dpkg({"--show", "-f=${Package}: ${source:Package}=${source:Version}\n"});
  return {rows.begin(), rows.end()};
}

// A GCC that is newer than the system's brings its own copies of these libraries.
bool is_of_gcc(const std::string& name) {
  constexpr std::array kNames{"libatomic", "libgcc_s",    "libgfortran",
                              "libgomp",   "libquadmath", "libstdc++"};
  return std::ranges::contains(kNames, name.substr(0, name.find(".so")));
}

// GCC writes its version into what it compiles, as in "GCC: (GNU) 16.2.0".
std::string build_of_gcc(const fs::path& library) {
  constexpr std::string_view kMark = "GCC: ";
  const std::string bytes = read_file(library);
  const std::size_t mark = bytes.find(kMark);
  return mark == std::string::npos ? "unknown" : bytes.c_str() + mark + kMark.size();
}

std::string quoted_file(const fs::path& path) {
  if (!fs::exists(path))
    throw Error(Errc::not_found, "the licence " + path.string() + " is missing on this machine");
  return "\n==== " + path.string() + " ====\n\n" + read_file(path);
}

}  // namespace

std::string notices_of(const Libraries& libraries) {
  const auto packages = packages_of_files();
  const auto sources = sources_of_packages();
  std::string text = kPreface;
  std::set<fs::path> files;
  for (const auto& [name, path] : libraries) {
    auto owner = packages.find(path);
    const bool is_newer_gcc = owner == packages.end() && is_of_gcc(name);
    const auto is_namesake = [&](const auto& file) { return file.first.filename() == name; };
    if (is_newer_gcc) owner = std::ranges::find_if(packages, is_namesake);
    if (owner == packages.end())
      throw Error(
          Errc::not_found,
          path.string() +
              " is in no package, so its licence is unknown; use the Debian package fragtrain");
    const std::string &package = owner->second, license = license_of(name);
    const std::string source = is_newer_gcc ? "GCC=" + build_of_gcc(path) : sources.at(package);
    text += join({name, license.empty() ? "see below" : license, package, source}, ", ") + "\n";
    files.insert(fs::path("/usr/share/doc") / package / "copyright");
  }
  // The packages' files only refer to these.
  for (const fs::directory_entry& common : fs::directory_iterator("/usr/share/common-licenses"))
    if (!common.is_symlink()) files.insert(common.path());
  for (const fs::path& file : files) text += quoted_file(file);
  return text;
}

std::vector<std::string> with_unknown_license(const Libraries& libraries) {
  std::vector<std::string> names;
  for (const auto& [name, path] : libraries)
    if (license_of(name).empty()) names.push_back(name);
  return names;
}

}  // namespace frag::bridge
