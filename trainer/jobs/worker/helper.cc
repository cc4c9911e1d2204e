// SPDX-License-Identifier: Apache-2.0
#include "trainer/jobs/worker/helper.h"

#include <algorithm>
#include <cstring>

#include "libfrag/base/stop.h"
#include "trainer/jobs/worker/local_training.h"

namespace frag::trainer {
namespace {

template <class Number>
std::vector<Number> share_numbers(Group& group, const std::vector<Number>& own) {
  const std::string bytes = group.share(
      std::string(reinterpret_cast<const char*>(own.data()), own.size() * sizeof(Number)));
  std::vector<Number> numbers(bytes.size() / sizeof(Number));
  if (!bytes.empty()) std::memcpy(numbers.data(), bytes.data(), bytes.size());
  return numbers;
}

// The set of rank 0, for every rank.
FragmentSet share_set(Group& group, const FragmentSet& own) {
  const std::vector<std::uint32_t> labels = share_numbers(group, own.labels());
  const std::vector<FragmentId> ids = share_numbers(group, own.ids());
  const std::size_t size = own.size() * own.stride();
  const std::string pixels =
      group.share(std::string(size == 0 ? "" : reinterpret_cast<const char*>(own.pixels(0)), size));
  if (group.rank() == 0) return FragmentSet(own.shape());
  FragmentSet set(own.shape());
  const auto [edge, channels, bits] = own.shape();
  const auto* next = reinterpret_cast<const std::uint8_t*>(pixels.data());
  for (std::size_t i = 0; i < labels.size(); ++i) {
    Image fragment(edge, edge, channels, bits);
    const std::int64_t row = edge * fragment.pixel_bytes();
    for (std::int64_t y = 0; y < edge; ++y, next += row) std::copy_n(next, row, fragment.row(y));
    set.add(fragment, labels[i], 0, ids[i]);
  }
  return set;
}

void help_with(Group& group, const std::string& lease) {
  const TaskPlan plan = plan_task(rounds::lease_from_json(parse_json(lease, "lease")));
  Network network(rounds::parse_weights(group.share("")), "the weights of rank 0");
  const FragmentSet set = share_set(group, FragmentSet(network.input()));
  try {
    train_locally(network, plan, set, {}, TaskCheckpoint({}), {});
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
                const FragmentSet& set) {
  group.share(rounds::to_json(plan.lease).dump());
  group.share(network.weights());
  share_set(group, set);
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
