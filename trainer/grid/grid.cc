// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/grid.h"

#include "libfrag/base/environment.h"
#include "libfrag/base/events.h"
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

namespace frag::trainer {
namespace {

constexpr std::chrono::milliseconds kLookAtJobEvery{250};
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

}  // namespace

std::string without_seen_images(std::string weights) {
  rounds::ModelWeights read = rounds::read_weights(rounds::parse_weights(std::move(weights)));
  read.layout.card.erase("seen");
  read.layout.card.erase("sources");
  return rounds::write_weights(read);
}

template <class Ask>
auto Grid::persist(const Ask& ask) {
  return RetryPolicy(address()).persist(ask);
}

Grid::Grid(const std::filesystem::path& invitation)
    : file_(invitation),
      invited_(http::read_invitation(invitation)),
      link_(invited_.address, invited_.token) {
  if (!invited_.of_grid || !address().starts_with("https://")) {
    throw Error(Errc::refused, file_.string() +
                                   " is not an invitation to a grid with TLS; its "
                                   "operator writes one with fragagg invite");
  }
  know_grid(invited_);
  try {
    link_.owner();
  } catch (const http::AnswerError& error) {
    if (error.status() != 403) throw;
    throw Error(Errc::refused, file_.string() +
                                   " is not the invitation of an owner; ask the operator for one: "
                                   "fragagg invite NAME --role submit");
  }
}

Grid::~Grid() {
  const auto job = running_ ? running_ : computed_;
  if (!job || is_tidied_by_others()) return;
  const std::string which =
      " --job " + std::to_string(*job) + " --invitation " + shell_word(file_.string());
  tell_status("job " + std::to_string(*job) +
              " stays on the grid, and the same command continues with it. To give it up and "
              "delete its images: fragtrain job stop" +
              which + " && fragtrain job remove" + which);
}

Precision Grid::expect_features(Precision wanted) {
  const Precision chosen = wanted == Precision::automatic ? Precision::full : wanted;
  suits_pip_workers_ = chosen == Precision::full;
  return chosen;
}

// Workers that are started together arrive one by one, so the first is not taken for all.
std::int64_t Grid::workers() {
  if (computes_here_) return 1;
  constexpr std::chrono::minutes kRemindEvery{10};
  constexpr std::chrono::seconds kGatherFor{3};
  std::uint64_t resting = 0;
  std::int64_t pip = 0;
  const std::string about_pip =
      suits_pip_workers_ ? " (its pip workers need fragd on that machine)"
                         : " (its pip workers only train, and run a single network in 32 bits)";
  const auto count = [&] {
    const Json owner = persist([&] { return link_.owner(); });
    resting = json_get_or<std::uint64_t>(owner, "resting", 0, address());
    pip = json_get_or<std::int64_t>(owner, "pip_workers", 0, address());
    const bool pip_counts =
        suits_pip_workers_ && json_get_or<bool>(owner, "renders", false, address());
    return json_get<std::int64_t>(owner, "workers", address()) + (pip_counts ? pip : 0);
  };
  std::int64_t present = count(), before = present;
  for (std::chrono::steady_clock::time_point next_note{}; present == 0 || present > before;) {
    if (const auto now = std::chrono::steady_clock::now(); present == 0 && now >= next_note) {
      next_note = now + kRemindEvery;
      tell_status("no worker that can take this work is connected to " + address() +
                  (pip > 0 ? about_pip : "") +
                  (resting > 0 ? " (" + std::to_string(resting) +
                                     " resting; fragtrain status --grid says why)"
                               : "") +
                  ", so it waits. Start fragtrain worker" +
                  (suits_pip_workers_ ? " or python -m fragworker" : "") +
                  " with the workers' invitation, or leave out --invitation to compute here");
    }
    if (wait_for_stop(present == 0 ? kLookAtJobEvery : kGatherFor)) throw_if_stopped();
    before = std::exchange(present, count());
  }
  return std::max<std::int64_t>(1, present - std::ssize(findings_.wrong));
}

std::optional<std::vector<rounds::Link>> Grid::links() {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(15);
  while (true) {
    const Json owner = persist([&] { return link_.owner(); });
    if (!owner.contains("links")) return std::nullopt;
    std::vector<rounds::Link> links;
    for (const Json& link : owner["links"]) {
      if (!link.is_null()) links.push_back(rounds::link_from_json(link));
    }
    // Workers measure only while no job runs.
    if (links.size() == owner["links"].size() || std::chrono::steady_clock::now() > until)
      return links;
    if (wait_for_stop(kLookAtJobEvery)) throw_if_stopped();
  }
}

std::uint64_t Grid::quota() {
  return json_get<std::uint64_t>(persist([&] { return link_.owner(); }), "quota", address());
}

bool Grid::has_pip_workers() {
  const Json owner = persist([&] { return link_.owner(); });
  return json_get_or<std::int64_t>(owner, "pip_workers", 0, address()) > 0;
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
      if (link_.brief(job).state != "finished") link_.control(job, "stop", "it was replaced");
      link_.remove(job);
      return true;
    });
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
  }
}

