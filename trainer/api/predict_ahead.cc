// SPDX-License-Identifier: Apache-2.0
#include "trainer/api/predict_ahead.h"

#include <algorithm>
#include <atomic>

#include "libfrag/base/option_names.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/export/pack_order.h"
#include "trainer/grid/predicted_parts.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {
namespace {

struct MissingPart {
  const Picture& picture;
  std::shared_ptr<ImageParts> parts;
  std::size_t number;
  std::string key;

  double share() const { return 1 / static_cast<double>(parts->size()); }
};

void add_missing(ResumeCache& kept, const Picture& picture,
                 const std::shared_ptr<ImageParts>& parts, std::vector<MissingPart>& missing,
                 const std::function<bool(std::size_t)>& is_own) {
  if (kept.has_outcome(picture.file_key, picture.name)) return;
  for (std::size_t part = 0; part < parts->size(); ++part) {
    std::string key = kept.key_of(picture, parts->name_of(part));
    if (is_own(part) && !kept.results().has(key))
      missing.push_back({picture, parts, part, std::move(key)});
  }
}

// A grid would else compute the parts that these make needless.
void take_deciding_parts(ResumeCache& kept, const Picture& picture, ImageParts& parts) {
  if (kept.has_outcome(picture.file_key, picture.name)) return;
  for (std::size_t part = 0; part < parts.size() && parts.decides(part); ++part) {
    const std::string key = kept.key_of(picture, parts.name_of(part));
    std::optional<ComputedPart> result = kept.part(key);
    if (!result) kept.keep(key, picture.marks, result.emplace(parts.compute(part, nullptr)));
    parts.take(part, *result);
  }
}

}  // namespace

// The loop that follows meets the same damage, and names the image.
void ComputingAhead::compute_on_grid() {
  ResumeCache& kept = run_.kept_.value();
  const Computing how = run_.computing();
  GridParcels::Task task{
      kept.key(), how.precision, how.options, {kept.results().original_of_copies()}};
  for (const std::string& place : run_.input_.places) {
    task.key += std::filesystem::absolute(place).string();
    if (is_dataset_folder(place)) task.originals.emplace_back(place);
  }
  std::set<std::string> sent;  // keys of empty results, by which a withdrawal finds the grid
  task.before_sending = [&] {
    if (!std::ranges::all_of(sent, std::bind_front(&KeptResults::has, &kept.results())))
      throw Error(Errc::refused,
                  "images were withdrawn while this command ran; remove them, and start it again");
  };
  Grid grid(run_.options_.invitation, run_.options_.workers_only);
  GridParcels parcels(grid, *how.model, run_.card_, std::move(task));
  PredictProgress progress("prepare", reader_.files(), run_.options_, run_.way_.to_shorten);
  const std::int64_t cores = grid.owner_computes() ? compute_threads() : grid.workers();
  const auto send = [&](std::span<const MissingPart> some) {
    throw_if_stopped();
    std::vector<Parcel> packed(some.size());
    std::vector<std::optional<ComputedPart>> results(some.size());
    call_each(some.size(), how.model->is_shared(), [&](std::size_t i) {
      PredictRun::attempt([&] { results[i] = some[i].parts->compute(some[i].number, &packed[i]); });
    });
    for (std::size_t i = 0; i < some.size(); ++i) {
      std::optional<ComputedPart>& own = results[i];
      if (!own) continue;
      const std::string &key = some[i].key, &marks = some[i].picture.marks;
      auto keep = [&kept, key, marks,
                   result = std::move(*own)](const ComputedPart& answer) mutable {
        result.append(answer);
        kept.keep(key, marks, result);
      };
      progress.advance(some[i].picture, some[i].share());
      packed[i].pixels.empty() ? keep({})
                               : parcels.add(key, std::move(packed[i]), marks, std::move(keep));
    }
  };
  const auto send_all = [&](std::span<const Picture> pictures) {
    std::vector<std::shared_ptr<ImageParts>> parts(pictures.size());
    for (std::size_t i = 0; i < pictures.size(); ++i) {
      kept.keep(*sent.insert(pictures[i].marks).first, pictures[i].marks, {});
      PredictRun::attempt([&] { parts[i] = run_.work_on(pictures[i]).parts; });
    }
    call_each(pictures.size(), how.model->is_shared(), [&](std::size_t i) {
      if (parts[i] && grid.owner_computes() &&
          PredictRun::attempt([&] { take_deciding_parts(kept, pictures[i], *parts[i]); }))
        parts[i].reset();
    });
    std::vector<MissingPart> missing;
    for (std::size_t i = 0; i < pictures.size(); ++i) {
      if (!parts[i]) continue;
      add_missing(kept, pictures[i], parts[i], missing, [&](std::size_t part) {
        return !grid.owner_computes() || parts[i]->needs(part);
      });
    }
    double seconds = 0;
    for (const MissingPart& one : missing) seconds += one.parts->seconds_of(one.number);
    progress.announce(pictures, seconds, cores);
    const std::size_t at_once = 4 * static_cast<std::size_t>(compute_threads());
    for (std::size_t first = 0; first < missing.size() && !grid.has_failed(); first += at_once)
      send(std::span(missing).subspan(first, std::min(at_once, missing.size() - first)));
  };
  reader_.read(&kept, {.take = send_all,
                       .left_out = [](const auto&...) {},
                       .file_done = [&] { progress.end_file(); },
                       .take_kept = [](const auto&...) { return true; }});
  parcels.flush();
  grid.finish();
}

