// SPDX-License-Identifier: Apache-2.0
//
// Converts the notices of <frag/notice.h> to and from JSON. Pure functions.
#pragma once

#include <span>
#include "frag/notice.h"
#include "libfrag/base/events.h"
#include "libfrag/base/json.h"

namespace frag {

// Returns the notice as a JSON object, whose keys docs/reference/events.md lists.
Json to_json(const Notice& notice);
// Appends each notice that has a kind to the array `all`, with its "text", its "index" in
// `notices`, and "in", the name of the record's list that holds the texts.
void list_notices(std::span<const Notice> notices, const char* in, Json& all);
std::vector<std::string> texts_of(std::span<const Notice> notices);
// Returns {"notes": the text of each note, "notices": the details of those that have a kind}.
Json notes_json(std::span<const Notice> notes);
// Returns the messages of `told` as {"warnings", "notes", "notices"}. The notices also cover
// left-out images; `left_out` is the key under which the caller's record lists those images.
Json messages_json(const Transcript& told, const char* left_out);

// Parses the output of to_json(Notice). Throws Errc::bad_input, whose message begins with `what`.
Notice notice_from_json(const Json& json, const std::string& what);

}  // namespace frag
