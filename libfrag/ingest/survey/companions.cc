// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/companions.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/survey/glance.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/labels/tables/table_paths.h"

namespace frag {
namespace {

struct Leftover {
  const char* expression;
  const char* what;
};
constexpr std::array kLeftovers{
    Leftover{R"(\.(map|evidence)\.(png|ome\.tif)$)", "maps of frag predict"},
    Leftover{R"(\.workbench/)", "files of the workbench"},
    Leftover{"(^|/)(@eaDir|__MACOSX)/", "thumbnails that a system keeps"},
    Leftover{R"((^|/)(\$RECYCLE\.BIN|#recycle|@Recycle)/)", "deleted files"}};

constexpr std::size_t kMostMarks = 32, kGlancesPerMark = 8, kGlancedFolders = 64;
constexpr std::int64_t kThumbnailEdge = 512;
constexpr double kSamePicture = 0.9, kSameShapes = 0.4;  // correlations

bool is_numeral(char letter) {
  return letter >= '0' && letter <= '9';
}

constexpr const char* kRandomName = "[[:xdigit:]]{8}(?:-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}";

// The words and numbers of a file's name: "a/img01_gt.png" has img, 01, gt and png. The random
// part that plate readers add is left out.
std::vector<std::string_view> name_parts(std::string_view path) {
  constexpr std::string_view kGaps = "-_. ()";
  std::vector<std::string_view> parts;
  static const RE2 kRandom(std::string("(") + kRandomName + ")");
  if (re2::StringPiece random;
      RE2::PartialMatch(path.substr(path.rfind('/') + 1), kRandom, &random)) {
    const auto start = static_cast<std::size_t>(random.data() - path.data());
    parts = name_parts(path.substr(0, start));
    if (parts.size() > 2) {  // else the random part is the name
      std::ranges::copy(name_parts(path.substr(start + random.size())), std::back_inserter(parts));
      return parts;
    }
    parts.clear();
  }
  std::size_t at = path.rfind('/') + 1;
  while ((at = path.find_first_not_of(kGaps, at)) != std::string_view::npos) {
    const std::size_t end = is_numeral(path[at]) ? path.find_first_not_of("0123456789", at)
                                                 : path.find_first_of("-_. ()0123456789", at);
    parts.push_back(path.substr(at, end - at));
    at = end;
  }
  return parts;
}

// The name without its extension, and the same without each word. Namesakes share one of these.
std::vector<std::size_t> name_hashes(std::string_view path) {
  std::vector<std::string_view> parts = name_parts(path);
  if (parts.size() > 1) parts.pop_back();
  std::vector<std::size_t> hashes;
  for (std::size_t skipped = 0; skipped <= parts.size(); ++skipped) {
    if (skipped < parts.size() && is_numeral(parts[skipped].front())) continue;
    std::string rest;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      if (i != skipped) rest.append(parts[i]).push_back('/');
    }
    hashes.push_back(std::hash<std::string>()(rest));
  }
  return hashes;
}

// What some paths share: a folder, as in "masks/", or a word of the file's name.
struct PathMark {
  std::string text;
  std::vector<std::size_t> files;  // ascending

  bool has(std::size_t file) const { return std::ranges::binary_search(files, file); }
  bool is_telling() const { return names_mask(text) || names_preview(text); }
  std::string expression() const {
    const std::string literal = literal_expression(normal_form(text));
    if (text.ends_with('/')) return "(^|/)" + literal;
    return R"((^|[-_. ()\d/]))" + literal + (names_preview(text) ? "[[:xdigit:]]*" : "") +
           R"(([-_. ()\d][^/]*)?$)";
  }
};

// Those that are common or telling; the telling ones first, and folders before words.
std::vector<PathMark> marks_among(const std::vector<std::string>& names) {
  std::map<std::string_view, std::vector<std::size_t>> files_of;
  for (std::size_t i = 0; i < names.size(); ++i) {
    std::string_view rest = names[i];
    std::vector<std::string_view> texts = name_parts(rest);
    std::erase_if(texts, [](std::string_view part) { return is_numeral(part.front()); });
    while (const std::size_t length = rest.find('/') + 1) {
      texts.push_back(rest.substr(0, length));
      rest.remove_prefix(length);
    }
    for (const std::string_view text : texts) {
      std::vector<std::size_t>& files = files_of[text];
      if (files.empty() || files.back() != i) files.push_back(i);
    }
  }
  std::vector<PathMark> marks;
  for (auto& [text, files] : files_of) {
    PathMark mark{std::string(text), std::move(files)};
    const bool is_common = mark.files.size() >= std::max<std::size_t>(3, names.size() / 10);
    if (mark.files.size() < names.size() && (is_common || mark.is_telling()))
      marks.push_back(std::move(mark));
  }
  std::ranges::stable_sort(marks, std::greater(), [](const PathMark& mark) {
    return std::tuple(mark.is_telling(), mark.files.size(), mark.text.ends_with('/'));
  });
  marks.resize(std::min(marks.size(), kMostMarks));
  return marks;
}

class CompanionFinder {
 public:
  CompanionFinder(std::filesystem::path folder, std::vector<std::string> names, bool seeks_masks)
      : folder_(std::move(folder)),
        names_(std::move(names)),
        seeks_masks_(seeks_masks),
        is_companion_(names_.size()) {
    for (std::size_t i = 0; i < names_.size(); ++i) {
      for (const std::size_t hash : name_hashes(names_[i])) by_hash_.emplace_back(hash, i);
    }
    std::ranges::sort(by_hash_);
  }

