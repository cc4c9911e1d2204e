// SPDX-License-Identifier: Apache-2.0
//
// An HTTP response as a client sees it, and the errors for its status codes.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/json.h"

namespace frag::http {

// Thrown when a server's answer is not the one the caller needs; carries the status.
class AnswerError : public Error {
 public:
  AnswerError(Errc code, const std::string& message, int status,
              std::optional<std::chrono::seconds> retry_after)
      : Error(code, message), status_(status), retry_after_(retry_after) {}
  int status() const { return status_; }
  // The delay that the server asks for before a retry, capped at one hour; nullopt if none.
  std::optional<std::chrono::seconds> retry_after() const { return retry_after_; }

 private:
  int status_;
  std::optional<std::chrono::seconds> retry_after_;
};

struct Answer {
  int status = 0;
  std::map<std::string, std::string> headers;  // names in lower case
  std::string body;

  // Returns *this for a 2xx status, else throws an AnswerError with the problem's detail: 404 ->
  // not_found, 401/403/407/409 -> refused, 5xx and 429 -> unavailable, other 4xx -> bad_input. The
  // message is `what` followed by the detail. A 403 of HDFS that does not deny access is a plain
  // Error with Errc::unavailable.
  const Answer& expect_ok(const std::string& what) const;
  Json json(const std::string& what) const;
};

}  // namespace frag::http
