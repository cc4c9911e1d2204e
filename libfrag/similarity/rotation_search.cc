// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/rotation_search.h"

#include <oneapi/tbb/parallel_for.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <opencv2/flann.hpp>
#include <span>
#include <tuple>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"

namespace frag {
namespace {

constexpr int kFewestMatches = 8;
constexpr int kFewestBlocks = 5;  // a small object on plain ground fits many others
constexpr int kLeastShare = 400;

using Complex = std::complex<double>;

// Keypoints with similar descriptors: one of this image and one of another.
struct Match {
  Keypoint own, other;
};

// Turns, scales and moves a point.
struct Similarity {
  Complex factor{1}, move{0};

  double distance(const Match& match) const {
    return std::abs(factor * match.own.at + move - match.other.at);
  }
};

// One match determines everything, because keypoints have a direction and a size.
Similarity similarity_of(const Match& match) {
  const Complex factor = match.other.direction / match.own.direction;
  return {factor, match.other.at - factor * match.own.at};
}

std::vector<Match> agreeing(std::span<const Match> matches, const Similarity& similarity,
                            double tolerance) {
  std::vector<Match> some;
  for (const Match& match : matches) {
    if (similarity.distance(match) <= tolerance) some.push_back(match);
  }
  return some;
}

// The least squares solution.
Similarity fit(std::span<const Match> matches) {
  Complex own{0}, other{0};
  for (const Match& match : matches) {
    own += match.own.at;
    other += match.other.at;
  }
  own /= static_cast<double>(matches.size());
  other /= static_cast<double>(matches.size());
  Complex product{0};
  double square = 0;
  for (const Match& match : matches) {
    product += std::conj(match.own.at - own) * (match.other.at - other);
    square += std::norm(match.own.at - own);
  }
  if (square == 0) return {};
  const Complex factor = product / square;
  return {factor, other - factor * own};
}

// The largest number of matches that one similarity explains.
std::vector<Match> largest_agreement(std::span<const Match> matches) {
  constexpr double kNear = 0.03, kExact = 0.012, kLargestFactor = 2.5;  // in longer edges
  std::vector<Match> best;
  for (const Match& match : matches) {
    std::vector<Match> some = agreeing(matches, similarity_of(match), kNear);
    if (some.size() > best.size()) best = std::move(some);
  }
  if (best.size() < kFewestMatches) return {};
  const Similarity similarity = fit(best);
  const double factor = std::abs(similarity.factor);
  if (factor > kLargestFactor || factor < 1 / kLargestFactor) return {};
  return agreeing(matches, similarity, kExact);
}

// How many of the 4 x 4 blocks of an image contain a keypoint.
template <class Points, class Place>
std::size_t blocks_with(const Points& points, const Place& place) {
  std::array<bool, 16> blocks{};
  for (const auto& point : points) {
    const auto number = [](double at) {
      return static_cast<std::size_t>(std::clamp((at + 0.5) * 4, 0.0, 3.0));
    };
    blocks[number(place(point).imag()) * 4 + number(place(point).real())] = true;
  }
  return static_cast<std::size_t>(std::count(blocks.begin(), blocks.end(), true));
}

// The descriptors stay bytes: as floating-point numbers, they would need four times the memory.
struct DescriptorDistance : cvflann::L2<std::uint8_t> {
  float operator()(const std::uint8_t* one, const std::uint8_t* other, std::size_t /*size*/) const {
    int sum = 0;
    for (int i = 0; i < Keypoints::kNumbers; ++i) sum += (one[i] - other[i]) * (one[i] - other[i]);
    return static_cast<float>(sum);
  }
};
using DescriptorIndex = cvflann::KDTreeIndex<DescriptorDistance>;

class RotationSearch {
 public:
  RotationSearch(const Borrowed<Keypoints>& images, const OverlayTest& accepts)
      : images_(images), accepts_(accepts) {
    for (std::uint32_t i = 0; i < images.size(); ++i) {
      for (std::uint32_t k = 0; k < images[i].points.size(); ++k) places_.emplace_back(i, k);
    }
    all_.reserve(places_.size() * Keypoints::kNumbers);
    for (std::size_t i = 0; i < images.size(); ++i) all_.append_range(images[i].descriptors);
  }

