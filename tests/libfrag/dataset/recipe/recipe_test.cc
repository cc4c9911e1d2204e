// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/recipe.h"

#include <catch2/catch.hpp>

#include "libfrag/base/error.h"
#include "tests/support/support.h"

using namespace frag;

TEST_CASE("a recipe has the values that its file gives") {
  const Recipe recipe = parse_recipe(
      "tile = 64\noverlap = 0.25\nangles = [0, 22.5]\nfit = \"largest\"\nchannels = \"gray\"\n"
      "group = 'patient-(\\d+)'\nsplit = \"80/20\"\nseed = 7\n",
      "r.toml");
  CHECK(recipe.tile == 64);
  CHECK(recipe.tiling().stride == 48);
  CHECK(recipe.make_angles().size() == 2);
  CHECK(recipe.fit == Fit::largest);
  CHECK(recipe_from_json(to_json(recipe)) == recipe);
}

TEST_CASE("a recipe may say what the dataset is, and without that its JSON is as ever") {
  const Recipe recipe = parse_recipe(
      "[about]\nname = \"gels\"\nlicense = \"CC-BY-4.0\"\ndoi = \"10.5281/zenodo.1\"\n", "r.toml");
  CHECK(recipe.about.name == "gels");
  CHECK(recipe_from_json(to_json(recipe)) == recipe);
  CHECK_FALSE(to_json(Recipe{}).contains("about"));
  CHECK_THROWS_WITH(parse_recipe("[about]\nname = \"my gels\"\n", "r.toml"),
                    Catch::StartsWith("r.toml:2:") && Catch::Contains("my gels"));
  CHECK_THROWS_WITH(parse_recipe("[about]\nlicence = \"MIT\"\n", "r.toml"),
                    Catch::Contains("license"));
}

TEST_CASE("a single share that a user gives is that of train, and test gets the rest") {
  const std::vector<std::pair<std::string, std::string>> splits = {
      {"80", "80/20"}, {"66.7", "66.7/33.3"}, {"0.8", "0.8/0.2"}, {"100", "100"},
      {"1", "1"},      {"train", "train"},    {"80/20", "80/20"}, {"5 folds", "5 folds"}};
  for (const auto& [given, meant] : splits) {
    INFO(given);
    CHECK(make_recipe("", std::vector<KeyText>{{"split", given}}).split == meant);
  }
  const test::TempDir dir;
  test::write_text(dir / "recipe.toml", "split = \"80\"\n");
  CHECK(make_recipe(dir / "recipe.toml", {}).split == "80/20");
}

TEST_CASE("a single share in a dataset stays as it is") {
  Recipe recipe;
  recipe.split = "80";
  CHECK(recipe_from_json(to_json(recipe)).split == "80");
}

TEST_CASE("an unknown key is an error with line and column") {
  CHECK_THROWS_WITH(parse_recipe("tile = 64\n\ntiel = 3\n", "r.toml"),
                    Catch::StartsWith("r.toml:3:") && Catch::Contains("\"tiel\""));
}

TEST_CASE("a value of the wrong type is an error with its line") {
  CHECK_THROWS_WITH(parse_recipe("tile = \"64\"\n", "r.toml"),
                    Catch::StartsWith("r.toml:1:") && Catch::Contains("whole number"));
  CHECK_THROWS_WITH(parse_recipe("\nangles = \"0:10\"\n", "r.toml"),
                    Catch::StartsWith("r.toml:2:") && Catch::Contains("0:10"));
}

TEST_CASE("invalid TOML is an error with its position") {
  CHECK_THROWS_WITH(parse_recipe("tile = \n", "r.toml"), Catch::StartsWith("r.toml:1:"));
}

TEST_CASE("values out of range are refused with the range") {
  for (const char* text : {"tile = 4", "tile = 100000", "overlap = 1.0", "overlap = -0.1",
                           "group = \"(\"", "group = \"x\""}) {
    INFO(text);
    CHECK_THROWS_AS(parse_recipe(text, "r.toml"), Error);
  }
}

TEST_CASE("the stride is the rounded remainder of the tile, at least one pixel") {
  Recipe recipe;
  recipe.tile = 255;
  recipe.overlap = {0.5, {}};
  CHECK(recipe.tiling().stride == 128);
  recipe.overlap = {0.9999, {}};
  CHECK(recipe.tiling().stride == 1);
  recipe.overlap = {0, {}};
  CHECK(recipe.tiling().stride == 255);
}

TEST_CASE(
    "a negative angle equals the one 360 degrees higher, as a number, in a list and as text") {
  for (const char* text : {"angles = -22.5", "angles = [-22.5]", "angles = \"-22.5\""}) {
    const auto angles = parse_recipe(text, "recipe.toml").make_angles();
    REQUIRE(angles.size() == 1);
    CHECK(angles.front().millidegrees == 337500);
  }
}

TEST_CASE("an absurd angle is refused with its position") {
  CHECK_THROWS_WITH(parse_recipe("tile = 64\nangles = [1e300]", "r.toml"),
                    Catch::Contains("r.toml:2:"));
}
