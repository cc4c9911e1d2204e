// SPDX-License-Identifier: Apache-2.0
//
// frag info: shows what a dataset contains.
#include <algorithm>
#include <iomanip>
#include <iostream>
#include <memory>
#include <set>

#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/export/croissant.h"
#include "tools/commands.h"
#include "tools/split_table.h"

namespace frag {
namespace {

struct InfoArguments {
  std::string dataset;
  bool json = false;
  bool sources = false;
  bool croissant = false;
};

// The pixel formats of the sources, for example "8-bit grey" and "16-bit RGB".
std::set<std::string> pixel_kinds(const Catalog& catalog) {
  std::set<std::string> kinds;
  for (std::size_t i = 0; i < catalog.sources().size(); ++i) {
    const std::int64_t channels = catalog.sources().channels(i);
    kinds.insert(std::to_string(catalog.sources().bits(i)) + "-bit " +
                 (channels == 1   ? "grey"
                  : channels == 3 ? "RGB"
                                  : std::to_string(channels) + " channels"));
  }
  return kinds;
}

// A row for each split and each class of the masks; null if there are no masks.
Json masks_json(const Catalog& catalog) {
  if (!catalog.has_masks()) return nullptr;
  Json all = Json::array();
  for (const std::string& split : catalog.splits()) {
    std::vector<std::uint64_t> pixels(catalog.mask_classes().size()), fragments = pixels;
    for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
      if (catalog.sources().split(i) != split) continue;
      for (const MaskClass& one : catalog.sources().mask(i)->classes) {
        pixels[catalog.mask_number(one)] += one.pixels;
        fragments[catalog.mask_number(one)] += one.fragments;
      }
    }
    for (std::size_t value = 0; value < pixels.size(); ++value) {
      all.push_back({{"split", split},
                     {"class", catalog.mask_classes()[value]},
                     {"value", value},
                     {"pixels", pixels[value]},
                     {"fragments", fragments[value]}});
    }
  }
  return all;
}

void print_masks(const Catalog& catalog) {
  if (!catalog.recipe().labels.within_sources()) return;
  if (!catalog.has_masks()) {
    std::cout << "\n" << catalog.why_no_masks() << "\n";
    return;
  }
  const auto row = [](const std::string& split, const std::string& name, const std::string& value,
                      const std::string& pixels, const std::string& fragments) {
    std::cout << padded(split, 10) << padded(name, 24) << std::right << std::setw(9) << value
              << std::setw(14) << fragments << std::setw(18) << pixels << "\n";
  };
  std::cout << "\n";
  // Scripts find the rows of the first table by the split at their start.
  row("masks", "class", "value", "pixels", "draws");
  for (const Json& one : masks_json(catalog)) {
    row("in " + one["split"].get<std::string>(), one["class"], one["value"].dump(),
        format_count(one["pixels"]), format_count(one["fragments"]));
  }
  std::cout
      << "draws: the fragments that --balance masks can draw for the class; each counts once\n";
}

Json info_json(const Catalog& catalog) {
  return {{"id", catalog.id()},
          {"parent", catalog.parent().empty() ? Json(nullptr) : Json(catalog.parent())},
          {"recipe", to_json(catalog.recipe())},
          {"sources", catalog.sources().size()},
          {"fragments", catalog.fragments()},
          {"kept", catalog.kept()},
          {"left_out", catalog.fragments() - catalog.kept()},
          {"classes", catalog.classes()},
          {"pixels", pixel_kinds(catalog)},
          {"labels", to_json(catalog.recipe().labels)},
          {"stripped", catalog.stripped()},
          {"anonymous", catalog.anonymous()},
          {"in_place", catalog.in_place().empty() ? Json(nullptr) : Json(catalog.in_place())},
          {"splits", splits_json(catalog)},
          {"masks", masks_json(catalog)}};
}

// Prints nothing for a dataset with plain copies of the images under their own names.
void print_storage(const Catalog& catalog) {
  if (catalog.stripped()) std::cout << "store      stripped: only the pixels in use\n";
  if (!catalog.in_place().empty())
    std::cout << "store      in place: refers to the files in " << catalog.in_place() << "\n";
  if (catalog.anonymous()) std::cout << "names      anonymous\n";
}

void print_recipe(const Catalog& catalog) {
  const Recipe& recipe = catalog.recipe();
  std::cout << "recipe     fit " << name_of(recipe.fit);
  if (recipe.fit != Fit::whole) {
    std::cout << ", tile " << recipe.tile << " px, stride " << recipe.tiling().stride << " px, "
              << count_of(catalog.angles().size(), "angle") << " (" << recipe.angles << " degrees)";
  }
  std::cout << ", channels " << channels_text(recipe) << "\n"
            << "labels     from " << name_of(recipe.labels.from) << "\n";
}

void print_info(const Catalog& catalog) {
  const std::set<std::string> kinds = pixel_kinds(catalog);
  const Json about = to_json(catalog.recipe().about);
  for (const auto& [key, text] : about.items())
    std::cout << key << std::string(11 - std::min<std::size_t>(10, key.size()), ' ')
              << text.get<std::string>() << "\n";
  std::cout << "id         " << catalog.id() << "\n";
  if (!catalog.parent().empty()) std::cout << "parent     " << catalog.parent() << "\n";
  print_recipe(catalog);
  print_storage(catalog);
  std::cout << "pixels     " << join({kinds.begin(), kinds.end()}, ", ") << "\n"
            << "sources    " << format_count(catalog.sources().size()) << "\n"
            << "fragments  " << format_count(catalog.kept());
  if (catalog.kept() != catalog.fragments())
    std::cout << " kept, " << format_count(catalog.fragments() - catalog.kept()) << " left out";
  std::cout << "\n\n";
  print_splits(catalog);
  print_masks(catalog);
}

// One line per source, in the order of their numbers.
void print_sources(const Catalog& catalog) {
  std::cout << "number\tsplit\tfragments\tsource\n";
  for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
    std::uint64_t kept = 0;
    for (const ClassRun& run : catalog.runs(i)) kept += run.count;
    std::cout << i << "\t" << catalog.sources().split(i) << "\t" << kept << "\t"
              << catalog.sources()[i].name << "\n";
  }
}

void run(const InfoArguments& arguments) {
  const DatasetFolder folder(arguments.dataset);
  if (arguments.sources) return print_sources(folder.catalog());
  if (arguments.croissant) {
    std::cout << json_text(croissant(folder), 1) << "\n";
    return;
  }
  if (arguments.json) {
    std::cout << json_text(info_json(folder.catalog())) << "\n";
  } else {
    print_info(folder.catalog());
  }
}

}  // namespace

void add_info(cli::Command& program) {
  auto arguments = std::make_shared<InfoArguments>();
  cli::Command& command =
      program.command("info", "Show what a dataset contains", "frag info gels.frag");
  command.argument("dataset", arguments->dataset, "Dataset folder").required();
  command.flag("--json", arguments->json, "Print JSON");
  command.flag("--sources", arguments->sources, "List the sources and their numbers instead");
  command.flag("--croissant", arguments->croissant,
               "Print a description for catalogues of datasets (Croissant); save it as "
               "croissant.json in the dataset's folder");
  command.prints_data([arguments] { return arguments->croissant || arguments->sources; });
  command.action([arguments] { run(*arguments); });
}

}  // namespace frag
