// SPDX-License-Identifier: Apache-2.0
//
// Logging: sends the events of <frag/events.h> to the newest Listener, and records them for a run.
// Libraries never print; programs do, with libfrag/cli/printer.h. Thread-safe.
#pragma once

#include <string>
#include <vector>

#include "frag/events.h"

namespace frag {

void tell(const Event& event);

void tell_status(const std::string& text);
void tell_result(const std::string& text);
void tell_note(const Notice& notice);
// Logs a note, unless this thread's innermost Transcript already has an event with its text.
void tell_note_once(const Notice& notice);
// Logs each text as a note, with the kind, figures and remedy that `notices` has for that text.
void tell_notes(const std::vector<std::string>& texts, const Notices& notices = {});
void tell_warning(const Notice& notice);
// For a question with a safe default. Throws `question` as Errc::bad_input if expect_answers(true)
// was called. Otherwise logs it as a warning and returns, so the caller uses the default.
void ask_or_warn(const Notice& question);
// Sets whether a user can answer, so that ask_or_warn() throws. A program calls it before its work.
void expect_answers(bool someone_is_there);
void tell_left_out(const std::string& image, const Notice& reason);

// Records the choices, notes, warnings and left-out images that this thread logs during its life.
// Make it on the stack. With Mode::holds_back, they reach no outer Transcript and no Listener.
class Transcript {
 public:
  enum class Mode { passes_on, holds_back };

  explicit Transcript(Mode mode = Mode::passes_on);
  ~Transcript();
  Transcript(const Transcript&) = delete;
  Transcript& operator=(const Transcript&) = delete;

  const std::vector<Event>& events() const { return events_; }
  std::vector<std::string> texts(Event::Kind kind) const;

 private:
  friend void tell(const Event& event);

  const Mode mode_;
  Transcript* const outer_;
  std::vector<Event> events_;
};

}  // namespace frag
