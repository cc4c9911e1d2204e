// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/events.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <utility>

#include "frag/error.h"
#include "libfrag/base/given_paths.h"

namespace frag {
namespace {

struct Listeners {
  std::recursive_mutex mutex;  // guards `all`, and lets one event pass at a time
  std::vector<const std::function<void(const Event&)>*> all;
};

// It is never destroyed, because threads may still tell events while the process ends.
Listeners& listeners() {
  static auto* const of_process = new Listeners;
  return *of_process;
}

thread_local Transcript* g_transcript = nullptr;

bool is_of_record(Event::Kind kind) {
  using enum Event::Kind;
  return kind == choice || kind == note || kind == warning || kind == left_out;
}

void tell_notice(Event::Kind kind, const Notice& notice) {
  const Notice shown = with_given_paths(notice);
  tell({.kind = kind, .text = shown.text(), .notice = shown});
}

}  // namespace

const char* name_of(Event::Kind kind) {
  constexpr std::array kNames{"status",  "result",   "choice",   "note",
                              "warning", "left_out", "progress", "error"};
  return kNames.at(static_cast<std::size_t>(kind));
}

Listener::Listener(std::function<void(const Event&)> receive) : receive_(std::move(receive)) {
  const std::lock_guard lock(listeners().mutex);
  listeners().all.push_back(&receive_);
}

Listener::~Listener() {
  const std::lock_guard lock(listeners().mutex);
  std::erase(listeners().all, &receive_);
}

void tell(const Event& event) {
  for (Transcript* one = g_transcript; one != nullptr && is_of_record(event.kind);
       one = one->outer_) {
    one->events_.push_back(event);
    if (one->mode_ == Transcript::Mode::holds_back) return;
  }
  const std::lock_guard lock(listeners().mutex);
  if (!listeners().all.empty()) (*listeners().all.back())(event);
}

void tell_status(const std::string& text) {
  tell({Event::Kind::status, text});
}

void tell_result(const std::string& text) {
  tell({Event::Kind::result, text});
}

void tell_note(const Notice& notice) {
  tell_notice(Event::Kind::note, notice);
}

void tell_note_once(const Notice& notice) {
  const std::string text = with_given_paths(notice).text();
  if (g_transcript == nullptr ||
      std::ranges::count(g_transcript->events(), text, &Event::text) == 0)
    tell_note(notice);
}

void tell_notes(const std::vector<std::string>& texts, const Notices& notices) {
  for (const std::string& text : texts) tell_note(notices.of(text));
}

void tell_warning(const Notice& notice) {
  tell_notice(Event::Kind::warning, notice);
}

static std::atomic<bool> g_expects_answers = false;

void expect_answers(bool someone_is_there) {
  g_expects_answers = someone_is_there;
}

void ask_or_warn(const Notice& question) {
  if (g_expects_answers) throw Error(Errc::bad_input, question);
  tell_warning(question);
}

void tell_left_out(const std::string& image, const Notice& reason) {
  tell({.kind = Event::Kind::left_out,
        .text = "left out " + image + ": " + reason.text(),
        .subject = image,
        .reason = reason.text(),
        .notice = reason});
}

Transcript::Transcript(Mode mode) : mode_(mode), outer_(std::exchange(g_transcript, this)) {}

Transcript::~Transcript() {
  g_transcript = outer_;
}

std::vector<std::string> Transcript::texts(Event::Kind kind) const {
  std::vector<std::string> all;
  for (const Event& event : events_) {
    if (event.kind == kind) all.push_back(event.text);
  }
  return all;
}

}  // namespace frag
