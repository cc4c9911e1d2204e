// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/files/traces.h"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <ctime>
#include <functional>
#include <mutex>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"
#include "libfrag/image/formats/bio_formats.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/formats/several_files.h"
#include "libfrag/ingest/read/group_rule.h"
#include "libfrag/labels/image_files.h"
#include "libfrag/labels/image_table.h"
#include "server/workbench/files/member_tables.h"
#include "server/workbench/files/offered_folders.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/files/withdrawn_files.h"
#include "server/workbench/project/fields.h"
#include "server/workbench/project/surveyed.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;
using FileNames = std::set<std::string>;

bool is_file_or_link(const fs::path& path) {
  const fs::file_status status = fs::symlink_status(path);
  return fs::is_regular_file(status) || fs::is_symlink(status);
}

// A link has the same one in every project. That of a file holds wherever its project lies.
std::string trace_of_name(const Project& project, const fs::path& path) {
  if (fs::is_symlink(path)) return mark_of_text(project, "link to " + read_symlink(path).string());
  const fs::path projects = project.root().parent_path().parent_path().parent_path();
  return mark_of_text(project, "file " + path.lexically_relative(projects).string());
}

// A survey of masks takes seconds, and a withdrawal asks several times. Its answer still holds
// after files have left.
Settings surveyed_once(const fs::path& images, const Settings& chosen) {
  static std::mutex mutex;
  static FileNames surveyed;
  static Settings found;
  FileNames inputs{images.string() + to_json(chosen).dump()};
  for (const std::string& name : names_below(images)) inputs.insert(name + stamp_of(images / name));
  const std::lock_guard lock(mutex);
  if (!std::ranges::includes(surveyed, inputs)) {
    found = Surveyed(images, chosen).settings;
    surveyed = std::move(inputs);
  }
  return found;
}

// How the files of a project belong together, whether a member has chosen that or the survey.
class FileLayout {
 public:
  explicit FileLayout(const Project& project)
      : root_(project.root()), settings_(project.settings()) {
    if (!settings_.own.empty() && !settings_.replaced.is_null())
      settings_.keys["labels"] = settings_.replaced;
    settings_.own.clear();
    settings_ = surveyed_once(images(), settings_);
  }

  FileNames masks_of(const FileNames& names) const {
    const LabelRule rule = settings_.recipe().labels;
    FileNames found;
    if (!rule.within_sources()) return found;
    const std::string start = below_root(settings_.folder, "");
    const auto add = [&](const std::string& sidecar) {
      const std::string other = fs::path(start + sidecar).lexically_normal();
      if (!other.starts_with("..") && !other.starts_with('/') && is_file_or_link(root_ / other))
        found.insert(other);
    };
    for (const std::string& pattern : {rule.mask, rule.annotations, rule.region}) {
      for (const std::string& name : names) {
        if (!name.starts_with(start) || !is_per_source(pattern)) continue;
        std::ranges::for_each(sidecar_names(pattern, name.substr(start.size())), add);
        add(existing_sidecar(images(), pattern, name.substr(start.size())));
      }
    }
    std::set<std::string> own, needed;  // a file may serve several rows
    for (const LabelRow& row : rows()) {
      const std::vector<std::string> files = split_text(row.labels + "|" + row.region, '|');
      (names.contains(start + row.path) ? own : needed).insert(files.begin(), files.end());
    }
    for (const std::string& file : own) {
      if (!needed.contains(file)) add(file);
    }
    return found;
  }

  FileNames channels_of(const FileNames& names) const {
    FileNames found;
    if (settings_.recipe().channel_files.empty()) return found;
    const auto is_named = [&](const std::string& name) { return names.contains(name); };
    for (const LabelRow& row : rows()) {
      FileNames channels;
      for (const std::string& file : row.channels)
        channels.insert(below_root(settings_.folder, file));
      std::erase_if(channels, [](const std::string& name) {
        return name.starts_with('/') || name.contains("..");
      });
      if (std::ranges::any_of(channels, is_named)) found.merge(channels);
    }
    if (!rows().empty() && !rows().front().channels.empty()) return found;
    found.merge(with_their_fields(root_, names));
    return found;
  }

  // By the marks of their names, whether they have labels or not.
  FileNames with_their_fields(const fs::path& folder, const FileNames& names) const {
    const FileNames all = names_below(folder);
    FileNames found;
    for (const ChannelField& field :
         fields_at_any_depth({all.begin(), all.end()}, settings_.recipe().channel_files)) {
      if (std::ranges::any_of(field.files, [&](const auto& name) { return names.contains(name); }))
        found.insert(field.files.begin(), field.files.end());
    }
    return found;
  }

