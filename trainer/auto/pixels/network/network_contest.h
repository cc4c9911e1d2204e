// SPDX-License-Identifier: Apache-2.0
//
// Tests a network of pixels on held-out images, and compares it with the classifier from before it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "trainer/auto/pixels/network/mapped_windows.h"
#include "trainer/auto/pixels/pixel_test.h"

namespace frag::trainer {

// There is at least one fold. The test has no verdict yet.
PixelTest test_networks(std::vector<HeldOutFold> folds, const LabelledImages& images);

class NetworkContest {
 public:
  // Of an image that both trials have, they have mapped the same pixels. The classifier
  // stays if its mean IoU is higher by `lead`.
  NetworkContest(const Trial& of_network, const Trial& of_classifier, double lead);

  // If the classifier has mapped only a sample, few pixels may be common, and chance would decide.
  // Then all maps of each model count as much as the common ones.
  void add_unpaired(Trial of_network, Trial of_classifier);
  bool has_unpaired() const { return unpaired_.has_value(); }

  struct MeanIous {
    double network = 0, classifier = 0;
  };
  // Absent if no image is left without that group.
  std::optional<MeanIous> ious(std::optional<std::uint32_t> without = {}) const;
  bool classifier_stays(std::optional<std::uint32_t> without = {}) const;

  // Gives each group of the network's trial the maps of the model that the other groups favour, so
  // that no choice has seen it. Returns the images that get those of the classifier.
  std::vector<std::string> make_fair(Trial& trial) const;

 private:
  struct PairedMaps {
    std::uint32_t group;
    PixelCounts of_network, of_classifier;
  };

  std::map<std::string, PairedMaps> pairs_;          // by image
  std::optional<std::pair<Trial, Trial>> unpaired_;  // of the network, and of the classifier
  std::size_t classes_;
  double lead_;
};

}  // namespace frag::trainer
