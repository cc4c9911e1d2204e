// SPDX-License-Identifier: Apache-2.0
#include "libfrag/cli/help.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

#include "libfrag/base/environment.h"
#include "libfrag/base/text.h"

namespace frag::cli {
namespace {

using Kind = OptionSpec::Kind;
using Row = std::pair<std::string, std::string>;  // "--tile N", "Edge of a fragment"

constexpr std::size_t kUsualWidth = 80;
constexpr std::size_t kLeastWidth = 40;
constexpr std::size_t kWidestLabel = 26;

struct Section {
  std::string heading;
  std::vector<Row> rows;
};

// "IMAGES...", "--tile N". A value name with dots shows by itself what repeats: "FROM... TO".
std::string named(const std::string& name, const OptionSpec& option) {
  if (option.kind == Kind::flag) return name;
  const bool repeats = option.value.is_list() && !option.one_value_each &&
                       option.separator == '\0' &&
                       option.value_name.find("...") == std::string::npos;
  const std::string value = option.value_name + (repeats ? "..." : "");
  return option.kind == Kind::argument ? value : name + " " + value;
}

// "  -o, --output FILE". Long names are aligned, with or without a short one.
std::string label_of(const OptionSpec& option) {
  if (option.kind == Kind::argument) return "  " + named("", option);
  const bool is_short = !option.names.front().starts_with("--");
  return (is_short ? "  " : "      ") + named(join(option.names, ", "), option);
}

std::string notes_on(const OptionSpec& option) {
  std::vector<std::string> notes;
  const auto is_named = [&option](const std::string& choice) {
    return option.help.find(choice) != std::string::npos;
  };
  if (!std::all_of(option.choices.begin(), option.choices.end(), is_named))
    notes.push_back("one of " + join(option.choices, ", "));
  if (option.required && option.kind != Kind::argument) notes.emplace_back("required");
  if (!option.environment.empty()) notes.push_back("or $" + option.environment);
  if (!option.default_text.empty() && !option.required && option.kind != Kind::flag)
    notes.push_back("default: " + option.default_text);
  return notes.empty() ? "" : " (" + join(notes, "; ") + ")";
}

// "frag help", "fragagg help token"
std::string help_command(const CommandSpec& command) {
  return command.program + " help" + command.title.substr(command.program.size());
}

std::string usage_of(const CommandSpec& command) {
  std::string usage = "Usage: " + command.title + " [OPTIONS]";
  for (const auto& option : command.options) {
    if (option->required && option->kind != Kind::argument)
      usage += " " + named(option->name(), *option);
  }
  for (const auto& option : command.options) {
    if (option->kind != Kind::argument) continue;
    const std::string name = named("", *option);
    usage += option->required ? " " + name : " [" + name + "]";
  }
  if (command.commands.empty()) return usage;
  return usage + (command.needs_command() ? " COMMAND ..." : " [COMMAND ...]");
}

Section& section_of(std::vector<Section>& sections, const std::string& heading) {
  const auto has_heading = [&heading](const Section& section) {
    return section.heading == heading;
  };
  const auto found = std::find_if(sections.begin(), sections.end(), has_heading);
  return found != sections.end() ? *found : sections.emplace_back(Section{heading, {}});
}

void list_options(const CommandSpec& command, std::vector<Section>& sections) {
  const auto list = [&sections](const std::string& heading, const OptionSpec& option) {
    section_of(sections, heading)
        .rows.emplace_back(label_of(option), option.help + notes_on(option));
  };
  const auto& first = command.main_options;
  for (const OptionSpec* option : first) list("Options", *option);
  const std::string others = first.empty() ? "Options" : "More options";
  section_of(sections, others)
      .rows.emplace_back("  -h, --help",
                         first.empty()
                             ? "Print this help and exit"
                             : "Print this help and exit; -h shows only the first options");
  if (command.title == command.program)
    section_of(sections, others).rows.emplace_back("      --version", "Print the version and exit");
  for (const auto& option : command.options) {
    if (option->kind == Kind::argument) {
      list("Arguments", *option);
    } else if (std::find(first.begin(), first.end(), option.get()) == first.end()) {
      list(option->group.empty() ? others : option->group, *option);
    }
  }
}

void list_commands(const CommandSpec& command, std::vector<Section>& sections) {
  std::set<const CommandSpec*> listed;
  const auto list = [&](const std::string& heading, const CommandSpec& below) {
    if (listed.insert(&below).second)
      section_of(sections, heading).rows.emplace_back("  " + below.name, below.summary);
  };
  for (const CommandGroup& group : command.command_groups) {
    for (const CommandSpec* below : group.commands) list(group.heading, *below);
  }
  for (const auto& below : command.commands) list("Commands", *below);
}

std::vector<Section> sections_of(const CommandSpec& command) {
  std::vector<Section> sections{Section{"Arguments", {}}};
  list_options(command, sections);
  list_commands(command, sections);
  return sections;
}

std::string section_text(const Section& section, std::size_t width) {
  std::size_t column = 0;
  for (const Row& row : section.rows) {
    if (row.first.size() <= kWidestLabel) column = std::max(column, row.first.size());
  }
  column = std::max<std::size_t>(column, 8) + 2;
  std::string text = "\n" + section.heading + ":\n";
  for (const auto& [label, help] : section.rows) {
    text += label;
    if (label.size() + 2 > column) {
      text += "\n" + std::string(column, ' ');
    } else {
      text.append(column - label.size(), ' ');
    }
    text += wrapped(help, width, column, column) + "\n";
  }
  return text;
}

}  // namespace

std::size_t help_width() {
  std::int64_t columns = kUsualWidth;
  winsize size{};
  if (const auto number = parse_integer(environment("COLUMNS"))) {
    columns = *number;
  } else if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
    columns = size.ws_col;
  }
  return static_cast<std::size_t>(std::max<std::int64_t>(columns, kLeastWidth));
}

