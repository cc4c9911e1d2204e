// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/site/site.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/fetch/withdrawals.h"
#include "libfrag/secure_aggregation/refusal.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/data/input_match.h"
#include "trainer/distributed/client/sites/heartbeat.h"
#include "trainer/distributed/client/sites/site_client.h"
#include "trainer/evaluation/verdict/wording.h"
#include "trainer/federated/site/leaving.h"
#include "trainer/federated/site/site_work.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

// Holds the id of the last job whose model this site has received.
constexpr const char* kEndedFile = "ended";
// The id of the last job for which --again has emptied the ledger.
constexpr const char* kAgainFile = "again";
// The id of the last job that this site has answered in, and then the identity of its images.
constexpr const char* kJoinedFile = "joined";
// The id of the last job that has promised this site secure sums.
constexpr const char* kSecureFile = "secure";
constexpr const char* kSurveyedFile = "surveyed";

std::string text_if_any(const fs::path& file) {
  return fs::exists(file) ? read_file(file) : "";
}

http::Invitation invitation_of_site(const fs::path& file) {
  http::Invitation invitation = http::read_invitation(file);
  if (invitation.name != sums::kLead) return invitation;
  throw Error(Errc::usage, file.string() + " is for frag lead; give this site's invitation");
}

FileLock lock_work(const fs::path& work) {
  make_folders(work);
  std::optional<FileLock> lock =
      FileLock::try_lock(work, {.target = LockTarget::folder, .without = WithoutLocks::proceed});
  if (!lock) throw Error(Errc::refused, "another frag site uses " + work.string());
  return std::move(*lock);
}

// The weights scale pixels by constants, not by what any site has.
void warn_if_dark(const SiteData& data) {
  constexpr std::uint64_t kFragments = 200;
  constexpr double kDarkest = 255.0 / 3;
  const std::shared_ptr<Access> access = data.open();
  SampleSpec sample;
  sample.count = usual_count(access->catalog(), sample, kFragments);
  LevelCounter counter;
  counter.add(read_fragments(*access, sample, natural_shape(access->catalog(), 32), "levels"));
  const double high = counter.levels().value_or(Levels{.high = kDarkest}).high;
  if (high >= kDarkest) return;
  tell_warning("the levels of these images reach only " + format_fixed(high, 0) +
               " of 255; ask the lead for contrast = \"stretch\" in the job's recipe");
}

// A withdrawal changes a dataset that the site was given, and deletes one that it has cut.
void require_no_withdrawal(const SiteData& data) {
  const DatasetFolder& dataset = *data.prepared().folder;
  const fs::path file = dataset.path() / kDatasetFile;
  Marks marks = recorded_withdrawals(dataset.path(), dataset.catalog().id());
  const bool is_gone = !fs::exists(file);
  marks.merge(is_gone ? all_recorded_withdrawals() : history_of(read_file(file)).withdrawn);
  if (!is_gone && !holds_withdrawn(dataset.catalog(), marks)) return;
  forget_in_caches(marks);
  throw sums::Refusal("images were withdrawn from it during this job",
                      "ask the lead to begin a new job with --force");
}

std::string score_text(const SiteScore& score) {
  std::string text = "Here the joint model has a balanced accuracy of " +
                     percent_text(score.accuracy) + ", on " + count_of(score.groups, "group") +
                     ".\n";
  if (!score.comparison) return text;
  return text + "Among this site's classes it has " + percent_text(score.comparison->joint) +
         ", and this site alone " + percent_text(score.comparison->alone) + ": " +
         score.comparison->word() + ".\n";
}

class SiteRun {
 public:
  SiteRun(const SiteRequest& request, const http::Invitation& invitation)
      : request_(request),
        lock_(lock_work(request.work)),
        participant_(request.work / "keys", invitation.name),
        invitation_(invitation),
        link_(invitation) {}

  Json run() {
    const fs::path ended = request_.work / kEndedFile;
    const sums::Turn turn = await_job(link_, text_if_any(ended));
    const sums::Job& job = turn.job.value();
    if (request_.dry_run) {
      prepare(job);
      return record_;
    }
    const sums::Outcome outcome = turn.outcome ? *turn.outcome : attend(job);
    participant_.forget_secrets();
    write_output(request_.output,
                 unattended_retry_policy(link_).persist([&] { return link_.file(outcome.file); }));
    write_file_atomic(ended, job.id);
    record_["job"] = job.name;
    record_["score"] = to_json(score_);
    record_["weights"] = request_.output.string();
    record_["verdict_text"] = outcome.text;
    tell_text("\nThe job " + in_quotes(job.name) + " has ended. Over all sites:\n\n" +
              outcome.text + (score_ ? "\n" + score_text(*score_) : "") +
              "\nnext     frag predict " + request_.output.string() + " NEW_IMAGES\n");
    return record_;
  }

 private:
  // `text` ends with a line break.
  void tell_text(const std::string& text) const {
    if (!request_.json) tell_result(text.substr(0, text.size() - 1));
  }

