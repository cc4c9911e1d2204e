// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/printer.h"

#include <fcntl.h>
#include <unistd.h>
#include <catch2/catch.hpp>

#include <thread>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"
#include "tests/support/support.h"

using namespace frag;
using namespace std::chrono_literals;

namespace {

// What it prints on standard error.
std::string printed(const cli::PrintStyle& style, const std::function<void()>& work) {
  const test::TempDir dir;
  const int before = ::dup(STDERR_FILENO);
  const int file = ::creat((dir / "log").c_str(), 0600);
  ::dup2(file, STDERR_FILENO);
  {
    const cli::Printer printer(style);
    work();
  }
  ::dup2(before, STDERR_FILENO);
  ::close(before);
  ::close(file);
  return read_file(dir / "log");
}

void one_step() {
  Progress progress("compare", 3000, "images");
  std::this_thread::sleep_for(2ms);
  progress.add(1200);
}

void all_kinds() {
  tell_status("waiting");
  tell_result("epoch 1");
  tell({.kind = Event::Kind::choice, .text = "tile 64", .subject = "tile", .is_detail = true});
  tell_warning("\033[2J\xff");
  tell_left_out("a\n.png", "torn");
  tell({.kind = Event::Kind::error, .text = "no images", .code = Errc::not_found});
}

}  // namespace

TEST_CASE("a log gets plain lines of progress, if the work is long") {
  CHECK_THAT(printed({.log_pause = 1ms}, one_step),
             Catch::Matches("compare 1,200/3,000 images, [ -~]*/s\n"));
  CHECK(printed({.log_pause = 1h}, one_step).empty());
  CHECK(printed({.log_pause = 0ms}, one_step).empty());
  CHECK(printed({.shows_progress = false, .log_pause = 1ms}, one_step).empty());
}

TEST_CASE("people get a line for each event, which cannot control their terminal") {
  CHECK(printed({.program = "frag", .output_is_data = true, .shows_details = false}, all_kinds) ==
        "waiting\nepoch 1\nwarning: \\u001b[2J\\xFF\nleft out a\n.png: torn\n"
        "frag: no images\n");
}

TEST_CASE("programs get every event as one line of JSON") {
  const auto lines = split_text(trimmed(printed({.as_json = true, .shows_details = false},
                                                [] {
                                                  all_kinds();
                                                  one_step();
                                                })),
                                '\n');
  std::vector<Json> events;
  std::vector<std::string> kinds;
  for (const std::string& line : lines) {
    const auto event = cli::event_from_json(events.emplace_back(parse_json(line, "a line")));
    kinds.emplace_back(event ? name_of(event->kind) : "?");
  }
  REQUIRE(join(kinds, " ") == "status result choice warning left_out error progress progress");
  CHECK(events[2]["detail"] == true);
  CHECK(events[4]["image"] == "a\n.png");
  CHECK(events[5]["code"] == "not_found");
  CHECK(events[6]["fraction"] == 0.4);
  CHECK(events[7]["ended"] == true);
  CHECK_FALSE(cli::event_from_json({{"event", "of a later version"}, {"text", ""}}));
}
