// SPDX-License-Identifier: Apache-2.0
//
// The settings that a user has chosen on the page, as settings.json stores them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/labels/labels.h"

namespace frag::workbench {

// Values of Settings::own: the user labels whole images, or paints pixels.
inline constexpr const char *kOwnImages = "images", *kOwnPixels = "pixels";

struct Settings {
  std::string folder = ".";          // the images to learn from, relative to the project's root
  Json keys = Json::object();        // recipe keys that are set; `frag auto` chooses the others
  std::vector<std::string> ignored;  // classes that are not learned
  double minutes = 10;
  std::string encoder;  // as --from; empty: the default encoder
  bool from_scratch = false;
  // The labels come from the page: kOwnImages or kOwnPixels (strokes); empty: from the recipe.
  std::string own{};
  Json replaced{};  // the recipe's "labels" from before `own` was set; null: it had none
  // "group", "pixel" or "object", as `fragtrain auto --per`; empty: image or fragment.
  std::string per{};
  bool knows_specimens = false;  // the user has answered which images belong together
  bool network = false;          // also train a U-Net for pixels, as a grid always does
  int least_area = 0;            // pixels of the smallest painted object, as --least-area
  Json positive{};               // objects with `column` > `above` are positive; null: none

  // Whether objects are learned from strokes. The classifier then uses filters alone, whose borders
  // are sharper than those of an encoder's patches, and objects are separated by their shape.
  bool paints_objects() const { return per == "object" && own == kOwnPixels; }
  // Returns `keys` for a training. Painted objects get a limited contrast stretch, so that they are
  // found in dim and bright images alike, and not in the noise of empty ones.
  Json keys_to_learn() const;
  // Returns `keys` as a Recipe, with the defaults of `frag cut`. Errors as parse_recipe().
  Recipe recipe() const;
  // Lists the images in the folder `images` as `fragtrain auto` reads them. If `own` is set, they
  // have no class. Errors as scan_for_recipe().
  SourceScan scan(const std::filesystem::path& images, bool other_columns = false) const;
  // Returns the entry of the image `name` with the paths of its masks or outlines, which need not
  // exist. It scans the folder only if the labels come from a table.
  LabelledFile row_of(const std::filesystem::path& images, const std::string& name) const;
  // Returns a copy with `own` set to `kind`, and the recipe's labels moved to `replaced`.
  Settings with_own(const char* kind) const;
  // Returns a copy with `own` cleared, and the recipe's labels restored from `replaced`.
  Settings without_own() const;
};

// Whether a class is named "background", in any case, and so is the ground between the objects.
bool is_background(const std::string& name);

// Parses settings; missing keys get their defaults. Errc::bad_input names `what` and the wrong key.
Settings settings_of(const Json& json, const std::string& what);
Json to_json(const Settings& settings);

}  // namespace frag::workbench
