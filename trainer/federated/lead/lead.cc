// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/lead/lead.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/text.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/auto/prepare/model_folder.h"
#include "trainer/distributed/client/sites/sites_table.h"
#include "trainer/distributed/jobs/job_defaults.h"
#include "trainer/evaluation/verdict/verdict.h"
#include "trainer/federated/lead/joint_model.h"
#include "trainer/federated/lead/sites_report.h"
#include "trainer/federated/lead/starting_weights.h"
#include "trainer/fit/run_folder.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr const char* kSitesRecord = "sites.json";

http::Invitation invitation_of_lead(const fs::path& file) {
  http::Invitation invitation = http::read_invitation(file);
  if (invitation.name == sums::kLead) return invitation;
  throw Error(Errc::usage, file.string() + " is the invitation of the site " + invitation.name +
                               "; give lead.json of the centre's state directory");
}

// MODEL/lead.part holds what a job needs to continue, until it has ended.
class LeadFolder {
 public:
  // `settings` identifies the job file.
  LeadFolder(const LeadRequest& request, std::string settings)
      : model_(request.model), settings_(std::move(settings)), lock_(lock_model(request)) {
    const bool has_begun = fs::exists(progress() / "submitted");
    const bool continues = !request.force && fs::exists(progress() / "settings") &&
                           read_file(progress() / "settings") == settings_;
    if (has_begun && !continues && !request.force) {
      throw Error(Errc::usage, "the job in " + model_.string() +
                                   " began with another job file; give that one to continue, or "
                                   "add --force to begin again");
    }
    if (!continues) remove_tree(progress());
  }

  fs::path progress() const { return model_ / "lead.part"; }
  std::string id() const { return read_file(progress() / "id"); }

  // The kept ones, or those of `make`.
  std::string first_weights(const std::function<std::string()>& make) const {
    const fs::path file = progress() / "first.safetensors";
    if (fs::exists(progress() / "settings")) return read_file(file);
    std::string weights = make();
    make_folders(progress());
    write_file_atomic(file, weights);
    write_file_atomic(progress() / "id", random_hex(16));
    write_file_atomic(progress() / "settings", settings_);
    return weights;
  }

  void mark_submitted(const sums::Terms& terms) const {
    write_file_atomic(progress() / "submitted", terms.secure ? "secure" : "");
  }

  // A job that began before 0.8.0 without the key `secure` has plain sums, and keeps them.
  static bool continues_plain_job(const LeadRequest& request) {
    const fs::path mark = fs::path(request.model) / "lead.part" / "submitted";
    return !request.force && fs::exists(mark) && read_file(mark).empty();
  }

 private:
  FileLock lock_model(const LeadRequest& request) const {
    const auto refuse = [&](const std::string& problem) {
      throw Error(Errc::usage, model_.string() + " " + problem);
    };
    if (fs::exists(model_) && !fs::is_directory(model_)) refuse("is a file; give -o a new folder");
    if (fs::exists(model_ / kRunFile) || fs::exists(model_ / kModelRecord))
      refuse("holds the result of another command; give -o a new folder");
    const bool is_taken = fs::exists(model_ / kModelWeights) || fs::exists(model_ / kModelReport);
    if (is_taken && !request.force && !fs::exists(progress() / "submitted"))
      refuse("holds a classifier; give -o a new folder, or add --force to replace it");
    make_folders(model_);
    std::optional<FileLock> lock = FileLock::try_lock(
        model_, {.target = LockTarget::folder, .without = WithoutLocks::proceed});
    if (!lock) throw Error(Errc::refused, "another frag lead writes " + model_.string());
    return std::move(*lock);
  }

  const fs::path model_;
  const std::string settings_;
  const FileLock lock_;
};

// Our own weights may have learned from the groups that the sites now hold out.
std::string doubt_about_start(const Study& study, const std::string& first) {
  const ModelCard card =
      model_card_from_json(rounds::parse_weights(first).layout.card, "the weights");
  const bool has_learned =
      study.pretrained ? study.pretrained->card.has_value() : card.seen.trainings.size() > 1;
  if (!has_learned) return "";
  return "The first weights were trained with libfrag. If the sites' images were among theirs, the "
         "accuracies here are too high, also those of each site alone.";
}

