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

// function(operands...), with a name as for ScriptBody::add().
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

  // function(this, more...)
  Term then(const char* function, std::vector<models::ScriptArgument> more = {}) const;
  friend Term combined(const char* function, const std::vector<Term>& operands);

  Term real() const;
  Term size(std::int64_t dimension) const;
  Term part(std::int64_t dimension, const Term& first, const Term& count) const;
  Term at(std::int64_t dimension, const Term& places) const;
  // Only the first of the new sizes may depend on the image.
  Term shaped(Integers sizes) const { return then("reshape", {std::move(sizes)}); }
  // Of [n, channels, height, width].
  Term transposed() const { return then("transpose.int", {2, 3}); }
  Term clamped(double least, double most) const { return then("clamp", {least, most}); }
  // Both keep that dimension.
  Term sum(std::int64_t along) const { return then("sum.dim_IntList", {Integers{along}, true}); }
  Term mean(std::int64_t along) const { return then("mean.dim", {Integers{along}, true}); }
  // The k-th smallest of all its numbers, counted from 1.
  Term smallest(const Term& k) const;

  friend Term operator+(const Term& a, const Term& b) { return combined("add.Tensor", {a, b}); }
  friend Term operator-(const Term& a, const Term& b) { return combined("sub.Tensor", {a, b}); }
  friend Term operator*(const Term& a, const Term& b) { return combined("mul.Tensor", {a, b}); }
  friend Term operator/(const Term& a, const Term& b) { return combined("div.Tensor", {a, b}); }
  // These two are for whole numbers that are not negative.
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

// Both must outlive their terms.
class Steps {
 public:
  explicit Steps(models::ProgramBody& body) : body_(body) {}

  models::ProgramBody& body() { return body_; }

  Term constant(const at::Tensor& numbers);
  Term constant(const std::vector<float>& numbers, const Integers& sizes);
  Term tensor_of(const Term& term);
  // 0, 1, ... below `count`, which is at most kLongestEdge if it is a tensor.
  Term range(const Term& count);
  // [count, width]: row(i) gives [1, width], and is computed for one i at a time.
  Term rows(const Term& count, std::int64_t width, const std::function<Term(const Term&)>& row);
  // The whole number `value`; the program fails with that message unless `holds`.
  Term checked(const Term& value, const Term& holds, const std::string& message);

  // What a network makes of normalised inputs of that edge: the input of its head, its output, or
  // its maps.
  Term features(const models::Model& model, const Term& x, std::int64_t edge);
  Term logits(const models::Model& model, const Term& x, std::int64_t edge);
  std::vector<Term> maps(const models::Model& model, const Term& x, std::int64_t edge,
                         const models::Depths& depths);

 private:
  class OfNetwork;
  std::string new_constant(const at::Tensor& numbers);
  // The same, but once for each tensor.
  std::string weight(const at::Tensor& numbers);

  models::ProgramBody& body_;
  int constants_ = 0;
  std::map<const void*, std::pair<at::Tensor, std::string>> weights_;
};

Term joined(const std::vector<Term>& parts, std::int64_t dimension);
// `x` is [n, channels, height, width], and each matrix is [length before, length after].
Term separable(const Term& x, const Term& along_rows, const Term& along_columns);
// Clockwise. `reversal` is the matrix that mirrors a row.
Term turned(Term square, std::size_t quarters, const Term& reversal);

// For [rows, features], and for [n, features, height, width].
Term applied_to_rows(const LinearHead& layer, const Term& rows);
Term applied_to_maps(const LinearHead& layer, const Term& maps);

}  // namespace frag::trainer::portable
