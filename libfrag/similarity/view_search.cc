// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/view_search.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "libfrag/similarity/outline_index.h"

namespace frag {
namespace {

// Two images that may show the same view.
struct Candidate {
  std::uint32_t first = 0, second = 0;
  std::array<int, 2> symmetries{};  // the best first

  bool operator<(const Candidate& other) const {
    return std::pair(first, second) < std::pair(other.first, other.second);
  }
  bool operator==(const Candidate& other) const {
    return first == other.first && second == other.second;
  }
};

// Rotations by 90 and 270 degrees undo each other; each other symmetry undoes itself.
int inverse(int symmetry) {
  return symmetry == 5 ? 6 : symmetry == 6 ? 5 : symmetry;
}

class ViewSearch {
 public:
  explicit ViewSearch(const Borrowed<Sketch>& sketches)
      : sketches_(sketches), partners_(sketches.size()) {}

  ViewPairs run(const std::function<bool(std::uint32_t)>& is_sought) {
    const std::vector<Candidate> candidates = find_candidates(is_sought);
    ViewPairs result;
    result.candidates = candidates.size();
    result.pairs = compare(candidates);
    doubt_usual_likeness(result.pairs);
    for (const ViewPair& pair : result.pairs) {
      partners_[pair.first].push_back(pair.second);
      partners_[pair.second].push_back(pair.first);
    }
    leave_out_common(result.pairs);
    return result;
  }

 private:
  template <class Work>
  static void for_each(const char* what, std::size_t count, const Work& work) {
    Progress progress(what, count, "images");
    oneapi::tbb::parallel_for(std::size_t{0}, count, [&](std::size_t i) {
      throw_if_stopped();
      work(i);
      progress.add(1);
    });
  }

  std::vector<Candidate> find_candidates(
      const std::function<bool(std::uint32_t)>& is_sought) const {
    std::vector<std::uint32_t> images;
    std::vector<Outline> outlines;
    for (std::uint32_t i = 0; i < sketches_.size(); ++i) {
      if (sketches_[i].view.even) continue;
      images.push_back(i);
      outlines.push_back(sketches_[i].outline);
    }
    // With very many images, most are left out by their hashes, which is several times as fast.
    constexpr std::size_t kMany = 20'000;
    const OutlineIndex index(std::move(outlines), sketches_.size() > kMany ? 20 : 64);
    std::vector<std::vector<AlikeOutline>> found(images.size());
    for_each("search", images.size(), [&](std::size_t i) {
      if (!is_sought || is_sought(images[i]))
        found[i] = index.most_alike(static_cast<std::uint32_t>(i));
    });
    std::vector<Candidate> all;
    for (std::size_t i = 0; i < images.size(); ++i) {
      for (const AlikeOutline& alike : found[i]) {
        Candidate& one = all.emplace_back();
        one = {images[i], images[alike.position], alike.symmetries};
        if (one.first < one.second) continue;
        std::swap(one.first, one.second);
        for (int& symmetry : one.symmetries) symmetry = inverse(symmetry);
      }
    }
    std::stable_sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }

  // Calls work(matcher of the first image, range of its pairs) for each first image.
  template <class Pair, class Work>
  void for_each_first(const char* what, std::span<Pair> pairs, const Work& work) const {
    std::vector<std::span<Pair>> ranges;
    for (std::size_t begin = 0, end = 0; begin < pairs.size(); begin = end) {
      while (end < pairs.size() && pairs[end].first == pairs[begin].first) ++end;
      ranges.push_back(pairs.subspan(begin, end - begin));
    }
    for_each(what, ranges.size(), [&](std::size_t i) {
      work(i, ViewMatcher(sketches_[ranges[i].front().first].view), ranges[i]);
    });
  }

  View second_on_first(const ViewPair& pair) const {
    return turn(sketches_[pair.second].view, inverse(pair.symmetry));
  }

  std::vector<ViewPair> compare(std::span<const Candidate> candidates) const {
    std::vector<std::vector<ViewPair>> found(sketches_.size());
    for_each_first("compare", candidates,
                   [&](std::size_t i, const ViewMatcher& matcher, std::span<const Candidate> some) {
                     for (const Candidate& candidate : some) {
                       const ViewPair pair = best_match(matcher, candidate);
                       if (pair.match.blocks > 0) found[i].push_back(pair);
                     }
                   });
    std::vector<ViewPair> all;
    for (const auto& some : found) all.insert(all.end(), some.begin(), some.end());
    return all;
  }

