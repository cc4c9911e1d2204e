// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/commands.h"

#include <utility>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/unicode.h"
#include "libfrag/cli/printer.h"

namespace frag::workbench {

const Spelling& spelling_of_page() {
  static const Spelling kSpelling = [] {
    const operations::Table<TrainOptions> training;
    const operations::Table<PredictOptions> predicting;
    const operations::Table<StudyOptions> studying;
    return cli::spelling_of(Spelling::Style::labels,
                            {&training.spec(), &predicting.spec(), &studying.spec()});
  }();
  return kSpelling;
}

std::vector<std::string> guarded(std::vector<std::string> command, const std::string& lock) {
  command.front() = installed_program(command.front());
  command.insert(command.begin() + 1, "--events");
  command.insert(command.begin(), {"flock", "--no-fork", lock});
  return ending_with_this_thread(std::move(command));
}

void CommandLog::clear() {
  std::filesystem::remove(file_);
  *this = CommandLog(file_);
}

Json CommandLog::describe() {
  read_new_lines();
  return {{"output", output_},
          {"progress", progress_},
          {"notices", notices_},
          {"announced", announced_},
          {"left_out", left_out_}};
}

std::string CommandLog::why_it_failed(int status) {
  read_new_lines();
  if (status <= 128 && error_) return *error_;
  return "the command ended with status " + std::to_string(status) +
         (status > 128 ? ": it was killed, perhaps for lack of memory" : "");
}

void CommandLog::read_new_lines() {
  constexpr std::size_t kShown = 16'384;
  if (!std::filesystem::exists(file_)) return;
  const FileReader reader(file_);
  if (reader.size() <= read_) return;
  const std::string text = reader.read(read_, reader.size() - read_);
  for (std::size_t from = 0, end = 0; (end = text.find('\n', from)) != std::string::npos;
       from = end + 1) {
    take(std::string_view(text).substr(from, end - from));
    read_ += end + 1 - from;
  }
  if (output_.size() > kShown) output_.erase(0, output_.find('\n', output_.size() - kShown) + 1);
}

// What is no event stays as it is: the command's result, or the last words of a library.
void CommandLog::take(std::string_view line) {
  Json json = parse_if_json(line);
  const std::optional<Event> event = cli::event_from_json(json);
  if (event && event->kind == Event::Kind::progress) {
    progress_ = json.value("ended", Json()) == true ? Json() : std::move(json);
    return;
  }
  if (event && json.value(Json::json_pointer("/notice/kind"), Json()) == "expected_time")
    announced_ = printable(json["notice"].value("statement", ""));
  if (event && event->kind == Event::Kind::left_out && left_out_.is_null()) left_out_ = json;
  if (event && event->kind == Event::Kind::error) {
    error_ = printable(event->text);
    if (json.value("notice", Json()).is_object()) {
      notices_ = Json::array({json["notice"]});
      notices_.back().update({{"text", *error_}, {"in", "problem"}});
    }
  }
  output_ += printable(event ? cli::line_of(*event, "fragtrain") : std::string(line)) + "\n";
}

}  // namespace frag::workbench
