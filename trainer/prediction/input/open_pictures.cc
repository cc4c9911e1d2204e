// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/open_pictures.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <numeric>
#include <ranges>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/privacy.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/withdrawal_marks.h"
#include "libfrag/fetch/kept_results.h"
#include "libfrag/image/contrast.h"
#include "libfrag/image/encode_tiff.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/image/formats/several_files.h"
#include "libfrag/ingest/read/channel_files.h"
#include "libfrag/ingest/read/prepared_file.h"
#include "libfrag/ingest/survey/companions.h"
#include "libfrag/ingest/survey/given_labels.h"
#include "libfrag/ingest/survey/glance.h"
#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/labels/image_files.h"
#include "libfrag/labels/masks/mask_page.h"
#include "libfrag/labels/scan_notes.h"
#include "trainer/prediction/input/dataset_pictures.h"
#include "trainer/prediction/input/field_channels.h"
#include "trainer/prediction/input/page_cutter.h"
#include "trainer/prediction/input/region.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

// A row of the table of images, which needs no label.
struct NamedPath : LabelledFile {
  NamedPath(std::string its_name, fs::path its_path, std::string its_problem = {})
      : problem(std::move(its_problem)) {
    name = std::move(its_name);
    path = std::move(its_path);
  }

  std::string problem;  // why it cannot be read
};

// For images that are not cut yet.
PictureRules rules_for_files(PictureRules rules) {
  rules.as_cut = false;
  rules.recipe.angles = rules.angles;
  rules.recipe.make_angles();  // refuses wrong angles before the first image
  return rules;
}

Picture picture_of_page(const ImageFile& file, const LabelledFile& entry, std::uint32_t page,
                        const PictureRules& rules) {
  const PageInfo info = file.info(page, {0});
  Recipe recipe = rules.recipe;
  if (!rules.masks.empty() && recipe.picked.empty() && !info.names.empty()) recipe.picked = {0};
  Picture picture = cut_page(file, entry, page, std::move(recipe), rules);
  picture.page_width = info.width;
  picture.page_height = info.height;
  return picture;
}

// Of the centre of its middle page, without hot pixels.
std::optional<std::uint16_t> highest_level_in(const std::function<ImageFile()>& open,
                                              const PickedChannels& picked) try {
  constexpr std::int64_t kEdge = 2048, kHotPixels = 100;  // the second in millionths
  const ImageFile file = open();
  const std::uint32_t page = file.pages() / 2;
  const PageInfo info = file.info(page, picked);
  if (info.bits != 16 || file.unbounded(page) != nullptr) return std::nullopt;
  const std::int64_t width = std::min(kEdge, info.width), height = std::min(kEdge, info.height);
  Histogram levels(16);
  levels.add(
      file.read_region(page, {.bits = 16, .picked = picked},
                       {(info.width - width) / 2, (info.height - height) / 2, width, height}));
  return levels.percentile(kMillion - kHotPixels);
} catch (const Error& error) {  // reading it reports that
  if (error.code() == Errc::interrupted) throw;
  return std::nullopt;
}

class MemoryPictures : public PictureSource {
 public:
  MemoryPictures(std::span<const NamedPixels> images, const PictureRules& rules)
      : images_(images), rules_(rules_for_files(rules)) {}

  std::size_t size() const override { return images_.size(); }
  PictureOrigin origin(std::size_t i) const override {
    const NamedPixels& image = images_[i];
    return {.name = image.name,
            .content = xxh3_128_hex(encode_tiff(image.pixels)) + image.group,
            .bytes = image.pixels.bytes.size()};
  }

  std::optional<std::uint16_t> highest_level(std::size_t i) const override {
    return highest_level_in([&] { return ImageFile::from_bytes(encode_tiff(images_[i].pixels)); },
                            rules_.recipe.picked);
  }

