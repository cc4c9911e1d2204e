// SPDX-License-Identifier: Apache-2.0
//
// A part has the name of a run and those of its settings that name no file. The head of its result
// has the name and the run's record, and each file of its folder is a tensor.
#include "trainer/grid/fit_parts.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/fields.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "trainer/grid/part_sizes.h"
#include "trainer/prediction/image_parts.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t kLargestSetting = std::int64_t{1} << 40;

// fit.toml would name the worker's folders, and a checkpoint is of no use without them.
bool travels_back(const fs::path& name) {
  const std::string folder = name.parent_path(), file = name.filename();
  const bool is_of_fold = folder.starts_with("fold") && parse_integer(folder.substr(4));
  constexpr std::array kFiles{"weights.safetensors", "best.safetensors", "run.json", "history.csv",
                              "folds.json"};
  return (folder.empty() || is_of_fold) && std::ranges::contains(kFiles, file);
}

Json part_of_run(const SweepRun& run, const std::string& model) {
  const FitConfig& config = run.config;
  Json hurdles = Json::array();
  for (const auto& hurdle : config.hurdles) hurdles.push_back(hurdle ? Json(*hurdle) : Json());
  Json part{{"run", run.name},
            {"model", model},
            {"split", config.split},
            {"seed", config.seed},
            {"watch", config.watch},
            {"patience", config.patience},
            {"balance", config.balance},
            {"repeats", config.repeats == true},
            {"hurdles", hurdles},
            {"training", config.training},
            {"learned", !config.from.empty()}};
  if (config.folds) part["folds"] = *config.folds;
  if (config.count) part["count"] = *config.count;
  if (config.input) part["input"] = *config.input;
  if (config.pooling == kPoolingOfDepths)
    part["pooling"] = config.pooling;  // others are in the card
  return part;
}

// A job must not make a worker open a file of its own, so the model must be one of ours.
FitConfig config_of_part(const Json& part) {
  const std::string what = "the run";
  const Fields fields(part, what);
  FitConfig config{
      .model = model_info(fields.text("model")).name,
      .split = fields.text("split"),
      .seed = json_get<std::uint64_t>(part, "seed", what),
      .training = fields.at("training"),
      .patience = fields.integer("patience", 0, kLargestSetting),
      .watch =
          kWatchNames[fields.position("watch", {std::begin(kWatchNames), std::end(kWatchNames)})],
      .quiet = true,
      .balance = fields.text("balance"),
      .repeats = fields.truth("repeats")};
  if (!config.training.is_object()) fields.fail("training", "must be an object");
  if (fields.has("folds")) config.folds = fields.integer("folds", 2, 100);
  if (fields.has("count")) config.count = fields.integer("count", 1, kLargestSetting);
  if (fields.has("input")) config.input = fields.integer("input", 1, 4096);
  if (fields.has("pooling")) config.pooling = fields.text("pooling");
  for (const Json& hurdle : json_get<std::vector<Json>>(part, "hurdles", what))
    config.hurdles.push_back(hurdle.is_number() ? std::optional(hurdle.get<double>())
                                                : std::nullopt);
  return config;
}

// Runs of one job begin with the same learned weights, or all with random ones.
std::string start_of(const FitConfig& config) {
  if (config.from.empty()) return "";
  return Json{config.from, config.pooling, config.model.value_or(""), config.input.value_or(0),
              config.training.value("pad", false)}
      .dump();
}

GridWork work_of_runs(const GridData& data, Access& access,
                      const std::vector<const SweepRun*>& runs) {
  constexpr std::uint64_t kBytesOfFold = 1 << 20, kBytesOfSource = 256;
  constexpr double kTrainingFactor = 4, kLeastSecondsOfRun = 60;
  const Catalog& catalog = access.catalog();
  GridWork work{.name = {}, .compute = {kFitParts}, .seconds_of_part = kLeastSecondsOfRun};
  for (const SweepRun* run : runs) {
    const std::vector<FitPlan> plans = plans_of(run->config, catalog);
    const FitTask task(run->config, access, plans.front());
    if (task.module()) {
      throw Error(
          Errc::usage,
          "a sweep on a grid cannot train a TorchScript module; leave out <invitation>"_spelled);
    }
    if (!run->config.from.empty() && work.weights.empty())
      work.weights = without_seen_images(task.new_network().weights());
    const ModelSize size = task.size();
    work.compute.parts.push_back(part_of_run(*run, task.identity().at("model")));
    const std::uint64_t of_weights =
        std::max<std::uint64_t>(work.weights.size(), size.parameters * sizeof(float));
    work.compute.result_bytes = std::max<std::uint64_t>(
        work.compute.result_bytes,
        plans.size() * (3 * of_weights + kBytesOfFold + kBytesOfSource * catalog.sources().size()));
    const auto fragments = static_cast<double>(plans.size() * task.count()) *
                           static_cast<double>(task.settings().epochs);
    work.seconds_of_part = std::max(
        work.seconds_of_part,
        kTrainingFactor * fragments * seconds_of_operations(static_cast<double>(size.operations)));
  }
  work.name = "sweep " + sha256_hex(data.catalog().id() +
                                    fs::absolute(runs.front()->config.run).parent_path().string())
                             .substr(0, 12);
  return work;
}

