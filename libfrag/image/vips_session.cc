// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/vips_session.h"

namespace frag {
namespace {

std::mutex entrance;  // held while waiting for at_work, so that later callers wait too
std::shared_mutex at_work;

thread_local std::string* warnings = nullptr;

void initialise() {
  if (VIPS_INIT("libfrag") != 0) throw Error(Errc::internal, "libvips cannot be started");
  vips_concurrency_set(1);
  vips_cache_set_max(0);
  vips_block_untrusted_set(TRUE);
  // Allow the untrusted loaders that we need. Pixels are only read with a loader from our
  // allow-list, never with one that libvips chooses.
  for (const char* loader :
       {"VipsForeignLoadOpenslide", "VipsForeignLoadJp2k", "VipsForeignLoadPpm"}) {
    vips_operation_block_set(loader, FALSE);
  }
  // Warnings never reach the terminal. Those about damaged pixels are read through VipsWarnings.
  g_log_set_handler(
      "VIPS", G_LOG_LEVEL_WARNING,
      [](const char*, GLogLevelFlags, const char* text, void*) {
        if (warnings != nullptr) *warnings += std::string(text) + "\n";
      },
      nullptr);
}

// Frees the buffers that libvips keeps for each thread.
struct ThreadShare {
  ~ThreadShare() { vips_thread_shutdown(); }
};

}  // namespace

void start_vips() {
  static std::once_flag once;
  std::call_once(once, initialise);
  thread_local const ThreadShare share;
}

VipsTurn::VipsTurn(Kind kind) : kind_(kind) {
  const std::lock_guard in_order(entrance);
  if (kind_ == Kind::alone) {
    at_work.lock();
  } else {
    at_work.lock_shared();
  }
}

VipsTurn::~VipsTurn() {
  if (kind_ == Kind::alone) {
    at_work.unlock();
  } else {
    at_work.unlock_shared();
  }
}

VipsWarnings::VipsWarnings() {
  warnings = &text_;
}
VipsWarnings::~VipsWarnings() {
  warnings = nullptr;
}

std::string first_complaint(const vips::VError& error) {
  const std::string all(error.what()), first = all.substr(0, all.find('\n'));
  // libvips puts the name of its class or operation first, as in "VipsJpeg: premature end".
  const std::size_t colon = first.find(": ");
  return first.empty() ? first
                       : " (" + first.substr(colon == std::string::npos ? 0 : colon + 2) + ")";
}

}  // namespace frag
