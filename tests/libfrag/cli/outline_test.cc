// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/outline.h"

#include <catch2/catch.hpp>
#include <string>
#include <vector>

#include "libfrag/cli/complete.h"
#include "libfrag/cli/help.h"

namespace frag::cli {
namespace {

TEST_CASE("an outline gives the help and the completions of its program") {
  std::vector<std::string> images, mirrors, angles;
  std::string output, form = "png", token;
  bool force = false;
  Command real("frag", "Cuts images.", "frag cut images");
  Command& cut = real.command("cut", "Make a dataset", "frag cut images -o set");
  cut.settings_file("--config", "File of settings");
  cut.argument("images", images, "Folders of images").required();
  cut.option("-o,--output", output, "Folder to write").value_name("DIR").required();
  cut.option("--form", form, "Form of the files").choices({"png", "jpg"}).group("Files");
  cut.option("--mirror", mirrors, "A mirror").one_value_each();
  cut.option("--angles", angles, "Angles").separator(',');
  cut.option("--token", token, "A token").environment("FRAG_TOKEN");
  cut.flag("--force", force, "Overwrite");
  cut.main_options({"--form", "--output"});

  const Json member = parse_json(json_text(outline_of(real)), "the outline").at("cut");
  Command outlined("frag", "Cuts images.", "frag cut images");
  Command& copy = outlined.command("cut", "Make a dataset", member.at("example"));
  take_outline(copy, member);

  for (const bool is_short : {false, true})
    CHECK(help_text(copy.spec(), 80, is_short) == help_text(cut.spec(), 80, is_short));
  CHECK(completions(outlined.spec(), {"cut", "--form", "j"}) == "jpg\t\n");
  CHECK(completions(outlined.spec(), {"cut", "--force", "-"}) ==
        completions(real.spec(), {"cut", "--force", "-"}));
}

TEST_CASE("an outline answers no command line that may do work") {
  CHECK(asks_only_for_help({"predict", "--help"}));
  CHECK(asks_only_for_help({"predict", "-h"}));
  CHECK(asks_only_for_help({"help", "predict"}));
  CHECK(asks_only_for_help({"--complete", "predict", "--m"}));
  CHECK_FALSE(asks_only_for_help({}));
  CHECK_FALSE(asks_only_for_help({"models"}));
  CHECK_FALSE(asks_only_for_help({"fit", "help"}));
  CHECK_FALSE(asks_only_for_help({"help", "--json"}));
  CHECK_FALSE(asks_only_for_help({"help", "fit", "--json"}));
  CHECK_FALSE(asks_only_for_help({"predict", "model", "--", "--help"}));
}

}  // namespace
}  // namespace frag::cli
