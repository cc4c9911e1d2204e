// SPDX-License-Identifier: Apache-2.0
//
// What a user has chosen on the page. A value.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"

namespace frag::workbench {

// Values of Settings::own.
inline constexpr const char *kOwnImages = "images", *kOwnPixels = "pixels";

struct Settings {
  std::string folder = ".";          // with the images, below the one that the workbench shows
  Json keys = Json::object();        // of a recipe; `frag auto` chooses the others
  std::vector<std::string> ignored;  // classes that are not learned
  double minutes = 10;
  std::string encoder;  // empty: the usual one
  bool from_scratch = false;
  // The classes are the user's labels under Sort, or their strokes; empty: as the recipe says.
  std::string own{};
  Json replaced{};  // the recipe's labels before those; null: it had none
  // "group", "pixel" or "object", as `fragtrain auto --per`; empty: image or fragment.
  std::string per{};
  bool knows_specimens = false;  // the user has answered which images belong together
  bool network = false;          // pixels are learned by a network too, as on a grid
  int least_area = 0;            // of painted objects, as `predict --least-area`
  Json positive{};               // the `column` and the threshold `above`; null: none

  // Then a classifier of pixels learns from filters alone, whose borders are sharper than those of
  // an encoder's patches, and its objects are separated by their shape.
  bool paints_objects() const { return per == "object" && own == kOwnPixels; }
  // With a stretch for painted objects, so that they are found in dim and bright images alike,
  // and not in the noise of empty ones.
  Json keys_to_learn() const;
  // The keys with the defaults of `frag cut`. Errors as parse_recipe().
  Recipe recipe() const;
  // The entries of `images` as `fragtrain auto` reads them. With own labels, they have no class.
  // Errors as scan_for_recipe().
  SourceScan scan(const std::filesystem::path& images, bool other_columns = false) const;
  // The entry of one image with masks or outlines, whose files need not exist. Without a table, it
  // reads no folder.
  LabelledFile row_of(const std::filesystem::path& images, const std::string& name) const;
  // The same settings with these own labels.
  Settings with_own(const char* kind) const;
  // The same settings with the labels that those have replaced.
  Settings without_own() const;
};

// Whether a painted class is the ground between the objects.
bool is_background(const std::string& name);

// Missing keys have their defaults. Errc::bad_input names `what` and the key that is wrong.
Settings settings_of(const Json& json, const std::string& what);
Json to_json(const Settings& settings);

}  // namespace frag::workbench
