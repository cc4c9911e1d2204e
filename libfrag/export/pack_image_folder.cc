// SPDX-License-Identifier: Apache-2.0
//
// Class folders for Hugging Face and torchvision: SPLIT/CLASS/KEY.png and SPLIT/metadata.csv.
//
// A split is built in SPLIT.part and renamed when complete. Syncing a million small files one by
// one would take hours, so the file system is synced once per batch, and pack.json then records the
// progress.
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/export/fragment_stream.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/export/pack_layouts.h"

namespace frag {
namespace {

namespace fs = std::filesystem;

constexpr const char* kTable = "metadata.csv";
// Rows between two syncs of the file system: the most that an interruption can lose.
constexpr std::uint64_t kSyncedRows = 16384;

// A file written from a given length on, without syncing.
class PlainFile {
 public:
  PlainFile(fs::path path, std::uint64_t keep)
      : path_(std::move(path)), fd_(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644)) {
    if (fd_ < 0) throw_errno("create", path_);
    if (::ftruncate(fd_, static_cast<off_t>(keep)) != 0 || ::lseek(fd_, 0, SEEK_END) < 0) {
      const int failure = errno;
      ::close(fd_);
      errno = failure;
      throw_errno("truncate", path_);
    }
  }
  ~PlainFile() { ::close(fd_); }
  PlainFile(const PlainFile&) = delete;
  PlainFile& operator=(const PlainFile&) = delete;

  void write(std::string_view bytes) {
    while (!bytes.empty()) {
      const ssize_t written = ::write(fd_, bytes.data(), bytes.size());
      if (written < 0 && errno == EINTR) continue;
      if (written < 0) throw_errno("write", path_);
      bytes.remove_prefix(static_cast<std::size_t>(written));
    }
  }
  // Makes everything on this file's file system durable.
  void sync_all() {
    if (::syncfs(fd_) != 0) throw_errno("sync", path_);
  }

 private:
  const fs::path path_;
  const int fd_;
};

// The folder of one split while it is written.
class GrowingFolder {
 public:
  GrowingFolder(PackJob& job, PackedSplit& split, const std::vector<std::string>& class_folders)
      : job_(job),
        split_(split),
        class_folders_(class_folders),
        folder_(job.options.folder / unfinished_folder_name(split.name, job.part())) {
    const std::string titles =
        "file_name,xxh3," + fragment_columns() +
        (job.options.masks ? join({"", kMaskFileColumn, kMaskDigestColumn}, ",") : "") + ",group\n";
    std::error_code absent;
    const std::uint64_t there = fs::file_size(folder_ / kTable, absent);
    if (absent || there < std::max<std::uint64_t>(split.table_bytes, titles.size()) ||
        FileReader(folder_ / kTable).read(0, titles.size()) != titles)
      split_.written = split_.table_bytes = 0;
    for (const std::string& name : class_folders) make_folders(folder_ / name);
    table_ = std::make_unique<PlainFile>(folder_ / kTable, split_.table_bytes);
    if (split_.table_bytes == 0) append(titles);
  }

  // Writes the file and makes its table row; called from any thread.
  EncodedFragment write_image(FragmentId id, const Image& pixels) const {
    const PackRecipe& recipe = job_.manifest.recipe;
    const Catalog& catalog = job_.dataset.catalog();
    // Returns the file's cells: its name and its digest.
    const auto write = [this](const std::string& name, const std::string& bytes) {
      PlainFile(folder_ / name, 0).write(bytes);
      return csv_field(name) + "," + xxh3_128_hex(bytes);
    };
    const std::string& of_class = class_folders_[fragment_class(catalog, id)];
    EncodedFragment row;
    row.description = write(image_file_name(of_class, sample_key(id), recipe.format),
                            encode_pixels(pixels, recipe.format, recipe.quality)) +
                      "," + fragment_cells(catalog, id);
    if (const Image mask = job_.mask_of(id); !mask.empty()) {
      row.description +=
          "," + write(of_class + "/" + sample_key(id) + "." + mask_extension(recipe.format),
                      encode_pixels(mask, format_of_masks(recipe.format)));
    }
    row.description +=
        "," + csv_field(std::string(catalog.sources().group(catalog.source_of(id)))) + "\n";
    return row;
  }

  void append(const std::string& row) { rows_ += row; }

  // Makes the first `done` fragments of the split durable, from time to time and at the end.
  void checkpoint(std::uint64_t done) {
    if (done < split_.written + kSyncedRows && done < split_.fragments) return;
    table_->write(rows_);
    split_.table_bytes += rows_.size();
    rows_.clear();
    table_->sync_all();
    split_.written = done;
    job_.save();
  }

  void publish() {
    if (split_.fragments == 0) checkpoint(0);
    table_.reset();
    rename_durable(folder_, job_.options.folder / image_folder_name(split_.name, job_.part()));
  }

 private:
  PackJob& job_;
  PackedSplit& split_;
  const std::vector<std::string>& class_folders_;
  const fs::path folder_;
  std::unique_ptr<PlainFile> table_;
  std::string rows_;  // not in the table yet
};

bool is_stated(const PackJob& job, const std::string& split) {
  for (const auto& [name, table] : job.manifest.tables) {
    if (name == split) return true;
  }
  return false;
}

void state_table(PackJob& job, const std::string& split, const std::string& folder) {
  job.manifest.tables.emplace_back(split, state_file(job.options.folder, folder + "/" + kTable));
  job.save();
}

}  // namespace

std::string image_folder_name(const std::string& split, const PackPart& part) {
  const std::string prefix =
      part.count == 1 ? "" : "part" + part_suffix(part.number, part.count) + "/";
  return prefix + safe_file_name(split);
}

std::string unfinished_folder_name(const std::string& split, const PackPart& part) {
  return image_folder_name(split, part) + kUnfinished;
}

std::string image_file_name(const std::string& class_folder, const std::string& key,
                            SampleFormat format) {
  return class_folder + "/" + key + "." + name_of(format);
}

void pack_image_folder(PackJob& job) {
  const std::vector<std::string> class_folders = safe_file_names(job.manifest.classes, "classes");
  for (PackedSplit& split : job.manifest.splits) {
    if (is_stated(job, split.name)) continue;
    const std::string name = image_folder_name(split.name, job.part());
    if (fs::exists(job.options.folder / name)) {
      // Renamed, but interrupted before the manifest recorded it.
      state_table(job, split.name, name);
      continue;
    }
    GrowingFolder folder(job, split, class_folders);
    FragmentStream<EncodedFragment> stream;
    stream.make = [&folder](const StreamPlace& at, const Image& pixels) {
      return folder.write_image(at.id, pixels);
    };
    stream.write = [&](EncodedFragment& row) {
      folder.append(row.description);
      job.progress.add(1);
    };
    stream.checkpoint = [&folder](std::uint64_t done) { folder.checkpoint(done); };
    stream_fragments(job.dataset, job.orders.at(split.name), split.written,
                     job.options.memory_bytes, stream);
    folder.publish();
    state_table(job, split.name, name);
  }
}

}  // namespace frag
