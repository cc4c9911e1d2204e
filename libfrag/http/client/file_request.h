// SPDX-License-Identifier: Apache-2.0
//
// The requests that read a file from any kind of server:
//
//   http://HOST/PATH, https://, ftp://
//   s3://BUCKET/KEY             Amazon S3 and servers with its interface (s3.h)
//   webhdfs://HOST:PORT/PATH    HDFS; swebhdfs:// with TLS
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/http/ranges.h"

namespace frag::http {

struct FileRequest {
  std::string url;  // http, https or ftp
  std::vector<std::string> header_lines;
  // Values of CURLOPT_USERPWD and CURLOPT_AWS_SIGV4. Empty: anonymous, or the URL names the user.
  std::string user, signature;
  // The URL names the range, so that the answer has status 200.
  bool has_range = false;
  std::string region{};       // of S3; empty for other servers
  std::string authorities{};  // file of certificates; empty: those of all connections
  std::string advice{};       // what to do if access is denied; may be empty
};

// The request for a range of the file at `address`, or for all of it. `token` is sent as a bearer
// token over HTTP, as the delegation token to HDFS, and not at all to other servers.
FileRequest file_request(const std::string& address, const std::optional<ByteRange>& range,
                         const std::string& token);

}  // namespace frag::http
