// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/energy.h"

#include <unistd.h>
#include <catch2/catch.hpp>

#include <atomic>
#include <fstream>
#include <thread>

using namespace frag;
namespace fs = std::filesystem;

namespace {

// A folder like /sys/class/powercap.
class Powercap {
 public:
  Powercap() : folder_(fs::temp_directory_path() / ("powercap-" + std::to_string(::getpid()))) {}
  ~Powercap() { fs::remove_all(folder_); }

  void set(const std::string& zone, const std::string& name, std::uint64_t microjoules) const {
    fs::create_directories(folder_ / zone);
    std::ofstream(folder_ / zone / "name") << name << "\n";
    std::ofstream(folder_ / zone / "max_energy_range_uj") << "1000000000\n";
    std::ofstream(folder_ / zone / "next") << microjoules << "\n";
    fs::rename(folder_ / zone / "next", folder_ / zone / "energy_uj");
  }
  const fs::path& folder() const { return folder_; }

 private:
  const fs::path folder_;
};

}  // namespace

TEST_CASE("energy is the sum over processors and memory since the last look") {
  const Powercap machine;
  machine.set("intel-rapl:0", "package-0", 5'000'000);
  machine.set("intel-rapl:0:0", "core", 4'000'000);
  machine.set("intel-rapl:0:1", "dram", 1'000'000);
  machine.set("intel-rapl-mmio:0", "package-0", 5'000'000);
  EnergyMeter meter(machine.folder());
  CHECK(meter.take() == 0.0);
  machine.set("intel-rapl:0", "package-0", 8'000'000);
  machine.set("intel-rapl:0:0", "core", 6'000'000);
  machine.set("intel-rapl:0:1", "dram", 1'500'000);
  CHECK(meter.take() == 3.5);
  CHECK(meter.take() == 0.0);
}

TEST_CASE("a counter that started again is noticed") {
  const Powercap machine;
  machine.set("intel-rapl:0", "package-0", 999'000'000);
  EnergyMeter meter(machine.folder());
  machine.set("intel-rapl:0", "package-0", 1'000'000);
  CHECK(meter.take() == 2.0);
}

TEST_CASE("a machine that counts no energy is named") {
  EnergyMeter meter("/nowhere");
  CHECK(!meter.take());
  CHECK(meter.problem().find("/nowhere") != std::string::npos);
}

TEST_CASE("a counter that starts again several times between two calls loses nothing") {
  const Powercap machine;
  machine.set("intel-rapl:0", "package-0", 0);
  std::atomic<int> looks = 0;
  EnergyMeter meter(machine.folder(), [&] { return ++looks * 0.001; });
  for (std::uint64_t joules = 900; joules <= 2700; joules += 900) {
    machine.set("intel-rapl:0", "package-0", joules % 1000 * 1'000'000);
    for (const int until = looks + 2; looks < until;)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  CHECK(meter.take() == 2700.0);
}

TEST_CASE("energy is unknown if the process stood still, or a counter vanished") {
  const Powercap machine;
  machine.set("intel-rapl:0", "package-0", 0);
  std::atomic<double> now = 0;
  EnergyMeter meter(machine.folder(), [&] { return now.load(); });
  now = 400;
  CHECK(!meter.take());
  machine.set("intel-rapl:0", "package-0", 2'000'000);
  CHECK(meter.take() == 2.0);
  fs::remove(machine.folder() / "intel-rapl:0/energy_uj");
  CHECK(!meter.take());
}

TEST_CASE("counters are read although files of sysfs state a wrong size") {
  const fs::path number = "/sys/devices/system/cpu/kernel_max";
  if (!fs::exists(number)) {
    WARN("SKIPPED: sysfs is not mounted");
    return;
  }
  const Powercap machine;
  machine.set("intel-rapl:0", "package-0", 0);
  fs::remove(machine.folder() / "intel-rapl:0/energy_uj");
  fs::create_symlink(number, machine.folder() / "intel-rapl:0/energy_uj");
  CHECK(EnergyMeter(machine.folder()).take() == 0.0);
}
