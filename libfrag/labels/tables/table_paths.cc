// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/tables/table_paths.h"

#include <glib.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <set>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/tables/csv.h"
#include "libfrag/labels/tables/table_cells.h"

namespace frag {
namespace {

std::string without_ome(const std::string& stem) {
  return lower_extension(stem) == ".ome" ? stem.substr(0, stem.size() - 4) : stem;
}

// "a/b/c", "b/c" and "c" for "a/b/c"; at most the last 64 parts.
std::vector<std::string> ends_of_path(const std::string& path) {
  constexpr std::size_t kMostParts = 64;
  std::vector<std::string> ends;
  for (std::size_t at = path.size(); at-- > 0 && ends.size() < kMostParts;) {
    if (at == 0 || path[at - 1] == '/') ends.push_back(path.substr(at));
  }
  std::ranges::reverse(ends);
  return ends;
}

// Images by the ways to name them, the most complete way first. Their names must outlive this.
class LooseNames {
 public:
  using Found = std::span<const std::string_view>;

  void add(const std::string& file) {
    std::size_t way = 0;
    for (const std::string& end : ends_of_path(without_case(tidy_cell(file)))) {
      files_.at(way)[end].push_back(file);
      files_.at(way + 1)[without_image_extension(end)].push_back(file);
      way = kWholeWays;
    }
  }

  // The images whose path is `path`.
  Found at(const std::string& path) const { return find(path, kWholeWays); }
  // Those, or else the images whose path ends in `path`.
  Found ending_in(const std::string& path) const { return find(path, kWays); }
  // The same two, for the longest end of `path` that finds any.
  Found at_end_of(const std::string& path) const { return find_end(path, kWholeWays); }
  Found ending_like(const std::string& path) const { return find_end(path, kWays); }

 private:
  static constexpr std::size_t kWholeWays = 2;
  static constexpr std::size_t kWays = 4;

  Found find(const std::string& path, std::size_t ways) const {
    for (const std::string& name : {tidy_cell(path), name_in_cell(path), without_ome(path)}) {
      const std::string key = without_case(name);
      for (const auto& files : std::span(files_).first(ways)) {
        if (const auto found = files.find(key); found != files.end()) return found->second;
      }
    }
    return {};
  }

  Found find_end(const std::string& path, std::size_t ways) const {
    for (const std::string& end : ends_of_path(path)) {
      if (const Found found = find(end, ways); !found.empty()) return found;
    }
    return {};
  }

  std::array<std::map<std::string, std::vector<std::string_view>>, kWays> files_;
};

// A spreadsheet turns 001 into 1, and leaves 100 as it is. The numbers that still name an image
// tell how many digits the others had, and in which folders their images are.
class StrippedNumbers {
 public:
  void learn(const std::string& path, LooseNames::Found found) {
    if (!is_number(path) || found.size() != 1) return;
    if (whole_.empty() || path.size() < digits_) digits_ = path.size();
    whole_.insert(path);
    folders_.insert(folder_of(found[0]));
  }

  // One image, or none.
  LooseNames::Found image_of(const std::string& path, const LooseNames& names) const {
    if (!is_number(path) || path.size() >= digits_) return {};
    const std::string padded = std::string(digits_ - path.size(), '0') + path;
    const LooseNames::Found found = names.ending_in(padded);
    const auto fits = [&](std::string_view image) { return folders_.contains(folder_of(image)); };
    if (whole_.contains(padded) || std::ranges::count_if(found, fits) != 1) return {};
    return {std::ranges::find_if(found, fits), 1};
  }

 private:
  static bool is_number(const std::string& path) {
    return path.find_first_not_of("0123456789") == std::string::npos;
  }
  static std::string_view folder_of(std::string_view image) {
    return image.substr(0, image.rfind('/') + 1);
  }

  std::set<std::string> whole_;
  std::set<std::string_view> folders_;
  std::size_t digits_ = 0;
};

// Gives open rows their images, one way of searching after the other.
class PathCompleter {
 public:
  PathCompleter(std::vector<LabelRow*> open, std::string name, Namesakes namesakes)
      : open_(std::move(open)), name_(std::move(name)), namesakes_(namesakes) {}

