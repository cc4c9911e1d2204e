// SPDX-License-Identifier: Apache-2.0
//
// Cuts, plans, checks and splits. Results are dictionaries with the fields of the classes in
// libfrag/operations.py.
#include <pybind11/stl.h>
#include <pybind11/stl/filesystem.h>

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "frag/check.h"
#include "frag/cut.h"
#include "frag/error.h"
#include "frag/plan.h"
#include "frag/split.h"
#include "python/src/binding.h"

namespace frag::python {
namespace {

using py::literals::operator""_a;
using Keys = std::vector<std::pair<std::string, std::string>>;
using Path = std::filesystem::path;

template <class Value>
Value choice_of(const std::string& name, const std::vector<std::pair<std::string, Value>>& all) {
  std::string known;
  for (const auto& [choice, value] : all) {
    if (choice == name) return value;
    known += (known.empty() ? "" : ", ") + choice;
  }
  throw Error(Errc::usage, "\"" + name + "\" is not one of " + known);
}

py::dict pairs_of(const std::vector<SkippedImage>& skipped) {
  py::dict reasons;
  for (const SkippedImage& image : skipped) reasons[py::str(image.name)] = image.reason;
  return reasons;
}

py::dict parts_of(const std::vector<PlannedPart>& parts) {
  py::dict counts;
  for (const PlannedPart& part : parts) counts[py::str(part.name)] = part.fragments;
  return counts;
}

py::dict cut_images(const Path& images, const Path& dataset, const Path& recipe, const Keys& keys,
                    const std::string& storage, const std::string& on_bad_image,
                    const std::string& on_existing, bool anonymous, const Path& groups,
                    bool survey) {
  const CutRequest request{
      .images = images,
      .dataset = dataset,
      .recipe = recipe,
      .keys = keys,
      .on_bad_image = choice_of<OnBadImage>(
          on_bad_image, {{"skip", OnBadImage::skip}, {"stop", OnBadImage::stop}}),
      .on_existing = choice_of<OnExisting>(
          on_existing, {{"add", OnExisting::add}, {"replace", OnExisting::replace}}),
      .storage = choice_of<Storage>(
          storage,
          {{"copy", Storage::copy}, {"strip", Storage::strip}, {"in_place", Storage::in_place}}),
      .anonymous = anonymous,
      .groups = groups,
      .survey = survey};
  const CutResult result = interruptible([&] { return cut(request); });
  return py::dict("id"_a = result.id, "added"_a = result.added, "sources"_a = result.sources,
                  "fragments"_a = result.fragments, "skipped"_a = pairs_of(result.skipped),
                  "notes"_a = result.notes, "specimens"_a = result.specimens);
}

py::dict plan_images(const Path& images, const Path& recipe, const Keys& keys, bool survey) {
  const CutPlan result = interruptible([&] {
    return plan(
        {.images = images, .dataset = {}, .recipe = recipe, .keys = keys, .survey = survey});
  });
  return py::dict("sources"_a = result.sources, "fragments"_a = result.fragments,
                  "dataset_bytes"_a = result.dataset_bytes,
                  "fragment_bytes"_a = result.fragment_bytes,
                  "classes"_a = parts_of(result.classes), "splits"_a = parts_of(result.splits),
                  "split_problem"_a = result.split_problem, "skipped"_a = pairs_of(result.skipped),
                  "notes"_a = result.notes);
}

py::dict check_dataset(const Path& dataset, bool rotations) {
  const AuditReport report =
      interruptible([&] { return check(dataset, {.rotations = rotations}); });
  py::list leaks, warnings;
  for (const Finding& leak : report.findings) {
    leaks.append(py::dict("kind"_a = name_of(leak.kind), "first"_a = leak.first,
                          "first_split"_a = leak.first_split, "second"_a = leak.second,
                          "second_split"_a = leak.second_split));
  }
  for (const AuditWarning& warning : report.warnings) {
    warnings.append(py::dict("kind"_a = name_of(warning.kind), "subject"_a = warning.subject,
                             "what"_a = warning.what));
  }
  py::dict groups;
  for (const auto& [source, group] : report.united) groups[py::str(source)] = group;
  return py::dict("leaks"_a = leaks, "warnings"_a = warnings, "groups"_a = groups);
}

std::string split_dataset(const Path& dataset, std::optional<std::string> split,
                          std::optional<std::int64_t> folds, std::optional<std::string> group,
                          std::optional<std::uint64_t> seed, const Path& groups) {
  const ResplitOptions options{.split = std::move(split),
                               .folds = folds,
                               .group = std::move(group),
                               .seed = seed,
                               .groups = groups};
  return interruptible([&] { return resplit(dataset, options); });
}

}  // namespace

void add_operations(py::module_& module) {
  module.def("cut", &cut_images);
  module.def("plan", &plan_images);
  module.def("check", &check_dataset);
  module.def("split", &split_dataset);
  module.def("undo_split", [](const Path& dataset) {
    return interruptible([&] { return undo_resplit(dataset); });
  });
}

}  // namespace frag::python
