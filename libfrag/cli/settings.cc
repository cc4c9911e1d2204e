// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/settings.h"

#include "libfrag/base/file.h"

namespace frag::cli {
namespace {

constexpr std::uint64_t kSettingsLimit = std::uint64_t{1} << 20;

void add_value(Setting& setting, const TomlValue& value) {
  if (!value.is_text_or_number() && !value.scalar.is_boolean()) {
    throw Error(Errc::bad_input, setting.where + ": \"" + setting.key +
                                     "\" must be a string, a number, a boolean or a list of these");
  }
  setting.values.push_back(text_of(value.scalar));
  setting.has_boolean = setting.has_boolean || value.scalar.is_boolean();
  setting.has_number = setting.has_number || value.kind == TomlValue::Kind::number;
}

}  // namespace

std::string text_of(const Json& scalar) {
  return scalar.is_string() ? scalar.get<std::string>() : scalar.dump();
}

Setting setting_of(const TomlEntry& entry) {
  Setting setting{.key = entry.key, .values = {}, .where = entry.place.by_line()};
  setting.is_list = entry.value.is_list();
  if (setting.is_list) {
    for (const TomlValue& value : entry.value.list) add_value(setting, value);
  } else {
    add_value(setting, entry.value);
  }
  return setting;
}

std::vector<Setting> parse_settings(std::string_view toml, const std::string& name) {
  std::vector<Setting> settings;
  const TomlValue file = parse_toml(toml, name);
  for (const TomlEntry& entry : file.table) settings.push_back(setting_of(entry));
  return settings;
}

std::vector<Setting> read_settings(const std::filesystem::path& path) {
  return parse_settings(read_file(path, kSettingsLimit), path.string());
}

}  // namespace frag::cli
