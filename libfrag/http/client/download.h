// SPDX-License-Identifier: Apache-2.0
//
// Streams bodies as they arrive over http, https or ftp, whole or a byte range. The connection
// stays open between downloads, and in IdleConnections for later Downloaders.
//
// A Downloader belongs to one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/http/client/client.h"
#include "libfrag/http/ranges.h"

namespace frag::http {

class CurlTransfer;

// Open connections that no Downloader uses now, by server. Thread-safe.
class IdleConnections {
 public:
  IdleConnections();
  ~IdleConnections();

 private:
  friend class Downloader;
  std::unique_ptr<CurlTransfer> take(const std::string& server);  // a new one if there is none
  void keep(const std::string& server, std::unique_ptr<CurlTransfer> transfer);
  void close(const std::string& server);
  void leave_those_of_parent();

  std::mutex mutex_;  // guards all below
  std::map<std::string, std::vector<std::unique_ptr<CurlTransfer>>> idle_;
  int process_;
};

class Downloader {
 public:
  // `cancelled` is called at least ten times per second while a download waits. Once it returns
  // true the download ends with Errc::interrupted. `idle` must outlive this object; null: its own.
  explicit Downloader(ClientOptions options = {}, std::function<bool()> cancelled = {},
                      IdleConnections* idle = nullptr);
  ~Downloader();
  Downloader(const Downloader&) = delete;
  Downloader& operator=(const Downloader&) = delete;

  // Replaces the cancellation check.
  void set_cancelled(std::function<bool()> cancelled);

  // The end of the pause that it keeps now because of ClientOptions::limits; for `cancelled`.
  std::optional<std::chrono::steady_clock::time_point> paused_until() const;

  // HOST or HOST:PORT to which the last request was redirected; empty if it stayed at its own.
  std::string other_host() const;

  // Starts the download of `range` (at least one byte) of `url`, or of a body of at most `most`
  // bytes, and waits for the response head. Drops the previous download. Errors are those of
  // Client::get, and: an AnswerError for a status other than 2xx, Errc::not_found if an FTP server
  // does not have the file, Errc::refused if a server answers a range request with something else,
  // WaitTooLong (rate_limits.h). Follows S3 to the region that it names, and passes over dead data
  // nodes of HDFS.
  void open(const std::string& url, const ByteRange& range);
  void open(const std::string& url, std::uint64_t most);

  // Reads up to `capacity` bytes; returns 0 at the end of a complete body. Errc::unavailable if the
  // body was cut short or stalled, TooMuch if it is longer than what was asked for.
  std::size_t read(char* buffer, std::size_t capacity);

  // open(), then reads the whole body. If the transfer breaks, it asks for the rest by range.
  std::string get(const std::string& url, const ByteRange& range);
  std::string get(const std::string& url, std::uint64_t most);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace frag::http
