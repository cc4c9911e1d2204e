// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/survey/pairings.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/ingest/survey/pair_patterns.h"
#include "libfrag/ingest/survey/proposal.h"

namespace frag {
namespace {

constexpr std::size_t kMostKinds = 48, kRareWords = 3, kMostPartners = 6, kCheckedPairs = 5,
                      kMostPairings = 24;

bool is_number_word(const std::string& word) {
  return word.front() >= '0' && word.front() <= '9';
}

std::string stem_of_name(const std::string& name) {
  const std::string own = name.substr(name.rfind('/') + 1);
  return own.substr(0, own.rfind('.'));
}

// Files are of one kind if their paths have the same usual words. Two neighbours stand for it.
std::vector<std::string> seeds_among(const std::vector<std::string>& names) {
  static const RE2 kHash("[[:xdigit:]]{12,}");
  std::vector<std::vector<std::string>> words;
  std::unordered_map<std::string, std::size_t> counts;
  for (std::string name : names) {
    RE2::GlobalReplace(&name, kHash, "_");
    std::erase_if(words.emplace_back(words_of_name(name)), is_number_word);
    for (const std::string& word : words.back()) ++counts[word];
  }
  const std::size_t least = names.size() > kMostKinds ? 3 : 1;
  std::map<std::string, std::vector<std::size_t>> kinds;
  for (std::size_t i = 0; i < names.size(); ++i) {
    std::erase_if(words[i], [&](const std::string& word) { return counts[word] < least; });
    kinds[join(words[i], " ")].push_back(i);
  }
  std::vector<std::pair<std::pair<bool, std::size_t>, const std::vector<std::size_t>*>> ranked;
  for (const auto& [kind, files] : kinds)
    ranked.push_back({{names_mask(kind), files.size()}, &files});
  std::ranges::stable_sort(ranked, std::greater(), [](const auto& one) { return one.first; });
  // Half of the places are for large kinds, whatever they are called.
  if (ranked.size() > kMostKinds) {
    std::stable_sort(ranked.begin() + kMostKinds / 2, ranked.end(),
                     [](const auto& a, const auto& b) { return a.first.second > b.first.second; });
    ranked.resize(kMostKinds);
  }
  std::vector<std::string> seeds;
  for (const auto& [rank, files] : ranked) {
    const std::size_t middle = (files->size() - 1) / 2;
    for (std::size_t i = middle; i < std::min(middle + 2, files->size()); ++i)
      seeds.push_back(names[(*files)[i]]);
  }
  return seeds;
}

// The images whose names are most like that of a file of labels.
class PartnerIndex {
 public:
  explicit PartnerIndex(const std::vector<std::string>& images) : images_(images) {
    for (std::size_t i = 0; i < images.size(); ++i) {
      words_.push_back(words_of_path(images[i]));
      for (const int word : words_.back().all) {
        std::vector<std::size_t>& files = files_of_word_[word];
        if (files.empty() || files.back() != i) files.push_back(i);
      }
      files_of_stem_[stem_of_name(images[i])].push_back(i);
    }
  }

  std::vector<std::string> partners_of(const std::string& label) {
    const Words own = words_of_path(label);
    std::vector<std::pair<int, std::size_t>> scored;
    for (const std::size_t i : candidates_for(label, own)) {
      const Words& theirs = words_[i];
      if (images_[i] == label || !(std::ranges::includes(own.numbers, theirs.numbers) ||
                                   std::ranges::includes(theirs.numbers, own.numbers)))
        continue;
      // An image without a number is no partner for each file that has one.
      if (own.numbers.empty() != theirs.numbers.empty() && !share_a_number(own, theirs) &&
          shared(own.of_stem, theirs.of_stem) == 0)
        continue;
      scored.emplace_back(
          2 * likeness_of(own.of_stem, theirs.of_stem) + likeness_of(own.all, theirs.all), i);
    }
    std::ranges::stable_sort(scored, std::greater(), [](const auto& one) { return one.first; });
    std::vector<std::string> partners;
    for (std::size_t i = 0; i < std::min(scored.size(), kMostPartners); ++i)
      partners.push_back(images_[scored[i].second]);
    return partners;
  }

 private:
  // As sorted codes, without the extension. Those of numbers are odd.
  struct Words {
    std::vector<int> all, of_stem, numbers;
  };

  static int shared(const std::vector<int>& one, const std::vector<int>& other) {
    int count = 0;
    for (auto a = one.begin(), b = other.begin(); a != one.end() && b != other.end();) {
      const int least = std::min(*a, *b);
      count += *a == *b ? 1 : 0;
      if (*a == least) ++a;
      if (*b == least) ++b;
    }
    return count;
  }

  static int likeness_of(const std::vector<int>& one, const std::vector<int>& other) {
    return 4 * shared(one, other) - static_cast<int>(one.size() + other.size());
  }

  static bool share_a_number(const Words& one, const Words& other) {
    return shared(one.numbers, other.all) + shared(other.numbers, one.all) > 0;
  }

  std::vector<int> codes_of(const std::string& text) {
    std::vector<int> codes;
    for (const std::string& word : words_of_name(text)) {
      const int next = 2 * static_cast<int>(codes_.size()) + (is_number_word(word) ? 1 : 0);
      codes.push_back(codes_.try_emplace(word, next).first->second);
    }
    std::ranges::sort(codes);
    return codes;
  }

  Words words_of_path(const std::string& path) {
    const std::string stem = stem_of_name(path);
    Words words{codes_of(folder_of_name(path) + stem), codes_of(stem), {}};
    words.numbers = words.of_stem;
    std::erase_if(words.numbers, [](int code) { return code % 2 == 0; });
    return words;
  }

