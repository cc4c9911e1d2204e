// SPDX-License-Identifier: Apache-2.0
#include <cstdio>
#include <memory>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/help.h"
#include "trainer/commands/commands.h"
#include "trainer/evaluation/point_count/point_table.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

constexpr std::uint64_t kMostPointBytes = std::uint64_t{64} << 20;

struct CountArguments {
  std::filesystem::path table;
  bool json = false;
};

PointRecord read_point_record(const std::filesystem::path& table) {
  const std::filesystem::path file = record_of_table(table);
  if (!std::filesystem::exists(file)) {
    throw Error(Errc::not_found, file.string() +
                                     " does not exist; fragtrain predict --points writes it next "
                                     "to the table, and both must keep one name");
  }
  return point_record_from_json(parse_json(read_file(file, kMostPointBytes), file.string()),
                                file.string());
}

std::string count_percent(double share) {
  return format_fixed(100 * share, 1) + " %";
}

std::string count_range(const Interval& interval) {
  return format_fixed(100 * interval.low, 1) + " to " + count_percent(interval.high);
}

void run_count(const CountArguments& arguments) {
  const std::string bytes = read_file(arguments.table, kMostPointBytes);
  PointRecord record = read_point_record(arguments.table);
  const NamedPoints named = read_point_table(bytes, arguments.table.string(), record);
  record.shares.resize(named.classes.size());
  const std::vector<CountedShare> counted = count_shares(record.shares, named.points);
  const std::string scope =
      "These 95 % intervals are for " +
      (record.images == 1 ? "this image"
                          : "these " + count_of(record.images, "image") + " together") +
      ", however poor the model is. They are not for new specimens, which differ among themselves.";
  Json json{{"images", record.images},
            {"points", named.points.size()},
            {"intervals_for", "these images"}};
  TextTable table({"class", "share", "interval", "map alone", "points", "points alone"});
  for (std::size_t c = 0; c < counted.size(); ++c) {
    const CountedShare& one = counted[c];
    table.add({short_name(named.classes[c]), count_percent(one.share), count_range(one.interval),
               count_percent(record.shares[c]), format_count(one.points),
               count_range(one.by_points)});
    json["classes"].push_back({{"name", named.classes[c]},
                               {"share", one.share},
                               {"interval", {one.interval.low, one.interval.high}},
                               {"share_of_map", record.shares[c]},
                               {"points", one.points},
                               {"interval_of_points", {one.by_points.low, one.by_points.high}}});
  }
  json["notes"] = named.notes;
  tell_notes(named.notes);
  const std::string text = arguments.json
                               ? json_text(json, 2)
                               : table.text() + "\n" + cli::wrapped(scope, kTerminalWidth, 0, 0);
  std::printf("%s\n", text.c_str());
}

}  // namespace

void add_count(cli::Command& program) {
  cli::Command& command = cli::add_trainer_command(
      program, "count",
      "fragtrain predict model images/ --points points.csv && fragtrain count points.csv");
  const auto arguments = std::make_shared<CountArguments>();
  command
      .argument(
          "table", arguments->table,
          "Table of predict --points, with your classes in it; CSV, or a workbook of that name")
      .required();
  command.flag("--json", arguments->json, "Print JSON");
  set_action(command, [arguments] { run_count(*arguments); });
}

}  // namespace frag::trainer
