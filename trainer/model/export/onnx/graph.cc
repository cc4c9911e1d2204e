// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/onnx/graph.h"

#include <ATen/Functions.h>
#include <onnx/onnx_pb.h>

#include <algorithm>

#include "libfrag/base/error.h"

namespace frag::onnx {
namespace {

constexpr int kFormat = 5;      // the first with the operators below
constexpr int kOperators = 10;  // later ones have settings as inputs, which OpenCV 4.6 cannot read
constexpr int kRecentFormat = 7, kRecentOperators = 12;

void describe(::onnx::ValueInfoProto& value, const std::string& name,
              const std::vector<Size>& sizes, int type = ::onnx::TensorProto::FLOAT) {
  value.set_name(name);
  auto& tensor = *value.mutable_type()->mutable_tensor_type();
  tensor.set_elem_type(type);
  tensor.mutable_shape();
  for (const Size& size : sizes) {
    auto& dimension = *tensor.mutable_shape()->add_dim();
    if (const auto* number = std::get_if<std::int64_t>(&size)) {
      dimension.set_dim_value(*number);
    } else {
      dimension.set_dim_param(std::get<std::string>(size));
    }
  }
}

const ::onnx::TensorProto* earlier_equal(const ::onnx::GraphProto& graph,
                                         const ::onnx::TensorProto& last) {
  for (const ::onnx::TensorProto& other : graph.initializer()) {
    if (&other != &last && other.data_type() == last.data_type() &&
        std::ranges::equal(other.dims(), last.dims()) && other.raw_data() == last.raw_data()) {
      return &other;
    }
  }
  return nullptr;
}

}  // namespace

struct Graph::Impl {
  ::onnx::ModelProto model;
  ::onnx::GraphProto* open = model.mutable_graph();  // gets the next operator
  EqualConstants constants = EqualConstants::repeated;
};

Graph::Graph(EqualConstants constants, Readers readers)
    : impl_(std::make_unique<Impl>()), readers_(readers) {
  impl_->constants = constants;
}

Graph::~Graph() = default;

int Graph::opset() const {
  return is_for_old_readers() ? kOperators : kRecentOperators;
}

std::string Graph::new_name() {
  std::string name = "y";
  return name += std::to_string(names_++);
}

std::string Graph::input(const std::string& name, const std::vector<std::int64_t>& sizes,
                         const std::string& rows) {
  std::vector<Size> shape = {rows};
  shape.insert(shape.end(), sizes.begin(), sizes.end());
  return shaped_input(name, shape);
}

std::string Graph::shaped_input(const std::string& name, const std::vector<Size>& sizes) {
  describe(*impl_->model.mutable_graph()->add_input(), name, sizes);
  return name;
}

std::string Graph::add(const char* type, const std::vector<std::string>& inputs,
                       const std::vector<Attribute>& attributes) {
  ::onnx::NodeProto& node = *impl_->open->add_node();
  const std::string result = new_name();
  node.set_op_type(type);
  node.set_name(result);
  for (const std::string& input : inputs) node.add_input(input);
  node.add_output(result);
  if (node.op_type() == "TopK") node.add_output(new_name());
  for (const auto& [name, value] : attributes) {
    ::onnx::AttributeProto& attribute = *node.add_attribute();
    attribute.set_name(name);
    if (const auto* whole = std::get_if<std::int64_t>(&value)) {
      attribute.set_type(::onnx::AttributeProto::INT);
      attribute.set_i(*whole);
    } else if (const auto* number = std::get_if<double>(&value)) {
      attribute.set_type(::onnx::AttributeProto::FLOAT);
      attribute.set_f(static_cast<float>(*number));
    } else if (const auto* text = std::get_if<std::string>(&value)) {
      attribute.set_type(::onnx::AttributeProto::STRING);
      attribute.set_s(*text);
    } else {
      attribute.set_type(::onnx::AttributeProto::INTS);
      for (const std::int64_t i : std::get<std::vector<std::int64_t>>(value)) attribute.add_ints(i);
    }
  }
  return result;
}

void Graph::name_last(const std::string& name) {
  impl_->open->mutable_node()->rbegin()->set_name(name);
}

// Constants stay in the outermost graph, so that loops share them.
std::string Graph::loop(const std::string& count,
                        const std::function<std::string(const std::string& number)>& body) {
  std::string result = add("Loop", {count, ""});
  ::onnx::AttributeProto& attribute = *impl_->open->mutable_node()->rbegin()->add_attribute();
  attribute.set_name("body");
  attribute.set_type(::onnx::AttributeProto::GRAPH);
  ::onnx::GraphProto& inner = *attribute.mutable_g();
  ::onnx::GraphProto* const outer = std::exchange(impl_->open, &inner);
  const std::string number = new_name(), continues = new_name();
  inner.set_name(result);
  describe(*inner.add_input(), number, {}, ::onnx::TensorProto::INT64);
  describe(*inner.add_input(), continues, {}, ::onnx::TensorProto::BOOL);
  describe(*inner.add_output(), add("Identity", {continues}), {}, ::onnx::TensorProto::BOOL);
  describe(*inner.add_output(), body(number), {1, result + "_width"});
  impl_->open = outer;
  return result;
}

std::string Graph::constant(const at::Tensor& tensor) {
  const bool whole = at::isIntegralType(tensor.scalar_type(), true);
  const at::Tensor numbers = tensor.to(at::kCPU, whole ? at::kLong : at::kFloat).contiguous();
  ::onnx::TensorProto& constant = *impl_->model.mutable_graph()->add_initializer();
  constant.set_name(new_name());
  constant.set_data_type(whole ? ::onnx::TensorProto::INT64 : ::onnx::TensorProto::FLOAT);
  for (const std::int64_t size : numbers.sizes()) constant.add_dims(size);
  constant.set_raw_data(numbers.data_ptr(), numbers.nbytes());
  if (impl_->constants == EqualConstants::repeated) return constant.name();
  // OpenCV fails if the bias of a product is also the operand of another operator.
  constexpr std::int64_t kLongestBias = 4096;
  if (!is_for_old_readers() && numbers.numel() <= kLongestBias) return constant.name();
  const ::onnx::TensorProto* earlier = earlier_equal(impl_->model.graph(), constant);
  if (earlier == nullptr) return constant.name();
  impl_->model.mutable_graph()->mutable_initializer()->RemoveLast();
  return earlier->name();
}

std::string Graph::constant(double number) {
  return constant(at::scalar_tensor(number, at::kFloat));
}

std::string Graph::constant(const std::vector<std::int64_t>& numbers) {
  return constant(at::tensor(numbers, at::kLong));
}

void Graph::output(const std::string& name, const std::string& value, const Size& size,
                   const Size& rows) {
  shaped_output(name, value, {rows, size});
}

void Graph::shaped_output(const std::string& name, const std::string& value,
                          const std::vector<Size>& sizes) {
  ::onnx::GraphProto& graph = *impl_->model.mutable_graph();
  ::onnx::NodeProto& node = *graph.add_node();
  node.set_op_type("Identity");
  node.set_name(name);
  node.add_input(value);
  node.add_output(name);
  describe(*graph.add_output(), name, sizes);
}

std::string Graph::file(const std::vector<std::pair<std::string, std::string>>& texts) {
  ::onnx::ModelProto& model = impl_->model;
  model.set_ir_version(is_for_old_readers() ? kFormat : kRecentFormat);
  model.add_opset_import()->set_version(opset());
  model.set_producer_name("libfrag");
  model.mutable_graph()->set_name("classifier");
  for (const auto& [key, value] : texts) {
    ::onnx::StringStringEntryProto& entry = *model.add_metadata_props();
    entry.set_key(key);
    entry.set_value(value);
  }
  if (model.ByteSizeLong() > INT32_MAX)
    throw Error(Errc::bad_input, "an ONNX file cannot exceed 2 GiB; use a smaller encoder");
  return model.SerializeAsString();
}

}  // namespace frag::onnx
