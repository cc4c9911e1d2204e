// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/resize.h"

#include <opencv2/imgproc.hpp>

#include <vector>

#include "libfrag/image/convert.h"
#include "libfrag/image/mat.h"

namespace frag {

Image resize_area(const Image& image, std::int64_t width, std::int64_t height) {
  if (width == image.width() && height == image.height()) return image.clone();
  if (image.channels() > 4) {  // OpenCV's limit
    std::vector<Image> channels;
    for (int channel = 0; channel < image.channels(); ++channel)
      channels.push_back(resize_area(channel_of(image, channel), width, height));
    return join_channels(channels);
  }
  const bool shrinks = width <= image.width() && height <= image.height();
  Image out(width, height, image.channels(), image.bits());
  cv::Mat target = as_mat(out);
  cv::resize(as_mat(image), target, target.size(), 0, 0,
             shrinks ? cv::INTER_AREA : cv::INTER_LINEAR);
  return out;
}

}  // namespace frag
