// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/sample_reader.h"

#include <algorithm>
#include <iterator>
#include <unordered_set>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/fetch/places.h"
#include "trainer/data/input_match.h"

namespace frag::trainer {
namespace {

// The worker's own dataset may be different on purpose or be an outdated copy; only its owner
// knows.
std::string not_the_jobs(const std::string& own, const std::string& jobs) {
  return "dataset " + own.substr(0, 12) + "..., but the job uses " + jobs.substr(0, 12) +
         "...; this worker draws from its own dataset and not from a part of the job's";
}

// The sources of a pool that a worker must not use.
struct Forbidden {
  std::vector<bool> left_out;  // per source: outside the pool, or in a group with such a source
  std::uint64_t in_pool = 0;   // images of the pool among those
  bool only_files = false;     // were compared, so copies in another format are not found
  bool sure = true;            // else there may be more
};

Forbidden find_forbidden(const Catalog& catalog, std::vector<bool> pool, const ModelCard& card,
                         bool measures) {
  const SeenCheck check(card.seen, catalog);
  const SourceTable& sources = catalog.sources();
  Forbidden found;
  found.only_files = check.compares_only_files();
  std::unordered_set<std::string_view> groups;
  for (std::uint32_t i = 0; i < pool.size(); ++i) {
    if (!pool[i]) continue;
    const Answer answer = measures ? check.trained_in_job(i) : check.reserved_by_job(i);
    if (answer == Answer::yes) groups.insert(sources.group(i));
    found.sure = found.sure && answer != Answer::cannot_tell;
  }
  for (std::uint32_t i = 0; i < pool.size(); ++i) {
    if (!pool[i] || !groups.contains(sources.group(i))) continue;
    pool[i] = false;
    found.in_pool += image_of(catalog, i) == i ? 1 : 0;
  }
  pool.flip();
  found.left_out = std::move(pool);
  return found;
}

SampleSpec within_size(SampleSpec sample, const Sampler& sampler) {
  if (!sample.count || sample.repeats == Repeats::allow) return sample;
  SampleSpec all = sample;
  all.count.reset();
  sample.count = std::min(*sample.count, sampler.draw(all).size());
  return sample;
}

// Whether the folder has withdrawn an image since `catalog` was read from it.
bool has_withdrawn(const std::filesystem::path& folder, const Catalog& catalog) {
  std::error_code absent;
  if (folder.empty() || !exists(folder / kDatasetFile, absent)) return false;
  const Marks marks = history_of(read_file(folder / kDatasetFile)).withdrawn;
  return !marks.empty() && holds_withdrawn(catalog, marks);
}

}  // namespace

SampleSpec sample_of_own(SampleSpec sample, const Catalog& catalog) {
  sample.part = 0;
  sample.parts = 1;
  return within_size(std::move(sample), Sampler(catalog));
}

SampleReader::SampleReader(SampleReaderOptions options) : options_(std::move(options)) {
  if (!options_.data.empty()) connect({});
}

TaskSample SampleReader::open(const WantedSet& wanted, const ModelCard& card) {
  if (access_ && has_withdrawn(options_.data, access_->catalog())) access_.reset();
  use(wanted, [](const auto&) {});
  const Catalog& catalog = access_->catalog();
  check_classes(card, classes_for(catalog, shape_of(card)),
                options_.data.empty() ? "dataset " + catalog.id() : options_.data);
  const auto read_on = [this, wanted](const ReadRequest& request,
                                      const std::function<void(Fragment)>& visit) {
    use(wanted, [&](const auto& access) { access->read(request, visit); });
  };
  if (options_.data.empty() || catalog.id() == wanted.dataset) {
    return {.access = access_,
            .sampler = sampler_,
            .spec = wanted.sample,
            .list = sampler_->draw(wanted.sample),
            .read = read_on};
  }
  say_once(options_.data + " holds " + not_the_jobs(catalog.id(), wanted.dataset));
  TaskSample sample = draw_own(wanted, card);
  sample.read = read_on;
  compare(sample, card);
  return sample;
}

TaskSample SampleReader::draw_own(const WantedSet& wanted, const ModelCard& card) {
  const Catalog& catalog = access_->catalog();
  SampleSpec spec = sample_of_own(wanted.sample, catalog);
  const Forbidden forbidden =
      find_forbidden(catalog, sampler_->sources_in_pool(catalog, spec), card, wanted.measures);
  const std::string why = wanted.measures ? "that the job trains on" : "that the job holds out";
  if (!forbidden.sure)
    say_once("warning: cannot tell whether " + options_.data + " has images " + why);
  if (forbidden.sure && forbidden.only_files) {
    say_once("note: " + options_.data + " has another recipe than the job, so images " + why +
             " are recognised only if their files are the same");
  }
  std::shared_ptr<const Sampler> sampler = sampler_;
  if (forbidden.in_pool > 0) {
    if (std::ranges::count(forbidden.left_out, false) == 0) {
      throw Error(Errc::refused, describe_pool(spec) + " of " + options_.data +
                                     " has only groups " + why +
                                     "; use the job's dataset, or other images");
    }
    say_once("left out " + count_of(forbidden.in_pool, "image") + " of " + options_.data +
             ", in groups " + why);
    sampler = std::make_shared<const Sampler>(catalog, forbidden.left_out);
    // The sampler has only this side of the holdout.
    if (!spec.fold) spec.side = SampleSide::train;
    spec.holdout = 0;
    spec.holdout_round.reset();
    spec = within_size(std::move(spec), *sampler);
  }
  if (spec.policy == SamplePolicy::fixed_parts && spec.count && !wanted.measures) {
    SampleSpec all = spec;
    all.count.reset();
    if (const std::uint64_t size = sampler->draw(all).size(); *spec.count < size) {
      say_once("warning: the job's policy static draws the same " + format_count(*spec.count) +
               " of the " + count_of(size, "fragment") + " of " + options_.data +
               " in every round");
    }
  }
  return {.access = access_,
          .sampler = sampler,
          .spec = spec,
          .list = sampler->draw(spec),
          .instead = forbidden.in_pool > 0,
          .own = origin_of(catalog) != wanted.dataset,
          .unchecked = !forbidden.sure};
}

void SampleReader::compare(const TaskSample& sample, const ModelCard& card) {
  constexpr std::uint64_t kComparedFragments = 200;
  const std::string trained = to_json_for_others(card).dump();
  if (trained == compared_) return;
  const SampleList some = sample.list.first(kComparedFragments);
  const FragmentSet set =
      read_fragments(*access_, sample.spec, shape_of(card), "levels", {}, &some);
  InputFacts given = facts_of(access_->catalog(), set);
  given.all_classes =
      std::set(set.labels().begin(), set.labels().end()).size() == card.classes.size();
  for (const Difference& difference : compare_input(facts_of(card), given))
    say_once((difference.severe ? "warning: " : "note: ") + options_.data + ": " +
             difference.with_advice());
  compared_ = trained;
}

void SampleReader::use(const WantedSet& wanted,
                       const std::function<void(const std::shared_ptr<Access>&)>& work) {
  try {
    connect(wanted);
    look_for_withdrawals(wanted);
    access_->withdrawals().heed();
    work(access_);
    tell_new_notes();
  } catch (const Error& error) {
    if (access_) tell_new_notes();
    if (error.code() != Errc::interrupted) access_.reset();
    throw;
  }
}

FragmentSet SampleReader::read(const WantedSet& wanted, const ModelCard& card,
                               const std::function<bool()>& cancelled) {
  const TaskSample sample = open(wanted, card);
  FragmentSet set(shape_of(card));
  use(wanted, [&](const auto& access) {
    set = read_fragments(*access, sample.spec, set.shape(), wanted.title, cancelled,
                         sample.instead ? &sample.list : nullptr);
  });
  return set;
}

Access& SampleReader::connect(const WantedSet& wanted) {
  std::vector<std::string> places;
  if (!wanted.hosted) places = options_.mirrors;
  // The submitter of a job must not choose what is read from this machine's disk.
  std::ranges::copy_if(wanted.mirrors, std::back_inserter(places), is_mirror);
  if (places.empty() && !wanted.mirrors.empty()) {
    throw Error(Errc::refused, "the job names only folders (" + join(wanted.mirrors, ", ") +
                                   ") as mirrors, which a job may not open; if you trust it, pass "
                                   "the folder with --mirror");
  }
  std::string dataset = wanted.dataset;
  if (!options_.data.empty()) {
    places = {options_.data};
    dataset.clear();  // its own dataset may have another id
  }
  if (!access_ || dataset_ != dataset || places_ != places) {
    access_.reset();
    if (dataset_ != dataset || !wanted.hosted) private_.reset();
    if (wanted.hosted && !private_) private_.emplace();
    try {
      access_ = open_access(places, dataset, SourceCache::kDefaultBytes,
                            private_ ? private_->path() : std::filesystem::path());
    } catch (const Error& error) {
      if (options_.data.empty() && !wanted.hosted && error.code() == Errc::unavailable) {
        std::erase_if(places, std::not_fn(is_mirror));
        WithdrawalCheck of_ended(places, {}, dataset, nullptr);
        of_ended.ask();
        of_ended.await(std::chrono::seconds(2));
      }
      throw;
    }
    next_look_ = {};
    sampler_ = std::make_shared<const Sampler>(access_->catalog());
    dataset_ = dataset;
    places_ = places;
    notes_.clear();
  }
  return *access_;
}

// With all sources in its cache, a worker would not ask the mirrors anything again. Short tasks and
// silent mirrors must not spend much time on it.
void SampleReader::look_for_withdrawals(const WantedSet& wanted) {
  constexpr int kPauseFactor = 50;
  const auto start = std::chrono::steady_clock::now();
  if (!options_.data.empty() || wanted.hosted || start < next_look_) return;
  access_->withdrawals().ask();
  next_look_ = start + kPauseFactor * (std::chrono::steady_clock::now() - start);
}

void SampleReader::conclude() const {
  if (access_) access_->withdrawals().conclude();
}

void SampleReader::tell_new_notes() {
  for (const std::string& note : access_->notes()) say_once(note);
}

void SampleReader::say_once(const std::string& note) {
  if (!notes_.insert(note).second) return;
  const std::string who = options_.who.empty() ? "" : options_.who + ": ";
  tell_status(who + note);
}

}  // namespace frag::trainer
