// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/data_parallel/addresses.h"

#include <catch2/catch.hpp>

using namespace frag::trainer;

TEST_CASE("ranks next to rank 0 announce the address at which other machines reach it") {
  const std::vector<Route> routes{{"127.0.0.1", "127.0.1.1"},
                                  {"172.17.0.1", "172.17.0.1"},
                                  {"::1", "::1"},
                                  {"10.0.0.8", "10.0.0.7"}};
  for (const std::size_t rank : {0, 1, 2})
    CHECK(address_to_announce(routes, rank, [](const std::string&) { return true; }) == "10.0.0.7");
  const auto is_forwarded = [](const std::string&) { return false; };
  CHECK(address_to_announce(routes, 1, is_forwarded) == "172.17.0.1");
  CHECK(address_to_announce(routes, 3) == "10.0.0.8");
}

TEST_CASE("ranks of a single machine stay on its loopback address") {
  const Route route = route_to("127.0.1.1");
  CHECK(route.to == "127.0.1.1");
  CHECK(is_own_address(route.to));
  CHECK(address_to_announce({route, route}, 1) == "127.0.0.1");
}

TEST_CASE("an interface that the machine lacks is named, with those that it has") {
  CHECK(named_interfaces("").empty());
  CHECK(named_interfaces("lo,lo").size() == 2);
  CHECK_THROWS_WITH(named_interfaces("lo,absent0"),
                    Catch::Contains("absent0") && Catch::Contains("one of lo"));
}
