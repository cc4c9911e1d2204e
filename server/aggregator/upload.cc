// SPDX-License-Identifier: Apache-2.0
#include "server/aggregator/upload.h"

#include <unistd.h>

#include <algorithm>
#include <deque>
#include <span>
#include <string_view>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/http/ranges.h"
#include "libfrag/rounds/link_messages.h"

namespace frag::aggregator {
namespace {

// A read returns after this many bytes or after the server's timeout. So a sender counts as slow if
// it sends less within that time. FileWriter collects these reads into larger writes.
constexpr std::size_t kUploadBuffer = std::size_t{64} << 10;

[[noreturn]] void too_long(std::uint64_t limit) {
  throw http::HttpError(413, "the body is longer than the limit of " + format_bytes(limit));
}

}  // namespace

Upload::Upload(const http::Request& request, UploadSlots& slots, const std::string& name,
               std::uint64_t limit)
    : slots_(slots), pieces_(pieces_of(request, name)), name_(pieces_.names[pieces_.own]) {
  const BodyRange range = range_of(request, limit);
  slot_ = slots_.enter(name_, request.cut);
  part_ = range.first > 0 ? slots_.resume(name_, range.first) : slots_.begin();
  whole_ = range.end == range.total;
  try {
    receive(request, limit);
    if (pieces_.names.size() > 1) join(limit);
  } catch (...) {
    if (ours_) ::unlink(part_.path.c_str());
    throw;
  }
}

Upload::~Upload() {
  if (ours_) ::unlink(part_.path.c_str());
}

// The digest is part of their names, so that the pieces of two files never meet.
Upload::Pieces Upload::pieces_of(const http::Request& request, const std::string& name) {
  constexpr std::size_t kDigits = 32;
  if (!request.param("pieces")) return {{name}};
  const auto number = [&](const char* key) {
    return parse_integer(request.param(key).value_or("")).value_or(-1);
  };
  const std::int64_t own = number("piece"), count = number("pieces");
  Pieces pieces{{}, static_cast<std::size_t>(own), request.param("digest").value_or("")};
  if (own < 0 || own >= count || count > rounds::Travel::kMostPieces ||
      pieces.digest.size() != kDigits) {
    throw http::HttpError(400,
                          "a piece needs the query piece=K&pieces=N&digest=D, with K from 0, N up "
                          "to 4, and as D the XXH3-128 of the whole file");
  }
  for (std::int64_t k = 0; k < count; ++k) {
    pieces.names.push_back(name + "?" + pieces.digest + "," + std::to_string(k) + "/" +
                           std::to_string(count));
  }
  return pieces;
}

std::uint64_t Upload::kept_bytes(const http::Request& request, UploadSlots& slots,
                                 const std::string& name) {
  const Pieces pieces = pieces_of(request, name);
  return slots.kept_bytes(pieces.names[pieces.own]);
}

Upload::BodyRange Upload::range_of(const http::Request& request, std::uint64_t limit) {
  const auto length = parse_integer(request.header("content-length").value_or("0"));
  if (length && *length > 0 && static_cast<std::uint64_t>(*length) > limit) too_long(limit);
  const auto said = request.header("content-range");
  if (!said) return {};
  const auto range = http::parse_content_range(*said);
  if (!range || !length || range->range.count != static_cast<std::uint64_t>(*length)) {
    throw http::HttpError(
        416, "Content-Range must be \"bytes FIRST-LAST/TOTAL\" and match the length of the body");
  }
  if (range->total > limit) too_long(limit);
  return {range->range.first, range->range.first + range->range.count, range->total};
}

void Upload::receive(const http::Request& request, std::uint64_t limit) {
  FileWriter file(part_.path, part_.bytes);
  std::string buffer(kUploadBuffer, '\0');
  while (const std::size_t got = read(request, buffer, file)) {
    if (part_.bytes + got > limit) too_long(limit);
    const std::string_view bytes(buffer.data(), got);
    part_.digest.update(bytes);
    file.write(bytes);
    part_.bytes = file.size();
    slot_->mark_progress();
  }
  if (whole_) slot_->mark_complete();
  if (!whole_ || pieces_.names.size() > 1) {
    file.flush();
    part_.is_complete = std::exchange(whole_, false);
    return keep();
  }
  file.close();
  slots_.drop(name_);  // an older broken upload of the same name
  digest_ = part_.digest.hex();
}

void Upload::append(const std::function<void(const http::Sink&)>& make) {
  FileWriter file(part_.path, part_.bytes);
  make([&](std::string_view bytes) {
    part_.digest.update(bytes);
    file.write(bytes);
    part_.bytes = file.size();
  });
  file.close();
  digest_ = part_.digest.hex();
}

void Upload::rewrite(const std::function<void(const FileReader&, const http::Sink&)>& make) {
  const FileReader before(part_.path);
  ::unlink(part_.path.c_str());
  part_ = slots_.begin();
  append([&](const http::Sink& write) { make(before, write); });
}

// Appends the other pieces to the first, if all have arrived.
void Upload::join(std::uint64_t limit) {
  constexpr std::uint64_t kAtOnce = std::uint64_t{1} << 20;
  std::vector<UploadSlots::Part> parts = slots_.take_complete(pieces_.names);
  if (parts.empty()) return;
  part_ = std::move(parts.front());
  whole_ = ours_ = true;
  std::deque<FileReader> others;
  for (const UploadSlots::Part& other : std::span(parts).subspan(1)) {
    others.emplace_back(other.path);
    ::unlink(other.path.c_str());
  }
  append([&](const http::Sink& write) {
    for (const FileReader& other : others) {
      if (part_.bytes + other.size() > limit) too_long(limit);
      for (std::uint64_t first = 0; first < other.size(); first += kAtOnce)
        write(other.read(first, std::min(kAtOnce, other.size() - first)));
    }
  });
  if (digest_ != pieces_.digest)
    throw http::HttpError(400, "the pieces together do not have the digest that they name");
}

// If the body throws, the connection broke: keeps the bytes that have arrived.
std::size_t Upload::read(const http::Request& request, std::string& buffer, FileWriter& file) {
  try {
    return request.body ? request.body(buffer.data(), buffer.size()) : 0;
  } catch (...) {
    file.flush();
    if (part_.bytes > 0) keep();
    if (slot_->was_cut()) {
      throw http::try_later(
          "the upload was interrupted because another request resumes it or needs its slot; the "
          "received bytes are kept");
    }
    throw;
  }
}

void Upload::keep() {
  ours_ = false;
  UploadSlots::Part part = std::move(part_);
  part_.path = part.path;
  part_.bytes = part.bytes;
  slots_.keep(name_, std::move(part));
}

void Upload::move_to(const std::filesystem::path& place) {
  rename_durable(part_.path, place);
  ours_ = false;
}

}  // namespace frag::aggregator
