// SPDX-License-Identifier: Apache-2.0
#include "trainer/encoders/hub/hub_download.h"

#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/stop.h"
#include "libfrag/http/client/download.h"
#include "libfrag/http/client/rate_limits.h"
#include "trainer/encoders/hub/hub_cache.h"
#include "trainer/encoders/refuse.h"

namespace frag::trainer {
namespace {

constexpr int kFruitlessAttempts = 3;  // in a row
constexpr std::size_t kDownloadBlock = std::size_t{1} << 20;

class BlobDownload {
 public:
  BlobDownload(const std::string& url, const http::ClientOptions& options, std::uint64_t bytes,
               std::filesystem::path part, Progress& progress)
      : url_(url),
        bytes_(bytes),
        part_(std::move(part)),
        progress_(progress),
        downloader_(options, stop_requested) {}

  std::uint64_t kept() const {
    const std::uint64_t size = std::filesystem::exists(part_) ? file_size(part_) : 0;
    return size <= bytes_ ? size : 0;
  }

  void finish() {
    for (int fruitless = 0;;) {
      const std::uint64_t before = most_;
      try {
        return receive();
      } catch (const Error& error) {
        fruitless = most_ > before ? 0 : fruitless + 1;
        const bool has_waited = dynamic_cast<const http::WaitTooLong*>(&error) != nullptr;
        if (error.code() == Errc::unavailable && !has_waited && fruitless < kFruitlessAttempts)
          continue;
        throw_if_from_store(error);
        throw;
      }
    }
  }

 private:
  // Large files come from other hosts, which a firewall may block although it allows the hub.
  void throw_if_from_store(const Error& error) const {
    const std::string host = downloader_.other_host();
    const bool is_answer = dynamic_cast<const http::AnswerError*>(&error) != nullptr;
    const bool may_pass = error.code() == Errc::unavailable;
    if (host.empty() || (!is_answer && !may_pass)) return;
    throw Error(may_pass ? Errc::unavailable : Errc::refused,
                std::string(error.what()) + "; the hub keeps this file at " + host +
                    ", so proxies and firewalls must allow that host too");
  }

  // False if the server sends no ranges.
  bool open_rest(std::uint64_t from) {
    try {
      downloader_.open(url_, http::ByteRange{from, bytes_ - from});
      return true;
    } catch (const http::AnswerError&) {
      throw;
    } catch (const Error& error) {
      if (error.code() != Errc::refused) throw;
      return false;
    }
  }

  void receive() {
    std::uint64_t from = kept();
    reach(from);
    if (from == bytes_ && from > 0) return;
    if (from > 0 && !open_rest(from)) from = 0;
    if (from == 0) downloader_.open(url_, bytes_);
    FileWriter file(part_, from);
    std::vector<char> block(kDownloadBlock);
    while (const std::size_t count = downloader_.read(block.data(), block.size())) {
      file.write({block.data(), count});
      file.flush();
      reach(file.size());
    }
    if (file.size() < bytes_) throw Error(Errc::unavailable, "the file ended early");
    file.close();
  }

  void reach(std::uint64_t size) {
    if (size > most_) progress_.add(size - std::exchange(most_, size));
  }

  const std::string& url_;
  const std::uint64_t bytes_;
  const std::filesystem::path part_;
  Progress& progress_;
  http::Downloader downloader_;
  std::uint64_t most_ = 0;  // bytes that were ever there
};

}  // namespace

void download_blob(const std::string& url, const http::ClientOptions& options, const HubFile& file,
                   const std::filesystem::path& blob, Progress& progress) {
  const std::filesystem::path part = blob.string() + ".incomplete";
  BlobDownload download(url, options, file.bytes, part, progress);
  // If bytes were kept, they may be what is wrong.
  for (int attempts = download.kept() > 0 ? 2 : 1; attempts > 0; --attempts) {
    download.finish();
    if (has_hub_digest(part, file.digest)) return rename_durable(part, blob);
    std::filesystem::remove(part);
  }
  refuse(file.name +
         " does not have the digest that the hub states, so it was not kept; try again, "
         "and check $HF_ENDPOINT and proxies");
}

}  // namespace frag::trainer
