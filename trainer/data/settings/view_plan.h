// SPDX-License-Identifier: Apache-2.0
//
// The key "views" of a model card: the network classifies an image from several views of it
// (docs/reference/auto.md). Values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"

namespace frag::trainer {

// As in libfrag/image/bicubic.h. With bilinear views, DINOv2-S lost 0.08 on images of 32 px.
inline constexpr const char* kViewResizing =
    "area means (cv2.INTER_AREA) along edges that shrink, then Pillow's BICUBIC along the others";

// The views of one size.
struct ViewScale {
  std::int64_t tile = 0;   // edge in pixels of the image; 0: the whole image
  std::int64_t input = 0;  // edge in pixels that a view is resized to
  std::int64_t most = 1;   // views per image
  // Width of the gated attention that weighs the views; 0: they count equally.
  std::int64_t attention = 0;
  bool turned = false;    // tile number k is rotated by k quarter turns
  bool logistic = false;  // its head was fitted by logistic regression
  // The card of a network that was trained for this scale alone; null: the classifier's encoder
  // sees it. Only the last of several scales may have one.
  Json network = {};
  // Its tiles lie side by side in the middle of the image, and are seen again in further turns.
  bool central = false;
  bool shown = false;  // by maps, though it has a network

  bool operator==(const ViewScale&) const = default;
};

// If the first scale alone is sure of an image, its answer is final and no other scale is computed.
struct Shortcut {
  double factor = 1;       // makes its logits those of the image
  double probability = 1;  // that a class needs, by those logits

  bool operator==(const Shortcut&) const = default;
};

struct ViewPlan {
  std::vector<ViewScale> scales;  // largest first; empty: the network classifies fragments
  // The least and the largest shorter edge of the training images, in pixels.
  std::int64_t least_edge = 0, most_edge = 0;
  // The class belongs to all images of a group together. `group` is the recipe's key, if known.
  bool per_group = false;
  std::string group = {};
  std::optional<Shortcut> shortcut = {};  // only without attention, groups and a network of its own
  bool of_tiles = false;  // the training images were small squares of one size; from 0.6.0 on
  // The balanced accuracy of the scale shown() alone, on held-out images; from 0.6.0 on.
  std::optional<double> shown_accuracy = {};

  bool empty() const { return scales.empty(); }
  // The number of scales that the encoder sees.
  std::size_t encoded() const {
    return scales.size() - (empty() || scales.back().network.is_null() ? 0 : 1);
  }
  // The number of those that it sees of every image.
  std::size_t always_encoded() const { return shortcut ? 1 : encoded(); }
  // The scale that maps show: one that says so, the one with attention, or else the encoder's last.
  std::size_t shown() const;
  bool operator==(const ViewPlan&) const = default;
};

Json to_json(const ViewScale& scale);
Json to_json(const ViewPlan& plan);
// Throws Errc::bad_input that begins with `what` and names the key.
ViewPlan view_plan_from_json(const Json& json, const std::string& what);

// "the whole image", "6 rotated fragments of 128 px".
std::string describe(const ViewScale& scale);

}  // namespace frag::trainer
