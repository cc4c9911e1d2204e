// SPDX-License-Identifier: Apache-2.0
//
// Reads the values of an HTTP request. A missing or invalid parameter gives HttpError 400.
#pragma once

#include <optional>
#include <string>

#include "libfrag/http/message.h"
#include "libfrag/image/geometry/box.h"

namespace frag::workbench {

// Returns the parameter `name` from the route's captures, or else from the query.
std::string text_in(const http::Request& request, const char* name);
// Returns the parameter `name` as a number from 0 to 2^30, or `otherwise` if the query lacks it.
int whole_number_in(const http::Request& request, const char* name,
                    std::optional<int> otherwise = {});
// Parses the query parameter `name` as "X,Y,WIDTH,HEIGHT"; nullopt if it is not given.
std::optional<Box> box_in(const http::Request& request, const char* name);

Json json_in(const http::Request& request);  // parses the body, of at most 1 MiB

// The header in which a laboratory names the person behind a request.
inline constexpr const char* kPersonHeader = "x-frag-person";
std::string person_in(const http::Request& request);  // kPersonHeader, or empty without it

// Returns the parameter `name` as a number of bytes, from 0 to 2^62.
std::uint64_t bytes_in(const http::Request& request, const char* name);

}  // namespace frag::workbench
