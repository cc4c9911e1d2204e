// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/server_access.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <sstream>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"

namespace frag::http {
namespace {

constexpr std::uint64_t kMostAccessBytes = std::uint64_t{1} << 16;

}  // namespace

bool is_token(std::string_view text) {
  return std::ranges::all_of(text, [](char letter) { return letter > ' ' && letter <= '~'; });
}

std::vector<ServerAccess> parse_mirror_tokens(std::string text, const std::string& what) {
  if (constexpr std::string_view kMark = "\xEF\xBB\xBF"; text.starts_with(kMark))
    text.erase(0, kMark.size());
  std::vector<ServerAccess> mirrors;
  int number = 0;
  for (const std::string& line : split_text(text, '\n')) {
    ++number;
    std::istringstream stream(line);
    const std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
    if (words.empty() || words[0].starts_with('#')) continue;
    const bool has_address = words[0].starts_with("http://") || words[0].starts_with("https://");
    if (!has_address || words.size() < 2 || words.size() > 3 || !is_token(words[1])) {
      throw Error(
          Errc::bad_input,
          what + ":" + std::to_string(number) +
              ": write a mirror's address and its token, as in \"https://mirror.example.org "
              "TOKEN\", and save the file as UTF-8");
    }
    mirrors.push_back({.address = words[0], .token = words[1]});
    if (words.size() == 3) mirrors.back().certificate = words[2];
  }
  return mirrors;
}

std::vector<ServerAccess> read_mirror_tokens(const std::filesystem::path& file) {
  std::vector<ServerAccess> mirrors =
      parse_mirror_tokens(read_file(file, kMostAccessBytes), file.string());
  for (ServerAccess& mirror : mirrors) {
    if (!mirror.certificate.empty())
      mirror.certificate = read_file(file.parent_path() / mirror.certificate, kMostAccessBytes);
  }
  return mirrors;
}

}  // namespace frag::http
