// SPDX-License-Identifier: Apache-2.0
//
// How messages name a setting. A library names it by its key, such as pixel_size. The front end of
// the process decides if people read an option, a keyword of Python, or the label of a control.
// Any thread.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace frag {

struct Spelling {
  enum class Style { options, keywords, labels };

  Style style = Style::options;
  // The label of each setting, or its Python keyword if that differs from its key. An entry is
  // looked up by key and value, as in "per object", and then by the key alone.
  std::map<std::string, std::string> names{};
};

// Sets how all later messages of this process name settings.
void set_spelling(Spelling spelling);

// Returns the front end's name of the setting `key`. With a value, it is ready to type: --tile auto
// or tile="auto". Prefix a key of another command with its name: "cut.force" is frag cut --force.
std::string spelled(std::string key, const std::string& value = "");

// Replaces each <key> and <key value> in a literal with the front end's name of that setting, as in
// "leave out <frozen>, or use <per pixel>"_spelled. It takes only literals, so never a user's text.
std::string operator""_spelled(const char* text, std::size_t size);

// Returns "--pixel-size" for "pixel_size" in every front end. Use it to print whole command lines.
std::string option_of(std::string key);

// Logs one warning for all keys in `given` whose flag is true: "--count has no effect: REASON".
void warn_of_unused(const std::vector<std::pair<const char*, bool>>& given,
                    const std::string& reason);

}  // namespace frag