SitesResult result_of(const Study& study, const JointModel& model, Json status,
                      const std::string& doubt) {
  const bool in_rounds = study.task.in_rounds.has_value();
  const bool of_images = !in_rounds || study.task.recipe.fit == Fit::whole;
  SitesResult result{.name = study.name,
                     .verdict = verdict_of_tally(model.test.numbers, study.task.classes,
                                                 of_images ? "image" : "fragment", !in_rounds),
                     .sites = {},
                     .status = std::move(status),
                     .warnings = model.warnings};
  if (!doubt.empty()) result.verdict.warnings.push_back({"seen", doubt});
  for (const std::string& site : study.terms.sites) {
    result.sites.push_back({.name = site, .has_tested = model.test.notes.contains(site)});
    if (result.sites.back().has_tested)
      result.sites.back().score = site_score_from_json(model.test.notes[site], site);
  }
  std::vector<std::string> untested;
  for (const ClassVerdict& one : result.verdict.classes) {
    if (one.items == 0) untested.push_back(one.name);
  }
  if (!untested.empty()) {
    result.warnings.push_back("no site has tested " + join(untested, ", ") +
                              ". That takes twice as many groups as its floor; if no site has such "
                              "a class, the model has not learned it");
  }
  std::ranges::copy(problems_of_sites(result.status), std::back_inserter(result.warnings));
  return result;
}

Json record_of_sites(const fs::path& model, const SitesResult& result, const SiteTask& task,
                     const std::vector<Choice>& choices) {
  return {{"model", model.string()},
          {"weights", (model / kModelWeights).string()},
          {"report", (model / kModelReport).string()},
          {"classes", task.classes},
          {"choices", to_json(choices)},
          {"verdict", to_json(result.verdict)},
          {"sites", sites_json(result)},
          {"status", result.status},
          {"warnings", result.warnings},
          {"text", format_sites_result(result)}};
}

}  // namespace

Json lead_sites(const LeadRequest& request) {
  const Transcript told;
  constexpr std::uint64_t kMostJobBytes = std::uint64_t{1} << 20;
  const std::string toml = read_file(request.job, kMostJobBytes);
  Study study = parse_study(toml, request.job.string(), !LeadFolder::continues_plain_job(request));
  SitesLink link(invitation_of_lead(request.invitation));
  const LeadFolder folder(request, sha256_hex(toml));
  const std::string first = folder.first_weights([&] { return starting_weights(study); });
  SiteTask& task = study.task;
  complete_task(task, first);
  if (task.in_rounds) {
    for (const std::string& warning : learning_warnings(*task.in_rounds)) tell_warning(warning);
  }
  LeadClient lead_client(link, {folder.id(), study.name, study.terms, to_json(task)},
                         request.force);
  folder.mark_submitted(study.terms);
  if (!study.terms.secure)
    tell_note("the centre can read each site's own sums, so sites join only with --allow-plain");
  tell_choice({"sums", study.terms.secure ? "secure" : "plain",
               "each needs " + format_count(study.terms.quorum) + " of " +
                   count_of(study.terms.sites.size(), "site")});
  if (!task.in_rounds) tell_choice(choice_of_depths(study, first));
  const JointModel model = task.in_rounds ? by_rounds(lead_client, task, first, folder.progress())
                                          : by_one_exchange(lead_client, task, first);
  Json status = lead_client.status();
  status["state"] = "finished";
  const SitesResult result =
      result_of(study, model, std::move(status), doubt_about_start(study, first));
  Json record = record_of_sites(request.model, result, task, choices_in(told));
  mark_unfinished(request.model);
  write_file_atomic(request.model / kSitesRecord, json_text(record, 2) + "\n");
  write_file_atomic(request.model / kModelReport,
                    sites_report(result, model.classifier.card(), choices_in(told)));
  const std::string weights = model.classifier.weights(figures_of(result.verdict));
  write_file_atomic(request.model / kModelWeights, weights);
  mark_finished(request.model);
  lead_client.end(weights, format_verdict(result.verdict));
  remove_tree(folder.progress());
  return record;
}

}  // namespace frag::trainer
