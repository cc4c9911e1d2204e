// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/embedding/embed.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <numeric>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"
#include "trainer/data/training_files.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kEmbeddedAtOnce = 64;
constexpr std::uint64_t kFragmentsForLevels = 64;

FragmentSet render(Access& access, std::vector<FragmentId> ids, InputShape shape) {
  FragmentSet set(shape);
  if (ids.empty()) return set;
  const SampleList list(std::move(ids));
  access.read({.spec = {}, .instead = &list, .cancelled = stop_requested},
              [&](const Fragment& fragment) {
                set.add(fragment.pixels, fragment.class_number, fragment.source, fragment.id);
              });
  return set;
}

}  // namespace

ModelCard card_for(const Encoder& encoder, Access& access) {
  const Catalog& catalog = access.catalog();
  std::vector<FragmentId> ids;
  Selection all(catalog, {});
  for (std::uint64_t i = 0; const auto id = all.next(); ++i) {
    if (i * kFragmentsForLevels % all.size() < kFragmentsForLevels) ids.push_back(*id);
  }
  if (ids.empty()) throw Error(Errc::bad_input, "the dataset contains no fragments");
  const FragmentSet sample = render(access, std::move(ids), encoder.shape());
  ModelCard card = make_card(encoder.model(), catalog, sample);
  record_files(card, access, sample);
  card.classes.resize(std::max<std::size_t>(2, card.classes.size()));  // the head is not used
  return card;
}

Embedded embed(const EncoderRequest& request, const SelectionRequest& selected, Access& access,
               const EmbedElsewhere& elsewhere) {
  Selection selection(access.catalog(), selected);
  std::optional<Encoder> encoder(std::in_place, request, access.catalog());
  Network network = encoder->network(card_for(*encoder, access));
  FeatureHome home = encoder->home(network);
  home.required = true;
  encoder.reset();  // frees a copy of the weights
  FeatureKeeper keeper(network, home);
  FragmentPlaces place_of(access.catalog());
  if (elsewhere) {
    std::vector<FragmentId> missing;
    for (Selection all = selection; const auto id = all.next();) {
      if (!keeper.has(place_of(*id))) missing.push_back(*id);
    }
    elsewhere(network, keeper, missing);
  }
  FeatureStore known(keeper.folder());
  Progress progress("embed", selection.size(), "fragments");
  const auto render_missing = [&] {
    std::vector<FragmentId> ids;
    for (std::optional<FragmentId> id; ids.size() < kEmbeddedAtOnce && (id = selection.next());) {
      throw_if_stopped();
      known.find(place_of(*id)).empty() ? ids.push_back(*id) : progress.add(1);
    }
    return render(access, std::move(ids), network.input());
  };
  for (FragmentSet set = render_missing(); !set.empty();) {
    auto next = std::async(std::launch::async, render_missing);
    keeper.of_fragments(set, access.catalog());
    progress.add(set.size());
    set = next.get();
  }
  keeper.finish();
  return {keeper.folder(), selection.size(), keeper.computed()};
}

}  // namespace frag::trainer
