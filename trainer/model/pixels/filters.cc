// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/filters.h"

#include <array>
#include <cmath>
#include <functional>
#include <opencv2/imgproc.hpp>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/mat.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/model/pixels/filter_scales.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

// In cells of an octave, and in pixels: beyond these, no kernel reaches.
constexpr std::int64_t kOctaveMargin = 38;

constexpr std::size_t kOfOctave = 5, kOfTexture = 2 * kTextureSigmas.size();

cv::Mat blurred(const cv::Mat& plane, double sigma) {
  const int size = 2 * radius_of_filter(sigma) + 1;
  cv::Mat result;
  cv::GaussianBlur(plane, result, {size, size}, sigma);
  return result;
}

cv::Mat derivative(const cv::Mat& plane, int along_x, int along_y, double sigma) {
  const int order = along_x + along_y;
  cv::Mat result;
  cv::Sobel(plane, result, CV_32F, along_x, along_y, 3, order == 1 ? sigma / 8 : sigma * sigma / 4);
  return result;
}

cv::Mat length_of(const cv::Mat& x, const cv::Mat& y) {
  cv::Mat length;
  cv::magnitude(x, y, length);
  return length;
}

// Of the symmetric matrices ((xx, xy), (xy, yy)), the larger first.
std::array<cv::Mat, 2> eigenvalues(const cv::Mat& xx, const cv::Mat& xy, const cv::Mat& yy) {
  const cv::Mat mean = (xx + yy) / 2, radius = length_of((xx - yy) / 2, xy);
  return {mean + radius, mean - radius};
}

class Filtering {
 public:
  Filtering(const Box& box, const Box& read, std::span<float> responses, std::span<float> levels)
      : box_(box), read_(read), responses_(responses), levels_(levels) {}

  // Calls add(octave, before, after) for the plane before and after each blur.
  template <class Add>
  void for_each_octave(cv::Mat plane, const Add& add) {
    for (std::size_t octave = 0; octave < kOctaveSteps.size(); ++octave) {
      step_ = kOctaveSteps[octave];
      if (step_ > 1) cv::resize(plane, plane, plane.size() / 2, 0, 0, cv::INTER_AREA);
      const cv::Mat after = blurred(plane, blur_of_octave(octave));
      add(octave, plane, after);
      plane = after;
    }
  }

  void add_shapes(std::size_t octave, const cv::Mat& before, const cv::Mat& after) {
    const double sigma = sigma_in_cells(octave);
    const cv::Mat near = around(after, 0);
    add_plane(near / kResponsesPerDeviation, levels_);
    add_response(around(before, 0) - near);
    const cv::Mat x = derivative(near, 1, 0, sigma), y = derivative(near, 0, 1, sigma);
    const cv::Mat xx = derivative(near, 2, 0, sigma), xy = derivative(near, 1, 1, sigma),
                  yy = derivative(near, 0, 2, sigma);
    const cv::Mat slope = length_of(x, y);
    add_response(slope);
    for (const cv::Mat& curvature : eigenvalues(xx, xy, yy)) add_response(curvature);
    // The curvature along the slope tells on which side of an edge a pixel is.
    add_response((x.mul(x).mul(xx) + 2 * x.mul(y).mul(xy) + y.mul(y).mul(yy)) /
                 (slope.mul(slope) + kFlatSlope));
    if (octave < kOctavesOfTexture) add_textures(around(after, kOctaveMargin), sigma);
  }

  void add_colour(std::size_t octave, const cv::Mat& before, const cv::Mat& after) {
    const cv::Mat near = around(after, 0);
    add_plane(near / kResponsesPerDeviation, levels_);
    if (octave >= kOctavesOfColour) return;
    const double sigma = sigma_in_cells(octave);
    add_response(around(before, 0) - near);
    add_response(length_of(derivative(near, 1, 0, sigma), derivative(near, 0, 1, sigma)));
  }

 private:
  // The cells of this octave that the box needs. Filters of such a part read those beyond it.
  cv::Mat around(const cv::Mat& octave, std::int64_t margin) const {
    const Box cells = widened(cells_around(box_, step_), margin);
    return octave(cv::Rect(static_cast<int>(cells.x - read_.x / step_),
                           static_cast<int>(cells.y - read_.y / step_),
                           static_cast<int>(cells.width), static_cast<int>(cells.height)));
  }

