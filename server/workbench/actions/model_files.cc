// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/model_files.h"

#include <cstring>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"
#include "libfrag/weights/weights_reader.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/project/models.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char *kMetadata = "__metadata__", *kOurMetadata = "frag-workbench";
constexpr const char* kOpened = "opened.json";
constexpr std::size_t kLengthBytes = sizeof(std::uint64_t);  // before the header of safetensors

// The name, colours and way of counting in a file whose header has been read before; a stranger may
// have put anything there.
Json looks_in(const fs::path& file) {
  const Json header =
      parse_json(rounds::read_header(FileReader(file)).substr(kLengthBytes), file.string());
  const Json stated = Json::parse(header.at(kMetadata).value(kOurMetadata, "{}"), nullptr, false);
  Json looks{{"name", file.stem().string()}, {"colours", Json::object()}};
  const Json card = parse_json(header.at(kMetadata).value("frag", "{}"), file.string()).at("card");
  for (std::size_t number = 0; const std::string name : card.at("classes"))
    looks["colours"][name] = number++;
  looks["colours"].update(card.value("colours", Json::object()));
  if (!stated.is_object()) return looks;
  if (const Json name = stated.value("name", Json()); name.is_string() && name != "")
    looks["name"] = one_line(name.get<std::string>(), 100);
  if (const Json least = stated.value("least_area", Json());
      least.is_number_unsigned() && least <= 1'000'000'000)
    looks["settings"] = {{"per", "object"}, {"least_area", least}};
  const Json colours = stated.value("colours", Json());
  for (const auto& [name, colour] : colours.items()) {
    if (colour.is_number_unsigned()) looks["colours"][name] = colour;
  }
  return looks;
}

// Below the work folder.
fs::path file_to_open(const Project& project, int upload) {
  const fs::path folder = upload_folder(project, upload);
  std::vector<fs::path> names;
  for (const fs::directory_entry& entry : fs::directory_iterator(project.work() / folder)) {
    if (entry.path().filename() != kModuleFile) names.push_back(entry.path().filename());
  }
  if (names.size() == 1 && fs::is_regular_file(project.work() / folder / names.front()))
    return folder / names.front();
  throw http::HttpError(
      400,
      "choose one file of a model, such as weights.safetensors, and its module.pt if it has one");
}

// The bytes of a file of weights, after `change` has edited the texts in its header.
std::string with_other_metadata(const fs::path& path, const std::function<void(Json&)>& change) {
  const FileReader file(path);
  const std::string old = rounds::read_header(file);
  Json header = parse_json(old.substr(kLengthBytes), kModelFile);
  change(header[kMetadata]);
  std::string text = header.dump();
  text.resize((text.size() + kLengthBytes - 1) / kLengthBytes * kLengthBytes, ' ');
  std::string length(kLengthBytes, '\0');
  const std::uint64_t size = text.size();
  std::memcpy(length.data(), &size, kLengthBytes);
  return length + text + file.read(old.size(), file.size() - old.size());
}

}  // namespace

std::string with_other_card(const fs::path& file, const std::function<void(Json&)>& change) {
  return with_other_metadata(file, [&](Json& metadata) {
    Json stated = parse_json(metadata.at("frag").get<std::string>(), file.string());
    change(stated.at("card"));
    metadata["frag"] = stated.dump();
  });
}

std::string model_as_file(const Project& project, int number) {
  const fs::path folder = project.work() / model_folder(project, number);
  const Json made = read_json(folder / kMade);
  Json ours{{"name", made.value("name", "")}, {"colours", made.value("colours", Json::object())}};
  if (const Settings own = settings_of(made.value("settings", Json::object()), kMade);
      own.per == "object") {
    const int chosen = project.settings().least_area;
    ours["least_area"] = chosen == 0 && made.contains("file") ? own.least_area : chosen;
  }
  return with_other_metadata(folder / kModelFile,
                             [&](Json& metadata) { metadata[kOurMetadata] = ours.dump(); });
}

Task prepare_opening(Project& project, const Json& asked, int used) {
  const int upload = json_get<int>(asked, "upload", "task");
  project.consents().check_module(project.work() / file_to_open(project, upload).parent_path(),
                                  json_get_or(asked, "trust", false, "task"));
  const int number = next_number_in(project.work() / kModels, kMade, used);
  const fs::path folder = project.work() / kModels / std::to_string(number);
  remove_tree(folder);  // of a task that did not succeed
  make_folders(folder);
  write_json(folder / kOpened, {{"upload", upload}});
  return {"open", number};
}

TaskPlan plan_opening(Project& project, int number) {
  const fs::path folder = fs::path(kModels) / std::to_string(number), work = project.work();
  const fs::path file =
      file_to_open(project, json_get<int>(read_json(work / folder / kOpened), "upload", kOpened));
  project.consents().check_module(work / file.parent_path());
  const std::vector<std::string> command =
      project.on_device({"fragtrain", "report", file, "-o", folder / "report.html",
                         "--title=" + file.stem().string(), "--json"});
  return {command, work / folder / kOpenedFacts, [=, &project] {
            Json made = looks_in(work / file);
            made.update({{"file", file.filename().string()}, {"command", command}});
            const auto replace = fs::copy_options::overwrite_existing;
            fs::copy_file(work / file, work / folder / kModelFile, replace);
            if (const fs::path module = work / file.parent_path() / kModuleFile; fs::exists(module))
              fs::copy_file(module, work / folder / kModuleFile, replace);
            finish_model(project, number, std::move(made));
          }};
}

}  // namespace frag::workbench
