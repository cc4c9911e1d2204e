// SPDX-License-Identifier: Apache-2.0
//
// A board and its sites in one process, in virtual time.
#pragma once

#include <algorithm>
#include <cstring>
#include <memory>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/random.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/secure_aggregation/board.h"
#include "libfrag/secure_aggregation/participant.h"

namespace frag::sums::testing {

using Numbers = std::vector<std::int64_t>;
using Sites = std::vector<std::string>;

// Of both signs, and as small as changes of weights are.
inline Numbers numbers_of(const std::string& site, std::size_t length) {
  SplitMix64 random(sha256_word(site));
  Numbers numbers(length);
  for (std::int64_t& one : numbers) one = static_cast<std::int64_t>(random.below(2001)) - 1000;
  return numbers;
}

inline Numbers total_of(const Sites& sites, std::size_t length) {
  Numbers total(length);
  for (const std::string& site : sites)
    std::ranges::transform(total, numbers_of(site, length), total.begin(), std::plus());
  return total;
}

inline Numbers numbers_in(std::string_view bytes, std::size_t length) {
  Numbers numbers(length);
  std::memcpy(numbers.data(), bytes.data(), length * sizeof(std::int64_t));
  return numbers;
}

class Scene {
 public:
  Scene(const Sites& sites, std::size_t quorum, bool secure = true) {
    restart();
    submit({.sites = sites, .secure = secure, .quorum = quorum, .wait_s = 10, .deadline_s = 100});
  }

  void restart() {
    board = std::make_unique<Board>(folder.path() / "board", [this] { return now; });
  }

  void submit(const Terms& terms) {
    job = {random_hex(16), "test", terms, nullptr};
    board->submit(job, true);
  }

  void ask(const std::string& title = "first") {
    input.topic = title;
    id = board->ask(job.id, {.title = title, .task = nullptr, .files = {}, .length = length});
  }

  const Sum& sum() const { return board->find(id); }
  Call call(const std::string& site) const { return board->turn(site).call.value(); }
  // A new object each time, as after a restart.
  Participant site(const std::string& name) const { return {folder.path() / name, name}; }

  std::string part_of(const std::string& name, const Call& asked) const {
    Part part(numbers_of(name, length), Json::object());
    if (job.terms.secure) {
      site(name).mask(asked, input, part);
    } else {
      site(name).ledger().enter(input, job.terms);
    }
    return std::string(part.bytes());
  }

  void send_part(const std::string& name, const std::string& bytes) {
    const Json part{{"digest", xxh3_128_hex(bytes)}, {"bytes", bytes.size()}, {"note", {}}};
    board->answer(id, name, Stage::parts, part,
                  [&] { write_file_atomic(part_file(board->folder_of(id), name), bytes); });
  }

  // These sites answer the current stage, as far as it wants them.
  void answer(const Sites& sites) {
    const Stage stage = sum().stage;
    for (const std::string& name : sites) {
      const Call asked = call(name);
      if (!asked.wanted || asked.stage != stage) continue;
      if (stage == Stage::keys)
        board->answer(id, name, stage, site(name).keys(asked, job.terms, input));
      if (stage == Stage::shares) board->answer(id, name, stage, site(name).shares(asked));
      if (stage == Stage::parts) send_part(name, part_of(name, asked));
      if (stage == Stage::reveal) board->answer(id, name, stage, site(name).reveal(asked));
    }
  }

  void pass(double seconds) {
    now += seconds;
    board->advance();
  }

  // The same, and the others are waited for in vain.
  void stage_with(const Sites& sites) {
    const Stage stage = sum().stage;
    answer(sites);
    if (sum().stage == stage) pass(job.terms.wait_s);
  }

  Numbers add() {
    std::string bytes;
    const std::string digest = add_parts(sum(), job.terms, board->folder_of(id),
                                         [&](std::string_view some) { bytes += some; });
    write_file_atomic(board->total_of(id), bytes);
    board->close(id, digest);
    return numbers_in(bytes, length);
  }

  Numbers finish_with(const Sites& sites) {
    while (sum().takes_answers()) stage_with(sites);
    return add();
  }

  TemporaryFolder folder{"sums"};
  double now = 1;
  std::size_t length = 100;
  Input input{"", "images"};
  std::unique_ptr<Board> board;
  Job job;
  std::string id;
};

}  // namespace frag::sums::testing
