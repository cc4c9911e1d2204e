// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/rate_limits.h"

#include <catch2/catch.hpp>

#include "libfrag/http/client/stated_wait.h"
#include "libfrag/http/dates.h"

using namespace frag::http;

namespace {

constexpr std::time_t kThen = 1'800'000'000;
constexpr RateLimits::Clock::time_point kFirstRefusal{std::chrono::hours(12)};

std::int64_t wait_of(const std::map<std::string, std::string>& headers) {
  return stated_wait(headers, kThen).value_or(std::chrono::seconds(-1)).count();
}

Answer come_back_in(int seconds) {
  return {429, {{"retry-after", std::to_string(seconds)}}, ""};
}

}  // namespace

TEST_CASE("a wait is read from each header in which servers state it") {
  CHECK(wait_of({{"retry-after", "7"}, {"ratelimit-reset", "9"}}) == 7);
  CHECK(wait_of({{"retry-after", "1.5"}}) == 2);
  CHECK(wait_of({{"retry-after", format_date(kThen + 40)}}) == 40);
  CHECK(wait_of({{"retry-after", format_date(kThen - 40)}}) == 0);
  CHECK(wait_of({{"ratelimit", R"("resolvers";r=0;t=55)"}}) == 55);
  CHECK(wait_of({{"ratelimit", R"("day";r=9;t=900, "minute";r=0;t=20, "second";r=1;t=1)"}}) == 20);
  CHECK(wait_of({{"ratelimit", "limit=60, remaining=0, reset=12"}}) == 12);
  CHECK(wait_of({{"ratelimit-reset", "9"}}) == 9);
  CHECK(wait_of({{"x-ratelimit-reset", std::to_string(kThen + 30)}}) == 30);
  CHECK(wait_of({{"x-ratelimit-reset", std::to_string((kThen + 30) * 1000)}}) == 30);
  CHECK(wait_of({{"retry-after", "soon"}, {"ratelimit", "t=-1"}}) == -1);
}

TEST_CASE("a time to come back counts by the server's clock") {
  CHECK(wait_of({{"date", format_date(kThen - 500)}, {"retry-after", format_date(kThen - 490)}}) ==
        10);
}

TEST_CASE("pauses are costly once they add up, and are forgotten in time") {
  using std::chrono::seconds;
  RateLimits limits({"http://one"}, {});
  const auto pause_at = [&](seconds time) {
    limits.refused("http://one/file", come_back_in(5), kFirstRefusal + time);
    return limits.are_costly(kFirstRefusal + time);
  };
  CHECK_FALSE(pause_at(seconds(0)));
  CHECK_FALSE(pause_at(seconds(1)));  // a request that was under way
  CHECK(pause_at(seconds(100)));
  CHECK_FALSE(limits.are_costly(kFirstRefusal + seconds(1000)));
  CHECK_FALSE(pause_at(seconds(1000)));
}

TEST_CASE("limits are told from other refusals") {
  CHECK(is_rate_limit({429, {}, ""}));
  CHECK(is_rate_limit({503, {}, "<Error><Code>SlowDown</Code></Error>"}));
  CHECK(is_rate_limit({503, {{"retry-after", "5"}}, ""}));
  CHECK(is_rate_limit({403, {{"x-ratelimit-remaining", "0"}}, ""}));
  CHECK_FALSE(is_rate_limit({403, {{"x-ratelimit-remaining", "5"}, {"retry-after", "5"}}, ""}));
  CHECK_FALSE(is_rate_limit({503, {}, ""}));
  CHECK_FALSE(is_rate_limit(
      {503, {{"retry-after", "1"}, {"content-type", "application/problem+json"}}, ""}));
}

TEST_CASE("a pause holds for one place and is announced once, without the password") {
  std::vector<std::string> told;
  RateLimits limits({"http://u:secret@h/a", "http://h/b"},
                    [&told](const std::string& note) { told.push_back(note); });
  for (int connection = 0; connection < 4; ++connection)
    limits.refused("http://u:secret@h/a/x", come_back_in(40), kFirstRefusal);
  CHECK(limits.ask_again("http://u:secret@h/a/y") == kFirstRefusal + std::chrono::seconds(40));
  CHECK(limits.ask_again("http://h/b/x") < kFirstRefusal);
  REQUIRE(told.size() == 1);
  CHECK_THAT(told[0], Catch::Contains("http://h/a") && Catch::Contains("40.0 s"));
}

TEST_CASE("pauses that are not stated double, and start over after an answer") {
  RateLimits limits({}, {});
  auto now = kFirstRefusal;
  const auto pause = [&] {
    limits.refused("u", {429, {}, ""}, now);
    const auto before = std::exchange(now, limits.ask_again("u"));
    return (now - before) / std::chrono::seconds(1);
  };
  for (const int seconds : {1, 2, 4, 8, 16, 32, 60, 60}) CHECK(pause() == seconds);
  limits.answered("u");
  for (int count = 0; count < RateLimits::kMostPauses; ++count)
    CHECK((pause() == 1) == (count == 0));
  CHECK_THROWS_AS(pause(), WaitTooLong);
}

TEST_CASE("no place is waited for longer than an hour") {
  RateLimits limits({}, {});
  CHECK_THROWS_WITH(limits.refused("u", come_back_in(7200), kFirstRefusal), Catch::Contains("2 h"));
  limits.refused("u", come_back_in(3600), kFirstRefusal);
  CHECK_THROWS_AS(limits.refused("u", come_back_in(1), limits.ask_again("u")), WaitTooLong);
}
