// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/sites/sites_link.h"

#include <utility>

#include "libfrag/base/digest.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kMostDownload = sums::kMostNumbers * sizeof(std::int64_t);
constexpr const char* kOfBytes = "Content-Type: application/octet-stream";

}  // namespace

SitesLink::SitesLink(const http::Invitation& invitation, std::function<bool()> cancelled)
    : address_(invitation.address),
      name_(invitation.name),
      client_(http::ClientOptions{.connect_timeout = std::chrono::seconds(20),
                                  .stall_timeout = std::chrono::seconds(120),
                                  .bearer_token = invitation.token,
                                  .cancelled = std::move(cancelled),
                                  .authority = invitation.certificate}) {}

const http::Answer& SitesLink::checked(const http::Answer& answer) const {
  if (answer.status == 401) {
    throw http::AnswerError(Errc::refused,
                            address_ + " does not accept the invitation of " + name_ +
                                "; it was revoked, so ask the centre for a new one",
                            answer.status, std::nullopt);
  }
  return answer.expect_ok(address_);
}

bool SitesLink::is_taken(const http::Answer& answer) const {
  if (answer.status == 409 || answer.status == 404) return false;
  checked(answer);
  return true;
}

Json SitesLink::poll(const std::string& path, std::string& seen) {
  Json json = checked(client_.get(at(path + "?seen=" + seen))).json(address_);
  seen = json_get<std::string>(json, "tag", address_);
  if (!sums::is_short_digest(seen)) seen.clear();
  return json;
}

std::string SitesLink::download(const std::string& path, const std::string& digest) {
  if (std::exchange(arriving_digest_, digest) != digest) arriving_ = {};
  const http::Answer answer = client_.get_rest(at(path), arriving_, kMostDownload);
  if (answer.status != 416) checked(answer);  // 416: the last attempt broke off at the very end
  std::string bytes = std::exchange(arriving_, {}).bytes;
  if (xxh3_128_hex(bytes) != digest)
    throw Error(Errc::unavailable, address_ + ": a file does not match its digest");
  return bytes;
}

Json SitesLink::status() {
  return checked(client_.get(at(""))).json(address_);
}

std::string SitesLink::file(const std::string& digest) {
  return download("/files/" + digest, digest);
}

sums::Turn SitesLink::turn(std::string& seen) {
  return sums::turn_from_json(poll("/turn", seen));
}

bool SitesLink::answer(const std::string& sum, const std::string& what, const Json& body) {
  return is_taken(client_.post_json(at("/sums/" + sum + "/" + what), body));
}

bool SitesLink::send_part(const std::string& sum, std::string_view part) {
  return is_taken(client_.put(at("/sums/" + sum + "/part"), part, {kOfBytes}));
}

void SitesLink::pulse() {
  checked(client_.post_json(at("/pulse"), Json::object()));
}

void SitesLink::submit(const sums::Job& job, bool replaces) {
  checked(client_.post_json(at(replaces ? "/jobs?replace=1" : "/jobs"), to_json(job)));
}

std::string SitesLink::send_file(std::string_view bytes) {
  std::string digest = xxh3_128_hex(bytes);
  const std::string url = at("/files/" + digest);
  if (client_.head(url).status != 200) checked(client_.put(url, bytes, {kOfBytes}));
  return digest;
}

std::string SitesLink::ask(const std::string& job, const sums::Question& question) {
  const http::Answer answer = client_.post_json(at("/jobs/" + job + "/sums"), to_json(question));
  return json_get<std::string>(checked(answer).json(address_), "sum", address_);
}

Json SitesLink::sum(const std::string& sum, std::string& seen) {
  return poll("/sums/" + sum, seen);
}

std::string SitesLink::total(const std::string& sum, const std::string& digest) {
  return download("/sums/" + sum + "/total", digest);
}

void SitesLink::end(const std::string& job, const sums::Outcome& outcome) {
  checked(client_.post_json(at("/jobs/" + job + "/end"), to_json(outcome)));
}

}  // namespace frag::trainer
