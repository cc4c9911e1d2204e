// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/sum.h"

#include <algorithm>

#include "libfrag/base/fields.h"
#include "libfrag/base/text.h"

namespace frag::sums {
namespace {

constexpr std::size_t kLongestSealed = 1024;

std::vector<std::string> sites_in(const Answers& answers) {
  std::vector<std::string> sites;
  for (const auto& [site, answer] : answers) sites.push_back(site);
  return sites;
}

Stage stage_before(Stage stage) {
  return static_cast<Stage>(static_cast<int>(stage) - 1);
}

std::size_t answers_needed(const Sum& sum, const Terms& terms) {
  return sum.stage == Stage::reveal ? terms.threshold() : terms.quorum;
}

// An object with a text for exactly these sites.
void check_texts_for(const Json& answer, const std::vector<std::string>& sites) {
  const Fields fields(answer, "the shares");
  for (const std::string& site : sites) {
    if (fields.text(site.c_str()).size() > kLongestSealed) fields.fail(site.c_str(), "is too long");
  }
  if (answer.size() != sites.size())
    throw Error(Errc::bad_input, "the shares must be those for " + join(sites, ", "));
}

void check_answer(const Sum& sum, const std::string& site, const Json& answer) {
  if (sum.stage == Stage::keys) public_keys_from_json(answer, sum.id, site);
  if (sum.stage == Stage::shares) {
    std::vector<std::string> peers = sites_in(sum.of(Stage::keys));
    std::erase(peers, site);
    check_texts_for(answer, peers);
  }
  if (sum.stage == Stage::reveal) {
    check_texts_for(answer, sites_in(sum.of(Stage::shares)));
    for (const Json& share : answer) key_from_hex(share.get<std::string>());
  }
}

Json given_to(const Sum& sum, const std::string& site) {
  if (sum.stage == Stage::reveal) return sites_in(sum.of(Stage::parts));
  Json given = Json::object();
  if (sum.stage == Stage::keys) return given;
  for (const auto& [peer, answer] : sum.of(stage_before(sum.stage))) {
    if (sum.stage == Stage::shares) given[peer] = answer;
    if (sum.stage == Stage::parts && peer != site) given[peer] = answer.at(site);
  }
  return given;
}

bool lacks(const Sum& sum, const Terms& terms, const std::string& site) {
  return std::ranges::count(missing_sites(sum, terms), site) > 0;
}

}  // namespace

Json to_json(const Sum& sum) {
  return {{"id", sum.id},
          {"question", to_json(sum.question)},
          {"stage", name_of(sum.stage)},
          {"answers", sum.answers},
          {"declined", sum.declined},
          {"late", sum.late},
          {"total", sum.total},
          {"reason", sum.reason},
          {"opened", sum.opened},
          {"ended", sum.ended},
          {"pruned", sum.pruned}};
}

Sum sum_from_json(const Json& json) {
  const std::string what = "the record of a sum";
  const Fields fields(json, what);
  return {.id = fields.text("id"),
          .question = question_from_json(fields.at("question")),
          .stage = fields.word<Stage>("stage", kStageNames),
          .answers = json_get<decltype(Sum::answers)>(json, "answers", what),
          .declined = json_get<decltype(Sum::declined)>(json, "declined", what),
          .late = json_get<decltype(Sum::late)>(json, "late", what),
          .total = fields.text("total"),
          .reason = fields.text("reason"),
          .opened = json_get<double>(json, "opened", what),
          .ended = json_get<double>(json, "ended", what),
          .pruned = fields.truth("pruned")};
}

std::vector<std::string> missing_sites(const Sum& sum, const Terms& terms) {
  if (!sum.takes_answers()) return {};
  std::vector<std::string> sites =
      sum.stage == first_stage(terms) ? terms.sites : sites_in(sum.of(stage_before(sum.stage)));
  std::erase_if(sites, [&](const std::string& site) { return sum.of(sum.stage).contains(site); });
  return sites;
}

bool has_quorum(const Sum& sum, const Terms& terms) {
  return sum.of(sum.stage).size() >= answers_needed(sum, terms);
}

// In the first stage, a site can still repair what it has declined for.
bool cannot_reach_quorum(const Sum& sum, const Terms& terms) {
  std::vector<std::string> coming = missing_sites(sum, terms);
  std::erase_if(coming, [&](const std::string& site) { return sum.declined.contains(site); });
  return sum.stage != first_stage(terms) &&
         sum.of(sum.stage).size() + coming.size() < answers_needed(sum, terms);
}

std::string lack_of_quorum(const Sum& sum, const Terms& terms) {
  std::string text = "its stage " + in_quotes(name_of(sum.stage)) + " needs " +
                     count_of(answers_needed(sum, terms), "site") + ", but has " +
                     std::to_string(sum.of(sum.stage).size());
  std::vector<std::string> silent;
  for (const std::string& site : terms.sites) {
    if (sum.declined.contains(site)) {
      text += "; " + site + " declines: " + sum.declined.at(site);
    } else if (!sum.of(sum.stage).contains(site)) {
      silent.push_back(site);
    }
  }
  return silent.empty() ? text : text + "; no answer from " + join(silent, ", ");
}

Stage next_stage(const Sum& sum, const Terms& terms) {
  return terms.secure ? static_cast<Stage>(static_cast<int>(sum.stage) + 1) : Stage::adding;
}

Call call_for(const Sum& sum, const Terms& terms, const std::string& site) {
  Call call{.sum = sum.id,
            .question = sum.question,
            .stage = sum.stage,
            .wanted = lacks(sum, terms, site),
            .reason = sum.reason};
  if (call.wanted && terms.secure) call.given = given_to(sum, site);
  return call;
}

bool add_answer(Sum& sum, const Terms& terms, const std::string& site, Stage stage, Json answer) {
  const std::string what = "the stage " + in_quotes(name_of(stage)) + " of " + sum.question.title;
  if (const auto given = sum.of(stage).find(site); given != sum.of(stage).end()) {
    if (given->second == answer) return false;
    throw Error(Errc::refused, what + " already has another answer from " + site);
  }
  if (stage != sum.stage || !lacks(sum, terms, site))
    throw Error(Errc::refused, what + " is not open to " + site);
  check_answer(sum, site, answer);
  sum.answers.at(static_cast<std::size_t>(stage))[site] = std::move(answer);
  sum.declined.erase(site);
  return true;
}

std::string fate_of(const Sum& sum, const Terms& terms, const std::string& site) {
  const bool has_part = sum.of(Stage::parts).contains(site);
  if (has_part && sum.stage == Stage::done) return "counted";
  if (sum.declined.contains(site)) return "declined";
  if (sum.late.contains(site)) return "late";
  if (lacks(sum, terms, site)) return "awaited";
  const bool keeps_up = sum.takes_answers() && sum.of(sum.stage).contains(site);
  const bool began = sum.of(Stage::keys).contains(site);
  if (has_part || keeps_up || (began && sum.stage == Stage::refused)) return "answered";
  return began ? "lost" : "absent";
}

void prune_record(Sum& sum) {
  for (auto& [site, keys] : sum.answers.at(static_cast<std::size_t>(Stage::keys)))
    keys = {{"identity", keys.at("identity")}};
  for (const Stage stage : {Stage::shares, Stage::reveal}) {
    for (auto& [site, shares] : sum.answers.at(static_cast<std::size_t>(stage))) shares = nullptr;
  }
  sum.pruned = true;
}

}  // namespace frag::sums
