// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/steps.h"

#include <algorithm>
#include <string_view>

#include "libfrag/base/error.h"
#include "libfrag/dataset/recipe/recipe.h"

namespace frag::workbench {
namespace {

constexpr std::size_t kLongestName = 100;

// "" or a value of the wrong type is missing, too.
std::string text_of(const Json& step, const char* key) {
  const auto found = step.find(key);
  if (found == step.end() || !found->is_string() || found->get<std::string>().empty())
    throw Error(Errc::usage, std::string("this step needs a \"") + key + "\"");
  return found->get<std::string>();
}

// A name that no program takes for an option.
std::string existing(const Json& step, const char* key, const WorkFolder& folder) {
  std::string name = text_of(step, key);
  folder.find(name);
  return name.starts_with("-") ? "./" + name : name;
}

std::string name_of(const Json& step) {
  std::string name = text_of(step, "name");
  recipe_file(name);  // checks it
  return name;
}

// The value as people type it: "labels.csv" for {"from": "csv", "file": "labels.csv"}.
std::string option_text(const RecipeKey& key, const Json& value) {
  for (const Json& part : value) {
    if (!part.is_string()) continue;
    try {
      Recipe recipe;
      key.set(recipe, part);
      if (key.get(recipe) == value) return part.get<std::string>();
    } catch (const Error&) {  // this part means nothing alone
    }
  }
  return value.is_string() ? value.get<std::string>() : value.dump();
}

// The recipe as options of a command that need no file.
std::vector<std::string> recipe_options(const Json& step) {
  const Recipe recipe = parse_recipe(text_of(step, "recipe"), "recipe"), usual;
  std::vector<std::string> words;
  for (const RecipeKey& key : recipe_keys()) {
    const Json value = key.get(recipe);
    const bool is_derived = key.name == std::string_view("stride") && recipe.stride == 0;
    if (is_derived || value == key.get(usual)) continue;
    words.push_back(std::string("--") + key.name);
    std::ranges::replace(words.back(), '_', '-');
    words.push_back(option_text(key, value));
  }
  return words;
}

std::string epochs_of(const Json& step) {
  const auto found = step.find("epochs");
  if (found == step.end() || !found->is_number_integer() || *found < 1 || *found > 10000)
    throw Error(Errc::usage, "\"epochs\" must be a number from 1 to 10,000");
  return std::to_string(found->get<int>());
}

}  // namespace

std::string recipe_file(const std::string& name) {
  const bool plain =
      !name.empty() && name.size() <= kLongestName && name.front() != '.' && name.front() != '-' &&
      std::ranges::none_of(name, [](char c) { return c == '/' || (c >= 0 && c < ' '); });
  if (!plain)
    throw Error(Errc::usage, "\"" + name + "\" is not a name for a file; use letters and digits");
  return name + ".recipe.toml";
}

std::vector<std::string> command_of(const Json& step, const WorkFolder& folder) {
  const std::string what = text_of(step, "do"), name = name_of(step);
  const std::string dataset = name + ".frag", run = name + ".run", recipe = recipe_file(name);
  if (what == "plan") {
    std::vector<std::string> command = {"frag", "plan", existing(step, "images", folder), "--json"};
    for (std::string& word : recipe_options(step)) command.push_back(std::move(word));
    return command;
  }
  if (what == "cut") {
    parse_recipe(text_of(step, "recipe"), "recipe");  // before the caller replaces the old one
    return {"frag",    "cut",       existing(step, "images", folder), dataset, "--recipe", recipe,
            "--force", "--skip-bad"};
  }
  if (what == "check") return {"frag", "check", dataset, "--json"};
  if (what == "report") return {"frag", "report", dataset, "-o", name + ".html"};
  if (what == "train") {
    return {"fragtrain", "fit", dataset, "-o", run, "--epochs", epochs_of(step), "--force"};
  }
  if (what == "test") return {"fragtrain", "eval", run, dataset, "--json"};
  if (what == "measure") return {"fragtrain", "report", run, dataset, "-o", run + ".html"};
  if (what == "classify") {
    return {"fragtrain", "predict",     run,     existing(step, "image", folder),
            "--map",     run + "/maps", "--json"};
  }
  throw Error(Errc::usage, "unknown step \"" + what + "\"");
}

}  // namespace frag::workbench
