// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/labels/strokes.h"

#include <algorithm>
#include <cmath>
#include <ctime>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/image/encode.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/ingest/read/prepared_file.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/project/fields.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char *kStrokes = "strokes", *kStrokeTable = "strokes.csv";
constexpr std::size_t kMostUndone = 200;

NamedRows read_stroke_table(const Project& project) {
  std::vector<std::string> further = project.with_author({"content", "was"});
  further.emplace_back("measured");
  return {project.work() / kStrokeTable, {"path"}, further};
}

// The folder, and the name below it.
std::pair<fs::path, std::string> place_to_paint(const Project& project, const std::string& image) {
  if (!image.starts_with(kDroppedFiles)) return {project.root(), image};
  return {project.work() / kUploads, image.substr(kDroppedFiles.size())};
}

fs::path file_to_paint(const Project& project, const std::string& image) {
  const auto [folder, name] = place_to_paint(project, image);
  return below(folder, name);
}

bool lies_in_folder(const std::string& image, const std::string& folder) {
  return !image.starts_with(kDroppedFiles) && image.starts_with(below_root(folder, ""));
}

// A mask waits there while its image is nowhere, and between two names.
fs::path waiting_mask(const Project& project, const std::string& content, std::size_t row) {
  return below(project.work() / "strokes-waiting", content + "-" + std::to_string(row) + ".png");
}

void move_mask(const fs::path& from, const fs::path& to) {
  if (!fs::exists(from) || fs::exists(to)) return;
  make_folders(to.parent_path());
  rename_durable(from, to);
}

PageInfo page_to_paint(const Project& project, const std::string& image) {
  const Recipe recipe = project.settings().recipe();
  LabelledFile entry;
  entry.path = file_to_paint(project, image);
  entry.name = image;
  const PreparedFile prepared = prepare_file(entry, recipe, kNewestDecoder);
  const ImageFile file = ImageFile::from_path(prepared.path);
  if (file.pages() > 1 && !recipe.page)
    throw Error(Errc::bad_input, image + " has several pages; choose one under Images, Advanced");
  return file.info(static_cast<std::uint32_t>(recipe.page.value_or(0)), {0});
}

// Training reads the labels of a larger page in cells anyway. Rounding keeps the proportion within
// what a reader of masks allows.
PixelSize size_of_mask(const PageInfo& page) {
  const auto pixels = static_cast<double>(page.width * page.height);
  const double step = std::ceil(std::sqrt(pixels / kMostStrokePixels));
  const auto longer = static_cast<double>(std::max(page.width, page.height));
  const double scale = std::floor(longer / step) / longer;
  const auto scaled = [scale](std::int64_t edge) {
    return std::max<std::int64_t>(1, std::llround(static_cast<double>(edge) * scale));
  };
  return {scaled(page.width), scaled(page.height)};
}

// Strokes from before the files were joined move to the first of their field, which the page shows.
// Returns whether this row's strokes are there.
bool bring_to_first_channel(Project& project, NamedRows& table, NamedRows::Row& row) {
  std::string& image = table.cell(row, "path");
  const auto [folder, name] = place_to_paint(project, image);
  const std::vector<fs::path> files = field_of(folder, name, project.settings()).channel_files;
  if (files.empty() || files.front() == folder / name) return true;
  const std::string first = image.substr(0, image.size() - name.size()) +
                            files.front().lexically_relative(folder).string();
  const auto is_first = [&](const NamedRows::Row& one) { return table.cell(one, "path") == first; };
  if (fs::exists(mask_of_strokes(project, first))) return false;
  project.claim();
  const fs::path mask = mask_of_strokes(project, image);
  if (std::ranges::none_of(table.rows, is_first)) {
    image = first;
    table.cell(row, "content") = project.contents().of(files.front());
    table.write(project.work() / kStrokeTable);
  }
  move_mask(mask, mask_of_strokes(project, first));
  return true;
}

}  // namespace

