// SPDX-License-Identifier: Apache-2.0
#include "libfrag/http/client/s3.h"

#include <glib.h>

#include <ctime>
#include <map>
#include <mutex>
#include <optional>
#include <pugixml.hpp>
#include <string_view>

#include "libfrag/base/text.h"
#include "libfrag/http/client/url.h"

namespace frag::http {
namespace {

constexpr std::size_t kBucketStart = std::string_view("s3://").size();

std::string bucket_of(const std::string& address) {
  return address.substr(kBucketStart, address.find('/', kBucketStart) - kBucketStart);
}

// What this process knows about S3.
struct KnownBuckets {
  std::mutex mutex;  // guards all below
  std::string variables;
  std::optional<S3Settings> settings;
  std::time_t read_at = 0;
  std::map<std::string, std::string> regions;  // by bucket
};

KnownBuckets& known_buckets() {
  static KnownBuckets known;
  return known;
}

// Certificates do not cover buckets with dots in their names, and a number has no subdomains.
bool may_be_in_host(const std::string& bucket, const std::string& server) {
  const std::string host = server.substr(0, server.find_first_of(":/"));
  return is_region_name(bucket) && !host.starts_with('[') &&
         g_hostname_is_ip_address(host.c_str()) == FALSE;
}

}  // namespace

FileRequest s3_request(const std::string& address, const S3Settings& settings) {
  FileRequest request;
  request.url = settings.endpoint;
  std::vector<std::string> parts = split_text(address.substr(kBucketStart), '/');
  const std::size_t scheme = request.url.find("://");
  if (settings.bucket_in_host && scheme != std::string::npos &&
      may_be_in_host(parts.front(), request.url.substr(scheme + 3))) {
    request.url.insert(scheme + 3, parts.front() + ".");
    parts.erase(parts.begin());
  }
  for (const std::string& part : parts) request.url += "/" + percent_encode(part);
  request.region = settings.region;
  request.authorities = settings.authorities;
  request.advice = settings.advice;
  if (settings.key.empty()) return request;
  request.user = settings.key + ":" + settings.secret;
  request.signature = "aws:amz:" + settings.region + ":s3";
  request.header_lines.emplace_back("x-amz-content-sha256: UNSIGNED-PAYLOAD");
  if (!settings.session_token.empty())
    request.header_lines.push_back("x-amz-security-token: " + settings.session_token);
  return request;
}

S3Settings s3_settings_for(const std::string& address) {
  const std::string variables = s3_variables();
  KnownBuckets& known = known_buckets();
  const std::lock_guard lock(known.mutex);
  if (variables != known.variables) {
    known.settings.reset();
    known.regions.clear();
    known.variables = variables;
  }
  // Keys are renewed after half of their time.
  const std::time_t now = std::time(nullptr);
  if (!known.settings ||
      (known.settings->expires && now - known.read_at > *known.settings->expires - now)) {
    try {
      S3Settings renewed = read_s3_settings();
      if (known.settings && renewed.lacks_keys_of_process)
        throw Error(Errc::refused, renewed.advice);
      known.settings = std::move(renewed);
    } catch (const Error& error) {
      if (!known.settings) throw;
      // A service for keys may be down for a while, and the old ones still work.
      if (now >= *known.settings->expires) throw Error(Errc::unavailable, error.what());
    }
    known.read_at = now;
  }
  S3Settings settings = *known.settings;
  if (const auto found = known.regions.find(bucket_of(address)); found != known.regions.end()) {
    if (settings.endpoint == amazon_endpoint(settings.region))
      settings.endpoint = amazon_endpoint(found->second);
    settings.region = found->second;
  }
  return settings;
}

std::string stated_region(const Answer& answer) {
  if (answer.status / 100 != 3 && answer.status != 400 && answer.status != 403) return "";
  pugi::xml_document xml;
  xml.load_string(answer.body.c_str());
  const auto header = answer.headers.find("x-amz-bucket-region");
  const std::string region =
      header != answer.headers.end() ? header->second : xml.child("Error").child_value("Region");
  return is_region_name(region) ? region : "";
}

void move_to_region(const std::string& address, const std::string& region) {
  KnownBuckets& known = known_buckets();
  const std::lock_guard lock(known.mutex);
  known.regions[bucket_of(address)] = region;
}

}  // namespace frag::http
