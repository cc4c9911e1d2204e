// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/printer.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <map>
#include <span>
#include <string_view>
#include <utility>

#include "libfrag/base/notice.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag::cli {
namespace {

// Not through stderr, which programs keep free of terminal commands (libfrag/cli/safe_output.h).
void write_to_errors(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(STDERR_FILENO, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;  // the reader has gone
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

// A line that wraps could not be drawn over.
std::string bar_line(const Event& event) {
  constexpr std::size_t kBarWidth = 20, kEllipsis = 4, kLeastColumns = 20;
  std::string line = event.text;
  if (const std::optional<double>& fraction = event.progress.fraction) {
    const auto filled = static_cast<std::size_t>(*fraction * kBarWidth);
    line = "[" + std::string(filled, '#') + std::string(kBarWidth - filled, '.') + "] " + line;
  }
  winsize size{};
  const bool is_known = ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0;
  return one_line(line,
                  is_known && size.ws_col >= kLeastColumns ? size.ws_col - kEllipsis : line.size());
}

// Reasons that differ only in names of files and in numbers are one.
std::string fate_of(const Event& left_out) {
  std::vector<std::string> words = split_text(left_out.reason, ' ');
  std::erase_if(words, [](const std::string& word) {
    return word.find_first_of("0123456789/._") != std::string::npos;
  });
  return join(words, " ");
}

Json or_null(const std::optional<double>& number) {
  return number ? Json(*number) : Json();
}

}  // namespace

Printer::Printer(PrintStyle style)
    : style_(std::move(style)), listener_([this](const Event& event) { print(event); }) {}

Printer::~Printer() {
  print_left_out();
}

void Printer::print_left_out() {
  constexpr std::size_t kMostNamed = 10, kExamples = 3;
  std::map<std::string, std::vector<const Event*>> by_fate;
  for (const Event& one : left_out_) by_fate[fate_of(one)].push_back(&one);
  for (const Event& one : left_out_) {
    const std::vector<const Event*>& alike = by_fate[fate_of(one)];
    std::string line = one.text;
    if (alike.size() > kMostNamed) {
      if (&one != alike.front()) continue;
      line = "left out " + count_of(alike.size(), "image") + " (";
      for (const Event* example : std::span(alike).first(kExamples))
        line += example->subject + ", ";
      line += "...) for one reason, as the first: " + one.reason;
    }
    clear_bar();
    write_to_errors(printable(line) + "\n");
    logged_ = Clock::now();
  }
  left_out_.clear();
}

void Printer::print(const Event& event) {
  if (event.kind == Event::Kind::progress && !style_.shows_progress) return;
  if (style_.as_json) return write_to_errors(printable(json_text(to_json(event))) + "\n");
  if (event.kind == Event::Kind::left_out) return left_out_.push_back(event);
  constexpr std::chrono::seconds kLongestWait(10);
  if (event.kind != Event::Kind::progress || Clock::now() - logged_ > kLongestWait)
    print_left_out();
  if (event.kind == Event::Kind::progress) return print_progress(event);
  if (event.is_detail && !style_.shows_details) return;
  clear_bar();
  logged_ = Clock::now();
  const std::string line = printable(line_of(event, style_.program)) + "\n";
  const bool is_output = event.kind == Event::Kind::result || event.kind == Event::Kind::choice;
  if (!is_output || style_.output_is_data) return write_to_errors(line);
  std::fputs(line.c_str(), stdout);
  std::fflush(stdout);
}

void Printer::print_progress(const Event& event) {
  if (event.progress.has_ended) return clear_bar();
  if (::isatty(STDERR_FILENO) == 1) {
    shows_bar_ = true;
    return write_to_errors("\r" + bar_line(event) + "\033[K");
  }
  if (style_.log_pause.count() == 0 || Clock::now() - logged_ < style_.log_pause) return;
  logged_ = Clock::now();
  write_to_errors(one_line(event.text, event.text.size()) + "\n");
}

void Printer::clear_bar() {
  if (std::exchange(shows_bar_, false)) write_to_errors("\r\033[K");
}

std::string line_of(const Event& event, const std::string& program) {
  switch (event.kind) {
    case Event::Kind::note:
      return "note: " + event.text;
    case Event::Kind::warning:
      return "warning: " + event.text;
    case Event::Kind::error:
      return program + ": " + event.text;
    default:
      return event.text;
  }
}

Json to_json(const Event& event) {
  Json json{{"event", name_of(event.kind)}, {"text", event.text}};
  if (event.is_detail) json["detail"] = true;
  if (!event.notice.kind.empty()) json["notice"] = frag::to_json(event.notice);
  const Event::Progress& progress = event.progress;
  switch (event.kind) {
    case Event::Kind::choice:
      json.update({{"topic", event.subject}, {"chosen", event.chosen}, {"reason", event.reason}});
      break;
    case Event::Kind::left_out:
      json.update({{"image", event.subject}, {"reason", event.reason}});
      break;
    case Event::Kind::progress:
      json.update({{"fraction", or_null(progress.fraction)},
                   {"seconds_left", or_null(progress.seconds_left)},
                   {"phase", event.subject},
                   {"done", progress.done},
                   {"total", progress.total},
                   {"unit", progress.unit},
                   {"ended", progress.has_ended}});
      break;
    case Event::Kind::error:
      json["code"] = name_of(event.code);
      break;
    default:
      break;
  }
  return json;
}

std::optional<Event> event_from_json(const Json& json) {
  if (!json.is_object() || !json.contains("event") || !json.value("text", Json()).is_string())
    return std::nullopt;
  for (int number = 0; number <= static_cast<int>(Event::Kind::error); ++number) {
    const auto kind = static_cast<Event::Kind>(number);
    if (json["event"] != name_of(kind)) continue;
    return Event{.kind = kind,
                 .text = json["text"].get<std::string>(),
                 .is_detail = json.value("detail", Json()) == true};
  }
  return std::nullopt;
}

}  // namespace frag::cli