// The run names the copy that it has read. Ids have one length, so headers stay valid.
std::string naming_original(std::string file, const std::string& copy,
                            const std::string& original) {
  for (auto at = file.find(copy); at != std::string::npos; at = file.find(copy, at + 1))
    file.replace(at, copy.size(), original);
  return file;
}

// The worker has known only stripped files, and nothing of what its first weights had seen.
std::string with_facts_of_files(std::string file, const ModelCard& own) {
  rounds::ModelWeights weights = rounds::read_weights(rounds::parse_weights(std::move(file)));
  ModelCard card = model_card_from_json(weights.layout.card, "its result");
  card.files = own.files;
  card.dyes = own.dyes;
  card.labels = own.labels;
  card.seen = own.seen;
  weights.layout.card = to_json(card);
  return rounds::write_weights(weights);
}

void store_run(const SweepRun& run, const ComputedPart& part, const GridData& data,
               Access& access) {
  const fs::path folder = run.config.run;
  remove_run(folder);
  const std::vector<FitPlan> plans = plans_of(run.config, access.catalog());
  std::map<fs::path, ModelCard> cards;  // by the folder of the run or fold
  for (const auto& [name, bytes] : part.blobs) {
    const fs::path file = folder / name, place = file.parent_path();
    const auto plan = std::ranges::find(plans, place, &FitPlan::run);
    const bool is_weights = file.extension() == ".safetensors";
    if (!travels_back(name) || (is_weights && plan == plans.end()))
      throw Error(Errc::bad_input, "its result has a file that no run has");
    if (is_weights && !cards.contains(place))
      cards.emplace(place, FitTask(run.config, access, *plan).new_network().card());
    make_folders(place);
    const std::string named = naming_original(bytes, data.catalog().id(), access.catalog().id());
    write_file_atomic(file, is_weights ? with_facts_of_files(named, cards.at(place)) : named);
  }
  if (!part.blobs.empty())
    RunFolder(folder, Existing::overwrite)
        .save_config(FitTask(run.config, access, plans.front()).toml());
}

}  // namespace

void train_on_grid(Grid& grid, const GridData& data, Access& access,
                   const std::vector<const SweepRun*>& runs, const Sweep::Finished& finished) {
  std::map<std::string, const SweepRun*> open;
  for (const SweepRun* run : runs) open[run->name] = run;
  const auto take = [&](const ComputedPart& part) {
    const auto run = open.find(json_get<std::string>(part.head, "run", "its result"));
    if (run == open.end()) return;  // of an earlier command
    SweepRecord record =
        sweep_record_from_json(json_get<Json>(part.head, "record", "its result"), "its result");
    record.settings = to_json(run->second->settings);
    store_run(*run->second, part, data, access);
    finished(*run->second, record);
    open.erase(run);
  };
  grid.rejoin(work_of_runs(data, access, {runs.front()}).name, {take});
  std::map<std::string, std::vector<const SweepRun*>> by_start;
  for (const SweepRun* run : runs) {
    if (open.contains(run->name)) by_start[start_of(run->config)].push_back(run);
  }
  for (const auto& [start, some] : by_start) {
    const GridWork work = work_of_runs(data, access, some);
    grid.compute([&](std::int64_t /*workers*/) { return GridOrder{data, work}; }, {take});
  }
}

ComputedPart compute_fit(const PartInput& input) {
  const PrivateFolder folder;
  SweepRun run{json_get<std::string>(input.part, "run", "the run"), {}, config_of_part(input.part)};
  run.config.run = folder.path() / "run";
  if (json_get<bool>(input.part, "learned", "the run")) {
    run.config.from = folder.path() / "first.safetensors";
    write_file_atomic(run.config.from, rounds::write_weights(input.weights));
  }
  ComputedPart part;
  run.config.after_step = [&](std::int64_t fragments) {
    part.fragments += fragments;
    input.check();
  };
  part.head = {{"run", run.name}, {"record", to_json(train_run(run, *input.access))}};
  std::error_code none_written;
  for (const auto& file : fs::recursive_directory_iterator(run.config.run, none_written)) {
    const fs::path name = file.path().lexically_relative(run.config.run);
    if (travels_back(name)) part.blobs[name] = read_file(file.path());
  }
  return part;
}

}  // namespace frag::trainer