  void read(std::size_t i, const Visit& visit, const LeftOut& left_out) const override {
    const NamedPixels& image = images_[i];
    const std::int64_t channels = image.pixels.channels;
    std::string tiff = encode_tiff(image.pixels);
    if (rules_.recipe.picked.empty() && channels != 1 && channels != 3) {
      return left_out(image.name, "it has " + std::to_string(channels) +
                                      " channels, but the model takes grey or RGB images; leave "
                                      "out the other channels, such as the opacity");
    }
    LabelledFile entry;
    entry.name = image.name;
    std::optional<Picture> picture;
    try {
      picture = picture_of_page(ImageFile::from_bytes(std::move(tiff), {}, rules_.decoder), entry,
                                0, rules_);
    } catch (const Error& error) {
      if (error.code() != Errc::bad_input) throw;
      return left_out(image.name, error.notice());
    }
    picture->group = image.group;
    visit(*picture);
  }

 private:
  const std::span<const NamedPixels> images_;
  const PictureRules rules_;
};

class FilePictures : public PictureSource {
 public:
  FilePictures(std::vector<NamedPath> files, Ignored ignored, PictureRules rules)
      : files_(std::move(files)),
        ignored_(std::move(ignored)),
        rules_(rules_for_files(std::move(rules))) {
    std::erase_if(files_, [this](const NamedPath& one) {
      const bool is_skipped = rules_.skips_unmasked && !fs::exists(mask_of(one));
      if (is_skipped) ignored_.emplace_back(printable(one.name), kHasNoMask);
      return is_skipped;
    });
  }

  std::size_t size() const override { return files_.size(); }
  Ignored ignored() const override { return ignored_; }
  PictureOrigin origin(std::size_t i) const override {
    const NamedPath& named = files_[i];
    PictureOrigin origin{.name = named.name, .files = named.channel_files, .region = named.region};
    if (named.page || named.box || named.micrometres_per_pixel > 0) {
      const Box box = named.box.value_or(Box{});
      origin.content = json_text({named.page.value_or(-1), box.x, box.y, box.width, box.height,
                                  named.micrometres_per_pixel});
    }
    if (!origin.files.empty()) return origin;
    origin.files = other_files_of(named.path);
    origin.files.insert(origin.files.begin(), named.path);
    return origin;
  }

  std::optional<std::uint16_t> highest_level(std::size_t i) const override {
    const auto open = [&] {
      return ImageFile::from_path(prepare_file(files_[i], rules_.recipe, rules_.decoder).path);
    };
    return highest_level_in(open, rules_.recipe.picked);
  }

  void read(std::size_t i, const Visit& visit, const LeftOut& left_out) const override {
    const NamedPath& named = files_[i];
    if (!is_utf8(named.name)) return left_out(printable(named.name), kNotUtf8);
    if (!named.problem.empty()) return left_out(named.name, named.problem);
    if (!fs::exists(named.path)) return left_out(named.name, "it was removed or renamed");
    if (!may_read(named.path)) return left_out(named.name, "no permission to read it");
    const auto attempt = [&](const std::string& prefix, const auto& work) {
      try {
        work();
      } catch (const Error& error) {
        if (error.code() != Errc::bad_input) throw;
        left_out(named.name, error.notice().after(prefix));
      }
    };
    PreparedFile prepared;
    std::optional<ImageFile> file;
    std::vector<std::uint32_t> pages;
    std::vector<StackSlice> slices(1);
    std::optional<PictureRules> as_channels;
    std::string mark;  // a dataset knows only the file that was joined or converted
    attempt("", [&] {
      prepared = prepare_file(named, rules_.recipe, rules_.decoder);
      if (prepared.folder) {
        const FileReader made(prepared.path);
        mark = " " + withdrawal_mark(sha256_of(made, 0, made.size()));
      }
      file = ImageFile::from_path(prepared.path, rules_.decoder);
      file->require_all_pages();
      if (named.channel_files.empty()) require_all_channels(*file);
      if (file->pages() > 1) slices = slices_of_stack(prepared.path, file->pages());
      pages = pages_of(*file, named.page ? named.page : rules_.recipe.page);
      if (pages.size() > 1 && share_one_mask(*file, named)) {
        as_channels.emplace(rules_).pages_are_channels = true;
        pages.resize(1);
      }
    });
    for (const std::uint32_t page : pages) {
      std::optional<Picture> picture;
      attempt(file->pages() > 1 ? "page " + std::to_string(page) + ": " : "", [&] {
        picture = picture_of_page(*file, named, page, as_channels ? *as_channels : rules_);
      });
      if (!picture) continue;
      if (as_channels) {
        picture->name = named.name;
        picture->remarks.push_back({"its pages have one mask, so they are measured as channels"});
      }
      picture->marks += mark;
      picture->slice = slices[page];
      picture->pages = pages.size();
      visit(*picture);
    }
  }

