// SPDX-License-Identifier: Apache-2.0
//
// Keeps web pages of other sites away from a server that requires no token.
//
// A page can make its visitor's browser send requests to 127.0.0.1. It can also give its own name
// that address (DNS rebinding), and then even read the answers. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libfrag/http/message.h"

namespace frag::http {

// True if no site on the internet can own this name: an IP address, a name without a dot, or one
// that ends in .localhost, .localdomain or .internal. `authority` may have a port.
bool is_local_name(std::string_view authority);

// HttpError 421 if Host is neither a local name nor one of `names`; 403 if a page of another site
// sent the request. Links to this server are allowed. A request without Host passes.
void refuse_other_sites(const Request& request, const std::vector<std::string>& names);

// HttpError 415 if a web page sent a body that is not declared as application/json. Browsers send
// this type to other sites only with their permission, which libfrag's servers never give. They add
// Origin to every request with a body, so one without Origin is from a program and passes.
void require_json_type(const Request& request);

}  // namespace frag::http
