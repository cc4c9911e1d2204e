// SPDX-License-Identifier: Apache-2.0
#include "libfrag/report/report.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <map>
#include <set>
#include <utility>

#include "libfrag/audit/check.h"
#include "libfrag/base/day.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/ingest/groups/group_notes.h"
#include "libfrag/ingest/split/splits.h"
#include "libfrag/report/html.h"
#include "libfrag/report/report_parts.h"

namespace frag {
namespace {

constexpr std::size_t kMostSizes = 12;
constexpr std::size_t kShortId = 12;  // characters of an id that people compare

struct Count {
  std::uint64_t sources = 0;
  std::uint64_t fragments = 0;  // kept
};

// The counts shown in a report's tables.
struct Counts {
  explicit Counts(const Catalog& catalog) {
    std::set<std::string> all_groups;
    for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
      const Source source = catalog.sources()[i];
      all_groups.insert(source.group);
      groups_of[source.split].insert(source.group);
      ++sizes[{source.width, source.height}];
      Count& split = splits[source.split];
      ++split.sources;
      for (const ClassRun& run : catalog.runs(i)) {
        split.fragments += run.count;
        const auto add = [&run](Count& count) {
          count.sources += run.count > 0 ? 1 : 0;
          count.fragments += run.count;
        };
        add(classes[run.class_number]);
        add(cells[{source.split, run.class_number}]);
      }
    }
    groups = all_groups.size();
  }

