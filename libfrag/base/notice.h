// SPDX-License-Identifier: Apache-2.0
//
// The notices of <frag/notice.h> as JSON. Pure functions.
#pragma once

#include <span>
#include "frag/notice.h"
#include "libfrag/base/events.h"
#include "libfrag/base/json.h"

namespace frag {

// docs/reference/events.md lists the keys.
Json to_json(const Notice& notice);
// Appends those that have a kind to `all`, each with its text, and with its place in the list `in`
// of the same record.
void list_notices(std::span<const Notice> notices, const char* in, Json& all);
std::vector<std::string> texts_of(std::span<const Notice> notices);
// The keys "notes" and "notices" of a record.
Json notes_json(std::span<const Notice> notes);
// The same and "warnings", for a record that lists the images it left out under the key `left_out`.
Json messages_json(const Transcript& told, const char* left_out);

// Errc::bad_input begins with `what`.
Notice notice_from_json(const Json& json, const std::string& what);

}  // namespace frag
