// SPDX-License-Identifier: Apache-2.0
//
// Downloads one file of the hub into its cache.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/progress.h"
#include "libfrag/http/client/client.h"
#include "trainer/encoders/hub/hub_listing.h"

namespace frag::trainer {

// Downloads `url` to BLOB.incomplete, resuming if that exists, and renames it to `blob` once its
// digest is right. Adds the whole file's bytes to `progress`. The caller holds the file's lock.
// Errors as Downloader, but an AnswerError is always the hub's own; Errc::bad_input for a wrong
// digest, after which nothing is kept; Errc::io.
void download_blob(const std::string& url, const http::ClientOptions& options, const HubFile& file,
                   const std::filesystem::path& blob, Progress& progress);

}  // namespace frag::trainer
