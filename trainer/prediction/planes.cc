// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/planes.h"

#include <algorithm>
#include <numeric>
#include <opencv2/imgproc.hpp>

#include "libfrag/image/mat.h"
#include "libfrag/image/part.h"

namespace frag::trainer {

Box extent_of(const DecodedSource& pixels) {
  if (pixels.whole) return {0, 0, pixels.whole->width(), pixels.whole->height()};
  return {0, 0, pixels.by_region->width(), pixels.by_region->height()};
}

Box cells_under(const Box& box, std::int64_t step) {
  const std::int64_t x = box.x / step, y = box.y / step;
  return {x, y, (box.x + box.width - 1) / step + 1 - x, (box.y + box.height - 1) / step + 1 - y};
}

Box pixels_of_cells(const Box& cells, std::int64_t step) {
  return {cells.x * step, cells.y * step, cells.width * step, cells.height * step};
}

PixelWindow::PixelWindow(const DecodedSource& all)
    : pixels_(all.whole ? &*all.whole : nullptr),
      by_region_(all.by_region ? &*all.by_region : nullptr),
      known_(extent_of(all)),
      image_(known_) {}

Image PixelWindow::read(const Box& box) const {
  return pixels_ != nullptr ? part_of(*pixels_, box_within(box, known_)) : by_region_->region(box);
}

Image mirrored_part(const PixelWindow& pixels, const Box& box) {
  const Box& all = pixels.image();
  // What is mirrored into the box may lie outside of it.
  const std::int64_t beyond = std::max<std::int64_t>(
      {0, -box.x, -box.y, box.x + box.width - all.width, box.y + box.height - all.height});
  const Box read = common_part(widened(box, beyond), pixels.known()),
            inside = common_part(box, all);
  Image part = pixels.read(read);
  if (beyond == 0) return part;
  const auto before = [](std::int64_t from, std::int64_t to) {
    return static_cast<int>(std::max<std::int64_t>(0, to - from));
  };
  const int left = before(box.x, 0), top = before(box.y, 0);
  cv::Mat padded;
  cv::copyMakeBorder(as_mat(part), padded, top, before(all.height, box.y + box.height), left,
                     before(all.width, box.x + box.width), cv::BORDER_REFLECT);
  Image result(box.width, box.height, part.channels(), part.bits());
  const cv::Mat to = as_mat(result);
  padded(cv::Rect(before(read.x, inside.x), before(read.y, inside.y), to.cols, to.rows)).copyTo(to);
  return result;
}

Box cells_around(const Box& box, std::int64_t step) {
  const std::int64_t x = box.x / step - 1, y = box.y / step - 1;
  return {x, y, (box.x + box.width - 1) / step + 2 - x, (box.y + box.height - 1) / step + 2 - y};
}

void enlarge_cells(const float* cells, std::size_t stride, std::int64_t step, const Box& box,
                   std::span<float> plane) {
  const Box around = cells_around(box, step);
  const cv::Mat small(static_cast<int>(around.height), static_cast<int>(around.width), CV_32F,
                      const_cast<float*>(cells), stride * sizeof(float));  // NOLINT: only read
  cv::Mat large = small;
  if (step > 1) cv::resize(small, large, small.size() * static_cast<int>(step));
  const cv::Mat to(static_cast<int>(box.height), static_cast<int>(box.width), CV_32F, plane.data());
  large(cv::Rect(static_cast<int>(box.x - around.x * step),
                 static_cast<int>(box.y - around.y * step), to.cols, to.rows))
      .copyTo(to);
}

std::vector<double> sums_of_planes(std::span<const float> planes, const Box& known,
                                   const Box& box) {
  const auto count = static_cast<std::size_t>(known.width * known.height);
  std::vector<double> sums(planes.size() / count);
  for (std::size_t i = 0; i < sums.size(); ++i) {
    for (std::int64_t y = box.y - known.y; y < box.y - known.y + box.height; ++y) {
      const float* row = &planes[i * count] + y * known.width + (box.x - known.x);
      sums[i] += std::reduce(row, row + box.width, 0.0, [](double a, double b) { return a + b; });
    }
  }
  return sums;
}

Image most_probable_classes(std::span<const float> planes, const Box& box) {
  Image classes(box.width, box.height, 1);
  const auto width = static_cast<std::size_t>(box.width),
             pixels = width * static_cast<std::size_t>(box.height);
  std::vector<float> best(width);
  for (std::int64_t y = 0; y < box.height; ++y) {
    std::uint8_t* called = classes.row(y);
    std::fill_n(called, width, 0);
    const std::span<const float> rest = planes.subspan(static_cast<std::size_t>(y) * width);
    std::copy_n(rest.begin(), width, best.begin());
    for (std::size_t c = 1; c * pixels < planes.size(); ++c) {
      const float* own = &rest[c * pixels];
      for (std::size_t x = 0; x < width; ++x) {
        called[x] = own[x] > best[x] ? static_cast<std::uint8_t>(c) : called[x];
        best[x] = std::max(best[x], own[x]);
      }
    }
  }
  return classes;
}

}  // namespace frag::trainer
