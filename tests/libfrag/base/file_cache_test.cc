// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/file_cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <thread>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "tests/support/support.h"

using namespace frag;

namespace {

std::string digest_for(std::size_t number) {
  return sha256_hex(std::to_string(number));
}

// Adds a file of 100 bytes.
std::filesystem::path add_to(FileCache& cache, std::size_t number) {
  const std::string digest = digest_for(number);
  test::write_text(cache.place_for(digest), std::string(100, 'x'));
  return cache.keep(cache.place_for(digest), digest, ".png");
}

std::uint64_t bytes_in(const std::filesystem::path& folder) {
  std::uint64_t bytes = 0;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) bytes += entry.file_size();
  return bytes;
}

}  // namespace

TEST_CASE("the work of a cache per file does not grow with it, full or not") {
  const test::TempDir dir;
  FileCache cache(dir.path(), GENERATE(20'000U, 1'000'000U));
  for (std::size_t number = 0; number < 1000; ++number) add_to(cache, number);
  CHECK(cache.examined() < 5 * 1000);
}

TEST_CASE("caches that share a folder keep its limit together") {
  const test::TempDir dir;
  FileCache one(dir.path(), 5050), two(dir.path(), 5050);
  for (std::size_t number = 0; number < 200; ++number) {
    add_to(number % 3 == 0 ? one : two, number);
    REQUIRE(bytes_in(dir.path()) <= 5050);
  }
  std::vector<std::jthread> threads;
  for (std::size_t t = 0; t < 4; ++t) {
    threads.emplace_back([&, t] {
      for (std::size_t i = t; i < 400; i += 4) add_to(t % 2 == 0 ? one : two, 200 + i);
    });
  }
  threads.clear();
  CHECK(bytes_in(dir.path()) <= 5050);
  CHECK(bytes_in(dir.path()) >= 5000);
}

TEST_CASE("the least recently used file leaves the cache first") {
  const test::TempDir dir;
  FileCache cache(dir.path(), 2050);
  const auto past = std::filesystem::file_time_type::clock::now() - std::chrono::hours(1);
  for (std::size_t number = 0; number < 20; ++number)
    std::filesystem::last_write_time(add_to(cache, number), past + std::chrono::seconds(number));
  REQUIRE(cache.find(digest_for(0), ".png"));
  add_to(cache, 20);
  CHECK(cache.find(digest_for(0), ".png"));
  CHECK_FALSE(cache.find(digest_for(1), ".png"));
  CHECK(cache.find(digest_for(2), ".png"));
}

TEST_CASE("a cache evicts files that it did not add, but never the user's") {
  const test::TempDir dir;
  test::write_text(dir / "thesis.txt", std::string(1000, 'x'));
  test::write_text(dir / (digest_for(1) + ".png"), std::string(1000, 'x'));
  test::write_text(dir / ".size", "0" + std::string(19, ' '));
  FileCache cache(dir.path(), 500);
  CHECK(std::filesystem::exists(add_to(cache, 2)));
  CHECK_FALSE(cache.find(digest_for(1), ".png"));
  CHECK(std::filesystem::exists(dir / "thesis.txt"));
}

TEST_CASE("a process that is suspended while it counts does not stop the others") {
  const frag::test::TempDir dir;
  frag::FileCache cache(dir.path(), 1000);
  const int suspended = ::open((dir / ".size").c_str(), O_RDWR | O_CREAT, 0600);
  REQUIRE(::flock(suspended, LOCK_EX) == 0);
  for (int i = 0; i < 50; ++i) {
    const std::string digest = frag::sha256_hex(std::to_string(i));
    frag::write_file_atomic(cache.place_for(digest), std::string(100, 'x'));
    cache.keep(cache.place_for(digest), digest, ".png");
  }
  ::close(suspended);
  CHECK(cache.find(frag::sha256_hex("49"), ".png"));
  CHECK(std::distance(std::filesystem::directory_iterator(dir.path()), {}) <= 11);
}
