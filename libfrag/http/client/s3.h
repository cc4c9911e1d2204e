// SPDX-License-Identifier: Apache-2.0
//
// Reads from S3: Amazon's, or any server with its interface.
#pragma once

#include <string>

#include "libfrag/http/client/answer.h"
#include "libfrag/http/client/file_request.h"
#include "libfrag/http/client/s3_settings.h"

namespace frag::http {

// The request for the file at "s3://BUCKET/KEY", whose key is not encoded. A pure function.
FileRequest s3_request(const std::string& address, const S3Settings& settings);

// The settings of this process for the bucket of `address`. They are read again if a variable has
// changed or the keys are about to expire. Errors as read_s3_settings(). Thread-safe.
S3Settings s3_settings_for(const std::string& address);

// The region that a refusal or redirection names as the bucket's; empty if it names none.
std::string stated_region(const Answer& answer);

// From now on, s3_settings_for() gives this region for the bucket of `address`, and its endpoint
// unless the user chose another server. Thread-safe.
void move_to_region(const std::string& address, const std::string& region);

}  // namespace frag::http
