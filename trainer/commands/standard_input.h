// SPDX-License-Identifier: Apache-2.0
//
// Reads the requests of a command that stays. A stop signal ends the wait with Errc::interrupted.
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace frag::trainer {

// Without its line break. Absent at the end of the input.
std::optional<std::string> next_input_line();
// Fills all of `bytes`. Errc::bad_input if the input ends before.
void read_input(std::span<std::uint8_t> bytes);

// From now on, the process ends within seconds once nobody can read its answers, also while it is
// busy. The end of the input says nothing, since requests may be piped in.
void end_with_reader_of_output();

}  // namespace frag::trainer