Overpainted draw_stroke(Image& mask, const Stroke& stroke) {
  Overpainted before;
  const auto within = [](double at, std::int64_t end) {
    return static_cast<std::int64_t>(std::clamp(at, 0.0, static_cast<double>(end)));
  };
  for (std::size_t i = 0; i < stroke.points.size(); ++i) {
    const auto [x0, y0] = stroke.points[i > 0 ? i - 1 : 0];
    const auto [x1, y1] = stroke.points[i];
    const double dx = x1 - x0, dy = y1 - y0, reach = stroke.radius + 1;
    const double length = std::max(1e-9, dx * dx + dy * dy);
    for (auto y = within(std::min(y0, y1) - reach, mask.height());
         y < within(std::max(y0, y1) + reach, mask.height()); ++y) {
      for (auto x = within(std::min(x0, x1) - reach, mask.width());
           x < within(std::max(x0, x1) + reach, mask.width()); ++x) {
        const double px = static_cast<double>(x) + 0.5 - x0, py = static_cast<double>(y) + 0.5 - y0;
        const double along = std::clamp((px * dx + py * dy) / length, 0.0, 1.0);
        std::uint8_t& pixel = mask.row(y)[x];
        if (pixel != stroke.value && std::hypot(px - along * dx, py - along * dy) <= stroke.radius)
          before.emplace_back(y * mask.width() + x, std::exchange(pixel, stroke.value));
      }
    }
  }
  return before;
}

std::string pattern_of_strokes(const Project& project, const std::string& folder) {
  const fs::path masks = (project.work() / kStrokes / folder).lexically_normal();
  const fs::path way = masks.lexically_relative((project.root() / folder).lexically_normal());
  return (way / "{dir}/{name}.png").lexically_normal().generic_string();
}

fs::path mask_of_strokes(const Project& project, const std::string& image) {
  return below(project.work() / kStrokes, image + ".png");
}

void add_measured_image(Project& project, const std::string& image) {
  const auto lock = project.lock();
  page_to_paint(project, image);  // checks it
  try {
    if (const GroupRule rule(project.settings().recipe().group); rule.is_given())
      rule.group_of(below_root(kMeasuredImages, image));
  } catch (const Error&) {
    throw http::HttpError(
        409,
        "the specimen cannot be read from the name of this image; choose another answer under "
        "Specimens, or rename the file");
  }
  project.claim();
  NamedRows table = read_stroke_table(project);
  const auto found = std::ranges::find_if(
      table.rows, [&](const auto& row) { return table.cell(row, "path") == image; });
  NamedRows::Row& row = found == table.rows.end() ? table.add_row() : *found;
  const std::string content = project.contents().of(file_to_paint(project, image));
  // The number of a deleted upload can be used again.
  if (image.starts_with(kDroppedFiles) && table.cell(row, "content") != content) {
    fs::remove(mask_of_strokes(project, image));
    std::ranges::fill(row, "");
  }
  if (table.cell(row, "content").empty()) table.cell(row, "content") = content;
  table.cell(row, "path") = image;
  table.cell(row, "measured") = "1";
  table.write(project.work() / kStrokeTable);
}

std::vector<std::string> measured_images(Project& project, const std::string& folder) {
  const NamedRows table = read_stroke_table(project);
  std::vector<std::string> images;
  for (const NamedRows::Row& row : table.rows) {
    const std::string& image = table.cell(row, "path");
    if (!image.empty() && !table.cell(row, "measured").empty() && !lies_in_folder(image, folder) &&
        project.contents().of(file_to_paint(project, image)) == table.cell(row, "content"))
      images.push_back(image);
  }
  return images;
}

void join_measured_images(Project& project, const std::string& folder, const fs::path& joined) {
  const fs::path masks = joined.parent_path() / kJoinedStrokes, all = project.work() / kStrokes;
  link_images(below(project.root(), folder), joined, kMeasuredImages);
  remove_tree(masks);
  make_folders(masks);
  for (const fs::directory_entry& entry : fs::directory_iterator(joined)) {
    std::error_code ignored;
    const std::string name =
        entry.path().filename().string() + (entry.is_directory(ignored) ? "" : ".png");
    fs::create_symlink(all / folder / name, masks / name);
  }
  fs::create_symlink(all, masks / kMeasuredImages);
  for (const std::string& image : measured_images(project, folder)) {
    const auto [from, name] = place_to_paint(project, image);
    link_field(from, name, project.settings(),
               joined / kMeasuredImages / image.substr(0, image.size() - name.size()));
  }
}

std::string pattern_of_joined_strokes() {
  return std::string("../") + kJoinedStrokes + "/{dir}/{name}.png";
}

bool has_strokes_in_upload(Project& project, int upload) {
  const std::string start = std::string(kDroppedFiles) + std::to_string(upload) + "/";
  return std::ranges::any_of(measured_images(project, "."), [&](const std::string& image) {
    return image.starts_with(start) && fs::exists(mask_of_strokes(project, image));
  });
}

