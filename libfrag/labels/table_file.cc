// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/table_file.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/table_cells.h"
#include "libfrag/labels/table_text.h"
#include "libfrag/labels/xlsx.h"

namespace frag {
namespace {

using TakeTableRow = std::function<void(const CsvRow&)>;

bool is_filled_cell(const std::string& cell) {
  return !cell.empty() && !tidy_cell(cell).empty();
}

// Without a known name, the widest row is the best guess; the caller's error lists its cells.
using HeaderRank = std::pair<int, std::ptrdiff_t>;
HeaderRank header_rank(std::span<const std::string> cells, const TableSearch& search) {
  const int rating = search.rate(cells);
  return {rating, rating > 0 ? 0 : std::count_if(cells.begin(), cells.end(), is_filled_cell)};
}

// Gives the rows the width of the first, and drops empty rows and repetitions of the header.
class EvenRows {
 public:
  EvenRows(std::string name, TakeTableRow take) : name_(std::move(name)), take_(std::move(take)) {}

  void add(const CsvRow& row) {
    if (header_.empty()) {
      header_.assign(row.fields.begin(), row.fields.end());
      named_ = filled_width(row);
      return take_(row);
    }
    const std::size_t filled = filled_width(row);
    if (filled == 0 || std::ranges::equal(row.fields, header_)) return;
    if (row.fields.size() == header_.size()) return take_(row);
    // In a row that lacks a field, the others may be in the wrong columns.
    const bool too_few = row.fields.size() < named_ && filled > 1;
    if (too_few || filled > header_.size()) refuse_width(row);
    std::vector<std::string> even(row.fields.begin(), row.fields.end());
    even.resize(header_.size());
    take_({row.line, even});
  }

 private:
  static std::size_t filled_width(const CsvRow& row) {
    const auto last = std::find_if(row.fields.rbegin(), row.fields.rend(), is_filled_cell);
    return static_cast<std::size_t>(row.fields.rend() - last);
  }

  [[noreturn]] void refuse_width(const CsvRow& row) const {
    refuse_line(name_, row.line,
                "the row has " + std::to_string(row.fields.size()) +
                    " fields, but the header has " + std::to_string(header_.size()) +
                    (row.fields.size() > header_.size()
                         ? "; put quotes around fields with a separator or a decimal comma"
                         : "; write the separators of empty fields too"));
  }

  std::string name_;
  TakeTableRow take_;
  std::vector<std::string> header_;
  std::size_t named_ = 0;  // columns up to the last with a name
};

std::string_view after_first_line(std::string_view text) {
  const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
  return text.substr(std::min(text.size(), end + (text.substr(end, 2) == "\r\n" ? 2 : 1)));
}

// The text from its header on.
CsvText find_csv_header(std::string_view text, const TableSearch& search) {
  std::string separators = ",;\t|";
  if (text.starts_with("sep=") && text.size() > 4 && text[4] > 0) separators.insert(0, 1, text[4]);
  CsvText best{text, ',', 1};
  HeaderRank best_rank;
  for (std::size_t line = 1; line <= kMaxHeaderRows && !text.empty(); ++line) {
    for (const char separator : separators) {
      const CsvText from_here{text, separator, static_cast<std::int64_t>(line)};
      const HeaderRank rank = header_rank(first_csv_row(from_here), search);
      if (rank <= best_rank) continue;
      best = from_here;
      best_rank = rank;
    }
    text = after_first_line(text);
  }
  if (best_rank == HeaderRank()) best.text = {};
  return best;
}

std::vector<std::string> read_text_table(std::string_view text, const std::string& name,
                                         const TableSearch& search, const TakeTableRow& take) {
  if (!search.sheet.empty())
    throw Error(Errc::bad_input, name + " is not a workbook; leave out labels.sheet");
  const auto recoded = recode_table(text, name);
  if (recoded) text = recoded->text;
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  const CsvText table = find_csv_header(text, search);
  EvenRows rows(name, take);
  read_csv_rows(table, name, [&rows](const CsvRow& row) { rows.add(row); });
  if (!recoded || recoded->note.empty()) return {};
  return {recoded->note};
}

struct SheetTable {
  Sheet* sheet = nullptr;
  std::size_t header = 0;  // index into its rows
  HeaderRank rank{};