 private:
  fs::path mask_of(const NamedPath& named) const {
    return sidecar_of(rules_.masks, named.name, named.path);
  }

  // Whether they are channels or times, each object then counts once, with a level for each page.
  bool share_one_mask(const ImageFile& file, const NamedPath& named) const {
    constexpr std::uint32_t kMostPages = 256;
    if (rules_.masks.empty() || names_outlines(rules_.masks) || file.pages() > kMostPages ||
        !fs::exists(mask_of(named)) || MaskPage(mask_of(named), {.pages = 0}, true).pages() > 1)
      return false;
    const PageInfo first = file.info(0, {0});
    return std::ranges::all_of(std::views::iota(0U, file.pages()), [&](std::uint32_t page) {
      const PageInfo own = file.info(page, {0});
      return own.names.empty() && file.info(page).channels == 1 && own.levels == first.levels;
    });
  }

  // The colours of one channel's file would pass for three dyes.
  void require_all_channels(const ImageFile& file) const {
    const std::vector<std::string>& marks = rules_.recipe.channel_files;
    if (marks.empty() || !file.info(0, {0}).names.empty()) return;
    throw Error(
        Errc::bad_input,
        "the network takes one file per channel, marked " + join(marks, ", ") +
            "; give a folder with all of them, or their marks with <channel_files>"_spelled);
  }

  static std::vector<std::uint32_t> pages_of(const ImageFile& file,
                                             std::optional<std::int64_t> one) {
    std::vector<std::uint32_t> pages(file.pages());
    std::iota(pages.begin(), pages.end(), 0U);
    if (!one) return pages;
    if (*one < file.pages()) return {static_cast<std::uint32_t>(*one)};
    throw Error(Errc::bad_input, "it has no page " + std::to_string(*one) +
                                     "; its pages are 0 to " + std::to_string(file.pages() - 1));
  }

  std::vector<NamedPath> files_;
  Ignored ignored_;
  const PictureRules rules_;
};

// An earlier prediction may have left them among the images.
bool is_map(const std::string& name) {
  constexpr std::array kEndings{".map.png",          ".evidence.png", ".map.ome.tif",
                                ".evidence.ome.tif", ".labels.png",   ".labels.ome.tif",
                                ".objects.tif"};
  return std::ranges::any_of(kEndings, [&](const char* ending) { return name.ends_with(ending); });
}

// A dark control is as flat as a mask, and may be called "no-label". But it has no painted areas,
// and its borders are not those of another image. Blank files say nothing either way.
bool are_clearly_masks(const fs::path& folder, const LabelSource& source) {
  constexpr int kLookedAt = 24, kLead = 3;
  int votes = 0;
  for (const auto& [image, label] : evenly_chosen(source.pairs, kLookedAt)) {
    if (label.ends_with('/')) return true;  // a mask for each object
    const Glance mask = glance_at(folder / label);
    if (mask.is_seen && mask.sketch.empty()) continue;
    votes +=
        !mask.is_seen || mask.has_areas || follows_borders(folder / image, folder / label) ? 1 : -1;
    if (std::abs(votes) == kLead) break;
  }
  return votes > 0;
}

NamedPath named_field(const fs::path& folder, const ChannelField& field, std::string name) {
  NamedPath named{std::move(name), folder / field.files.front(), field.problem};
  for (const std::string& file : field.files) named.channel_files.push_back(folder / file);
  return named;
}

