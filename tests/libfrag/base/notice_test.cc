// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/notice.h"

#include <catch2/catch.hpp>

#include "libfrag/base/events.h"

using namespace frag;

namespace {

Notice dark_image() {
  return {"dark",
          "{} is dark",
          {"cut with {}, not {}", {{"contrast", "stretch"}, {"labels", "a b"}, {"bits"}}},
          {{"images", 2}}};
}

}  // namespace

TEST_CASE("a remedy is worded as options, and users' braces stay") {
  CHECK(dark_image().after("a.png: ").text() ==
        "a.png: {} is dark; cut with --contrast stretch or --labels 'a b' or --bits, not {}");
  CHECK(notice_from_json(to_json(dark_image()), "it") == dark_image());
}

TEST_CASE("a notice keeps its data in an error, in a list of texts and in an event") {
  const Error error(Errc::bad_input, dark_image());
  CHECK(error.what() == dark_image().text());
  CHECK(error.notice() == dark_image());
  CHECK(Error(Errc::io, "plain").notice() == Notice("plain"));

  Notices notices;
  const std::vector texts{notices.add(dark_image()), notices.add("plain")};
  const Transcript told(Transcript::Mode::holds_back);
  tell_notes(texts, notices);
  CHECK(told.texts(Event::Kind::note) == texts);
  Json listed = to_json(dark_image());
  listed.update({{"text", texts[0]}, {"in", "notes"}, {"index", 0}});
  CHECK(messages_json(told, "skipped")["notices"] == Json::array({listed}));
}
