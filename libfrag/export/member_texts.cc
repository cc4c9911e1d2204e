// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/member_texts.h"

#include <algorithm>

#include "libfrag/base/json.h"
#include "libfrag/export/archive/sample_tar.h"

namespace frag {
namespace {

constexpr std::size_t kDigestDigits = 32;

// Shortest and longest of some texts.
struct Lengths {
  std::size_t least = SIZE_MAX, most = 0;
  void add(std::size_t length) {
    least = std::min(least, length);
    most = std::max(most, length);
  }
};

Lengths lengths_of(const std::vector<std::string>& texts) {
  Lengths lengths;
  for (const std::string& text : texts) lengths.add(text.size());
  return lengths;
}

}  // namespace

MemberTexts::MemberTexts(const Catalog& catalog, bool masks) : catalog_(catalog), masks_(masks) {
  for (const std::string& name : catalog.classes()) classes_.push_back(Json(name).dump());
  for (const Angle& angle : catalog.angles()) angles_.push_back(Json(angle.degrees()).dump());
  of_each_ = find_of_each();
}

void MemberTexts::append_json(std::string& out, FragmentId id, const FragmentAddress& address,
                              std::uint32_t class_number, std::string_view pixels,
                              std::string_view picture, std::string_view mask) const {
  // Split names are checked words or made by the program, but may contain characters that JSON
  // escapes.
  const std::string split = Json(catalog_.sources().split(address.source)).dump();
  append_description(
      out, catalog_, id, address,
      {classes_[class_number], split, angles_[address.tile.angle], pixels, picture, mask});
}

// A text of the right length, with zeros for its digests.
std::string MemberTexts::sample_json(FragmentId id, const FragmentAddress& address,
                                     std::uint32_t class_number) const {
  const std::string digest(kDigestDigits, '0');
  std::string json;
  append_json(json, id, address, class_number, digest, "", masks_ ? digest : "");
  return json;
}

std::uint64_t MemberTexts::members_bytes(const FragmentAddress& address, std::uint64_t json) const {
  const std::uint64_t mask = masks_ ? tar_bytes(mask_bytes_of(catalog_, address)) : 0;
  // A class number never takes a second block.
  return tar_bytes(raw_bytes_of(catalog_, address)) + mask + tar_bytes(1) + tar_bytes(json);
}

std::uint64_t MemberTexts::tar_bytes_of(FragmentId id) const {
  const FragmentAddress address = catalog_.locate(id);
  return members_bytes(address, sample_json(id, address, fragment_class(catalog_, id)).size());
}

// Compares the shortest and longest text that any fragment could have: a result if both take as
// many blocks.
std::optional<std::uint64_t> MemberTexts::find_of_each() const {
  const SourceTable& sources = catalog_.sources();
  if (catalog_.fragments() == 0 || classes_.empty()) return std::nullopt;
  const auto sizes = [this](const FragmentAddress& at) {
    return std::pair(raw_bytes_of(catalog_, at), masks_ ? mask_bytes_of(catalog_, at) : 0);
  };
  const FragmentAddress first = catalog_.locate(0);
  const auto usual = sizes(first);
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    if (sources.fragments(i) > 0 && sizes(catalog_.locate(sources.first_fragment(i))) != usual)
      return std::nullopt;
  }
  const std::string shortest = sample_json(0, first, 0);
  // Replaces each variable text in the first fragment's JSON by its shortest and longest form.
  Lengths splits;
  for (const std::string& split : catalog_.splits()) splits.add(Json(split).dump().size());
  const Lengths classes = lengths_of(classes_), angles = lengths_of(angles_);
  constexpr std::size_t kNumbers =
      3 * 20 + 2 * 10 + 2 * 7;  // id, row, column; source, group; edges
  const std::size_t fixed = shortest.size() - classes_[0].size() -
                            angles_[first.tile.angle].size() -
                            Json(sources.split(first.source)).dump().size();
  const std::size_t least = fixed - 16 + classes.least + angles.least + splits.least;
  const std::size_t most = fixed + kNumbers + classes.most + angles.most + splits.most;
  if (tar_bytes(least) != tar_bytes(most)) return std::nullopt;
  return members_bytes(first, most);
}

}  // namespace frag
