// SPDX-License-Identifier: Apache-2.0
//
// Records what a site has put into sums, so that no two totals differ by one site or a few images.
//
// A site enters a secure sum on a topic only with the same images and among the same sites as
// before, and helps to unmask only the total of the same sites. The sites that unmask two totals
// overlap, so all totals on a topic that have a site in common are of the same sites and images.
//
// A file per topic, durable before a function returns. Functions throw Refusal.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "libfrag/secure_aggregation/messages.h"

namespace frag::sums {

// Identifies the data behind a site's part of a sum. Neither member leaves the site.
struct Input {
  std::string topic;   // totals on one topic can be subtracted from each other
  std::string images;  // identifies the images: it changes if the part has others
};

class Ledger {
 public:
  explicit Ledger(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // Throws Refusal if the topic was answered before in the other mode (plain or secure), or in a
  // secure sum with other sites or images. Writes nothing.
  void check(const Input& input, const Terms& terms) const;
  // Calls check(), and records the topic. Call it before a part is sent. A topic is either always
  // plain or always secure, since a site's plain part could be subtracted from a secure total.
  void enter(const Input& input, const Terms& terms) const;
  // Records the total's sites before shares are revealed. Refusal if an earlier total had others.
  void reveal(const std::string& topic, const std::set<std::string>& counted) const;

  void forget_all() const;

 private:
  std::filesystem::path file_of(const std::string& topic) const;
  Json entry_of(const std::string& topic) const;
  void write(const std::string& topic, const Json& entry) const;

  const std::filesystem::path folder_;
};

}  // namespace frag::sums
