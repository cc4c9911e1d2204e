// SPDX-License-Identifier: Apache-2.0
#include <arpa/inet.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>
#include <torch/csrc/distributed/c10d/ProcessGroupGloo.hpp>
#include <torch/csrc/distributed/c10d/TCPStore.hpp>

#include <array>
#include <chrono>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"
#include "trainer/ranks/group_impl.h"
#include "trainer/ranks/rank_watch.h"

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

// The address of this machine from which it reaches rank 0. A machine's own name often stands for a
// loopback address, which other machines cannot reach.
std::string own_address(const RankPlace& place) {
  addrinfo* found = nullptr;
  addrinfo hints{};
  hints.ai_socktype = SOCK_DGRAM;
  const std::string port = std::to_string(place.port);
  if (::getaddrinfo(place.address.c_str(), port.c_str(), &hints, &found) != 0)
    throw Error(Errc::usage, "MASTER_ADDR: unknown machine " + place.address);
  const int socket = ::socket(found->ai_family, found->ai_socktype, 0);
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  std::array<char, INET6_ADDRSTRLEN> text{};
  const bool known = ::connect(socket, found->ai_addr, found->ai_addrlen) == 0 &&
                     ::getsockname(socket, reinterpret_cast<sockaddr*>(&own), &size) == 0 &&
                     ::getnameinfo(reinterpret_cast<sockaddr*>(&own), size, text.data(),
                                   text.size(), nullptr, 0, NI_NUMERICHOST) == 0;
  ::close(socket);
  ::freeaddrinfo(found);
  if (!known) throw Error(Errc::unavailable, "there is no route to " + place.address);
  return text.data();
}

Store open_store(const RankPlace& place, bool serves) {
  c10d::TCPStoreOptions options;
  options.port = static_cast<std::uint16_t>(place.port);
  options.isServer = serves;
  options.waitWorkers = false;
  options.timeout = kMeeting;
  return c10::make_intrusive<c10d::TCPStore>(place.address, options);
}

class Gloo : public Group::Impl {
 public:
  Gloo(const RankPlace& place, const std::string& advice)
      : place_(place), store_(open_store(place, place.rank == 0)) {
    auto options = c10d::ProcessGroupGloo::Options::create();
    options->devices.push_back(c10d::ProcessGroupGloo::createDeviceForHostname(own_address(place)));
    options->timeout = kLongestStep;
    store_->setTimeout(kMeeting);
    group_ = c10::make_intrusive<c10d::ProcessGroupGloo>(store_, place.rank, place.ranks, options);
    watch_ = std::make_unique<RankWatch>(open_store(place, false), place, exchange_names(), advice);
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

  Waiting start_sum(at::Tensor& tensor) override {
    std::vector<at::Tensor> tensors{tensor};
    c10::intrusive_ptr<c10d::Work> work;
    guard([&] { work = group_->allreduce(tensors); });
    return [this, work] { guard([&] { work->wait(); }); };
  }

  void sum(at::Tensor& tensor) override {
    if (place_.ranks > kFewRanks || tensor.numel() > kFewNumbers) return start_sum(tensor)();
    guard([&] { sum_directly(tensor); });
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

  std::vector<std::string> exchange_names() {
    const std::string own = name_of_process();
    store_->set("name/" + std::to_string(place_.rank), Bytes(own.begin(), own.end()));
    std::vector<std::string> names;
    for (int rank = 0; rank < place_.ranks; ++rank) {
      const Bytes name = store_->get("name/" + std::to_string(rank));
      names.emplace_back(name.begin(), name.end());
    }
    return names;
  }

  const RankPlace place_;
  const Store store_;
  c10::intrusive_ptr<c10d::ProcessGroupGloo> group_;
  std::unique_ptr<RankWatch> watch_;
};

}  // namespace

std::unique_ptr<Group::Impl> connect(const RankPlace& place, const std::string& advice) {
  try {
    return std::make_unique<Gloo>(place, advice);
  } catch (const Error&) {
    throw;
  } catch (const std::exception& error) {
    throw Error(Errc::unavailable, "rank " + std::to_string(place.rank) + " of " +
                                       std::to_string(place.ranks) +
                                       " did not meet the others at " + place.address + ":" +
                                       std::to_string(place.port) + ": " + error.what());
  }
}

}  // namespace frag::trainer
