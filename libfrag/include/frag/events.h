// SPDX-License-Identifier: Apache-2.0
//
// The messages of libfrag while it works: notes, warnings, choices and progress. The library prints
// nothing. It passes each event to a Listener, and drops the event if there is none.
//
//   const frag::Listener listener([](const frag::Event& event) {
//     if (event.kind == frag::Event::Kind::warning) std::cerr << event.text << "\n";
//   });
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "frag/error.h"

namespace frag {

struct Event {
  enum class Kind {
    status,    // what the work does or waits for, such as a download; no result depends on it
    result,    // an intermediate result, such as the loss of an epoch
    choice,    // something that was found or decided without asking
    note,      // something to know about the data or the result
    warning,   // a reason to doubt the result
    left_out,  // an image that cannot be used
    progress,
    error,  // why a program ends; functions throw an Error instead
  };

  struct Progress {
    std::uint64_t done = 0, total = 0;  // work items of the current phase; a total of 0 is unknown
    std::string unit{};                 // what `done` and `total` count, such as "images"
    // The finished part of the work, from 0 to 1. In train(), it covers the whole run and never
    // falls; elsewhere, the current phase. It and `seconds_left` are absent until estimated.
    std::optional<double> fraction{};
    std::optional<double> seconds_left{};
    bool has_ended = false;  // the work has finished or failed, so a bar can be removed
  };

  Kind kind = Kind::note;
  std::string text{};     // the whole event, for people; it may contain any text of a user's files
  std::string subject{};  // the topic of a choice, the image that is left out, or the current phase
  std::string chosen{};   // for Kind::choice: the value that was chosen
  std::string reason{};   // why the choice was made, or why the image is left out
  bool is_detail = false;  // true if only verbose output should show the event
  Progress progress{};
  Errc code = Errc::internal;  // for Kind::error: the code of the error
  // The note, warning, error or reason to leave an image out, as data. Its kind may be empty.
  Notice notice{};
};

// The name of `kind` in machine-readable output, for example "left_out".
const char* name_of(Event::Kind kind);

// Passes the events of all threads to `receive` while it exists, and hides any earlier Listener.
// Calls come from any thread, but one at a time. `receive` must not throw, and should return soon.
class Listener {
 public:
  explicit Listener(std::function<void(const Event&)> receive);
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

 private:
  std::function<void(const Event&)> receive_;
};

}  // namespace frag
