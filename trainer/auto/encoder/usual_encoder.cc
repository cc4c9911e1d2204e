// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/encoder/usual_encoder.h"

#include <utility>

#include "libfrag/base/option_names.h"
#include "libfrag/dataset/fragment_shape.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/encoders/hub/hub.h"

namespace frag::trainer {
namespace {

struct PinnedEncoder {
  const char *name, *commit;
  const char* digest;  // as in Pretrained

  Pretrained checked(Pretrained pretrained) const {
    if (pretrained.digest == digest) return pretrained;
    throw Error(Errc::bad_input, std::string("the weights of ") + name +
                                     " in the hub's cache have another digest than expected; "
                                     "remove them there, or name an encoder with <from>"_spelled);
  }
  std::string place() const { return std::string(name) + "@" + commit; }
};

constexpr PinnedEncoder kDefaultEncoder{"facebook/dinov2-small",
                                        "ed25f3a31f01632728cabb09d1542f84ab7b0056",
                                        "9cd59fdc76de6b014a6b7c7cdf7e45fa"};
constexpr PinnedEncoder kEncoderOfMaps{"timm/resnet18.a1_in1k",
                                       "491b427b45c94c7fb0e78b5474cc919aff584bbf",
                                       "c88f7db97616cc1657366aba3bc62f0d"};

bool is_trouble_with_hub(const Error& error) {
  return error.code() == Errc::unavailable || error.code() == Errc::not_found ||
         error.code() == Errc::refused;
}

}  // namespace

Pretrained read_usual_encoder(EncoderRequest& request) {
  request.from = kDefaultEncoder.place();
  return kDefaultEncoder.checked(read_encoder(request));
}

std::optional<Pretrained> read_encoder_of_maps(std::string& from, std::string& problem) {
  try {
    from = kEncoderOfMaps.place();
    return kEncoderOfMaps.checked(read_pretrained(from));
  } catch (const Error& error) {
    if (!is_trouble_with_hub(error)) throw;
    problem = std::string(
                  "the Hugging Face hub does not deliver ResNet-18; download config.json and "
                  "model.safetensors from https://huggingface.co/") +
              kEncoderOfMaps.name + " into a folder, and add <from FOLDER>"_spelled;
    return std::nullopt;
  }
}

Pretrained require_usual_weights(bool for_maps, std::string& from) {
  const PinnedEncoder& usual = for_maps ? kEncoderOfMaps : kDefaultEncoder;
  try {
    from = usual.place();
    return usual.checked(read_pretrained(from));
  } catch (const Error& error) {
    if (!is_trouble_with_hub(error)) throw;
    const std::string unet = for_maps ? "model = \"unet\"" : "";
    throw Error(error.code(),
                std::string("the plan begins with the weights of ") + usual.name +
                    ", which the Hugging Face hub does not deliver. For a local copy, download "
                    "its .json files and model.safetensors from https://huggingface.co/" +
                    usual.name + " into a folder, and state from = \"FOLDER\"" +
                    (for_maps ? " and " + unet : "") +
                    ". For random weights, which need far more images, state " +
                    (for_maps ? unet + " alone" : "model = \"fast\"") +
                    ". With fit, these are <from> and <model>. The cause: "_spelled + error.what());
  }
}

std::filesystem::path download_encoder(const std::string& name) {
  if (name == "images") return fetch_from_hub(kDefaultEncoder.place());
  if (name == "maps") return fetch_from_hub(kEncoderOfMaps.place());
  if (is_hub_name(name)) return fetch_from_hub(name);
  throw Error(Errc::usage, "--download " + name + ": give images, maps or OWNER/NAME");
}

EncoderCosts default_encoder_costs() {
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

void warn_of_encoder_options(const EncoderRequest& given) {
  warn_of_unused({{"model", given.model.has_value()},
                  {"input", given.input.has_value()},
                  {"pooling", !given.pooling.empty()},
                  {"depths", !given.depths.empty()},
                  {"precision", given.precision != Precision::automatic},
                  {"features", !given.features.empty()}},
                 "this classifier has no encoder");
}

std::unique_ptr<Encoder> open_encoder(EncoderRequest request, std::optional<Pretrained> named,
                                      const Catalog& catalog, std::string& problem) {
  if (named) {
    auto encoder = std::make_unique<Encoder>(request, std::move(*named), catalog);
    tell_choice({"encoder", request.from, "as <from> says"_spelled});
    return encoder;
  }
  if (natural_channels(catalog) > 3) {
    tell_choice({"encoder", "none", "DINOv2-S takes at most three channels"});
    problem =
        "without an encoder, a classifier needs many more images; to use one, name up to three "
        "channels, as in <channels 0,1,4>"_spelled;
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
              kDefaultEncoder.name +
              " into a folder, and add <from FOLDER> <force>. The cause: "_spelled + error.what();
    return nullptr;
  }
  tell_choice(
      {"encoder", "DINOv2-S", "it suits most kinds of images; <from> names another"_spelled});
  return encoder;
}

}  // namespace frag::trainer
