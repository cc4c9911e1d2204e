// SPDX-License-Identifier: Apache-2.0
#include "tools/sample_options.h"

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/export/pack_order.h"

namespace frag {
namespace {

constexpr const char* kGroup = "Sample";

// Options that pass their text on as the parameter of the same name.
struct Parameter {
  const char* name;
  const char* help;
};
constexpr Parameter kParameters[] = {
    {"split", "Split to draw from: train, val, test, fold0, ... (default: train)"},
    {"fold", "Number of a fold to set aside, instead of --split"},
    {"side",
     "train: leave out what --fold or --holdout sets aside; test: draw only that (default: train)"},
    {"count", "Number of fragments (default: as many as possible)"},
    {"seed", "Seed; equal seeds draw equal fragments on every machine (default: 0)"},
    {"policy",
     "How samples of different rounds and parts relate. random: independent draws; static: "
     "disjoint parts, the same in every round; dynamic: disjoint parts, divided again in each "
     "round; hybrid: a window that moves over the static part (default: random)"},
    {"round", "Number of the round, from 0 (default: 0)"},
    {"keep", "Share of a hybrid window to keep from round to round (default: 0.75)"},
    {"holdout", "Share of each class's groups to set aside, as in 0.1 (default: 0)"},
    {"holdout-round",
     "Number that selects the groups to set aside; another sets others aside (default: 0)"},
    {"balance",
     "class: equal counts per class; masks: the classes of the masks take turns, each with a "
     "fragment that contains it; none: every fragment equally likely; or class weights, as in "
     "NAME:3,NAME:1 (default: class)"},
};

// `--holdout-round` is the parameter holdout_round.
std::string key_of(std::string option) {
  std::replace(option.begin(), option.end(), '-', '_');
  return option;
}

}  // namespace

SampleSpec SampleOptions::spec() const {
  std::map<std::string, std::string> query = given;
  query["repeats"] = repeats ? "1" : "0";
  if (const auto found = query.find("part"); found != query.end()) {
    const PackPart part = parse_part(found->second);
    query["part"] = std::to_string(part.number - 1);
    query["parts"] = std::to_string(part.count);
  }
  SampleSpec spec;
  try {
    spec = sample_spec_from_query(query, {});
  } catch (const Error& error) {
    throw Error(Errc::usage, error.what());
  }
  if (weights.empty()) return spec;
  if (given.count("balance") > 0)
    throw Error(Errc::usage, "--weights and --balance exclude each other; leave one out");
  const Json table{{"weights", parse_json(read_file(weights), weights)}};
  spec.part_weights = sample_spec_from_json(table).part_weights;
  return sample_of_part(spec, spec.round, spec.part, spec.parts);
}

void add_sample_options(cli::Command& command, const std::shared_ptr<SampleOptions>& options) {
  for (const Parameter& parameter : kParameters) {
    command
        .on(
            std::string("--") + parameter.name,
            [options, key = key_of(parameter.name)](const std::string& text) {
              options->given[key] = text;
            },
            parameter.help)
        .group(kGroup);
  }
  command
      .on(
          "--part", [options](const std::string& text) { options->given["part"] = text; },
          "Draw for part i of n, as in 1/8 (default: 1/1)")
      .group(kGroup);
  command
      .option(
          "--weights", options->weights,
          "JSON file with the class weights of each part, instead of --balance: [{\"NAME\": 3}, "
          "...]")
      .value_name("FILE")
      .group(kGroup);
  command.flag("--repeats", options->repeats, "Repeat fragments if a class has too few")
      .group(kGroup);
}

void add_masks_flag(cli::Command& command, bool& masks) {
  command.flag("--masks", masks,
               "Write the mask of each fragment next to it, as KEY.mask.png or KEY.mask.raw. Its "
               "values are the numbers that frag info lists, and 255 for unlabelled pixels");
}

}  // namespace frag
