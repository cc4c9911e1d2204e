// SPDX-License-Identifier: Apache-2.0
//
// Records what a layer computes as calls of LibTorch's functions; each export format implements it.
// Exports only evaluate: dropout does nothing, and batch norm uses its running statistics. No
// argument depends on the batch size. A ScriptBody belongs to one thread.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "trainer/nn/models/layer.h"

namespace frag::models {

using Integers = std::vector<std::int64_t>;
using Variables = std::vector<std::string>;

// An argument of a recorded call. A string is a variable: a tensor's name from a ScriptBody.
using ScriptArgument = std::variant<std::string, Variables, std::int64_t, Integers, double, bool>;

// The variable for an optional tensor that is left out.
inline constexpr char kNoTensor[] = "None";

class ScriptBody {
 public:
  virtual ~ScriptBody() = default;

  // Records a call of an ATen function, named with its overload ("relu", "add.Tensor"), and returns
  // the result's variable. Arguments at the end may be left out if they have defaults.
  virtual std::string add(const std::string& function,
                          const std::vector<ScriptArgument>& arguments) = 0;

  // The variable for the layer's tensor `name` with this `value`; kNoTensor if it is undefined.
  virtual std::string tensor(const std::string& name, const at::Tensor& value) = 0;

  // Records the layer `child` on `x`, and returns the result's variable. `name` may be "blocks.0".
  virtual std::string call(const std::string& name, const Layer& child, const std::string& x) = 0;

  // Whether the calls are for a job's workers, not an export. They then follow the layer's training
  // mode, take only tensors of the weights, and may use the operators of python/worker/protocol.md.
  virtual bool is_for_workers() const { return false; }
  bool trains(const Layer& layer) const { return is_for_workers() && layer.is_training(); }
  // The input's edge in pixels, if it may differ from the one that the network was built for.
  virtual std::optional<std::int64_t> edge() const { return std::nullopt; }
};

// Records a whole classifier, whose input may have any size. A function that takes an integer also
// takes a variable that holds one. If a function has several results, add() returns the first.
class ProgramBody : public ScriptBody {
 public:
  using Row = std::function<std::string(const std::string& number)>;

  // Records a loop that stacks `count` rows into [count, width]. `row` records the steps to one [1,
  // width] from the row's number, and may be called several times.
  virtual std::string rows(const std::string& count, std::int64_t width, const Row& row) = 0;
  // Records a check that fails with `message` unless `holds` is true. Returns a variable of 0.
  virtual std::string zero_if(const std::string& holds, const std::string& message) = 0;
  // Declares that no later step uses the variable, so that its memory can be freed.
  virtual void forget(const std::string& /*variable*/) noexcept {}
  virtual void output(const std::string& variable) = 0;
};

using Program = std::function<void(ProgramBody& body, const std::string& input)>;

}  // namespace frag::models
