// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/absent_library.h"

#include <sys/auxv.h>
#include <sys/ucontext.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <string_view>

#include "libfrag/base/error.h"

namespace frag::boinc {
namespace {

constexpr std::string_view kAbsentLibrary =
    "fragtrain: the task needs a library that the project's application leaves out, for example "
    "to read a TIFF with JBIG compression; cut the dataset again with --strip, or let hosts use "
    "their own fragtrain\n";

bool runs_address_zero([[maybe_unused]] const ucontext_t& context) {
#if defined(__x86_64__)
  return context.uc_mcontext.gregs[REG_RIP] == 0;
#elif defined(__aarch64__)
  return context.uc_mcontext.pc == 0;
#else
  return false;  // no application is packed for it
#endif
}

void explain_fault(int number, siginfo_t* /*cause*/, void* context) {
  if (!runs_address_zero(*static_cast<const ucontext_t*>(context))) {
    std::signal(number, SIG_DFL);
    std::raise(number);
    return;
  }
  static std::atomic_flag is_explained;
  while (is_explained.test_and_set()) ::pause();  // another thread is ending the program
  [[maybe_unused]] const auto written =
      ::write(STDERR_FILENO, kAbsentLibrary.data(), kAbsentLibrary.size());
  ::_exit(exit_status(Errc::not_found));
}

}  // namespace

void explain_calls_of_absent_libraries() {
  // An application starts its own loader as the program, so the kernel loads none.
  if (::getauxval(AT_BASE) != 0) return;
  struct sigaction action {};
  action.sa_sigaction = explain_fault;
  action.sa_flags = SA_SIGINFO;
  ::sigaction(SIGSEGV, &action, nullptr);
}

}  // namespace frag::boinc
