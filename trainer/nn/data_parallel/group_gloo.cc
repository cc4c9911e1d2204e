// SPDX-License-Identifier: Apache-2.0
#include <torch/version.h>
#include <unistd.h>
#include <torch/csrc/distributed/c10d/ProcessGroupGloo.hpp>
#include <torch/csrc/distributed/c10d/TCPStore.hpp>

#include <array>
#include <chrono>
#include <future>

#include "libfrag/base/environment.h"
#include "libfrag/base/error.h"
#include "libfrag/base/events.h"
#include "libfrag/base/stop.h"
#include "trainer/nn/data_parallel/addresses.h"
#include "trainer/nn/data_parallel/group_impl.h"
#include "trainer/nn/data_parallel/rank_watch.h"

namespace frag::trainer {
namespace {

using Bytes = std::vector<std::uint8_t>;
using Store = c10::intrusive_ptr<c10d::Store>;

constexpr std::chrono::minutes kMeeting{5};
constexpr std::chrono::hours kLongestStep{24};  // RankWatch notices lost ranks long before
constexpr int kFewRanks = 8;
constexpr std::int64_t kFewNumbers = 8192;

std::string name_of_process() {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  return std::string(host.data()) + ", process " + std::to_string(::getpid());
}

std::string where_ranks_meet(const RankPlace& place) {
  return place.address + ":" + std::to_string(place.port);
}

Store open_store(const RankPlace& place, bool serves) {
  c10d::TCPStoreOptions options;
  options.port = static_cast<std::uint16_t>(place.port);
  options.isServer = serves;
  options.waitWorkers = false;
  options.timeout = kMeeting;
#if TORCH_VERSION_MAJOR >= 2
  // The store needs libuv by default. Debian 13's LibTorch lacks it, and only this error tells.
  try {
    return c10::make_intrusive<c10d::TCPStore>(place.address, options);
  } catch (const c10::Error& error) {
    if (error.msg().find("without libuv") == std::string::npos) throw;
    options.useLibUV = false;
  }
#endif
  return c10::make_intrusive<c10d::TCPStore>(place.address, options);
}

// Two trainings with one port would mix their ranks.
void claim_rank(c10d::Store& store, const RankPlace& place) {
  if (store.add("claims/" + std::to_string(place.rank), 1) == 1) return;
  throw Error(Errc::unavailable, "another process is already rank " + std::to_string(place.rank) +
                                     " at " + where_ranks_meet(place) +
                                     "; give each training its own FRAG_RANK_PORT");
}

class Gloo : public Group::Impl {
 public:
  Gloo(const RankPlace& place, const std::string& advice) : place_(place) {
    const std::vector<std::string> interfaces = named_interfaces(environment("GLOO_SOCKET_IFNAME"));
    const Route route = route_to(place.address);
    store_ = open_store(place, place.rank == 0);
    store_->setTimeout(kMeeting);
    claim_rank(*store_, place);
    const std::string address = choose_address(route);
    auto options = c10d::ProcessGroupGloo::Options::create();
    for (const std::string& name : interfaces)
      options->devices.push_back(c10d::ProcessGroupGloo::createDeviceForInterface(name));
    if (interfaces.empty())
      options->devices.push_back(c10d::ProcessGroupGloo::createDeviceForHostname(address));
    options->timeout = kLongestStep;
    group_ = c10::make_intrusive<c10d::ProcessGroupGloo>(store_, place.rank, place.ranks, options);
    watch_ = std::make_unique<RankWatch>(open_store(place, false), place,
                                         exchange("name", name_of_process()), advice);
  }

  // Rank 0 holds the store, so it waits until no other rank needs it.
  ~Gloo() override {
    watch_.reset();
    try {
      store_->add("ended", 1);
      const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(5);
      while (place_.rank == 0 && store_->add("ended", 0) < place_.ranks &&
             std::chrono::steady_clock::now() < until)
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    } catch (const std::exception&) {
      // The store is gone with its rank.
    }
  }

  // Gloo sends from the processor's memory. If the tensor is there, cpu() and copy_() do nothing.
  Waiting start_sum(at::Tensor& tensor) override {
    std::vector<at::Tensor> tensors{tensor.cpu()};
    c10::intrusive_ptr<c10d::Work> work;
    guard([&] { work = group_->allreduce(tensors); });
    return [this, work, tensor, total = tensors.front()] {
      guard([&] { work->wait(); });
      tensor.copy_(total);
    };
  }