// Among many files, a small one belongs to one share, so that the others need not read it. The
// parts of all other files are dealt out in turn.
void ComputingAhead::compute_share() {
  constexpr std::uint64_t kSmallFile = 32 << 20, kFilesOfShare = 4;
  ResumeCache& kept = run_.kept_.value();
  const PackPart share = parse_part(run_.options_.part);
  const auto is_own = [&](std::size_t turn) { return turn % share.count + 1 == share.number; };
  std::vector<std::atomic<bool>> is_whole(reader_.files());
  const auto wants = [&](std::size_t file, std::uint64_t bytes) {
    is_whole[file] = bytes < kSmallFile && is_whole.size() >= kFilesOfShare * share.count;
    return !is_whole[file] || is_own(file);
  };
  PredictProgress progress("predict", reader_.files(), run_.options_, run_.way_.to_shorten);
  std::map<std::size_t, std::size_t> pages;  // so far, by file
  std::uint64_t computed = 0;
  const auto compute_own = [&](std::span<const Picture> pictures) {
    std::vector<MissingPart> missing;
    std::map<std::string, Notice> damaged;
    for (const Picture& picture : pictures) {
      const std::size_t first = picture.file + pages[picture.file]++;
      const auto takes = [&](std::size_t part) {
        return is_whole[picture.file] || is_own(first + part);
      };
      if (auto why = PredictRun::attempt(
              [&] { add_missing(kept, picture, run_.work_on(picture).parts, missing, takes); }))
        damaged.emplace(picture.name, std::move(*why));
    }
    double seconds = 0;  // the whole files that follow are mostly those of other shares
    for (const MissingPart& one : missing)
      seconds += one.parts->seconds_of(one.number) /
                 static_cast<double>(is_whole[one.picture.file] ? share.count : 1);
    progress.announce(pictures, seconds, compute_threads());
    std::mutex mutex;  // guards `damaged` and `computed`
    call_each(missing.size(), run_.computing().model->is_shared(), [&](std::size_t i) {
      throw_if_stopped();
      const MissingPart& one = missing[i];
      auto why = PredictRun::attempt(
          [&] { kept.keep(one.key, one.picture.marks, one.parts->compute(one.number, nullptr)); });
      progress.advance(
          one.picture,
          one.share() * static_cast<double>(is_whole[one.picture.file]
                                                ? 1
                                                : std::min(share.count, one.parts->size())));
      const std::lock_guard lock(mutex);
      if (why) damaged.emplace(one.picture.name, std::move(*why));
      if (!why) ++computed;
    });
    for (const auto& [name, why] : damaged) run_.leave_out(name, why);
  };
  reader_.read(&kept, {.take = compute_own,
                       .left_out = std::bind_front(&PredictRun::leave_out, &run_),
                       .file_done = [&] { progress.end_file(); },
                       .take_kept = [](const auto&...) { return true; },
                       .wants = wants});
  run_.result_.summary = "part " + run_.options_.part + " has added " +
                         count_of(computed, "result") + " to " + kept.results().folder().string() +
                         "; after all parts, the same command without <part> joins them"_spelled;
}

}  // namespace frag::trainer
