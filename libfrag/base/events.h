// SPDX-License-Identifier: Apache-2.0
//
// Tells the events of <frag/events.h>, and keeps them for the record of a run. Only programs print;
// libfrag/cli/printer.h does it for them. Any thread.
#pragma once

#include <string>
#include <vector>

#include "frag/events.h"

namespace frag {

void tell(const Event& event);

void tell_status(const std::string& text);
void tell_result(const std::string& text);
void tell_note(const Notice& notice);
// Unless a Transcript of this thread has it already.
void tell_note_once(const Notice& notice);
// The public results of a cut have texts, and their data beside them.
void tell_notes(const std::vector<std::string>& texts, const Notices& notices = {});
void tell_warning(const Notice& notice);
// For a doubt with a safe side. If someone is there to answer, it throws the question as
// Errc::bad_input. Otherwise it is a warning, and the caller goes on.
void ask_or_warn(const Notice& question);
// A program calls this before its work.
void expect_answers(bool someone_is_there);
void tell_left_out(const std::string& image, const Notice& reason);

// Keeps the choices, notes, warnings and left-out images that this thread tells while it exists.
// Make it on the stack. An outer one also gets what an inner one passes on.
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
