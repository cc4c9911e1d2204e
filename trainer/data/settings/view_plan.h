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

// How views are resized (libfrag/image/bicubic.h). Bilinear cost DINOv2-S 0.08 on 32 px images.
inline constexpr const char* kViewResizing =
    "area means (cv2.INTER_AREA) along edges that shrink, then Pillow's BICUBIC along the others";

// One scale of a classifier: the size and number of the crops ("views") that it takes of an image.
struct ViewScale {
  std::int64_t tile = 0;   // edge in pixels of the image; 0: the whole image
  std::int64_t input = 0;  // edge in pixels that a view is resized to
  std::int64_t most = 1;   // the largest number of views per image
  // Width of the gated attention that weighs the views; 0: they count equally.
  std::int64_t attention = 0;
  bool turned = false;    // tile number k is rotated by k quarter turns
  bool logistic = false;  // its head was fitted by logistic regression
  // The model card of a network that was trained for this scale alone; null if the scale uses the
  // classifier's encoder. Only the last of several scales may have such a network.
  Json network = {};
  // Whether the tiles adjoin in the image's middle; if fewer than `most`, they repeat rotated.
  bool central = false;
  bool shown = false;  // heatmaps show this scale, although it has its own `network`

  bool operator==(const ViewScale&) const = default;
};

// An early exit: if the first scale alone is confident of an image, no other scale is computed.
struct Shortcut {
  double factor = 1;       // multiplies the first scale's logits to give the image's
  double probability = 1;  // the least probability of the top class for the early exit

  bool operator==(const Shortcut&) const = default;
};

struct ViewPlan {
  std::vector<ViewScale> scales;  // largest first; empty: the network classifies fragments
  // The range of the shorter edges of the training images, in pixels.
  std::int64_t least_edge = 0, most_edge = 0;
  // Whether a whole group of images gets one class. `group` is the recipe's grouping key, if known.
  bool per_group = false;
  std::string group = {};
  std::optional<Shortcut> shortcut = {};  // only without attention, groups and a network of its own
  bool of_tiles = false;  // the training images were small squares of one size; from 0.6.0 on
  // The balanced accuracy of the scale shown() alone, on held-out images; from 0.6.0 on.
  std::optional<double> shown_accuracy = {};

  bool empty() const { return scales.empty(); }
  // The number of scales that use the classifier's encoder, and not a network of their own.
  std::size_t encoded() const {
    return scales.size() - (empty() || scales.back().network.is_null() ? 0 : 1);
  }
  // The number of encoder scales that are computed for every image: 1 with a shortcut, else all.
  std::size_t always_encoded() const { return shortcut ? 1 : encoded(); }
  // The index of the heatmaps' scale: the marked one, one with attention, or the encoder's last.
  std::size_t shown() const;
  bool operator==(const ViewPlan&) const = default;
};

Json to_json(const ViewScale& scale);
Json to_json(const ViewPlan& plan);
// Parses and checks a plan. Throws Errc::bad_input, which begins with `what` and names the key.
ViewPlan view_plan_from_json(const Json& json, const std::string& what);

// Describes a scale for the user, as in "the whole image" or "6 rotated fragments of 128 px".
std::string describe(const ViewScale& scale);

}  // namespace frag::trainer