  // What the marked files are; null if they are images in their own right, or are known already.
  // If only some are, it adds to `doubts`.
  const char* identify(PathMark mark, std::vector<std::string>& doubts) {
    std::erase_if(mark.files, [this](std::size_t file) { return is_companion_[file]; });
    if (mark.files.empty() || (!mark.is_telling() && is_plain_class(mark))) return nullptr;
    // A figure next to the folders of classes says nothing about their files.
    std::vector<std::size_t> files = mark.files;
    std::erase_if(files, [this](std::size_t file) { return folder_of(file).empty(); });
    if (2 * files.size() < mark.files.size()) files = mark.files;
    std::vector<std::size_t> examined = evenly_chosen(files, kGlancesPerMark);
    const char* what = kind_of(mark, examined);
    if (what == nullptr) return nullptr;
    // A small class may have the extension of the others' thumbnails.
    const auto by_folder = [this](std::size_t file) { return folder_of(file); };
    for (const std::size_t file : chosen_from_each(files, kGlancedFolders, by_folder, 1))
      examined.push_back(file);
    if (kind_of(mark, examined) == nullptr) {
      doubts.push_back("files like " + names_[examined.front()] + " are " + what +
                       ", but not in every folder, so all count as images; leave them out with "
                       "<exclude>"_spelled);
      return nullptr;
    }
    for (const std::size_t file : mark.files) is_companion_[file] = true;
    return what;
  }

 private:
  std::string folder_of(std::size_t file) const { return folder_of_name(names_[file]); }

  // As in CLASS/1.png.
  bool is_plain_class(const PathMark& mark) const {
    return folder_of(mark.files.front()) == mark.text;
  }

  const char* kind_of(const PathMark& mark, const std::vector<std::size_t>& files) {
    if (seeks_masks_ && are_masks(mark, files)) return "masks";
    return are_previews(mark, files) ? "thumbnails or previews" : nullptr;
  }

  const Glance& glance(std::size_t file) {
    throw_if_stopped();
    const auto [found, is_new] = glances_.try_emplace(file);
    if (is_new) found->second = glance_at(folder_ / names_[file]);
    return found->second;
  }

  // The namesake without the mark whose path shares the most folders and words.
  std::optional<std::size_t> original_of(std::size_t file, const PathMark& mark) const {
    const auto parts_of = [this](std::size_t one) {
      std::vector<std::string> parts = split_text(names_[one], '/');
      parts.pop_back();
      for (const std::string_view part : name_parts(names_[one])) parts.emplace_back(part);
      return parts;
    };
    const std::vector<std::string> own = parts_of(file);
    std::optional<std::size_t> best;
    std::ptrdiff_t most = PTRDIFF_MIN;
    for (const std::size_t hash : name_hashes(names_[file])) {
      for (auto at = std::ranges::lower_bound(by_hash_, HashedName(hash, 0));
           at != by_hash_.end() && at->first == hash; ++at) {
        if (mark.has(at->second) || is_companion_[at->second]) continue;
        std::ptrdiff_t shared = 0;
        for (const std::string& part : parts_of(at->second))
          shared += std::ranges::contains(own, part) ? 2 : -1;
        if (shared <= most) continue;
        most = shared;
        best = at->second;
      }
    }
    return best;
  }

