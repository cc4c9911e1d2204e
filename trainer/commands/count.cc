// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <memory>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/formats/text_table.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/text.h"
#include "libfrag/cli/force_option.h"
#include "libfrag/cli/help.h"
#include "libfrag/report/table_output.h"
#include "trainer/commands/commands.h"
#include "trainer/evaluation/point_count/point_table.h"
#include "trainer/evaluation/verdict/wording.h"

namespace frag::trainer {
namespace {

struct CountArguments {
  std::filesystem::path table, output;
  std::vector<std::string> left_out;
  bool json = false;
};

std::string count_percent(double share) {
  return std::isnan(share) ? "-" : format_fixed(100 * share, 1) + " %";
}

std::string count_range(const Interval& interval) {
  if (std::isnan(interval.low)) return "-";
  return format_fixed(100 * interval.low, 1) + " to " + count_percent(interval.high);
}

Json number_or_null(double value) {
  return std::isnan(value) ? Json() : Json(value);
}

Json ends_of(const Interval& interval, double factor = 1) {
  return std::isnan(interval.low) ? Json() : Json{factor * interval.low, factor * interval.high};
}

// `classes` are those of --json.
std::string count_table(const Json& classes) {
  const auto cell = [](const Json& value) {
    return value.is_null() ? "" : shortest_text(value.get<float>());
  };
  std::string text = csv_line({"class", "share", "share_low", "share_high", "um2", "um2_low",
                               "um2_high", "share_of_map", "points"});
  for (Json one : classes) {
    text +=
        csv_line({one["name"].get<std::string>(), cell(one["share"]), cell(one["interval"][0]),
                  cell(one["interval"][1]), cell(one["um2"]), cell(one["um2_interval"][0]),
                  cell(one["um2_interval"][1]), cell(one["share_of_map"]), one["points"].dump()});
  }
  return text;
}

void run_count(const CountArguments& arguments) {
  const std::string bytes = read_file(arguments.table, kMostPointBytes);
  PointRecord record = read_point_record(arguments.table);
  if (record.is_of_study())
    throw Error(
        Errc::usage,
        "these points belong to a study; run the same frag study again, which then uses them");
  if (std::error_code absent;
      std::filesystem::equivalent(arguments.table, arguments.output, absent))
    throw Error(Errc::usage, "--output would replace your points; name another file");
  const NamedPoints named = read_point_table(bytes, arguments.table.string(), record);
  record.shares.resize(named.classes.size());
  const auto& left_out = arguments.left_out.empty() ? record.left_out : arguments.left_out;
  std::vector<std::string> possible = record.classes;
  if (!std::ranges::contains(possible, kOtherClass)) possible.emplace_back(kOtherClass);
  const CountedClasses classes(possible, left_out);
  const std::vector<CountedShare> counted = count_shares(record.shares, named.points, classes),
                                  of_whole = count_shares(record.shares, named.points);
  const std::vector<double> mapped = classes.shares_of(record.shares);
  const double area = record.square_micrometres;
  const std::string scope =
      (left_out.empty() ? ""
                        : "The fractions are of the area without " + join(left_out, ", ") + ". ") +
      "These 95 % intervals are for " +
      (record.images == 1 ? "this image"
                          : "these " + count_of(record.images, "image") + " together") +
      ", however poor the model is. They are not for new specimens, which differ among themselves.";
  Json json{{"images", record.images},
            {"points", named.points.size()},
            {"intervals_for", "these images"},
            {"left_out", left_out}};
  TextTable table({"class", "share", "interval", "map alone", "points", "points alone"});
  for (std::size_t c = 0; c < counted.size(); ++c) {
    const CountedShare& one = counted[c];
    table.add({short_name(named.classes[c]), count_percent(one.share), count_range(one.interval),
               count_percent(mapped[c]), format_count(one.points), count_range(one.by_points)});
    json["classes"].push_back(
        {{"name", named.classes[c]},
         {"share", number_or_null(one.share)},
         {"interval", ends_of(one.interval)},
         {"share_of_map", number_or_null(mapped[c])},
         {"points", one.points},
         {"interval_of_points", ends_of(one.by_points)},
         {"um2", area > 0 ? Json(area * of_whole[c].share) : Json()},
         {"um2_interval", area > 0 ? ends_of(of_whole[c].interval, area) : Json()}});
  }
  json["methods"] =
      "The area fractions of " + count_of(record.images, "image") +
      " were corrected by a count of " + count_of(named.points.size(), "random point") + ". " +
      kMethodOfCount +
      " The 95 % intervals combine exact binomial intervals (Clopper and Pearson 1934) by the "
      "method of Zou and Donner (2008). They describe these images together, and not the variation "
      "among specimens." +
      (left_out.empty() ? ""
                        : " The fractions are of the area without " + join(left_out, ", ") + ".");
  json.update(notes_json(named.notes));
  std::ranges::for_each(named.notes, tell_note);
  if (!arguments.output.empty()) write_table_output(arguments.output, count_table(json["classes"]));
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
  command
      .option("-o,--output", arguments->output,
              "Table to write, with the area fraction and area of each class and their intervals")
      .value_name("FILE");
  command
      .option("--leave-out", arguments->left_out,
              "Class that does not count in the area fractions, such as glass; may be repeated")
      .value_name("CLASS")
      .one_value_each()
      .default_text("as in predict");
  command.flag("--json", arguments->json, "Print JSON");
  cli::add_force_option(command);
  command.action([arguments] { run_count(*arguments); });
}

}  // namespace frag::trainer
