// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/cut/plan.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <array>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/dataset/mixed_scales.h"
#include "libfrag/ingest/cut/coverage.h"
#include "libfrag/ingest/cut/plan_cost.h"
#include "libfrag/ingest/cut/table_builder.h"
#include "libfrag/ingest/groups/group_notes.h"
#include "libfrag/ingest/read/survey.h"
#include "libfrag/ingest/read/tile_classes.h"
#include "libfrag/ingest/read/tile_notes.h"
#include "libfrag/ingest/split/splits.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/scan_notes.h"

namespace frag {
namespace {

// Tile counts by size, cached because most sources share one size.
class Counter {
 public:
  explicit Counter(const Recipe& recipe) : spec_(recipe.tiling()), angles_(recipe.make_angles()) {}

  const Tiling& tiling(std::int64_t width, std::int64_t height) {
    auto found = known_.find({width, height});
    if (found == known_.end())
      found = known_.emplace(std::pair(width, height), Tiling(width, height, angles_, spec_)).first;
    return found->second;
  }
  const std::vector<Angle>& angles() const { return angles_; }

 private:
  const TilingSpec spec_;
  const std::vector<Angle> angles_;
  std::map<std::pair<std::int64_t, std::int64_t>, Tiling> known_;
};

std::uint64_t bytes_of_fragment(const Source& row, const Recipe& recipe) {
  const bool whole = recipe.fit == Fit::whole;
  const std::int64_t pixels = whole ? row.width * row.height : recipe.tile * recipe.tile;
  return static_cast<std::uint64_t>(pixels * row.channels * row.bits / 8);
}

// Covered shares under the three fits, for the most frequent sizes.
void add_coverage(Plan& plan, const Recipe& recipe, const std::vector<Angle>& angles) {
  std::stable_sort(
      plan.sizes.begin(), plan.sizes.end(),
      [](const PlannedSize& a, const PlannedSize& b) { return a.sources > b.sources; });
  plan.other_sizes = plan.sizes.size() - std::min(plan.sizes.size(), kPlannedSizes);
  plan.sizes.resize(plan.sizes.size() - static_cast<std::size_t>(plan.other_sizes));
  if (recipe.fit == Fit::whole) return;
  constexpr std::array<Fit, 3> kFits{Fit::inscribed, Fit::largest, Fit::cover};
  const std::vector<Angle> upright{make_angle(0)};
  for (PlannedSize& size : plan.sizes) {
    size.coverage.resize(kFits.size());
    oneapi::tbb::parallel_for(std::size_t{0}, kFits.size(), [&](std::size_t i) {
      TilingSpec spec = recipe.tiling();
      spec.fit = kFits[i];
      size.coverage[i] = {kFits[i], covered_share(size.width, size.height, angles, spec),
                          covered_share(size.width, size.height, upright, spec)};
    });
  }
}

class Planner {
 public:
  explicit Planner(const Recipe& recipe, bool searches = false)
      : recipe_(recipe), searches_(searches), counter_(recipe) {
    plan_.upper_bounds = recipe.leaves_out() || recipe.labels.within_sources();
    for (const Angle& angle : counter_.angles()) plan_.angles.push_back({angle.millidegrees, 0});
  }

  // Counts `count` sources like `row`; returns the reason if it is too small for a fragment.
  Notice add(Source& row, std::uint64_t count) {
    const Tiling& tiling = counter_.tiling(row.width, row.height);
    row.fragments = tiling.tiles();
    if (row.fragments == 0)
      return too_small(row.width, row.height, counter_.angles(), recipe_.tiling());
    plan_.fewest = plan_.sources == 0 ? row.fragments : std::min(plan_.fewest, row.fragments);
    plan_.most = std::max(plan_.most, row.fragments);
    plan_.sources += count;
    plan_.fragments += count * row.fragments;
    plan_.raw_bytes += count * row.fragments * bytes_of_fragment(row, recipe_);
    for (std::size_t i = 0; i < plan_.angles.size(); ++i)
      plan_.angles[i].fragments += count * tiling.grids()[i].tiles();
    sizes_[{row.width, row.height}] += count;
    return {};
  }

  void note(const Notice& notice) {
    if (!notice.statement.empty()) plan_.notes.push_back(notice);
  }
  // Pages with the same problem are one line.
  void skip(const std::string& name, const Notice& notice) {
    const UnusedImage one{name, notice};
    if (plan_.skipped.empty() || plan_.skipped.back() != one) plan_.skipped.push_back(one);
  }

