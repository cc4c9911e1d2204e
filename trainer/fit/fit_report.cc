// SPDX-License-Identifier: Apache-2.0
#include "trainer/fit/fit_report.h"

#include "libfrag/base/events.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "trainer/nn/compute.h"

namespace frag::trainer {

std::string describe(const TrainPosition& position) {
  const std::string epochs = count_of(static_cast<std::uint64_t>(position.epoch), "epoch");
  if (position.step == 0) return epochs;
  return epochs + " and " + count_of(static_cast<std::uint64_t>(position.step), "step");
}

void tell_start(const Network& network, std::uint64_t count) {
  const ModelCard& card = network.card();
  tell_result(card.model + ": " + format_count(static_cast<std::uint64_t>(network.parameters())) +
              " parameters, " + format_count(count) + " fragments per epoch, " +
              std::to_string(card.classes.size()) + " classes, dataset " +
              card.dataset.substr(0, 12));
  tell_device();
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

void tell_damaged(const LeftOut& left_out) {
  if (left_out.fragments == 0) return;
  tell_note(count_of(left_out.fragments, "fragment") +
            " damaged and left out: " + join(left_out.reasons, "; ") +
            (left_out.fragments > left_out.reasons.size() ? "; ..." : ""));
}

void tell_end(const RunFolder& folder, const History& history, Watch watch,
              const std::string& stopped) {
  if (!stopped.empty()) tell_result("stopped early: " + stopped);
  tell_result("weights: " + folder.weights_path().string());
  if (const auto best = best_of(history, watch); best && watch != Watch::nothing) {
    tell_result("best:    " + folder.best_path().string() + ", of epoch " +
                std::to_string(history[*best].epoch));
  }
  if (const auto joules = joules_of(history))
    tell_result("energy:  " + format_count(static_cast<std::uint64_t>(*joules)) +
                " J, by all programs");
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
