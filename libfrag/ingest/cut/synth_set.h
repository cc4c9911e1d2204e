// SPDX-License-Identifier: Apache-2.0
//
// Writes a folder of synthetic micrographs, with one subfolder per class.
#pragma once

#include <cstdint>
#include <filesystem>

namespace frag {

struct SynthSetOptions {
  std::filesystem::path folder;  // must be empty or not exist
  std::uint32_t classes = 3;     // the first N of synth_classes(), at least 2
  std::uint32_t per_class = 8;   // images, in [1, 10000]
  std::int64_t width = 2272;     // pixels
  std::int64_t height = 1704;
  std::uint64_t seed = 1;
};

// Writes FOLDER/CLASS/CLASS-000.png, ... as grey PNGs. Errc::usage if options are out of range or
// the folder is not empty.
void write_synth_set(const SynthSetOptions& options);

}  // namespace frag
