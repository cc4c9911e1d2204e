// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/answer.h"

#include <algorithm>
#include <ctime>
#include <pugixml.hpp>

#include "libfrag/http/client/proxy.h"
#include "libfrag/http/client/stated_wait.h"

namespace frag::http {
namespace {

// The reason in the body of an error from libfrag's servers, HDFS or S3; empty if there is none.
std::string stated_reason(const std::string& body) {
  const Json json = parse_if_json(body);
  for (const char* place : {"/detail", "/RemoteException/message"}) {
    const Json::json_pointer pointer(place);
    if (!json.contains(pointer) || !json[pointer].is_string()) continue;
    const auto text = json[pointer].get<std::string>();
    return text.substr(0, text.find('\n'));  // a stack trace may follow
  }
  pugi::xml_document xml;
  xml.load_string(body.c_str());
  return xml.child("Error").child_value("Message");
}

// WebHDFS answers 403 to every IOException. Throws Errc::unavailable unless it denies access.
void throw_if_hdfs_failed(const std::string& body, const std::string& what) {
  const Json json = parse_if_json(body);
  const Json::json_pointer pointer("/RemoteException/exception");
  if (!json.contains(pointer) || !json[pointer].is_string()) return;
  const auto name = json[pointer].get<std::string>();
  const std::string reason = stated_reason(body);
  // A standby that cannot check a token names its state in the message of a SecurityException.
  if ((name + reason).find("StandbyException") != std::string::npos) {
    throw Error(Errc::unavailable,
                what + ": this name node is a standby; give the addresses of all name nodes");
  }
  for (const char* word : {"Access", "Security", "Authoriz", "Authentic", "Token"}) {
    if (name.contains(word)) return;
  }
  throw Error(Errc::unavailable, what + ": HDFS failed with " + name + ": " + reason);
}

}  // namespace

const Answer& Answer::expect_ok(const std::string& what) const {
  if (status >= 200 && status < 300) return *this;
  if (status == 403) throw_if_hdfs_failed(body, what);
  std::string detail = "HTTP " + std::to_string(status);
  if (const std::string reason = stated_reason(body); !reason.empty()) detail += ": " + reason;
  if (status == 407) detail += std::string(" from the proxy; ") + kProxyLoginAdvice;
  Errc code = Errc::bad_input;
  if (status == 404) code = Errc::not_found;
  if (status == 401 || status == 403 || status == 407 || status == 409) code = Errc::refused;
  if (status == 429 || status >= 500) code = Errc::unavailable;
  auto retry_after = stated_wait(headers, std::time(nullptr));
  if (retry_after) retry_after = std::min(*retry_after, std::chrono::seconds(3600));
  throw AnswerError(code, what + ": " + detail, status, retry_after);
}

Json Answer::json(const std::string& what) const {
  return parse_json(body, what);
}

}  // namespace frag::http
