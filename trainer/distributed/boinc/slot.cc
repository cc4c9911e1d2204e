// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/boinc/slot.h"

#include <algorithm>
#include <pugixml.hpp>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"

namespace frag::boinc {
namespace {

constexpr std::string_view kLinkBegin = "<soft_link>", kLinkEnd = "</soft_link>";
constexpr std::uint64_t kLongestLink = 4096;

}  // namespace

Slot::Slot(std::filesystem::path folder) : folder_(std::move(folder)) {
  pugi::xml_document document;
  if (!document.load_file((folder_ / "init_data.xml").c_str())) return;
  const pugi::xml_node data = document.child("app_init_data");
  project_ = data.child_value("project_dir");
  threads_ = std::max(1, static_cast<int>(data.child("ncpus").text().as_double(1)));
  client_ = data.child("client_pid").text().as_int();
  cpu_seconds_ = data.child("wu_cpu_time").text().as_double();
}

std::filesystem::path Slot::file(const std::string& name) const {
  const std::filesystem::path path = folder_ / name;
  if (!std::filesystem::exists(path)) return path;
  const std::string text = FileReader(path).first(kLongestLink);
  const std::size_t end = text.find(kLinkEnd);
  if (!text.starts_with(kLinkBegin) || end == std::string::npos) return path;
  return folder_ / trimmed(text.substr(kLinkBegin.size(), end - kLinkBegin.size()));
}

void Slot::finish(int status) const {
  write_file_atomic(folder_ / "boinc_finish_called", std::to_string(status) + "\n");
}

void Slot::postpone(std::chrono::seconds time, const std::string& why) const {
  write_file_atomic(folder_ / "boinc_temporary_exit",
                    std::to_string(time.count()) + "\n" + one_line(why, 200) + "\n");
}

}  // namespace frag::boinc
