// SPDX-License-Identifier: Apache-2.0
//
// The messages of sums. The first byte chooses the reader.
#include "libfrag/http/invitation.h"
#include "libfrag/secure_aggregation/sum.h"
#include "tests/fuzz/fuzz.h"
#include "trainer/federated/site_task.h"
#include "trainer/federated/statistics/tally.h"

FRAG_FUZZ(bytes) {
  using namespace frag;
  using namespace frag::sums;
  if (bytes.empty()) return;
  const Json json = parse_json(bytes.substr(1), "fuzz");
  if (bytes[0] == 'i') frag::http::invitation_from_json(json, "fuzz");
  if (bytes[0] == 's') trainer::site_score_from_json(json, "fuzz");
  if (bytes[0] == 't') {
    const Turn turn = turn_from_json(json);
    if (!turn.job || !turn.call) return;
    trainer::order_of(turn.call->question, trainer::site_task_from_json(turn.job->task));
  }
  if (bytes[0] < '0' || bytes[0] > '3') return;
  // An answer of the site "a" to that stage.
  const Terms terms{.sites = {"a", "b", "c"}, .secure = true, .quorum = 3};
  Sum sum{.id = "id", .question = {}, .stage = static_cast<Stage>(bytes[0] - '0')};
  for (int stage = 0; stage < bytes[0] - '0'; ++stage)
    sum.answers.at(static_cast<std::size_t>(stage)) = {{"a", {}}, {"b", {}}, {"c", {}}};
  add_answer(sum, terms, "a", sum.stage, json);
}
