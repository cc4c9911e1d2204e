// SPDX-License-Identifier: Apache-2.0
#include "libfrag/features/encoder_folder.h"

#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/fetching/file_cache.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr int kFeatureFormat = 1;
constexpr std::size_t kEncoderDigits = 16;
constexpr const char* kEncoderFile = "encoder.json";

Json description_in(const fs::path& folder) {
  const fs::path file = folder / kEncoderFile;
  return parse_json(read_file(file), file.string());
}

std::string list_encoders(const fs::path& root) {
  std::set<std::string> lines;
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(root, absent)) {
    if (!fs::exists(entry.path() / kEncoderFile, absent)) continue;
    const Json description = description_in(entry);
    std::string name = json_get<std::string>(description, "name", entry.path().string());
    for (const char* key : {"input", "channels", "precision"}) {
      if (description.contains(key))
        name += std::string("; ") + key + " " + description[key].dump();
    }
    lines.insert(printable(entry.path().filename().string() + " (" + name + ")"));
  }
  return lines.empty() ? "none" : join(std::vector(lines.begin(), lines.end()), ", ");
}

}  // namespace

fs::path usual_features_folder() {
  return usual_cache_folder().parent_path() / "features";
}

EncoderFolder::EncoderFolder(fs::path root, std::string digest, Json description)
    : root_(std::move(root)),
      digest_(std::move(digest)),
      description_(std::move(description)),
      width_(json_get<std::int64_t>(description_, "width", path().string())) {
  if (json_get<int>(description_, "format", path().string()) != kFeatureFormat || width_ < 1)
    throw Error(Errc::bad_input, path().string() + " has an unknown format; use a newer program");
}

EncoderFolder EncoderFolder::create(const fs::path& root, const Json& facts, std::int64_t width,
                                    const std::string& name) {
  Json description{{"format", kFeatureFormat}, {"width", width}};
  description.update(facts);
  const std::string digest = sha256_hex(description.dump()).substr(0, kEncoderDigits);
  description["name"] = printable(name);
  EncoderFolder folder(root, digest, std::move(description));
  if (fs::exists(folder.path() / kEncoderFile)) return folder;
  make_folders(folder.path());
  const FileLock only_writer = folder.lock();
  write_file_atomic(folder.path() / kEncoderFile, folder.description().dump(2) + "\n");
  return folder;
}

EncoderFolder EncoderFolder::open(const fs::path& root, const std::string& digest) {
  if (digest.size() == kEncoderDigits && fs::exists(root / digest / kEncoderFile))
    return {root, digest, description_in(root / digest)};
  throw Error(
      Errc::not_found,
      root.string() + " has no features of the encoder \"" + printable(digest) +
          "\"; give the digest that `fragtrain embed` prints. It has: " + list_encoders(root));
}

FileLock EncoderFolder::lock() const {
  return FileLock::wait(path() / "lock", {.without = WithoutLocks::proceed});
}

}  // namespace frag
