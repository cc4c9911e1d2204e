// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/events.h"

#include <catch2/catch.hpp>

#include <future>
#include <thread>

#include "libfrag/base/progress.h"
#include "libfrag/base/text.h"

using namespace frag;

TEST_CASE("the newest listener gets the events of all threads") {
  std::string outer, inner;
  const Listener first([&](const Event& event) { outer += event.text; });
  {
    const Listener second([&](const Event& event) { inner += event.text; });
    std::thread([] { tell_note("a"); }).join();
  }
  tell_note("b");
  CHECK(inner == "a");
  CHECK(outer == "b");
}

TEST_CASE("a transcript keeps what its own thread says about the result") {
  std::string heard;
  const Listener listener([&](const Event& event) { heard += event.text; });
  const Transcript told;
  tell_note("a");
  tell_status("b");
  std::thread([] { tell_note("c"); }).join();
  {
    const Transcript held(Transcript::Mode::holds_back);
    tell_note("d");
    tell_status("e");
    CHECK(join(held.texts(Event::Kind::note), "") == "d");
  }
  tell_warning("f");
  CHECK(heard == "abcef");
  CHECK(told.events().size() == 2);
  CHECK(join(told.texts(Event::Kind::warning), "") == "f");
}

TEST_CASE("a whole run speaks during work that counts nothing, and ends with 1 if it succeeds") {
  const bool fails = GENERATE(false, true);
  std::promise<Event> first;
  bool has_spoken = false;
  Event last;
  const Listener listener([&](const Event& event) {
    if (event.subject == "think" && !std::exchange(has_spoken, true)) first.set_value(event);
    last = event;
  });
  try {
    const WholeRun run;
    expect_phase("think", 1e6);
    const Progress silent("think", 0, "");
    const Event spoken = first.get_future().get();
    CHECK(spoken.progress.fraction.value_or(1) < 0.5);
    CHECK_FALSE(spoken.progress.seconds_left);  // the plan alone is no estimate
    if (fails) throw Error(Errc::io, "the disk is full");
  } catch (const Error&) {
    CHECK(fails);
  }
  CHECK(last.progress.has_ended);
  CHECK(last.progress.fraction == (fails ? std::nullopt : std::optional(1.0)));
}
