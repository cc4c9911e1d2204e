// SPDX-License-Identifier: Apache-2.0
#include <pybind11/stl.h>

#include <algorithm>
#include <span>

#include "libfrag/api/dataset_impl.h"
#include "libfrag/dataset/features/feature_store.h"
#include "libfrag/export/upright_tiles.h"
#include "python/src/binding.h"

namespace frag::python {
namespace {

class KeptFeatures {
 public:
  KeptFeatures(const Dataset& dataset, const std::string& encoder, const std::string& folder)
      : dataset_(DatasetAccess::impl_of(dataset)),
        folder_(EncoderFolder::open(folder.empty() ? default_features_folder().string() : folder,
                                    encoder)) {}

  std::string description() const { return folder_.description().dump(); }

  std::vector<std::string> images() const {
    const SourceTable& sources = dataset_->catalog().sources();
    std::vector<std::string> names;
    names.reserve(sources.size());
    for (std::size_t i = 0; i < sources.size(); ++i) names.emplace_back(sources.name(i));
    return names;
  }

  // `split` may be empty.
  py::object ids(std::uint32_t source, const std::string& split) const {
    const Catalog& catalog = dataset_->catalog();
    if (!split.empty() && catalog.sources().split(source) != split)
      return array_of(std::vector<FragmentId>());
    FeatureStore store(folder_);
    FragmentPlaces place_of(catalog);
    std::vector<FragmentId> kept;
    const FragmentId first = catalog.sources().first_fragment(source);
    for (FragmentId id = first; id < first + catalog.sources().fragments(source); ++id) {
      if (catalog.class_of(id) && !store.find(place_of(id)).empty()) kept.push_back(id);
    }
    return array_of(kept);
  }

  py::object read(const py::object& ids) const {
    const std::vector<FragmentId> wanted = numbers_of(ids);
    Memory memory{.bytes = {},
                  .item = sizeof(float),
                  .format = "f",
                  .shape = {static_cast<py::ssize_t>(wanted.size()), folder_.width()}};
    {
      const py::gil_scoped_release release;
      const std::vector<float> rows = FeatureStore(folder_).read(dataset_->catalog(), wanted);
      memory.bytes = std::make_unique<std::uint8_t[]>(rows.size() * sizeof(float));
      std::ranges::copy(std::as_bytes(std::span(rows)),
                        reinterpret_cast<std::byte*>(memory.bytes.get()));
    }
    return array_of(std::move(memory));
  }

  py::tuple upright(std::uint32_t source) const {
    const UprightTiles tiles = upright_tiles(*dataset_->store, source);
    return py::make_tuple(array_of(tiles.ids), array_of(tiles.corners), tiles.edge,
                          tiles.downsample, tiles.micrometres_per_pixel);
  }

 private:
  std::shared_ptr<DatasetAccess::Impl> dataset_;
  EncoderFolder folder_;
};

}  // namespace

void add_features(py::module_& module) {
  py::class_<KeptFeatures>(module, "Features")
      .def(py::init<const Dataset&, const std::string&, const std::string&>())
      .def("description", &KeptFeatures::description)
      .def("images", &KeptFeatures::images)
      .def("ids", &KeptFeatures::ids)
      .def("read", &KeptFeatures::read)
      .def("upright", &KeptFeatures::upright);
}

}  // namespace frag::python
