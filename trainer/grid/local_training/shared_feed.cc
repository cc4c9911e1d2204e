// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/shared_feed.h"

#include <cstring>
#include <string_view>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/dataset/sampling/rank_share.h"

namespace frag::trainer {
namespace {

template <class Number>
void put_numbers(std::string& message, const std::vector<Number>& numbers) {
  const std::uint64_t count = numbers.size();
  message.append(reinterpret_cast<const char*>(&count), sizeof count);
  message.append(reinterpret_cast<const char*>(numbers.data()), count * sizeof(Number));
}

template <class Number>
std::vector<Number> take_numbers(std::string_view& message) {
  std::uint64_t count = 0;
  std::memcpy(&count, message.data(), sizeof count);
  std::vector<Number> numbers(count);
  if (count > 0) std::memcpy(numbers.data(), message.data() + sizeof count, count * sizeof(Number));
  message.remove_prefix(sizeof count + count * sizeof(Number));
  return numbers;
}

}  // namespace

std::string SharedFeed::from_first(const std::function<std::string()>& make) {
  std::string message;
  try {
    if (whole_ != nullptr) message = make();
  } catch (...) {
    group_.share("");
    throw;
  }
  message = group_.share(std::move(message));
  if (message.empty()) throw Error(Errc::interrupted, "rank 0 has no more fragments");
  return message;
}

EpochOutline SharedFeed::begin(std::int64_t epoch, std::int64_t step) {
  const std::string message = from_first([&] {
    const EpochOutline outline = whole_->begin(epoch, step);
    std::string text;
    put_numbers(text, std::vector{outline.positions});
    put_numbers(text, outline.class_counts);
    return text;
  });
  std::string_view rest = message;
  return {.positions = take_numbers<std::uint64_t>(rest).front(),
          .class_counts = take_numbers<std::uint64_t>(rest)};
}

// A task's batches are never empty, so an empty one stands for the end of the epoch.
const Batch* SharedFeed::next() {
  const std::string message = from_first([this] {
    const Batch none;
    const Batch* batch = whole_->next();
    if (batch == nullptr) batch = &none;
    std::string text;
    put_numbers(text, std::vector<std::uint32_t>(batch->labels.begin(), batch->labels.end()));
    put_numbers(text, batch->ids);
    put_numbers(text, batch->pixels);
    return text;
  });
  std::string_view rest = message;
  const auto labels = take_numbers<std::uint32_t>(rest);
  if (labels.empty()) return nullptr;
  const auto ids = take_numbers<FragmentId>(rest);
  const auto pixels = take_numbers<float>(rest);
  const std::size_t values = pixels.size() / labels.size();
  share_.clear();
  for (const std::uint64_t row :
       positions_of_rank(labels, static_cast<std::uint64_t>(group_.rank()),
                         static_cast<std::uint64_t>(group_.ranks()))) {
    const float* first = pixels.data() + row * values;
    share_.pixels.insert(share_.pixels.end(), first, first + values);
    share_.labels.push_back(labels[row]);
    share_.ids.push_back(ids[row]);
    share_.rows.push_back(static_cast<std::int64_t>(row));
  }
  return &share_;
}

}  // namespace frag::trainer
