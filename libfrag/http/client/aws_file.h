// SPDX-License-Identifier: Apache-2.0
//
// Parses ~/.aws/config and ~/.aws/credentials. Pure functions.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace frag::http {

// Values by key in lower case. A key that is indented below `s3 =` is "s3.KEY".
using AwsSection = std::map<std::string, std::string>;

// Returns the sections by name (`[profile  "my lab"]` is "profile my lab"), each with the keys of
// [DEFAULT] too. Errc::bad_input gives `path` and the line number, since the text may be secret.
std::map<std::string, AwsSection> parse_aws_file(std::string_view text, const std::string& path);

// Splits `text` into words as a shell would, without any expansion; empty if a quote is not closed.
std::vector<std::string> shell_words(const std::string& text);

}  // namespace frag::http
