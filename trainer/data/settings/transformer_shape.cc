// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/transformer_shape.h"

#include <algorithm>
#include <span>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag::trainer {
namespace {

template <class Choice>
Choice choice_named(const std::string& name, std::span<const char* const> names, Errc code,
                    const std::string& what) {
  const auto found = std::ranges::find(names, name);
  if (found != names.end()) return static_cast<Choice>(found - names.begin());
  throw Error(code, what + " is \"" + printable(name) + "\"; use one of " +
                        join(std::vector<std::string>(names.begin(), names.end()), ", "));
}

}  // namespace

Json to_json(const TransformerShape& shape) {
  return {{"patch", shape.patch},
          {"width", shape.width},
          {"depth", shape.depth},
          {"heads", shape.heads},
          {"hidden", shape.hidden},
          {"swiglu", shape.swiglu},
          {"layer_scale", shape.layer_scale},
          {"registers", shape.registers},
          {"epsilon", shape.epsilon},
          {"pooling", kPoolingNames[static_cast<int>(shape.pooling)]},
          {"positions", kPositionResizingNames[static_cast<int>(shape.resizing)]}};
}

TransformerShape transformer_shape_from_json(const Json& json, const std::string& what) {
  const auto key_of = [&](const std::string& key) { return what + ": \"" + key + "\""; };
  const auto count = [&](const char* key, std::int64_t least, std::int64_t most) {
    const auto value = json_get<std::int64_t>(json, key, what);
    if (value >= least && value <= most) return value;
    throw Error(Errc::bad_input, key_of(key) + " is " + std::to_string(value) + ", but must be " +
                                     std::to_string(least) + " to " + std::to_string(most));
  };
  const TransformerShape shape{
      .patch = count("patch", 1, 64),
      .width = count("width", 1, 4096),
      .depth = count("depth", 1, 64),
      .heads = count("heads", 1, 64),
      .hidden = count("hidden", 1, 16384),
      .swiglu = json_get<bool>(json, "swiglu", what),
      .layer_scale = json_get<bool>(json, "layer_scale", what),
      .registers = count("registers", 0, 64),
      .epsilon = json_get<double>(json, "epsilon", what),
      .pooling = choice_named<TokenPooling>(json_get<std::string>(json, "pooling", what),
                                            kPoolingNames, Errc::bad_input, key_of("pooling")),
      .resizing = choice_named<PositionResizing>(json_get<std::string>(json, "positions", what),
                                                 kPositionResizingNames, Errc::bad_input,
                                                 key_of("positions"))};
  if (shape.width % shape.heads != 0)
    throw Error(Errc::bad_input, key_of("heads") + " must divide " + std::to_string(shape.width));
  if (shape.epsilon <= 0 || shape.epsilon >= 1)
    throw Error(Errc::bad_input, key_of("epsilon") + " must be between 0 and 1");
  return shape;
}

TokenPooling parse_pooling(const std::string& name) {
  return choice_named<TokenPooling>(name, kPoolingNames, Errc::usage, "the pooling");
}

}  // namespace frag::trainer
