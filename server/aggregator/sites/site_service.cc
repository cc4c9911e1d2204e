// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/sites/site_service.h"

#include <chrono>
#include <cstdio>

#include "libfrag/base/digest.h"
#include "libfrag/base/fields.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/http/ranges.h"
#include "libfrag/http/server/browser_guard.h"
#include "libfrag/secure_aggregation/status.h"
#include "libfrag/secure_aggregation/total.h"
#include "server/aggregator/upload.h"

namespace frag::aggregator {
namespace {

using http::HttpError;
using http::Request;
using http::Response;

constexpr std::chrono::seconds kSitePoll{20};
constexpr std::chrono::milliseconds kSiteTick{100}, kSiteRetry{2000};
constexpr std::uint64_t kMostSiteJson = std::uint64_t{1} << 20;
constexpr std::uint64_t kMostSiteFile = std::uint64_t{4} << 30;

Json body_of(const Request& request) {
  http::require_json_type(request);
  return parse_json(http::read_body(request, kMostSiteJson), "the request's body");
}

Response acknowledged() {
  return Response::json({{"state", "accepted"}});
}

Response serve_file(const Request& request, const std::filesystem::path& path,
                    const std::string& digest) {
  if (!std::filesystem::exists(path)) throw HttpError(410, "this file is not kept");
  const auto file = std::make_shared<const FileReader>(path);
  const auto read = [file](auto offset, auto count) { return file->read(offset, count); };
  return http::serve(request,
                     http::readable(file->size(), digest, "application/octet-stream", read));
}

void require_whole(const Upload& upload) {
  if (!upload.whole()) throw HttpError(400, "send this file in one request");
}

}  // namespace

SiteService::SiteService(const std::filesystem::path& folder, sums::Clock clock,
                         Authorizer& authorizer, UploadSlots& slots)
    : authorizer_(authorizer),
      slots_(slots),
      board_(folder, std::move(clock)),
      background_([this] { run_background(); }) {}

SiteService::~SiteService() {
  stop();
  background_.join();
}

void SiteService::stop() {
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  changed_.notify_all();
}

template <class Use>
auto SiteService::change(const Use& use) {
  const std::lock_guard lock(mutex_);
  changed_.notify_all();  // they wake when the mutex is free
  return use();
}

void SiteService::add_routes(http::Router& router) {
  const auto add = [&](const char* method, const std::string& path, Roles roles,
                       Response (SiteService::*handler)(Request&)) {
    router.add(method, "/v1/sites" + path, [this, roles, handler](Request& request) {
      authorizer_.require(request, roles);
      return (this->*handler)(request);
    });
  };
  add("GET", "", kAnyRole | kSite, &SiteService::status);
  add("POST", "/jobs", kSubmit, &SiteService::submit);
  add("POST", "/jobs/{job}/sums", kSubmit, &SiteService::ask);
  add("POST", "/jobs/{job}/end", kSubmit, &SiteService::end);
  add("PUT", "/files/{digest}", kSubmit, &SiteService::put_file);
  add("GET", "/files/{digest}", kSubmit | kSite, &SiteService::get_file);
  add("GET", "/sums/{sum}", kSubmit, &SiteService::get_sum);
  add("GET", "/sums/{sum}/total", kSubmit, &SiteService::get_total);
  add("GET", "/turn", kSite, &SiteService::turn);
  add("POST", "/pulse", kSite, &SiteService::pulse);
  add("POST", "/sums/{sum}/{what}", kSite, &SiteService::answer);
  add("PUT", "/sums/{sum}/part", kSite, &SiteService::put_part);
}

Response SiteService::poll(const Request& request, const std::function<Json()>& view) {
  const auto until = std::chrono::steady_clock::now() + kSitePoll;
  std::unique_lock lock(mutex_);
  for (;;) {
    Json json = view();
    json["tag"] = xxh3_128_hex(json_text(json));
    if (json["tag"] != request.param("seen").value_or("") || stopping_ ||
        std::chrono::steady_clock::now() >= until)
      return Response::json(json);
    changed_.wait_until(lock, until);
  }
}

SumCounts SiteService::counts() {
  const std::lock_guard lock(mutex_);
  const auto& record = board_.record();
  if (!record) return {};
  const std::vector<sums::Sum>& all = record->sums;
  SumCounts found{.job = record->number,
                  .done = std::ranges::count(all, sums::Stage::done, &sums::Sum::stage),
                  .refused = std::ranges::count(all, sums::Stage::refused, &sums::Sum::stage)};
  found.open = std::ssize(all) - found.done - found.refused;
  const bool has_failed = !all.empty() && all.back().stage == sums::Stage::refused;
  found.is_stuck = !record->outcome && (has_failed || !trouble_.empty());
  return found;
}

Response SiteService::status(Request& request) {
  const sums::Notes notes =
      authorizer_.may_read(request) ? sums::Notes::shown : sums::Notes::hidden;
  const std::lock_guard lock(mutex_);
  if (!board_.record()) return Response::json({{"job", 0}});
  Json json = sums::status_of(*board_.record(), board_.now(), notes);
  json["trouble"] = trouble_;
  return Response::json(json);
}

Response SiteService::submit(Request& request) {
  const sums::Job job = sums::job_from_json(body_of(request));
  std::vector<std::string> strangers = job.terms.sites;
  std::erase_if(strangers, [&](const std::string& site) { return authorizer_.knows(site, kSite); });
  change([&] {
    // A job continues although an invitation was revoked.
    const bool is_known = board_.record() && board_.record()->job.id == job.id;
    if (!is_known && !strangers.empty()) {
      throw HttpError(400, "there is no invitation for " + join(strangers, ", ") +
                               "; name it to fragagg centre, or remove it from the job's sites");
    }
    board_.submit(job, request.param("replace").has_value());
  });
  return acknowledged();
}

Response SiteService::ask(Request& request) {
  const sums::Question question = sums::question_from_json(body_of(request));
  return Response::json(
      {{"sum", change([&] { return board_.ask(request.captures.at("job"), question); })}});
}

Response SiteService::end(Request& request) {
  const sums::Outcome outcome = sums::outcome_from_json(body_of(request));
  change([&] { board_.end(request.captures.at("job"), outcome); });
  return acknowledged();
}

Response SiteService::put_file(Request& request) {
  const std::string& digest = request.captures.at("digest");
  const std::filesystem::path place = board_.file(digest);
  Upload upload(request, slots_, "sites/" + digest, kMostSiteFile);
  require_whole(upload);
  if (upload.digest() != digest) throw HttpError(422, "the file does not have this digest");
  upload.move_to(place);
  return acknowledged();
}

Response SiteService::get_file(Request& request) {
  const std::string& digest = request.captures.at("digest");
  if (!authorizer_.may_read(request)) {
    const std::string site = authorizer_.name_of(request);
    const std::lock_guard lock(mutex_);
    if (!board_.turn(site).job) throw HttpError(403, site + " is not a site of the newest job");
  }
  return serve_file(request, board_.file(digest), digest);
}

Response SiteService::get_sum(Request& request) {
  return poll(request, [&] {
    const sums::Sum& sum = board_.find(request.captures.at("sum"));
    Json json = sums::status_of(sum, board_.record()->job.terms, sums::Notes::shown);
    json["trouble"] = trouble_;
    return json;
  });
}

Response SiteService::get_total(Request& request) {
  const std::lock_guard lock(mutex_);
  const sums::Sum& sum = board_.find(request.captures.at("sum"));
  if (sum.stage != sums::Stage::done) throw HttpError(409, sum.question.title + " has no total");
  return serve_file(request, board_.total_of(sum.id), sum.total);
}

Response SiteService::turn(Request& request) {
  // Asked again at each look, so that a revoked invitation ends a waiting request too.
  return poll(request, [&] { return to_json(board_.turn(authorizer_.name_of(request))); });
}

Response SiteService::pulse(Request& request) {
  const std::string site = authorizer_.name_of(request);
  body_of(request);
  const std::lock_guard lock(mutex_);
  board_.pulse(site);
  return acknowledged();
}

Response SiteService::answer(Request& request) {
  const std::string site = authorizer_.name_of(request);
  const std::string &sum = request.captures.at("sum"), &what = request.captures.at("what");
  const Json body = body_of(request);
  change([&] {
    if (what == "late") return board_.note_late(sum, site);
    if (what == "decline") return board_.decline(sum, site, Fields(body, what).text("reason"));
    for (const sums::Stage stage : {sums::Stage::keys, sums::Stage::shares, sums::Stage::reveal}) {
      if (what == name_of(stage)) return board_.answer(sum, site, stage, body);
    }
    throw HttpError(404, "a sum takes no " + what);
  });
  return acknowledged();
}

Response SiteService::put_part(Request& request) {
  const std::string site = authorizer_.name_of(request);
  const std::string& sum = request.captures.at("sum");
  const sums::Question question = change([&] { return board_.find(sum).question; });
  Upload upload(request, slots_, "sites/" + sum + "/" + site,
                sums::bytes_of_numbers(question) + sums::kMostNoteBytes);
  require_whole(upload);
  const Json part{{"digest", upload.digest()},
                  {"bytes", upload.bytes()},
                  {"note", sums::note_of_part(upload.path(), question)}};
  change([&] {
    board_.answer(sum, site, sums::Stage::parts, part,
                  [&] { upload.move_to(sums::part_file(board_.folder_of(sum), site)); });
  });
  return acknowledged();
}

void SiteService::run_background() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    const std::string before = std::exchange(trouble_, "");
    try {
      if (board_.advance()) changed_.notify_all();
      if (board_.adding() != nullptr) add(lock);
    } catch (const std::exception& error) {
      trouble_ = error.what();
      if (trouble_ != before)
        std::fprintf(stderr, "fragagg: cannot continue, retrying: %s\n", error.what());
    }
    if (trouble_ != before) changed_.notify_all();
    const auto& record = board_.record();
    const bool is_idle = !record || record->sums.empty() || record->sums.back().is_over();
    if (stopping_) return;
    if (is_idle) {
      changed_.wait(lock);
    } else {
      changed_.wait_for(lock, trouble_.empty() ? kSiteTick : kSiteRetry);
    }
  }
}

