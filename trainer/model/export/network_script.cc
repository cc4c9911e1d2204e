// SPDX-License-Identifier: Apache-2.0
//
// A Network as a TorchScript file that classifies fragments without libfrag.
#include <ATen/Functions.h>
#include <ATen/core/List.h>
#include <ATen/core/jit_type.h>

#include <sstream>

#include "trainer/nn/models/script_writer.h"
#include "trainer/nn/network_impl.h"

namespace frag::trainer {
namespace {

// Types are given by number: 7 is 64-bit float, 6 is 32-bit float. Pixels are normalised in 64
// bits, like the table in batch.h.
//
// Inputs of another size are resized like training fragments (libfrag/image/resize.h): by area if
// neither edge grows, otherwise bilinearly, and rounded to whole levels.
//
// PyTorch long had no unsigned 16-bit type, so 16-bit levels come as larger numbers, or as signed
// ones (type 2) that have wrapped around. Type 0 is 8-bit.
constexpr char kClassifier[] = R"(
def shares(self, x: Tensor, count: int) -> Tensor:
  scale = float(count) / float(self.input_size)
  cells = torch.arange(count, dtype=7, device=x.device)
  begins = torch.unsqueeze(
    torch.mul(torch.arange(self.input_size, dtype=7, device=x.device), scale), 1)
  first = torch.maximum(begins, cells)
  last = torch.minimum(torch.add(begins, scale), torch.add(cells, 1.0))
  return torch.div(torch.clamp(torch.sub(last, first), 0.0), scale)

def resize(self, x: Tensor) -> Tensor:
  edge = self.input_size
  height = x.size(2)
  width = x.size(3)
  if height == edge and width == edge:
    y = x
  elif height >= edge and width >= edge:
    columns = torch.t(self.shares(x, width))
    y = torch.round(torch.matmul(torch.matmul(self.shares(x, height), x), columns))
  else:
    y = torch.round(torch.upsample_bilinear2d(x, [edge, edge], False))
  return y

def levels(self, x: Tensor) -> Tensor:
  y = torch.to(x, 7)
  if self.bits == 16:
    if x.dtype == 0:
      y = torch.mul(y, 257.0)
    elif x.dtype == 2:
      y = torch.remainder(y, 65536.0)
  else:
    assert bool(torch.all(torch.lt(y, 256.0))), "levels must be 0 to 255; divide 16-bit ones by 257"
  return y

def forward(self, x: Tensor) -> Tensor:
  assert x.dim() == 4 and x.size(1) == self.channels, "pixels must be [n, channels, h, w]"
  assert x.size(2) == x.size(3) or not self.pads, "pad the pixels to a square, as the card says"
  pixels = self.resize(self.levels(x))
  x = torch.to(torch.div(torch.sub(pixels, self.mean), self.deviation), 6)
  return torch.div(self.network.forward(x), self.temperature)
)";

// In levels of the network's bits.
at::Tensor by_channel(const std::vector<double>& numbers, int bits) {
  at::Tensor tensor = at::empty({1, static_cast<std::int64_t>(numbers.size()), 1, 1}, at::kDouble);
  std::copy(numbers.begin(), numbers.end(), tensor.data_ptr<double>());
  return tensor.mul_(levels_per_unit(bits));
}

}  // namespace

std::string Network::torchscript() const {
  const ModelCard& card = impl_->card;
  torch::jit::Module classifier("__torch__.frag.Classifier");
  c10::List<std::string> classes;
  for (const std::string& name : card.classes) classes.push_back(name);
  classifier.register_attribute("classes", c10::ListType::ofStrings(), classes);
  classifier.register_attribute("input_size", c10::IntType::get(), card.input);
  classifier.register_attribute("channels", c10::IntType::get(), card.channels);
  classifier.register_attribute("bits", c10::IntType::get(), std::int64_t{card.bits});
  classifier.register_attribute("pads", c10::BoolType::get(), card.pads);
  classifier.register_attribute("temperature", c10::FloatType::get(), card.temperature);
  classifier.register_attribute("card", c10::StringType::get(), to_json_for_others(card).dump());
  classifier.register_buffer("mean", by_channel(card.mean, card.bits));
  classifier.register_buffer("deviation", by_channel(card.deviation, card.bits));
  classifier.register_module("network", models::write_script(*impl_->model));
  classifier.define(kClassifier);
  classifier.eval();
  std::ostringstream file;
  classifier.save(file);
  return std::move(file).str();
}

}  // namespace frag::trainer