// A file that is named alone finds its other channels in its folder.
NamedPath with_other_channels(const fs::path& path, const std::vector<std::string>& marks) {
  if (marks.empty()) return {path.string(), path};
  const fs::path folder = fs::absolute(path).parent_path();
  std::vector<std::string> names;
  std::error_code unlisted;  // then the file is read alone
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, unlisted))
    names.push_back(entry.path().filename().string());
  std::ranges::sort(names);
  for (const ChannelField& field : find_channel_fields(names, marks).fields) {
    if (std::ranges::contains(field.files, path.filename().string()))
      return named_field(folder, field, path.string());
  }
  return {path.string(), path};
}

std::unique_ptr<PictureSource> open_table(const fs::path& folder, const PictureRules& rules) {
  const fs::path table = fs::exists(folder / rules.table) ? folder / rules.table : rules.table;
  require_table(table, folder);
  LabelRule rule;
  rule.from = LabelsFrom::csv;
  rule.table = fs::absolute(table);
  const SourceScan scan = scan_sources(folder, rule, {.needs_labels = false});
  const std::vector<std::string>& marks = rules.recipe.channel_files;
  std::vector<NamedPath> files;
  for (const LabelledFile& row : scan.files) {
    NamedPath& named = files.emplace_back(with_other_channels(
        row.path, row.channel_files.empty() ? marks : std::vector<std::string>()));
    const std::vector<fs::path> beside = named.channel_files;
    static_cast<LabelledFile&>(named) = row;
    if (row.channel_files.empty()) {
      named.channel_files = beside;
    } else if (row.channel_files.size() != marks.size()) {
      named.problem = "its row has " + count_of(row.channel_files.size(), "channel") +
                      ", but the model takes " +
                      count_of(std::max<std::size_t>(1, marks.size()), "file");
    }
  }
  PictureSource::Ignored ignored;
  for (const LeftOut& one : scan.left_out) {
    if (one.reason == LeftOutFor::unlisted) {
      ignored.emplace_back(one.name, "the table has no row for it");
    } else {
      files.emplace_back(one.name, folder / one.name, one.why.text());
    }
  }
  for (const PassedOver& one : scan.passed) {
    if (one.has_row) ignored.emplace_back(one.name, "the table says: " + one.text);
  }
  return std::make_unique<FilePictures>(std::move(files), std::move(ignored), rules);
}

