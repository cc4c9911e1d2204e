// SPDX-License-Identifier: Apache-2.0
//
// Writes arithmetic into a ScriptBody as it would be written for tensors, so that one description
// of a whole classifier becomes ONNX and TorchScript. Sizes that depend on the image are tensors of
// one whole number. One thread at a time.
#pragma once

#include <concepts>
#include <functional>
#include <map>
#include <memory>

#include "trainer/model/heads/view_head.h"
#include "trainer/nn/models/script_body.h"

namespace frag::trainer::portable {

using models::Integers;

class Steps;
class Term;

// Writes the call function(operands...). `function` is an ATen overload, such as "add.Tensor".
Term combined(const char* function, const std::vector<Term>& operands);

// A tensor of a program, or a number that becomes one. The operands of an operator are both whole
// numbers or both floats, as ONNX demands, and at least one is a tensor.
class Term {
 public:
  Term(std::integral auto whole) : number_(static_cast<std::int64_t>(whole)) {}
  Term(double real) : number_(real) {}
  Term(Steps& steps, std::string variable);

  Steps& steps() const { return *steps_; }
  const std::string& variable() const { return *variable_; }

  // Writes the call function(*this, more...), and returns its result.
  Term then(const char* function, std::vector<models::ScriptArgument> more = {}) const;
  friend Term combined(const char* function, const std::vector<Term>& operands);

  Term real() const;
  Term size(std::int64_t dimension) const;
  Term part(std::int64_t dimension, const Term& first, const Term& count) const;
  Term at(std::int64_t dimension, const Term& places) const;
  // Reshapes the tensor. Only the first of the new sizes may depend on the image.
  Term shaped(Integers sizes) const { return then("reshape", {std::move(sizes)}); }
  // Swaps the height and the width of [n, channels, height, width].
  Term transposed() const { return then("transpose.int", {2, 3}); }
  Term clamped(double least, double most) const { return then("clamp", {least, most}); }
  // sum() and mean() keep the dimension `along`, with the size 1.
  Term sum(std::int64_t along) const { return then("sum.dim_IntList", {Integers{along}, true}); }
  Term mean(std::int64_t along) const { return then("mean.dim", {Integers{along}, true}); }
  // Returns the k-th smallest of all numbers in the tensor, counted from 1.
  Term smallest(const Term& k) const;

  friend Term operator+(const Term& a, const Term& b) { return combined("add.Tensor", {a, b}); }
  friend Term operator-(const Term& a, const Term& b) { return combined("sub.Tensor", {a, b}); }
  friend Term operator*(const Term& a, const Term& b) { return combined("mul.Tensor", {a, b}); }
  friend Term operator/(const Term& a, const Term& b) { return combined("div.Tensor", {a, b}); }
  // quotient() and % are only for whole numbers that are not negative.
  friend Term quotient(const Term& a, const Term& b) { return combined("floor_divide", {a, b}); }
  friend Term operator%(const Term& a, const Term& b) { return a - quotient(a, b) * b; }
  friend Term operator<(const Term& a, const Term& b) { return combined("lt.Tensor", {a, b}); }
  friend Term equals(const Term& a, const Term& b) { return combined("eq.Tensor", {a, b}); }
  friend Term both(const Term& a, const Term& b) { return combined("logical_and", {a, b}); }
  friend Term least(const Term& a, const Term& b) { return combined("minimum", {a, b}); }
  friend Term most(const Term& a, const Term& b) { return combined("maximum", {a, b}); }
  friend Term product(const Term& a, const Term& b) { return combined("matmul", {a, b}); }
  friend Term where(const Term& holds, const Term& a, const Term& b) {
    return combined("where.self", {holds, a, b});
  }

 private:
  friend class Steps;
  models::ScriptArgument whole_argument() const;

  std::variant<std::int64_t, double> number_;
  Steps* steps_ = nullptr;
  std::shared_ptr<const std::string> variable_;
};

// Writes constants, loops and networks into a program. It and `body` must outlive its terms.
class Steps {
 public:
  explicit Steps(models::ProgramBody& body) : body_(body) {}

  models::ProgramBody& body() { return body_; }

  Term constant(const at::Tensor& numbers);
  Term constant(const std::vector<float>& numbers, const Integers& sizes);
  Term tensor_of(const Term& term);
  // Returns the tensor 0, 1, ..., `count` - 1. If `count` is a tensor, it is at most kLongestEdge.
  Term range(const Term& count);
  // Writes a loop that stacks row(i), [1, width], for each i below `count` into [count, width].
  Term rows(const Term& count, std::int64_t width, const std::function<Term(const Term&)>& row);
  // Returns the whole number `value`, and makes the program fail with `message` unless `holds`.
  Term checked(const Term& value, const Term& holds, const std::string& message);

  // These write the layers of `model` for normalised inputs `x` of that edge. They return the input
  // of its head, its logits, and its maps at `depths`.
  Term features(const models::Model& model, const Term& x, std::int64_t edge);
  Term logits(const models::Model& model, const Term& x, std::int64_t edge);
  std::vector<Term> maps(const models::Model& model, const Term& x, std::int64_t edge,
                         const models::Depths& depths);

 private:
  class OfNetwork;
  std::string new_constant(const at::Tensor& numbers);
  // Returns the variable of a constant with `numbers`, which is added only once for each tensor.
  std::string weight(const at::Tensor& numbers);

  models::ProgramBody& body_;
  int constants_ = 0;
  std::map<const void*, std::pair<at::Tensor, std::string>> weights_;
};

Term joined(const std::vector<Term>& parts, std::int64_t dimension);
// Multiplies each row and column of `x`, [n, channels, height, width], by a matrix [before, after].
Term separable(const Term& x, const Term& along_rows, const Term& along_columns);
// Rotates `square` clockwise by quarter turns. `reversal` is the matrix that mirrors a row.
Term turned(Term square, std::size_t quarters, const Term& reversal);

// These apply `layer` to [rows, features], and to each pixel of [n, features, height, width].
Term applied_to_rows(const LinearHead& layer, const Term& rows);
Term applied_to_maps(const LinearHead& layer, const Term& maps);

}  // namespace frag::trainer::portable
