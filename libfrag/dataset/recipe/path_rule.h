// SPDX-License-Identifier: Apache-2.0
//
// What a source's path says about it: the captures of a regular expression. Expression and path are
// compared in normal form (base/unicode.h).
//
// Immutable after construction; thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace frag {

// The captured texts; a part that the expression does not name, or that did not take part in the
// match, is empty.
struct PathParts {
  std::string class_name;
  std::string group;
  std::string split;
};

class PathRule {
 public:
  // `expression` in RE2 syntax with at least one capture named class, group or split. Errc::usage
  // quotes it.
  explicit PathRule(const std::string& expression);
  ~PathRule();

  bool captures_class() const;

  // The parts of the first match in `name`; nullopt if there is no match or if a named class or
  // group is empty.
  std::optional<PathParts> match(std::string_view name) const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// The split that `text`, from a table or a path, means: train, val, test, or fold0 to fold99. Also
// understands other usual names, such as "Training", "validation_set" and "test2017". nullopt for
// anything else.
std::optional<std::string> split_named(std::string_view text);

}  // namespace frag
