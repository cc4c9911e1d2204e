// SPDX-License-Identifier: Apache-2.0
#include "trainer/study/run.h"

#include "libfrag/base/file.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/base/notice.h"
#include "libfrag/base/output_file.h"
#include "libfrag/base/own_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/image/encode.h"
#include "trainer/study/comparing.h"
#include "trainer/study/counting.h"
#include "trainer/study/design.h"
#include "trainer/study/evaluation_files.h"
#include "trainer/study/figure.h"
#include "trainer/study/judging.h"
#include "trainer/study/measuring.h"
#include "trainer/study/methods.h"
#include "trainer/study/page.h"
#include "trainer/study/plot.h"
#include "trainer/study/tables.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

namespace {

constexpr const char* kStudyRegions = "regions.csv";

// `regions` is their table, which has that many lines.
Json write_study(const Study& study, const Transcript& told, EvaluationFiles& evaluation,
                 const std::filesystem::path& regions, std::size_t lines_of_regions) {
  constexpr std::size_t kMostRegionsInWorkbook = 100'000;
  Json json = tables_of_study(study), files = Json::array();
  const auto write = [&](const std::string& name, std::string_view bytes) {
    evaluation.write(name, bytes);
    files.push_back(name);
  };
  evaluation.show(study.marks());
  std::vector<CsvSheet> sheets = sheets_of_study(json);
  for (const CsvSheet& sheet : sheets) write(sheet.name + ".csv", sheet.csv);
  for (const CsvSheet& sheet : long_sheets_of_study(study)) write(sheet.name + ".csv", sheet.csv);
  if (lines_of_regions > 0) {
    files.push_back(kStudyRegions);
    lines_of_regions > kMostRegionsInWorkbook
        ? tell_note("there are too many regions for the workbook, so only regions.csv lists them")
        : sheets.push_back({"regions", read_file(regions)});
  }
  write("study.xlsx", workbook_of(sheets));
  const std::vector<Figure> plots = plots_of_study(study);
  const StudyFigure figure = figure_of_study(study);
  Json captions = Json::array();
  std::string legends;
  const auto write_picture = [&](const std::string& name, std::string_view bytes,
                                 const std::string& caption) {
    write(name, bytes);
    captions.push_back({{"file", name}, {"caption", caption}});
    legends += name + "\n" + caption + "\n\n";
  };
  for (const Figure& plot : plots) write_picture(plot.name, plot.file(), plot.caption);
  if (!figure.image.empty()) write_picture(kStudyFigure, encode_png(figure.image), figure.caption);
  for (const MeasureKind& kind : kinds_of_measures(study)) {
    for (Json& one : captions) {
      if (one["file"] == file_of_plot(study, kind)) one["measure"] = study.measures[kind[0]].key;
    }
  }
  write("captions.txt", legends);
  const std::string methods = join(methods_of_study(study), "\n\n");
  write("methods.txt", methods + "\n");
  write(kStudyPage, page_of_study(study, plots, figure, told));
  const StudyCount& count = study.count;
  json.update({{"count",
                {{"drawn", count.drawn},
                 {"named", count.named},
                 {"corrects", count.corrects},
                 {"needed", count.needed},
                 {"next", count.next},
                 {"advice", advice_on_points(study)}}},
               {"factors", factors_of_study(study)},
               {"leading", study.leading_measure().key},
               {"methods", methods},
               {"captions", captions},
               {"files", files}});
  json.update(messages_json(told, "left_out"));
  evaluation.write(kStudyRecord, json_text(json) + "\n");
  evaluation.commit();
  return json;
}

}  // namespace

StudyOutput run_study(const StudyOptions& options) {
  const std::filesystem::path& folder = options.folder;
  if (is_foreign_folder(folder, kStudyRecord) && !exists(folder / kUnfinishedMark))
    throw Error(Errc::usage,
                folder.string() + " has other files than those of a study; name a new folder");
  for (const char* name : {"images.csv", "specimens.csv", "conditions.csv", "specimen-values.csv",
                           "image-values.csv", "study.xlsx"}) {
    if (std::error_code absent; equivalent(options.table, folder / name, absent))
      throw Error(Errc::usage, "the study would overwrite " + options.table.string() +
                                   "; give that table another name");
  }
  const Transcript told;
  Study study = design_study(options);
  make_folders(folder);
  const FileLock lock = FileLock::wait(folder, {LockTarget::folder, WithoutLocks::proceed});
  if (!exists(folder / kStudyRecord)) write_file_atomic(folder / kStudyRecord, "{}\n");
  EvaluationFiles evaluation(folder);
  std::filesystem::path path_of_regions;
  std::optional<FileWriter> regions;
  std::size_t lines = 0;
  measure_study(study, [&](const std::string& line) {
    if (!regions) regions.emplace(path_of_regions = evaluation.add(kStudyRegions));
    regions->write(line);
    ++lines;
  });
  count_study(study);
  compare_conditions(study);
  judge_measures(study);
  if (regions) regions->close();
  return {summary_of_study(study, told),
          write_study(study, told, evaluation, path_of_regions, lines)};
}

}  // namespace frag::trainer::studies
