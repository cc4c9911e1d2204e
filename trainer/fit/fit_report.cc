// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/fit_report.h"

#include <cstdio>

#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {

std::string describe(const TrainPosition& position) {
  const std::string epochs = count_of(static_cast<std::uint64_t>(position.epoch), "epoch");
  if (position.step == 0) return epochs;
  return epochs + " and " + count_of(static_cast<std::uint64_t>(position.step), "step");
}

void print_start(const Network& network, std::uint64_t count) {
  const ModelCard& card = network.card();
  std::printf("%s: %s parameters, %s fragments per epoch, %zu classes, dataset %s\n",
              card.model.c_str(),
              format_count(static_cast<std::uint64_t>(network.parameters())).c_str(),
              format_count(count).c_str(), card.classes.size(), card.dataset.substr(0, 12).c_str());
  print_device();
}

std::string epoch_line(const HistoryLine& line, std::int64_t epochs) {
  std::string text = "epoch " + std::to_string(line.epoch) + "/" + std::to_string(epochs) +
                     "  loss " + format_fixed(line.loss, 4) + "  acc " +
                     format_fixed(line.train_accuracy, 3);
  if (line.val_accuracy >= 0) {
    text +=
        "  val " + format_fixed(line.val_accuracy, 3) + ", loss " + format_fixed(line.val_loss, 4);
  }
  const std::string speed = "  " + format_fixed(line.images_per_second, 0) + " img/s";
  const std::string time = "  " + format_seconds(line.seconds);
  // The time and the number of fragments tell the speed, too.
  return text + (text_width(text + speed + time) <= kTerminalWidth ? speed : "") + time;
}

void print_left_out(const LeftOut& left_out) {
  if (left_out.fragments == 0) return;
  std::fprintf(stderr, "fragtrain: note: %s damaged and left out: %s%s\n",
               count_of(left_out.fragments, "fragment").c_str(),
               join(left_out.reasons, "; ").c_str(),
               left_out.fragments > left_out.reasons.size() ? "; ..." : "");
}

void print_end(const RunFolder& folder, const History& history, Watch watch,
               const std::string& stopped) {
  if (!stopped.empty()) std::printf("stopped early: %s\n", stopped.c_str());
  std::printf("weights: %s\n", folder.weights_path().c_str());
  if (const auto best = best_of(history, watch); best && watch != Watch::nothing) {
    std::printf("best:    %s, of epoch %lld\n", folder.best_path().c_str(),
                static_cast<long long>(history[*best].epoch));
  }
  if (const auto joules = joules_of(history))
    std::printf("energy:  %s J, by all programs\n",
                format_count(static_cast<std::uint64_t>(*joules)).c_str());
}

Json describe_run(const std::vector<std::string>& places, const Checkpoint& checkpoint,
                  const Network& network, Watch watch, const std::string& stopped) {
  const History& history = checkpoint.history;
  const HistoryLine& last = history.back();
  Json results{
      {"epochs", last.epoch}, {"loss", last.loss}, {"train_accuracy", last.train_accuracy}};
  if (const auto best = best_of(history, watch)) {
    results["val_accuracy"] = last.val_accuracy;
    results["val_loss"] = last.val_loss;
    results["best_epoch"] = history[*best].epoch;
  }
  if (const auto joules = joules_of(history)) results["joules"] = *joules;
  if (!stopped.empty()) results["stopped_early"] = stopped;
  return {{"program", "fragtrain " FRAG_VERSION},
          {"places", places},
          {"card", to_json_for_others(network.card())},
          {"settings", checkpoint.settings},
          {"parameters", network.parameters()},
          {"results", std::move(results)},
          {"device", compute_device()}};
}

}  // namespace frag::trainer
