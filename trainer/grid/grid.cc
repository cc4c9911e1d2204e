// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/grid.h"

#include <future>

#include "libfrag/base/environment.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/rounds/job_room.h"
#include "libfrag/rounds/rules/catalog.h"
#include "trainer/distributed/client/job_start.h"
#include "trainer/distributed/client/known_grid.h"
#include "trainer/distributed/client/retry_policy.h"
#include "trainer/distributed/status/job_news.h"
#include "trainer/encoders/published_tensors.h"

namespace frag::trainer {
namespace {

constexpr std::chrono::milliseconds kLookAtJobEvery{250}, kLookAtOtherThreadEvery{20};
constexpr std::size_t kLongestReason = 400;

std::string stand_in_for_weights() {
  return rounds::write_weights(
      {{.tensors = {{.name = "none", .shape = {1}}}, .card = {}, .report = {}}, {{{0}, {}}}});
}

// The aggregator takes a copy for complete once it has the last of these.
std::vector<const DatasetFile*> files_to_send(const DatasetFolder& copy) {
  std::vector<const DatasetFile*> files;
  for (const DatasetFile& file : copy.files()) {
    if (file.name != kSumsFile) files.push_back(&file);
  }
  std::stable_partition(files.begin(), files.end(),
                        [](const DatasetFile* one) { return one->name != kDatasetFile; });
  return files;
}

// By that, whoever has started this command finds its jobs.
std::string with_label(const std::string& name) {
  return environment("FRAG_JOB_LABEL") + name;
}

bool is_tidied_by_others() {
  return !with_label("").empty();
}

bool has_a_worker(const rounds::JobStatus& status) {
  return std::ranges::any_of(status.workers, [](const auto& one) { return one.state != "gone"; });
}

void require_not_stopped(const rounds::JobStatus& status) {
  if (!status.stopped) return;
  throw Error(Errc::refused, "job " + std::to_string(status.job) + " was stopped " +
                                 one_line(status.reason, kLongestReason) +
                                 "; the same command submits it again");
}

rounds::JobSpec job_for(const GridWork& work) {
  constexpr double kPatience = 3, kShortestDeadline = 15;
  rounds::JobSpec job;
  job.name = work.name;
  job.model = work.model;
  job.module_sha256 = work.module_sha256;
  job.nodes = std::ssize(work.compute.parts);
  job.quorum = 1;
  job.deadline_s = std::max(kShortestDeadline, kPatience * work.seconds_of_part);
  job.rule = rounds::complete({});
  job.compute = work.compute;
  job.calls = work.calls;
  job.continued = true;
  return job;
}

}  // namespace

std::string without_seen_images(std::string weights) {
  rounds::ModelWeights read = rounds::read_weights(rounds::parse_weights(std::move(weights)));
  Json& card = read.layout.card;
  for (const char* key : {"seen", "sources", "dyes"}) card.erase(key);
  using Key = Json::json_pointer;
  for (const Key& rule : {Key("/labels"), Key("/pixels/labels")}) {
    if (card.contains(rule))
      card[rule] = to_json(without_paths(label_rule_from_json(card[rule], "the model's labels")));
  }
  if (const Key group("/views/group"); card.contains(group)) card[group] = "";
  return rounds::write_weights(read);
}

template <class Ask>
auto Grid::persist(const Ask& ask) {
  return RetryPolicy(address(), longest_outage_).persist([&] {
    needs_answer_ = false;
    throw_if_recalled();
    return ask();
  });
}

Grid::Grid(const std::filesystem::path& invitation, bool workers_only)
    : file_(invitation),
      invited_(http::read_invitation(invitation)),
      owner_computes_(!workers_only),
      link_(invited_.address, invited_.token) {
  if (!invited_.of_grid || !address().starts_with("https://")) {
    throw Error(Errc::refused, file_.string() +
                                   " is not an invitation to a grid with TLS; its "
                                   "operator writes one with fragagg invite");
  }
  know_grid(invited_);
  link_.end_if([this] { return stop_requested() || (is_recalled_ && !needs_answer_); });
  try {
    persist([&] { return link_.owner(); });
  } catch (const http::AnswerError& error) {
    if (error.status() != 403) throw;
    throw Error(Errc::refused, file_.string() +
                                   " is not the invitation of an owner; ask the operator for one: "
                                   "fragagg invite NAME --role submit");
  }
}

Grid::~Grid() {
  const auto job = running_ ? running_ : computed_ ? computed_ : trained_;
  if (!job || is_tidied_by_others()) return;
  const std::string which =
      " --job " + std::to_string(*job) + " --invitation " + shell_word(file_.string());
  tell_status("job " + std::to_string(*job) +
              " stays on the grid until you run the same command again. To give it up and "
              "delete its images: frag job stop" +
              which + " && frag job remove" + which);
}

Precision Grid::expect_features(Precision wanted) {
  const Precision chosen = wanted == Precision::automatic ? Precision::full : wanted;
  suits_pip_workers_ = chosen == Precision::full;
  return chosen;
}

void Grid::throw_if_recalled() const {
  throw_if_stopped();
  if (is_recalled_) throw Error(Errc::interrupted, "the job is no longer needed");
}

void Grid::pause(std::chrono::milliseconds time) const {
  for (; time.count() > 0; time -= kLookAtOtherThreadEvery) {
    wait_for_stop(kLookAtOtherThreadEvery);
    throw_if_recalled();
  }
}

std::map<std::string, std::string> Grid::wrong_workers() {
  const std::lock_guard lock(mutex_);
  return findings_.wrong;
}

std::int64_t Grid::workers() {
  return computes_here_ ? 1 : await_workers(true);
}

// Workers that are started together arrive one by one, so an idle owner does not take the first for
// all.
std::int64_t Grid::await_workers(bool is_idle) {
  constexpr std::chrono::minutes kRemindEvery{10};
  constexpr std::chrono::seconds kGatherFor{3};
  std::uint64_t resting = 0;
  std::int64_t pip = 0;
  const std::string about_pip =
      suits_pip_workers_ ? " (its pip workers need fragd on that machine)"
                         : " (its pip workers only train, and run a single network in 32 bits)";
  const auto count = [&] {
    const Json owner = persist([&] { return link_.owner(); });
    resting = json_get<std::uint64_t>(owner, "resting", address());
    pip = json_get<std::int64_t>(owner, "pip_workers", address());
    const bool pip_counts = suits_pip_workers_ && json_get<bool>(owner, "renders", address());
    return json_get<std::int64_t>(owner, "workers", address()) + (pip_counts ? pip : 0);
  };
  std::int64_t present = count(), before = present;
  for (std::chrono::steady_clock::time_point next_note{};
       present == 0 || (is_idle && present > before);) {
    if (const auto now = std::chrono::steady_clock::now(); present == 0 && now >= next_note) {
      next_note = now + kRemindEvery;
      tell_status("no worker that can take this work is connected to " + address() +
                  (pip > 0 ? about_pip : "") +
                  (resting > 0
                       ? " (" + std::to_string(resting) + " resting; frag status --grid says why)"
                       : "") +
                  (is_idle ? ", so it waits" : ", so this machine computes alone until one comes") +
                  ". Start frag worker" + (suits_pip_workers_ ? " or python -m fragworker" : "") +
                  " with the workers' invitation" +
                  (is_idle ? ", or leave out <invitation> to compute here"_spelled : ""));
    }
    pause(present == 0 ? kLookAtJobEvery : kGatherFor);
    before = std::exchange(present, count());
  }
  return std::max<std::int64_t>(1, present - std::ssize(wrong_workers()));
}

std::vector<rounds::Link> Grid::links() {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(15);
  while (true) {
    const Json owner = persist([&] { return link_.owner(); });
    std::vector<rounds::Link> links;
    for (const Json& link : owner.at("links")) {
      if (!link.is_null()) links.push_back(rounds::link_from_json(link));
    }
    // Workers measure only while no job runs.
    if (links.size() == owner["links"].size() || std::chrono::steady_clock::now() > until)
      return links;
    pause(kLookAtJobEvery);
  }
}

std::uint64_t Grid::quota() {
  return json_get<std::uint64_t>(persist([&] { return link_.owner(); }), "quota", address());
}

bool Grid::has_pip_workers() {
  const Json owner = persist([&] { return link_.owner(); });
  return json_get<std::int64_t>(owner, "pip_workers", address()) > 0;
}

std::optional<Json> Grid::job_named(const std::string& name) {
  const std::string what = address() + ": list of jobs";
  std::optional<Json> newest;
  for (const Json& job : json_get<Json>(link_.jobs(), "jobs", what)) {
    if (json_get_or<std::string>(job, "owner", "", what) != invited_.name ||
        job.at("name") != with_label(name))
      continue;
    if (!newest || job.at("job") > newest->at("job")) newest = job;
  }
  return newest;
}

void Grid::remove(std::int64_t job) {
  try {
    persist([&] {
      if (!link_.brief(job).has_ended) link_.end_as_done(job, "it was replaced");
      link_.remove(job);
      return true;
    });
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
  }
}

// A name alone could mean the job of another command, and a number alone that of another grid.
void Grid::remove_recorded_unless(std::optional<std::int64_t> needed) {
  if (!std::filesystem::exists(record_)) return;
  const Json record = parse_json(read_file(record_), record_.string());
  const auto number = json_get<std::int64_t>(record, "job", record_.string());
  const auto name = json_get<std::string>(record, "name", record_.string());
  const std::optional<Json> job = persist([&] { return job_named(name); });
  if (job && job->at("job") == number && number != needed) remove(number);
  std::filesystem::remove(record_);
}

void Grid::remove_computed() {
  if (computed_) remove(*computed_);
  computed_.reset();
}

// It stays until the next one has arrived, or its copy would go with it.
void Grid::retire_running() {
  if (!running_) return;
  remove_computed();
  computed_ = std::exchange(running_, {});
}

void Grid::discard_unread_copy() {
  if (!unread_) return;
  persist([&] {
    link_.remove_unread_data(*unread_);
    return true;
  });
  unread_.reset();
}

void Grid::host(const GridData& data, std::uint64_t bytes_of_job) {
  const DatasetFolder& copy = *data.copy();
  if (!copy.catalog().stripped()) throw Error(Errc::internal, "a copy for a grid has metadata");
  const std::string& id = copy.catalog().id();
  const std::vector<const DatasetFile*> files = files_to_send(copy);
  std::uint64_t bytes = 0;
  for (const DatasetFile* file : files) bytes += file->reader->size();

  if (unread_ != id) discard_unread_copy();
  const Json owner = link_.owner();
  const auto number = [&](const Json& json, const char* key) {
    return json_get_or<std::uint64_t>(json, key, 0, address());
  };
  const std::uint64_t there = number(json_get<Json>(owner, "copies", address()), id.c_str());
  const std::uint64_t used = number(owner, "used") - there, quota = number(owner, "quota");
  if (there < bytes && used + bytes + bytes_of_job > quota) {
    throw Error(Errc::refused, "the images have " + format_bytes(bytes) + " and the job needs " +
                                   format_bytes(bytes_of_job) + ", but " + format_bytes(used) +
                                   " of your quota of " + format_bytes(quota) + " at " + address() +
                                   " are in use; remove old jobs with frag job remove, or ask "
                                   "the operator for a larger --quota");
  }
  data.announce({{}, file_, address(), id});
  if (hosted_.emplace(id, data.originals()).second) {
    tell_status(
        count_of(copy.catalog().sources().size(), data.is_of_parcels() ? "piece" : "image") +
        (data.is_of_parcels() ? " of the images" : "") +
        (copy.catalog().has_masks() ? " with their masks (" : " (") + format_bytes(bytes) +
        ") leave this machine for " + address() +
        ", where its operator and workers can read them. Their names and metadata stay here");
  }
  if (there == bytes) return;
  unread_ = id;
  std::optional<Progress> progress;
  if (shows_progress_) progress.emplace("send", bytes, "bytes");
  for (const DatasetFile* file : files) {
    // The last file completes the copy, of which a withdrawal or another command may have deleted
    // the others meanwhile.
    if (file == files.back() &&
        number(link_.owner().at("copies"), id.c_str()) + file->reader->size() < bytes)
      throw Error(Errc::unavailable, address() + " has lost a part of the copy of the images");
    link_.send_data(id, file->name, *file->reader, [&](std::uint64_t some) {
      if (progress) progress->add(some);
    });
  }
}

std::int64_t Grid::submit(const GridData& data, rounds::JobSpec job, const std::string& weights) {
  const std::string name = std::exchange(job.name, with_label(job.name));
  job.dataset = data.catalog().id();
  job.hosted = data.copy() != nullptr;
  job.mirrors = data.mirrors();
  const std::int64_t number = persist([&] {
    if (job.hosted) host(data, bytes_to_keep(job, weights.size()));
    const std::optional<Json> before = job_named(name);
    needs_answer_ = true;  // or nobody would know of the job
    unanswered_ = name;
    const std::int64_t made = link_.submit(job, Turn::in_queue, weights.size());
    unanswered_.reset();
    needs_answer_ = false;
    running_ = made;
    unread_.reset();
    for (const auto& [worker, why] : wrong_workers()) link_.bar(made, worker, why);
    send_first_weights(link_, made, weights);
    // Only now, or the copy would go with it.
    if (before && before->at("job") != computed_.value_or(0)) remove(before->at("job"));
    return made;
  });
  remove_computed();
  return number;
}

void Grid::collect(std::int64_t job, std::set<std::int64_t>& collected) {
  for (const DonePart& done : persist([&] { return link_.computed_parts(job); })) {
    if (!collected.insert(done.part).second) continue;
    std::string file;
    if (!wrong_workers().contains(done.worker))
      file = persist([&] { return link_.computed(job, done.part); });
    const std::lock_guard lock(mutex_);
    arrivals_.push_back({job, done, std::move(file)});
  }
}

bool Grid::is_beyond_workers(const rounds::JobStatus& status) {
  if (!status.stopped || !status.reason.starts_with(rounds::kNobodyCan)) return false;
  tell_status("job " + std::to_string(status.job) + " was stopped " +
              one_line(status.reason, kLongestReason) + "; this machine computes the rest");
  computes_here_ = true;
  return true;
}

// Without a `phase`, it is a job that computes.
rounds::JobStatus Grid::follow(std::int64_t job, const std::string& phase) {
  const bool computes = phase.empty();
  std::set<std::int64_t> collected;
  std::optional<Progress> progress;
  std::int64_t shown = 0;
  bool had_worker = true;
  for (JobNews news(JobNews::Rounds::unsaid);;) {
    const rounds::JobStatus status = persist([&] { return link_.status(job); });
    const std::string name = "job " + std::to_string(job);
    for (const std::string& line : news.lines(status)) tell_status(name + ": " + line);
    if (status.state == "open" && std::exchange(had_worker, has_a_worker(status)) && !had_worker)
      tell_status(name + " waits, because no worker is connected to " + address());
    // Also after a restart, at which an aggregator forgets its bars.
    const auto wrong = wrong_workers();
    for (const auto& one : status.workers) {
      if (status.state != "open" || one.state == "gone" || !one.failure.empty() ||
          !wrong.contains(one.name))
        continue;
      persist([&] {
        link_.bar(job, one.name, wrong.at(one.name));
        return true;
      });
    }

    const rounds::RoundTotals totals = totals_of(status);
    const std::int64_t done = computes ? totals.taken : totals.closed;
    if (!progress && shows_progress_) {
      shown = done;  // by an earlier command, which must not count for the rate
      progress.emplace(computes ? name : phase,
                       static_cast<std::uint64_t>((computes ? status.nodes : status.rounds) - done),
                       computes ? "parts" : "rounds");
    }
    if (computes && done > std::ssize(collected)) collect(job, collected);
    if (progress)
      progress->add(static_cast<std::uint64_t>(std::max<std::int64_t>(0, done - shown)));
    shown = std::max(shown, done);
    if (status.state == "finished") return status;
    pause(kLookAtJobEvery);
  }
}

// Runs `errand` on the second thread, until it has ended or `meanwhile` has nothing left to do.
// Returns the number of parts that were dropped.
std::size_t Grid::attend(const std::function<void()>& errand, const PartTaker& taker,
                         const Meanwhile& meanwhile) {
  std::optional<Deliveries> deliveries;
  const auto judge_arrivals = [&] {
    const std::lock_guard lock(mutex_);
    for (Arrival& one : std::exchange(arrivals_, {})) {
      if (!deliveries) deliveries.emplace(one.job, taker, findings_);
      deliveries->add(one.done, std::move(one.file));
    }
  };
  shows_progress_ = !meanwhile;
  std::future<void> away = std::async(std::launch::async, errand);
  const auto recall = [&] {
    is_recalled_ = true;
    away.wait();
    is_recalled_ = needs_answer_ = false;
    shows_progress_ = true;
    arrivals_.clear();
  };
  bool has_ended = false;
  try {
    const auto patience = meanwhile ? std::chrono::milliseconds(0) : kLookAtOtherThreadEvery;
    do {
      has_ended = away.wait_for(patience) == std::future_status::ready;
      judge_arrivals();
    } while (!has_ended && (!meanwhile || meanwhile(deliveries ? deliveries->held()
                                                               : std::vector<std::int64_t>())));
  } catch (...) {
    recall();
    throw;
  }
  recall();
  try {
    away.get();
  } catch (const Error& error) {
    const bool is_down = error.code() == Errc::unavailable;
    if (!meanwhile || (!is_down && error.code() != Errc::interrupted)) throw;
    throw_if_stopped();
    computes_here_ = is_down;
    if (is_down) tell_status(error.what() + std::string("; this machine computes the rest"));
  }
  return deliveries ? deliveries->finish() : 0;
}

// If the owner computes, a new job for the rest takes the place of that one.
void Grid::rejoin(const std::string& name, const PartTaker& taker) {
  const std::optional<Json> job = persist([&] { return job_named(name); });
  if (!job || job->at("job") == computed_.value_or(0)) return;
  const auto number = job->at("job").get<std::int64_t>();
  running_ = number;
  std::optional<rounds::JobStatus> status;
  const auto errand = [&] {
    std::set<std::int64_t> collected;
    owner_computes_ ? collect(number, collected) : void(status = follow(number));
  };
  if (job->at("state") != "awaiting_weights") attend(errand, taker, {});
  retire_running();
  if (status && job->at("stopped") != true && !is_beyond_workers(*status))
    require_not_stopped(*status);
}

bool Grid::compute(const Order& order, const PartTaker& taker, const Meanwhile& meanwhile) {
  if (computes_here_) return false;
  const bool is_idle = !owner_computes_ || !meanwhile;
  std::optional<rounds::JobStatus> status;
  const auto errand = [&] {
    const auto [data, work] = order(await_workers(is_idle));
    const std::string none = stand_in_for_weights();
    status = follow(submit(data, job_for(work), work.weights.empty() ? none : work.weights));
  };
  const std::size_t dropped = attend(errand, taker, is_idle ? Meanwhile() : meanwhile);
  if (computes_here_) return false;
  if (!status) {
    const std::string failure = unless_down([this] {
      if (running_) {
        persist([&] {
          link_.end_as_done(*running_, "its owner has computed the rest");
          return true;
        });
      }
      retire_running();
    });
    computes_here_ = !failure.empty();
    if (computes_here_) tell_status(failure + "; this machine computes the rest");
    return dropped > 0;
  }
  retire_running();
  if (is_beyond_workers(*status)) return false;
  require_not_stopped(*status);
  return dropped > 0;
}

std::string Grid::train(const GridData& data, const rounds::JobSpec& job, std::string weights,
                        const std::string& phase) {
  if (trained_) computed_ = std::exchange(trained_, {});
  const std::optional<Json> before = persist([&] { return job_named(job.name); });
  if (before && before->at("state") != "awaiting_weights" && before->at("stopped") != true) {
    running_ = before->at("job").get<std::int64_t>();
    remove_computed();
  } else {
    mark_published_tensors(weights);
    submit(data, job, weights);
  }
  remove_recorded_unless(running_);
  if (!record_.empty())
    write_file_atomic(record_, json_text({{"job", running_.value()}, {"name", job.name}}) + "\n");
  const rounds::JobStatus status = follow(running_.value(), phase);
  trained_ = std::exchange(running_, {});
  if (data.copy() != nullptr) hosted_.emplace(data.catalog().id(), data.originals());
  require_not_stopped(status);
  return persist([&] { return link_.weights(status.weights); });
}

// An owner who has all results does not wait long for an aggregator that is down.
std::string Grid::unless_down(const std::function<void()>& work) {
  constexpr std::chrono::seconds kBriefOutage{5};
  const auto usual = std::exchange(longest_outage_, kBriefOutage);
  std::string failure;
  try {
    work();
  } catch (const Error& error) {
    if (error.code() == Errc::interrupted) throw;
    failure = error.what();
  }
  longest_outage_ = usual;
  return failure;
}

void Grid::finish() {
  if (!owner_computes_ || trained_) return tidy();
  if (const std::string failure = unless_down([this] { tidy(); }); !failure.empty())
    tell_warning("the grid may still have its copy of the images: " + failure);
}

void Grid::tidy() {
  remove_recorded_unless(trained_);
  retire_running();
  if (const auto name = std::exchange(unanswered_, {})) {
    const std::optional<Json> job = persist([&] { return job_named(*name); });
    if (job && job->at("state") == "awaiting_weights") remove(job->at("job"));
  }
  if (!computed_ && !trained_ && hosted_.empty()) return;
  remove_computed();
  discard_unread_copy();
  if (trained_) {
    for (const auto& copy : hosted_) {
      unread_ = copy.first;
      discard_unread_copy();
    }
  }
  const Json copies = json_get<Json>(persist([&] { return link_.owner(); }), "copies", address());
  const std::size_t sent = hosted_.size();
  const bool remains =
      std::erase_if(hosted_, [&](const auto& one) { return copies.contains(one.first); }) > 0;
  for (const auto& [id, originals] : std::exchange(hosted_, {})) {
    for (const std::filesystem::path& original : originals)
      forget_copy(original, {{}, file_, address(), id});
  }
  if (sent > 0) {
    tell_status(remains ? "the grid keeps a copy of the images until all jobs on it are removed; "
                          "frag job list shows them"
                        : "the grid has deleted its copy of the images");
  }
  if (const auto job = std::exchange(trained_, {}); job && !is_tidied_by_others()) {
    tell_status("the grid keeps the weights until: frag job remove --job " + std::to_string(*job) +
                " --invitation " + shell_word(file_.string()));
  }
}

}  // namespace frag::trainer
