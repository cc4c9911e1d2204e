// SPDX-License-Identifier: Apache-2.0
#include "trainer/transfer/probing/features.h"

#include <cstdio>
#include <optional>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/fetching/file_cache.h"

namespace frag::trainer {
namespace {

using rounds::TensorInfo;

constexpr char kExtension[] = ".safetensors";
constexpr std::uint64_t kCacheBytes = std::uint64_t{2} << 30;

std::filesystem::path cache_folder() {
  return usual_cache_folder().parent_path() / "features";
}

std::string written(const LabelledFeatures& set) {
  const auto count = static_cast<std::int64_t>(set.labels.size());
  rounds::ModelWeights file;
  file.layout.tensors = {{.name = "labels",
                          .dtype = rounds::DType::i64,
                          .kind = rounds::TensorKind::counter,
                          .shape = {count}},
                         {.name = "features", .shape = {count, set.width}}};
  file.numbers = {{.floats = {}, .integers = {set.labels.begin(), set.labels.end()}},
                  {.floats = set.values, .integers = {}}};
  return rounds::write_weights(file);
}

LabelledFeatures read(const std::filesystem::path& path) {
  const std::string what = path.string();
  const rounds::ModelWeights file = rounds::read_weights(rounds::parse_weights(read_file(path)));
  const TensorInfo* features = file.layout.find("features");
  const TensorInfo* labels = file.layout.find("labels");
  if (features == nullptr || labels == nullptr || features->shape.size() != 2 ||
      labels->shape != std::vector{features->shape[0]})
    throw Error(Errc::bad_input, what + " holds no features");
  const auto& numbers = file.of(*labels).integers;
  return {.values = file.of(*features).floats,
          .labels = {numbers.begin(), numbers.end()},
          .width = features->shape[1]};
}

// The cache only saves time, so its faults do not end a probe.
std::optional<LabelledFeatures> find_cached(const std::string& key) {
  try {
    const auto path = FileCache(cache_folder(), kCacheBytes).find(key, kExtension);
    return path ? std::optional(read(*path)) : std::nullopt;
  } catch (const Error&) {
    return std::nullopt;
  }
}

void keep_in_cache(const std::string& key, const LabelledFeatures& features) {
  try {
    FileCache cache(cache_folder(), kCacheBytes);
    const std::filesystem::path file = cache.place_for(key);
    write_file_atomic(file, written(features));
    cache.keep(file, key, kExtension);
  } catch (const Error& error) {
    std::fprintf(stderr, "fragtrain: note: features are not cached: %s\n", error.what());
  }
}

}  // namespace

LabelledFeatures features_of(Network& network, const FragmentSet& set) {
  return {
      .values = network.features(set), .labels = set.labels(), .width = network.feature_count()};
}

LabelledFeatures cached_features_of(Network& network, const std::string& weights,
                                    const FragmentSet& set) {
  const ModelCard& card = network.card();
  const std::string_view pixels(reinterpret_cast<const char*>(set.pixels(0)),
                                set.size() * set.stride());
  const Json identity{weights,        card.model,
                      card.input,     card.channels,
                      card.bits,      card.mean,
                      card.deviation, xxh3_128_hex(pixels),
                      set.labels(),   card.norm_epsilon.value_or(0)};
  const std::string key = sha256_hex(identity.dump());
  if (std::optional<LabelledFeatures> cached = find_cached(key)) return std::move(*cached);
  LabelledFeatures features = features_of(network, set);
  keep_in_cache(key, features);
  return features;
}

}  // namespace frag::trainer
