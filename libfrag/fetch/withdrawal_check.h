// SPDX-License-Identifier: Apache-2.0
//
// Asks each mirror whether images of a dataset's version were withdrawn, since some mirrors may be
// outdated copies. Requests run in the background, so a slow mirror does not hold up the work.
//
// At each mirror, the check passes, fails, or cannot be made. A check that cannot be made is always
// logged as a warning, at the latest by the destructor. Thread-safe.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "libfrag/dataset/catalog.h"
#include "libfrag/http/client/client.h"

namespace frag {

class WithdrawalCheck {
 public:
  // The timeout for a mirror's answer, from the request on. A later answer still counts.
  static constexpr std::chrono::seconds kPatience{21};

  // Checks the version `id` at the mirrors `urls`, with the credentials in `client`. That version's
  // `catalog` must outlive this object. If it is null, the check fails if a mirror has stopped
  // serving the version and knows of any withdrawal.
  WithdrawalCheck(const std::vector<std::string>& urls, http::ClientOptions client, std::string id,
                  const Catalog* catalog);
  // Deletes withdrawn images from the caches, which the work may have filled since an answer came.
  ~WithdrawalCheck();
  WithdrawalCheck(const WithdrawalCheck&) = delete;
  WithdrawalCheck& operator=(const WithdrawalCheck&) = delete;

  // Asks each mirror that has no pending request and whose flag in `skipped` is not set. Waits up
  // to 0.5 s for the answers, and throws as heed() if the check has failed.
  void ask(const std::vector<bool>& skipped = {});

  // Throws Withdrawn if a mirror has reported a withdrawal that affects this version, or
  // Errc::refused if one has refused the credentials. Never waits; cheap enough per fragment.
  void heed();
  bool has_failed() const;

  // Waits for pending answers of reachable mirrors, up to `patience` after asking; calls heed().
  void await(std::chrono::milliseconds patience);

  // Calls await(), and warns of mirrors that have not answered. Call it before delivering a result.
  void conclude(std::chrono::seconds patience = kPatience);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag
