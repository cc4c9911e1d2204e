// SPDX-License-Identifier: Apache-2.0
//
// Images to classify, cut like the network's training fragments: from image files or from the
// sources of a dataset.
//
// A PictureSource belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/dataset/source_cache.h"
#include "libfrag/image/file_levels.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/ingest/read/source_labels.h"
#include "libfrag/labels/outlines/slices.h"
#include "trainer/data/input_match.h"

namespace frag::trainer {

// How an image was adapted to the network, or how it still differs from the training images.
struct PictureRemark {
  Notice notice;
  bool warns = false;
};

// An image and the fragments in it to classify.
struct Picture {
  std::string name;
  std::shared_ptr<const DecodedSource> pixels;
  std::vector<Angle> angles;
  Tiling tiling;                     // for its width and height, at `angles`
  std::vector<std::uint64_t> tiles;  // indices into `tiling`, ascending; at least one
  // Absent in stripped datasets, which no longer have the files.
  std::optional<Footprint> footprint{};
  std::vector<PictureRemark> remarks{};
  // Only if it is a source of a dataset.
  std::optional<std::uint32_t> source{};
  std::string group{};
  std::optional<StackSlice> slice = StackSlice();  // of its page; absent if unknown
  std::string pixels_key{};                        // as pixels_key() gives it; empty if unknown
  std::string marks{};                             // marks_of() the same source
  bool has_oblong_pixels = false;                  // by its file
  bool is_cropped = false;                         // it is a box of its page
  std::int64_t page_width = 0, page_height = 0;  // at full resolution; 0 for a source of a dataset
  std::size_t pages = 1;                         // that are read of its file
  std::uint32_t page = 0, all_pages = 1;         // in its file
  std::optional<SourcePixels> coarse{};          // of a slide: the same from a small level
  std::shared_ptr<const LabelImage> region{};    // 0 for the pixels that count; null: all
  std::size_t file = 0;                          // its number among all that a prediction reads
  std::string file_key{};                        // changes with the content of that file
  std::filesystem::path path{};                  // of that file; empty if it has none
  std::string digest{};  // of its pixels, as a dataset has it; empty if unknown
  // These two are empty for a source of a dataset. The second draws outlines of its file.
  std::function<FileLevels()> levels{};
  std::function<SourceLabels(Annotations, const LabelRule&, std::vector<ObjectMap>* covered)>
      draw{};
};

// Of an image that is read by region, with at most that many pixels per edge.
Image overview_of_slide(const Picture& picture, std::int64_t edge);

// The part of the image that is nearer to a tile's centre than to any other's. Without a neighbour
// it ends at the tile's edge, or at the image's if the tile is upright.
TileFrame own_part(const Picture& picture, const TileAddress& tile);

Image render_tile(const Picture& picture, std::uint64_t number);

// How files are cut into fragments.
struct PictureRules {
  Recipe recipe;                     // as for the network's fragments
  std::string angles = "0";          // rotation of the fragments, as in a recipe
  std::string split = {};            // for datasets: only the sources of this split; empty: all
  Decoder decoder = kNewestDecoder;  // for files: as for the network's fragments
  bool whole_paths = false;          // names begin with their folder, to tell several folders apart
  InputFacts trained = {};           // the network's input
  double pixel_size = 0;             // of the images in micrometres, whatever they state; 0: theirs
  bool as_cut = false;               // datasets keep their own fragments

  // If set, the first files of the fields that were named so far; each is classified once.
  std::set<std::string>* fields = nullptr;
  bool for_views = false;  // fragments only say what is left out, so their size does not matter
  std::vector<std::uint32_t> sources = {};  // for datasets: these instead of a split's
  // Larger images are read by region if their format allows it, and only as far as they are needed.
  std::int64_t whole_bytes = SourcePixels::kWholeBytes;
  double default_pixel_size = 0;     // of the images that state none
  std::filesystem::path table = {};  // of images, for a folder; empty: all its images count
  // The pattern of given masks. These are no images, and files may have any channels.
  std::string masks = {};
  bool skips_unmasked = false;  // files without such a mask are ignored
  // The images are measured, so a data bar is sought in their pixels, and files that look like
  // channels are a question, unless the next says that each is a field.
  bool measures = false, files_are_fields = false;
  bool pages_are_channels = false;  // of the first page, which is the only image
  // If it points to a level above 0, that is the white of files with 16 bits.
  const std::uint16_t* deep_white = nullptr;
};

// What is known of a file or source before it is read.
struct PictureOrigin {
  std::string name;  // also of its image, if it has only one
  std::vector<std::filesystem::path>
      files{};                     // that form it; without any, the next says what it is
  std::string content{}, marks{};  // the second as marks_of()
  std::uint64_t bytes = 0;         // of a source
  std::filesystem::path region{};  // as a table of images gives it
};

class PictureSource {
 public:
  virtual ~PictureSource() = default;

  // The number of files, or of sources in a dataset.
  virtual std::size_t size() const = 0;
  virtual PictureOrigin origin(std::size_t i) const = 0;

  // Calls `visit` for every image in the i-th file or source: a file with pages may have several or
  // none. `left_out` receives the reason why a file or a page of it gave none. Throws Errc::io on a
  // disk error.
  using Visit = std::function<void(const Picture& picture)>;
  using LeftOut = std::function<void(const std::string& name, const Notice& reason)>;
  virtual void read(std::size_t i, const Visit& visit, const LeftOut& left_out) const = 0;

  // The highest level that the i-th file uses, if it can be read and has 16 bits with a fixed
  // white.
  virtual std::optional<std::uint16_t> highest_level(std::size_t /*i*/) const { return {}; }

  // Entries of a folder that may be or hold images, but are not read: name and reason.
  using Ignored = std::vector<std::pair<std::string, std::string>>;
  virtual Ignored ignored() const { return {}; }
};

}  // namespace frag::trainer
