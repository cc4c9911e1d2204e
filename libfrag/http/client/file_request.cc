// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/file_request.h"

#include "libfrag/base/environment.h"
#include "libfrag/http/client/s3.h"
#include "libfrag/http/client/url.h"

namespace frag::http {
namespace {

// As in "WebHDFS REST API", operation OPEN.
FileRequest from_hdfs(const std::string& address, const std::optional<ByteRange>& range,
                      const std::string& token) {
  const std::string place = address.substr(address.find("://") + 3),
                    server = place.substr(0, place.find('/'));
  const std::size_t at = server.rfind('@');
  std::string user =
      at == std::string::npos ? environment("HADOOP_USER_NAME") : server.substr(0, at);
  if (!token.empty()) user.clear();  // the token names its user
  FileRequest request;
  request.url = (address.starts_with("swebhdfs") ? "https://" : "http://") +
                server.substr(at == std::string::npos ? 0 : at + 1) + "/webhdfs/v1" +
                place.substr(server.size()) +
                make_query({{"op", "OPEN"},
                            {"user.name", user},
                            {"delegation", token},
                            {"offset", range ? std::to_string(range->first) : ""},
                            {"length", range ? std::to_string(range->count) : ""}});
  request.has_range = range.has_value();
  return request;
}

}  // namespace

FileRequest file_request(const std::string& address, const std::optional<ByteRange>& range,
                         const std::string& token) {
  if (address.starts_with("s3://")) return s3_request(address, s3_settings_for(address));
  if (address.starts_with("webhdfs://") || address.starts_with("swebhdfs://"))
    return from_hdfs(address, range, token);
  FileRequest request{address, {}, {}, {}};
  if (!token.empty() && address.starts_with("http"))
    request.header_lines.push_back("Authorization: Bearer " + token);
  return request;
}

}  // namespace frag::http