std::unique_ptr<PictureSource> open_folder(const fs::path& folder, PictureRules rules) {
  const auto shown = [&](const std::string& name) {
    return rules.whole_paths ? (folder / name).string() : name;
  };
  const FolderWalk walk = walk_folder(folder);
  std::vector<std::string> images;
  PictureSource::Ignored ignored;
  for (const std::string& name : walk.files) {
    if (is_kept_result(name)) continue;
    if (is_of_result(name, walk.files)) {
      const std::string own = printable(shown(name.substr(0, name.rfind('/') + 1)));
      if (ignored.empty() || ignored.back().first != own) ignored.emplace_back(own, kOfResult);
      continue;
    }
    const FileKind kind = is_map(name) || is_sheet_of_model(name, walk.files)
                              ? FileKind{FileKind::other,
                                         "it is named like a map of predict; to classify "
                                         "it, give its path"}
                              : kind_of_file(folder, name);
    if (kind.is == FileKind::image) images.push_back(name);
    if (kind.is == FileKind::other) ignored.emplace_back(printable(shown(name)), kind.reason);
  }
  if (!rules.masks.empty()) {
    std::set<fs::path> masks;
    for (const std::string& name : images)
      masks.insert(fs::weakly_canonical(sidecar_of(rules.masks, shown(name), folder / name)));
    std::erase_if(images, [&](const std::string& name) {
      return masks.contains(fs::weakly_canonical(folder / name));
    });
    std::erase_if(ignored, [&](const auto& one) {
      return masks.contains(
          fs::weakly_canonical(rules.whole_paths ? fs::path(one.first) : folder / one.first));
    });
  } else if (rules.recipe.channel_files.empty()) {  // one file per dye may be as flat as a mask
    std::vector<LabelSource> sources = find_masks(folder, images);
    std::vector<std::string> doubtful = masks_among(images, sources);
    std::erase_if(sources, [&](const LabelSource& one) { return !are_clearly_masks(folder, one); });
    const std::vector<std::string> masks = masks_among(images, sources);
    std::erase_if(doubtful,
                  [&](const std::string& name) { return std::ranges::binary_search(masks, name); });
    if (!doubtful.empty())
      tell_warning(
          "these files are named like masks, but are nearly empty, so they count as images: " +
          some_of({doubtful.begin(), doubtful.end()}) +
          "; if they are masks, give only the folder of the images");
    std::erase_if(images,
                  [&](const std::string& name) { return std::ranges::binary_search(masks, name); });
    for (const std::string& name : masks) ignored.emplace_back(printable(shown(name)), kOfMask);
  }
  if (rules.recipe.channel_files.empty()) {
    const std::vector<std::string> all = images;
    remove_byproducts(folder, images);
    for (const std::string& name : all) {
      if (!std::ranges::binary_search(images, name))
        ignored.emplace_back(printable(shown(name)), kOfByProduct);
    }
    const auto has_mask = [&](const std::string& name) {
      return fs::exists(sidecar_of(rules.masks, shown(name), folder / name));
    };
    if (!rules.masks.empty() && !rules.files_are_fields) {
      rules.recipe.channel_files = channels_of_masked_fields(images, has_mask);
    } else if (rules.measures && !rules.files_are_fields) {
      require_whole_fields(images);
    }
  }
  // Without any field, the files may hold all their channels themselves.
  const ChannelFields found = find_channel_fields(images, rules.recipe.channel_files);
  std::vector<NamedPath> files;
  for (const ChannelField& field : found.fields)
    files.push_back(named_field(folder, field, shown(field.files.front())));
  for (const std::string& name : found.unmarked) {
    if (found.fields.empty()) {
      files.push_back({shown(name), folder / name});
    } else {
      ignored.emplace_back(printable(shown(name)), kUnmarked);
    }
  }
  for (const std::string& name : found.thumbnails)
    ignored.emplace_back(printable(shown(name)), kOfChannel);
  for (const Passed& entry : walk.passed) {
    const bool is_clutter = entry.why == Passed::hidden && !entry.name.ends_with('/') &&
                            (!looks_like_image(entry.name) ||
                             fs::path(entry.name).filename().string().starts_with("._"));
    if (!is_clutter) ignored.emplace_back(printable(shown(entry.name)), text_of(entry));
  }
  if (!files.empty())
    return std::make_unique<FilePictures>(std::move(files), std::move(ignored), rules);
  throw Error(Errc::not_found,
              folder.string() + ": this folder contains no image" +
                  (ignored.empty() ? "" : "; " + ignored[0].first + ": " + ignored[0].second));
}

}  // namespace

std::unique_ptr<PictureSource> open_pictures(const std::string& place, const PictureRules& rules) {
  if (!fs::exists(place))
    throw Error(Errc::not_found, place + ": this image, folder or dataset does not exist");
  note_source(place);
  if (!rules.table.empty()) {
    if (!fs::is_directory(place) || is_dataset_folder(place) || rules.whole_paths)
      throw Error(Errc::usage, "<table> describes one folder of images; give only that"_spelled);
    return open_table(place, rules);
  }
  if (is_dataset_folder(place))
    return open_dataset_pictures(std::make_shared<DatasetFolder>(place), place, rules);
  if (!rules.split.empty())
    throw Error(Errc::usage,
                place + " is not a dataset and has no splits; leave out <split>"_spelled);
  if (fs::is_directory(place)) return open_folder(place, rules);
  std::vector<NamedPath> files{with_other_channels(place, rules.recipe.channel_files)};
  // A pattern such as *.tif names each field once per channel.
  if (!files[0].channel_files.empty() && rules.fields != nullptr &&
      !rules.fields->insert(files[0].path.string()).second)
    files.clear();
  return std::make_unique<FilePictures>(std::move(files), PictureSource::Ignored(), rules);
}

std::unique_ptr<PictureSource> pictures_in_memory(std::span<const NamedPixels> images,
                                                  const PictureRules& rules) {
  return std::make_unique<MemoryPictures>(images, rules);
}

}  // namespace frag::trainer
