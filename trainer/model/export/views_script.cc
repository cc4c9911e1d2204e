// SPDX-License-Identifier: Apache-2.0
//
// The arithmetic of heads/view_head.h in TorchScript.
#include <ATen/Functions.h>
#include <ATen/core/List.h>
#include <ATen/core/jit_type.h>
#include <torch/csrc/jit/serialization/import.h>

#include <sstream>

#include "libfrag/base/text.h"
#include "trainer/model/export/export.h"
#include "trainer/model/export/scale_network.h"

namespace frag::trainer {
namespace {

// Without attention, `score` is empty. Then every sum is 0, and the shares are equal.
constexpr char kPoolingScript[] = R"(
def pool(self, rows: Tensor, score: Tensor) -> Tuple[Tensor, Tensor]:
  classes = len(self.classes)
  gate = classes + score.size(0)
  gated = torch.mul(torch.tanh(rows[:, classes:gate]), torch.sigmoid(rows[:, gate:]))
  shares = torch.unsqueeze(torch.softmax(torch.sum(torch.mul(gated, score), [1]), 0), 0)
  return torch.matmul(shares, rows[:, :classes]), shares
)";

constexpr char kViewsForwardScript[] = R"(
def forward(self, views: List[Tensor]) -> Tensor:
  return self.with_attention(views)[0]
)";

// Views must come at their size: the module of a scale would enlarge them bilinearly.
std::string script_of_scales(const ViewPlan& plan) {
  const std::size_t scales = plan.scales.size();
  const std::string count = std::to_string(scales);
  std::string code =
      "def with_attention(self, views: List[Tensor]) -> Tuple[Tensor, List[Tensor]]:\n"
      "  assert len(views) == " +
      count + ", \"give a list with a tensor per scale: " + count + "\"\n";
  code += "  for some in views:\n    assert some.size(0) > 0, \"every scale needs a view\"\n";
  std::vector<std::string> logits, shares;
  for (std::size_t i = 0; i < scales; ++i) {
    const std::string edge = std::to_string(plan.scales[i].input),
                      some = "views[" + std::to_string(i) + "]";
    code += "  assert " + some + ".size(2) == " + edge + " and " + some + ".size(3) == " + edge +
            ", \"resize " + some + " to " + edge + " px\"\n";
    logits.push_back(name_of_scale("logits", i));
    shares.push_back(name_of_scale("shares", i));
    code += "  " + logits[i] + ", " + shares[i] + " = self.pool(self." + name_of_scale("scale", i) +
            ".forward(views[" + std::to_string(i) + "]), self." + name_of_scale("score", i) + ")\n";
  }
  code += "  mean = torch.mean(torch.stack([" + join(logits, ", ") + "]), [0])\n";
  if (plan.shortcut) {
    code += "  alone = torch.mul(" + logits.front() + ", " + Json(plan.shortcut->factor).dump() +
            ")\n" + "  if float(torch.max(torch.softmax(alone, 1))) >= " +
            Json(plan.shortcut->probability).dump() + ":\n    mean = alone\n";
  }
  return code + "  return torch.div(mean, self.temperature), [" + join(shares, ", ") + "]\n";
}

// A file holds a tensor once, however many modules refer to it.
void share_equal_tensors(const torch::jit::Module& first, torch::jit::Module other) {
  for (const auto& theirs : first.named_buffers(false)) {
    if (at::equal(theirs.value, other.attr(theirs.name).toTensor()))
      other.setattr(theirs.name, theirs.value);
  }
  for (const auto& child : first.named_children())
    share_equal_tensors(child.value, other.attr(child.name).toModule());
}

}  // namespace

std::string to_torchscript(const Classifier& classifier) {
  if (classifier.heads.empty()) return classifier.network.torchscript();
  const ModelCard& card = classifier.card();
  torch::jit::Module all("__torch__.frag.ViewClassifier");
  for (std::size_t i = 0; i < classifier.heads.size(); ++i) {
    std::istringstream saved(scale_network(classifier, i).torchscript());
    const torch::jit::Module scale = torch::jit::load(saved);
    if (i > 0 && i < card.views.encoded()) share_equal_tensors(all.attr("scale").toModule(), scale);
    all.register_module(name_of_scale("scale", i), scale);
    all.register_buffer(name_of_scale("score", i), at::tensor(classifier.heads[i].attention.score));
  }
  c10::List<std::string> classes;
  for (const std::string& name : card.classes) classes.push_back(name);
  all.register_attribute("classes", c10::ListType::ofStrings(), classes);
  all.register_attribute("channels", c10::IntType::get(), card.channels);
  all.register_attribute("bits", c10::IntType::get(), std::int64_t{card.bits});
  all.register_attribute("temperature", c10::FloatType::get(), card.temperature);
  all.register_attribute("card", c10::StringType::get(), to_json_for_others(card).dump());
  all.define(kPoolingScript + script_of_scales(card.views) + kViewsForwardScript);
  all.eval();
  std::ostringstream file;
  all.save(file);
  return std::move(file).str();
}

}  // namespace frag::trainer
