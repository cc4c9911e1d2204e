// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/client_link.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstring>
#include <thread>

#include "frag/stop.h"
#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::boinc;

namespace {

constexpr std::size_t kChannel = 1024;

// The client's end of the shared memory.
class Client {
 public:
  Client() {
    const int file = ::open((folder_ / "boinc_mmap_file").c_str(), O_RDWR | O_CREAT, 0600);
    REQUIRE(::ftruncate(file, 8 * kChannel) == 0);
    memory_ = static_cast<char*>(
        ::mmap(nullptr, 8 * kChannel, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
    ::close(file);
  }
  ~Client() { ::munmap(memory_, 8 * kChannel); }

  Slot slot() const { return Slot(folder_.path()); }

  void order(const std::string& message) {
    std::memcpy(memory_ + 1, message.c_str(), message.size() + 1);
    std::atomic_ref<char>(memory_[0]).store(1);
    wait([&] { return std::atomic_ref<char>(memory_[0]).load() == 0; });
  }

  // The next report of the program.
  std::string report() {
    char& flag = memory_[5 * kChannel];
    std::atomic_ref<char>(flag).store(0);
    wait([&] { return std::atomic_ref<char>(flag).load() == 1; });
    return memory_ + 5 * kChannel + 1;
  }

  template <class Condition>
  static void wait(const Condition& condition) {
    for (int i = 0; i < 6000 && !condition(); ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    REQUIRE(condition());
  }

 private:
  test::TempDir folder_;
  char* memory_;
};

}  // namespace

TEST_CASE("a program tells the client how far it is") {
  Client client;
  ClientLink link(client.slot());
  link.report(0.25, 0);
  client.report();  // may be older
  const std::string text = client.report();
  CHECK(text.find("<fraction_done>2.5") != std::string::npos);
  CHECK(text.find("<checkpoint_cpu_time>0.0") != std::string::npos);
  link.report(0.5, 0.5);
  client.report();
  CHECK(client.report().find("<checkpoint_cpu_time>0.0") == std::string::npos);
}

TEST_CASE("a suspended program waits until it may resume") {
  Client client;
  ClientLink link(client.slot());
  client.order("<suspend/>\n");
  std::atomic<bool> resumed{false};
  std::thread training([&] {
    link.wait_while_suspended();
    resumed = true;
  });
  std::this_thread::sleep_for(std::chrono::milliseconds(300));
  CHECK(!resumed);
  client.order("<resume/>\n");
  training.join();
  CHECK(resumed);
}

TEST_CASE("a client can end a program, even a suspended one") {
  Client client;
  ClientLink link(client.slot());
  client.order("<suspend/>\n");
  client.order("<quit/>\n");
  link.wait_while_suspended();
  CHECK(stop_requested());
  withdraw_stop();
}

TEST_CASE("a program runs only if the slot's client started it") {
  const Client client;
  const bool orphan = GENERATE(false, true);
  const std::string process = std::to_string(orphan ? ::getpid() : ::getppid());
  write_file_atomic(client.slot().folder() / "init_data.xml",
                    "<app_init_data><client_pid>" + process + "</client_pid></app_init_data>");
  const ClientLink link(client.slot());
  CHECK(stop_requested() == orphan);
  withdraw_stop();
}
