// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/specimen_rule.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "libfrag/ingest/groups/name_parts.h"
#include "libfrag/ingest/survey/name_words.h"

namespace frag {
namespace {

using NameValues = std::vector<std::string_view>;  // by file

// The placed files that share a value.
struct Bearers {
  std::uint32_t group = 0, files = 0;
  bool are_mixed = false;  // of several groups
  bool have_stayed = false;

  // Files that have moved count only if there are no others.
  void add(std::uint32_t its_group, bool has_moved) {
    if (!has_moved && !have_stayed) *this = {.have_stayed = true};
    if (has_moved && have_stayed) return;
    are_mixed = are_mixed || (files > 0 && group != its_group);
    group = its_group;
    ++files;
  }
};

// How well one part of the names accounts for the groups.
struct NameReading {
  NameValues values;
  bool is_per_class = false;
  std::unordered_map<std::string, Bearers> bearers{};
  std::size_t joins = 0;  // files that it puts with another one of their group
  std::size_t mixed = 0;  // files that it puts with those of other groups
};

class RuleFinder {
 public:
  explicit RuleFinder(const std::vector<PlacedFile>& files) : files_(files) {
    std::map<std::string_view, std::uint32_t> numbers;
    std::set<std::string_view> names;
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (!files[i].group || !names.insert(files[i].name).second) continue;
      const auto number = static_cast<std::uint32_t>(numbers.size());
      placed_.emplace_back(i, numbers.emplace(*files[i].group, number).first->second);
    }
    joins_ = placed_.size() - numbers.size();
  }

  bool has_joins() const { return joins_ > 0; }

  void consider(const NameValues& values) {
    NameReading reading = read(values, false);
    if (NameReading own = read(values, true); own.joins > reading.joins) reading = std::move(own);
    const std::size_t most = best_.empty() ? 0 : best_.front().joins;
    if (2 * reading.joins < std::max(joins_, reading.mixed) || reading.joins < most) return;
    if (reading.joins > most) best_.clear();
    constexpr std::size_t kMostSpellings = 8;
    const auto is_known = [&](const NameReading& one) { return one.values == values; };
    if (best_.size() < kMostSpellings && std::ranges::none_of(best_, is_known))
      best_.push_back(std::move(reading));
  }

  // "O12" is recognised in a name of another shape, but "12" is not.
  void prefer_letters() {
    const auto form_by = [this](const NameReading& reading) {
      const std::string_view value = reading.values[placed_.front().first];
      return value.contains('/') ? "" : form_of(value);
    };
    if (best_.empty() || form_by(best_.front()) != "9") return;
    const auto better = std::ranges::find(best_, "a9", form_by);
    if (better != best_.end()) std::iter_swap(best_.begin(), better);
  }

  std::vector<Specimen> specimens() const {
    std::vector<Specimen> found(files_.size());
    if (best_.empty()) return found;
    const UsualNames usual = usual_names();
    for (std::size_t i = 0; i < files_.size(); ++i) found[i] = specimen_of(i, usual);
    return found;
  }

  // A value that most of a group bears is a specimen, even if a file of another group has it too.
  std::vector<SourcePair> contradictions() const {
    std::vector<SourcePair> pairs;
    if (best_.empty()) return pairs;
    const NameReading& plainest = best_.front();
    std::map<std::uint32_t, std::size_t> sizes;
    for (const auto& [file, group] : placed_) ++sizes[group];
    std::map<std::string, std::size_t> leaders;
    for (const auto& [group, file] : typical_files()) {
      if (sizes[group] > 1) leaders.emplace(key_of(plainest, file), file);
    }
    for (const auto& [file, group] : placed_) {
      const auto own = leaders.find(key_of(plainest, file));
      if (own != leaders.end() && files_[own->second].group != files_[file].group)
        pairs.emplace_back(own->second, file);
    }
    return pairs;
  }

 private:
  struct UsualNames {
    std::map<std::uint32_t, Specimen> of_group;
    std::set<Specimen> specimens;
    std::map<Specimen, Specimen> of_bare;
    std::set<std::string> patterns, forms;  // "mouse_9" and "a9"
  };

  static Specimen bare(const Specimen& one) { return {bare_name(one.name), one.class_name}; }

  // For each group, a file with the value that most of its files have.
  std::map<std::uint32_t, std::size_t> typical_files() const {
    std::map<std::pair<std::uint32_t, std::string>, std::size_t> counts;
    std::map<std::uint32_t, std::size_t> most, typical;
    for (const auto& [file, group] : placed_) {
      if (files_[file].has_moved || best_.front().values[file].empty()) continue;
      const std::size_t count = ++counts[{group, key_of(best_.front(), file)}];
      if (count <= most[group]) continue;
      most[group] = count;
      typical[group] = file;
    }
    return typical;
  }

  UsualNames usual_names() const {
    UsualNames usual;
    std::set<std::string> patterns;
    for (const auto& [group, file] : typical_files()) {
      const Specimen specimen = specimen_by(best_.front(), file);
      if (specimen.name.empty()) continue;
      usual.of_group.emplace(group, specimen);
      usual.specimens.insert(specimen);
      usual.of_bare.emplace(bare(specimen), specimen);
      usual.forms.insert(form_of(specimen.name));
      if (std::string pattern = without_numbers(specimen.name); !patterns.insert(pattern).second)
        usual.patterns.insert(std::move(pattern));
    }
    return usual;
  }

