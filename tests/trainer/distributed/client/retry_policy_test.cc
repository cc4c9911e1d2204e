// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/client/retry_policy.h"

#include <catch2/catch.hpp>

#include "libfrag/http/client/client.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Fails a given number of times, then answers 7.
template <class Failure>
int asked_through(const Failure& failure, int times) {
  return RetryPolicy("the server", std::chrono::seconds(0)).persist([&] {
    if (times-- > 0) throw failure;
    return 7;
  });
}

}  // namespace

TEST_CASE("a server that does not answer is given up after the limit") {
  const Error silent(Errc::unavailable, "no route");
  const Error error = test::error_of([&] { asked_through(silent, 2); });
  CHECK(error.code() == Errc::unavailable);
  CHECK(std::string(error.what()).find("no route; gave up") == 0);
}

TEST_CASE("a server that asks to retry later is asked again without a limit") {
  for (const int status : {429, 503, 507}) {
    const http::AnswerError later(Errc::unavailable, "busy", status, std::chrono::seconds(0));
    CHECK(asked_through(later, 3) == 7);
  }
}
