// SPDX-License-Identifier: Apache-2.0
//
// Converts the text of an option and writes it to a variable.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace frag::cli {

// Refers to a variable, which must outlive the parse. Constructed implicitly, as in
// option("--port", port, "..."). The variable keeps its value if the option is not used.
class Value {
 public:
  using Take = std::function<void(const std::string& text)>;

  Value(std::string& variable);
  Value(std::filesystem::path& variable);
  Value(int& variable);
  Value(unsigned& variable);
  Value(std::int64_t& variable);
  Value(std::uint64_t& variable);
  Value(double& variable);
  Value(std::optional<std::string>& variable);
  Value(std::optional<int>& variable);
  Value(std::optional<std::int64_t>& variable);
  Value(std::optional<std::uint64_t>& variable);
  Value(std::optional<double>& variable);
  // A list takes any number of values, which replace its contents.
  Value(std::vector<std::string>& variable);
  Value(std::vector<double>& variable);
  // Passes the text to `take` instead.
  explicit Value(Take take);
  // Passes a number to `take`.
  static Value integer(std::function<void(std::int64_t)> take);
  static Value number(std::function<void(double)> take);

  // Converts and stores the texts of one parse. Errc::usage if a text has the wrong type.
  void set(const std::vector<std::string>& texts) const;

  // The variable's value at construction; may be empty.
  const std::string& default_text() const { return default_text_; }
  // The name of the value in help: "N", "TEXT".
  const char* name() const { return name_; }
  bool is_list() const { return clear_ != nullptr; }
  bool is_text() const { return is_text_; }

 private:
  Value(Take take, const char* name, std::string default_text);

  Take take_;
  std::function<void()> clear_;  // lists only
  const char* name_ = "TEXT";
  std::string default_text_;
  bool is_text_ = true;
};

// Whether a kilobyte (KB) is 1000 or 1024 bytes.
enum class KiloIs { thousand, binary };

// Converts a size to bytes: "500MB" -> "500000000" (KiloIs::thousand) or "524288000" (binary). KiB,
// MiB and GiB are always binary; a number without a unit is in bytes. Errc::usage for other text.
std::string bytes_text(const std::string& text, KiloIs kilo);

// A number in the shortest usual notation: 65535, 0.001.
std::string number_text(double value);

}  // namespace frag::cli
