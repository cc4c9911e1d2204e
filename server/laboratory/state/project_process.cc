// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/state/project_process.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <span>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/text.h"
#include "server/confinement.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr std::array kVariablesOfPlaces{"SSL_CERT_FILE",   "SSL_CERT_DIR",
                                        "CURL_CA_BUNDLE",  "REQUESTS_CA_BUNDLE",
                                        "FRAG_BIOFORMATS", "FRAG_TRAINER_PATH"};

// A wheel's programs find their libraries in other packages of the same environment.
void add_installation(const fs::path& folder, std::vector<fs::path>& places) {
  places.push_back(folder);
  for (const char* name : {"lib", "lib64", "libexec", "share/libfrag", "share/javascript"})
    places.push_back(folder.parent_path() / name);
  for (fs::path above = folder; above.has_relative_path(); above = above.parent_path()) {
    if (above.filename() == "site-packages") places.push_back(above);
  }
}

// Entries of the folder whose names begin like that.
void add_entries(const fs::path& folder, std::string_view start, std::vector<fs::path>& places) {
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, absent)) {
    if (entry.path().filename().string().starts_with(start)) places.push_back(entry.path());
  }
}

// The operator's credentials, and the places of the operator's caches.
void remove_operators_variables() {
  std::vector<std::string> names{
      "FRAG_TOKEN",   "FRAG_MIRROR_TOKENS",    "FRAG_CERT",     "FRAG_KEY",
      "HF_HUB_CACHE", "HUGGINGFACE_HUB_CACHE", "HF_TOKEN_PATH", "XDG_CONFIG_HOME",
      "HF_TOKEN",     "HUGGING_FACE_HUB_TOKEN"};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (text.starts_with("AWS_")) names.emplace_back(text.substr(0, text.find('=')));
  }
  for (const std::string& name : names) ::unsetenv(name.c_str());
}

}  // namespace

Json to_json(const ProjectStart& start) {
  return {{"files", start.files},
          {"encoders", start.encoders},
          {"token", start.token},
          {"device", start.terms.device},
          {"encoder", start.terms.encoder},
          {"invitation", start.terms.invitation},
          {"readable", start.readable},
          {"programs", start.programs},
          {"writes_proc", start.writes_proc},
          {"label", start.label},
          {"folders", start.terms.folders},
          {"secret", start.terms.secret},
          {"task_minutes", start.terms.task_minutes},
          {"task_memory", start.terms.task_memory}};
}

ProjectStart project_start_from_json(const Json& json) {
  return {.files = json.at("files").get<fs::path>(),
          .encoders = json.at("encoders").get<fs::path>(),
          .token = json.at("token"),
          .label = json.at("label"),
          .terms = {.device = json.at("device"),
                    .is_shared = true,
                    .encoder = json.at("encoder"),
                    .invitation = json.at("invitation").get<fs::path>(),
                    .folders = json.at("folders").get<std::vector<fs::path>>(),
                    .secret = json.at("secret"),
                    .task_minutes = json.at("task_minutes"),
                    .task_memory = json.at("task_memory")},
          .readable = json.at("readable").get<std::vector<fs::path>>(),
          .programs = json.at("programs").get<std::vector<fs::path>>(),
          .writes_proc = json.value("writes_proc", false)};
}

void anchor_variables() {
  for (const char* name : kVariablesOfPlaces) {
    if (const std::string path = environment(name); !path.empty() && fs::exists(path))
      ::setenv(name, fs::absolute(path).c_str(), 1);
  }
}

std::vector<fs::path> places_of_programs() {
  std::vector<fs::path> places;
  for (const fs::path& folder : folders_of_libraries()) {
    places.push_back(folder);
    // An environment of conda keeps its fonts next to its libraries.
    for (const char* name : {"etc/fonts", "fonts", "share/fontconfig", "var/cache/fontconfig"})
      places.push_back(folder.parent_path() / name);
  }
  places.insert(places.end(), {"/usr", "/bin", "/sbin", "/lib", "/lib64", own_folder()});
  const fs::path trainer = fs::canonical(installed_program("fragtrain")).parent_path();
  add_installation(trainer, places);
  if (fs::exists(trainer / "python3")) {  // a wheel's command is a script for that interpreter
    places.push_back(trainer.parent_path() / "pyvenv.cfg");
    add_installation(fs::canonical(trainer / "python3").parent_path(), places);
  }
  std::error_code closed;
  for (const std::string& folder : split_text(environment("PATH"), ':')) {
    for (const char* program : {"env", "flock", "setpriv", "timeout", "java", "bfconvert"}) {
      const fs::path file = fs::canonical(fs::path(folder) / program, closed);
      if (closed || !folder.starts_with('/')) continue;
      add_installation(file.parent_path(), places);
      if (file.filename() == "java") places.push_back(file.parent_path().parent_path() / "conf");
    }
  }
  return places;
}

void enter_project(const ProjectStart& start) {
  const fs::path home = start.files / "home", temporary = home / "tmp";
  remove_tree(temporary);  // a killed command may have left images there
  for (const fs::path& folder : {start.files / "images", temporary, start.encoders})
    make_folders(folder);
  remove_operators_variables();
  for (const auto& [name, folder] : {std::pair{"HOME", home},
                                     {"TMPDIR", temporary},
                                     {"XDG_CACHE_HOME", home / "cache"},
                                     {"XDG_STATE_HOME", home / "state"},
                                     {"HF_HOME", start.encoders}})
    ::setenv(name, folder.c_str(), 1);
  ::setenv("HF_HUB_OFFLINE", "1", 1);
  ::setenv("FRAG_JOB_LABEL", start.label.c_str(), 1);
  // Java ignores TMPDIR, and Bio-Formats unpacks its decoders there.
  const char* own = std::getenv("JAVA_TOOL_OPTIONS");
  ::setenv("JAVA_TOOL_OPTIONS", (std::string(own ? own : "") + " -Djava.io.tmpdir=.").c_str(), 1);
  // If the machine runs out of memory, the kernel shall end a project and not the server.
  std::ofstream("/proc/self/oom_score_adj") << 500;

  AllowedPlaces places{.writable = {start.files, "/dev/null", "/dev/dri", "/dev/kfd", "/dev/dxg"},
                       .readable = start.readable,
                       .programs = start.programs};
  add_entries("/dev", "nvidia", places.writable);
  if (start.writes_proc) places.writable.emplace_back("/proc");  // its children have other numbers
  places.readable.insert(places.readable.end(),
                         {start.encoders, "/dev/urandom", "/dev/random", "/dev/zero", "/proc",
                          "/sys", "/var/cache/fontconfig", "/var/lib/ca-certificates"});
  for (const char* name :
       {"ld.so.cache", "hosts", "host.conf", "resolv.conf", "nsswitch.conf", "gai.conf",
        "localtime", "fonts", "ssl/certs", "ssl/cert.pem", "ssl/ca-bundle.pem", "ssl/openssl.cnf",
        "pki/ca-trust", "pki/tls/certs", "pki/tls/openssl.cnf", "crypto-policies"})
    places.readable.push_back(fs::path("/etc") / name);
  add_entries("/etc", "java", places.readable);
  for (const char* name : kVariablesOfPlaces) places.readable.emplace_back(environment(name));
  if (!confine(places)) throw Error(Errc::refused, "this kernel cannot confine a project");
}

}  // namespace frag::workbench