std::vector<std::string> follow_strokes(Project& project, const std::string& folder,
                                        std::vector<std::string>& notes) {
  const auto lock = project.lock();
  NamedRows table = read_stroke_table(project);
  const std::vector<NamedRows::Row> before = table.rows;
  std::vector<NamedRows::Row*> rows;
  rows.reserve(table.rows.size());
  for (NamedRows::Row& row : table.rows) rows.push_back(&row);
  const auto waiting = [&](std::size_t i) {
    return waiting_mask(project, table.cell(*rows[i], "content"), i);
  };
  std::vector<NamedRows::Row*> movable = rows;
  std::erase_if(movable, [&](const auto* row) {
    return table.cell(*row, "path").starts_with(kDroppedFiles);
  });
  if (follow_contents(table, movable, project.root(), folder, project.contents())) {
    project.claim();
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const std::string& was = table.cell(before[i], "path");
      if (!was.empty() && was != table.cell(*rows[i], "path"))
        move_mask(mask_of_strokes(project, was), waiting(i));
    }
    table.write(project.work() / kStrokeTable);
  }
  std::set<std::size_t> hidden;
  const bool has_fields = !project.settings().recipe().channel_files.empty();
  for (std::size_t i = 0; has_fields && i < rows.size(); ++i) {
    const std::string& image = table.cell(*rows[i], "path");
    if (image.empty() || !fs::exists(mask_of_strokes(project, image)) ||
        bring_to_first_channel(project, table, *rows[i]))
      continue;
    hidden.insert(i);
    notes.push_back("not applied: the strokes on " + image +
                    ", because the first channel of its field has strokes too");
  }
  const std::vector<std::string> measured = measured_images(project, folder);
  std::vector<std::string> painted;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (hidden.contains(i)) continue;
    const std::string& image = table.cell(*rows[i], "path");
    if (image.empty()) {
      if (fs::exists(waiting(i))) {
        notes.push_back("not applied: the strokes on " + table.cell(*rows[i], "was") +
                        ", whose file now has another content. They are in " + waiting(i).string());
      }
      continue;
    }
    move_mask(waiting(i), mask_of_strokes(project, image));
    const bool is_inside = lies_in_folder(image, folder);
    if (!fs::exists(mask_of_strokes(project, image)) ||
        (!is_inside && table.cell(*rows[i], "measured").empty()))
      continue;
    if (is_inside ? fs::exists(project.root() / image) : std::ranges::contains(measured, image)) {
      painted.push_back(image);
    } else {
      notes.push_back("not applied: the strokes on " + image + ", which is not here");
    }
  }
  return painted;
}

std::map<std::string, std::string> painters_of_images(const Project& project) {
  std::map<std::string, std::string> painters;
  if (!project.is_shared()) return painters;
  const NamedRows table = read_stroke_table(project);
  for (const NamedRows::Row& row : table.rows)
    painters[table.cell(row, "path")] = table.cell(row, kAuthor);
  return painters;
}

std::string stamp_of_strokes(Project& project) {
  const NamedRows table = read_stroke_table(project);
  Xxh3 digest;
  for (const NamedRows::Row& row : table.rows) {
    if (const std::string& image = table.cell(row, "path"); !image.empty())
      digest.update(project.contents().of(mask_of_strokes(project, image)));
  }
  return digest.hex();
}

void remove_strokes(Project& project, const std::set<std::string>& images) {
  const auto lock = project.lock();
  for (const std::string& image : images) fs::remove(mask_of_strokes(project, image));
  NamedRows table = read_stroke_table(project);
  bool has_changed = false;
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    NamedRows::Row& row = table.rows[i];
    if (!images.contains(table.cell(row, "path")) && !images.contains(table.cell(row, "was")))
      continue;
    fs::remove(waiting_mask(project, table.cell(row, "content"), i));
    // The row stays without its data, because waiting masks are named by the numbers of their rows.
    std::ranges::fill(row, "");
    table.cell(row, "content") = kAnyContent;
    has_changed = true;
  }
  if (has_changed) table.write(project.work() / kStrokeTable);
}