// A fault of the disk is tried again. Wrong or missing parts would stay so, and refuse the sum.
void SiteService::add(std::unique_lock<std::mutex>& lock) {
  const sums::Sum sum = *board_.adding();
  const sums::Terms terms = board_.record()->job.terms;
  const std::filesystem::path folder = board_.folder_of(sum.id), file = board_.total_of(sum.id);
  std::string digest, fault;
  std::exception_ptr failure;
  lock.unlock();
  try {
    AtomicFile total(file);
    digest = sums::add_parts(sum, terms, folder, [&](std::string_view some) { total.write(some); });
    total.commit();
  } catch (const Error& error) {
    if (error.code() == Errc::io) failure = std::current_exception();
    fault = error.what();
  } catch (...) {
    failure = std::current_exception();
  }
  lock.lock();
  if (failure) std::rethrow_exception(failure);
  if (board_.adding() == nullptr || board_.adding()->id != sum.id) return;  // the job was replaced
  changed_.notify_all();
  if (!fault.empty()) return board_.refuse(sum.id, fault);
  board_.close(sum.id, digest);
  std::fprintf(stderr, "fragagg: %s: the total of %s\n", sum.question.title.c_str(),
               count_of(sum.of(sums::Stage::parts).size(), "site").c_str());
}

}  // namespace frag::aggregator
