// SPDX-License-Identifier: Apache-2.0
//
// Reads the requests of a long-running command from standard input. A stop signal ends the wait
// with Errc::interrupted. One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace frag::trainer {

// Waits for a line of standard input, and returns it without its line break. Absent at the end.
std::optional<std::string> next_input_line();
// Fills all of `bytes` from standard input. Errc::bad_input if the input ends before.
void read_input(std::span<std::uint8_t> bytes);

// Starts a thread that ends the process within seconds, even if busy, once standard output has no
// reader. The end of the input cannot serve as that sign, since requests may be piped in.
void end_with_reader_of_output();

}  // namespace frag::trainer
