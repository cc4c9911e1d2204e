// SPDX-License-Identifier: Apache-2.0
//
// Describes a network as data, for workers that know no networks: python/worker/protocol.md.
#include <map>
#include <set>

#include "trainer/nn/models/script_body.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/nn/network_impl.h"
#include "trainer/nn/training/tuning.h"

namespace frag::trainer {
namespace {

constexpr int kFormatOfCalls = 1;

class CallList : public models::ScriptBody {
 public:
  CallList(const models::Model& model, std::int64_t edge) : edge_(edge) {
    for (const auto& tensors : {model.named_parameters(), model.named_buffers()}) {
      for (const auto& item : tensors) names_[item.value().unsafeGetTensorImpl()] = item.key();
    }
  }

  // [[OPERATOR, ARGUMENT, ...], ...], of which the last gives the logits.
  static Json of(const models::Model& model, std::int64_t edge) {
    CallList list(model, edge);
    model.script(list, "x");
    return std::move(list.calls_);
  }

  std::string add(const std::string& function,
                  const std::vector<models::ScriptArgument>& arguments) override {
    Json& call = calls_.emplace_back(Json::array({function}));
    for (const models::ScriptArgument& argument : arguments) {
      const Json value = std::visit([](const auto& one) { return Json(one); }, argument);
      call.push_back(value == models::kNoTensor ? Json() : value);
    }
    return std::string("%").append(std::to_string(calls_.size() - 1));
  }

  std::string tensor(const std::string& name, const at::Tensor& value) override {
    if (!value.defined()) return models::kNoTensor;
    const auto found = names_.find(value.unsafeGetTensorImpl());
    if (found == names_.end()) throw Error(Errc::internal, name + " is not among the weights");
    return "@" + found->second;
  }

  std::string call(const std::string&, const models::Layer& child, const std::string& x) override {
    return child.script(*this, x);
  }

  bool is_for_workers() const override { return true; }
  std::optional<std::int64_t> edge() const override { return edge_; }

 private:
  const std::int64_t edge_;
  std::map<const void*, std::string> names_;
  Json calls_ = Json::array();
};

Json describe_lists(const ModelCard& card, Json lists) {
  std::set<std::string> operators;
  for (const Json& list : lists) {
    for (const Json& call : list) operators.insert(call.front().get<std::string>());
  }
  Json calls{{"format", kFormatOfCalls},
             {"operators", operators},
             {"input",
              {{"edge", card.input},
               {"channels", card.channels},
               {"bits", card.bits},
               {"pads", card.pads}}},
             {"unit", levels_per_unit(card.bits)},
             {"mean", card.mean},
             {"deviation", card.deviation},
             {"lists", std::move(lists)}};
  if (card.shrink > 0) calls["input"]["window"] = shape_of(card).window;
  if (shape_of(card).depths) calls["input"]["depths"] = true;
  return calls;
}

// The list of a U-Net for any size, and the two results that are its features.
Json calls_of_maps(const models::Model& model, const ModelCard& card) {
  Json list = CallList::of(model, card.input), described = Json::array();
  for (Json& call : list) {
    if (call[0] == "upsample_bilinear2d") call = Json::array({"doubled", call[1]});
    if (call[0] == "conv2d" &&
        (call[2] == "@decoder.across0.0.weight" || call[2] == "@decoder.across1.0.weight"))
      described.push_back(call[1]);
  }
  Json calls = describe_lists(card, {{"0", std::move(list)}});
  calls["input"].erase("window");
  calls["maps"] = {{"described", described}, {"shrink", card.shrink}, {"cell", models::kUnetCell}};
  if (card.half_turn) calls["maps"]["half_turn"] = true;
  return calls;
}

}  // namespace

Json Network::calls_for_maps() {
  impl_->model->eval();
  return calls_of_maps(*impl_->model, card());
}

Json Network::calls_for_features(const std::set<std::int64_t>& edges) {
  impl_->model->eval();
  if (feature_count() == 0 || card().precision != Precision::full) return {};
  Json lists = Json::object();
  for (const std::int64_t edge : edges) {
    Json& calls = lists[std::to_string(edge)] = CallList::of(*impl_->model, edge);
    calls.erase(calls.size() - 1);  // the head
  }
  return describe_lists(card(), std::move(lists));
}

Json Network::calls_for_training(const TrainSpec& spec) {
  if (feature_count() == 0 && card().shrink == 0) return {};
  models::Model& model = *impl_->model;
  const Tuning tuning(model, card(), TrainSettings{spec});
  tuning.begin(model);
  Json lists = Json::object(), rates = Json::object();
  lists[std::to_string(card().input)] = CallList::of(model, card().input);
  for (const auto& item : model.named_parameters()) {
    if (!item.value().requires_grad()) continue;
    const auto rate = tuning.rates().find(item.key());
    rates[item.key()] = rate == tuning.rates().end() ? 1.0 : rate->second;
  }
  const models::MuonRates muon = model.muon_rates(spec.batch);
  Json calls = describe_lists(card(), std::move(lists));
  calls.update({{"classes", card().classes},
                {"rates", std::move(rates)},
                {"head", models::head_parameters(model)},
                {"muon",
                 {{"fixed_norms", muon.fixed_norms},
                  {"head", muon.head},
                  {"vectors", muon.vectors},
                  {"decay", muon.decay}}}});
  return calls;
}

}  // namespace frag::trainer
