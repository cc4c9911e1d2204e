// SPDX-License-Identifier: Apache-2.0
//
// Assigns class numbers from what the samples of tars state one by one.
//
// Single-threaded.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace frag {

// Numbers come from KEY.cls, names from pack.json or KEY.json. If samples have names only, numbers
// follow the alphabetical order of the names; if they have numbers only, the numbers serve as
// names.
class ShardClasses {
 public:
  // `names` is the complete list by number; if empty, the samples define it.
  explicit ShardClasses(std::vector<std::string> names);

  // The provisional number of a sample's class; map it by final_numbers() once all samples are
  // known. `number` or `name` must be given. Errc::bad_input, starting with `what`, if it
  // contradicts earlier samples.
  std::uint32_t add(std::optional<std::uint32_t> number, const std::string& name,
                    const std::string& what);

  // The names, by number. Errc::bad_input if two numbers have the same name.
  std::vector<std::string> names() const;
  // Maps the numbers from add() to final ones; empty if they do not change.
  std::vector<std::uint32_t> final_numbers() const;

 private:
  const std::vector<std::string> stated_;
  std::optional<bool> numbered_;                // whether the samples have numbers
  std::map<std::uint32_t, std::string> names_;  // by the number from add(); "" if no name was given
  std::map<std::string, std::uint32_t>
      first_;  // for classes with names only: the numbers from add()
};

}  // namespace frag
