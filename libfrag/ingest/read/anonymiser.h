// SPDX-License-Identifier: Apache-2.0
//
// Replaces names and groups by salted hashes, and keeps the mapping in a key file outside the
// dataset.
//
// Belongs to one thread.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace frag {

class Anonymiser {
 public:
  // Continues with an existing key file, or starts with a new salt. Errc::bad_input if the file is
  // not a key file.
  explicit Anonymiser(std::filesystem::path key_file);

  // "a" and the first sixteen hexadecimal digits of SHA-256(salt, text): equal texts give equal
  // names.
  std::string hide(const std::string& text);
  // The names hidden so far, including those of earlier cuts.
  const std::map<std::string, std::string>& hidden() const { return text_of_; }
  // Takes a hidden name out of the key.
  void forget(const std::string& name) { text_of_.erase(name); }

  // Writes the key file (CSV: anonymous, original), readable by its owner only.
  void save() const;

 private:
  std::filesystem::path key_file_;
  std::string salt_;
  std::map<std::string, std::string> text_of_;  // by anonymous name
};

}  // namespace frag
