// SPDX-License-Identifier: Apache-2.0
//
// Brings what earlier releases have stored in a project into today's form, so that nothing else
// needs to know those forms. Any thread.
#pragma once

#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// The bytes of a table in UTF-8. Up to 0.7.0, they could also be in UTF-16 or Windows-1252.
// A workbook stays as it is.
std::string table_as_read_earlier(std::string bytes);

// Converts such tables if an earlier release has saved the project last. Uploaded ones change in
// place. The user's own table of labels never changes: the settings name a converted copy instead,
// until the user has saved it as UTF-8. A failure is only a note.
void convert_earlier_tables(Project& project);

// The name that a table has among the images, also if `name` is that of its converted copy.
std::string own_name_of_table(const std::string& name);

// The JSON of a prediction or a study, whose messages name controls instead of options. A study
// has all that the page needs of it.
std::string result_for_page(const std::string& json);

// The record of a training, whose texts name controls instead of options. It has the kind and the
// place of each notice to which the page reacts. Up to 0.6.0, a record lacked those places, and up
// to 0.5.0 it had only texts.
Json record_for_page(Json record);

}  // namespace frag::workbench
