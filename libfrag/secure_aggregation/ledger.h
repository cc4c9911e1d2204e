// SPDX-License-Identifier: Apache-2.0
//
// What a site has put into sums, so that no two totals differ by one site or by a few images.
//
// A site enters a secure sum on a topic only with the same images and among the same sites as
// before, and helps to unmask only the total of the same sites. The helpers of two totals overlap,
// so all totals on a topic that have a site in common are of the same sites and images.
//
// A file per topic, durable before a function returns. Functions throw Refusal.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "libfrag/secure_aggregation/messages.h"

namespace frag::sums {

// What a part is about. Neither leaves the site.
struct Input {
  std::string topic;   // totals on one topic can be subtracted from each other
  std::string images;  // changes if other images are in it
};

class Ledger {
 public:
  explicit Ledger(std::filesystem::path folder) : folder_(std::move(folder)) {}

  // As enter(), but writes nothing.
  void check(const Input& input, const Terms& terms) const;
  // Before a part leaves. A plain part of one site could also be subtracted from a secure total, so
  // a topic has sums of one kind.
  void enter(const Input& input, const Terms& terms) const;
  // Before shares leave.
  void reveal(const std::string& topic, const std::set<std::string>& counted) const;

  void forget_all() const;

 private:
  std::filesystem::path file_of(const std::string& topic) const;
  // Null if the topic is new.
  Json entry_of(const std::string& topic) const;
  void write(const std::string& topic, const Json& entry) const;

  const std::filesystem::path folder_;
};

}  // namespace frag::sums
