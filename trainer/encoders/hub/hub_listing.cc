// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/hub/hub_listing.h"

#include "libfrag/base/unicode.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

constexpr const char* kHubAnswer = "the hub's answer";

bool has_hex_digits(const std::string& text, std::size_t count) {
  return text.size() == count && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

std::string licence_in(const Json& json) {
  const Json card = json.value("cardData", Json());
  if (!card.is_object()) return "";
  Json licence = card.value("license", Json());
  if (licence == "other") licence = card.value("license_name", licence);
  if (licence.is_null()) return "";
  return printable(licence.is_string() ? licence.get<std::string>() : json_text(licence));
}

}  // namespace

bool is_git_id(const std::string& text) {
  return has_hex_digits(text, 40);
}

bool is_hub_digest(const std::string& text) {
  return is_git_id(text) || has_hex_digits(text, 64);
}

HubRevision parse_hub_revision(const Json& json) {
  const auto commit = json_get<std::string>(json, "sha", kHubAnswer);
  if (!is_git_id(commit)) refuse("the hub's answer names no commit");
  return {.commit = commit,
          .licence = licence_in(json),
          .gated = json.value("gated", Json(false)) != false};
}

std::map<std::string, HubFile> parse_hub_files(const Json& json) {
  if (!json.is_array()) refuse("the hub's answer is no list of files");
  std::map<std::string, HubFile> files;
  for (const Json& entry : json) {
    if (json_get<std::string>(entry, "type", kHubAnswer) != "file") continue;
    const Json large = entry.value("lfs", Json());
    const Json& stored = large.is_object() ? large : entry;
    HubFile file{.name = json_get<std::string>(entry, "path", kHubAnswer),
                 .bytes = json_get<std::uint64_t>(stored, "size", kHubAnswer),
                 .digest = json_get<std::string>(stored, "oid", kHubAnswer)};
    if (!is_hub_digest(file.digest)) file.digest.clear();
    files[file.name] = file;
  }
  return files;
}

}  // namespace frag::trainer
