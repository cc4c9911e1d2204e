// SPDX-License-Identifier: Apache-2.0
//
// Builds a file in the Open Neural Network Exchange format.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace frag::onnx {

struct Attribute {
  const char* name;
  std::variant<std::int64_t, double, std::vector<std::int64_t>, std::string> value;
};

// Of a dimension: a number, or the name of one that may have any size.
using Size = std::variant<std::int64_t, std::string>;

enum class EqualConstants { repeated, shared };

// Old readers, such as OpenCV 4.6, get the operators of version 10, in forms that avoid their
// faults. Recent ones get those of version 12, which can compute with sizes.
enum class Readers { old, recent };

// Values are names. An empty name is an operator's optional input that is left out.
class Graph {
 public:
  explicit Graph(EqualConstants constants = EqualConstants::repeated,
                 Readers readers = Readers::old);
  ~Graph();

  bool is_for_old_readers() const { return readers_ == Readers::old; }
  int opset() const;

  // A 32-bit float tensor whose first dimension, `rows`, may have any size; `sizes` are the others.
  std::string input(const std::string& name, const std::vector<std::int64_t>& sizes,
                    const std::string& rows = "fragments");
  std::string shaped_input(const std::string& name, const std::vector<Size>& sizes);

  // The result of an operator; of TopK, the first.
  std::string add(const char* type, const std::vector<std::string>& inputs,
                  const std::vector<Attribute>& attributes = {});

  // Names the last operator, which runtimes quote if it fails.
  void name_last(const std::string& name);
  // The rows of floats that `body` gives for each number below `count`, stacked. It is called once.
  std::string loop(const std::string& count,
                   const std::function<std::string(const std::string& number)>& body);

  // A copy of `tensor` as 32-bit floats, or as 64-bit integers if it has whole numbers.
  std::string constant(const at::Tensor& tensor);
  std::string constant(double number);
  std::string constant(const std::vector<std::int64_t>& numbers);

  // Gives `value`, of shape [rows, size], a name for users.
  void output(const std::string& name, const std::string& value, const Size& size,
              const Size& rows = "fragments");
  void shaped_output(const std::string& name, const std::string& value,
                     const std::vector<Size>& sizes);

  // Ends the graph and returns the file, with these texts by name for users.
  std::string file(const std::vector<std::pair<std::string, std::string>>& texts);

 private:
  std::string new_name();

  struct Impl;  // generated code
  std::unique_ptr<Impl> impl_;
  const Readers readers_;
  int names_ = 0;
};

}  // namespace frag::onnx
