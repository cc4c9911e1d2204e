// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/rotation_search.h"

#include <catch2/catch.hpp>
#include <opencv2/imgproc.hpp>

#include "libfrag/base/file.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/similarity/overlap_search.h"
#include "tests/libfrag/similarity/copies.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

// The middle of the image after a turn, without its corners.
Image turned_by(const Image& image, double degrees, double scale, bool mirrored) {
  const auto width = static_cast<int>(image.width()), height = static_cast<int>(image.height());
  const cv::Mat pixels(height, width, CV_8U, const_cast<std::uint8_t*>(image.row(0)),
                       static_cast<std::size_t>(image.stride()));
  const int edge = std::min(width, height) * 7 / 10;
  cv::Mat turn = cv::getRotationMatrix2D(
      {static_cast<float>(width) / 2, static_cast<float>(height) / 2}, degrees, scale);
  turn.at<double>(0, 2) += (edge - width) / 2.0;
  turn.at<double>(1, 2) += (edge - height) / 2.0;
  Image out(edge, edge, 1);
  cv::Mat target(edge, edge, CV_8U, out.row(0), static_cast<std::size_t>(out.stride()));
  cv::warpAffine(pixels, target, turn, target.size());
  if (mirrored) cv::flip(target, target, 1);
  return out;
}

struct Found {
  std::size_t copies = 0, others = 0;
};

// Adds a turned copy of each image, a third of them mirrored, and counts the pairs.
Found search_copies(const std::vector<Image>& images) {
  std::vector<Keypoints> keypoints;
  for (const Image& image : images) keypoints.push_back(keypoints_of(image));
  for (std::size_t i = 0; i < images.size(); ++i) {
    const double degrees = 17.0 + 31.0 * static_cast<double>(i);
    keypoints.push_back(
        keypoints_of(turned_by(images[i], degrees, i % 2 == 0 ? 1 : 1.15, i % 3 == 0)));
  }
  Found found;
  for (const RotatedPair& pair : find_rotated_views(keypoints)) {
    const bool is_copy = pair.second == pair.first + images.size();
    ++(is_copy && pair.mirrored == (pair.first % 3 == 0) ? found.copies : found.others);
  }
  return found;
}

using ImagePairs = std::vector<std::pair<std::uint32_t, std::uint32_t>>;

ImagePairs overlaps_among(const std::vector<Image>& images, std::size_t at_once) {
  std::vector<View> views;
  std::vector<Keypoints> keypoints;
  std::vector<Appearance> appearances;
  for (const Image& image : images) {
    views.push_back(view_of(area_means(image)));
    keypoints.push_back(keypoints_of(image));
    appearances.push_back(appearance_of(image));
  }
  rank_appearances(appearances);
  std::vector<SearchedImage> searched;
  for (std::size_t i = 0; i < images.size(); ++i)
    searched.push_back({views[i], keypoints[i], appearances[i]});
  return find_overlaps(searched, at_once);
}

}  // namespace

TEST_CASE("most copies that are turned by any angle are found, different images are not paired") {
  const test::TempDir dir;
  const Found found = search_copies(test::read_images(test::copy_real_images(dir.path())));
  CHECK(found.copies >= 7);  // of 12
  CHECK(found.others == 0);
}

TEST_CASE("turned copies are also told from other images of the same kind") {
  REQUIRE_TEST_DATA(data);
  const Found smears = search_copies(test::read_images(data / "blood-smears", 2));
  CHECK(smears.copies >= 17);  // of 24
  CHECK(smears.others == 0);
  const Found textures = search_copies(test::read_images(data / "kth-tips-gray", 81));
  CHECK(textures.copies >= 7);  // of 10
  CHECK(textures.others == 0);
}

TEST_CASE("small objects on plain ground are not paired at any rotation") {
  REQUIRE_TEST_DATA(data);
  CHECK(search_copies(test::read_images(data / "plant-seeds")).others == 0);
}

TEST_CASE("images without keypoints are in no pair") {
  const std::vector<Keypoints> even{keypoints_of(Image(64, 64, 1)), keypoints_of(Image(1, 1, 1))};
  CHECK(find_rotated_views(even).empty());
  CHECK(find_rotated_views({}).empty());
}

TEST_CASE(
    "overlapping and rotated crops are paired, also in parts, and neighbouring ones are not") {
  std::vector<Image> images;
  for (const char* name : {"ihc.png", "gravel.png"}) {
    const Image whole = to_gray(decode_image(read_file(test::real_image(name))));
    images.push_back(test::crop(whole, {0, 0, 240, 160}));
    images.push_back(test::crop(whole, {120, 20, 240, 160}));
    images.push_back(test::crop(whole, {0, 180, 256, 256}));
    images.push_back(turned_by(images.back(), 37, 1, images.size() > 4));
  }
  CHECK(overlaps_among(images, GENERATE(4U, 100U)) == ImagePairs{{0, 1}, {2, 3}, {4, 5}, {6, 7}});
}

TEST_CASE("a burned-in text pairs no images, wherever it stands") {
  const Image whole = to_gray(decode_image(read_file(test::real_image("ihc.png"))));
  std::vector<Image> images;
  for (int i = 0; i < 4; ++i) {
    Image& image = images.emplace_back(test::crop(whole, {i % 2 * 256L, i / 2 * 256L, 256, 256}));
    const cv::Mat pixels(256, 256, CV_8U, image.row(0), static_cast<std::size_t>(image.stride()));
    cv::Mat bar = pixels({i / 2 * 30, 200, 220, 50});
    cv::putText(bar.setTo(0), "25 um 4.8 kV", {5, 35}, cv::FONT_HERSHEY_SIMPLEX, 0.9, 255, 2);
  }
  CHECK(overlaps_among(images, 100).empty());
}
