// SPDX-License-Identifier: Apache-2.0
//
// What a client needs for one private server, and the file in which users list that for mirrors:
//
//   # address                      token       certificate, if no public authority signed it
//   https://mirror.example.org     4f1c...
//   https://lab-server:8443/gels   09ab...     lab-server.pem
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace frag::http {

struct ServerAccess {
  std::string address;           // http:// or https://; covers all paths below it
  std::string token = {};        // empty: none
  std::string certificate = {};  // in PEM, the only one to trust there; empty: the system's

  bool operator==(const ServerAccess&) const = default;
};

// Whether the text can be sent in a header: it is printable ASCII without spaces.
bool is_token(std::string_view text);

// Parses lines of "ADDRESS TOKEN [CERTIFICATE]". Each `certificate` in the result is a file name,
// not PEM. Errc::bad_input begins with `what` and gives the line's number, but never its text.
std::vector<ServerAccess> parse_mirror_tokens(std::string text, const std::string& what);
// Reads a file for parse_mirror_tokens(), and loads the certificates that it names relative to its
// own folder. Errors as read_file(), and Errc::bad_input.
std::vector<ServerAccess> read_mirror_tokens(const std::filesystem::path& file);

}  // namespace frag::http