std::string wrapped(const std::string& text, std::size_t width, std::size_t indent,
                    std::size_t column) {
  std::string lines;
  bool starts_line = true;
  for (const std::string& word : split_text(text, ' ')) {
    if (!starts_line && column + 1 + word.size() > width) {
      lines += "\n" + std::string(indent, ' ');
      column = indent;
      starts_line = true;
    }
    lines += (starts_line ? "" : " ") + word;
    column += word.size() + (starts_line ? 0 : 1);
    starts_line = false;
  }
  return lines;
}

std::string help_text(const CommandSpec& command, std::size_t width, bool is_short) {
  std::string text = wrapped(command.summary, width, 0, 0) + "\n\n" +
                     wrapped(usage_of(command), width, 8, 0) + "\n";
  bool hides = false;
  for (const Section& section : sections_of(command)) {
    const bool is_main = section.heading == "Arguments" || section.heading == "Options";
    if (is_short && !is_main && !command.main_options.empty()) {
      hides = true;
    } else if (!section.rows.empty()) {
      text += section_text(section, width);
    }
  }
  if (hides)
    text += "\n" + wrapped("'" + command.title + " --help' shows all options.", width, 0, 0) + "\n";
  if (!command.commands.empty())
    text += "\n" +
            wrapped("'" + help_command(command) + " COMMAND' shows the options of a command.",
                    width, 0, 0) +
            "\n";
  return text + "\nExample:\n  " + command.example + "\n";
}

Json help_json(const CommandSpec& command) {
  Json json{{"name", command.title},      {"summary", command.summary},
            {"usage", usage_of(command)}, {"example", command.example},
            {"options", Json::array()},   {"commands", command.command_names()}};
  for (const auto& option : command.options) {
    json["options"].push_back({{"names", option->names},
                               {"label", trimmed(label_of(*option))},
                               {"group", option->group},
                               {"help", option->help + notes_on(*option)},
                               {"environment", option->environment}});
  }
  for (const auto& below : command.commands) {
    if (below->other_program) json["passed_on"].push_back(below->name);
  }
  for (const FileKey& key : command.file_keys ? command.file_keys() : std::vector<FileKey>()) {
    json["keys"].push_back({{"table", key.table},
                            {"name", key.name},
                            {"help", key.help},
                            {"default", key.default_text}});
  }
  if (command.title != command.program) return json;
  for (const EnvironmentVariables& row : environment_variables())
    json["environment"].push_back({{"names", split_text(row.names, ' ')}, {"help", row.help}});
  return json;
}

}  // namespace frag::cli
