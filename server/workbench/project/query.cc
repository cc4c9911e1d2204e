// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/query.h"

#include <vector>

#include "libfrag/base/text.h"

namespace frag::workbench {
namespace {

int bounded(const std::string& text, const char* name) {
  const std::int64_t number = parse_integer(text).value_or(-1);
  if (number < 0 || number > 1 << 30)
    throw http::HttpError(
        400, std::string(name) + ": " + in_quotes(text) + " is not a number from 0 to 2^30");
  return static_cast<int>(number);
}

}  // namespace

std::string text_in(const http::Request& request, const char* name) {
  if (const auto found = request.captures.find(name); found != request.captures.end())
    return found->second;
  const auto value = request.param(name);
  if (!value) throw http::HttpError(400, std::string("the query needs ") + name);
  return *value;
}

int whole_number_in(const http::Request& request, const char* name, std::optional<int> otherwise) {
  return otherwise && !request.param(name) ? *otherwise : bounded(text_in(request, name), name);
}

std::optional<Box> box_in(const http::Request& request, const char* name) {
  if (!request.param(name)) return std::nullopt;
  const std::vector<std::string> parts = split_text(text_in(request, name), ',');
  if (parts.size() != 4)
    throw http::HttpError(400, std::string(name) + " must be X,Y,WIDTH,HEIGHT");
  return Box{bounded(parts[0], name), bounded(parts[1], name), bounded(parts[2], name),
             bounded(parts[3], name)};
}

std::string person_in(const http::Request& request) {
  return request.header(kPersonHeader).value_or("");
}

std::uint64_t bytes_in(const http::Request& request, const char* name) {
  const std::int64_t number = parse_integer(text_in(request, name)).value_or(-1);
  if (number < 0 || number > std::int64_t{1} << 62)
    throw http::HttpError(400, std::string(name) + " must be a number of bytes");
  return static_cast<std::uint64_t>(number);
}

Json json_in(const http::Request& request) {
  return parse_json(http::read_body(request, 1 << 20), "the request");
}

}  // namespace frag::workbench