  const Settings& settings() const { return settings_; }
  fs::path images() const { return below(root_, settings_.folder); }

 private:
  // Of a table of images. An image that is not used must be withdrawn like any other.
  std::vector<LabelRow> rows() const {
    const std::string table = settings_.recipe().labels.table;
    return table.empty() ? std::vector<LabelRow>() : rows_of_table(images(), table);
  }

  const fs::path root_;
  Settings settings_;
};

FileNames other_files(const Project& project, const FileNames& names) {
  FileNames found;
  for (const std::string& name : names) {
    if (!can_open(project.root() / name)) continue;
    for (const fs::path& file : other_files_of(project.root() / name))
      found.insert(file.lexically_relative(project.root()));
  }
  return found;
}

bool has_one_colour(const fs::path& path) {
  constexpr std::int64_t kMostPixels = std::int64_t{1} << 26;
  try {
    const ImageFile file = ImageFile::from_path(path);
    const PageInfo page = file.info(0, {});
    if (file.pages() > 1 || page.width * page.height > kMostPixels) return false;
    const Image image = file.read(0, {});
    const std::string bytes(image.packed());
    return std::equal(bytes.begin() + image.pixel_bytes(), bytes.end(), bytes.begin());
  } catch (const Error&) {
    return false;
  }
}

// `is_part`: it is among the other files of an image.
bool deserves_mark(const fs::path& path, bool is_part) {
  const FileKind::Is kind = kind_of_file(path.parent_path(), path.filename()).is;
  return (kind == FileKind::image || (kind == FileKind::other && !is_part)) &&
         fs::file_size(path) > 0 && !has_one_colour(path);
}

// Of a file that cannot be read: it was deleted if a folder that is there lacks it.
bool may_return(const Project& project, fs::path path) {
  for (const fs::path& folder : project.terms().folders) {
    if (is_within(path, folder) && is_away(folder)) return true;
  }
  for (std::error_code away; !fs::exists(path, away) && path.has_relative_path();)
    path = path.parent_path();
  return is_away(path);
}

// Whether `is_meant` holds for a part of that length that neither begins nor ends within a word.
// So "P-1" is a word of "P-1/a.png" and of "P-1_left.png", but not of "P-10.png".
bool has_word(const std::string& name, std::size_t length,
              const std::function<bool(const std::string&)>& is_meant) {
  const auto is_in_word = [&](std::size_t at) {
    const auto letter = static_cast<unsigned char>(at < name.size() ? name[at] : ' ');
    return letter > 127 || std::isalnum(letter) != 0;
  };
  for (std::size_t at = 0; length > 0 && at + length <= name.size(); ++at) {
    if (!is_in_word(at - 1) && !is_in_word(at + length) && is_meant(name.substr(at, length)))
      return true;
  }
  return false;
}

NamedFiles all_files_of(const Project& project) {
  return {names_below(project.root()), names_below(project.work() / kUploads)};
}

// Adds those of an entry of record_of_removed().
void add_names(const Json& removed, NamedFiles& named) {
  named.files.merge(removed.value("files", FileNames()));
  named.uploads.merge(removed.value("uploads", FileNames()));
}

// Tells which files the patient's name in some traces means, as find_patient() describes. The first
// search and each repetition use it, so a restored project loses files that the log never saw.
class Patient {
 public:
  // Both must outlive it.
  Patient(const Project& project, const Traces& traces)
      : project_(project),
        traces_(traces),
        layout_(project),
        start_(below_root(layout_.settings().folder, "")),
        rule_(traces.rule.empty() ? layout_.settings().recipe().group : traces.rule) {
    const LabelRule labels = layout_.settings().recipe().labels;
    NamedFiles ever = all_files_of(project);
    for (const Json& entry : record_of_removed(project)) add_names(entry, ever);
    tables_ = tables_of_members(project.root(), ever.files, start_, labels);
    std::ranges::move(tables_of_members(uploads(), ever.uploads), std::back_inserter(tables_));
    for (const MemberTable& table : tables_) {
      for (const LabelRow& row : table.rows) {
        if (!row.group.empty()) in_tables_[row.path].insert(row.group);
      }
    }
    if (traces.word_bytes == 0 || (labels.file + labels.table + labels.expression).empty()) return;
    try {
      for (const LabelledFile& entry : layout_.settings().scan(layout_.images()).files) {
        if (entry.group) learned_[project.root() / (start_ + entry.name)].insert(*entry.group);
      }
    } catch (const Error& error) {
      if (tables_.empty() && labels.expression.empty()) problem = error.what();
    }
  }

