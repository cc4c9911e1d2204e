// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/usual_encoder.h"

#include <utility>

#include "libfrag/dataset/fragment_shape.h"
#include "trainer/auto/prepare/choices.h"

namespace frag::trainer {
namespace {

constexpr const char* kUsualEncoder = "facebook/dinov2-small";
constexpr const char* kUsualCommit = "ed25f3a31f01632728cabb09d1542f84ab7b0056";
constexpr const char* kUsualDigest = "9cd59fdc76de6b014a6b7c7cdf7e45fa";  // as in Pretrained

bool is_trouble_with_hub(const Error& error) {
  return error.code() == Errc::unavailable || error.code() == Errc::not_found ||
         error.code() == Errc::refused;
}

}  // namespace

Pretrained read_usual_encoder(EncoderRequest& request) {
  request.from = std::string(kUsualEncoder) + "@" + kUsualCommit;
  Pretrained pretrained = read_encoder(request);
  if (pretrained.digest == kUsualDigest) return pretrained;
  throw Error(Errc::bad_input, std::string("the weights of ") + kUsualEncoder +
                                   " in the hub's cache have another digest than expected; remove "
                                   "them there, or name an encoder with --from");
}

EncoderCosts usual_encoder_costs() {
  constexpr std::int64_t kPatch = 14, kWidth = 384, kBlocks = 12, kDepths = 4;
  const auto operations = [](std::int64_t edge) {
    const std::int64_t tokens = edge * edge / (kPatch * kPatch) + 1;
    return kWidth * (3 * edge * edge + kBlocks * tokens * (12 * kWidth + 2 * tokens));
  };
  return {.input = 224,
          .input_near = [](std::int64_t wanted) { return wanted / kPatch * kPatch; },
          .operations = operations,
          .feature_count = kDepths * 3 * kWidth,
          .has_depths = true};
}

EncoderCosts costs_of(const ModelCard& card) {
  return {.input = card.input,
          .input_near = [&card](std::int64_t wanted) { return input_near(card, wanted); },
          .operations = [&card](std::int64_t edge) { return operations_of(card, edge); },
          .has_depths = !card.depths.empty()};
}

EncoderCosts costs_of(const Network& network) {
  EncoderCosts costs = costs_of(network.card());
  costs.feature_count = network.feature_count();
  return costs;
}

FeatureHome home_under_layers(const Encoder& encoder, const Network& network) {
  FeatureHome home = encoder.home(network);
  std::swap(home.facts, home.twin);
  return home;
}

std::unique_ptr<Encoder> open_encoder(EncoderRequest request, std::optional<Pretrained> named,
                                      const Catalog& catalog, std::string& problem) {
  if (named) {
    auto encoder = std::make_unique<Encoder>(request, std::move(*named), catalog);
    tell_choice({"encoder", request.from, "as --from says"});
    return encoder;
  }
  if (natural_channels(catalog) > 3) {
    tell_choice({"encoder", "none", "DINOv2-S takes at most three channels"});
    problem =
        "without an encoder, a classifier needs many more images; to use one, name up to "
        "three channels, as in --channels 0,1,4";
    return nullptr;
  }
  std::unique_ptr<Encoder> encoder;
  try {
    Pretrained usual = read_usual_encoder(request);
    encoder = std::make_unique<Encoder>(request, std::move(usual), catalog);
  } catch (const Error& error) {
    if (!is_trouble_with_hub(error)) throw;
    tell_choice({"encoder", "none", "the Hugging Face hub does not deliver DINOv2-S"});
    problem = std::string(
                  "without an encoder, a classifier needs many more images. To bring it, "
                  "download config.json, preprocessor_config.json and model.safetensors "
                  "from https://huggingface.co/") +
              kUsualEncoder +
              " into a folder, and add --from FOLDER --force. The cause: " + error.what();
    return nullptr;
  }
  tell_choice({"encoder", "DINOv2-S", "it suits most kinds of images; --from names another"});
  return encoder;
}

}  // namespace frag::trainer
