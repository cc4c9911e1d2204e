// SPDX-License-Identifier: Apache-2.0
//
//   audit_benchmark FOLDER [IMAGES [COPIES]]
//
// Plants COPIES (default: 24) of each kind into up to IMAGES (default: 400) images of a folder,
// searches for them as `frag check` does, and prints how many it found. Every pair of different
// source images that it takes for the same view is printed too, because it may be a false alarm.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <iomanip>
#include <iostream>
#include <map>
#include <string>

#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/similarity/view_search.h"
#include "tests/libfrag/similarity/copies.h"

namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

struct Planted {
  std::size_t original = 0;
  const char* kind = nullptr;  // null: the original itself
};

// At most `most` images, spread evenly over the sorted folder.
std::vector<fs::path> choose_files(const fs::path& folder, std::size_t most) {
  std::vector<fs::path> all, chosen;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file() && frag::looks_like_image(entry.path().string()))
      all.push_back(entry.path());
  }
  std::sort(all.begin(), all.end());
  const std::size_t count = std::min(most, all.size());
  for (std::size_t i = 0; i < count; ++i) chosen.push_back(all[i * all.size() / count]);
  return chosen;
}

double seconds_since(Clock::time_point begin) {
  return std::chrono::duration<double>(Clock::now() - begin).count();
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 2) {
    std::cerr << "usage: audit_benchmark FOLDER [IMAGES [COPIES]]\n";
    return 2;
  }
  const fs::path folder = arguments[1];
  const std::vector<fs::path> files =
      choose_files(folder, count > 2 ? std::stoul(arguments[2]) : 400);
  const std::size_t copies = count > 3 ? std::stoul(arguments[3]) : 24;
  std::vector<frag::Image> originals;
  std::vector<frag::Sketch> sketches;
  std::vector<Planted> planted;
  for (const fs::path& file : files) {
    originals.push_back(frag::to_gray(frag::decode_image(frag::read_file(file))));
    planted.push_back({planted.size()});
  }
  const auto begin = Clock::now();
  for (const frag::Image& image : originals) sketches.push_back(frag::sketch_of(image));
  const double sketching = seconds_since(begin);
  frag::SplitMix64 random(1);
  for (const frag::test::CopyKind& kind : frag::test::copy_kinds()) {
    for (std::size_t i = 0; i < copies && !originals.empty(); ++i) {
      const std::size_t original = random.below(originals.size());
      sketches.push_back(frag::sketch_of(kind.make(originals[original], random.next())));
      planted.push_back({original, kind.name});
    }
  }
  const auto compared = Clock::now();
  const frag::ViewPairs found = frag::find_same_views(sketches);
  std::cout << files.size() << " images sketched in " << sketching << " s; with "
            << sketches.size() - files.size() << " copies compared in " << seconds_since(compared)
            << " s (" << found.candidates << " candidates)\n\n";

  // A copy is found if it is paired with its original or with another copy of it.
  std::vector<bool> is_found(sketches.size());
  std::map<frag::ViewVerdict, std::size_t> alarms;
  for (const frag::ViewPair& pair : found.pairs) {
    if (planted[pair.first].original == planted[pair.second].original) {
      if (pair.verdict == frag::ViewVerdict::same)
        is_found[pair.first] = is_found[pair.second] = true;
    } else if (planted[pair.second].kind == nullptr && pair.verdict != frag::ViewVerdict::little) {
      ++alarms[pair.verdict];
      std::cout << (pair.verdict == frag::ViewVerdict::same ? "same  " : "look  ")
                << fs::relative(files[pair.first], folder).string() << "  "
                << fs::relative(files[pair.second], folder).string() << "  weight "
                << pair.match.weight << ", " << pair.match.share << " of " << pair.match.blocks
                << " blocks\n";
    }
  }
  for (const frag::test::CopyKind& kind : frag::test::copy_kinds()) {
    std::size_t hits = 0;
    for (std::size_t i = files.size(); i < sketches.size(); ++i)
      hits += planted[i].kind == kind.name && is_found[i] ? 1 : 0;
    std::cout << std::left << std::setw(38) << kind.name << hits << " of " << copies << "\n";
  }
  std::cout << "pairs of source images: " << alarms[frag::ViewVerdict::same]
            << " of the same view, " << alarms[frag::ViewVerdict::look] << " to look at\n";
  return 0;
}