  // Adds the sources of one entry, reported under its name.
  void add(const LabelledFile& entry, Headers headers) {
    for (const Notice& problem : headers.problems) skip(entry.name, problem);
    for (ExaminedSource& source : headers.sources) {
      if (const Notice problem = add(source.row, 1); !problem.kind.empty()) {
        skip(entry.name, problem);
        continue;
      }
      if (last_file_ != entry.name) plan_.file_bytes += source.row.file.bytes;
      last_file_ = entry.name;
      stated_ = stated_ || source.split;
      sources_.push_back(std::move(source));
      entries_.push_back(&entry);
    }
  }

  Plan finish() {
    for (const auto& [size, count] : sizes_)
      plan_.sizes.push_back({size.first, size.second, count, {}});
    note(note_on_small_images(plan_.skipped));
    note(note_on_empty_angles(sizes_, counter_.angles(), recipe_.tiling()));
    add_coverage(plan_, recipe_, counter_.angles());
    if (!sources_.empty()) count_by_split();
    return std::move(plan_);
  }

 private:
  // The tables that cut would make, except for what depends on pixels.
  Tables build() const {
    const CutOptions options;
    TableBuilder builder(recipe_, counter_.angles(), options, nullptr);
    for (const ExaminedSource& source : sources_) builder.add(source);
    return builder.finish();
  }

  // If the split is impossible all sources go to one split, so that the rest of the plan is still
  // reported.
  Tables tables_with_splits() {
    try {
      return build();
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      plan_.split_problem = error.what();
    }
    for (ExaminedSource& source : sources_) source.split = "train";
    return build();
  }

  void count_by_split() {
    const Catalog catalog("planned", tables_with_splits());
    const bool named = !recipe_.labels.within_sources();
    std::map<std::string, PlannedClass> splits;
    for (const Source& source : catalog.sources()) {
      PlannedClass& split = splits[source.split];
      ++split.sources;
      split.fragments += source.fragments;
      if (!named) continue;
      PlannedClass& planned = plan_.classes[catalog.classes()[source.class_number]];
      ++planned.sources;
      planned.fragments += source.fragments;
    }
    if (plan_.split_problem.empty()) {
      for (const std::string& name : catalog.splits())
        plan_.splits.emplace_back(name, splits.at(name));
      if (!stated_) note(note_on_splits(catalog));
      for (const std::string& text : notes_on_groups(catalog)) note(text);
    }
    note(note_on_scales(catalog));
    std::vector<UnusedImage> damaged;
    plan_.cost = measure_cost(catalog, searches_, entries_, damaged);
    for (const UnusedImage& image : damaged)
      note("frag cut would leave out " + image.name + ": " + image.reason.text() +
           "; there may be more, because a plan decodes only a few images");
  }

  const Recipe& recipe_;
  const bool searches_;
  Counter counter_;
  Plan plan_;
  SizeCounts sizes_;
  std::vector<ExaminedSource> sources_;
  std::vector<const LabelledFile*> entries_;  // by source
  std::string last_file_;
  bool stated_ = false;  // the labels state a split
};

}  // namespace

Plan plan_size(std::int64_t width, std::int64_t height, std::uint64_t sources,
               const Recipe& recipe) {
  recipe.validate();
  Source row;
  row.width = width;
  row.height = height;
  row.channels = recipe.channels == Channels::rgb ? 3 : 1;
  if (!recipe.picked.empty()) row.channels = recipe.picked_channels();
  row.bits = static_cast<int>(recipe.bits);
  Planner planner(recipe);
  planner.note(with_tile_auto(planner.add(row, sources)));
  return planner.finish();
}

Plan plan_folder(const std::filesystem::path& images, const Recipe& recipe, bool searches) {
  recipe.validate();
  Survey survey = survey_images(images, recipe, "plan");
  const SourceScan& scan = survey.scan;
  Planner planner(recipe, searches);
  for (const Notice& note : scan.notes) planner.note(note);
  planner.note(note_on_unlisted(scan));
  planner.note(note_on_shares(recipe.split));
  for (const LeftOut& left : scan.left_out) {
    if (left.reason != LeftOutFor::unlisted) planner.skip(left.name, left.why);
  }
  for (std::size_t i = 0; i < scan.files.size(); ++i)
    planner.add(scan.files[i], std::move(survey.headers[i]));
  return planner.finish();
}

}  // namespace frag
