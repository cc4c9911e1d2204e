// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/custom_model/own_tensors.h"

#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"

namespace frag::trainer {
namespace {

std::string form_of(const rounds::TensorInfo& tensor) {
  return rounds::shape_text(tensor.shape) + (tensor.dtype == rounds::DType::i64 ? " integers" : "");
}

std::vector<std::string> tensor_differences(const rounds::TensorLayout& job,
                                            const rounds::TensorLayout& own) {
  std::vector<std::string> found;
  for (const rounds::TensorInfo& wanted : job.tensors) {
    const rounds::TensorInfo* given = own.find(wanted.name);
    if (given == nullptr) {
      found.push_back(rounds::tensor_named(wanted.name) + " is missing");
    } else if (given->shape != wanted.shape || given->dtype != wanted.dtype) {
      found.push_back(rounds::tensor_named(wanted.name) + " is " + form_of(*given) + ", not " +
                      form_of(wanted));
    }
  }
  for (const rounds::TensorInfo& given : own.tensors) {
    if (job.find(given.name) == nullptr)
      found.push_back(rounds::tensor_named(given.name) + " is not in the job");
  }
  return found;
}

}  // namespace

void check_same_tensors(const rounds::TensorLayout& job, const rounds::TensorLayout& own,
                        const std::string& whose) {
  constexpr std::size_t kNamed = 4;
  std::vector<std::string> found = tensor_differences(job, own);
  if (found.empty()) return;
  if (found.size() > kNamed) {
    found[kNamed] = count_of(found.size() - kNamed, "more difference");
    found.resize(kNamed + 1);
  }
  throw Error(Errc::refused, whose + " has other tensors than the job: " + join(found, "; ") +
                                 ". Create the model as the job's was created");
}

rounds::ModelWeights in_layout(const rounds::TensorLayout& job, rounds::ModelWeights own,
                               const std::string& whose) {
  check_same_tensors(job, own.layout, whose);
  rounds::ModelWeights ordered{.layout = job, .numbers = {}};
  for (const rounds::TensorInfo& tensor : job.tensors)
    ordered.numbers.push_back(std::move(own.of(tensor)));
  return ordered;
}

std::string first_not_finite(const rounds::ModelWeights& weights) {
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    if (rounds::first_not_finite(rounds::bytes_of(weights.numbers[i].floats)))
      return weights.layout.tensors[i].name;
  }
  return {};
}

}  // namespace frag::trainer
