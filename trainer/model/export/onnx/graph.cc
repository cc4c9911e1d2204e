// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/onnx/graph.h"

#include <ATen/Functions.h>
#include <onnx/onnx_pb.h>

#include <algorithm>

namespace frag::onnx {
namespace {

constexpr int kFormat = 5;      // the first with the operators below
constexpr int kOperators = 10;  // later ones have settings as inputs, which OpenCV 4.6 cannot read

void describe(::onnx::ValueInfoProto& value, const std::string& name,
              const std::vector<Size>& sizes) {
  value.set_name(name);
  auto& tensor = *value.mutable_type()->mutable_tensor_type();
  tensor.set_elem_type(::onnx::TensorProto::FLOAT);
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
  EqualConstants constants = EqualConstants::repeated;
};

Graph::Graph(EqualConstants constants) : impl_(std::make_unique<Impl>()) {
  impl_->constants = constants;
}

Graph::~Graph() = default;

std::string Graph::new_name() {
  std::string name = "y";
  return name += std::to_string(names_++);
}

std::string Graph::input(const std::string& name, const std::vector<std::int64_t>& sizes,
                         const std::string& rows) {
  std::vector<Size> shape = {rows};
  shape.insert(shape.end(), sizes.begin(), sizes.end());
  describe(*impl_->model.mutable_graph()->add_input(), name, shape);
  return name;
}

std::string Graph::add(const char* type, const std::vector<std::string>& inputs,
                       const std::vector<Attribute>& attributes) {
  ::onnx::NodeProto& node = *impl_->model.mutable_graph()->add_node();
  const std::string result = new_name();
  node.set_op_type(type);
  node.set_name(result);
  for (const std::string& input : inputs) node.add_input(input);
  node.add_output(result);
  for (const auto& [name, value] : attributes) {
    ::onnx::AttributeProto& attribute = *node.add_attribute();
    attribute.set_name(name);
    if (const auto* whole = std::get_if<std::int64_t>(&value)) {
      attribute.set_type(::onnx::AttributeProto::INT);
      attribute.set_i(*whole);
    } else if (const auto* number = std::get_if<double>(&value)) {
      attribute.set_type(::onnx::AttributeProto::FLOAT);
      attribute.set_f(static_cast<float>(*number));
    } else {
      attribute.set_type(::onnx::AttributeProto::INTS);
      for (const std::int64_t i : std::get<std::vector<std::int64_t>>(value)) attribute.add_ints(i);
    }
  }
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
  ::onnx::GraphProto& graph = *impl_->model.mutable_graph();
  ::onnx::NodeProto& node = *graph.add_node();
  node.set_op_type("Identity");
  node.set_name(name);
  node.add_input(value);
  node.add_output(name);
  describe(*graph.add_output(), name, {rows, size});
}

std::string Graph::file(const std::vector<std::pair<std::string, std::string>>& texts) {
  ::onnx::ModelProto& model = impl_->model;
  model.set_ir_version(kFormat);
  model.add_opset_import()->set_version(kOperators);
  model.set_producer_name("libfrag");
  model.mutable_graph()->set_name("classifier");
  for (const auto& [key, value] : texts) {
    ::onnx::StringStringEntryProto& entry = *model.add_metadata_props();
    entry.set_key(key);
    entry.set_value(value);
  }
  return model.SerializeAsString();
}

}  // namespace frag::onnx
