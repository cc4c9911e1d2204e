// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/evaluation.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <set>

#include "libfrag/base/text.h"
#include "trainer/data/input_match.h"
#include "trainer/data/texture.h"
#include "trainer/evaluation/baseline.h"
#include "trainer/evaluation/measures/assessment_report.h"
#include "trainer/evaluation/trials.h"
#include "trainer/evaluation/warnings.h"

namespace frag::trainer {
namespace {

std::vector<std::uint32_t> number_groups(const Catalog& catalog,
                                         const std::vector<std::uint32_t>& sources) {
  std::map<std::string_view, std::uint32_t> numbers;
  std::vector<std::uint32_t> groups;
  for (const std::uint32_t source : sources) {
    const auto next = static_cast<std::uint32_t>(numbers.size());
    groups.push_back(numbers.try_emplace(catalog.sources().group(source), next).first->second);
  }
  return groups;
}

// The data that a network measured on `split` may have learned from.
std::optional<SampleSpec> training_pool(const Catalog& catalog, const std::string& split) {
  if (split.starts_with("fold"))
    return SampleSpec{.count = {}, .fold = parse_integer(split.substr(4))};
  if (has_split(catalog, "train")) return SampleSpec{.split = "train", .count = {}};
  return std::nullopt;
}

std::string unfamiliar_textures(const FragmentSet& test, const ModelCard& card) {
  if (!card.textures) return "";
  const std::vector<double> distances = unfamiliarity(*card.textures, test);
  const auto far = static_cast<std::uint64_t>(std::count_if(
      distances.begin(), distances.end(), [](double distance) { return distance > 1; }));
  if (2 * far <= test.size()) return "";
  return format_count(far) + " of " + count_of(test.size(), "fragment") +
         " do not look like those that the network was trained on";
}

// For each class of the dataset, its number in the network; kNoClass if that lacks it.
std::vector<std::uint32_t> numbers_in_network(const Catalog& catalog, const ModelCard& card) {
  std::vector<std::uint32_t> numbers;
  for (const std::string& name : catalog.classes()) {
    const auto found = std::ranges::find(card.classes, name);
    numbers.push_back(found == card.classes.end()
                          ? kNoClass
                          : static_cast<std::uint32_t>(found - card.classes.begin()));
  }
  return numbers;
}

void compare_with_card(const ModelCard& card, const Catalog& catalog, const FragmentSet& test,
                       Evaluation& evaluation) {
  const std::set present(test.labels().begin(), test.labels().end());
  InputFacts given = facts_of(catalog, test);
  given.all_classes = present.size() == card.classes.size();
  for (const Difference& difference : compare_input(facts_of(card), given))
    (difference.severe ? evaluation.warnings : evaluation.notes)
        .push_back(difference.with_advice());
  if (!card.seen.published.empty()) {
    evaluation.notes.push_back("the network began with the weights of " +
                               join(card.seen.published, ", ") + ", whose images are not listed");
  }
}

// The baseline's class for each fragment; empty if it has nothing to learn from.
std::vector<std::uint32_t> baseline_answers(Access& access, const FragmentSet& test,
                                            const std::vector<std::uint32_t>& numbers,
                                            const EvaluationRequest& request) {
  std::optional<SampleSpec> spec = training_pool(access.catalog(), request.split);
  if (!spec) return {};
  spec->seed = request.seed;
  spec->count = usual_count(access.catalog(), *spec, test.size());
  FragmentSet train = read_fragments(access, *spec, test.shape(), "baseline");
  train.renumber(numbers);
  return predict_baseline(train, test);
}

}  // namespace

Evaluation evaluate(Network& network, Access& access, const EvaluationRequest& request) {
  const Catalog& catalog = access.catalog();
  const ModelCard& card = network.card();
  const std::vector<std::uint32_t> numbers = numbers_in_network(catalog, card);
  if (std::ranges::count(numbers, kNoClass) > 0)
    check_classes(card, catalog.classes(), "dataset " + catalog.id().substr(0, 12));
  SampleSpec spec{
      .split = request.split, .count = {}, .seed = request.seed, .balance = request.balance};
  // Also checks that the split exists.
  const std::uint64_t usual = usual_count(catalog, spec, kUsualFragments);
  spec.count = request.count.value_or(usual);
  FragmentSet test = read_fragments(access, spec, network.input(), request.split);
  test.renumber(numbers);
  Evaluation evaluation;
  evaluation.split = request.split;
  evaluation.dataset = catalog.id();
  evaluation.sample = spec;
  evaluation.set = {.classes = card.classes.size(),
                    .truth = test.labels(),
                    .sources = test.sources(),
                    .groups = number_groups(catalog, test.sources())};
  for (std::uint32_t& source : evaluation.set.sources) source = image_of(catalog, source);
  evaluation.ids = test.ids();
  evaluation.probabilities = network.probabilities(test, request.views);
  evaluation.network =
      assess(evaluation.set, Probabilities(evaluation.probabilities, evaluation.set.classes),
             request.seed);
  const std::vector<std::uint32_t> baseline = baseline_answers(access, test, numbers, request);
  if (!baseline.empty())
    evaluation.baseline = assess_classes(evaluation.set, baseline, request.seed);
  evaluation.seen = count_seen(evaluation.set, card, catalog);
  evaluation.warnings = evaluation_warnings(evaluation.set, card, evaluation.seen);
  if (evaluation.seen.only_files && evaluation.seen.not_trained > 0) {
    evaluation.notes.emplace_back(
        "the recipe prepares pixels otherwise than in training, so a training image that was saved "
        "again in another format is not recognised");
  }
  compare_with_card(card, catalog, test, evaluation);
  if (const std::string warning = unfamiliar_textures(test, card); !warning.empty())
    evaluation.warnings.push_back(warning);
  evaluation.verdict = judge_fragments(
      {evaluation.set, evaluation.ids, evaluation.probabilities, baseline}, card.classes, catalog);
  warn_if_seen(evaluation.verdict, evaluation.seen);
  return evaluation;
}

void print_remarks(const Evaluation& evaluation) {
  for (const std::string& note : evaluation.notes)
    std::fprintf(stderr, "fragtrain: note: %s\n", note.c_str());
  for (const std::string& warning : evaluation.warnings)
    std::fprintf(stderr, "fragtrain: warning: %s\n", warning.c_str());
}

Json to_json(const Evaluation& evaluation, const ModelCard& card) {
  Json json = {{"model", card.model},
               {"dataset", evaluation.dataset},
               {"split", evaluation.split},
               {"fragments", evaluation.ids.size()},
               {"sources", evaluation.network.sources.measures.count},
               {"groups", evaluation.network.groups},
               {"warnings", evaluation.warnings}};
  json.update(to_json(evaluation.network, card.classes));
  json["baseline"] =
      evaluation.baseline ? to_json(*evaluation.baseline, card.classes) : Json(nullptr);
  json["notes"] = evaluation.notes;
  json["seen"] = {{"trained", evaluation.seen.trained},
                  {"not_trained", evaluation.seen.not_trained},
                  {"cannot_tell", evaluation.seen.cannot_tell},
                  {"validated", evaluation.seen.validated}};
  json["verdict"] = to_json(evaluation.verdict);
  return json;
}

std::string format_evaluation(const Evaluation& evaluation, const ModelCard& card) {
  std::string text = card.model + " on split \"" + evaluation.split +
                     "\": " + count_of(evaluation.ids.size(), "fragment") + " of " +
                     count_of(evaluation.network.sources.measures.count, "source") + " in " +
                     count_of(evaluation.network.groups, "group") + "\n";
  text += evaluation.baseline
              ? "intervals are over groups; the baseline knows only mean and variance\n"
              : "intervals are over groups\n"
                "no baseline of mean and variance: the dataset has no split \"train\"\n";
  return text + "\n" + format_assessment(evaluation.network, evaluation.baseline, card.classes);
}

}  // namespace frag::trainer
