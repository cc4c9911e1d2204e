// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/sites/lead_client.h"

#include <cstring>
#include <map>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "trainer/distributed/client/sites/site_client.h"

namespace frag::trainer {
namespace {

std::map<std::string, std::vector<std::string>> sites_by_fate(const Json& sum) {
  std::map<std::string, std::vector<std::string>> sites;
  for (const auto& [site, fate] : sum.at("sites").items()) sites[fate].push_back(site);
  return sites;
}

// Empty if no site is in the way.
std::string waiting_text(const Json& sum, bool with_awaited) {
  std::vector<std::string> parts;
  if (const std::string trouble = sum.at("trouble"); !trouble.empty())
    parts.push_back("the aggregator cannot continue: " + trouble);
  for (const auto& [site, reason] : sum.at("declined").items())
    parts.push_back(site + " declines: " + reason.get<std::string>());
  const std::vector<std::string> awaited = sites_by_fate(sum)["awaited"];
  if (with_awaited && !awaited.empty()) parts.push_back("waiting for " + join(awaited, ", "));
  return join(parts, "; ");
}

// "2 of 3 sites in 4.1 s; late: east"
std::string closing_text(const Json& sum) {
  auto sites = sites_by_fate(sum);
  std::string text = format_count(sites["counted"].size()) + " of " +
                     count_of(sum.at("sites").size(), "site") + " in " +
                     format_seconds(sum.at("seconds").get<double>());
  sites.erase("counted");
  for (const auto& [fate, names] : sites) text += "; " + fate + ": " + join(names, ", ");
  return text;
}

void say_of_sum(const Json& sum, const std::string& text) {
  tell_status(sum.at("title").get<std::string>() + ": " + text);
}

}  // namespace

LeadClient::LeadClient(SitesLink& link, const sums::Job& job, bool replaces)
    : link_(link), job_(job.id) {
  try {
    unattended_retry_policy(link_).persist([&] {
      link_.submit(job, replaces);
      return true;
    });
  } catch (const http::AnswerError& error) {
    if (error.status() != 409) throw;
    throw Error(Errc::refused, error.what() + std::string("; to replace it, add --force"));
  }
}

Json LeadClient::await(const std::string& sum) {
  std::string seen, said;
  for (;;) {
    const std::string before = seen;
    Json status = unattended_retry_policy(link_).persist([&] { return link_.sum(sum, seen); });
    if (status.at("stage") == "done" || status.at("stage") == "refused") return status;
    // Rounds follow each other quickly, so only a long wait is worth a line.
    const bool is_long = seen == before || (is_first_ && said.empty());
    const std::string text = waiting_text(status, is_long);
    if (!text.empty() && !said.starts_with(text)) say_of_sum(status, said = text);
  }
}

Total LeadClient::ask(sums::Question question, const std::vector<std::string_view>& files) {
  RetryPolicy retry = unattended_retry_policy(link_);
  for (const std::string_view file : files)
    question.files.push_back(retry.persist([&] { return link_.send_file(file); }));
  const std::string sum = retry.persist([&] { return link_.ask(job_, question); });
  const Json status = await(sum);
  is_first_ = false;
  if (status.at("stage") == "refused") {
    throw Error(Errc::refused, "the sum " + in_quotes(question.title) + " is refused, because " +
                                   status.at("reason").get<std::string>() +
                                   ". To ask again, run this command again");
  }
  say_of_sum(status, closing_text(status));
  const std::string bytes = retry.persist([&] { return link_.total(sum, status.at("total")); });
  Total total{.numbers = std::vector<std::int64_t>(question.length), .notes = status.at("notes")};
  if (bytes.size() != question.length * sizeof(std::int64_t))
    throw Error(Errc::bad_input, link_.address() + " sends a total of another length");
  std::memcpy(total.numbers.data(), bytes.data(), bytes.size());
  return total;
}

Json LeadClient::status() {
  return unattended_retry_policy(link_).persist([&] { return link_.status(); });
}

void LeadClient::end(std::string_view model, const std::string& text) {
  unattended_retry_policy(link_).persist([&] {
    link_.end(job_, {.file = link_.send_file(model), .text = text});
    return true;
  });
}

}  // namespace frag::trainer