  std::uint64_t groups = 0;
  std::map<std::string, Count> splits;
  std::map<std::string, std::set<std::string>> groups_of;
  std::map<std::uint32_t, Count> classes;
  std::map<std::pair<std::string, std::uint32_t>, Count> cells;  // by split and class
  std::map<std::pair<std::int64_t, std::int64_t>, std::uint64_t> sizes;
};

double share_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

std::string percent(double share) {
  return format_fixed(share * 100, 1) + "\u00a0%";
}

// The recipe in words.
std::string recipe_words(const Catalog& catalog) {
  const Recipe& recipe = catalog.recipe();
  std::string words;
  if (recipe.fit == Fit::whole) {
    words = "Every source is one fragment";
    if (recipe.resize) {
      words += ", resized to " + std::to_string(recipe.resize->width) + "\u00d7" +
               std::to_string(recipe.resize->height) + " pixels";
    }
  } else {
    words = "Fragments of " + std::to_string(recipe.tile) + "\u00d7" + std::to_string(recipe.tile) +
            " pixels, one every " + std::to_string(recipe.tiling().stride) + " pixels, at " +
            count_of(catalog.angles().size(), "angle") + " (" + recipe.angles +
            " degrees), fit \"" + name_of(recipe.fit) + "\"";
  }
  words += std::string("; channels ") + channels_text(recipe) + ", " + std::to_string(recipe.bits) +
           " bits, contrast " + name_of(recipe.contrast) + ".";
  if (recipe.leaves_out()) words += " Fragments with too little structure are left out.";
  if (recipe.labels.within_sources())
    words += " Classes lie within the sources; fragments without one are left out.";
  words += " The split is " + recipe.split + ", seed " + std::to_string(recipe.seed) + ".";
  return words;
}

// The local date on which the dataset's table was written.
std::string day_of(const DatasetFolder& folder) {
  struct stat status {};
  if (::stat((folder.path() / kDatasetFile).c_str(), &status) != 0) return "";
  return frag::day_of(status.st_mtim.tv_sec);
}

// The description, and the terms on which others may use the dataset.
std::string about_paragraphs(const About& about) {
  std::string html;
  for (const auto& [label, text] : {std::pair{"", about.description},
                                    {"Licence: ", about.license},
                                    {"Cite as: ", about.citation},
                                    {"DOI: ", about.doi}}) {
    if (!text.empty()) html += "<p>" + html_text(label + text) + "</p>\n";
  }
  return html;
}

std::string head(const DatasetFolder& folder, const Counts& counts, const std::string& title) {
  const Catalog& catalog = folder.catalog();
  return "<h1>" + html_text(title) + "</h1>\n<p class=\"soft\">Written on " + day_of(folder) +
         ". Dataset <code>" + html_text(catalog.id().substr(0, kShortId)) + "</code></p>\n" +
         about_paragraphs(catalog.recipe().about) +
         html_figures(
             {{"sources", format_count(catalog.sources().size())},
              {"groups", format_count(counts.groups)},
              {"classes", format_count(catalog.classes().size())},
              {"fragments", format_count(catalog.kept())},
              {"fragments left out", format_count(catalog.fragments() - catalog.kept())}}) +
         "<p>" + html_text(recipe_words(catalog)) + "</p>\n";
}

std::string class_balance(const Catalog& catalog, const Counts& counts) {
  std::vector<std::vector<std::string>> rows;
  for (std::uint32_t number = 0; number < catalog.classes().size(); ++number) {
    const auto found = counts.classes.find(number);
    const Count count = found == counts.classes.end() ? Count{} : found->second;
    const double share = share_of(count.fragments, catalog.kept());
    rows.push_back({html_text(catalog.classes()[number]), format_count(count.sources),
                    format_count(count.fragments), percent(share), html_bar(share)});
  }
  return "<h2>Classes</h2>\n" +
         html_table("Sources and fragments of each class",
                    {"Class", "#Sources", "#Fragments", "#Share", "of all fragments"}, rows);
}

std::string remark_on_splits(const Catalog& catalog) {
  std::vector<std::string> notes = notes_on_groups(catalog);
  notes.insert(notes.begin(), note_on_splits(catalog));
  std::string remarks;
  for (const std::string& note : notes)
    remarks += note.empty() ? "" : "<p>" + html_text(note) + ".</p>\n";
  return remarks;
}

std::string split_balance(const Catalog& catalog, const Counts& counts) {
  std::vector<std::vector<std::string>> rows, cells;
  std::vector<std::string> headings{"Class"};
  for (const std::string& name : catalog.splits()) {
    const Count& split = counts.splits.at(name);
    const double share = share_of(split.fragments, catalog.kept());
    rows.push_back({html_text(name), format_count(split.sources),
                    format_count(counts.groups_of.at(name).size()), format_count(split.fragments),
                    percent(share), html_bar(share)});
    headings.push_back("#" + name);
  }
  for (std::uint32_t number = 0; number < catalog.classes().size(); ++number) {
    std::vector<std::string> row{html_text(catalog.classes()[number])};
    for (const std::string& name : catalog.splits()) {
      const auto found = counts.cells.find({name, number});
      row.push_back(format_count(found == counts.cells.end() ? 0 : found->second.fragments));
    }
    cells.push_back(row);
  }
  return "<h2>Split</h2>\n" +
         html_table("Each group is in one split only",
                    {"Split", "#Sources", "#Groups", "#Fragments", "#Share", "of all fragments"},
                    rows) +
         remark_on_splits(catalog) + html_table("Fragments by class and split", headings, cells);
}

std::string size_distribution(const Catalog& catalog, const Counts& counts) {
  std::vector<std::pair<std::uint64_t, std::pair<std::int64_t, std::int64_t>>> sizes;
  for (const auto& [size, sources] : counts.sizes) sizes.emplace_back(sources, size);
  std::stable_sort(sizes.begin(), sizes.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<std::vector<std::string>> rows;
  std::uint64_t others = 0;
  const auto add = [&](const std::string& name, std::uint64_t sources) {
    const double share = share_of(sources, catalog.sources().size());
    rows.push_back({name, format_count(sources), percent(share), html_bar(share)});
  };
  for (const auto& [sources, size] : sizes) {
    if (rows.size() < kMostSizes) {
      add(std::to_string(size.first) + "\u00d7" + std::to_string(size.second), sources);
    } else {
      others += sources;
    }
  }
  if (others > 0) add(count_of(sizes.size() - kMostSizes, "other size"), others);
  return "<h2>Sizes</h2>\n" +
         html_table("Sources by width and height in pixels, as fragments see them",
                    {"Size", "#Sources", "#Share", "of all sources"}, rows);
}

std::string recipe_table(const Catalog& catalog) {
  Json keys{{"dataset", catalog.id()}};
  if (!catalog.parent().empty()) keys["made from"] = catalog.parent();
  keys.update(to_json(catalog.recipe()));
  keys.erase("about");
  return "<h2>Recipe</h2>\n" + html_key_table("The dataset's id and its recipe", keys);
}

std::string title_of(const DatasetFolder& folder, const ReportOptions& options) {
  if (!options.title.empty()) return options.title;
  const auto& path = folder.path();
  return (path.has_filename() ? path : path.parent_path()).filename().string();
}

}  // namespace

std::string write_report(const DatasetFolder& folder, const ReportOptions& options) {
  const Catalog& catalog = folder.catalog();
  const std::string title = title_of(folder, options);
  const Counts counts(catalog);
  const AuditReport audit = check(folder);
  const FileFates fates = fates_of(folder);
  return html_page(title, "", head(folder, counts, title),
                   leaks_section(folder, audit) + left_out_section(fates) +
                       pictures_section(folder, options.seed) + class_balance(catalog, counts) +
                       split_balance(catalog, counts) + size_distribution(catalog, counts) +
                       audit_section(audit) + files_section(folder, fates) + recipe_table(catalog));
}

}  // namespace frag
