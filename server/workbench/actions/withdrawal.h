// SPDX-License-Identifier: Apache-2.0
//
// Takes files out of a shared project: by a plain removal, or by a withdrawal of consent.
#pragma once

#include "server/workbench/files/traces.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// Deletes files, but keeps models, and a record for a later withdrawal. Errors as paths_of().
void remove_files(Project& project, const NamedFiles& named);

// Counts the imported models. Their training images are unknown, so a withdrawal only reports them.
std::int64_t count_imported_models(const Project& project);

// Deletes what files_with_traces() has `found` for these marks, with the labels and all that was
// computed from it. Call it while no command of the project runs. It can be repeated after an
// interruption. Returns the numbers of deleted `files`, `models` and `results`, and of the
// `originals` in offered folders, which stay. `names` lists the `files`, the files `removed`
// before, and the `tables` that have lost rows. The caller must delete the `copies` on grids.
Json withdraw_files(Project& project, const TracedFiles& found, const Marks& marks);

// Returns a random id of the last `removal` and of the last `withdrawal`, if any. An open page
// notices by a changed id that files have left the project.
Json last_departures(const Project& project);

}  // namespace frag::workbench
