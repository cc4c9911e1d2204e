// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/query.h"

#include <glib.h>

#include <algorithm>
#include <memory>

#include "libfrag/base/text.h"
#include "libfrag/http/message.h"

namespace frag::http {

std::string query_decode(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace(spaced, '+', ' ');
  return path_decode(spaced);
}

std::string path_decode(std::string_view text) {
  const std::unique_ptr<char, decltype(&g_free)> decoded(
      g_uri_unescape_string(std::string(text).c_str(), nullptr), &g_free);
  if (!decoded)
    throw HttpError(400, "the URL has %00, or a % that is not followed by two hexadecimal digits");
  return decoded.get();
}

std::map<std::string, std::string> parse_query(std::string_view query) {
  std::map<std::string, std::string> params;
  for (const std::string& pair : split_text(query, '&')) {
    if (pair.empty()) continue;
    const std::size_t equals = pair.find('=');
    const std::string value = equals == std::string::npos ? "" : pair.substr(equals + 1);
    const auto [added, is_new] =
        params.emplace(query_decode(pair.substr(0, equals)), query_decode(value));
    if (!is_new)
      throw HttpError(400, "the URL has the key " + added->first + " twice; give it once");
  }
  return params;
}

}  // namespace frag::http