  std::string problem;  // why the table of labels cannot be read

  bool has(const fs::path& path) const {
    if (traces_.word_bytes == 0) return false;
    const std::string name = name_of(path);
    const bool is_inside = !is_within(path, uploads()) && name.starts_with(start_);
    FileNames learned = learned_.contains(path) ? learned_.at(path) : FileNames();
    if (learned.empty() && rule_.is_given()) {
      if (auto group = rule_.group_if_any(name.substr(is_inside ? start_.size() : 0)))
        learned.insert(*group);
    }
    const FileNames stated = in_tables_.contains(path) ? in_tables_.at(path) : FileNames();
    const auto is_word = [&](const std::string& text) { return is_traced("word " + text); };
    const auto is_specimen = [&](const std::string& text) { return is_traced("specimen " + text); };
    if (has_word(name, traces_.word_bytes, is_word) || std::ranges::any_of(stated, is_word) ||
        std::ranges::any_of(learned, is_word) || std::ranges::any_of(learned, is_specimen))
      return true;
    if (is_inside && !learned.empty()) return false;
    if (!stated.empty()) return std::ranges::any_of(stated, is_specimen);
    return has_word(name, traces_.word_bytes, [&](const std::string& word) {
      return !parse_integer(word) && is_specimen(word);
    });
  }

  // The entries of record_of_removed() with such a file, or with a mark of the traces.
  Json removed() const {
    Json found = Json::object();
    const Json record = record_of_removed(project_);
    for (const auto& [mark, entry] : record.items()) {
      NamedFiles named;
      if (entry.value("arrival", traces_.at) <= traces_.at) add_names(entry, named);
      if (traces_.marks.contains(mark) || !among(named).empty()) found[mark] = entry;
    }
    return found;
  }

  NamedFiles among(NamedFiles named) const {
    std::erase_if(named.files, [&](const auto& name) { return !has(project_.root() / name); });
    std::erase_if(named.uploads, [&](const auto& name) { return !has(uploads() / name); });
    return named;
  }

  // Fills `tables` and `in_rows`. A line stays if it also stands for a file that stays.
  void find_rows(TracedFiles& found) const {
    const std::set<fs::path> leaving = paths_of(project_, found.named);
    std::set<fs::path> removed;
    for (const std::string& name : found.removed.files) removed.insert(project_.root() / name);
    for (const std::string& name : found.removed.uploads) removed.insert(uploads() / name);
    for (const MemberTable& table : tables_) {
      const bool is_older = time_of_arrival(table.file) <= traces_.at;
      std::set<std::int64_t> lines, needed;
      for (const LabelRow& row : table.rows) {
        if (std::error_code no_path; fs::exists(fs::symlink_status(row.path, no_path))) {
          (leaving.contains(row.path) ? lines : needed).insert(row.line);
        } else if (removed.contains(row.path) || (is_older && has(row.path))) {
          lines.insert(row.line);
        }
      }
      std::erase_if(lines, [&](std::int64_t line) { return needed.contains(line); });
      for (const LabelRow& row : table.rows) {
        if (lines.contains(row.line)) found.in_rows.insert(row.path);
      }
      if (!lines.empty() && !leaving.contains(table.file))
        found.tables[table.file] = table.without_lines(lines);
    }
  }

 private:
  fs::path uploads() const { return project_.work() / kUploads; }

  // The number of an upload is no part of it.
  std::string name_of(const fs::path& path) const {
    if (!is_within(path, uploads()))
      return normal_form(path.lexically_relative(project_.root()).string());
    const std::string name = path.lexically_relative(uploads());
    return normal_form(name.substr(name.find('/') + 1));
  }

  bool is_traced(const std::string& text) const {
    return traces_.names.contains(mark_of_text(project_, text));
  }

  const Project& project_;
  const Traces& traces_;
  const FileLayout layout_;
  const std::string start_;  // of the names in the folder of images
  const GroupRule rule_;
  std::vector<MemberTable> tables_;
  // The specimens of files, as a training reads them, and by all tables.
  std::map<fs::path, FileNames> learned_, in_tables_;
};

// Of entries of record_of_removed().
void add_marks(const Json& removed, Traces& traces) {
  for (const auto& [mark, entry] : removed.items()) {
    traces.marks.insert(mark);
    if (entry.contains("size")) traces.sizes.insert(entry["size"].get<std::uint64_t>());
  }
}

}  // namespace

std::set<std::string> NamedFiles::all() const {
  FileNames names = files;
  names.insert(uploads.begin(), uploads.end());
  return names;
}

