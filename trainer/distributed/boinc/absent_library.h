// SPDX-License-Identifier: Apache-2.0
//
// Explains calls into libraries that a packed BOINC application omits; their functions are null.
#pragma once

namespace frag::boinc {

// Installs a SIGSEGV handler: a call of address 0, in any thread, prints advice and exits with the
// status of Errc::not_found. Other faults still crash. Does nothing outside a packed application.
void explain_calls_of_absent_libraries();

}  // namespace frag::boinc
