// SPDX-License-Identifier: Apache-2.0
//
// A project's application leaves libraries out. The loader gives their functions the address 0.
#pragma once

namespace frag::boinc {

// From now on, a call of such a function, in any thread, prints what to do and ends the program
// with the status of Errc::not_found. Other faults remain crashes. Does nothing in a fragtrain that
// the host has installed.
void explain_calls_of_absent_libraries();

}  // namespace frag::boinc
