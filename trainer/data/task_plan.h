// SPDX-License-Identifier: Apache-2.0
//
// A lease whose settings are resolved and checked once, before anything is fetched.
//
// Values and pure functions; any thread.
#pragma once

#include <optional>

#include "libfrag/rounds/messages.h"
#include "libfrag/rounds/rules/catalog.h"
#include "trainer/data/sample_reader.h"
#include "trainer/data/settings/train_settings.h"

namespace frag::trainer {

struct TaskPlan {
  rounds::Lease lease;
  rounds::Pace pace = rounds::Pace::rounds;  // of the lease's rule
  // Its seed follows from the sample's seed, round and part.
  TrainSettings training;
  rounds::LocalPull pull;
  bool keeps = false;  // whether the worker keeps any state for its next task
  bool owes = false;   // owes_between_tasks()
  WantedSet wanted;    // the local set
};

// Throws Errc::bad_input if a setting is unknown or out of range, or contradicts another.
TaskPlan plan_task(const rounds::Lease& lease);

// How many tasks its partition had before.
std::int64_t earlier_tasks(const TaskPlan& plan);

// The settings of a task whose sample has this many fragments. It continues the epochs and the
// schedule of the partition's earlier tasks.
TrainSettings settings_of_task(const TaskPlan& plan, std::uint64_t fragments);

// Whether a worker still owes the job what the previous task kept, so that losing it loses work:
// unsent changes, or its own weights. An optimizer can start from zero.
bool owes_between_tasks(const rounds::RuleSpec& rule, const TrainSpec& local,
                        const rounds::Compression& compression);

WantedSet wanted_of(const rounds::Lease& lease);

}  // namespace frag::trainer
