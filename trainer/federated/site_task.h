// SPDX-License-Identifier: Apache-2.0
//
// What the sites of a federated job must do: the `task` of a sums::Job, and its sums' questions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/rounds/job_spec.h"
#include "libfrag/secure_aggregation/messages.h"
#include "trainer/federated/statistics/summed_ridge.h"

namespace frag::trainer {

inline constexpr std::size_t kMostSiteClasses = 1000;

struct SiteTask {
  std::vector<std::string> classes;
  Recipe recipe;  // as recipe_of_fragments() leaves it
  Decoder decoder = kNewestDecoder;
  // The model, rule, `rounds`, `local` and `sample` of a job of rounds; absent for one exchange.
  std::optional<rounds::JobSpec> in_rounds{};
  bool trains_alone = true;  // each site also trains a model on its own data, for comparison
  std::uint64_t length = 0;  // the number of integers in the sum of features, or of a round
  bool has_depths = false;   // the first weights take features from intermediate layers
  // The layout of the summed features and the options of the regression; only for one exchange.
  MomentShape moments{};
  RidgeOptions ridge{};
};

Json to_json(const SiteTask& task);
// Parses a task. Throws sums::Refusal if it is from another release, Errc::bad_input if malformed.
SiteTask site_task_from_json(const Json& json);

enum class SiteStep {
  features,  // files: the encoder
  round,     // files: the weights to start from
  test,      // files: the first weights; then the heads without each fold, or the last weights
};

// The step that a question asks the sites to compute.
struct SiteOrder {
  SiteStep step = SiteStep::features;
  std::int64_t round = 0;              // from 1
  std::vector<std::int64_t> counts{};  // images per class at all sites, for an exchange's test
};

// The question that asks the sites for `order`. Its `files` are empty; LeadClient::ask() adds them.
sums::Question question_of(const SiteOrder& order, const SiteTask& task);
// The step that `question` asks for. Errc::bad_input if it does not belong to `task`.
SiteOrder order_of(const sums::Question& question, const SiteTask& task);

// Serialises heads of equal size as raw floats: for each head, its weights and then its biases.
std::string bytes_of_heads(const std::vector<LinearHead>& heads);
// Parses bytes_of_heads(), a head per fold. Errc::bad_input unless they fit `shape` and are finite.
std::vector<LinearHead> heads_from_bytes(std::string_view bytes, const MomentShape& shape);

}  // namespace frag::trainer
