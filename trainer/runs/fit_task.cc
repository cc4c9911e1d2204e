// SPDX-License-Identifier: Apache-2.0
#include "trainer/runs/fit_task.h"

#include <cstdio>
#include "libfrag/base/text.h"
#include "trainer/data/dyes.h"
#include "trainer/ranks/group.h"
#include "trainer/runs/fit_toml.h"
#include "trainer/transfer/probing/probe.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kValidationCount = 1000;
constexpr std::uint64_t kStatisticsCount = 1000;

constexpr char kUsualModel[] = "small";

std::optional<Pretrained> pretrained_for(const FitConfig& config) {
  if (!config.from.empty()) return read_pretrained(config.from, config.pooling);
  if (config.pooling.empty()) return std::nullopt;
  throw Error(Errc::usage, "--pooling needs a transformer in --from");
}

std::string name_of_model(const FitConfig& config, const std::optional<Pretrained>& pretrained) {
  return pretrained ? model_of(*pretrained, config.model) : config.model.value_or(kUsualModel);
}

std::optional<ModuleFile> module_named(const std::string& model) {
  if (!names_module_file(model)) return std::nullopt;
  return read_module_file(model);
}

std::uint64_t count_of_epoch(const FitConfig& config, const Catalog& catalog,
                             const SampleSpec& pool) {
  // Also checks that the pool exists.
  const std::uint64_t usual = usual_count(catalog, pool, kUsualFragments);
  return config.count.value_or(usual);
}

}  // namespace

FitTask::FitTask(const FitConfig& config, Access& access, const FitPlan& plan)
    : config_(config),
      access_(access),
      plan_(plan),
      pretrained_(pretrained_for(config)),
      module_(module_named(name_of_model(config, pretrained_))),
      model_(model_info(module_ ? kTorchScript : name_of_model(config, pretrained_))),
      shape_(natural_shape(
          access.catalog(),
          config.input.value_or(pretrained_ ? input_of(*pretrained_, model_.name) : model_.input))),
      settings_(train_settings(config, model_, access.catalog().classes())),
      watch_(plan.chooses() || config.patience > 0 ? watch_of(config) : Watch::nothing),
      count_(count_of_epoch(config, access.catalog(), plan.training)) {
  if (config.patience > 0 && !plan.validation) {
    throw Error(Errc::usage,
                "--patience needs a split \"val\" to validate on, which does not train; the "
                "dataset has the splits " +
                    join(access.catalog().splits(), ", "));
  }
  if (config.patience > 0 && !plan.chooses() && config.existing != Existing::resume) {
    throw Error(Errc::usage,
                "--patience would stop each run where its tested fold scores best, so the scores "
                "would be too good; leave it out and choose --epochs");
  }
  if (settings_.freeze != 0 && !pretrained_ && !module_)
    throw Error(Errc::usage, "--freeze would keep random weights; give learned ones with --from");
  if (parse_augmentation(settings_.augment).rotate &&
      access.catalog().recipe().fit == frag::Fit::whole) {
    throw Error(Errc::usage,
                "--augment rotate needs the surroundings of a fragment, but here a fragment is a "
                "whole image; use turns instead");
  }
}

Json FitTask::identity() const {
  Json json{{"model", model_.name},
            {"dataset", access_.catalog().id()},
            {"classes", access_.catalog().classes()},
            {"input", shape_.edge},
            {"split", plan_.training.fold ? describe_pool(plan_.training) : config_.split},
            {"count", count_}};
  if (module_) json["module_sha256"] = module_->sha256;
  if (pretrained_) json["from"] = pretrained_->digest;
  if (pretrained_ && pretrained_->transformer)
    json["transformer"] = to_json(*pretrained_->transformer);
  json.update(to_json(settings_));
  json["patience"] = config_.patience;
  json["watch"] = config_.watch;
  return json;
}

void FitTask::warn() const {
  if (config_.patience > 0 && !plan_.chooses()) {
    std::fputs(
        "fragtrain: warning: --patience stops each run where its tested fold scores best, so "
        "the scores are too good\n",
        stderr);
  }
  if (!plan_.validation && has_split(access_.catalog(), "val"))
    std::fputs("fragtrain: note: no validation, because split \"val\" trains\n", stderr);
  warn_about_pool(access_.catalog(), plan_.training,
                  pretrained_ ? pretrained_->seen() : SeenSources());
}

std::string FitTask::toml() const {
  const auto count = config_.folds ? config_.count : std::optional(count_);
  return fit_toml(config_, model_, settings_, shape_.edge, count, compute_threads());
}

FragmentSet FitTask::draw(SampleSpec pool, std::uint64_t most, InputShape shape,
                          const std::string& what) const {
  pool.count = usual_count(access_.catalog(), pool, most);
  pool.seed = config_.seed;
  return read_fragments(access_, pool, shape, what);
}

LoaderPlan FitTask::loader_plan(InputShape shape) const {
  LoaderPlan plan{.sample = plan_.training,
                  .epochs = settings_.epochs,
                  .batch = settings_.batch,
                  .shape = shape,
                  .augment = parse_augmentation(settings_.augment),
                  .seed = settings_.seed,
                  .threads = spare_threads()};
  if (const Group* group = Group::current()) {
    plan.rank = group->rank();
    plan.ranks = group->ranks();
  }
  plan.sample.count = count_;
  plan.sample.seed = config_.seed;
  return plan;
}

std::optional<FragmentSet> FitTask::draw_validation(InputShape shape) const {
  if (!plan_.validation) return std::nullopt;
  return draw(*plan_.validation, kValidationCount, shape, "validation");
}

Network FitTask::new_network() const {
  const Catalog& catalog = access_.catalog();
  const FragmentSet sample = draw(plan_.training, kStatisticsCount, shape_, "pixel statistics");
  ModelCard card =
      module_ ? make_card(*module_, catalog, sample) : make_card(model_.name, catalog, sample);
  record_training(card, catalog, plan_.training,
                  watch_ != Watch::nothing ? plan_.validation : std::nullopt);
  record_dyes(card, access_, sample);
  card.precision = settings_.precision == Precision::mixed ? Precision::mixed : Precision::full;
  if (module_) card.seen.published = {published_name(*module_)};
  if (pretrained_) return begin_with(*pretrained_, std::move(card), config_.seed, sample);
  Network network(std::move(card), config_.seed, module_pointer());
  network.fit_to(sample);
  return network;
}

}  // namespace frag::trainer
