// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/aggregator_link.h"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <mutex>
#include <utility>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/protocol.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/client/url.h"
#include "libfrag/rounds/usual_settings.h"
#include "libfrag/weights/public_tensors.h"

namespace frag::trainer {
namespace {

// Maximum size of weights in bytes, which an aggregator accepts from submitters too.
constexpr std::uint64_t kMostWeightBytes = std::uint64_t{4} << 30;

// Bytes. An aggregator keeps no more of a worker's reason.
constexpr std::size_t kMostOfReason = 400;

std::string path_of_weights(std::int64_t version) {
  return "/v1/weights/" + std::to_string(version);
}

// Empty if the system does not know it.
std::string user_name() {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> text{};
  ::getpwuid_r(::geteuid(), &entry, text.data(), text.size(), &found);
  return found == nullptr ? "" : found->pw_name;
}

// The detail of application/problem+json; the status if there is none.
std::string reason_of(const http::Answer& answer) {
  const Json problem = parse_if_json(answer.body);
  if (problem.is_object() && problem.contains("detail") && problem["detail"].is_string()) {
    return problem["detail"].get<std::string>();
  }
  return "HTTP " + std::to_string(answer.status);
}

template <class Lease>
Offered<Lease> offer_in(const http::Answer& sent, Lease (*read)(const Json&),
                        const std::string& what) {
  Json answer;
  try {
    answer = sent.expect_ok(what).json(what);
  } catch (const http::AnswerError& error) {
    // An aggregator with many workers lets them take turns, which is no outage.
    const auto pause = error.retry_after();
    if (error.status() != 429 || !pause) throw;
    return {.come_back = std::chrono::ceil<std::chrono::seconds>(*pause)};
  }
  const auto state = json_get<std::string>(answer, "state", what);
  if (state == "finished") return {.state = TaskState::finished};
  if (state == "wait") return {.wants_link = json_get_or<bool>(answer, "probe", false, what)};
  if (state != "task" || !answer.contains("lease")) {
    throw Error(Errc::bad_input, what + ": unknown answer \"" + state + "\"");
  }
  return {.state = TaskState::task, .lease = read(answer["lease"])};
}

// The status after another `seconds` in which only the time changed. "heard" then counts in whole
// minutes, so each worker stays within its minute.
rounds::JobStatus aged(rounds::JobStatus status, double seconds) {
  for (rounds::WorkerStatus& worker : status.workers) {
    const double minute = std::floor(worker.heard / 60) * 60;
    worker.heard = std::min(worker.heard + seconds, minute + 59);
  }
  if (!status.history.empty() && status.history.back().state == "open")
    status.history.back().seconds += seconds;
  return status;
}

}  // namespace

std::string path_of(const rounds::Lease& lease) {
  return "/v1/tasks/" + http::percent_encode(lease.task);
}

std::string path_of(const rounds::EvaluationLease& lease) {
  return "/v1/evaluations/" + std::to_string(lease.weights);
}

AggregatorLink::AggregatorLink(const std::string& url, const std::string& token)
    : url_(http::normalise_base_url(url)),
      has_token_(!token.empty()),
      lanes_(http::ClientOptions{.bearer_token = token, .cancelled = stop_requested}) {}

void AggregatorLink::end_after(std::chrono::milliseconds time) {
  const auto until = std::chrono::steady_clock::now() + time;
  end_if([until] { return std::chrono::steady_clock::now() > until; });
}

http::Answer AggregatorLink::ask(const std::function<http::Answer()>& send) const {
  http::Answer answer;
  try {
    answer = send();
  } catch (const Error& error) {
    if (error.code() != Errc::unavailable) throw;
    throw Error(error.code(), std::string(error.what()) + "; check that fragagg runs there");
  }
  const auto refuse = [&](Errc code, const std::string& why) {
    throw http::AnswerError(code, url_ + " " + why, answer.status, std::nullopt);
  };
  if (answer.status == 401 && has_token_)
    refuse(Errc::refused, "does not accept this token; it is wrong or was revoked");
  if (answer.status == 401)
    refuse(Errc::refused, "requires a token; put it into the variable FRAG_TOKEN");
  if (answer.status == 404) {
    // An aggregator gives another reason, such as a job that does not exist.
    const std::string reason = reason_of(answer);
    if (reason == "HTTP 404" || reason.starts_with("nothing is served at"))
      refuse(Errc::not_found, "is not an aggregator; give the address of fragagg");
  }
  return answer;
}

// For the answers that state the aggregator's release.
Json AggregatorLink::of_same_protocol(const http::Answer& answer, const std::string& what) const {
  Json json = answer.expect_ok(what).json(what);
  require_same_protocol(release_in(json), "the aggregator " + url_, "this program");
  return json;
}

// Jobs of 0.4.0 have an empty identity, which also tells them from later jobs of their number.
std::string AggregatorLink::naming(std::int64_t job) const {
  const auto known = identities_.find(job);
  return known == identities_.end() ? "" : "?identity=" + http::percent_encode(known->second);
}

std::string AggregatorLink::path_of_job(std::int64_t job, const std::string& rest) const {
  return "/v1/jobs/" + std::to_string(job) + rest + naming(job);
}

Json AggregatorLink::with_machine(Json body) const {
  if (!machine_.system.empty()) body["system"] = machine_.system;
  if (!machine_.device.empty()) body["device"] = machine_.device;
  return body;
}

void AggregatorLink::note_absence(const std::string& name, const std::string& why,
                                  bool is_failure) {
  const Json body{{"name", name}, {"reason", one_line(why, kMostOfReason)}, {"failed", is_failure}};
  client().post_json(at("/v1/absences"), with_machine(body)).expect_ok(url_ + ": absence");
}

std::string AggregatorLink::join(const std::string& name) {
  const std::string what = url_ + ": joining";
  const http::Answer answer = ask([&] {
    return client().post_json(at("/v1/workers"), {{"name", name}});
  });
  const auto token = json_get<std::string>(of_same_protocol(answer, what), "token", what);
  act_as(token);
  return token;
}

Offered<rounds::Lease> AggregatorLink::ask_for_task(double wait_s, const rounds::Abilities& can,
                                                    const rounds::Activity& told) {
  const std::string what = url_ + ": asking for a task";
  Json asked = with_machine({{"wait_s", wait_s}});
  if (!can.empty()) asked["can"] = can;
  if (told.spent) asked["spent"] = to_json(*told.spent);
  if (told.link) asked["link"] = to_json(*told.link);
  return offer_in(client().post_json(at("/v1/tasks"), asked), rounds::lease_from_json, what);
}

std::string AggregatorLink::name_of_weights(std::int64_t version) const {
  return url_ + ": weights version " + std::to_string(version);
}

std::string AggregatorLink::weights(std::int64_t version) {
  return download(path_of_weights(version) + naming(followed_), name_of_weights(version));
}

void AggregatorLink::fill_weights(std::int64_t version, ArrivingFile& file,
                                  std::optional<std::int64_t> since) {
  const std::string query = since ? "?since=" + std::to_string(*since) : "";
  lanes_.fill(at(path_of_weights(version) + query), file, name_of_weights(version));
}

std::string AggregatorLink::download(const std::string& path, const std::string& what) {
  constexpr std::uint64_t kFirstPiece = std::uint64_t{128} << 10;
  if (std::exchange(arriving_path_, path) != path) {
    arriving_ = {};
    arriving_in_pieces_.reset();
  }
  http::PartialBody whole;
  if (lanes_.allowed() > 1) {
    if (!arriving_in_pieces_)
      arriving_in_pieces_ = lanes_.begin(at(path), kFirstPiece, kMostWeightBytes, what);
    lanes_.fill(at(path), *arriving_in_pieces_, what);
    whole = {std::move(arriving_in_pieces_->bytes), arriving_in_pieces_->tag};
    arriving_in_pieces_.reset();
  } else {
    const http::Answer answer = client().get_rest(at(path), arriving_, kMostWeightBytes);
    if (answer.status != 416) answer.expect_ok(what);  // before the partial body is dropped
    whole = std::exchange(arriving_, {});
    if (answer.status == 416)
      throw Error(Errc::unavailable,
                  what + ": the transfer broke off at its end; requesting the file again");
  }
  if (!whole.tag.empty() && whole.tag != "\"" + xxh3_128_hex(whole.bytes) + "\"") {
    throw Error(Errc::unavailable, what + ": the bytes do not match their digest");
  }
  return std::move(whole.bytes);
}

// Sends the whole file, or the rest if an upload was interrupted.
http::Answer AggregatorLink::upload(const std::string& place, const LeavingFile& file) {
  http::Answer answer = lanes_.put(place, file, std::exchange(broken_upload_, place) == place);
  // A 5xx may come from a proxy after bytes got through, and 429 comes before any byte is read.
  if (answer.status < 500 && answer.status != 429) broken_upload_.clear();
  return answer;
}

ResultAnswer AggregatorLink::send_result(const std::string& task, const std::string& file) {
  const http::Answer answer =
      upload(at("/v1/tasks/" + http::percent_encode(task) + "/result"), leaving(file));
  if (answer.status == 409) return {.verdict = Reception::late, .reason = reason_of(answer)};
  if (answer.status == 413 || answer.status == 422)
    return {.verdict = Reception::refused, .reason = reason_of(answer)};
  answer.expect_ok(url_ + ": sending a result");
  return {};
}

bool AggregatorLink::heartbeat(const std::string& path, rounds::Beat beat) {
  beat.trouble = one_line(beat.trouble, kMostOfReason);
  const http::Answer answer = client().post_json(at(path + "/heartbeat"), to_json(beat));
  if (answer.status == 409) return false;
  answer.expect_ok(url_ + ": heartbeat");
  return true;
}

void AggregatorLink::give_up(const std::string& path, const LeaseFailure& failure) {
  const std::string query = http::make_query({{"failure", one_line(failure.why, kMostOfReason)},
                                              {"cause", failure.is_of_machine ? "machine" : ""}});
  client().remove(at(path + query)).expect_ok(url_ + ": giving up a lease");
}

void AggregatorLink::report_withdrawal(const std::string& path, const std::string& why) {
  const http::Answer answer = client().post_json(at(path + "/withdrawn"), {{"reason", why}});
  if (answer.status != 409) answer.expect_ok(url_ + ": stopping the job, since " + why);
}

Offered<rounds::EvaluationLease> AggregatorLink::ask_for_evaluation(double wait_s) {
  const std::string what = url_ + ": asking for a version to measure";
  return offer_in(client().post_json(at("/v1/evaluations"), with_machine({{"wait_s", wait_s}})),
                  rounds::evaluation_lease_from_json, what);
}

bool AggregatorLink::send_measurement(const rounds::Measurement& measurement) {
  const http::Answer answer =
      client().put(at("/v1/evaluations/" + std::to_string(measurement.weights)),
                   rounds::to_json(measurement).dump(), {"Content-Type: application/json"});
  if (answer.status == 409) return false;
  answer.expect_ok(url_ + ": sending a measurement");
  return true;
}

std::int64_t AggregatorLink::submit(const rounds::JobSpec& job, Turn turn, std::uint64_t bytes) {
  const bool queues = turn == Turn::in_queue;
  const std::string query = http::make_query({{"queue", queues ? "1" : ""},
                                              {"owner", queues ? user_name() : ""},
                                              {"bytes", bytes > 0 ? std::to_string(bytes) : ""}});
  const std::string what = url_ + ": submitting the job";
  const http::Answer answer =
      ask([&] { return client().post_json(at("/v1/jobs" + query), rounds::spelled_out(job)); });
  if (answer.status == 413)
    throw http::AnswerError(Errc::refused, what + ": " + reason_of(answer), answer.status,
                            std::nullopt);
  const Json made = answer.expect_ok(what).json(what);
  allow(json_get<int>(made, "connections", what));
  followed_ = json_get<std::int64_t>(made, "job", what);
  identities_[followed_] = json_get<std::string>(made, "identity", what);
  return followed_;
}

void AggregatorLink::send_first_weights(std::int64_t job, const std::string& file) {
  constexpr int kLacksTensor = 412;
  const std::string place = at(path_of_job(job, "/weights"));
  const std::string what = url_ + ": sending the first weights";
  // If the aggregator lacks the public tensors, the rest is sent in vain, so that must be the
  // smaller part.
  if (broken_upload_ != place) {
    const std::string thin = rounds::without_public_tensors(file);
    if (2 * thin.size() < file.size()) {
      const std::string whole =
          (naming(job).empty() ? "?whole=" : "&whole=") + std::to_string(file.size());
      const http::Answer answer = upload(place + whole, leaving(thin));
      if (answer.status != kLacksTensor) {
        answer.expect_ok(what);
        return;
      }
    }
  }
  upload(place, leaving(file)).expect_ok(what);
}

std::string AggregatorLink::control(std::int64_t job, const std::string& what,
                                    const std::string& reason) {
  const std::string doing = url_ + ": job " + std::to_string(job) + ": " + what;
  const std::string path = path_of_job(job, "/" + what);
  const http::Answer answer = ask([&] {
    return client().post_json(at(path), {{"reason", reason}});
  });
  return json_get<std::string>(answer.expect_ok(doing).json(doing), "state", doing);
}

void AggregatorLink::end_as_done(std::int64_t job, const std::string& reason) {
  ask([&] {
    return client().post_json(at(path_of_job(job, "/stop")), {{"reason", reason}, {"done", true}});
  }).expect_ok(url_ + ": job " + std::to_string(job) + ": stop");
}

rounds::JobStatus AggregatorLink::status(std::optional<std::int64_t> job) {
  const std::string what = url_ + ": status";
  const std::string path = job ? path_of_job(*job) : "/v1/status";
  if (job) followed_ = *job;
  const auto now = std::chrono::steady_clock::now();
  const bool known = known_ && known_->path == path && !known_->tag.empty();
  std::vector<std::string> headers;
  if (known) headers.push_back("If-None-Match: " + known_->tag);
  const http::Answer answer = ask([&] { return client().get(at(path), headers); });
  if (known && answer.status == 304) {
    return aged(known_->status, std::chrono::duration<double>(now - known_->when).count());
  }
  rounds::JobStatus status = rounds::job_status_from_json(answer.expect_ok(what).json(what));
  identities_[status.job] = status.identity;
  const auto tag = answer.headers.find("etag");
  known_ = KnownStatus{.path = job ? path_of_job(*job) : path,  // now with its identity
                       .tag = tag == answer.headers.end() ? "" : tag->second,
                       .when = now,
                       .status = status};
  return status;
}

std::vector<DonePart> AggregatorLink::computed_parts(std::int64_t job) {
  const std::string number = std::to_string(job), what = url_ + ": results of job " + number;
  const http::Answer answer = ask([&] { return client().get(at(path_of_job(job, "/results"))); });
  const Json json = answer.expect_ok(what).json(what);
  const auto workers = json_get<std::vector<std::string>>(json, "workers", what);
  std::vector<DonePart> done;
  for (const std::int64_t part : json_get<std::vector<std::int64_t>>(json, "parts", what))
    done.push_back({part, workers.at(done.size())});
  return done;
}

void AggregatorLink::bar(std::int64_t job, const std::string& worker, const std::string& why) {
  ask([&] {
    return client().post_json(at(path_of_job(job, "/bar")), {{"worker", worker}, {"reason", why}});
  }).expect_ok(url_ + ": barring a worker");
}

std::string AggregatorLink::computed(std::int64_t job, std::int64_t part) {
  const std::string number = std::to_string(job);
  return download(path_of_job(job, "/results/" + std::to_string(part)),
                  url_ + ": a result of job " + number);
}

Json AggregatorLink::owner() {
  Json owner = of_same_protocol(ask([&] { return client().get(at("/v1/owner")); }), url_);
  allow(json_get<int>(owner, "connections", url_));
  return owner;
}

void AggregatorLink::send_data(const std::string& id, const std::string& name,
                               const FileReader& file,
                               const std::function<void(std::uint64_t)>& sent) {
  const std::string place = hosted_at(url_) + "/" + id + "/" + name;
  if (client().head(place).status == 200) return sent(file.size());
  std::mutex mutex;
  const LeavingFile content{.size = file.size(),
                            .read = [&](auto first, auto count) { return file.read(first, count); },
                            .count =
                                [&](std::uint64_t bytes) {
                                  const std::lock_guard lock(mutex);
                                  sent(bytes);
                                }};
  // An earlier command may have left a part of it.
  lanes_.put(place, content, true).expect_ok(url_ + ": sending " + name);
}

void AggregatorLink::remove_unread_data(const std::string& id) {
  ask([&] {
    return client().remove(hosted_at(url_) + "/" + id + "?unread=1");
  }).expect_ok(url_ + ": deleting a copy");
}

void AggregatorLink::remove(std::int64_t job) {
  const std::string number = std::to_string(job);
  ask([&] {
    return client().remove(at(path_of_job(job)));
  }).expect_ok(url_ + ": removing job " + number);
}

Json AggregatorLink::grid() {
  return of_same_protocol(ask([&] { return client().get(at("/v1/grid")); }), url_ + ": the grid");
}

Json AggregatorLink::jobs() {
  const std::string what = url_ + ": list of jobs";
  return ask([&] { return client().get(at("/v1/jobs")); }).expect_ok(what).json(what);
}

JobBrief AggregatorLink::brief(std::int64_t job) {
  const std::string what = url_ + ": list of jobs";
  for (const Json& line : json_get<Json>(jobs(), "jobs", what)) {
    if (json_get<std::int64_t>(line, "job", what) != job) continue;
    return {.has_ended = rounds::has_ended(json_get<std::string>(line, "state", what)),
            .closed = json_get<std::int64_t>(line, "closed", what)};
  }
  throw Error(Errc::not_found, what + ": there is no job " + std::to_string(job));
}

}  // namespace frag::trainer