void Traces::add(const Traces& more) {
  marks.insert(more.marks.begin(), more.marks.end());
  sizes.insert(more.sizes.begin(), more.sizes.end());
  names.insert(more.names.begin(), more.names.end());
  word_bytes = std::max(word_bytes, more.word_bytes);
  at = std::max(at, more.at);
}

Json to_json(const Traces& traces) {
  return {{"marks", traces.marks},           {"sizes", traces.sizes}, {"names", traces.names},
          {"word_bytes", traces.word_bytes}, {"rule", traces.rule},   {"at", traces.at}};
}

Traces traces_from_json(const Json& json) {
  const std::string what = "a withdrawal";
  return {json_get<Marks>(json, "marks", what),
          json_get<std::set<std::uint64_t>>(json, "sizes", what),
          json_get<Marks>(json, "names", what),
          json_get<std::size_t>(json, "word_bytes", what),
          json_get_or(json, "rule", std::string(), what),
          json_get<std::int64_t>(json, "at", what)};
}

std::set<std::string> names_below(const fs::path& folder) {
  if (!fs::is_directory(folder)) return {};
  FileNames names;
  std::error_code failure;
  for (fs::directory_iterator entry(folder, failure), end; entry != end; entry.increment(failure)) {
    const std::string name = entry->path().filename();
    if (name.starts_with('.')) continue;
    if (entry->is_symlink() || !entry->is_directory()) {
      names.insert(name);
    } else {
      for (const std::string& inner : names_below(*entry)) names.insert(below_root(name, inner));
    }
  }
  if (!failure || !fs::exists(folder)) return names;
  throw Error(Errc::io, "list " + folder.string() + ": " + failure.message());
}

std::int64_t time_of_arrival(const fs::path& path) {
  struct stat status {};
  return ::lstat(path.c_str(), &status) == 0 ? status.st_mtime : 0;
}

std::set<fs::path> paths_of(const Project& project, const NamedFiles& named) {
  std::set<fs::path> paths;
  const auto add = [&](const fs::path& folder, const std::string& name) {
    if (!is_file_or_link(*paths.insert(below(folder, name)).first))
      throw http::HttpError(404, "the project has no file " + in_quotes(name));
  };
  for (const std::string& name : named.files) add(project.root(), name);
  for (const std::string& name : named.uploads) add(project.work() / kUploads, name);
  return paths;
}

std::map<fs::path, std::string> marks_of_files(const Project& project, const NamedFiles& named) {
  const FileNames masks = FileLayout(project).masks_of(names_below(project.root()));
  const FileNames parts = other_files(project, named.files);
  std::map<fs::path, std::string> marks;
  for (const fs::path& path : paths_of(project, named)) {
    const std::string name = path.lexically_relative(project.root());
    if (masks.contains(name)) continue;
    if (!can_open(path)) {
      if (fs::is_symlink(path)) marks[path] = mark_of_link(project, fs::read_symlink(path));
    } else if (deserves_mark(path, parts.contains(name))) {
      marks[path] = mark_of_file(path);
    }
  }
  return marks;
}

Traces traces_of(const Project& project, NamedFiles named) {
  const FileLayout layout(project);
  named.files.merge(layout.channels_of(named.files));
  named.uploads.merge(layout.with_their_fields(project.work() / kUploads, named.uploads));
  const auto marks = marks_of_files(project, named);
  named.files.merge(layout.masks_of(named.files));
  named.files.merge(other_files(project, named.files));
  Traces traces;
  traces.at = std::time(nullptr);
  for (const fs::path& path : paths_of(project, named)) {
    const bool is_marked = marks.contains(path);
    if (is_marked) traces.marks.insert(marks.at(path));
    if (is_marked && can_open(path)) traces.sizes.insert(fs::file_size(path));
    // The file of a link may be gone when a restored project looks for it.
    if (!is_marked || fs::is_symlink(path)) traces.names.insert(trace_of_name(project, path));
  }
  return traces;
}

FoundPatient find_patient(const Project& project, const Json& asked) {
  const bool is_specimen = asked.contains("specimen");
  const std::string name =
      normal_form(json_get<std::string>(asked, is_specimen ? "specimen" : "name", "the request"));
  if (trimmed(name).empty()) throw http::HttpError(400, "name the patient");
  FoundPatient found;
  found.traces.names.insert(mark_of_text(project, (is_specimen ? "specimen " : "word ") + name));
  found.traces.word_bytes = name.size();
  found.traces.rule = FileLayout(project).settings().recipe().group;
  found.traces.at = std::time(nullptr);
  const Patient patient(project, found.traces);
  const NamedFiles all = all_files_of(project);
  found.named = patient.among(all);
  for (const auto kind : {&NamedFiles::files, &NamedFiles::uploads}) {
    for (const std::string& file : all.*kind) {
      if (!(found.named.*kind).contains(file) &&
          without_case(normal_form(file)).contains(without_case(name)))
        found.similar.insert(file);
    }
  }
  const Json removed = patient.removed();
  NamedFiles earlier;
  for (const Json& entry : removed) add_names(entry, earlier);
  found.removed = earlier.all();
  add_marks(removed, found.traces);
  found.problem = notes_on_away_folders(project).empty()
                      ? patient.problem
                      : "an offered folder is away, so the tables in it are unknown";
  return found;
}

