// SPDX-License-Identifier: Apache-2.0
#include "server/laboratory/hosting/encoders.h"

#include <algorithm>

#include "libfrag/base/events.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/unicode.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

bool Encoders::is_settled(const std::string& purpose, bool retries) {
  constexpr std::chrono::minutes kPauseAfterFailure{10};
  const std::string& name =
      purpose == kForImages && !options_.encoder.empty() ? options_.encoder : purpose;
  if (std::filesystem::path(name).is_absolute()) return true;
  const std::lock_guard lock(mutex_);
  Download& download = downloads_[name];
  if (download.is_done || (download.failed && !retries)) return true;
  if (!download.process) {
    if (download.failed && Clock::now() < *download.failed + kPauseAfterFailure) return true;
    const std::string home = options_.encoders();
    const std::vector<std::string> command =
        ending_with_this_thread({"env", "HF_HOME=" + home, "HF_HUB_CACHE=" + home + "/hub",
                                 installed_program("fragtrain"), "models", "--download", name});
    download.process.emplace([&] {
      return std::make_unique<ChildProcess>(command, options_.state,
                                            options_.state / ("download-" + purpose + ".log"));
    });
  }
  const std::optional<int> status = (*download.process)->status();
  if (!status) return false;
  const std::string said = one_line((*download.process)->output(), 1000);
  download.process.reset();
  download.is_done = status == 0;
  download.failed = download.is_done ? std::nullopt : std::optional(Clock::now());
  download.is_done ? tell_status(said) : tell_warning("projects lack an encoder: " + said);
  return true;
}

bool Encoders::lacks_one() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(downloads_,
                             [](const auto& one) { return one.second.failed.has_value(); });
}

}  // namespace frag::workbench
