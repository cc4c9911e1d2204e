// SPDX-License-Identifier: Apache-2.0
//
// A BOINC project on this machine, driven by its own programs in PROJECT/bin.
#pragma once

#include "trainer/distributed/boinc/bridge/engine.h"
#include "trainer/distributed/boinc/bridge/folder.h"

namespace frag::bridge {

// Names in the project.
inline constexpr char kApplication[] = "fragtrain";
inline constexpr char kInputTemplate[] = "templates/fragtrain_in";

class BoincProject : public Engine {
 public:
  // A host that does not report within `deadline` seconds loses the unit to another host.
  BoincProject(Folder folder, std::int64_t deadline)
      : folder_(std::move(folder)), deadline_(deadline) {}

  void stage(const std::filesystem::path& file) override;
  void unstage(const std::string& name) override;
  void create(const std::vector<WorkUnit>& units) override;
  void cancel(const std::string& unit) override;
  std::vector<Finished> finished() override;
  void drop(const Finished& unit) override;

 private:
  void create_at_once(const std::vector<WorkUnit>& units) const;
  std::string run(std::vector<std::string> command, const std::string& input = "") const;
  std::string output_template(std::uint64_t largest_result) const;

  const Folder folder_;
  const std::int64_t deadline_;
};

// What the project's validator and assimilator call. `file` is the uploaded result, whose name
// begins with that of its unit.
//
// Throws Errc::bad_input if no result of the unit could look like this, so that the host is at
// fault.
void check_result_file(const Folder& folder, const std::filesystem::path& file);
// Puts the result where finished() finds it.
void collect_result(const Folder& folder, const std::filesystem::path& file);
void collect_failure(const Folder& folder, const std::string& unit);

}  // namespace frag::bridge