  // In a deeper or shallower path, the specimen is not at its usual place.
  Specimen specimen_of(std::size_t file, const UsualNames& usual) const {
    Specimen plain = specimen_by(best_.front(), file);
    if (usual.specimens.contains(plain)) return plain;
    if (const auto near = usual.of_bare.find(bare(plain)); near != usual.of_bare.end())
      return near->second;
    if (usual.patterns.contains(without_numbers(plain.name))) return plain;
    std::vector<Specimen> guesses;
    for (const std::string_view text : stretches_in(files_[file].name))
      guesses.push_back(
          {std::string(text), best_.front().is_per_class ? files_[file].class_name : ""});
    for (const Specimen& guess : guesses) {
      if (usual.specimens.contains(guess)) return guess;
    }
    for (const Specimen& guess : guesses) {
      const auto near = usual.of_bare.find(bare(guess));
      if (near != usual.of_bare.end()) return near->second;
    }
    if (files_[file].group) {
      const auto known = best_.front().bearers.find(key_of(best_.front(), file));
      return known != best_.front().bearers.end() && known->second.files > 1 ? plain : Specimen();
    }
    for (const NameReading& reading : best_) {
      const auto known = reading.bearers.find(key_of(reading, file));
      if (known == reading.bearers.end() || known->second.are_mixed) continue;
      if (&reading == &best_.front()) return plain;
      if (const auto own = usual.of_group.find(known->second.group); own != usual.of_group.end())
        return own->second;
    }
    for (const Specimen& guess : guesses) {
      if (usual.patterns.contains(without_numbers(guess.name))) return guess;
    }
    for (const NameReading& reading : best_) {
      Specimen other = specimen_by(reading, file);
      if (usual.forms.contains(form_of(other.name))) return other;
    }
    return plain;
  }

  std::string key_of(const NameReading& reading, std::size_t file) const {
    std::string key(reading.values[file]);
    return reading.is_per_class ? key + '\0' + files_[file].class_name : key;
  }

  NameReading read(const NameValues& values, bool is_per_class) const {
    NameReading reading{values, is_per_class};
    for (const auto& [file, group] : placed_) {
      if (!values[file].empty())
        reading.bearers[key_of(reading, file)].add(group, files_[file].has_moved);
    }
    for (const auto& [key, bearers] : reading.bearers)
      (bearers.are_mixed ? reading.mixed : reading.joins) += bearers.files - 1;
    return reading;
  }

  // A value that several groups bear is no specimen.
  Specimen specimen_by(const NameReading& reading, std::size_t file) const {
    const auto known = reading.bearers.find(key_of(reading, file));
    if (reading.values[file].empty() || (known != reading.bearers.end() && known->second.are_mixed))
      return {};
    return {std::string(reading.values[file]), reading.is_per_class ? files_[file].class_name : ""};
  }

  const std::vector<PlacedFile>& files_;
  std::vector<std::pair<std::size_t, std::uint32_t>> placed_;  // each file once, with its group
  std::size_t joins_ = 0;
  std::vector<NameReading> best_;  // they account equally well for the groups
};

}  // namespace

NamedColumns columns_of_files(const SourceScan& scan, const std::vector<std::string>& files) {
  std::map<std::string_view, const LabelledFile*> entry_of;
  for (const LabelledFile& file : scan.files) entry_of.emplace(file.name, &file);
  NamedColumns columns;
  for (const std::string& title : scan.other_columns) columns.emplace_back(title, files.size());
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto entry = entry_of.find(files[i]);
    for (std::size_t k = 0; k < columns.size() && entry != entry_of.end(); ++k)
      columns[k].second[i] = entry->second->others[k];
  }
  return columns;
}

NamedColumns columns_of_files(const SourceScan& scan, const std::vector<PlacedFile>& files) {
  return columns_of_files(
      scan, files | std::views::transform(&PlacedFile::name) | std::ranges::to<std::vector>());
}

std::vector<SourcePair> parted_by_groups(const std::vector<PlacedFile>& files,
                                         const NamedColumns& columns) {
  RuleFinder finder(files);
  if (!finder.has_joins()) return {};
  for (const auto& [title, cells] : columns) finder.consider({cells.begin(), cells.end()});
  return finder.contradictions();
}

std::vector<Specimen> specimens_by_names(const std::vector<PlacedFile>& files,
                                         const NamedColumns& columns) {
  RuleFinder finder(files);
  if (!finder.has_joins()) return finder.specimens();
  for (const auto& [title, cells] : columns) finder.consider({cells.begin(), cells.end()});
  std::vector<std::string> names;
  names.reserve(files.size());
  for (const PlacedFile& file : files) names.push_back(file.name);
  for_each_name_part(names, [&](NamePlace, const NameValues& values) { finder.consider(values); });
  finder.prefer_letters();
  return finder.specimens();
}

}  // namespace frag
