// SPDX-License-Identifier: Apache-2.0
//
// The address at which a rank lets the others connect. Its machine's own name is of no use, because
// it often stands for a loopback address there (127.0.1.1 on Debian).
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace frag::trainer {

// The route from a machine to the machine of rank 0, as two numeric IP addresses.
struct Route {
  std::string from;
  std::string to;
};

// Looks up the route to `machine` without sending anything. Prefers IPv4, so that all ranks use one
// family. Errc::usage for an unknown name; Errc::unavailable if there is no route.
Route route_to(const std::string& machine);

// Whether a numeric address is one of this machine.
bool is_own_address(const std::string& address);

// The address at which `rank` accepts connections, given all ranks' `routes`: its route's start. On
// rank 0's machine it is the address that other machines use, unless that is only forwarded.
std::string address_to_announce(const std::vector<Route>& routes, std::size_t rank,
                                bool (*is_own)(const std::string&) = is_own_address);

// The names in a value of GLOO_SOCKET_IFNAME, such as "ib0,ib1"; none if it is empty. Throws
// Errc::usage for an interface that this machine lacks.
std::vector<std::string> named_interfaces(const std::string& names);

}  // namespace frag::trainer
