// SPDX-License-Identifier: Apache-2.0
//
// Makes messages name the path that the user gave, such as an archive, instead of the temporary
// folder that stands for it. Thread-safe.
#pragma once

#include <string>

#include "frag/notice.h"

namespace frag {

// Makes later errors and notes show the path `given` in place of `temporary`. The replacement stays
// after the temporary folder is gone, because errors outlive that folder.
void show_path_as(const std::string& temporary, const std::string& given);

std::string with_given_paths(std::string text);
Notice with_given_paths(Notice notice);

}  // namespace frag
