// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/class_tile.h"

#include <oneapi/tbb/parallel_for.h>

#include <cstdint>
#include <map>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/ingest/read/tile_classes.h"

namespace frag {
namespace {

struct SourcesOfClass {
  std::uint64_t marked = 0;
  std::uint64_t served = 0;
};
using ClassTally = std::map<std::string, SourcesOfClass>;

// The cut meets such an error again, and reports it.
template <class Work>
void unless_bad_input(const Work& work) {
  try {
    work();
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
  }
}

void tally_source(const LabelledFile& entry, const ImageFile& file, const Source& row,
                  const Recipe& recipe, ClassTally& tally) {
  const std::vector<Angle> angles = {recipe.make_angles().front()};
  const Tiling tiling(row.width, row.height, angles, recipe.tiling());
  TileClasses classes(entry, file, recipe, angles, tiling, row);
  for (const auto& [name, is_marked] : classes.marked()) tally[name].marked += is_marked ? 1 : 0;
  ExaminedSource source;
  classes.decide(source);
  for (const ClassBits& kept : source.kept) ++tally[kept.class_name].served;
}

ClassTally tally_entry(LabelledFile entry, const Headers& headers, const Recipe& recipe) {
  ClassTally tally;
  if (headers.sources.empty()) return tally;
  unless_bad_input([&] {
    const PreparedFile prepared = prepare_file(entry, recipe, kNewestDecoder);
    entry.path = prepared.path;
    const ImageFile file = ImageFile::from_path(entry.path);
    for (const ExaminedSource& source : headers.sources)
      unless_bad_input([&] { tally_source(entry, file, source.row, recipe, tally); });
  });
  return tally;
}

}  // namespace

ClassYield yield_of_classes(const Survey& survey, Recipe recipe) {
  recipe.min_detail = recipe.min_foreground = 0;
  std::vector<ClassTally> tallies(survey.headers.size());
  Progress progress("try " + std::to_string(recipe.tile) + " px", tallies.size(), "images");
  oneapi::tbb::parallel_for(std::size_t{0}, tallies.size(), [&](std::size_t i) {
    throw_if_stopped();
    tallies[i] = tally_entry(survey.scan.files[i], survey.headers[i], recipe);
    progress.add(1);
  });
  ClassTally all;
  for (const ClassTally& tally : tallies) {
    for (const auto& [name, sources] : tally) {
      all[name].marked += sources.marked;
      all[name].served += sources.served;
    }
  }
  ClassYield yield;
  for (const auto& [name, sources] : all) {
    if (sources.served == 0) {
      yield.without.push_back(name);
      continue;
    }
    ++yield.served;
    if (2 * sources.served < sources.marked) yield.scarce.push_back(name);
  }
  return yield;
}

}  // namespace frag
