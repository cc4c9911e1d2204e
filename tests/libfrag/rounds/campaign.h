// SPDX-License-Identifier: Apache-2.0
//
// A coordinator with a store in memory and a clock that tests set.
#pragma once

#include <memory>
#include <string>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/rounds/coordinator.h"
#include "libfrag/rounds/memory_store.h"
#include "tests/libfrag/rounds/records.h"

namespace frag::rounds::testing {

struct Campaign {
  Campaign() { restart(); }
  explicit Campaign(const JobSpec& job) : Campaign() { open(job); }

  // Restarts as after kill -9: only the store survives.
  void restart() {
    coordinator = std::make_unique<Coordinator>(store, [this] { return now; });
  }

  std::int64_t open(const JobSpec& job) {
    const std::int64_t id = coordinator->submit(job);
    coordinator->open(id, xxh3_128_hex("weights of job " + std::to_string(id)), 100);
    return id;
  }

  std::int64_t worker(const std::string& name) { return coordinator->join(name).worker; }

  // The task that the worker gets; "" if there is none for it.
  std::string ask(std::int64_t worker) {
    const Offer<Lease> offer = coordinator->next_task(worker, 0);
    return offer.kind == OfferKind::task ? offer.lease.task : "";
  }

  static CheckedResult result(const std::string& task, const std::string& bytes = "result") {
    ResultReport report;
    report.task = task;
    report.fragments = 600;
    return {xxh3_128_hex(bytes + task), bytes.size(), 1.0, report};
  }
  Verdict send(std::int64_t worker, const std::string& task, const std::string& bytes = "result") {
    coordinator->admit(worker, task);
    return coordinator->accept(worker, task, result(task, bytes));
  }

  // Whether the call throws Errc::refused.
  template <class Call>
  static bool refused(const Call& call) {
    try {
      call();
      return false;
    } catch (const Error& error) {
      return error.code() == Errc::refused;
    }
  }
  bool send_refused(std::int64_t worker, const std::string& task,
                    const std::string& bytes = "result") {
    return refused([&] { send(worker, task, bytes); });
  }
  bool heartbeat_refused(std::int64_t worker, const std::string& task) {
    return refused([&] { coordinator->heartbeat(worker, task); });
  }

  // Closes the round that is closing, as if it had been averaged.
  void close() {
    const auto closing = coordinator->closing();
    coordinator->close(*closing, xxh3_128_hex("version " + std::to_string(closing->version)), 100);
  }

  // Runs a round with one worker.
  void do_round(std::int64_t worker) {
    send(worker, ask(worker));
    close();
  }

  void wait(double seconds) { now += static_cast<Millis>(seconds * 1000); }

  RoundStatus round() { return status().history.back(); }
  JobStatus status() { return coordinator->status(coordinator->newest_job()); }

  Millis now = 1'000'000;
  MemoryStore store;
  std::unique_ptr<Coordinator> coordinator;
};

}  // namespace frag::rounds::testing
