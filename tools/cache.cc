// SPDX-License-Identifier: Apache-2.0
//
// frag cache: shows and empties the usual folder of features.
#include <iostream>
#include <memory>

#include "libfrag/base/text.h"
#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/features/feature_cache.h"
#include "tools/commands.h"

namespace frag {
namespace {

struct CacheArguments {
  bool clear = false;
  bool json = false;
};

void show_cache(const CacheArguments& arguments) {
  const std::filesystem::path root = default_features_folder();
  const std::uint64_t limit = feature_cache_limit();
  const std::uint64_t removed =
      arguments.clear ? trim_features(root, 0, std::chrono::system_clock::time_point::max()) : 0;
  Json encoders = Json::array();
  std::string lines;
  std::uint64_t bytes = 0;
  for (const CachedEncoder& one : cached_encoders(root)) {
    if (one.bytes == 0) continue;
    bytes += one.bytes;
    encoders.push_back({{"digest", one.digest}, {"name", one.name}, {"bytes", one.bytes}});
    lines += "  " + one.digest + "  " + format_bytes(one.bytes) + "  " + one.name + "\n";
  }
  if (arguments.json) {
    const Json json{{"folder", root.string()},
                    {"bytes", bytes},
                    {"limit", limit},
                    {"removed", removed},
                    {"encoders", encoders}};
    std::cout << json_text(json, 1) << "\n";
    return;
  }
  if (arguments.clear) std::cout << "removed " << format_bytes(removed) << "\n";
  std::cout << root.string() << ": " << format_bytes(bytes) << " of at most " << format_bytes(limit)
            << "\n"
            << lines;
}

}  // namespace

void add_cache(cli::Command& program) {
  auto arguments = std::make_shared<CacheArguments>();
  cli::Command& command =
      program.command("cache", "Show or empty the cache of features that fragtrain has computed",
                      "frag cache --clear");
  command.flag("--clear", arguments->clear,
               "Remove all features; they are computed again if needed");
  command.flag("--json", arguments->json, "Print JSON");
  command.action([arguments] { show_cache(*arguments); });
}

}  // namespace frag
