// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/embedding/embed.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <numeric>
#include <utility>

#include "libfrag/base/progress.h"
#include "libfrag/base/stop.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kEmbeddedAtOnce = 64;
constexpr std::uint64_t kFragmentsForLevels = 64;
constexpr std::chrono::seconds kBetweenWrites{2};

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

// Computes, and writes often enough that a kill loses little.
class Keeper {
 public:
  Keeper(Network& network, FeatureStore& store) : network_(network), store_(store) {}

  // The fragments must have ascending ids.
  void add(const FragmentSet& set) {
    std::vector<float> rows;
    try {
      rows = network_.features(set);
    } catch (const Error&) {
      store_.flush();
      throw;
    }
    const std::size_t width = rows.size() / set.size();
    for (std::size_t i = 0; i < set.size(); ++i)
      store_.add(set.ids()[i], std::span(rows).subspan(i * width, width));
    if (const auto now = std::chrono::steady_clock::now(); now - written_ >= kBetweenWrites) {
      store_.flush();
      written_ = now;
    }
  }

 private:
  Network& network_;
  FeatureStore& store_;
  std::chrono::steady_clock::time_point written_{};
};

}  // namespace

ModelCard card_for(const Encoder& encoder, Access& access) {
  const Catalog& catalog = access.catalog();
  std::vector<FragmentId> ids;
  Selection all(catalog, {});
  for (std::uint64_t i = 0; const auto id = all.next(); ++i) {
    if (i * kFragmentsForLevels % all.size() < kFragmentsForLevels) ids.push_back(*id);
  }
  if (ids.empty()) throw Error(Errc::bad_input, "the dataset contains no fragments");
  ModelCard card =
      make_card(encoder.model(), catalog, render(access, std::move(ids), encoder.shape()));
  card.classes.resize(std::max<std::size_t>(2, card.classes.size()));  // the head is not used
  return card;
}

Embedded embed(const EncoderRequest& request, const SelectionRequest& selected, Access& access) {
  Selection selection(access.catalog(), selected);
  std::optional<Encoder> encoder(std::in_place, request, access.catalog());
  Network network = encoder->network(card_for(*encoder, access), 0);
  Embedded result{.folder = encoder->folder(network), .fragments = selection.size()};
  encoder.reset();  // frees a copy of the weights

  FeatureStore known(result.folder, access.catalog());
  FeatureStore store(result.folder, access.catalog(), FeatureStore::Damage::unsaid);
  Progress progress("embed", selection.size(), "fragments");
  const auto render_missing = [&] {
    std::vector<FragmentId> ids;
    for (std::optional<FragmentId> id; ids.size() < kEmbeddedAtOnce && (id = selection.next());) {
      throw_if_stopped();
      known.find(*id).empty() ? ids.push_back(*id) : progress.add(1);
    }
    return render(access, std::move(ids), network.input());
  };
  Keeper keeper(network, store);
  for (FragmentSet set = render_missing(); !set.empty();) {
    auto next = std::async(std::launch::async, render_missing);
    keeper.add(set);
    result.computed += set.size();
    progress.add(set.size());
    try {
      set = next.get();
    } catch (const Error&) {
      store.flush();
      throw;
    }
  }
  store.flush();
  return result;
}

std::vector<float> kept_features(Network& network, const FragmentSet& set, FeatureStore& store) {
  std::vector<std::uint32_t> missing(set.size());
  std::iota(missing.begin(), missing.end(), 0);
  std::ranges::sort(missing, {}, [&](std::uint32_t i) { return set.ids()[i]; });
  std::erase_if(missing, [&](std::uint32_t i) { return !store.find(set.ids()[i]).empty(); });
  Progress progress("features", missing.size(), "fragments");
  Keeper keeper(network, store);
  for (std::span<const std::uint32_t> rest = missing; !rest.empty();) {
    const auto some = rest.first(std::min(kEmbeddedAtOnce, rest.size()));
    keeper.add(set.subset(some));
    progress.add(some.size());
    rest = rest.subspan(some.size());
  }
  store.flush();
  return store.read(set.ids());
}

}  // namespace frag::trainer
