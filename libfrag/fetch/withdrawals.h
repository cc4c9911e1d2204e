// SPDX-License-Identifier: Apache-2.0
//
// Withdraws images from all that a machine keeps of them outside their dataset. Readers of mirrors
// learn of a withdrawal here too, since they keep using one version and have its sources in a
// cache.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/versions.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/http/client/client.h"

namespace frag {

class FileCache;

// Deletes those images from the usual cache of sources, and from stopped predictions. Errc::io.
void forget_withdrawn_sources(const Marks& marks);
// The same for this cache alone.
void forget_withdrawn_sources(const Marks& marks, const FileCache& cache);

// The same, and their features from the usual folder and from `more_features`. Returns the number
// of files of features that it has deleted.
std::uint64_t forget_withdrawn(const Marks& marks, std::vector<std::filesystem::path> more_features,
                               std::vector<std::string>& notes);

struct RemainingCopy {
  KnownCopy copy;
  std::string reason;
};

// Deletes the copies that commands have made of the dataset for training. Returns those whose
// deleting has failed; the list keeps them for the next call.
std::vector<RemainingCopy> delete_known_copies(const std::filesystem::path& dataset,
                                               std::vector<std::string>& notes);

// The connections of those who ask repeatedly, one for each mirror.
using WithdrawalClients = std::vector<std::optional<http::Client>>;

// Asks each fragd among `urls` for the newest version of the dataset `id`, and deletes what that
// has withdrawn from the usual caches. Mirrors that do not answer soon are passed over.
//
// Throws Withdrawn if `catalog` has such an image. Without a catalog, because no mirror serves
// `id`, it does so if the version has ended after any withdrawal.
void heed_withdrawals(const std::vector<std::string>& urls, const std::string& id,
                      const Catalog* catalog, WithdrawalClients* clients = nullptr);

}  // namespace frag
