// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/grid_data.h"

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/dataset/withdrawn.h"
#include "libfrag/fetch/places.h"

namespace frag::trainer {

GridData::GridData(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
                   const CopiedFragments& fragments, const std::filesystem::path& folder,
                   const CopyOptions& options)
    : original_(dataset) {
  make_copy(dataset, sources, fragments, folder, options);
}

GridData::GridData(const std::vector<std::string>& places, const SourceStore& store,
                   const std::vector<std::string>& splits, const CopyOptions& options)
    : original_(store) {
  if (std::ranges::all_of(places, is_mirror)) {
    mirrors_ = places;
    return;
  }
  const auto* dataset = dynamic_cast<const DatasetFolder*>(&store);
  if (dataset == nullptr) {
    throw Error(Errc::usage,
                "a grid takes a dataset or mirrors, but no tars; leave out <invitation>, or give "
                "the dataset that they were packed from"_spelled);
  }
  std::vector<CopiedSource> sources;
  for (std::uint32_t i = 0; i < store.catalog().sources().size(); ++i) {
    if (splits.empty() || std::ranges::contains(splits, store.catalog().sources().split(i)))
      sources.push_back({i});
  }
  make_copy(*dataset, sources, std::nullopt, {}, options);
}

GridData::GridData(std::unique_ptr<const DatasetFolder> copy,
                   std::vector<std::filesystem::path> originals, Marks marks,
                   std::function<void()> check)
    : original_(*copy),
      paths_(std::move(originals)),
      marks_(std::move(marks)),
      check_(std::move(check)),
      copy_(std::move(copy)) {}

void GridData::make_copy(const DatasetFolder& dataset, const std::vector<CopiedSource>& sources,
                         const CopiedFragments& fragments, std::filesystem::path folder,
                         const CopyOptions& options) {
  paths_ = {dataset.path()};
  const bool lasts = !folder.empty();
  if (lasts) announce({folder});
  if (!lasts) folder = private_.emplace().path() / kFolderOfCopy;
  write_anonymous_copy(dataset, sources, fragments, folder, options);
  copy_ = std::make_unique<DatasetFolder>(folder);
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    sources_[sources[i].source] = i;
    original_sources_.push_back(sources[i].source);
    marks_.insert(withdrawal_mark(original().sources()[sources[i].source].file.sha256));
  }
}

void GridData::announce(const KnownCopy& place) const {
  if (check_) check_();
  for (const std::filesystem::path& path : paths_) {
    Marks withdrawn = recorded_withdrawals(path, catalog().id());
    if (is_dataset_folder(path))
      withdrawn.merge(history_of(read_file(path / kDatasetFile)).withdrawn);
    if (holds_withdrawn(catalog(), withdrawn) ||
        std::ranges::any_of(marks_,
                            [&](const std::string& one) { return withdrawn.contains(one); })) {
      throw Error(Errc::refused, "images were withdrawn from " + path.string() +
                                     " while this command ran; start it again");
    }
    try {
      remember_copy(path, place);
    } catch (const Error& error) {
      if (error.code() == Errc::interrupted) throw;
      tell_status("frag withdraw will not find " + describe(place) + ": " + error.what());
    }
  }
}

std::uint32_t GridData::source(std::uint32_t original) const {
  return copy_ ? sources_.at(original) : original;
}

FragmentId GridData::fragment(FragmentId original) const {
  const std::uint32_t own = original_.catalog().source_of(original);
  return original - original_.catalog().sources().first_fragment(own) +
         catalog().sources().first_fragment(source(own));
}

std::uint32_t GridData::original_source(std::uint32_t source) const {
  return copy_ ? original_sources_.at(source) : source;
}

FragmentId GridData::original_fragment(FragmentId id) const {
  const std::uint32_t source = catalog().source_of(id);
  return id - catalog().sources().first_fragment(source) +
         original().sources().first_fragment(original_source(source));
}

}  // namespace frag::trainer