  std::optional<std::size_t> next_unmarked(std::size_t file, const PathMark& mark) const {
    for (std::size_t step = 1; step < names_.size(); ++step) {
      const std::size_t other = (file + step) % names_.size();
      if (!mark.has(other) && !is_companion_[other]) return other;
    }
    return std::nullopt;
  }

  // All are drawn, and most of their sources are not. Unless they are called masks, they must
  // also follow the shapes of their sources, or differ from them only by extension.
  bool are_masks(const PathMark& mark, const std::vector<std::size_t>& files) {
    const bool is_named = names_mask(mark.text);
    std::size_t confirmed = 0;
    for (const std::size_t file : files) {
      std::optional<std::size_t> original = original_of(file, mark);
      if (!original && is_named) original = next_unmarked(file, mark);
      if (!original || !glance(file).is_drawn) return false;
      const Glance& image = glance(*original);
      const bool is_twin =
          image.edge() == glance(file).edge() &&
          without_image_extension(names_[file]) == without_image_extension(names_[*original]);
      if (!image.is_drawn &&
          (is_named || is_twin || std::abs(likeness(glance(file), image)) > kSameShapes))
        ++confirmed;
    }
    return 2 * confirmed > files.size();
  }

  // Each has two of three signs: its name, its size, and the content of its original.
  bool are_previews(const PathMark& mark, const std::vector<std::size_t>& files) {
    return std::ranges::all_of(files, [&](std::size_t file) {
      const std::optional<std::size_t> original = original_of(file, mark);
      if (!original) return false;
      const Glance& own = glance(file);
      const bool is_named = names_preview(mark.text);
      if (own.edge() == 0 || (!is_named && own.edge() > kThumbnailEdge)) return false;
      const bool is_small = 3 * own.edge() <= 2 * glance(*original).edge();
      const bool is_same = likeness(own, glance(*original)) > kSamePicture;
      if (is_plain_class(mark)) return is_same;
      return is_named ? is_small || is_same : is_small && is_same;
    });
  }

  using HashedName = std::pair<std::size_t, std::size_t>;  // hash and file

  const std::filesystem::path folder_;
  const std::vector<std::string> names_;
  const bool seeks_masks_;
  std::vector<bool> is_companion_;
  std::vector<HashedName> by_hash_;
  std::map<std::size_t, Glance> glances_;
};

std::vector<Proposal> remove_kinds(const std::filesystem::path& folder,
                                   std::vector<std::string>& names,
                                   const std::vector<std::string>& classes, bool seeks_masks,
                                   std::vector<std::string>& doubts) {
  std::vector<Proposal> proposals;
  const auto remove = [&](const std::string& text, const std::string& what) {
    const RE2 expression(text);
    const auto matches = [&](const std::string& name) {
      return RE2::PartialMatch(normal_form(name), expression);
    };
    const auto first = std::ranges::find_if(names, matches);
    if (first == names.end()) return;
    const std::string example = *first;  // NOLINT(performance-*): erase_if() moves the names
    proposals.push_back({"exclude", text,
                         "there are " + what + " (" +
                             count_of(std::erase_if(names, matches), "file") + ", such as " +
                             example + ")"});
  };
  for (const Leftover& leftover : kLeftovers) remove(leftover.expression, leftover.what);
  CompanionFinder finder(folder, names, seeks_masks);
  for (const PathMark& mark : marks_among(names)) {
    if (std::ranges::any_of(classes,
                            [&](const std::string& name) { return name + "/" == mark.text; }))
      continue;
    if (const char* what = finder.identify(mark, doubts)) remove(mark.expression(), what);
  }
  return proposals;
}

}  // namespace

std::vector<Proposal> remove_companions(const std::filesystem::path& folder,
                                        std::vector<std::string>& names,
                                        const std::vector<std::string>& classes,
                                        std::vector<std::string>& doubts) {
  return remove_kinds(folder, names, classes, true, doubts);
}

void remove_byproducts(const std::filesystem::path& folder, std::vector<std::string>& names) {
  static const RE2 kOfCellpose(R"((.+)_(?:outlines|flows|dP|cellprob|cp_output|cp_masks)\.\w+)");
  std::set<std::string> stems;
  for (const std::string& name : names) stems.insert(name.substr(0, name.rfind('.')));
  std::erase_if(names, [&](const std::string& name) {
    std::string stem;
    return RE2::FullMatch(name, kOfCellpose, &stem) && stems.contains(stem);
  });
  std::vector<std::string> doubts;
  remove_kinds(folder, names, {}, false, doubts);
}

}  // namespace frag
