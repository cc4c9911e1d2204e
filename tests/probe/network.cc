// SPDX-License-Identifier: Apache-2.0
//
// Runs a network for networks_test.py, which compares it with torchvision's.
//
//   probe network shapes MODEL CHANNELS CLASSES
//     Prints the shape of every parameter and buffer as JSON, without allocating them.
//
//   probe network run MODEL CHANNELS CLASSES EDGE BATCH FILE [channels-last]
//     Draws weights and an input from a fixed seed and runs one training step without dropout. The
//     labels cycle through 0, 1, 2, ... Writes a safetensors file with
//       input
//       weights/NAME, gradients/NAME, after/NAME   parameters, their gradients, and buffers before
//                                                  and after the step
//       eval, train, auxiliary                     logits in evaluation and in training
//       dropout                                    logits in training with dropout
//     In channels-last order, as in a Network, the step uses our own loops, and two threads.
#include <ATen/Functions.h>
#include <ATen/Parallel.h>

#include <fstream>
#include <iostream>

#include "libfrag/weights/safetensors.h"
#include "tests/probe/probe.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/model.h"

using namespace frag;
using namespace frag::models;

namespace {

struct Recorded {
  rounds::TensorInfo info;
  at::Tensor tensor;
};

class Record {
 public:
  void add(const std::string& name, const at::Tensor& tensor) {
    const bool counter = !tensor.is_floating_point();
    tensors_.push_back(
        {{.name = name,
          .dtype = counter ? rounds::DType::i64 : rounds::DType::f32,
          .kind = counter ? rounds::TensorKind::counter : rounds::TensorKind::parameter,
          .shape = tensor.sizes().vec()},
         tensor.detach().contiguous()});
  }

  void add_buffers(const std::string& prefix, const Model& model) {
    for (const auto& item : model.named_buffers()) add(prefix + item.key(), item.value().clone());
  }

  void write(const std::string& path) const {
    std::vector<rounds::TensorInfo> infos;
    for (const Recorded& recorded : tensors_) infos.push_back(recorded.info);
    std::ofstream file(path, std::ios::binary);
    file << rounds::make_header(infos, nullptr);
    for (const rounds::TensorInfo& info : infos) {
      for (const auto& [own, tensor] : tensors_) {
        if (own.name != info.name) continue;
        file.write(static_cast<const char*>(tensor.data_ptr()),
                   static_cast<std::streamsize>(info.bytes));
      }
    }
    if (!file.flush()) throw std::runtime_error("cannot write " + path);
  }

 private:
  std::vector<Recorded> tensors_;
};

const Kind& kind_named(const std::string& name) {
  const Kind* kind = find_kind(name);
  if (kind == nullptr) throw std::runtime_error("unknown model " + name);
  return *kind;
}

void print_shapes(const Kind& kind, const Shape& shape) {
  const ShapeOnly shape_only;
  const auto model = kind.build(shape);
  Json json = Json::object();
  for (const auto& item : model->named_parameters()) json[item.key()] = item.value().sizes().vec();
  for (const auto& item : model->named_buffers()) json[item.key()] = item.value().sizes().vec();
  std::cout << json << "\n";
}

void turn_off_dropout(Model& model) {
  for (const auto& module : model.modules()) {
    if (module->name().find("Dropout") != std::string::npos) module->eval();
  }
}

void run(const Kind& kind, const Shape& shape, std::int64_t batch, const std::string& path,
         bool channels_last) {
  at::set_num_threads(channels_last ? 2 : 1);
  at::manual_seed(11);
  const auto model = kind.build(shape);
  at::Tensor input = at::randn({batch, shape.channels, shape.input, shape.input});
  if (channels_last) input = input.contiguous(at::MemoryFormat::ChannelsLast);
  Record record;
  record.add("input", input);
  record.add_buffers("weights/", *model);
  model->eval();
  record.add("eval", model->forward(input));
  model->train();
  turn_off_dropout(*model);
  const at::Tensor logits = model->forward(input);
  const at::Tensor labels = at::arange(batch, at::kLong).remainder(shape.classes);
  at::Tensor loss = at::cross_entropy_loss(logits, labels);
  record.add("train", logits);
  if (const at::Tensor auxiliary = model->auxiliary_logits(); auxiliary.defined()) {
    record.add("auxiliary", auxiliary);
    loss = loss + kAuxiliaryWeight * at::cross_entropy_loss(auxiliary, labels);
  }
  loss.backward();
  for (const auto& item : model->named_parameters()) {
    record.add("weights/" + item.key(), item.value());
    record.add("gradients/" + item.key(), item.value().grad());
  }
  record.add_buffers("after/", *model);
  model->train();
  record.add("dropout", model->forward(input));
  record.write(path);
}

}  // namespace

void probe::network(const Words& words) {
  const Kind& kind = kind_named(words.at(1));
  Shape shape{.channels = std::stoll(words.at(2)), .classes = std::stoll(words.at(3))};
  if (words[0] == "shapes") {
    shape.input = kind.defaults.input;
    print_shapes(kind, shape);
  } else {
    shape.input = std::stoll(words.at(4));
    run(kind, shape, std::stoll(words.at(5)), words.at(6), words.size() > 7);
  }
}