  void sum(at::Tensor& tensor) override {
    if (place_.ranks > kFewRanks || tensor.numel() > kFewNumbers) return start_sum(tensor)();
    at::Tensor total = tensor.cpu();
    guard([&] { sum_directly(total); });
    tensor.copy_(total);
  }

  void copy_from_first(at::Tensor& tensor) override {
    guard([&] {
      std::vector<at::Tensor> tensors{tensor};
      group_->broadcast(tensors)->wait();
    });
  }

  void guard(const std::function<void()>& work) override {
    try {
      work();
    } catch (const Error&) {
      throw;
    } catch (const std::exception& error) {
      throw_if_stopped();
      watch_->find_lost_rank();
      throw Error(Errc::unavailable,
                  std::string("the ranks lost their connection: ") + error.what());
    }
  }

 private:
  // Each rank sends its numbers to all others. Gloo's ring would take several turns on another
  // thread, and a step has two such sums for each batch norm.
  void sum_directly(at::Tensor& tensor) {
    std::vector<at::Tensor> own{tensor}, terms;
    std::vector<c10::intrusive_ptr<c10d::Work>> transfers;
    for (int rank = 0; rank < place_.ranks; ++rank) {
      std::vector<at::Tensor> term{terms.emplace_back(tensor.clone())};
      if (rank == place_.rank) continue;
      transfers.push_back(group_->recv(term, rank, 0));
      transfers.push_back(group_->send(own, rank, 0));
    }
    for (const auto& transfer : transfers) transfer->wait();
    // All ranks add in the same order, so they get the same bits.
    tensor.zero_();
    for (const at::Tensor& term : terms) tensor.add_(term);
  }

  // Returns the texts of all ranks.
  std::vector<std::string> exchange(const std::string& key, const std::string& own) {
    store_->set(key + "/" + std::to_string(place_.rank), Bytes(own.begin(), own.end()));
    std::vector<std::string> texts;
    for (int rank = 0; rank < place_.ranks; ++rank) {
      const Bytes text = store_->get(key + "/" + std::to_string(rank));
      texts.emplace_back(text.begin(), text.end());
    }
    return texts;
  }

  std::string choose_address(const Route& own) {
    std::vector<Route> routes;
    for (const std::string& text : exchange("route", own.from + " " + own.to))
      routes.push_back({text.substr(0, text.find(' ')), text.substr(text.find(' ') + 1)});
    return address_to_announce(routes, static_cast<std::size_t>(place_.rank));
  }

  const RankPlace place_;
  Store store_;
  c10::intrusive_ptr<c10d::ProcessGroupGloo> group_;
  std::unique_ptr<RankWatch> watch_;
};

std::string name_of_rank(const RankPlace& place) {
  return "rank " + std::to_string(place.rank) + " of " + std::to_string(place.ranks);
}

// Says where this rank waits, if it lives for more than a few seconds.
class WaitingNote {
 public:
  explicit WaitingNote(const RankPlace& place)
      : note_(std::async(std::launch::async, [place, met = met_.get_future()] {
          if (met.wait_for(std::chrono::seconds(10)) == std::future_status::ready) return;
          tell_status(name_of_rank(place) + " waits for the others at " + where_ranks_meet(place) +
                      ", for up to five minutes; MASTER_ADDR must name the machine of rank 0");
        })) {}
  ~WaitingNote() { met_.set_value(); }

 private:
  std::promise<void> met_;
  std::future<void> note_;
};

}  // namespace

std::unique_ptr<Group::Impl> connect(const RankPlace& place, const std::string& advice) {
  const WaitingNote note(place);
  try {
    return std::make_unique<Gloo>(place, advice);
  } catch (const Error&) {
    throw;
  } catch (const std::exception& error) {
    const std::string why = error.what();
    const bool occupied = why.find("already in use") != std::string::npos;
    throw Error(Errc::unavailable,
                name_of_rank(place) + " did not meet the others at " + where_ranks_meet(place) +
                    ": " +
                    (occupied ? "the port is in use; set FRAG_RANK_PORT to a free one for all ranks"
                              : why.substr(0, why.find('\n')) +
                                    "; check MASTER_ADDR, and name the network's interface in "
                                    "GLOO_SOCKET_IFNAME"));
  }
}

}  // namespace frag::trainer
