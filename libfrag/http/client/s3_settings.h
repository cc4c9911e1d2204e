// SPDX-License-Identifier: Apache-2.0
//
// Keys, region and endpoint for S3, as Amazon's own tools find them.
#pragma once

#include <ctime>
#include <optional>
#include <string>

namespace frag::http {

struct S3Settings {
  // Empty: requests are not signed.
  std::string key{}, secret{}, session_token{};
  std::string region = "us-east-1";
  std::string endpoint;                  // "https://s3.us-east-1.amazonaws.com"
  bool bucket_in_host = false;           // addressing_style = virtual
  std::string authorities{};             // ca_bundle; empty: those of all connections
  std::optional<std::time_t> expires{};  // of the keys
  bool lacks_keys_of_process = false;    // the default profile has a credential_process that failed
  std::string advice{};                  // what to do if access is denied; may be empty
};

// From environment variables, then from the profile $AWS_PROFILE ("default") of ~/.aws/credentials
// and ~/.aws/config. Runs the profile's credential_process; asks no server for keys.
//
// Errc::bad_input if a file cannot be understood. Errc::usage if a setting is incomplete or
// invalid, or if the chosen profile does not exist or has no keys. Errc::refused if the process
// gives no keys.
S3Settings read_s3_settings();

// The values of all variables that read_s3_settings() heeds, to notice a change.
std::string s3_variables();

// Only such a name may become part of an address.
bool is_region_name(const std::string& name);
// "https://s3.REGION.amazonaws.com"
std::string amazon_endpoint(const std::string& region);

}  // namespace frag::http
