// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/choices.h"

#include <utility>

#include "libfrag/base/unicode.h"

namespace frag::trainer {

void Choices::add(Choice choice) {
  if (out_ != nullptr) {
    std::fprintf(out_, "%-8s %s: %s\n", choice.topic.c_str(), printable(choice.chosen).c_str(),
                 printable(choice.reason).c_str());
  }
  all_.push_back(std::move(choice));
}

Json to_json(const Choices& choices) {
  Json json = Json::array();
  for (const Choice& choice : choices.all())
    json.push_back({{"topic", choice.topic}, {"chosen", choice.chosen}, {"reason", choice.reason}});
  return json;
}

}  // namespace frag::trainer
