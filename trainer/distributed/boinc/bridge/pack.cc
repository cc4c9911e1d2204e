// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/pack.h"

#include <sys/utsname.h>

#include "libfrag/base/child_process.h"
#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "trainer/distributed/boinc/bridge/app_version.h"
#include "trainer/distributed/boinc/bridge/notices.h"
#include "trainer/distributed/boinc/bridge/platform.h"
#include "trainer/distributed/boinc/bridge/shared_object.h"
#include "trainer/distributed/boinc/bridge/task_libraries.h"

namespace frag::bridge {
namespace {

namespace fs = std::filesystem;

// A client keeps the files in its folder of the project, and starts this in a task's own folder.
constexpr char kScriptBegin[] = R"(#!/bin/sh
set -e
files=$(cd "${0%/*}" && pwd)
place() { mkdir -p "${2%/*}" && ln -sf "$files/$1" "$2"; }
)";
constexpr char kScriptEnd[] = R"(
# The host's modules and settings would not fit our libraries, and its /tmp may be read-only.
unset LD_PRELOAD
export LC_ALL=C OPENSSL_CONF=/dev/null GIO_MODULE_DIR=/dev/null VIPSHOME="$PWD/lib" TMPDIR="$PWD"
export OMP_WAIT_POLICY=passive
for file in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt \
  /etc/ssl/ca-bundle.pem; do
  if [ -e "$file" ]; then export SSL_CERT_FILE="${SSL_CERT_FILE:-$file}"; fi
done
exec "lib/$loader" --inhibit-cache --library-path lib lib/fragtrain boinc "$@"
)";

const Platform& this_platform() {
  utsname system{};
  ::uname(&system);
  const std::string processor = system.machine;
  for (const Platform& platform : kPlatforms)
    if (std::string_view(platform.name).starts_with(processor + "-")) return platform;
  throw Error(Errc::not_found, "there is no application for the processor " + processor);
}

fs::path learning_program() {
  const fs::path fragtrain = fs::canonical(installed_program("fragtrain"));
  fs::path program = (fragtrain.parent_path() / FRAG_LEARN_PATH).lexically_normal();
  if (fs::exists(program)) return program;
  throw Error(Errc::not_found, fragtrain.string() +
                                   " cannot be packed: it is neither from the Debian package "
                                   "fragtrain nor built from source");
}

// Returns the line of the script that gives the file its name again.
std::string add_object(AppVersionWriter& writer, const fs::path& name, const fs::path& file) {
  SharedObject object(file);
  object.stop_needing(is_left_out);
  const std::string stored = writer.add(name.filename(), object.loaded_bytes());
  return "place " + stored + " lib/" + name.string() + "\n";
}

// Loading runs the libraries' constructors, which might call one that is left out.
void try_to_start(const fs::path& script) {
  const TemporaryFolder slot("fragboinc");
  try {
    run_child({"env", "LD_BIND_NOW=1", script, "--help"}, slot.path());
  } catch (const Error& error) {
    if (error.code() != Errc::io) throw;
    remove_tree(script.parent_path());
    throw Error(Errc::not_found,
                "fragtrain does not start with the packed libraries of this "
                "system, which differ from Debian 12's: " +
                    std::string(error.what()));
  }
}

}  // namespace

fs::path pack_application(const fs::path& folder) {
  const Platform& platform = this_platform();
  const fs::path program = learning_program(), loader = platform.loader;
  fs::path version = fs::absolute(folder) / platform.name;
  const Libraries libraries = libraries_of_tasks(loader, program);
  const std::string notices = notices_of(libraries);

  AppVersionWriter writer(version);
  std::string script = kScriptBegin + ("loader=" + loader.filename().string() + "\n");
  script += add_object(writer, "fragtrain", program);
  for (const auto& [name, file] : libraries) script += add_object(writer, name, file);
  const std::string licenses = writer.add("licenses.txt", notices);
  try_to_start(version / writer.finish("fragtrain-start", script + kScriptEnd));

  if (const auto unknown = with_unknown_license(libraries); !unknown.empty()) {
    tell_note("libfrag does not know the licences of " + join(unknown, ", ") + "; read them in " +
              licenses + " before you pass the application on");
  }
  return version;
}

}  // namespace frag::bridge
