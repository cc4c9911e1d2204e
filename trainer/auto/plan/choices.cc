// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/plan/choices.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace frag::trainer {
namespace {

// How the data was read, and how long the work takes, is for the user to check.
bool is_finding(const Choice& choice) {
  constexpr std::array<std::string_view, 11> kTopics{"survey", "classes", "labels", "groups",
                                                     "split",  "dataset", "slides", "time",
                                                     "grid",   "model",   "device"};
  if (choice.topic == "copies") return choice.chosen != "none";
  return !choice.is_detail && std::ranges::contains(kTopics, choice.topic);
}

}  // namespace

void tell_choice(const Choice& choice) {
  constexpr std::size_t kTopicWidth = 8;
  std::string text = choice.topic;
  text.resize(std::max(text.size(), kTopicWidth), ' ');
  tell({.kind = Event::Kind::choice,
        .text = text + " " + choice.chosen + ": " + choice.reason,
        .subject = choice.topic,
        .chosen = choice.chosen,
        .reason = choice.reason,
        .is_detail = !is_finding(choice)});
}

std::vector<Choice> choices_in(const Transcript& told) {
  std::vector<Choice> choices;
  for (const Event& event : told.events()) {
    if (event.kind == Event::Kind::choice)
      choices.push_back({event.subject, event.chosen, event.reason});
  }
  return choices;
}

Json to_json(const std::vector<Choice>& choices) {
  Json json = Json::array();
  for (const Choice& choice : choices)
    json.push_back({{"topic", choice.topic}, {"chosen", choice.chosen}, {"reason", choice.reason}});
  return json;
}

}  // namespace frag::trainer
