// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/bridge/boinc_project.h"

#include <algorithm>

#include "libfrag/base/child_process.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/rounds/result_check.h"
#include "libfrag/weights/weights_reader.h"
#include "trainer/distributed/boinc/bridge/state.h"

namespace frag::bridge {
namespace {

constexpr char kResult[] = ".safetensors", kFailure[] = ".failed";

// An uploaded file is named UNIT_INSTANCE_rRANDOM_FILE.
std::string unit_of(const std::filesystem::path& file) {
  std::string name = file.filename().string();
  for (int part = 0; part < 3; ++part) {
    const std::size_t end = name.rfind('_');
    if (end == std::string::npos)
      throw Error(Errc::usage, file.string() + " is not named like an uploaded result");
    name.resize(end);
  }
  return name;
}

bool says(const Error& error, std::string_view text) {
  return std::string_view(error.what()).find(text) != std::string_view::npos;
}

// The aggregator must refuse such a result itself, to learn that its job diverges.
bool says_diverged(const std::filesystem::path& file) {
  try {
    const Json report = rounds::WeightsReader(file).layout().report;
    return json_get<double>(report, "loss", "report") == rounds::kDivergedLoss;
  } catch (const Error&) {
    return false;
  }
}

}  // namespace

std::string BoincProject::run(std::vector<std::string> command, const std::string& input) const {
  command.front() = (folder_.project / "bin" / command.front()).string();
  return run_child(command, folder_.project, input);
}

void BoincProject::stage(const std::filesystem::path& file) {
  run({"stage_file_native", "--copy", file.string()});
}

void BoincProject::unstage(const std::string& name) {
  const std::filesystem::path path{std::string(trimmed(run({"dir_hier_path", name})))};
  std::filesystem::remove(path);
  std::filesystem::remove(path.string() + ".md5");
}

// The server replaces <OUTFILE_0/> and <UPLOAD_URL/>. It needs each element on a line of its own.
std::string BoincProject::output_template(std::uint64_t largest_result) const {
  const std::string name = "templates/fragtrain_out_" + std::to_string(largest_result);
  if (std::filesystem::exists(folder_.project / name)) return name;
  write_file_atomic(folder_.project / name,
                    "<output_template>\n"
                    "<file_info>\n"
                    "<name><OUTFILE_0/></name>\n"
                    "<generated_locally/>\n"
                    "<upload_when_present/>\n"
                    "<max_nbytes>" +
                        std::to_string(largest_result) +
                        "</max_nbytes>\n"
                        "<url><UPLOAD_URL/></url>\n"
                        "</file_info>\n"
                        "<result>\n"
                        "<file_ref>\n"
                        "<file_name><OUTFILE_0/></file_name>\n"
                        "<open_name>result.safetensors</open_name>\n"
                        "</file_ref>\n"
                        "<report_immediately/>\n"
                        "</result>\n"
                        "</output_template>\n");
  return name;
}

void BoincProject::create(const std::vector<WorkUnit>& units) {
  try {
    return create_at_once(units);
  } catch (const Error& error) {
    if (!says(error, "Duplicate entry")) throw;
  }
  if (units.size() == 1) return;
  for (const WorkUnit& unit : units) create({unit});
}

void BoincProject::create_at_once(const std::vector<WorkUnit>& units) const {
  std::string lines;
  for (const WorkUnit& unit : units) {
    lines += "--wu_name " + unit.name + " --result_template " +
             output_template(unit.largest_result) + " " + unit.task + " " + unit.weights + "\n";
  }
  run({"create_work", "--appname", kApplication, "--wu_template", kInputTemplate, "--delay_bound",
       std::to_string(deadline_), "--stdin"},
      lines);
}

void BoincProject::cancel(const std::string& unit) {
  try {
    run({"cancel_jobs", "--name", unit});
  } catch (const Error& error) {
    if (!says(error, "No workunit named")) throw;
  }
}

std::vector<Finished> BoincProject::finished() {
  std::vector<Finished> units;
  for (const auto& entry : std::filesystem::directory_iterator(folder_.results())) {
    const std::filesystem::path& path = entry.path();
    if (path.extension() == kResult) units.push_back({path.stem(), path});
    if (path.extension() == kFailure) units.push_back({path.stem(), {}});
  }
  std::ranges::sort(units, {}, &Finished::unit);
  return units;
}

void BoincProject::drop(const Finished& unit) {
  for (const char* kind : {kResult, kFailure})
    std::filesystem::remove(folder_.results() / (unit.unit + kind));
}

void check_result_file(const Folder& folder, const std::filesystem::path& file) {
  const State state = read_state(folder.state());
  const auto unit = std::ranges::find(state.units, unit_of(file), &Unit::name);
  if (unit == state.units.end()) return;  // its round is over; the aggregator no longer wants it
  const rounds::WeightsReader base(folder.weights() / unit->weights);
  const std::string fault =
      rounds::check_result(file, base.layout(), rounds::Admission{.task = unit->task}).fault;
  if (!fault.empty() && !says_diverged(file))
    throw Error(Errc::bad_input, file.string() + ": " + fault);
}

void collect_result(const Folder& folder, const std::filesystem::path& file) {
  write_file_atomic(folder.results() / (unit_of(file) + kResult), read_file(file));
}

void collect_failure(const Folder& folder, const std::string& unit) {
  if (unit.find('/') != std::string::npos)
    throw Error(Errc::usage, "\"" + unit + "\" is not the name of a work unit");
  write_file_atomic(folder.results() / (unit + kFailure), "");
}

}  // namespace frag::bridge