  // Those with one of its rarest words, or whose stem begins or ends its own.
  std::vector<std::size_t> candidates_for(const std::string& label, const Words& own) {
    std::vector<const std::vector<std::size_t>*> lists;
    for (const int word : std::set(own.all.begin(), own.all.end())) {
      const std::vector<std::size_t>& files = files_of_word_[word];
      if (!files.empty() && (files.size() > 1 || images_[files[0]] != label))
        lists.push_back(&files);
    }
    std::ranges::stable_sort(lists, {}, &std::vector<std::size_t>::size);
    lists.resize(std::min(lists.size(), kRareWords));
    const std::string stem = stem_of_name(label);
    for (std::size_t at = 1; at <= stem.size(); ++at) {
      for (const std::string& part : {stem.substr(0, at), stem.substr(at)}) {
        if (const auto found = files_of_stem_.find(part); found != files_of_stem_.end())
          lists.push_back(&found->second);
      }
    }
    std::vector<bool> is_candidate(images_.size(), images_.size() <= kMostKinds);
    for (const std::vector<std::size_t>* files : lists) {
      for (const std::size_t i : *files) is_candidate[i] = true;
    }
    std::vector<std::size_t> candidates;
    for (std::size_t i = 0; i < images_.size(); ++i) {
      if (is_candidate[i]) candidates.push_back(i);
    }
    return candidates;
  }

  const std::vector<std::string>& images_;
  std::unordered_map<std::string, int> codes_;
  std::vector<Words> words_;  // by image
  std::unordered_map<int, std::vector<std::size_t>> files_of_word_;
  std::unordered_map<std::string, std::vector<std::size_t>> files_of_stem_;
};

class PairingFinder {
 public:
  PairingFinder(const std::vector<std::string>& images, const std::vector<std::string>& labels,
                const PairFits& fits)
      : images_(images), labels_(labels), fits_(fits) {}

  std::vector<Pairing> run() {
    PartnerIndex index(images_);
    for (const std::string& label : seeds_among(labels_)) {
      for (const std::string& image : index.partners_of(label)) {
        throw_if_stopped();
        const LabelledPair pair{image, label};
        if (found_.size() < kMostPairings && !is_known(pair)) try_pair(pair);
      }
    }
    return std::move(found_);
  }

 private:
  bool is_known(const LabelledPair& pair) const {
    return std::ranges::any_of(
        found_, [&](const Pairing& one) { return std::ranges::binary_search(one.pairs, pair); });
  }

  // None if two images would have the same labels.
  std::vector<LabelledPair> pairs_under(const std::string& pattern,
                                        const std::vector<std::string>& images) const {
    std::vector<LabelledPair> pairs;
    std::vector<bool> is_taken(labels_.size());
    for (const std::string& image : images) {
      const std::string label = sidecar_name(pattern, image);
      const auto at = std::ranges::lower_bound(labels_, label);
      if (label == image || at == labels_.end() || *at != label) continue;
      const auto number = static_cast<std::size_t>(at - labels_.begin());
      if (is_taken[number]) return {};
      is_taken[number] = true;
      pairs.push_back({image, label});
    }
    return pairs;
  }

  // Whether it pairs a quarter of the files that lie next to its images, or to its labels.
  bool holds_widely(const std::vector<LabelledPair>& pairs) const {
    const auto neighbours = [&](const std::vector<std::string>& names, auto side) {
      std::set<std::string> kinds;
      const auto kind_of = [](const std::string& name) {
        return folder_of_name(name) + lower_extension(name);
      };
      for (const LabelledPair& pair : pairs) kinds.insert(kind_of(pair.*side));
      return static_cast<std::size_t>(std::ranges::count_if(
          names, [&](const std::string& name) { return kinds.contains(kind_of(name)); }));
    };
    const std::size_t least = std::min(neighbours(images_, &LabelledPair::image),
                                       neighbours(labels_, &LabelledPair::label));
    const std::string own = stem_of_name(pairs[0].image), theirs = stem_of_name(pairs[0].label);
    const bool has_name = theirs.contains(own);
    if (pairs.size() == 1) return has_name || least <= 2;
    // The masks of a rare class are few, and add its name to that of their image.
    return 4 * pairs.size() >= least || pairs.size() >= kCheckedPairs ||
           (has_name && own != theirs);
  }

  void try_pair(const LabelledPair& pair) {
    if (!fits_(pair)) return;
    Pairing best;
    for (const std::string& pattern : patterns_between(pair.image, pair.label)) {
      if (!is_per_source(pattern) || !tried_.insert(pattern).second) continue;
      std::vector<LabelledPair> pairs = pairs_under(pattern, images_);
      if (pairs.size() > best.pairs.size() && mostly_fit(pairs)) best = {pattern, std::move(pairs)};
    }
    if (best.pairs.empty() || !holds_widely(best.pairs)) return;
    std::erase_if(found_,
                  [&](const Pairing& one) { return std::ranges::includes(best.pairs, one.pairs); });
    found_.push_back(std::move(best));
  }

  bool mostly_fit(const std::vector<LabelledPair>& pairs) const {
    const std::vector<LabelledPair> some = evenly_chosen(pairs, kCheckedPairs);
    return 3 * std::ranges::count_if(some, fits_) >= 2 * std::ssize(some);
  }

  const std::vector<std::string>&images_, &labels_;
  const PairFits& fits_;
  std::set<std::string> tried_;
  std::vector<Pairing> found_;
};

}  // namespace

std::vector<Pairing> find_pairings(const std::vector<std::string>& images,
                                   const std::vector<std::string>& labels, const PairFits& fits) {
  if (images.empty() || labels.empty()) return {};
  return PairingFinder(images, labels, fits).run();
}

}  // namespace frag