  // Other images or folds would end a running job, and the totals of two jobs would show the
  // change.
  SiteChoices choices_for_folder() const {
    SiteChoices choices = request_.choices;
    const fs::path mark = request_.work / kSurveyedFile;
    if (!fs::exists(request_.work / kJoinedFile)) write_file_atomic(mark, "");
    if (fs::exists(mark)) return choices;
    tell_note(
        "this site has taken part without a survey of its images, so it keeps its layout and "
        "groups; to use the survey, create the file " +
        mark.string() + " between two jobs");
    choices.data.surveys_layout = false;
    choices.data.independent = true;
    return choices;
  }

  // The operator agrees to plain sums once per job, so a stopped job resumes. That must not let a
  // centre turn a secure job into a plain one.
  void require_consent(const sums::Job& job) const {
    if (job.terms.secure) return write_file_atomic(request_.work / kSecureFile, job.id);
    const bool has_agreed = text_if_any(request_.work / kJoinedFile).starts_with(job.id + " ") &&
                            text_if_any(request_.work / kSecureFile) != job.id;
    if (request_.allow_plain || (has_agreed && !request_.only_secure)) return;
    throw sums::Refusal("the job has plain sums, which its operator has not allowed",
                        "the centre could read this site's own sums. If you accept that, add "
                        "--allow-plain; otherwise ask the lead for secure = true");
  }

  void prepare(const sums::Job& job) {
    task_ = site_task_from_json(job.task);
    record_place(PlaceKind::site, request_.work);
    const SiteData& data = data_.emplace(choices_for_folder(), task_, request_.work);
    warn_if_dark(data);
    record_ = what_leaves(job, task_, data);
    record_["skipped"] = data.prepared().skipped.size();
    tell_text(format_leaving(record_));
  }

  sums::Outcome attend(const sums::Job& job) {
    try {
      const std::jthread pulse = start_heartbeat(invitation_);
      require_consent(job);
      prepare(job);
      require_same_images(job);
      if (request_.again && text_if_any(request_.work / kAgainFile) != job.id) {
        participant_.ledger().forget_all();
        write_file_atomic(request_.work / kAgainFile, job.id);
      }
      const SiteScene scene{
          .task = task_,
          .data = data_.value(),
          .fetch = [this](const std::string& digest) { return link_.file(digest); },
          .features = request_.features};
      const std::unique_ptr<SiteWork> work =
          task_.in_rounds ? rounds_work(scene) : exchange_work(scene);
      return SiteClient(link_, participant_, job,
                        [&](const sums::Question& question) {
                          require_no_withdrawal(scene.data);
                          Contribution made = contribute(*work, scene.data, question, job);
                          require_no_withdrawal(scene.data);
                          return made;
                        })
          .run();
    } catch (const Error& error) {
      if (error.code() != Errc::partial) decline(link_, error);
      throw;
    }
  }

  // Other images would move between folds, so that the test would use some that were learned.
  void require_same_images(const sums::Job& job) const {
    const std::string joined = text_if_any(request_.work / kJoinedFile);
    if (!joined.starts_with(job.id + " ") || joined == job.id + " " + data_.value().identity())
      return;
    throw sums::Refusal("its images, groups or floor have changed during this job",
                        "restore them, or ask the lead to begin a new job with --force");
  }

  // Any setting might change only one site's part, which two totals would then show. So features
  // are summed again only if they are equal, and the ledger allows one job of rounds.
  Contribution contribute(SiteWork& work, const SiteData& data, const sums::Question& question,
                          const sums::Job& job) {
    const SiteOrder order = order_of(question, task_);
    if (task_.in_rounds)
      participant_.ledger().enter({.topic = "rounds", .images = job.id}, job.terms);
    Contribution made{.numbers = {},
                      .input = {.topic = (order.step == SiteStep::test ? "test " : "round ") +
                                         question.files.back(),
                                .images = data.identity()}};
    if (order.step == SiteStep::test) {
      const SiteTest test = above_floor(work.test(order, question.files[0], question.files[1]),
                                        request_.choices.floor);
      score_ = score_of(test, data.own_classes(), !task_.in_rounds);
      made.numbers = tally_of(test);
      made.note = to_json(score_);
    } else {
      made.numbers = work.learn(order, question.files[0], made.note);
    }
    if (order.step == SiteStep::features)
      made.input = {.topic = "features", .images = xxh3_128_hex(rounds::bytes_of(made.numbers))};
    participant_.ledger().check(made.input, job.terms);
    write_file_atomic(request_.work / kJoinedFile, job.id + " " + data.identity());
    return made;
  }

  const SiteRequest& request_;
  const FileLock lock_;
  sums::Participant participant_;
  const http::Invitation invitation_;
  SitesLink link_;
  SiteTask task_;
  std::optional<SiteData> data_;
  std::optional<SiteScore> score_;
  Json record_ = Json::object();
};

}  // namespace

Json take_part(SiteRequest request) {
  const http::Invitation invitation = invitation_of_site(request.invitation);
  const std::string& images = request.choices.data.places.at(0);
  if (!fs::is_directory(images))
    throw Error(Errc::not_found, images + " is not a folder; give one of images, or a dataset");
  request.choices.name = invitation.name;
  if (request.work.empty()) request.work = fs::path(request.invitation).replace_extension(".site");
  if (request.output.empty()) request.output = request.work / "joint.safetensors";
  SiteRun site(request, invitation);
  require_writable(request.output);
  return site.run();
}

}  // namespace frag::trainer
