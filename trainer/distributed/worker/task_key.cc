// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/task_key.h"

#include "libfrag/base/digest.h"
#include "libfrag/base/json.h"

namespace frag::trainer {

TaskKey key_of(const rounds::Lease& lease) {
  const Json settings{{"job", lease.job},
                      {"model", lease.model},
                      {"module", lease.module_sha256},
                      {"dataset", lease.dataset},
                      {"rule", rounds::to_json(lease.rule)},
                      {"compression", rounds::to_json(lease.compression)},
                      {"local", rounds::to_json(lease.local)},
                      {"seed", lease.sample.seed}};
  return {.job = lease.job,
          .fingerprint = sha256_hex(settings.dump()),
          .task = lease.task,
          .accepted = lease.accepted,
          .round = lease.round};
}

}  // namespace frag::trainer
