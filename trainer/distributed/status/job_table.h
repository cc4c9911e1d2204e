// SPDX-License-Identifier: Apache-2.0
//
// A job's state as text for people; no line of a table is wider than 80 columns. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/rounds/messages.h"

namespace frag::trainer {

// One row per round: round, nodes, taken, late, refused, reissued, seconds ("sec"); if any round
// has them, also received (bytes of results), and loss and accuracy as reported by the workers.
std::string format_rounds(const rounds::JobStatus& status);

// One row per worker: name, state, results taken and late; if any is known, fragments per second.
std::string format_workers(const rounds::JobStatus& status);

// One row per measured version: round, version, fragments, accuracy, loss.
std::string format_measurements(const rounds::JobStatus& status);

// `job 2 "gels": paused (the disk is full), 1 of 6 rounds closed, quorum 3, weights version 1`.
std::string format_headline(const rounds::JobStatus& status);

// "the worker desk-3 fails: the disk is full".
std::string format_failure(const rounds::WorkerStatus& worker);
// That for a few of the workers that fail, and the number of the others.
std::vector<std::string> failure_lines(const rounds::JobStatus& status);

// The headline and the tables.
std::string format_job(const rounds::JobStatus& status);

// One round when it closes: "round 3: 4 nodes, 3 taken, 0 late so far, 12.4 s". Most late results
// arrive afterwards.
std::string format_round_line(const rounds::RoundStatus& round);

// The answer to GET /v1/jobs as a table.
std::string format_jobs(const Json& list);
// The same for GET /v1/grid; its lines may be wider.
std::string format_grid(const Json& grid);

// For a status that has `links`.
std::string format_links(const rounds::JobStatus& status);

}  // namespace frag::trainer
