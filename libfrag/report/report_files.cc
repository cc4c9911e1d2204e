// SPDX-License-Identifier: Apache-2.0
//
// The files section of a report: which files became sources and which were left out.
#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/cut/cut.h"
#include "libfrag/labels/tables/csv.h"
#include "libfrag/report/html.h"
#include "libfrag/report/report_parts.h"

namespace frag {
namespace {

constexpr std::size_t kMostSources = 500, kMostLeftOut = 200;

using Rows = std::vector<std::vector<std::string>>;

std::string more(std::size_t count, const char* where) {
  return count == 0
             ? ""
             : "<p class=\"soft\">and " + format_count(count) + " more, in " + where + "</p>\n";
}

// The classes of a source's kept fragments.
std::string classes_of(const Catalog& catalog, std::uint32_t source) {
  std::vector<std::string> names;
  for (const ClassRun& run : catalog.runs(source))
    names.push_back(catalog.classes()[run.class_number]);
  return join(names, ", ");
}

std::string all_sources(const Catalog& catalog) {
  Rows rows;
  for (std::uint32_t i = 0; i < catalog.sources().size() && i < kMostSources; ++i) {
    std::uint64_t kept = 0;
    for (const ClassRun& run : catalog.runs(i)) kept += run.count;
    rows.push_back({html_text(catalog.sources()[i].name), html_text(classes_of(catalog, i)),
                    html_text(catalog.sources().split(i)), format_count(kept)});
  }
  return "<details><summary>" + count_of(catalog.sources().size(), "source") + "</summary>\n" +
         html_table("All sources and their splits", {"Source", "Class", "Split", "#Fragments"},
                    rows) +
         more(catalog.sources().size() - rows.size(), "<code>sources.jsonl</code>") +
         "</details>\n";
}

std::string table_of(const char* caption, Rows rows) {
  const std::size_t all = rows.size();
  rows.resize(std::min(all, kMostLeftOut));
  return html_table(caption, {"File", "Reason"}, rows) +
         more(all - rows.size(), "the table next to the dataset");
}

}  // namespace

// From the table of the last cut. It contains names, so it is not shown for an anonymous dataset.
FileFates fates_of(const DatasetFolder& folder) {
  FileFates fates;
  const std::filesystem::path table = report_file_of(folder.path());
  if (folder.catalog().anonymous() || !std::filesystem::exists(table)) return fates;
  try {
    read_csv(read_file(table), table.string(), [&](const CsvRow& row) {
      if (row.fields.size() != 6 || row.fields[5].empty() || row.fields[1] == "fate") return;
      Rows& rows = row.fields[1] == "not a source" ? fates.others : fates.images;
      rows.push_back({html_text(row.fields[0]), html_text(row.fields[5])});
    });
  } catch (const Error& error) {  // another file of that name, not a cut report
    if (error.code() != Errc::bad_input) throw;
    return {};
  }
  fates.known = true;
  return fates;
}

std::string left_out_section(const FileFates& fates) {
  if (!fates.known) return "";
  if (fates.images.empty()) return "<p class=\"verdict good\">\u2713 All images were used.</p>\n";
  return "<details><summary class=\"verdict bad\">\u26a0 " +
         count_of(fates.images.size(), "image") + " left out, in whole or in part</summary>\n" +
         table_of("When images were last added", fates.images) + "</details>\n";
}

std::string files_section(const DatasetFolder& folder, const FileFates& fates) {
  std::string html = "<h2>Files</h2>\n" + all_sources(folder.catalog());
  if (!fates.others.empty()) {
    html += "<details><summary>" + count_of(fates.others.size(), "other file") + "</summary>\n" +
            table_of("Files in the folder of images that are not sources", fates.others) +
            "</details>\n";
  }
  return html;
}

}  // namespace frag