  // The roots of the structure tensor's eigenvalues: how rough it is across and along the grain.
  void add_textures(const cv::Mat& wide, double sigma) {
    const cv::Mat x = derivative(wide, 1, 0, sigma), y = derivative(wide, 0, 1, sigma);
    constexpr int kMargin = kOctaveMargin;
    const cv::Rect inner(kMargin, kMargin, wide.cols - 2 * kMargin, wide.rows - 2 * kMargin);
    const cv::Mat xx = x.mul(x), xy = x.mul(y), yy = y.mul(y);
    for (const double factor : kTextureSigmas) {
      const auto mean = [&](const cv::Mat& plane) { return blurred(plane(inner), factor * sigma); };
      for (const cv::Mat& energy : eigenvalues(mean(xx), mean(xy), mean(yy))) {
        cv::Mat root;
        cv::sqrt(cv::max(energy, 0.0), root);
        add_response(root);
      }
    }
  }

  void add_response(const cv::Mat& response) {
    cv::Mat size;
    cv::log(cv::abs(response) + 1, size);
    for (int y = 0; y < size.rows; ++y) {
      const auto* signs = response.ptr<float>(y);
      auto* row = size.ptr<float>(y);
      for (int x = 0; x < size.cols; ++x) row[x] = std::copysign(row[x], signs[x]);
    }
    add_plane(size, responses_);
  }

  void add_plane(const cv::Mat& cells, std::span<float>& planes) const {
    const auto pixels = static_cast<std::size_t>(box_.width * box_.height);
    enlarge_cells(cells.ptr<float>(), cells.step1(), step_, box_, planes.first(pixels));
    planes = planes.subspan(pixels);
  }

  const Box box_, read_;
  std::span<float> responses_, levels_;  // those that are left to fill
  std::int64_t step_ = 1;                // of the current octave
};

// Its edges are whole cells of every octave, wherever the box lies.
Box box_to_filter(const Box& box) {
  constexpr std::int64_t kCell = kOctaveSteps.back();
  const auto up = [](std::int64_t at) { return (at + kCell - 1) / kCell * kCell; };
  const std::int64_t x = box.x / kCell * kCell, y = box.y / kCell * kCell;
  return widened({x, y, up(box.x + box.width) - x, up(box.y + box.height) - y}, kFilterMargin);
}

Image with_channels(Image image, std::int64_t channels) {
  if (image.channels() == channels) return image;
  if (channels > 3 || image.channels() > 3) {
    throw Error(Errc::bad_input,
                "it has " + count_of(static_cast<std::uint64_t>(image.channels()), "channel") +
                    ", but the classifier takes " + std::to_string(channels));
  }
  return channels == 1 ? to_gray(image) : to_rgb(image);
}

}  // namespace

std::size_t FilterBank::features() const {
  return responses() + kBrightnesses * static_cast<std::size_t>(channels > 1 ? 1 + channels : 1);
}

std::size_t FilterBank::responses() const {
  return kOctaveSteps.size() * kOfOctave + kOctavesOfTexture * kOfTexture +
         (channels > 1 ? static_cast<std::size_t>(channels) * 2 * kOctavesOfColour : 0);
}

void FilterBank::apply(const PixelWindow& pixels, const Box& box, std::span<float> planes) const {
  const Box read = box_to_filter(box);
  const Image image = with_channels(mirrored_part(pixels, read), channels);
  cv::Mat levels;
  as_mat(image).convertTo(levels, CV_32F,
                          kResponsesPerDeviation / deviation / levels_per_unit(image.bits()));
  std::vector<cv::Mat> of_channels;
  cv::split(levels, of_channels);
  cv::Mat mean = of_channels.front() / static_cast<double>(channels);
  for (std::size_t c = 1; c < of_channels.size(); ++c)
    mean += of_channels[c] / static_cast<double>(channels);

  const std::size_t of_responses = responses() * static_cast<std::size_t>(box.width * box.height);
  Filtering filtering(box, read, planes.first(of_responses), planes.subspan(of_responses));
  filtering.for_each_octave(mean, std::bind_front(&Filtering::add_shapes, &filtering));
  if (channels == 1) return;
  for (const cv::Mat& channel : of_channels)
    filtering.for_each_octave(channel - mean, std::bind_front(&Filtering::add_colour, &filtering));
}

}  // namespace frag::trainer
