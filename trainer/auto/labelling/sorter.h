// SPDX-License-Identifier: Apache-2.0
//
// Helps a person to label whole images: it maps and clusters them, offers the next ones, and
// proposes the rest (docs/scientists/workbench.md).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/labels/label_history.h"
#include "trainer/auto/labelling/unlabelled.h"
#include "trainer/evaluation/metrics/shares.h"
#include "trainer/model/heads/feature_space.h"

namespace frag::trainer {

// The images of a Sorter, with what does not depend on their labels. Vectors are by image.
struct ImageLayout {
  std::vector<std::string> names;  // ascending
  std::vector<std::string> digests;
  std::vector<float> map;  // the similarity map, [images, 2] within [0, 1]
  Clusters clusters;
};

struct Sorting {
  std::vector<std::string> classes;      // those that can be proposed
  std::vector<const PastLabel*> labels;  // per image; null: it has none
  // Each image's index into `classes`. Absent if labelled, in the sample, or with only one class.
  std::vector<std::optional<std::uint32_t>> proposed;
  std::vector<float> margins;  // per image: the proposal's lead over the next class, up to about 1
  ItemRows next;               // unlabelled images outside the sample, the most useful first
  std::size_t varied = 0;      // how many at the start of `next` stand for unlabelled clusters
  ItemRows sample;             // the unlabelled images of the random test sample, in order
  std::size_t tested = 0;      // the images of the sample that have a class
  std::size_t untested = 0;    // the images of the sample that a person has left out
  std::optional<Estimate> right;       // the accuracy of the proposals on the tested images
  std::vector<std::string> strangers;  // paths in the history that are no image here
};

class Sorter {
 public:
  // Computes the features that are not cached, in about `seconds` on two cores, and clusters the
  // images. Errors as Unlabelled, and Errc::unavailable without an encoder.
  Sorter(const LabellingRequest& request, double seconds);

  const ImageLayout& layout() const { return layout_; }
  const PreparedData& data() const { return images_.data; }
  const std::vector<std::string>& notes() const { return images_.notes; }

  // Proposes classes and ranks the images to label next. Proposals never learn from the test
  // sample. The result points into `history`.
  Sorting sort(const LabelHistory& history) const;

 private:
  FeatureSpace lay_out(const LabellingRequest& request, double seconds);
  void propose(const ItemRows& learned, const ItemRows& tested, Sorting& sorting) const;

  const std::uint64_t seed_;
  Unlabelled images_;
  ImageLayout layout_;
  const FeatureSpace space_;
};

}  // namespace frag::trainer
