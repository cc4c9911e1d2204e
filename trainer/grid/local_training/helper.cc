// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/helper.h"

#include "libfrag/base/stop.h"
#include "trainer/grid/local_training/local_training.h"
#include "trainer/grid/local_training/shared_feed.h"

namespace frag::trainer {
namespace {

void help_with(Group& group, const std::string& lease) {
  const TaskPlan plan = plan_task(rounds::lease_from_json(parse_json(lease, "lease")));
  Network network(rounds::read_weights(rounds::parse_weights(group.share(""))),
                  "the weights of rank 0");
  const std::uint64_t fragments = std::stoull(group.share(""));
  SharedFeed feed(group, nullptr);
  try {
    train_locally(network, plan, feed, fragments, {}, TaskCheckpoint(), {});
  } catch (const LossNotFinite&) {
    // Rank 0 has the same loss and reports it.
  } catch (const Error& error) {
    // Rank 0 gave up the task, or all ranks were stopped.
    if (error.code() != Errc::interrupted) throw;
    throw_if_stopped();
  }
}

}  // namespace

void share_task(Group& group, const TaskPlan& plan, const Network& network,
                std::uint64_t fragments) {
  group.share(rounds::to_json(plan.lease).dump());
  group.share(network.weights());
  group.share(std::to_string(fragments));
}

void dismiss_helpers(Group& group) {
  group.share("");
}

void help_worker(Group& group) {
  while (true) {
    const std::string lease = group.share("");
    if (lease.empty()) return;
    help_with(group, lease);
  }
}

}  // namespace frag::trainer
