// SPDX-License-Identifier: Apache-2.0
#include "server/mirror/served_dataset.h"

#include <unordered_map>

#include "libfrag/base/error.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/http/message.h"
#include "libfrag/image/render.h"

namespace frag {
namespace {

constexpr std::size_t kMostDrawn = 4;

}  // namespace

ServedDataset::ServedDataset(std::shared_ptr<const DatasetFolder> folder, std::string name,
                             SourceCache& cache, std::uint32_t number, const ServedDataset* like)
    : owned_(std::move(folder)),
      folder_(*owned_),
      name_(std::move(name)),
      history_(history_of(folder_.dataset_json())),
      cache_(cache),
      sampler_(folder_.catalog()),
      texts_(folder_.catalog()),
      masks_(folder_, cache.limit()),
      description_(describe_anew()) {
  if (catalog().has_masks()) texts_with_masks_.emplace(catalog(), true);
  const SourceTable& sources = catalog().sources();
  for (std::uint32_t i = 0; i < sources.size(); ++i) keys_.push_back(SourceCache::key(number, i));
  if (like == nullptr) return;
  const auto identity = [](const Source& row) {
    return row.pixels + " " + std::to_string(row.width) + " " + std::to_string(row.height) + " " +
           std::to_string(row.channels) + " " + std::to_string(row.bits);
  };
  std::unordered_map<std::string, std::uint64_t> known;
  for (std::size_t i = 0; i < like->keys_.size(); ++i)
    known.emplace(identity(like->catalog().sources()[i]), like->keys_[i]);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (const auto same = known.find(identity(sources[i])); same != known.end())
      keys_[i] = same->second;
  }
}

const MemberTexts& ServedDataset::texts(bool masks) const {
  if (masks) catalog().require_masks();
  return masks ? texts_with_masks_.value() : texts_;
}

std::shared_ptr<const DecodedSource> ServedDataset::pixels(std::uint32_t source) const {
  const auto read = [this, source] { return load(source); };
  if (catalog().sources().pixel_bytes(source) <= std::uint64_t{SourcePixels::kWholeBytes})
    return cache_.get(keys_[source], read);
  return regions_.get(source, read);
}

std::shared_ptr<const DecodedSource> ServedDataset::load(std::uint32_t source) const {
  require_agreeing(source);
  try {
    return read_source(folder_, source);
  } catch (const Error& error) {
    if (error.code() == Errc::bad_input) disagree(source, error.what());
    require_agreeing(source);
    throw;
  }
}

void ServedDataset::render(const FragmentAddress& address, Image& out) const {
  const auto source = pixels(address.source);
  const Angle& angle = catalog().angles()[address.tile.angle];
  const TileFrame frame = catalog().tiling(address.source).frame(address.tile);
  if (!source->whole) {
    out = FragmentRenderer::render(*source, {angle, frame});
    return;
  }
  const Image& whole = *source->whole;
  const bool fits = out.width() == frame.width && out.height() == frame.height &&
                    out.channels() == whole.channels() && out.bits() == whole.bits();
  if (!fits) out = Image(frame.width, frame.height, whole.channels(), whole.bits());
  render_tile(whole, angle, frame, out);
}

Image ServedDataset::render_mask(FragmentId id, const std::optional<TileView>& view,
                                 bool depths) const {
  try {
    return masks_.render(id, view, depths);
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    disagree(catalog().source_of(id), error.what());
    require_agreeing(catalog().source_of(id));
    throw;
  }
}

void ServedDataset::check(std::uint32_t source) const noexcept {
  try {
    const auto read = pixels(source);  // whole sources are compared when they are decoded
    if (read->by_region) folder_.verify_pixels(source);
  } catch (const std::exception& error) {
    disagree(source, error.what());
  }
}

void ServedDataset::disagree(std::uint32_t source, const std::string& why) const {
  const std::lock_guard lock(mutex_);
  disagreeing_.try_emplace(source, why);
}

std::map<std::uint32_t, std::string> ServedDataset::disagreeing() const {
  const std::lock_guard lock(mutex_);
  return disagreeing_;
}

void ServedDataset::require_agreeing(std::uint32_t source) const {
  const std::lock_guard lock(mutex_);
  const auto found = disagreeing_.find(source);
  if (found == disagreeing_.end()) return;
  throw http::HttpError(503, "source " + std::to_string(source) +
                                 " cannot be served here, use another mirror: " + found->second);
}

std::optional<SampleList> ServedDataset::find_drawn(const SampleSpec& spec) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [known, list] : drawn_)
    if (known == spec) return list;
  return std::nullopt;
}

SampleList ServedDataset::draw(const SampleSpec& spec, RenderGate& gate,
                               const std::string& address) const {
  if (spec.holdout == 0) return sampler_.draw(spec);
  if (auto list = find_drawn(spec)) return *std::move(list);
  const RenderGate::Slot slot = gate.start(address);
  if (auto list = find_drawn(spec)) return *std::move(list);  // drawn while this request waited
  SampleList list = sampler_.draw(spec);
  const std::lock_guard lock(mutex_);
  drawn_.emplace_back(spec, list);
  if (drawn_.size() > kMostDrawn) drawn_.pop_front();
  return list;
}

Json ServedDataset::describe_anew() const {
  const SourceTable& sources = catalog().sources();
  const std::vector<std::string>& names = catalog().classes();
  struct Side {
    std::uint64_t sources = 0;
    std::vector<std::uint64_t> of_class;
  };
  std::map<std::string_view, Side> sides;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    Side& side = sides[sources.split(i)];
    side.of_class.resize(names.size());
    ++side.sources;
    const auto kept = sources.kept(i);
    const std::uint32_t all = sources.class_number(i);
    if (kept.empty() && all < names.size()) side.of_class[all] += sources.fragments(i);
    for (const KeptClass& one : kept) side.of_class[one.class_number] += one.count;
  }
  Json splits = Json::object();
  for (const std::string& split : catalog().splits()) {
    const Side& side = sides[split];
    Json classes = Json::object();
    for (std::size_t i = 0; i < side.of_class.size(); ++i)
      if (side.of_class[i] > 0) classes[names[i]] = side.of_class[i];
    splits[split] = {
        {"sources", side.sources}, {"fragments", sampler_.fragments(split)}, {"classes", classes}};
  }
  return {{"name", name_},
          {"id", catalog().id()},
          {"parent", catalog().parent().empty() ? Json(nullptr) : Json(catalog().parent())},
          {"sources", sources.size()},
          {"fragments", catalog().fragments()},
          {"classes", catalog().classes()},
          {"mask_classes", catalog().has_masks() ? Json(catalog().mask_classes()) : Json(nullptr)},
          {"splits", splits},
          {"recipe", to_json(catalog().recipe())}};
}

}  // namespace frag
