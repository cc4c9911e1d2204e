// SPDX-License-Identifier: Apache-2.0
//
// The proposals that the parts of a survey make, and their shared helpers. Pure functions.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "frag/notice.h"
#include "libfrag/base/option_names.h"

namespace frag {

// A value that the survey proposes for a key of the recipe, with its evidence for the user.
struct Proposal {
  std::string key;
  std::string value;  // as on a command line
  std::string evidence;
  std::vector<std::pair<std::string, std::string>> more{};  // further keys and values it needs

  // The proposal as an answer to a question, without those of `more` that `command` already has.
  Notice::Answer answer(std::string_view command = "") const {
    Notice::Answer all{evidence, {{key, value}}};
    for (const auto& [name, word] : more) all.settings.push_back({name, word});
    for (Remedy::Setting& one : all.settings) std::ranges::replace(one.option, '_', '-');
    const auto is_given = [&](const Remedy::Setting& one) {
      return std::ranges::any_of(std::array{" ", "="}, [&](const char* end) {
        return command.find(" --" + one.option + end) != std::string_view::npos;
      });
    };
    all.settings.erase(std::remove_if(all.settings.begin() + 1, all.settings.end(), is_given),
                       all.settings.end());
    return all;
  }
  std::string option() const {
    std::string text;
    for (const auto& [name, word] : answer().settings) {
      text += " " + spelled(name, word);
      if (word.empty()) text += " ''";
    }
    return text.substr(1);
  }
};

// A regular expression for exactly `text`. It is more readable than that of RE2::QuoteMeta().
inline std::string literal_expression(std::string_view text) {
  constexpr std::string_view kSpecial = R"(\^$.|?*+()[]{})";
  std::string expression;
  for (const char letter : text) {
    if (kSpecial.find(letter) != std::string_view::npos) expression += '\\';
    expression += letter;
  }
  return expression;
}

// Returns up to `most` evenly spaced items of `all`.
template <class Item>
std::vector<Item> evenly_chosen(const std::vector<Item>& all, std::size_t most) {
  const std::size_t count = std::min(most, all.size());
  std::vector<Item> chosen;
  chosen.reserve(count);
  for (std::size_t i = 0; i < count; ++i) chosen.push_back(all[i * all.size() / count]);
  return chosen;
}

// A stratified sample of up to `most` items: equally many per key_of(item), at most `of_each`.
template <class Item, class KeyOf>
std::vector<Item> chosen_from_each(const std::vector<Item>& all, std::size_t most,
                                   const KeyOf& key_of, std::size_t of_each = SIZE_MAX) {
  std::map<std::string, std::vector<const Item*>> by_key;
  for (const Item& item : all) by_key[key_of(item)].push_back(&item);
  std::vector<Item> chosen;
  for (const auto& [key, items] : by_key) {
    for (const Item* item :
         evenly_chosen(items, std::clamp<std::size_t>(most / by_key.size(), 1, of_each)))
      chosen.push_back(*item);
  }
  return evenly_chosen(chosen, most);
}

}  // namespace frag
