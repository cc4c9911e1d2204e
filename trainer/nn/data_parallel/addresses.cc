// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/data_parallel/addresses.h"

#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

std::string numeric_address(const sockaddr* address, socklen_t size) {
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return text.data();
}

// Connecting a datagram socket only looks up the route.
std::optional<Route> find_route(const addrinfo& target) {
  const int socket = ::socket(target.ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return std::nullopt;
  sockaddr_storage storage{};
  auto* own = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof storage;
  const bool found = ::connect(socket, target.ai_addr, target.ai_addrlen) == 0 &&
                     ::getsockname(socket, own, &size) == 0;
  ::close(socket);
  if (!found) return std::nullopt;
  return Route{numeric_address(own, size), numeric_address(target.ai_addr, target.ai_addrlen)};
}

bool stays_on_machine(const Route& route) {
  return route.from == route.to || route.from.starts_with("127.");
}

std::vector<std::string> all_interfaces() {
  std::vector<std::string> names;
  auto* const list = ::if_nameindex();
  if (list == nullptr) return names;
  for (const auto* one = list; one->if_name != nullptr; ++one) names.emplace_back(one->if_name);
  ::if_freenameindex(list);
  return names;
}

}  // namespace

Route route_to(const std::string& machine) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* found = nullptr;
  if (const int fault = ::getaddrinfo(machine.c_str(), "1", &hints, &found); fault != 0)
    throw Error(Errc::usage, "the machine of rank 0, " + in_quotes(machine) + ", is unknown (" +
                                 ::gai_strerror(fault) + "); set MASTER_ADDR to its address");
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  for (const int family : {AF_INET, AF_INET6}) {
    for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
      if (one->ai_family != family) continue;
      if (const std::optional<Route> route = find_route(*one)) return *route;
    }
  }
  throw Error(Errc::unavailable, "there is no route to the machine of rank 0, " + machine +
                                     "; set MASTER_ADDR to an address that all ranks reach");
}

bool is_own_address(const std::string& address) {
  try {
    return stays_on_machine(route_to(address));
  } catch (const Error&) {
    return false;
  }
}

std::string address_to_announce(const std::vector<Route>& routes, std::size_t rank,
                                bool (*is_own)(const std::string&)) {
  const auto from_outside = std::ranges::find_if_not(routes, stays_on_machine);
  if (!stays_on_machine(routes[rank]) || from_outside == routes.end()) return routes[rank].from;
  return is_own(from_outside->to) ? from_outside->to : routes[rank].from;
}

std::vector<std::string> named_interfaces(const std::string& names) {
  std::vector<std::string> interfaces = split_text(names, ',');
  std::erase(interfaces, "");
  for (const std::string& name : interfaces) {
    if (::if_nametoindex(name.c_str()) != 0) continue;
    throw Error(Errc::usage, "GLOO_SOCKET_IFNAME: this machine has no interface " +
                                 in_quotes(name) + "; use one of " + join(all_interfaces(), ", "));
  }
  return interfaces;
}

}  // namespace frag::trainer
