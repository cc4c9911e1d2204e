// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/host_list.h"

#include <catch2/catch.hpp>

using namespace frag::trainer;

TEST_CASE("every form of a host list gives its first name") {
  CHECK(first_host("gpu-3.lab") == "gpu-3.lab");
  CHECK(first_host("cpu7,gpu[3-5]") == "cpu7");
  CHECK(first_host("cpu7 gpu3") == "cpu7");
  CHECK(first_host("gpu[008,010-012],cpu7") == "gpu008");
  CHECK(first_host("gpu[3-5]-ib,cpu7") == "gpu3-ib");
  CHECK(first_host("rack[1-2]-node[03,07]") == "rack1-node03");
  CHECK(first_host("10.0.[1-2].[4-5]") == "10.0.1.4");
  CHECK(first_host("[7-9]") == "7");
}

TEST_CASE("a damaged host list gives no name") {
  for (const char* list :
       {"", ",", "gpu[", "gpu[3-5", "gpu[]", "gpu[-3]", "gpu]", "a[[1]]", "a[b]"})
    CHECK(!first_host(list));
}
