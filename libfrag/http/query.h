// SPDX-License-Identifier: Apache-2.0
//
// Decodes the path and query of a request's URL. Pure functions; thread-safe.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace frag::http {

// "a+b%20c" -> "a b c"; HttpError 400 if "%" is not followed by two hexadecimal digits, and for
// a zero byte.
std::string query_decode(std::string_view text);

// "a+b%20c" -> "a+b c"; HttpError 400 as above.
std::string path_decode(std::string_view text);

// "a=1&b=two%20words" -> decoded names and values. HttpError 400 as above, and if a name occurs
// twice: proxies and servers could otherwise read the same URL differently.
std::map<std::string, std::string> parse_query(std::string_view query);

}  // namespace frag::http
