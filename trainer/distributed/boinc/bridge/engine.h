// SPDX-License-Identifier: Apache-2.0
//
// What the bridge needs from a system that carries files to other machines and runs work there.
//
// One thread at a time. Every call throws Errc::io if the system fails, and can then be repeated.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag::bridge {

struct WorkUnit {
  std::string name;
  std::string task;                  // names of staged files
  std::string weights;               // the same
  std::uint64_t largest_result = 0;  // bytes
};

struct Finished {
  std::string unit;
  std::filesystem::path result;  // empty: it failed for good
};

class Engine {
 public:
  virtual ~Engine() = default;

  // Publishes an input file under its own name, which no other content may have had.
  virtual void stage(const std::filesystem::path& file) = 0;
  virtual void unstage(const std::string& name) = 0;

  // Skips units that exist already.
  virtual void create(const std::vector<WorkUnit>& units) = 0;
  // Also for a unit that does not exist or is finished.
  virtual void cancel(const std::string& unit) = 0;

  // Finished units that were not dropped yet.
  virtual std::vector<Finished> finished() = 0;
  virtual void drop(const Finished& unit) = 0;
};

}  // namespace frag::bridge
