// SPDX-License-Identifier: Apache-2.0
//
// The values in a request. All throw HttpError 400 with the name of one that is missing or wrong.
#pragma once

#include <optional>
#include <string>

#include "libfrag/http/message.h"
#include "libfrag/image/geometry/box.h"

namespace frag::workbench {

// From the route, else from the query.
std::string text_in(const http::Request& request, const char* name);
// From 0 to 2^30.
int whole_number_in(const http::Request& request, const char* name,
                    std::optional<int> otherwise = {});
// "X,Y,WIDTH,HEIGHT"; nullopt if it is not given.
std::optional<Box> box_in(const http::Request& request, const char* name);

Json json_in(const http::Request& request);

// The header in which a laboratory names the person behind a request. Without one, it is empty.
inline constexpr const char* kPersonHeader = "x-frag-person";
std::string person_in(const http::Request& request);

// 0 to 2^62, from the query.
std::uint64_t bytes_in(const http::Request& request, const char* name);

}  // namespace frag::workbench
