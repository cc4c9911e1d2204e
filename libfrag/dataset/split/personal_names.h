// SPDX-License-Identifier: Apache-2.0
//
// Names that may identify a person and should not be published by accident. Pure functions;
// thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag {

// Why `text`, a group's name or a file's path, looks as if it named a person or a patient; nullopt
// if it does not. This is a hint for a reader, not a proof. It looks for
//   "a patient's number"   patient, subject, pat, mrn, pid, dob, born or ssn as a word, then digits
//   "a date"               1987-03-14, 14.03.1987, 19870314, 1900 to 2099
//   "a long number"        7 to 12 digits in a row that are neither a date nor a counter with
//                          leading zeros
//   "a person's name"      a last part of two capitalised words and digits only: Meyer_Anna,
//                          "Meyer, Anna", Anna.Meyer-2; not if one of the words is common in
//                          laboratories
//
// The extension is ignored, and letters beyond ASCII count as lower case.
std::optional<std::string> personal_hint(std::string_view text);

}  // namespace frag
