// SPDX-License-Identifier: Apache-2.0
//
// Converts what earlier releases have stored in a project to the current formats, so that no other
// code needs to know the old ones. Any thread.
#pragma once

#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Returns a table's bytes recoded to UTF-8 from UTF-16, UTF-32 or Windows-1252, which releases up
// to 0.7.0 accepted. A workbook, and bytes that cannot be recoded, stay as they are.
std::string table_as_read_earlier(std::string bytes);

// Recodes a project's tables to UTF-8 if a release up to 0.7.0 has saved it last. Uploaded tables
// change in place. The user's own table of labels never changes: the settings name a converted copy
// instead, until the user has saved it as UTF-8. A failure is only a note.
void convert_earlier_tables(Project& project);

// Returns the original name of a table if `name` is its copy in UTF-8, and else `name` itself.
std::string own_name_of_table(const std::string& name);

// Returns the JSON of a prediction or a study for the page: messages name controls instead of
// command-line options, and an old study gets the titles and captions that it lacks.
std::string result_for_page(const std::string& json);

// Returns the record of a training for the page: texts name controls instead of options, and
// `notices` has the kind and position of each notice to which the page reacts. Up to 0.6.0, a
// record lacked the positions, and up to 0.5.0 it had only texts.
Json record_for_page(Json record);

}  // namespace frag::workbench
