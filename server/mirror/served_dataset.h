// SPDX-License-Identifier: Apache-2.0
//
// One dataset as served by a mirror: its table, its sampler, and its pixels from the shared cache.
//
// Thread-safe. It is one version; served_versions.h follows the folder.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/renderer.h"
#include "libfrag/dataset/sampling/sampler.h"
#include "libfrag/dataset/source_cache.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/export/member_texts.h"
#include "server/mirror/render_gate.h"

namespace frag {

class ServedDataset {
 public:
  // `cache` must outlive it; `number` identifies the dataset within the cache. If `like` is another
  // version of it, the two share the cached pixels of equal sources.
  ServedDataset(std::shared_ptr<const DatasetFolder> folder, std::string name, SourceCache& cache,
                std::uint32_t number, const ServedDataset* like);

  const std::string& name() const { return name_; }
  const History& history() const { return history_; }
  const DatasetFolder& folder() const { return folder_; }
  const Catalog& catalog() const { return folder_.catalog(); }
  // Whether a text is its id or name.
  bool is_called(const std::string& text) const { return text == catalog().id() || text == name_; }
  // Marks it as holding withdrawn images, which ends its running streams.
  void withdraw() const { withdrawn_ = true; }
  bool is_withdrawn() const { return withdrawn_; }
  // Errors as Catalog::require_masks() if `masks` is set.
  const MemberTexts& texts(bool masks = false) const;

  // HttpError 503, naming the source, if this host does not decode it to the table's pixels.
  std::shared_ptr<const DecodedSource> pixels(std::uint32_t source) const;
  // Renders into `out`, and reallocates it if needed. Errors as pixels() and Catalog::locate().
  void render(const FragmentAddress& address, Image& out) const;
  // HttpError 503 if this host's copy of the mask is damaged; errors as MaskRenderer::render().
  Image render_mask(FragmentId id, const std::optional<TileView>& view = {},
                    bool depths = false) const;
  // Decodes a source and compares its digest; a mismatch is recorded for disagreeing().
  void check(std::uint32_t source) const noexcept;

  // The sources known not to decode to the table's pixels here, with reasons.
  std::map<std::uint32_t, std::string> disagreeing() const;
  // HttpError 503, naming the source, if it is one of them.
  void require_agreeing(std::uint32_t source) const;

  // The sample. With a holdout, drawing looks at every fragment, which takes seconds for millions:
  // it needs a render slot, and the newest samples are kept, because clients fetch a sample in many
  // requests. HttpError 503 if the gate's queue is full; errors as Sampler::draw().
  SampleList draw(const SampleSpec& spec, RenderGate& gate, const std::string& address) const;

  // JSON with name, id, parent, counts, classes, splits with counts per class, and recipe.
  const Json& describe() const { return description_; }

 private:
  Json describe_anew() const;
  std::optional<SampleList> find_drawn(const SampleSpec& spec) const;
  std::shared_ptr<const DecodedSource> load(std::uint32_t source) const;
  void disagree(std::uint32_t source, const std::string& why) const;

  const std::shared_ptr<const DatasetFolder> owned_;
  const DatasetFolder& folder_;
  const std::string name_;
  const History history_;
  SourceCache& cache_;
  std::vector<std::uint64_t> keys_;  // in the cache, by source
  // Sources that are read by region hold their files open, so they must end with this version.
  mutable SourceCache regions_{0};
  const Sampler sampler_;
  const MemberTexts texts_;
  std::optional<MemberTexts> texts_with_masks_;
  mutable MaskRenderer masks_;
  const Json description_;
  mutable std::atomic<bool> withdrawn_{false};

  mutable std::mutex mutex_;  // guards all below
  mutable std::map<std::uint32_t, std::string> disagreeing_;
  mutable std::deque<std::pair<SampleSpec, SampleList>> drawn_;  // the newest with a holdout
};

}  // namespace frag
