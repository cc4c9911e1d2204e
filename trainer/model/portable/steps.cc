// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/portable/steps.h"

#include <ATen/Functions.h>

#include <algorithm>
#include <utility>

#include "trainer/model/portable/request.h"

namespace frag::trainer::portable {

Term::Term(Steps& steps, std::string variable)
    : steps_(&steps),
      variable_(new std::string(std::move(variable)), [&steps](const std::string* unused) {
        steps.body().forget(*unused);
        delete unused;
      }) {}

Term Term::then(const char* function, std::vector<models::ScriptArgument> more) const {
  more.insert(more.begin(), variable());
  return {steps(), steps().body().add(function, more)};
}

Term combined(const char* function, const std::vector<Term>& operands) {
  Steps& steps = std::ranges::find_if(operands, &Term::steps_)->steps();
  std::vector<Term> tensors = operands;
  std::vector<models::ScriptArgument> variables;
  for (Term& one : tensors) {
    one = steps.tensor_of(one);
    variables.emplace_back(one.variable());
  }
  return {steps, steps.body().add(function, variables)};
}

models::ScriptArgument Term::whole_argument() const {
  if (variable_) return variable();
  return std::get<std::int64_t>(number_);
}

Term Term::real() const {
  return combined("type_as", {*this, 0.0});
}

Term Term::size(std::int64_t dimension) const {
  return then("_shape_as_tensor").then("select.int", {0, dimension});
}

Term Term::part(std::int64_t dimension, const Term& first, const Term& count) const {
  return then("narrow", {dimension, first.whole_argument(), count.whole_argument()});
}

Term Term::at(std::int64_t dimension, const Term& places) const {
  return then("index_select", {dimension, places.variable()});
}

Term Term::smallest(const Term& k) const {
  return shaped({-1}).then("kthvalue", {k.whole_argument()});
}

// Writes all layers of a network into the program, up to `head` if that is defined.
class Steps::OfNetwork : public models::ScriptBody {
 public:
  OfNetwork(Steps& steps, models::Head head, std::int64_t edge)
      : steps_(steps), head_(std::move(head)), edge_(edge) {}

  const Term& term(const std::string& variable) const { return results_.at(variable); }

  std::string add(const std::string& function,
                  const std::vector<models::ScriptArgument>& arguments) override {
    if (has_reached_head_) return std::get<std::string>(arguments.front());
    std::string variable = steps_.body_.add(function, arguments);
    results_.try_emplace(variable, steps_, variable);
    return variable;
  }

  std::string tensor(const std::string&, const at::Tensor& value) override {
    has_reached_head_ = has_reached_head_ || (value.defined() && value.is_same(head_.weight));
    return value.defined() && !has_reached_head_ ? steps_.weight(value) : models::kNoTensor;
  }

  // Only its result outlives a layer; the examples of all steps of an encoder fill a gigabyte.
  std::string call(const std::string&, const models::Layer& child, const std::string& x) override {
    std::map<std::string, Term> outer = std::exchange(results_, {});
    std::string result = child.script(*this, x);
    outer.insert(results_.extract(result));
    results_ = std::move(outer);
    return result;
  }

  std::optional<std::int64_t> edge() const override { return edge_; }

 private:
  Steps& steps_;
  const models::Head head_;
  const std::int64_t edge_;
  bool has_reached_head_ = false;
  std::map<std::string, Term> results_;
};

std::string Steps::new_constant(const at::Tensor& numbers) {
  return body_.tensor("constant_" + std::to_string(constants_++), numbers);
}

std::string Steps::weight(const at::Tensor& numbers) {
  const auto [known, is_new] = weights_.try_emplace(numbers.unsafeGetTensorImpl());
  if (is_new) known->second = {numbers, new_constant(numbers)};
  return known->second.second;
}

Term Steps::constant(const at::Tensor& numbers) {
  return {*this, new_constant(numbers.is_floating_point() ? numbers.to(at::kFloat) : numbers)};
}

Term Steps::constant(const std::vector<float>& numbers, const Integers& sizes) {
  return constant(at::tensor(numbers).view(sizes));
}

Term Steps::tensor_of(const Term& term) {
  if (term.variable_) return term;
  return constant(std::visit([](auto number) { return at::tensor(number)[0]; }, term.number_));
}

Term Steps::range(const Term& count) {
  if (!count.variable_) return constant(at::arange(std::get<std::int64_t>(count.number_)));
  return constant(at::arange(kLongestEdge)).part(0, 0, count);
}

Term Steps::rows(const Term& count, std::int64_t width,
                 const std::function<Term(const Term&)>& row) {
  std::optional<Term> last;
  const auto write = [&](const std::string& i) { return last.emplace(row({*this, i})).variable(); };
  return {*this, body_.rows(tensor_of(count).variable(), width, write)};
}

Term Steps::checked(const Term& value, const Term& holds, const std::string& message) {
  return value + Term(*this, body_.zero_if(holds.variable(), message));
}

Term Steps::features(const models::Model& model, const Term& x, std::int64_t edge) {
  OfNetwork body(*this, model.head(), edge);
  return body.term(model.script(body, x.variable()));
}

Term Steps::logits(const models::Model& model, const Term& x, std::int64_t edge) {
  OfNetwork body(*this, {}, edge);
  return body.term(model.script(body, x.variable()));
}

std::vector<Term> Steps::maps(const models::Model& model, const Term& x, std::int64_t edge,
                              const models::Depths& depths) {
  OfNetwork body(*this, model.head(), edge);
  std::vector<Term> all;
  for (const auto& one : model.script_depths(body, x.variable(), depths))
    all.push_back(body.term(one.maps));
  return all;
}

Term joined(const std::vector<Term>& parts, std::int64_t dimension) {
  if (parts.size() == 1) return parts.front();
  models::Variables variables(parts.size());
  std::ranges::transform(parts, variables.begin(), &Term::variable);
  Steps& steps = parts.front().steps();
  return {steps, steps.body().add("cat", {variables, dimension})};
}

// The matrices stand on the right, where OpenCV expects weights.
Term separable(const Term& x, const Term& along_rows, const Term& along_columns) {
  return product(product(x, along_rows).transposed(), along_columns).transposed();
}

Term turned(Term square, std::size_t quarters, const Term& reversal) {
  for (std::size_t i = 0; i < quarters % 4; ++i) square = product(square.transposed(), reversal);
  return square;
}

Term applied_to_rows(const LinearHead& layer, const Term& rows) {
  Steps& steps = rows.steps();
  return combined("linear", {rows, steps.constant(layer.weight, {std::ssize(layer.bias), -1}),
                             steps.constant(layer.bias, {-1})});
}

Term applied_to_maps(const LinearHead& layer, const Term& maps) {
  Steps& steps = maps.steps();
  return combined("conv2d", {maps, steps.constant(layer.weight, {std::ssize(layer.bias), -1, 1, 1}),
                             steps.constant(layer.bias, {-1})});
}

}  // namespace frag::trainer::portable