void Grid::host(const GridData& data, std::uint64_t bytes_of_job) {
  const DatasetFolder& copy = *data.copy();
  const std::string& id = copy.catalog().id();
  const std::vector<const DatasetFile*> files = files_to_send(copy);
  std::uint64_t bytes = 0;
  for (const DatasetFile* file : files) bytes += file->reader->size();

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
                                   " are in use; remove old jobs with fragtrain job remove, or ask "
                                   "the operator for a larger --quota");
  }
  data.announce({{}, file_, address(), id});
  if (hosted_.emplace(id, data.originals()).second) {
    tell_status(
        count_of(copy.catalog().sources().size(), data.is_of_parcels() ? "piece" : "image") +
        (data.is_of_parcels() ? " of the images" : "") +
        (copy.catalog().has_masks() ? " with their masks (" : " (") + format_bytes(bytes) +
        ") leave this machine for " + address() +
        ", where its operator and workers can read them. Their names stay here");
  }
  if (there == bytes) return;
  Progress progress("send", bytes, "bytes");
  for (const DatasetFile* file : files)
    link_.send_data(id, file->name, *file->reader, [&](std::uint64_t some) { progress.add(some); });
}

std::int64_t Grid::submit(const GridData& data, rounds::JobSpec job, const std::string& weights) {
  const std::string name = std::exchange(job.name, with_label(job.name));
  job.dataset = data.catalog().id();
  job.hosted = data.copy() != nullptr;
  job.mirrors = data.mirrors();
  running_ = persist([&] {
    if (job.hosted) host(data, bytes_to_keep(job, weights.size()));
    const std::optional<Json> before = job_named(name);
    const std::int64_t number = link_.submit(job, Turn::in_queue, weights.size());
    for (const auto& [worker, why] : findings_.wrong) link_.bar(number, worker, why);
    send_first_weights(link_, number, weights);
    // Only now, or the copy would go with it.
    if (before && before->at("job") != computed_.value_or(0)) remove(before->at("job"));
    return number;
  });
  if (const auto last = std::exchange(computed_, {})) remove(*last);
  return *running_;
}

void Grid::bar(std::int64_t job, const std::string& worker) {
  persist([&] {
    link_.bar(job, worker, findings_.wrong.at(worker));
    return true;
  });
}

void Grid::collect(std::int64_t job, Deliveries& deliveries) {
  for (const DonePart& done : persist([&] { return link_.computed_parts(job); })) {
    const auto fetch = [&] { return persist([&] { return link_.computed(job, done.part); }); };
    if (deliveries.add(done, fetch)) bar(job, done.worker);
  }
}

bool Grid::is_beyond_workers(const rounds::JobStatus& status) {
  if (!status.stopped || !status.reason.starts_with(rounds::kNobodyCan)) return false;
  tell_status("job " + std::to_string(status.job) + " was stopped " +
              one_line(status.reason, kLongestReason) + "; this machine computes the rest");
  computes_here_ = true;
  return true;
}

