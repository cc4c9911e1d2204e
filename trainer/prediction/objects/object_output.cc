// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/objects/object_output.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "trainer/evaluation/metrics/region_sizes.h"

namespace frag::trainer {
namespace {

constexpr const char* kSpool = "tables";

std::string cell_of_number(double value) {
  if (std::isnan(value)) return "";
  std::array<char, 32> text{};
  return {text.data(),
          std::to_chars(text.begin(), text.end(), value, std::chars_format::general, 12).ptr};
}

PictureRemark remark_on_cut(const Picture& picture, const std::vector<Box>& cut) {
  const Footprint place = picture.footprint.value_or(Footprint());
  const Box& first = cut.front();
  return {Notice{"cut_objects",
                 "objects may be cut or lost in " + count_of(cut.size(), "place") +
                     ", because separating looks only " + format_count(Separation().last_margin) +
                     " px beyond its squares; the first is at " +
                     format_fixed(place.x + static_cast<double>(first.x) * place.pixel_width, 0) +
                     ", " +
                     format_fixed(place.y + static_cast<double>(first.y) * place.pixel_height, 0),
                 {"for such large objects, use images with a lower magnification"}},
          true};
}

}  // namespace

std::string with_cell(std::string line, const std::string& cell) {
  return line.insert(line.size() - 1, "," + cell);
}

ObjectOutput::ObjectOutput(const ModelCard& card, const PredictOptions& options,
                           Separated separated)
    : card_(card), options_(options), separated_(std::move(separated)), all_(card.classes.size()) {
  warn_of_unused({{"ring", options.ring != kDefaultRing && options.objects_table.empty() &&
                               options.result_folder.empty()}},
                 "only <objects> and <result> have levels"_spelled);
  for (std::size_t c = 0; separated_ && c < card.classes.size(); ++c) {
    if (separated_.has(card.classes[c])) counted_.push_back(c);
  }
  if (options.objects_table.empty() || !options.part.empty()) return;
  file_.emplace(options.objects_table);
  spool_.emplace(scratch_.emplace("frag-objects").path() / kSpool);
}

ObjectTable ObjectOutput::measure(const Picture& picture, PixelMap& map,
                                  ImageOutcome& outcome) const {
  if (separated_ && !map.objects) {
    SeparatedObjects found = separate_objects(
        map.labels, separation_for(card_, separated_, map.depths ? &*map.depths : nullptr));
    if (!found.cut.empty()) outcome.remarks.push_back(remark_on_cut(picture, found.cut));
    map.objects = std::move(found.objects);
    if (separated_.by == Separated::By::shape && counted_.size() > 1)
      remark_on_lost(map, outcome.remarks);
    map.depths.reset();
  }
  const ObjectMap* objects = map.objects ? &*map.objects : nullptr;
  if (objects != nullptr) outcome.more.set("counts", counts_of(*objects, card_.classes.size()));
  if (!file_ && options_.result_folder.empty())
    return objects != nullptr && !options_.outline_folder.empty()
               ? ObjectTable{measure_shapes(*objects, map.labels)}
               : ObjectTable();
  std::vector<PictureRemark> remarks;
  ObjectTable table =
      measure_objects(picture, map.labels, objects, map.covered, options_.ring, remarks);
  // Whoever has asked for neither objects nor their table learns from a study what its levels lack.
  if (file_ || separated_) std::ranges::move(remarks, std::back_inserter(outcome.remarks));
  if (!file_) return table;
  const Footprint place = picture.footprint.value_or(Footprint());
  outcome.more.blobs["table"] = table.bytes(false);
  outcome.more.set<double>("place", {place.x, place.y, place.pixel_width, place.pixel_height,
                                     place.micrometres_per_pixel});
  return table;
}

// Such as the nuclei within their cells.
void ObjectOutput::remark_on_lost(const PixelMap& map, std::vector<PictureRemark>& remarks) const {
  std::vector<std::uint64_t> areas(card_.classes.size());
  for (const MapObject& one : map.objects.value().objects())
    areas[one.class_number] += static_cast<std::uint64_t>(one.area);
  for (const std::size_t c : counted_) {
    if (2 * areas[c] >= map.pixels[c]) continue;
    remarks.push_back(
        {{"joined_classes",
          "most pixels of " + card_.classes[c] +
              " have become parts of other objects, because the classes are separated together",
          {"to count it, give only {}", {{"separate", card_.classes[c]}}}},
         true});
  }
}

void ObjectOutput::add(ImageOutcome& outcome) {
  Prediction& made = outcome.prediction;
  made.counts = outcome.more.get<std::uint64_t>("counts");
  for (std::size_t c = 0; c < made.counts.size(); ++c) all_.at(c) += made.counts[c];
  if (!file_) return;
  const auto place = outcome.more.get<double>("place");
  const std::string& table = outcome.more.blobs.at("table");
  tables_.push_back({made.name,
                     made.group,
                     spool_.value().size(),
                     table.size(),
                     {place.at(0), place.at(1), place.at(2), place.at(3), place.at(4)}});
  spool_.value().write(table);
}

void ObjectOutput::finish() {
  if (!file_) return;
  const auto has_size = [](const TableOfImage& one) { return one.place.micrometres_per_pixel > 0; };
  const bool in_micrometres = !tables_.empty() && std::ranges::all_of(tables_, has_size);
  if (!in_micrometres && std::ranges::any_of(tables_, has_size))
    tell_warning({"no_pixel_size",
                  "only some images have a pixel size, so " + options_.objects_table.string() +
                      " has lengths in pixels",
                  {"give the size of the others with {}", {{"default-pixel-size"}}}});
  spool_.value().flush();
  const FileReader spool(scratch_.value().path() / kSpool);
  const auto table_of = [&](const TableOfImage& one) {
    return ObjectTable::from_bytes(spool.read(one.offset, one.bytes), card_.classes.size());
  };
  ObjectColumns columns(in_micrometres);
  for (const TableOfImage& one : tables_) columns.add(table_of(one));
  if (columns.mixes_bits())
    tell_warning({"mixed_bits",
                  "some images have 8 bits and others 16 or 32, so their intensities cannot be "
                  "compared; compare each object's ratio to its surroundings instead"});
  std::vector<std::string> cells{"image", "group", "object", "class"};
  cells.insert(cells.end(), columns.titles().begin(), columns.titles().end());
  file_->write(csv_line(cells));
  for (const TableOfImage& image : tables_) {
    throw_if_stopped();
    ObjectTable table = table_of(image);
    if (!separated_) table.erase_smaller(kLeastRegionArea);
    for (std::size_t row = 0; row < table.shapes.regions.size(); ++row) {
      const ConnectedRegion& one = table.shapes.regions[row];
      const std::string& name = card_.classes[one.number];
      if (std::ranges::contains(options_.leave_out, name)) continue;
      cells = {image.name, image.group, std::to_string(one.object), name};
      for (const double value : columns.row_of(table, row, image.place))
        cells.push_back(cell_of_number(value));
      file_->write(csv_line(cells));
    }
  }
  file_->commit();
}

// By counted class, or none if there is only one. NaN without objects, or if it is left out.
std::vector<double> ObjectOutput::shares_of(const std::vector<std::uint64_t>& counts) const {
  if (counted_.size() < 2) return {};
  std::vector<double> shares;
  double all = 0;
  for (const std::size_t c : counted_) {
    const bool is_out =
        counts.empty() || std::ranges::contains(options_.leave_out, card_.classes[c]);
    shares.push_back(is_out ? NAN : static_cast<double>(counts[c]));
    all += is_out ? 0 : shares.back();
  }
  for (double& share : shares) share /= all;
  return shares;
}

std::string ObjectOutput::header_with_counts(std::string line) const {
  const auto add = [&](const std::string& prefix) {
    for (const std::size_t c : counted_)
      line.replace(line.size() - 1, 1, "," + csv_line({prefix + card_.classes[c]}));
  };
  add("count_");
  if (counted_.size() > 1) add("object_share_");
  return line;
}

std::string ObjectOutput::line_with_counts(std::string line,
                                           const std::vector<std::uint64_t>& counts) const {
  for (const std::size_t c : counted_)
    line = with_cell(std::move(line), counts.empty() ? "" : std::to_string(counts[c]));
  for (const double share : shares_of(counts))
    line = with_cell(std::move(line), std::isnan(share) ? "" : format_fixed(share, 6));
  return line;
}

Json ObjectOutput::json_with_counts(Json row, const std::vector<std::uint64_t>& counts) const {
  for (const std::size_t c : counted_)
    row["counts"][card_.classes[c]] = counts.empty() ? Json() : Json(counts[c]);
  for (std::size_t i = 0; const double share : shares_of(counts))
    row["object_shares"][card_.classes[counted_[i++]]] = std::isnan(share) ? Json() : Json(share);
  return row;
}

std::string ObjectOutput::summary() const {
  std::vector<std::string> parts;
  parts.reserve(counted_.size());
  const std::vector<double> shares = shares_of(all_);
  for (const std::size_t c : counted_) {
    const double share = shares.empty() ? NAN : shares[parts.size()];
    parts.push_back(count_of(all_[c], "object") +
                    (shares.empty() ? "" : " of " + card_.classes[c]) +
                    (std::isnan(share) ? "" : " (" + format_fixed(100 * share, 1) + " %)"));
  }
  return parts.empty() ? "" : " of the area; " + join(parts, ", ");
}

}  // namespace frag::trainer
