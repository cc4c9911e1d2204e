// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/provenance/model_record.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/weights/weights_reader.h"

namespace frag {
namespace {

constexpr std::size_t kSourceDigits = 12;

Json card_of_model(const std::filesystem::path& model) {
  const std::filesystem::path file =
      std::filesystem::is_directory(model) ? model / "weights.safetensors" : model;
  Json card;
  try {
    card = rounds::WeightsReader(file).layout().card;
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
  }
  if (card.is_object()) return card;
  throw Error(Errc::bad_input, file.string() +
                                   " has no model card; give the folder or the .safetensors file "
                                   "that fragtrain wrote, not an export");
}

}  // namespace

SeenSources seen_by_digests(const std::string& dataset, const std::string& preparation,
                            const std::vector<std::string>& digests, bool is_complete) {
  std::vector<std::uint64_t> keys(digests.size());
  std::ranges::transform(digests, keys.begin(), pixel_key);
  return {.trainings = {{.dataset = dataset,
                         .preparation = preparation,
                         .unrecorded = is_complete ? Unrecorded::none : Unrecorded::any,
                         .trained = KeySet(std::move(keys))}}};
}

SeenSources seen_by_model(const std::filesystem::path& model) {
  const Json card = card_of_model(model);
  const std::string what = model.string();
  if (card.contains("seen")) return seen_sources_from_json(card["seen"], what + ": key \"seen\"");
  const Json sources = json_get_or(card, "sources", Json::object(), what);
  const auto joined = json_get_or<std::string>(sources, "digests", "", what);
  std::vector<std::string> digests;
  for (std::size_t at = 0; at + kSourceDigits <= joined.size(); at += kSourceDigits)
    digests.push_back(joined.substr(at, kSourceDigits));
  const Decoder decoder{json_get_or(card, "decoder", 1, what)};
  return seen_by_digests(
      json_get_or<std::string>(card, "dataset", "", what),
      card.contains("recipe")
          ? preparation_of(fragment_recipe_from_json(card["recipe"], what), decoder)
          : "",
      digests, !digests.empty() && json_get<std::size_t>(sources, "count", what) == digests.size());
}

}  // namespace frag