std::set<std::uint8_t> painted_values(const Project& project,
                                      const std::vector<std::string>& images) {
  std::array<bool, 256> is_used{};
  for (const std::string& image : images) {
    for (const char value :
         ImageFile::from_path(mask_of_strokes(project, image)).read(0, {}).packed())
      is_used[static_cast<std::uint8_t>(value)] = true;
  }
  std::set<std::uint8_t> values;
  for (std::size_t value = 1; value < is_used.size(); ++value) {
    if (is_used[value]) values.insert(static_cast<std::uint8_t>(value));
  }
  return values;
}

void require_masks_of_whole_pages(const Project& project, const std::vector<std::string>& images) {
  const Crop crop = project.settings().recipe().crop;
  if (crop == Crop()) return;
  for (const std::string& image : images) {
    const PageInfo page = page_to_paint(project, image);
    const auto [width, height] = size_of_mask(page);
    if (width == page.width - crop.left - crop.right &&
        height == page.height - crop.top - crop.bottom)
      throw Error(Errc::bad_input, "the crop of " + image +
                                       " has just the size in which its strokes are stored; change "
                                       "the crop by one pixel");
  }
}

Brush::Brush(Project& project)
    : project_(project), strokes_(1000 * static_cast<std::uint64_t>(std::time(nullptr))) {}

Image Brush::read_mask(const std::string& image, const PageInfo& page) const {
  const auto [width, height] = size_of_mask(page);
  const fs::path file = mask_of_strokes(project_, image);
  if (!fs::exists(file)) return {width, height, 1};
  Image mask = ImageFile::from_path(file).read(0, {});
  if (mask.pixel_bytes() == 1 && mask.width() == width && mask.height() == height) return mask;
  throw Error(Errc::bad_input, file.string() + " must be grey, with 8 bits and " +
                                   std::to_string(width) + "x" + std::to_string(height) +
                                   " pixels");
}

void Brush::write_mask(const std::string& image, const Image& mask, const std::string& person) {
  project_.claim();
  NamedRows table = read_stroke_table(project_);
  const auto found = std::ranges::find_if(
      table.rows, [&](const auto& row) { return table.cell(row, "path") == image; });
  bool has_changed = found == table.rows.end();
  NamedRows::Row& row = has_changed ? table.add_row() : *found;
  if (has_changed) {
    table.cell(row, "path") = image;
    table.cell(row, "content") = project_.contents().of(file_to_paint(project_, image));
  }
  if (project_.is_shared() && !person.empty()) {
    std::string& painters = table.cell(row, kAuthor);
    if (std::ranges::count(split_text(painters, ' '), person) == 0) {
      painters += (painters.empty() ? "" : " ") + person;
      has_changed = true;
    }
  }
  if (has_changed) table.write(project_.work() / kStrokeTable);
  const fs::path file = mask_of_strokes(project_, image);
  make_folders(file.parent_path());
  if (mask.packed().find_first_not_of('\0') == std::string::npos) {
    fs::remove(file);
  } else {
    write_file_atomic(file, encode_png(mask));
  }
}

std::uint64_t Brush::paint(Stroke stroke, const std::string& person) {
  constexpr double kHalfDiagonal = 0.71;  // a stroke with that radius leaves no gaps
  const auto lock = project_.lock();
  const PageInfo page = page_to_paint(project_, stroke.image);
  Image mask = read_mask(stroke.image, page);
  if (mask.width() != page.width) {
    const double across = static_cast<double>(mask.width()) / static_cast<double>(page.width);
    const double down = static_cast<double>(mask.height()) / static_cast<double>(page.height);
    for (auto& [x, y] : stroke.points) x *= across, y *= down;
    stroke.radius = std::max(kHalfDiagonal, stroke.radius * across);
  }
  Overpainted before = draw_stroke(mask, stroke);
  write_mask(stroke.image, mask, person);
  if (done_.size() == kMostUndone) done_.pop_front();
  done_.push_back({++strokes_, stroke.image, stroke.value, std::move(before)});
  return strokes_;
}

void Brush::undo(std::uint64_t number) {
  const auto lock = project_.lock();
  const auto done = std::ranges::find(done_, number, &Done::number);
  if (done == done_.end()) throw http::HttpError(404, "this stroke is too old to undo; erase it");
  Image mask = read_mask(done->image, page_to_paint(project_, done->image));
  for (const auto& [at, value] : done->before) {
    const std::int64_t y = at / mask.width(), x = at % mask.width();
    if (y < mask.height() && mask.row(y)[x] == done->value) mask.row(y)[x] = value;
  }
  write_mask(done->image, mask);
  done_.erase(done);
}

}  // namespace frag::workbench
