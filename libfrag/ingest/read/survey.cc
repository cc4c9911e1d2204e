// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/survey.h"

#include <oneapi/tbb/parallel_for.h>

#include <optional>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/ingest/read/early_split.h"
#include "libfrag/ingest/read/tile_classes.h"
#include "libfrag/labels/image_sets.h"
#include "libfrag/labels/masks/mask_stacks.h"

namespace frag {
namespace {

// Placeholder for classes that only masks or annotations determine.
constexpr const char* kUnknownClass = "any class";

// Assumes that every fragment is kept, since only pixels could tell. Digests are those of the
// file's name; a plan never reads them.
ExaminedSource plan_source(const LabelledFile& entry, const ImageFile& file, const Recipe& recipe,
                           std::uint32_t page, const std::optional<ImageSetLabels>& set) {
  ExaminedSource source;
  source.class_name = entry.class_name;
  source.group = entry.group;
  source.split = entry.split;
  if (recipe.labels.within_sources()) source.class_name = kUnknownClass;
  if (set) {
    source.class_name = set->class_name(page, recipe.labels);
    if (!source.split) source.split = set->split();
  }
  Source& row = source.row;
  const bool is_set = format_of(file.format()).is_set;
  row.name = source_name(entry, file, page);
  row.group = is_set ? row.name : entry.name;
  row.page = page;
  row.level = static_cast<std::uint32_t>(recipe.level);
  row.box = entry.box;
  lay_out_source(file, recipe, row, {entry.micrometres_per_pixel, true});
  const SourcePixels fits(file, row, recipe);  // refuses what is too large for the recipe
  require_labels(entry, file, recipe, row);
  return source;
}

// `prepared` is kept for the other entries of the same file, because converting takes seconds.
Headers read_headers(const LabelledFile& entry, const Recipe& recipe, PreparedFile& prepared) {
  Headers headers;
  if (!may_read(entry.path)) {
    headers.problems.emplace_back("no permission to read it");
    return headers;
  }
  try {
    if (prepared.path.empty()) prepared = prepare_file(entry, recipe, kNewestDecoder);
    SourceFile stored;
    stored.name = entry.name;
    stored.bytes = std::filesystem::file_size(prepared.path);
    stored.sha256 = sha256_hex(entry.name);
    const ImageFile file = ImageFile::from_path(prepared.path);
    std::optional<ImageSetLabels> set;
    if (recipe.labels.from == LabelsFrom::set) set.emplace(entry.path, file);
    const auto one = entry.page ? entry.page : recipe.page;
    const std::uint32_t first = one ? static_cast<std::uint32_t>(*one) : 0;
    const std::uint32_t end = one ? first + 1 : file.pages();
    const OpenMaskStacks masks;
    for (std::uint32_t page = first; page < end; ++page) {
      try {
        ExaminedSource source = plan_source(entry, file, recipe, page, set);
        source.row.file = stored;
        source.row.pixels = stored.sha256.substr(0, 32);
        headers.sources.push_back(std::move(source));
      } catch (const Error& error) {
        if (error.code() != Errc::bad_input) throw;
        headers.problems.push_back(error.notice());
      }
    }
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input && error.code() != Errc::usage) throw;
    headers.problems.push_back(error.notice());
  } catch (const std::filesystem::filesystem_error& error) {
    throw Error(Errc::io, entry.path.string() + ": " + error.code().message());
  }
  return headers;
}

}  // namespace

Survey survey_images(const std::filesystem::path& images, const Recipe& recipe,
                     const std::string& phase, bool other_columns) {
  SourceScan scan = scan_for_split(images, recipe, nullptr, other_columns);
  std::vector<Headers> headers(scan.files.size());
  Progress progress(phase, scan.files.size(), "images");
  oneapi::tbb::parallel_for(std::size_t{0}, scan.files.size(), [&](std::size_t i) {
    const std::string& name = scan.files[i].name;
    if (i > 0 && scan.files[i - 1].name == name) return;
    PreparedFile prepared;
    for (; i < scan.files.size() && scan.files[i].name == name; ++i) {
      throw_if_stopped();
      headers[i] = read_headers(scan.files[i], recipe, prepared);
      progress.add(1);
    }
  });
  return {std::move(scan), std::move(headers)};
}

}  // namespace frag