  std::vector<RotatedPair> run(Progress& progress,
                               const std::function<bool(std::uint32_t)>& is_sought) {
    std::vector<RotatedPair> pairs;
    if (places_.size() <= kNeighbours) return pairs;
    progress.add(0);           // shows the phase while the index is built
    cv::theRNG() = cv::RNG();  // the trees are random, and must not depend on earlier work
    DescriptorIndex index({all_.data(), places_.size(), Keypoints::kNumbers},
                          cvflann::KDTreeIndexParams(kTrees));
    index.buildIndex();
    std::vector<std::vector<RotatedPair>> found(images_.size());
    oneapi::tbb::parallel_for(0U, static_cast<std::uint32_t>(found.size()), [&](std::uint32_t i) {
      throw_if_stopped();
      if (!is_sought || is_sought(i)) {
        compare(index, i, images_[i], false, found[i]);
        compare(index, i, mirror(images_[i]), true, found[i]);
      }
      progress.add(1);
    });
    for (const auto& some : found) pairs.insert(pairs.end(), some.begin(), some.end());
    // Both images of a pair may find each other: keep the better result.
    std::stable_sort(pairs.begin(), pairs.end(), [](const RotatedPair& a, const RotatedPair& b) {
      return std::tuple(a.first, a.second, -a.matches) < std::tuple(b.first, b.second, -b.matches);
    });
    const auto last =
        std::unique(pairs.begin(), pairs.end(), [](const RotatedPair& a, const RotatedPair& b) {
          return a.first == b.first && a.second == b.second;
        });
    pairs.erase(last, pairs.end());
    return pairs;
  }

 private:
  static constexpr int kNeighbours = 6;
  // A short search misses some neighbours, but a pair needs only kFewestMatches of its many.
  static constexpr int kTrees = 2, kLeaves = 16;

  void compare(DescriptorIndex& index, std::uint32_t image, const Keypoints& keypoints,
               bool mirrored, std::vector<RotatedPair>& pairs) const {
    if (keypoints.points.size() < kFewestMatches) return;
    const cvflann::SearchParams effort(kLeaves);
    cvflann::KNNUniqueResultSet<float> nearest(kNeighbours);
    std::map<std::uint32_t, std::vector<Match>> by_image;
    for (std::size_t k = 0; k < keypoints.points.size(); ++k) {
      nearest.clear();
      index.findNeighbors(nearest, &keypoints.descriptors[k * Keypoints::kNumbers], effort);
      std::array<int, kNeighbours> rows{};
      std::array<float, kNeighbours> distances{};
      nearest.sortAndCopy(rows.data(), distances.data(), kNeighbours);
      for (const int row : rows) {
        const auto [other, point] = places_[static_cast<std::size_t>(row)];
        if (other != image)
          by_image[other].push_back({keypoints.points[k], images_[other].points[point]});
      }
    }
    const std::size_t blocks =
        blocks_with(keypoints.points, [](const Keypoint& point) { return point.at; });
    for (const auto& [other, matches] : by_image) {
      if (matches.size() < kFewestMatches) continue;
      const std::vector<Match> agreed = largest_agreement(matches);
      if (agreed.size() < kFewestMatches) continue;
      const std::size_t common =
          blocks_with(agreed, [](const Match& match) { return match.own.at; });
      const int share = static_cast<int>(1000 * common / blocks);
      const RotatedPair pair{std::min(image, other),          std::max(image, other),   mirrored,
                             static_cast<int>(agreed.size()), static_cast<int>(blocks), share};
      const auto [factor, move] = fit(agreed);
      if (accepts_({image, other, mirrored, factor, move}, pair)) pairs.push_back(pair);
    }
  }

  const Borrowed<Keypoints>& images_;
  const OverlayTest& accepts_;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> places_;  // image and keypoint of each row
  std::vector<std::uint8_t> all_;                                // the descriptors, one in each row
};

}  // namespace

std::vector<RotatedPair> find_rotated_views(const Borrowed<Keypoints>& images) {
  if (images.size() == 0) return {};
  Progress progress("rotate", images.size(), "images");
  const auto shares_most = [](const Overlay&, const RotatedPair& pair) {
    return pair.blocks >= kFewestBlocks && pair.share >= kLeastShare;
  };
  return find_overlays(images, shares_most, progress);
}

std::vector<RotatedPair> find_overlays(const Borrowed<Keypoints>& images,
                                       const OverlayTest& accepts, Progress& progress,
                                       const std::function<bool(std::uint32_t)>& is_sought) {
  return RotationSearch(images, accepts).run(progress, is_sought);
}

}  // namespace frag