// Without `deliveries`, it is a job that trains.
rounds::JobStatus Grid::follow(std::int64_t job, Deliveries* deliveries, const std::string& phase) {
  const bool computes = deliveries != nullptr;
  std::optional<Progress> progress;
  std::int64_t shown = 0;
  bool had_worker = true;
  for (JobNews news(JobNews::Rounds::unsaid);;) {
    const rounds::JobStatus status = persist([&] { return link_.status(job); });
    const std::string name = "job " + std::to_string(job);
    for (const std::string& line : news.lines(status)) tell_status(name + ": " + line);
    if (status.state == "open" && std::exchange(had_worker, has_a_worker(status)) && !had_worker)
      tell_status(name + " waits, because no worker is connected to " + address());
    // An aggregator forgets its bars when it restarts.
    for (const auto& one : status.workers) {
      if (status.state == "open" && one.state != "gone" && one.failure.empty() &&
          findings_.wrong.contains(one.name))
        bar(job, one.name);
    }

    const rounds::RoundTotals totals = totals_of(status);
    const std::int64_t done = computes ? totals.taken : totals.closed;
    if (!progress) {
      shown = done;  // by an earlier command, which must not count for the rate
      progress.emplace(computes ? name : phase,
                       static_cast<std::uint64_t>((computes ? status.nodes : status.rounds) - done),
                       computes ? "parts" : "rounds");
    }
    if (computes && done > static_cast<std::int64_t>(deliveries->size())) collect(job, *deliveries);
    progress->add(static_cast<std::uint64_t>(std::max<std::int64_t>(0, done - shown)));
    shown = std::max(shown, done);
    if (status.state == "finished") return status;
    if (wait_for_stop(kLookAtJobEvery)) throw_if_stopped();
  }
}

bool Grid::rejoin(const std::string& name, const PartTaker& taker) {
  const std::optional<Json> job = persist([&] { return job_named(name); });
  if (!job || job->at("state") == "awaiting_weights" || job->at("job") == computed_.value_or(0))
    return false;
  running_ = job->at("job").get<std::int64_t>();
  Deliveries deliveries(*running_, taker, findings_);
  const rounds::JobStatus status = follow(*running_, &deliveries);
  deliveries.finish();
  if (const auto last = std::exchange(computed_, std::exchange(running_, {}))) remove(*last);
  if (job->at("stopped") != true && !is_beyond_workers(status)) require_not_stopped(status);
  return !status.stopped;
}

bool Grid::compute(const GridData& data, const GridWork& work, const PartTaker& taker) {
  if (computes_here_) return false;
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
  const std::int64_t number =
      submit(data, job, work.weights.empty() ? stand_in_for_weights() : work.weights);
  Deliveries deliveries(number, taker, findings_);
  const rounds::JobStatus status = follow(number, &deliveries);
  const std::size_t dropped = deliveries.finish();
  computed_ = std::exchange(running_, {});
  if (is_beyond_workers(status)) return false;
  require_not_stopped(status);
  return dropped > 0;
}

std::string Grid::train(const GridData& data, const rounds::JobSpec& job,
                        const std::string& weights, const std::string& phase) {
  if (trained_) computed_ = std::exchange(trained_, {});
  const std::optional<Json> before = persist([&] { return job_named(job.name); });
  if (before && before->at("state") != "awaiting_weights" && before->at("stopped") != true) {
    running_ = before->at("job").get<std::int64_t>();
    if (const auto last = std::exchange(computed_, {})) remove(*last);
  } else {
    submit(data, job, weights);
  }
  const rounds::JobStatus status = follow(running_.value(), nullptr, phase);
  trained_ = std::exchange(running_, {});
  require_not_stopped(status);
  return persist([&] { return link_.weights(status.weights); });
}

void Grid::finish() {
  if (const auto last = std::exchange(computed_, {})) remove(*last);
  const Json copies = json_get<Json>(persist([&] { return link_.owner(); }), "copies", address());
  std::erase_if(hosted_, [&](const auto& one) { return copies.contains(one.first); });
  if (!hosted_.empty()) tell_status("the grid has deleted its copy of the images");
  for (const auto& [id, originals] : std::exchange(hosted_, {})) {
    for (const std::filesystem::path& original : originals)
      forget_copy(original, {{}, file_, address(), id});
  }
  if (const auto job = std::exchange(trained_, {}); job && !is_tidied_by_others()) {
    tell_status("the grid keeps the images until: fragtrain job remove --job " +
                std::to_string(*job) + " --invitation " + shell_word(file_.string()));
  }
}

}  // namespace frag::trainer
