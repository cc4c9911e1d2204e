// SPDX-License-Identifier: Apache-2.0
//
// What the sites of a job are to do: the `task` of a sums::Job, and the questions of its sums. A
// value.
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
  // Absent: one exchange. It gives the model, the rule, `rounds`, `local` and `sample`.
  std::optional<rounds::JobSpec> in_rounds{};
  bool trains_alone = true;  // each site also makes the model that it would have had alone
  std::uint64_t length = 0;  // of the sum of features, or of each round
  bool has_depths = false;   // the card of the first weights has some
  // Only for one exchange.
  MomentShape moments{};
  RidgeOptions ridge{};
};

Json to_json(const SiteTask& task);
// Throws sums::Refusal if it is from a later release, and Errc::bad_input if it is malformed.
SiteTask site_task_from_json(const Json& json);

enum class SiteStep {
  features,  // files: the encoder
  round,     // files: the weights to start from
  test,      // files: the first weights; then the heads without each fold, or the last weights
};

// What a question asks for.
struct SiteOrder {
  SiteStep step = SiteStep::features;
  std::int64_t round = 0;              // from 1
  std::vector<std::int64_t> counts{};  // for the test of an exchange: each class's images in all
};

// Without its files.
sums::Question question_of(const SiteOrder& order, const SiteTask& task);
// Errc::bad_input if the question does not belong to this task.
SiteOrder order_of(const sums::Question& question, const SiteTask& task);

// Heads of one size, as floats: of each, its weights and then its biases.
std::string bytes_of_heads(const std::vector<LinearHead>& heads);
// One per fold. Errc::bad_input unless they have this shape and are finite.
std::vector<LinearHead> heads_from_bytes(std::string_view bytes, const MomentShape& shape);

}  // namespace frag::trainer
