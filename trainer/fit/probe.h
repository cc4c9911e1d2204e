// SPDX-License-Identifier: Apache-2.0
//
// A linear probe: a pretrained network whose last layer alone is fitted to a dataset. Takes about a
// minute, and with a dozen images per class it is often the best that can be learned.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/fetch/access.h"
#include "trainer/encoders/embedding/encoder.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

struct ProbeRequest {
  EncoderRequest encoder;
  std::string split = "train";
  std::optional<std::uint64_t> count =
      {};  // fragments; default: as many as there are, at most 3000
  std::uint64_t seed = 1;
};

// The mean cross entropy, and the share of right classes.
struct HeadScore {
  double loss = 0, accuracy = 0;
};

struct Probe {
  Network network;
  std::size_t fragments = 0;                 // that it was fitted to
  double decay = 0;                          // of the weights
  std::optional<HeadScore> validation = {};  // on split "val", which chose the decay
};

// Throws Errc::usage, and errors of read_pretrained, network_from and read_fragments.
Probe probe(const ProbeRequest& request, Access& access);

// A network that begins with learned weights, to train all of its layers. If the last one is new,
// it is fitted to `sample` first: a random one would spoil what the others know (Kumar et al.,
// "Fine-tuning can distort pretrained features", 2022). Errors as network_from.
Network begin_with(const Pretrained& pretrained, ModelCard card, std::uint64_t seed,
                   const FragmentSet& sample);

}  // namespace frag::trainer
