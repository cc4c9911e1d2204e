// SPDX-License-Identifier: Apache-2.0
#include "libfrag/secure_aggregation/board.h"

#include <algorithm>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/secure_aggregation/total.h"

namespace frag::sums {
namespace {

namespace fs = std::filesystem;

constexpr int kBoardFormat = 1;
constexpr std::size_t kLongestReason = 500;

Json json_in_file(const fs::path& file) {
  return parse_json(read_file(file), file.string());
}

void write_in_folder(const fs::path& folder, const char* name, const Json& json) {
  if (!fs::exists(folder / name)) {
    make_folders(folder);
    sync_directory(folder.parent_path());
  }
  write_file_atomic(folder / name, json_text(json));
}

}  // namespace

Board::Board(fs::path folder, Clock clock)
    : folder_(std::move(folder)), clock_(std::move(clock)), began_(clock_()) {
  load();
}

void Board::load() {
  const auto job_file = [&](std::int64_t job) {
    return folder_ / std::to_string(job) / "job.json";
  };
  std::int64_t newest = 0;
  while (fs::exists(job_file(newest + 1))) ++newest;
  if (newest == 0) return;
  const std::string what = job_file(newest).string();
  const Json json = json_in_file(what);
  if (json_get<int>(json, "format", what) != kBoardFormat)
    throw Error(Errc::bad_input, what + " is from a later release; use that one");
  record_ = JobRecord{.number = newest, .job = job_from_json(json_get<Json>(json, "job", what))};
  if (json.contains("outcome")) record_->outcome = outcome_from_json(json["outcome"]);
  std::vector<Sum>& sums = record_->sums;
  while (fs::exists(folder_at(sums.size()) / "sum.json"))
    sums.push_back(sum_from_json(json_in_file(folder_at(sums.size()) / "sum.json")));
}

fs::path Board::file(const std::string& digest) const {
  if (!is_short_digest(digest)) throw Error(Errc::not_found, "there is no file " + digest);
  make_folders(folder_ / "files");
  return folder_ / "files" / digest;
}

fs::path Board::folder_at(std::size_t index) const {
  return folder_ / std::to_string(record_->number) / std::to_string(index + 1);
}

fs::path Board::folder_of(const std::string& sum) const {
  return folder_at(index_of(sum));
}

std::size_t Board::index_of(const std::string& sum) const {
  for (std::size_t i = record_ ? record_->sums.size() : 0; i-- > 0;) {
    if (record_->sums[i].id == sum) return i;
  }
  throw Error(Errc::not_found, "the newest job has no sum " + sum + "; another job may have begun");
}

const JobRecord& Board::job_named(const std::string& job) const {
  if (record_ && record_->job.id == job) return *record_;
  throw Error(Errc::not_found, "this job is not the newest; another one has replaced it");
}

void Board::write_job(const JobRecord& record) const {
  Json json{{"format", kBoardFormat}, {"job", to_json(record.job)}};
  if (record.outcome) json["outcome"] = to_json(*record.outcome);
  write_in_folder(folder_ / std::to_string(record.number), "job.json", json);
}

void Board::commit(std::size_t index, Sum sum) {
  if (sum.is_over() && sum.ended == 0) sum.ended = now();
  write_in_folder(folder_at(index), "sum.json", to_json(sum));
  std::vector<Sum>& sums = record_->sums;
  if (index == sums.size() || sums[index].stage != sum.stage) {
    began_ = now();
    reached_.reset();
  }
  sums.resize(std::max(sums.size(), index + 1));
  sums[index] = std::move(sum);
}

void Board::submit(const Job& job, bool replaces) {
  if (record_ && record_->job.id == job.id) {
    if (to_json(record_->job) == to_json(job)) return;
    throw Error(Errc::refused, "the job began with other settings");
  }
  if (record_ && !record_->outcome && !replaces)
    throw Error(Errc::refused, "the job " + in_quotes(record_->job.name) + " has not ended");
  JobRecord next{.number = record_ ? record_->number + 1 : 1, .job = job};
  write_job(next);
  if (record_) prune(0);
  record_ = std::move(next);
}

std::string Board::ask(const std::string& job, const Question& question) {
  const JobRecord& record = job_named(job);
  for (const Sum& sum : record.sums) {
    if (sum.question.title != question.title || sum.stage == Stage::refused) continue;
    if (sum.question == question) return sum.id;
    throw Error(Errc::refused, question.title + " was asked before with other files or settings");
  }
  if (record.outcome) throw Error(Errc::refused, "the job has ended");
  if (!record.sums.empty() && !record.sums.back().is_over())
    throw Error(Errc::refused, record.sums.back().question.title + " is not over");
  for (const std::string& digest : question.files) {
    if (!fs::exists(file(digest))) throw Error(Errc::refused, "send the file " + digest + " first");
  }
  commit(record.sums.size(), {.id = random_hex(16),
                              .question = question,
                              .stage = first_stage(record.job.terms),
                              .opened = now()});
  return record.sums.back().id;
}

void Board::end(const std::string& job, const Outcome& outcome) {
  const JobRecord& record = job_named(job);
  if (!record.sums.empty() && !record.sums.back().is_over())
    throw Error(Errc::refused, record.sums.back().question.title + " is not over");
  if (!fs::exists(file(outcome.file))) throw Error(Errc::refused, "send the model's file first");
  write_job({.number = record.number, .job = record.job, .outcome = outcome});
  record_->outcome = outcome;
}

Turn Board::turn(const std::string& site) {
  if (!record_ || !record_->job.terms.has(site)) return {};
  record_->heard[site] = now();
  Turn turn{.job = record_->job, .outcome = record_->outcome};
  if (!record_->sums.empty()) turn.call = call_for(record_->sums.back(), turn.job->terms, site);
  return turn;
}

void Board::pulse(const std::string& site) {
  if (record_ && record_->job.terms.has(site)) record_->pulses[site] = now();
}

void Board::answer(const std::string& sum, const std::string& site, Stage stage, Json answer,
                   const std::function<void()>& store) {
  Sum changed = find(sum);
  record_->job.terms.place_of(site);
  if (changed.stage > stage) note_late(sum, site);
  if (!add_answer(changed, record_->job.terms, site, stage, std::move(answer))) return;
  if (store) store();
  commit(index_of(sum), std::move(changed));
  advance();
}

void Board::decline(const std::string& sum, const std::string& site, const std::string& reason) {
  Sum changed = find(sum);
  record_->job.terms.place_of(site);
  record_->pulses.erase(site);
  changed.declined[site] = one_line(reason, kLongestReason);
  commit(index_of(sum), std::move(changed));
  advance();
}

void Board::note_late(const std::string& sum, const std::string& site) {
  Sum changed = find(sum);
  record_->job.terms.place_of(site);
  const std::string fate = fate_of(changed, record_->job.terms, site);
  if (changed.stage == Stage::refused || (fate != "absent" && fate != "lost")) return;
  changed.late.insert(site);
  commit(index_of(sum), std::move(changed));
}

// A site that has missed the sum before and was silent since would delay every round.
bool Board::waits_for(const Sum& sum, const std::string& site) const {
  if (sum.stage == Stage::reveal || sum.declined.contains(site)) return false;
  const std::vector<Sum>& sums = record_->sums;
  if (sums.size() < 2 || sum.stage != first_stage(record_->job.terms)) return true;
  const Sum& before = sums[sums.size() - 2];
  const auto heard = record_->heard.find(site);
  return before.stage == Stage::refused || before.of(Stage::parts).contains(site) ||
         (heard != record_->heard.end() && heard->second >= before.opened &&
          !before.declined.contains(site));
}

bool Board::advance() {
  if (!record_ || record_->sums.empty() || !record_->sums.back().takes_answers()) return false;
  const Sum& sum = record_->sums.back();
  const Terms& terms = record_->job.terms;
  if (!has_quorum(sum, terms)) {
    if (!cannot_reach_quorum(sum, terms) && now() < began_ + terms.deadline_s) return false;
    refuse(sum.id, lack_of_quorum(sum, terms));
    return true;
  }
  if (!reached_) reached_ = now();
  const auto is_awaited = [&](const std::string& site) { return waits_for(sum, site); };
  if (std::ranges::any_of(missing_sites(sum, terms), is_awaited) &&
      now() < *reached_ + terms.wait_s)
    return false;
  Sum changed = sum;
  changed.stage = next_stage(sum, terms);
  commit(record_->sums.size() - 1, std::move(changed));
  return true;
}

const Sum* Board::adding() const {
  if (!record_ || record_->sums.empty()) return nullptr;
  return record_->sums.back().stage == Stage::adding ? &record_->sums.back() : nullptr;
}

void Board::close(const std::string& sum, const std::string& total) {
  Sum changed = find(sum);
  changed.stage = Stage::done;
  changed.total = total;
  commit(index_of(sum), std::move(changed));
  prune(kKeptSums);
}

void Board::refuse(const std::string& sum, const std::string& reason) {
  Sum changed = find(sum);
  changed.stage = Stage::refused;
  changed.reason = reason;
  commit(index_of(sum), std::move(changed));
}

// Refused sums do not count among the `kept` ones. A file that cannot be removed only takes space.
void Board::prune(std::size_t kept) {
  std::set<std::string> needed;
  std::error_code ignored;
  for (std::size_t i = record_->sums.size(); i-- > 0 && !record_->sums[i].pruned;) {
    const Sum& sum = record_->sums[i];
    if (kept > 0) {
      needed.insert(sum.question.files.begin(), sum.question.files.end());
      kept -= sum.stage == Stage::done ? 1 : 0;
      continue;
    }
    Sum pruned = sum;
    prune_record(pruned);
    commit(i, std::move(pruned));
    for (const std::string& site : record_->job.terms.sites)
      fs::remove(part_file(folder_at(i), site), ignored);
    fs::remove(folder_at(i) / "total", ignored);
  }
  for (const fs::directory_entry& entry : fs::directory_iterator(folder_ / "files", ignored)) {
    if (!needed.contains(entry.path().filename())) fs::remove(entry.path(), ignored);
  }
}

}  // namespace frag::sums