TracedFiles files_with_traces(const Project& project, const Traces& traces) {
  TracedFiles found{.named = all_files_of(project)};
  const Patient patient(project, traces);
  const auto has_name = [&](const fs::path& path) {
    return time_of_arrival(path) <= traces.at &&
           (traces.names.contains(trace_of_name(project, path)) || patient.has(path));
  };
  const auto has_mark = [&](const fs::path& path) {
    std::error_code gone;
    if (is_symlink(path, gone) && traces.marks.contains(mark_of_link(project, read_symlink(path))))
      return true;
    if (!can_open(path)) {
      if (!traces.sizes.empty() || is_table_name(path.string())) ++found.unread;
      return false;
    }
    return traces.sizes.contains(file_size(path, gone)) &&
           traces.marks.contains(mark_of_file(path));
  };
  std::erase_if(found.named.uploads, [&](const std::string& name) {
    const fs::path path = project.work() / kUploads / name;
    return !has_name(path) && !has_mark(path);
  });
  const FileNames all = std::exchange(found.named.files, {});
  FileNames copies;
  for (const std::string& name : all) {
    if (has_name(project.root() / name)) {
      found.named.files.insert(name);
    } else if (has_mark(project.root() / name)) {
      copies.insert(name);
    }
  }
  if (FileNames& files = found.named.files; !files.empty() || !copies.empty()) {
    const FileLayout layout(project);
    for (const std::string& mask : layout.masks_of(all)) copies.erase(mask);
    files.merge(copies);
    files.merge(layout.masks_of(files));
    files.merge(other_files(project, files));
  }
  found.of_removed = patient.removed();
  for (const Json& entry : found.of_removed) add_names(entry, found.removed);
  patient.find_rows(found);
  return found;
}

std::uint64_t complete_traces(Project& project, const TracedFiles& found, Traces& traces) {
  const NamedFiles& named = found.named;
  const std::size_t known = traces.marks.size();
  add_marks(found.of_removed, traces);
  const fs::path file = project.work() / "unread";  // no JSON, since a path need not be UTF-8
  std::set<fs::path> originals, parts;
  for (const std::string& path : split_text(fs::exists(file) ? read_file(file) : "", '\0')) {
    if (!path.empty()) originals.insert(path);
  }
  const std::set<fs::path> recorded = originals;
  for (const Json& entry : record_of_removed(project)) {
    if (entry.contains("original") &&
        traces.marks.contains(mark_of_link(project, entry["original"])))
      originals.insert(entry["original"].get<fs::path>());
  }
  const auto add = [&](const fs::path& path, const std::string& mark) {
    traces.marks.insert(mark);
    if (fs::is_symlink(path) && mark == mark_of_link(project, fs::read_symlink(path)))
      return void(originals.insert(fs::read_symlink(path)));
    traces.sizes.insert(fs::file_size(path));
  };
  if (!named.empty()) {
    for (const auto& [path, mark] : marks_of_files(project, named)) add(path, mark);
  }
  std::uint64_t unread = 0;
  for (const fs::path& path : paths_of(project, named))
    unread += !fs::is_symlink(path) && !can_open(path) ? 1 : 0;
  std::vector<fs::path> back;
  std::erase_if(originals, [&](const fs::path& path) {
    if (!traces.marks.contains(mark_of_link(project, path))) return false;  // another withdrawal's
    if (!can_open(path)) return ++unread, !may_return(project, path);
    for (const fs::path& part : other_files_of(back.emplace_back(path))) parts.insert(part);
    return true;
  });
  for (const fs::path& part : parts) traces.marks.insert(mark_of_link(project, part));
  for (const fs::path& path : back) {
    if (deserves_mark(path, parts.contains(path))) add(path, mark_of_file(path));
  }
  if (traces.marks.size() == known && originals != recorded) {
    const auto lock = project.lock();
    write_file_atomic(file, join({originals.begin(), originals.end()}, std::string(1, '\0')));
  }
  return unread;
}

}  // namespace frag::workbench
