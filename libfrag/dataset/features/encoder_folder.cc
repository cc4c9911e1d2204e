// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/features/encoder_folder.h"

#include <set>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/base/user_cache.h"
#include "libfrag/dataset/image_places.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr int kFeatureFormat = 1;
constexpr std::size_t kEncoderDigits = 16;

Json description_in(const fs::path& folder) {
  const fs::path file = folder / kEncoderFile;
  return parse_json(read_file(file), file.string());
}

Json description_of(const Json& facts, std::int64_t width) {
  Json description{{"format", kFeatureFormat}, {"width", width}};
  description.update(facts);
  return description;
}

std::string digest_of_description(const Json& description) {
  return sha256_hex(description.dump()).substr(0, kEncoderDigits);
}

std::string list_encoders(const fs::path& root) {
  std::vector<std::string> lines;
  for (const EncoderFolder& folder : EncoderFolder::all_in(root))
    lines.push_back(folder.digest() + " (" + folder.title() + ")");
  return lines.empty() ? "none" : join(lines, ", ");
}

}  // namespace

fs::path default_features_folder() {
  const fs::path cache = user_cache_folder();
  return (cache.empty() ? fs::temp_directory_path() : cache) / "features";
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
  Json description = description_of(facts, width);
  const std::string digest = digest_of_description(description);
  description["name"] = printable(name);
  EncoderFolder folder(root, digest, std::move(description));
  if (root != default_features_folder()) record_place(PlaceKind::features, root);
  if (fs::exists(folder.path() / kEncoderFile)) return folder;
  make_folders(folder.path());
  const FileLock only_writer = folder.lock();
  write_file_atomic(folder.path() / kEncoderFile, folder.description().dump(2) + "\n");
  return folder;
}

EncoderFolder EncoderFolder::open(const fs::path& root, const std::string& digest) {
  if (digest.size() == kEncoderDigits && fs::exists(root / digest / kEncoderFile))
    return {root, digest, description_in(root / digest)};
  throw Error(Errc::not_found,
              root.string() + " has no features of the encoder \"" + printable(digest) +
                  "\"; give the digest that `frag embed` prints. It has: " + list_encoders(root));
}

std::optional<EncoderFolder> EncoderFolder::find(const fs::path& root, const Json& facts,
                                                 std::int64_t width) {
  Json description = description_of(facts, width);
  std::string digest = digest_of_description(description);
  if (!fs::exists(root / digest / kEncoderFile)) return std::nullopt;
  return EncoderFolder(root, std::move(digest), std::move(description));
}

std::vector<EncoderFolder> EncoderFolder::all_in(const fs::path& root) {
  std::error_code absent;
  const fs::directory_iterator entries(root, absent);
  std::vector<EncoderFolder> folders;
  for (const fs::path& path : std::set<fs::path>(begin(entries), end(entries))) {
    if (!fs::exists(path / kEncoderFile, absent)) continue;
    try {
      folders.push_back({root, path.filename().string(), description_in(path)});
    } catch (const Error& error) {
      tell_status(path.string() + " is left alone: " + error.what());
    }
  }
  return folders;
}

std::string EncoderFolder::title() const {
  auto name = json_get_or<std::string>(description_, "name", "", path().string());
  for (const char* key : {"input", "channels", "precision"}) {
    if (description_.contains(key))
      name += std::string("; ") + key + " " + description_[key].dump();
  }
  return printable(name);
}

FileLock EncoderFolder::lock() const {
  return FileLock::wait(path() / "lock", {.without = WithoutLocks::proceed});
}

}  // namespace frag
