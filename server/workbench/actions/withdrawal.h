// SPDX-License-Identifier: Apache-2.0
//
// Takes files out of a shared project.
#pragma once

#include "server/workbench/files/traces.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// Errors as paths_of().
void remove_files(Project& project, const NamedFiles& named);

// Nobody knows what they have learned from, so a withdrawal leaves them, and says so.
std::int64_t count_imported_models(const Project& project);

// Removes what files_with_traces() has found for these marks, with the labels and all that was
// computed from it. Call it while no command of the project runs. It can be repeated after an
// interruption. Returns the numbers of `files`, `models` and `results` that it has deleted, and of
// the `originals` in offered folders, which stay. `names` lists the `files`, the files `removed`
// before, and the `tables` that have lost rows. `copies` is as copies_on_grids(); the caller
// deletes those.
Json withdraw_files(Project& project, const TracedFiles& found, const Marks& marks);

// A random text for the last `removal` and for the last `withdrawal`, if there was one. Open pages
// compare them with those that they know.
Json last_departures(const Project& project);

}  // namespace frag::workbench