  void search(const std::function<LooseNames::Found(const LabelRow&)>& find) {
    std::erase_if(open_, [&](LabelRow* row) { return complete(*row, find(*row)); });
  }

  std::size_t open() const { return open_.size(); }
  const std::vector<LabelRow>& copies() const { return copies_; }
  std::string note() const {
    return completed_ == 0
               ? ""
               : "the path is completed in " + count_of(completed_, "row") + ": " + example_;
  }

 private:
  bool complete(LabelRow& row, LooseNames::Found found) {
    if (found.empty() || (found.size() > 1 && row.class_name.empty())) return false;
    const std::string written = in_quotes(row.foreign_path.empty() ? row.path : row.foreign_path);
    const std::string image(found[0]);
    const auto is_namesake = [&](std::string_view other) {
      return namesakes_ == Namesakes::all &&
             without_image_extension(std::string(other)) == without_image_extension(image);
    };
    if (!std::ranges::all_of(found.subspan(1), is_namesake)) {
      row.set_aside(written + " can mean " + image + " or " + std::string(found[1]) +
                    "; write the whole path from the image folder, with its extension");
      return true;
    }
    if (const std::size_t slash = row.path.rfind('/');
        slash != std::string::npos && !row.class_name.empty()) {
      const std::string folder = without_case(row.path.substr(0, slash));
      const Claim& first = claims_.emplace(found[0], Claim{folder, row.line}).first->second;
      if (first.folder != folder) {
        refuse_line(name_, row.line,
                    written + " and the path in line " + std::to_string(first.line) +
                        " both end like " + image +
                        "; give the folder that has both images, or remove the row of the other");
      }
    }
    if (completed_++ == 0) example_ = written + " is " + image;
    row.path = image;
    for (const std::string_view other : found.subspan(1)) copies_.emplace_back(row).path = other;
    return true;
  }

  struct Claim {
    std::string folder;
    std::int64_t line = 0;
  };

