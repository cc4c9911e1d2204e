// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/texture.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <opencv2/core.hpp>

#include "libfrag/base/error.h"
#include "libfrag/base/formats/csv_text.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kParts = 5;  // each is left out once
constexpr double kExceeding = 0.01;
// Added to each variance, in shares of it, so that features that nearly depend on each other do not
// dominate; and absolute, for constant features.
constexpr double kRelativeRidge = 1e-3;
constexpr double kRidge = 1e-6;

// The features of one channel. Each octave is the difference between pixels and the mean of their
// 2 x 2 block, whose means are the pixels of the next one (Haar's wavelets).
void add_features(std::vector<double>& features, std::vector<double> pixels, std::size_t edge) {
  double sum = 0;
  for (const double pixel : pixels) sum += pixel;
  features.push_back(sum / static_cast<double>(pixels.size()));
  for (; edge >= 2; edge /= 2) {
    double energy = 0;
    const std::size_t half = edge / 2;
    for (std::size_t y = 0; y < half; ++y) {
      for (std::size_t x = 0; x < half; ++x) {
        const double* upper = &pixels[2 * y * edge + 2 * x];
        const double block[] = {upper[0], upper[1], upper[edge], upper[edge + 1]};
        const double mean = (block[0] + block[1] + block[2] + block[3]) / 4;
        for (const double pixel : block) energy += (pixel - mean) * (pixel - mean);
        pixels[y * half + x] = mean;  // before all pixels that are still needed
      }
    }
    features.push_back(std::log1p(energy / static_cast<double>(4 * half * half)));
  }
}

// In the unit of ModelCard.
std::vector<double> channel_of(const FragmentSet& set, std::size_t i, std::int64_t channel) {
  const InputShape& shape = set.shape();
  const auto step = static_cast<std::size_t>(shape.channels);
  const std::uint8_t* bytes = set.pixels(i);
  std::vector<double> pixels(static_cast<std::size_t>(shape.edge * shape.edge));
  for (std::size_t p = 0; p < pixels.size(); ++p) {
    const std::size_t at = p * step + static_cast<std::size_t>(channel);
    pixels[p] = shape.bits == 16 ? reinterpret_cast<const std::uint16_t*>(bytes)[at] /
                                       levels_per_unit(shape.bits)
                                 : bytes[at];
  }
  return pixels;
}

// [size, n]; a view.
cv::Mat rows_of(std::vector<double>& features, std::size_t size) {
  return cv::Mat(features, false).reshape(1, static_cast<int>(size));
}

struct Normal {
  cv::Mat mean, precision;

  explicit Normal(const cv::Mat& rows) {
    cv::Mat covariance;
    cv::calcCovarMatrix(rows, covariance, mean, cv::COVAR_NORMAL | cv::COVAR_ROWS | cv::COVAR_SCALE,
                        CV_64F);
    covariance.diag() *= 1 + kRelativeRidge;
    covariance.diag() += kRidge;
    cv::invert(covariance, precision, cv::DECOMP_CHOLESKY);
  }
  double distance(const cv::Mat& row) const { return cv::Mahalanobis(row, mean, precision); }
};

// Sources take turns, so each part has some of every class.
std::vector<std::size_t> parts_of(const std::vector<std::uint32_t>& sources) {
  std::map<std::uint32_t, std::size_t> parts;
  for (const std::uint32_t source : sources) parts[source] = 0;
  std::size_t next = 0;
  for (auto& [source, part] : parts) part = next++ % kParts;
  std::vector<std::size_t> of_rows;
  for (const std::uint32_t source : sources) of_rows.push_back(parts[source]);
  return of_rows;
}

// The distance that few of the rows exceed if the sources of their part are left out.
double limit_of(const cv::Mat& rows, const std::vector<std::size_t>& parts) {
  std::vector<double> distances;
  for (std::size_t part = 0; part < kParts; ++part) {
    cv::Mat kept, left_out;
    for (int row = 0; row < rows.rows; ++row)
      (parts[static_cast<std::size_t>(row)] == part ? left_out : kept).push_back(rows.row(row));
    const Normal normal(kept);
    for (int row = 0; row < left_out.rows; ++row)
      distances.push_back(normal.distance(left_out.row(row)));
  }
  const auto exceeding = static_cast<std::ptrdiff_t>(kExceeding * static_cast<double>(rows.rows));
  const auto limit = distances.end() - 1 - exceeding;
  std::nth_element(distances.begin(), limit, distances.end());
  return *limit;
}

// Few digits, because every result of a job carries the card as text.
std::vector<double> rounded(const cv::Mat& numbers) {
  std::vector<double> short_numbers;
  for (auto number = numbers.begin<double>(); number != numbers.end<double>(); ++number)
    short_numbers.push_back(std::stod(shortest_text(static_cast<float>(*number))));
  return short_numbers;
}

}  // namespace

std::vector<double> texture_features(const FragmentSet& set) {
  std::vector<double> features;
  const auto edge = static_cast<std::size_t>(set.shape().edge);
  for (std::size_t i = 0; i < set.size(); ++i) {
    for (std::int64_t c = 0; c < set.shape().channels; ++c)
      add_features(features, channel_of(set, i, c), edge);
  }
  return features;
}

std::optional<TextureDistribution> texture_distribution(const FragmentSet& set) {
  const std::vector<std::size_t> parts = parts_of(set.sources());
  if (std::find(parts.begin(), parts.end(), kParts - 1) == parts.end()) return std::nullopt;
  std::vector<double> features = texture_features(set);
  const cv::Mat rows = rows_of(features, set.size());
  const Normal normal(rows);
  return TextureDistribution{.mean = rounded(normal.mean),
                             .precision = rounded(normal.precision),
                             .limit = limit_of(rows, parts)};
}

std::vector<double> unfamiliarity(const TextureDistribution& distribution, const FragmentSet& set) {
  std::vector<double> features = texture_features(set);
  const std::size_t width = distribution.mean.size();
  if (features.size() != set.size() * width)
    throw Error(Errc::bad_input, "the model card describes textures of another input size");
  const cv::Mat rows = rows_of(features, set.size());
  const cv::Mat mean = cv::Mat(distribution.mean, true).reshape(1, 1);
  const cv::Mat precision =
      cv::Mat(distribution.precision, true).reshape(1, static_cast<int>(width));
  std::vector<double> distances;
  for (int row = 0; row < rows.rows; ++row)
    distances.push_back(cv::Mahalanobis(rows.row(row), mean, precision) / distribution.limit);
  return distances;
}

}  // namespace frag::trainer
