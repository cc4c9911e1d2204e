// SPDX-License-Identifier: Apache-2.0
//
// Prints the events of a program: for people on a terminal or in a log, or as lines of JSON for
// other programs (docs/reference/events.md).
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "frag/events.h"
#include "libfrag/base/json.h"

namespace frag::cli {

struct PrintStyle {
  std::string program{};        // begins the line of an error
  bool as_json = false;         // all events go to standard error, as lines of JSON
  bool output_is_data = false;  // results and choices go to standard error too
  bool shows_progress = true;
  bool shows_details = true;
  // The least time between progress lines if standard error is no terminal; 0: print no such lines.
  std::chrono::milliseconds log_pause = std::chrono::seconds(30);
};

// Prints the events of all threads to standard output and standard error while it exists.
class Printer {
 public:
  explicit Printer(PrintStyle style = {});
  ~Printer();

  // Change the style only while no other thread logs events.
  PrintStyle& style() { return style_; }

 private:
  using Clock = std::chrono::steady_clock;

  void print(const Event& event);
  void print_left_out();
  void print_progress(const Event& event);
  void clear_bar();

  PrintStyle style_;
  bool shows_bar_ = false;
  std::vector<Event> left_out_;              // delayed, to merge those with the same reason
  Clock::time_point logged_ = Clock::now();  // when the last line was printed
  const Listener listener_;                  // last, so that it is destroyed first
};

// Returns the event's text with its prefix, such as "warning: ", and without a newline.
std::string line_of(const Event& event, const std::string& program);

Json to_json(const Event& event);
// Parses the kind, text and is_detail from the output of to_json(Event); nullopt for other JSON.
std::optional<Event> event_from_json(const Json& json);

}  // namespace frag::cli