  std::vector<LabelRow*> open_;
  std::string name_;
  Namesakes namesakes_;
  std::vector<LabelRow> copies_;
  std::map<std::string_view, Claim> claims_;  // by image
  std::size_t completed_ = 0;
  std::string example_;
};

}  // namespace

std::string without_image_extension(const std::string& path) {
  return without_ome(path.substr(0, path.size() - lower_extension(path).size()));
}

std::string as_before_upload(std::string path) {
  static const RE2 kUploaded(R"(^(?:.*/)?(?:upload/\d+/|images/(?:\d+/)?)[0-9a-f]{8}(?:-|__))");
  static const RE2 kAlone(R"(^[0-9a-f]{8}(?:-|__))");
  static const RE2 kLocal(R"(^.*/local-files/\?d=)");
  if (char* plain = g_uri_unescape_string(path.c_str(), nullptr)) {
    if (is_utf8(plain)) path = normal_form(plain);
    g_free(plain);
  }
  for (const RE2* mark : {&kUploaded, &kAlone, &kLocal}) {
    if (RE2::Replace(&path, *mark, "")) break;
  }
  return path;
}

void set_path(LabelRow& row, const std::string& cell) {
  std::string path = cell;
  std::ranges::replace(path, '\\', '/');
  bool is_foreign = path.starts_with('/') || path.find(":/") == 1 || path.contains("://");
  std::vector<std::string> parts;
  for (std::string& part : split_text(path, '/')) {
    if (part == "..") {
      is_foreign = true;
      if (!parts.empty()) parts.pop_back();
    } else if (!part.empty() && part != ".") {
      parts.push_back(std::move(part));
    }
  }
  row.path = join(parts, "/");
  row.foreign_path = is_foreign ? cell : "";
}

std::string complete_paths(std::vector<LabelRow>& rows, const std::string& name,
                           const std::string& table, std::span<const std::string> files,
                           const std::function<bool(const std::string&)>& is_image,
                           Namesakes namesakes) {
  std::vector<bool> listed(files.size());
  std::vector<LabelRow*> open;
  for (LabelRow& row : rows) {
    const auto file = std::lower_bound(files.begin(), files.end(), row.path);
    if (file != files.end() && *file == row.path && row.foreign_path.empty()) {
      listed[static_cast<std::size_t>(file - files.begin())] = true;
    } else if (!row.path.empty()) {
      open.push_back(&row);
    }
  }
  if (open.empty()) return {};
  LooseNames names;
  for (std::size_t i = 0; i < files.size(); ++i) {
    if (!listed[i] && is_utf8(files[i]) && is_image(files[i])) names.add(files[i]);
  }
  const std::size_t all = open.size();
  const bool has_exact = std::ranges::contains(listed, true);
  StrippedNumbers numbers;
  PathCompleter paths(std::move(open), name, namesakes);
  const auto none_fits = [&] { return !has_exact && paths.open() == all; };
  const std::filesystem::path folder = std::filesystem::path(table).parent_path();
  paths.search([&](const LabelRow& row) {
    LooseNames::Found found = names.at(row.path);
    if (found.empty()) found = names.at((folder / row.path).lexically_normal().string());
    const bool is_missing = has_exact && row.path.contains('/');
    if (found.empty() && !is_missing) found = names.ending_in(row.path);
    numbers.learn(row.path, found);
    return found;
  });
  // If other rows fit better, these name missing files, and must not get their namesakes.
  const bool is_from_above = none_fits();
  paths.search([&](const LabelRow& row) {
    return is_from_above || !row.foreign_path.empty() ? names.at_end_of(row.path)
                                                      : LooseNames::Found();
  });
  const bool is_rearranged = none_fits();
  paths.search([&](const LabelRow& row) {
    const LooseNames::Found found = is_rearranged && !row.foreign_path.empty()
                                        ? names.ending_like(row.path)
                                        : LooseNames::Found();
    const std::string unmarked = as_before_upload(row.path);
    return found.empty() && unmarked != row.path ? names.ending_in(unmarked) : found;
  });
  paths.search([&](const LabelRow& row) { return numbers.image_of(row.path, names); });
  rows.insert(rows.end(), paths.copies().begin(), paths.copies().end());
  return paths.note();
}

std::string spelling_of(const std::string& name) {
  const std::string text =
      without_case(tidy_cell(is_image_name(name) ? without_image_extension(name) : name));
  std::string spelling;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (g_ascii_isdigit(text[at])) {
      const std::size_t end = std::min(text.find_first_not_of("0123456789", at), text.size());
      at = std::min(text.find_first_not_of('0', at), end - 1);
      spelling += text.substr(at, end - at) + '.';
      at = end - 1;
    } else if (g_ascii_isalpha(text[at]) || static_cast<unsigned char>(text[at]) >= 0x80) {
      spelling += text[at];
    }
  }
  return spelling;
}

void add_spellings(const std::string& image, SpelledImages& all) {
  for (const std::string& end : ends_of_path(image)) {
    std::vector<std::string_view>& images = all[spelling_of(end)];
    if (images.empty() || images.back() != image) images.emplace_back(image);
  }
}

std::string find_spelled_paths(std::vector<LabelRow>& rows, const std::string& name,
                               std::span<const std::string> files,
                               const std::function<bool(const std::string&)>& is_image) {
  SpelledImages images;
  for (const std::string& file : files) {
    if (is_utf8(file) && is_image(file)) add_spellings(file, images);
  }
  std::vector<LabelRow*> open;
  for (LabelRow& row : rows) {
    if (!row.path.empty()) open.push_back(&row);
  }
  PathCompleter paths(std::move(open), name, Namesakes::unclear);
  paths.search(
      [&](const LabelRow& row) { return LooseNames::Found(images[spelling_of(row.path)]); });
  return paths.note();
}

}  // namespace frag