  ViewPair best_match(const ViewMatcher& matcher, const Candidate& candidate) const {
    ViewPair best{candidate.first, candidate.second, 0, ViewVerdict::different, {}};
    for (const int symmetry : candidate.symmetries) {
      ViewPair pair = best;
      pair.symmetry = symmetry;
      pair.match = matcher.match(second_on_first(pair));
      pair.verdict = judge(pair.match);
      if (std::pair(pair.verdict, pair.match.fit) > std::pair(best.verdict, best.match.fit))
        best = pair;
      if (best.verdict == ViewVerdict::same) break;
    }
    return best;
  }

  // Cells of one shape, under one sensor's pattern, all fit each other fairly well, and some pairs
  // pass by chance. A copy differs far less than such rivals do. Removes the different pairs.
  void doubt_usual_likeness(std::vector<ViewPair>& pairs) const {
    constexpr std::size_t kRivals = 5;  // fewer may be other photographs of the same object
    constexpr int kFitOfRivals = 400;   // as of blocks that agree
    constexpr int kTimesCloser = 3;     // real cells were at most 2.6 times, and their copies 4
    constexpr int kFitOfCopies = 900;   // they stayed below 810, but the frames of a series do not
    std::vector<std::vector<int>> fits(sketches_.size());
    for (const ViewPair& pair : pairs) {
      if (pair.verdict == ViewVerdict::same) continue;
      for (const std::uint32_t image : {pair.first, pair.second})
        fits[image].push_back(pair.match.fit);
    }
    for (std::vector<int>& of_image : fits) {
      std::ranges::sort(of_image, std::greater());
      of_image.resize(kRivals);
    }
    std::erase_if(pairs, [&](const ViewPair& pair) {
      const int usual = std::max(fits[pair.first].back(), fits[pair.second].back());
      return pair.verdict == ViewVerdict::different ||
             (usual >= kFitOfRivals && pair.match.fit < kFitOfCopies &&
              kTimesCloser * (1000 - pair.match.fit) > 1000 - usual);
    });
  }

  // Judges pairs again, without the blocks that most images have in common.
  void leave_out_common(std::vector<ViewPair>& pairs) const {
    for_each_first("verify", std::span(pairs),
                   [&](std::size_t, const ViewMatcher& matcher, std::span<ViewPair> some) {
                     const BlockSet common = common_blocks(matcher, some.front().first);
                     if (common.none()) return;
                     for (ViewPair& pair : some) {
                       pair.match = matcher.match(second_on_first(pair), common);
                       pair.verdict =
                           pair.match.blocks == 0 ? ViewVerdict::little : judge(pair.match);
                     }
                   });
    std::erase_if(pairs,
                  [](const ViewPair& pair) { return pair.verdict == ViewVerdict::different; });
  }

  // The blocks that look the same in a third of 12 others, which are spread over the set and are no
  // copies of this image.
  BlockSet common_blocks(const ViewMatcher& matcher, std::uint32_t image) const {
    constexpr std::size_t kOthers = 12, kFewestOthers = 6;
    const std::vector<std::uint32_t>& partners = partners_[image];
    std::array<std::size_t, kViewBlocks * kViewBlocks> counts{};
    std::size_t others = 0;
    const std::size_t step = std::max<std::size_t>(1, sketches_.size() / (2 * kOthers));
    for (std::size_t i = image % step; i < sketches_.size() && others < kOthers; i += step) {
      if (i == image || sketches_[i].view.even ||
          std::find(partners.begin(), partners.end(), i) != partners.end())
        continue;
      const BlockSet same = matcher.common_blocks(sketches_[i].view);
      for (std::size_t block = 0; block < counts.size(); ++block) counts[block] += same[block];
      ++others;
    }
    BlockSet common;
    if (others < kFewestOthers) return common;
    for (std::size_t block = 0; block < counts.size(); ++block)
      common[block] = 3 * counts[block] >= others;
    return common;
  }

  const Borrowed<Sketch>& sketches_;
  std::vector<std::vector<std::uint32_t>> partners_;  // images that may show the same view
};

}  // namespace

Sketch sketch_of(const Image& image) {
  const std::vector<std::int32_t> means = area_means(image);
  return {view_of(means), outline_of(means)};
}

ViewPairs find_same_views(const Borrowed<Sketch>& sketches,
                          const std::function<bool(std::uint32_t)>& is_sought) {
  return ViewSearch(sketches).run(is_sought);
}

}  // namespace frag
