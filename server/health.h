// SPDX-License-Identifier: Apache-2.0
//
// The answer to /healthz of the aggregator and of a laboratory.
#pragma once

#include <string>

#include "libfrag/http/message.h"

namespace frag {

// Answers /healthz: 503 with `trouble` if that is not empty, else 200 with the object `warnings`.
inline http::Response health_answer(const char* version, const std::string& trouble,
                                    const Json& warnings) {
  if (!trouble.empty()) return http::Response::problem(503, trouble);
  return http::Response::json({{"status", warnings.empty() ? "ok" : "degraded"},
                               {"version", version},
                               {"warnings", warnings}});
}

}  // namespace frag
