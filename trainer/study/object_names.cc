// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/object_names.h"

#include <algorithm>
#include <format>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"

namespace frag::trainer::studies {
namespace {

// By the beginning of a column; {} stands for the channel's intensity or density.
const std::map<std::string, std::string> kWordsOfLevels{{"mean", "{}"},
                                                        {"sum", "integrated {}"},
                                                        {"ring", "surrounding {}"},
                                                        {"ratio", "relative {}"},
                                                        {"saturated", "saturation of the {}"}};
const std::map<std::string, std::string> kUnitsOfColumns{
    {"um", "\u00b5m"}, {"um2", "\u00b5m\u00b2"}, {"px", "pixels"}, {"px2", "pixels"}};

}  // namespace

std::string channel_of_column(const std::string& column) {
  const std::size_t gap = column.find('_');
  return kWordsOfLevels.contains(column.substr(0, gap)) ? column.substr(gap + 1) : "";
}

bool is_stain(const std::string& channel) {
  return std::ranges::contains(kStainNames, channel);
}

ObjectNames::ObjectNames(const StudyOptions& options, const ObjectColumns& columns) {
  if (!options.object_name.empty()) objects_ = options.object_name;
  for (const std::string& text : options.channel_names) {
    const auto is_named = [&](const std::string& old) {
      return text.starts_with(old + "=") && text.size() > old.size() + 1;
    };
    const auto old = std::ranges::find_if(columns.channels(), is_named);
    if (old == columns.channels().end())
      throw Error(Errc::usage, "<channel_name> is "_spelled + in_quotes(text) +
                                   "; give OLD=NEW, where OLD is one of the channels " +
                                   join(columns.channels(), ", "));
    channels_[*old] = text.substr(old->size() + 1);
  }
}

std::string ObjectNames::channel(const std::string& name) const {
  return channels_.contains(name) ? channels_.at(name) : name;
}

std::string ObjectNames::quantity(const std::string& column) const {
  if (const std::string name = channel_of_column(column); !name.empty()) {
    const std::string level = channel(name) + (is_stain(name) ? " optical density" : " intensity");
    return std::vformat(kWordsOfLevels.at(column.substr(0, column.find('_'))),
                        std::make_format_args(level));
  }
  if (column.starts_with("feret_of_imagej")) return "Feret diameter";
  std::string words = unit(column).empty() ? column : column.substr(0, column.rfind('_'));
  std::ranges::replace(words, '_', ' ');
  return words;
}

std::string ObjectNames::unit(const std::string& column) {
  const auto found = kUnitsOfColumns.find(column.substr(column.rfind('_') + 1));
  return found == kUnitsOfColumns.end() || !channel_of_column(column).empty() ? "" : found->second;
}

}  // namespace frag::trainer::studies