  bool is_complete() const { return rank.first >= kCompleteHeader; }
};

// The tables of the sheets that `search` allows; at least one.
std::vector<SheetTable> find_sheet_tables(std::vector<Sheet>& sheets, const std::string& name,
                                          const TableSearch& search) {
  std::vector<SheetTable> tables;
  std::vector<std::string> names;
  for (Sheet& sheet : sheets) {
    names.push_back(sheet.name);
    if (search.sheet.empty() ? sheet.hidden : sheet.name != search.sheet) continue;
    SheetTable best{&sheet};
    for (std::size_t i = 0; i < std::min(sheet.rows.size(), kMaxHeaderRows); ++i) {
      const HeaderRank rank = header_rank(sheet.rows[i].cells, search);
      if (rank > best.rank) best = {&sheet, i, rank};
    }
    if (!sheet.rows.empty()) tables.push_back(best);
  }
  if (!tables.empty()) return tables;
  if (!search.sheet.empty() && std::find(names.begin(), names.end(), search.sheet) == names.end())
    throw Error(Errc::bad_input, name + ": the sheet " + is_none_of(search.sheet, names));
  refuse_line(name, 1, "there is no header row; the sheet is empty or hidden");
}

void take_sheet_rows(const SheetTable& table, const std::string& name, const TakeTableRow& take) {
  const auto rows = std::span(table.sheet->rows).subspan(table.header);
  std::size_t width = 0;
  for (const SheetRow& row : rows) width = std::max(width, row.cells.size());
  if (width * rows.size() > kMaxWorkbookCells) {
    throw Error(Errc::bad_input, name + ": the sheet spans more than " +
                                     count_of(kMaxWorkbookCells, "cell") + "; save it as CSV");
  }
  EvenRows even(name, take);
  for (SheetRow& row : rows) {
    std::vector<std::string> cells = std::move(row.cells);
    for (std::string& cell : cells) cell = std::string(trimmed(cell));
    cells.resize(width);
    even.add({row.line, cells});
  }
}

std::vector<std::string> read_sheet_table(std::string_view bytes, const std::string& name,
                                          const TableSearch& search, const TakeTableRow& take) {
  std::vector<Sheet> sheets = read_workbook(bytes, name);
  const std::vector<SheetTable> tables = find_sheet_tables(sheets, name, search);
  const auto chosen = std::max_element(
      tables.begin(), tables.end(),
      [](const SheetTable& a, const SheetTable& b) { return !a.is_complete() && a.rank < b.rank; });
  take_sheet_rows(*chosen, name, take);
  std::vector<std::string> others;
  for (const SheetTable& table : tables) {
    if (table.sheet != chosen->sheet) others.push_back(in_quotes(table.sheet->name));
  }
  if (others.empty()) return {};
  return {"only the sheet " + in_quotes(chosen->sheet->name) + " is read, not " +
          join(others, ", ") + "; labels.sheet in a recipe chooses another"};
}

}  // namespace

std::vector<std::string> read_table(std::string_view bytes, const std::string& name,
                                    const TableSearch& search,
                                    const std::function<void(const CsvRow&)>& take) {
  if (bytes.starts_with("\xd0\xcf\x11\xe0")) {
    throw Error(Errc::bad_input, name +
                                     ": frag does not read Excel 97 files (xls) or workbooks with "
                                     "a password; save the table as CSV, or as xlsx without one");
  }
  std::int64_t header_line = 0;
  const TakeTableRow watch = [&](const CsvRow& row) {
    if (header_line == 0) header_line = row.line;
    take(row);
  };
  const auto read = bytes.starts_with("PK\x03\x04") ? read_sheet_table : read_text_table;
  std::vector<std::string> notes = read(bytes, name, search, watch);
  if (header_line > 1)
    notes.push_back("line " + std::to_string(header_line) +
                    " is the header; those above it are skipped");
  return notes;
}

}  // namespace frag
