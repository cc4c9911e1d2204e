// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/outline.h"

#include <cstdio>

#include "libfrag/base/text.h"
#include "libfrag/cli/program.h"
#include "libfrag/cli/spec.h"

namespace frag::cli {
namespace {

Json outline_of_option(const OptionSpec& option) {
  return {{"names", join(option.names, ",")},
          {"kind", static_cast<int>(option.kind)},
          {"is_list", option.value.is_list()},
          {"help", option.help},
          {"group", option.group},
          {"value_name", option.value_name},
          {"default", option.default_text},
          {"environment", option.environment},
          {"choices", option.choices},
          {"required", option.required},
          {"one_value_each", option.one_value_each},
          {"separator", option.separator}};
}

void take_option(Command& command, const Json& outline) {
  static std::vector<std::string> ignored;
  const Value value = outline.at("is_list") ? Value(ignored) : Value([](const std::string&) {});
  command.option(outline.at("names"), value, outline.at("help"));
  OptionSpec& option = *command.spec().options.back();
  option.kind = static_cast<OptionSpec::Kind>(outline.at("kind").get<int>());
  outline.at("group").get_to(option.group);
  outline.at("value_name").get_to(option.value_name);
  outline.at("default").get_to(option.default_text);
  outline.at("environment").get_to(option.environment);
  outline.at("choices").get_to(option.choices);
  outline.at("required").get_to(option.required);
  outline.at("one_value_each").get_to(option.one_value_each);
  outline.at("separator").get_to(option.separator);
}

}  // namespace

Json outline_of(const Command& program) {
  Json outline = Json::object();
  for (const auto& command : program.spec().commands) {
    Json member{{"example", command->example}, {"options", Json::array()}, {"main", Json::array()}};
    for (const auto& option : command->options)
      member["options"].push_back(outline_of_option(*option));
    for (const OptionSpec* option : command->main_options) member["main"].push_back(option->name());
    outline[command->name] = std::move(member);
  }
  return outline;
}

int run_helper(Command& program, int argc, char** argv) {
  if (argc != 2 || std::string_view(argv[1]) != "--outline")
    return run_program(program, argc, argv);
  return std::puts(json_text(outline_of(program)).c_str()) == EOF ? 1 : 0;
}

bool asks_only_for_help(const std::vector<std::string>& arguments) {
  if (!arguments.empty() && arguments[0] == "--complete") return true;
  if (arguments.size() != 2 || arguments[0].starts_with("-")) return false;
  if (arguments[0] == "help") return !arguments[1].starts_with("-");
  return arguments[1] == "--help" || arguments[1] == "-h" || arguments[1] == "--help-all";
}

void take_outline(Command& command, const Json& member) {
  for (const Json& option : member.at("options")) take_option(command, option);
  command.main_options(member.at("main").get<std::vector<std::string>>());
}

}  // namespace frag::cli
