// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/prepare.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "trainer/distributed/boinc/bridge/app_version.h"
#include "trainer/distributed/boinc/bridge/application.h"
#include "trainer/distributed/boinc/bridge/boinc_project.h"
#include "trainer/distributed/boinc/bridge/folder.h"

namespace frag::bridge {
namespace {

namespace fs = std::filesystem;

// Weights keep their place until the bridge removes them: the project would delete them with the
// first finished unit. Quorum 1, because two hosts would send the same bytes.
constexpr char kInput[] = R"(<input_template>
<file_info>
<number>0</number>
</file_info>
<file_info>
<number>1</number>
<no_delete/>
</file_info>
<workunit>
<file_ref>
<file_number>0</file_number>
<open_name>task.json</open_name>
</file_ref>
<file_ref>
<file_number>1</file_number>
<open_name>start.safetensors</open_name>
</file_ref>
<target_nresults>1</target_nresults>
<min_quorum>1</min_quorum>
<max_success_results>1</max_success_results>
<max_error_results>3</max_error_results>
<max_total_results>4</max_total_results>
<rsc_fpops_est>1e11</rsc_fpops_est>
<rsc_fpops_bound>1e17</rsc_fpops_bound>
<rsc_memory_bound>1e9</rsc_memory_bound>
<rsc_disk_bound>4e9</rsc_disk_bound>
</workunit>
</input_template>
)";

// The validator reads 0 as valid, 3 as "ask again later" and every other status as invalid.
constexpr char kCheck[] = R"("$fragboinc" check --project "$project" "$@"
case $? in
  0) exit 0 ;;
  3) exit 1 ;;
  *) exit 3 ;;
esac
)";

// The assimilator would end for good after another status.
constexpr char kAssimilate[] = R"("$fragboinc" collect --project "$project" "$@"
exit 0
)";
constexpr char kBridge[] = R"(exec "$fragboinc" run --project "$project" "$@"
)";

// BOINC's default credit suits units of one size; ours differ from job to job.
constexpr char kNext[] = R"(
Next:
1. Add to project.xml, inside <boinc>:
     <app>
       <name>fragtrain</name>
       <user_friendly_name>Fragments</user_friendly_name>
     </app>
2. Add to config.xml, inside <config>:
     <next_rpc_delay>3</next_rpc_delay>
     <maintenance_delay>60</maintenance_delay>
   and inside <daemons>:
     <daemon>
       <cmd>script_validator --app fragtrain --credit_from_runtime --sleep_interval 1 )"
                         R"(--init_script frag_check</cmd>
     </daemon>
     <daemon>
       <cmd>script_assimilator --app fragtrain --sleep_interval 1 --script frag_assimilate</cmd>
     </daemon>
     <daemon>
       <cmd>frag_bridge --aggregator http://127.0.0.1:8090 --mirror http://HOST:PORT</cmd>
     </daemon>
3. Change these in config.xml, so that hosts get work soon and strangers cannot upload files:
     <min_sendwork_interval>1</min_sendwork_interval>
     <dont_generate_upload_certificates>0</dont_generate_upload_certificates>
     <ignore_upload_certificates>0</ignore_upload_certificates>
     <cmd>feeder -d 3 --sleep_interval 1</cmd>
     <cmd>transitioner -d 3 --sleep_interval 1</cmd>
4. Run in the project's folder: bin/xadd && bin/update_versions && bin/start
If the project already runs, only this is left: bin/update_versions
)";

void write_calling_script(const fs::path& project, const char* name, const char* text) {
  const std::string program = fs::read_symlink("/proc/self/exe");
  write_executable(project / "bin" / name, "#!/bin/sh\nproject='" + project.string() +
                                               "'\nfragboinc='" + program + "'\n" + text);
}

void expect_project(const fs::path& project) {
  for (const char* needed : {"config.xml", "bin/create_work"}) {
    if (fs::exists(project / needed)) continue;
    throw Error(Errc::usage, project.string() + " is not a BOINC project: it has no " + needed +
                                 "; create one with BOINC's make_project");
  }
  if (project.string().find('\'') != std::string::npos)
    throw Error(Errc::usage, project.string() + ": the project's path must not contain a quote");
}

std::string add_application(const fs::path& project, const ApplicationOptions& options) {
  const Application application(project);
  for (const std::string& folder : options.packed) application.add_packed(folder);
  if (options.installed) application.add_script();
  if (options.packed.empty() && !options.installed) application.add_own();
  return application.summary();
}

}  // namespace

std::string prepare_project(const fs::path& given, const ApplicationOptions& application) {
  const Folder folder{fs::absolute(given).lexically_normal()};
  const fs::path& project = folder.project;
  expect_project(project);
  make_folders(folder.weights());
  make_folders(folder.results());
  fs::permissions(folder.path(), fs::perms(0700));
  write_file_atomic(project / kInputTemplate, kInput);
  write_calling_script(project, "frag_check", kCheck);
  write_calling_script(project, "frag_assimilate", kAssimilate);
  write_calling_script(project, "frag_bridge", kBridge);
  const std::string versions = add_application(project, application);
  return project.string() + " is prepared.\n" + versions + kNext;
}

std::string note_on_credit(const fs::path& project) {
  const fs::path config = project / "config.xml";
  if (!may_read(config)) return "";
  for (const std::string& element : split_text(read_file(config), '<')) {
    const std::vector<std::string> words = split_text(trimmed(element), ' ');
    const auto has = [&](const char* word) { return std::ranges::count(words, word) > 0; };
    if (has(kApplication) && has("--no_credit"))
      return "note: volunteers get no credit, because " + config.string() +
             " starts the validator with --no_credit; replace that with --credit_from_runtime\n";
  }
  return "";
}

}  // namespace frag::bridge
