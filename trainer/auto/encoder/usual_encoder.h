// SPDX-License-Identifier: Apache-2.0
//
// Finds and opens the default encoders of `fragtrain auto`: DINOv2-S, and ResNet-18 for U-Nets.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "trainer/auto/plan/budget.h"
#include "trainer/encoders/embedding/encoder.h"

namespace frag::trainer {

// Reads DINOv2-S from the hub, and sets `request.from` to it. Throws as read_encoder() does.
Pretrained read_usual_encoder(EncoderRequest& request);

// Reads ResNet-18, from which a U-Net starts, and sets `from` to it. Absent if the hub does not
// deliver it; `problem` then says what to do. Other errors are those of read_pretrained().
std::optional<Pretrained> read_encoder_of_maps(std::string& from, std::string& problem);

// Reads ResNet-18 if `for_maps`, else DINOv2-S, and sets `from` to it. If the hub does not deliver
// it, the error tells how a job can use a local copy or random weights.
Pretrained require_usual_weights(bool for_maps, std::string& from);

// Downloads DINOv2-S for "images", ResNet-18 for "maps", or the hub's model OWNER/NAME into the
// hub's cache, and returns its folder. Errors as fetch_from_hub(); Errc::usage for other words.
std::filesystem::path download_encoder(const std::string& name);

// The costs of DINOv2-S with its default depths, known without reading its weights.
EncoderCosts default_encoder_costs();

// An encoder's costs. The argument must outlive them, and only a Network gives `feature_count`.
EncoderCosts costs_of(const ModelCard& card);
EncoderCosts costs_of(const Network& network);

// Where to cache the features: under the network's layers, where `eval` of a classifier looks too.
FeatureHome home_under_layers(const Encoder& encoder, const Network& network);

// Opens an encoder with the weights `named`, or else DINOv2-S. Null if DINOv2-S cannot be had or
// the images have over three channels; `problem` then says what to do. Errors as Encoder.
std::unique_ptr<Encoder> open_encoder(EncoderRequest request, std::optional<Pretrained> named,
                                      const Catalog& catalog, std::string& problem);

// Warns of each encoder option in `given` that has no effect, because the model has no encoder.
void warn_of_encoder_options(const EncoderRequest& given);

}  // namespace frag::trainer
