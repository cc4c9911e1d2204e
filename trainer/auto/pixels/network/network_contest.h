// SPDX-License-Identifier: Apache-2.0
//
// Tests a U-Net on held-out images, and compares it with the pixel classifier of the first stage.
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

// Compares each fold's maps with the labels, without a verdict yet. `folds` must not be empty.
PixelTest test_networks(std::vector<HeldOutFold> folds, const LabelledImages& images);

class NetworkContest {
 public:
  // Pairs the images that both trials have; both models must have mapped the same pixels of each.
  // The classifier stays if its mean IoU exceeds the network's by more than `lead`.
  NetworkContest(const Trial& of_network, const Trial& of_classifier, double lead);

  // Adds all maps of each model, which then weigh as much as the paired ones. If the classifier has
  // mapped only a sample, few pixels may be common to both, and chance would decide.
  void add_unpaired(Trial of_network, Trial of_classifier);
  bool has_unpaired() const { return unpaired_.has_value(); }

  struct MeanIous {
    double network = 0, classifier = 0;
  };
  // The mean IoU of each model, leaving out the group `without`. Absent if no image is left.
  std::optional<MeanIous> ious(std::optional<std::uint32_t> without = {}) const;
  bool classifier_stays(std::optional<std::uint32_t> without = {}) const;

  // In the network's `trial`, gives each group the result of the model that the other groups
  // favour, so the choice cannot flatter it. Returns the images that get the classifier's result.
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
