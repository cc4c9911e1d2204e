// SPDX-License-Identifier: Apache-2.0
//
// Asks mirrors whether images of a dataset's version were withdrawn, since a copy among them may
// lag behind. They are asked in the background, so that a slow one does not hold up the work.
//
// The check at a mirror passes, fails, or cannot be made. The last is always told as a warning, at
// the latest by the destructor. Thread-safe.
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
  // How long after its question an answer is waited for. A later one is still heeded.
  static constexpr std::chrono::seconds kPatience{21};

  // `client` has the credentials of the transfer. `catalog` is that of the version `id`, and must
  // outlive this object. Without one, the check fails if the version has ended after any
  // withdrawal.
  WithdrawalCheck(const std::vector<std::string>& urls, http::ClientOptions client, std::string id,
                  const Catalog* catalog);
  // Deletes withdrawn images from the caches, which the work may have filled since an answer came.
  ~WithdrawalCheck();
  WithdrawalCheck(const WithdrawalCheck&) = delete;
  WithdrawalCheck& operator=(const WithdrawalCheck&) = delete;

  // Asks all mirrors that have no open question, but not those whose flag in `skipped` is set. It
  // waits briefly for their answers, and then calls heed().
  void ask(const std::vector<bool>& skipped = {});

  // Throws Withdrawn if the check has failed so far, or Errc::refused if a mirror has refused the
  // credentials. Cheap enough for every fragment.
  void heed();
  bool has_failed() const;

  // Waits for the open answers, but not for an address at which nobody listens, and calls heed().
  void await(std::chrono::milliseconds patience);

  // Call it before a result is handed over. It awaits the answers, and warns of the missing ones.
  void conclude(std::chrono::seconds patience = kPatience);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag
