// SPDX-License-Identifier: Apache-2.0
//
// The functions of whole programs: those that compute with sizes, and plainer forms of others.
#include <ATen/Functions.h>

#include <numbers>

#include "trainer/model/export/onnx/call.h"

namespace frag::onnx {
namespace {

// Argument `i` as a list of one whole number.
std::string listed_whole(const Call& call, std::size_t i) {
  if (!call.names(i).empty()) return call.add("Unsqueeze", {call[i]}, {{"axes", Numbers{0}}});
  return call.at(i).isTensor() ? call.graph.constant(call.at(i).toTensor().view(1))
                               : call.graph.constant(Numbers{call.whole(i)});
}

// OpenCV takes only constant ends.
std::string narrowed(const Call& call) {
  const std::string first = listed_whole(call, 2);
  const std::string end = call.at(2).isInt() && call.at(3).isInt()
                              ? call.graph.constant(Numbers{call.whole(2) + call.whole(3)})
                              : call.add("Add", {first, listed_whole(call, 3)});
  return call.add("Slice", {call[0], first, end, listed_whole(call, 1)});
}

std::string gathered(const Call& call) {
  const std::string places = call.at(2).isInt()
                                 ? call.graph.constant(at::scalar_tensor(call.whole(2), at::kLong))
                                 : call[2];
  return call.add("Gather", {call[0], places}, {{"axis", call.whole(1)}});
}

// Only the first size may differ from the example's.
std::string reshaped(const Call& call) {
  Numbers sizes = call.example.sizes().vec();
  sizes.at(0) = -1;
  return call.add("Reshape", {call[0], call.graph.constant(sizes)});
}

// Constants are numbers, so a condition that is known beforehand needs its type back.
std::string chosen(const Call& call) {
  constexpr std::int64_t kBoolType = 9;
  const std::string holds =
      call.names(0).empty() ? call.add("Cast", {call[0]}, {{"to", kBoolType}}) : call[0];
  return call.add("Where", {holds, call[1], call[2]});
}

std::string kth_smallest(const Call& call) {
  const std::string lowest =
      call.add("TopK", {call[0], listed_whole(call, 1)}, {{"largest", 0}, {"sorted", 0}});
  return call.add("ReduceMax", {lowest}, {{"keepdims", 0}});
}

// This one and the next have the forms that PyTorch writes, which runtimes compute in one pass.
std::string plain_layer_norm(const Call& call) {
  const auto mean_of = [&](const std::string& x) {
    return call.add("ReduceMean", {x}, {{"axes", Numbers{-1}}});
  };
  const std::string centred = call.add("Sub", {call[0], mean_of(call[0])});
  const std::string variance = mean_of(call.add("Pow", {centred, call.graph.constant(2.0)}));
  std::string y =
      call.add("Div", {centred, call.add("Sqrt", {call.add("Add", {variance, call[4]})})});
  if (call.has(2)) y = call.add("Mul", {y, call[2]});
  return call.has(3) ? call.add("Add", {y, call[3]}) : y;
}

std::string plain_gelu(const Call& call) {
  const auto number = [&](double value) { return call.graph.constant(value); };
  const std::string error =
      call.add("Erf", {call.add("Div", {call[0], number(std::numbers::sqrt2)})});
  return call.add("Mul",
                  {call.add("Mul", {call[0], call.add("Add", {error, number(1)})}), number(0.5)});
}

std::string resized_bilinearly(const Call& call) {
  if (call.is_true(2)) refuse("it enlarges maps with aligned corners");
  const auto factor = [&](std::int64_t dimension) {
    return static_cast<float>(call.example.size(dimension)) /
           static_cast<float>(call.at(0).toTensor().size(dimension));
  };
  return call.add("Resize",
                  {call[0], call.graph.constant(at::empty({0})),
                   call.graph.constant(at::tensor({1.0F, 1.0F, factor(2), factor(3)}))},
                  {{"mode", std::string("linear")},
                   {"coordinate_transformation_mode", std::string("half_pixel")}});
}

Converter with_attribute(const char* type, const char* name, std::int64_t value) {
  return [=](const Call& call) { return call.add(type, {call[0]}, {{name, value}}); };
}

Converter along_axes(const char* type) {
  return [type](const Call& call) {
    return call.add(type, {call[0]}, {{"axes", call.numbers(1)}});
  };
}

}  // namespace

// Programs give no factor to sums, keep the axes of sums, and convert only to floats.
const std::map<std::string_view, Converter>& recent_converters() {
  constexpr std::int64_t kFloatType = 1;
  static const std::map<std::string_view, Converter> kConverters = {
      {"_shape_as_tensor", same_arguments("Shape", 1)},
      {"narrow", narrowed},
      {"select", gathered},
      {"index_select", gathered},
      {"reshape", reshaped},
      {"reshape_as", reshaped},
      {"flatten", reshaped},
      {"unflatten", reshaped},
      {"unsqueeze", along_axes("Unsqueeze")},
      {"type_as", with_attribute("Cast", "to", kFloatType)},
      {"add", same_arguments("Add", 2)},
      {"sub", same_arguments("Sub", 2)},
      {"mul", same_arguments("Mul", 2)},
      {"floor_divide", same_arguments("Div", 2)},
      {"minimum", same_arguments("Min", 2)},
      {"maximum", same_arguments("Max", 2)},
      {"lt", same_arguments("Less", 2)},
      {"eq", same_arguments("Equal", 2)},
      {"logical_and", same_arguments("And", 2)},
      {"where", chosen},
      {"abs", same_arguments("Abs", 1)},
      {"sign", same_arguments("Sign", 1)},
      {"log", same_arguments("Log", 1)},
      {"floor", same_arguments("Floor", 1)},
      {"round", same_arguments("Round", 1)},
      {"clamp", same_arguments("Clip", 3)},
      {"relu6",
       [](const Call& call) {
         return call.add("Clip", {call[0], call.graph.constant(0.0), call.graph.constant(6.0)});
       }},
      {"sum", along_axes("ReduceSum")},
      {"min", with_attribute("ReduceMin", "keepdims", 0)},
      {"max", with_attribute("ReduceMax", "keepdims", 0)},
      {"kthvalue", kth_smallest},
      {"layer_norm", plain_layer_norm},
      {"gelu", plain_gelu},
      {"upsample_bilinear2d", resized_bilinearly},
  };
  return kConverters;
}

}  // namespace frag::onnx
