// SPDX-License-Identifier: Apache-2.0
//
// Keys, region and endpoint for S3, as Amazon's own tools find them.
#pragma once

#include <ctime>
#include <optional>
#include <string>

namespace frag::http {

struct S3Settings {
  // The AWS credentials. If they are empty, requests are not signed.
  std::string key{}, secret{}, session_token{};
  std::string region = "us-east-1";
  std::string endpoint;                  // "https://s3.us-east-1.amazonaws.com"
  bool bucket_in_host = false;           // addressing_style = virtual
  std::string authorities{};             // path of the CA bundle; empty: the default one
  std::optional<std::time_t> expires{};  // when the keys expire
  bool lacks_keys_of_process = false;    // the default profile has a credential_process that failed
  std::string advice{};                  // what to do if access is denied; may be empty
};

// Reads the S3 settings from environment variables, then from the profile $AWS_PROFILE ("default")
// of ~/.aws/credentials and ~/.aws/config. Runs its credential_process; asks no server for keys.
//
// Errc::bad_input if a file cannot be understood. Errc::usage if a setting is incomplete or
// invalid, or if the chosen profile does not exist or has no keys. Errc::refused if the process
// gives no keys.
S3Settings read_s3_settings();

// Returns $HOME and the known AWS_* variables as one text, to detect a change of the S3 settings.
std::string s3_variables();

// Whether `name` has 1 to 63 letters, digits and hyphens, and so is safe as part of a host name.
bool is_region_name(const std::string& name);
// Returns "https://s3.REGION.amazonaws.com", with ".cn" appended for regions in China.
std::string amazon_endpoint(const std::string& region);

}  // namespace frag::http
