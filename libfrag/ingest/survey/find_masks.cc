// SPDX-License-Identifier: Apache-2.0
//
// A mask is known by its content and its partner: it is drawn, and a photograph of its size has a
// corresponding name.
#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "libfrag/base/stop.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/ingest/survey/folder_levels.h"
#include "libfrag/ingest/survey/glance.h"
#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/ingest/survey/name_words.h"
#include "libfrag/labels/tables/table_paths.h"

namespace frag {
namespace {

constexpr std::size_t kJudgedMasks = 3;

bool is_called_mask(const LabelledPair& pair) {
  return names_mask(words_beyond(pair.label, pair.image)) &&
         !names_mask(words_beyond(pair.image, pair.label));
}

bool has_whole_name(const LabelledPair& pair) {
  const std::string stem = std::filesystem::path(pair.image).stem().string();
  return pair.label.find(stem, pair.label.rfind('/') + 1) != std::string::npos;
}

// Of the paths of the two folders.
std::ptrdiff_t shared_start(const LabelledPair& pair) {
  const std::vector<std::string> own = words_of_name(folder_of_name(pair.image));
  const std::vector<std::string> theirs = words_of_name(folder_of_name(pair.label));
  return std::ranges::mismatch(own, theirs).in1 - own.begin();
}

// As tumour.png and stroma.png, which other folders have too.
bool are_named_by_class(const std::vector<std::string>& files, std::set<std::string>& seen) {
  std::set<std::string> own;
  for (const std::string& file : files) {
    std::string name = file.substr(file.rfind('/') + 1);
    std::erase_if(name, [](char letter) { return letter >= '0' && letter <= '9'; });
    own.insert(std::move(name));
  }
  const bool repeats =
      std::ranges::any_of(own, [&](const std::string& name) { return seen.contains(name); });
  seen.insert(own.begin(), own.end());
  return own.size() > 1 && repeats;
}

bool lies_in_test(const LabelledPair& pair) {
  return std::ranges::any_of(split_text(pair.image, '/'), [](const std::string& part) {
    return split_of_folder(part) == "test";
  });
}

class MaskFinder {
 public:
  MaskFinder(const std::filesystem::path& folder, const std::vector<std::string>& images,
             bool trusts_names)
      : folder_(folder), images_(images), trusts_names_(trusts_names) {}

  std::vector<LabelSource> run(const std::vector<std::string>& files) {
    std::vector<LabelSource> sources;
    const auto fits = [this](const LabelledPair& pair) { return is_mask(pair); };
    for (Pairing& pairing : find_pairings(images_, files, fits)) {
      if (is_mask_pattern(pairing.pattern)) sources.push_back(judge(std::move(pairing)));
    }
    compare_images(sources);
    add_object_folders(sources);
    join_class_masks(folder_, sources);
    return sources;
  }

 private:
  const Glance& glance(const std::string& name) {
    throw_if_stopped();
    const auto [found, is_new] = glances_.try_emplace(name);
    if (is_new) found->second = glance_at(folder_ / name);
    return found->second;
  }

  static bool ends_above_bar(const Glance& image, const Glance& mask) {
    return image.width == mask.width && image.height > mask.height &&
           4 * mask.height >= 3 * image.height;
  }

  static bool can_cover(const Glance& image, const Glance& mask) {
    const std::int64_t skew = std::abs(mask.width * image.height - mask.height * image.width);
    const bool is_turned = image.width == mask.height && image.height == mask.width;
    return !image.is_seen || skew < image.edge() || is_turned || ends_above_bar(image, mask);
  }

  bool follows(const LabelledPair& pair) {
    const auto [found, is_new] = follows_.try_emplace(pair);
    if (is_new) found->second = follows_borders(folder_ / pair.image, folder_ / pair.label);
    return found->second;
  }

  bool mostly_follows(const LabelSource& source) {
    const std::vector<LabelledPair> some = evenly_chosen(source.pairs, kJudgedMasks);
    return 2 * std::ranges::count_if(some, [this](auto& pair) { return follows(pair); }) >
           std::ssize(some);
  }

  // A name excuses a smaller scale. A clear one also excuses soft edges, and an image that is
  // drawn.
  bool is_mask(const LabelledPair& pair) {
    const bool is_named = is_called_mask(pair);
    if (is_named && trusts_names_) return true;
    if (!is_named && !glances_.contains(pair.label) && !may_be_drawn(folder_ / pair.label))
      return false;
    const Glance& mask = glance(pair.label);
    if (!mask.is_seen) return is_named;
    const bool is_clear = is_named && names_mask_clearly(words_beyond(pair.label, pair.image));
    if (!mask.is_drawn && !mask.is_painted && !(is_clear && mask.is_flat)) return false;
    const Glance& image = glance(pair.image);
    // If a mask is a few pixels off, the cut names both sizes.
    const bool is_near = 10 * std::abs(mask.edge() - image.edge()) < image.edge();
    if (is_named)
      return (can_cover(image, mask) || (is_clear && is_near)) && (is_clear || !image.is_drawn);
    return image.width == mask.width && image.height == mask.height && !image.is_drawn &&
           !image.is_painted && !image.has_few_levels && (mask.is_drawn || !mask.is_figure);
  }

  LabelSource judge(Pairing pairing) {
    LabelSource source{LabelSource::masks, std::move(pairing.pattern), std::move(pairing.pairs)};
    const std::vector<LabelledPair> some = evenly_chosen(source.pairs, kJudgedMasks);
    const auto mostly = [&](const auto& holds) {
      return 2 * std::ranges::count_if(some, holds) > std::ssize(some);
    };
    const LabelledPair& first = some.front();
    const std::string of_image = words_beyond(first.image, first.label);
    const bool is_drawn = mostly([&](auto& pair) {
      const Glance& mask = glance(pair.label);
      return mask.is_drawn || (mask.is_flat && !mask.is_painted) || !mask.is_seen;
    });
    const bool is_painted = mostly([&](auto& pair) { return glance(pair.label).is_painted; });
    const bool is_twin =
        without_image_extension(first.image) == without_image_extension(first.label);
    source.is_sure = is_called_mask(first) ||
                     (is_drawn && some.size() > 1 && (is_twin || mostly_follows(source)));
    // As the field of view in each image of a retina.
    source.is_constant = some.size() > 2 && std::ranges::all_of(some, [&](auto& pair) {
                           return likeness(glance(first.label), glance(pair.label)) > kSameMask;
                         });
    for (const bool doubt :
         {!source.is_sure, !is_drawn, !is_drawn && !is_painted, source.is_constant,
          names_result(words_beyond(first.label, first.image)),
          names_result(of_image) || names_mask(of_image),
          names_result(folder_of_name(first.image)) && !names_result(of_image),
          mostly([&](auto& pair) {
            return glance(pair.image).is_drawn || glance(pair.image).is_painted;
          }),
          std::ranges::all_of(source.pairs, lies_in_test)})
      source.doubts += doubt ? 1 : 0;
    add_crop(some, source);
    return source;
  }

  // Masks of electron micrographs often end above the data bar.
  void add_crop(const std::vector<LabelledPair>& some, LabelSource& source) {
    std::set<std::int64_t> bars;
    for (const LabelledPair& pair : some) {
      const Glance &image = glance(pair.image), &mask = glance(pair.label);
      if (!ends_above_bar(image, mask)) return;
      bars.insert(image.height - mask.height);
    }
    if (bars.size() > 1) return;
    source.needs.push_back(
        {"crop", "bottom=" + std::to_string(*bars.begin()),
         "the masks have fewer rows than their images, as if they ended above a data bar"});
  }

  // Several kinds of images may have the same masks: source images, and copies with more contrast.
  void compare_images(std::vector<LabelSource>& sources) {
    const auto is_plain = [](const LabelSource& one) {
      const LabelledPair& pair = one.pairs.front();
      return names_container(words_beyond(folder_of_name(pair.image), folder_of_name(pair.label)));
    };
    std::vector<bool> is_chance(sources.size());
    for (std::size_t i = 0; i < sources.size(); ++i) {
      LabelSource& source = sources[i];
      for (const LabelSource& other : sources) {
        if (&other == &source ||
            std::ranges::count(other.pairs, source.pairs.front().label, &LabelledPair::label) == 0)
          continue;
        // Other images may merely have the same names or numbers, as a class of drawings has in all
        // other classes.
        const LabelledPair &own = source.pairs.front(), &theirs = other.pairs.front();
        if (!source.is_sure || (has_whole_name(theirs) && !has_whole_name(own)) ||
            (!mostly_follows(source) && mostly_follows(other) &&
             shared_start(theirs) > shared_start(own)))
          is_chance[i] = true;
        if ((is_plain(other) && !is_plain(source)) || shared_start(theirs) > shared_start(own))
          ++source.doubts;
      }
    }
    for (std::size_t i = sources.size(); i-- > 0;) {
      if (is_chance[i]) sources.erase(sources.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }

  // As ID/images/ID.png with ID/masks/*.png: a folder for each image, with a mask for each object.
  void add_object_folders(std::vector<LabelSource>& sources) {
    std::map<std::string, std::vector<std::string>> files_of;  // by folder
    for (const std::string& name : images_) files_of[folder_of_name(name)].push_back(name);
    std::map<std::string, std::vector<LabelledPair>> by_pattern;
    std::set<std::string> names, of_classes;  // the second has patterns
    for (const auto& [folder, files] : files_of) {
      const std::string own = std::filesystem::path(folder).parent_path().filename().string();
      if (!names_mask(own)) continue;
      const std::string above = folder.substr(0, folder.size() - own.size() - 1);
      std::vector<std::string> others;
      for (auto at = files_of.lower_bound(above);
           at != files_of.end() && at->first.starts_with(above) && others.size() < 2; ++at) {
        if (at->first != folder)
          others.insert(others.end(), at->second.begin(),
                        at->second.begin() + std::min<std::ptrdiff_t>(2, std::ssize(at->second)));
      }
      if (others.size() != 1) continue;
      const std::string pattern =
          (folder_of_name(others[0]) == above ? "{dir}/" : "{dir}/../") + own + "/";
      if (sidecar_name(pattern, others[0]) != folder) continue;
      by_pattern[pattern].push_back({others[0], folder});
      if (are_named_by_class(files, names)) of_classes.insert(pattern);
    }
    for (auto& [pattern, pairs] : by_pattern) {
      const auto has_several = [&](const LabelledPair& pair) {
        return files_of[pair.label].size() > 1;
      };
      if (of_classes.contains(pattern) || std::ranges::none_of(pairs, has_several) ||
          !glance(files_of[pairs.front().label].front()).is_drawn)
        continue;
      std::ranges::sort(pairs);
      std::erase_if(sources, [&](const LabelSource& one) {
        return std::ranges::count(pairs, folder_of_name(one.pairs.front().label),
                                  &LabelledPair::label) > 0;
      });
      sources.push_back({LabelSource::masks, pattern, std::move(pairs)});
    }
  }

  static constexpr double kSameMask = 0.97;  // a correlation

  const std::filesystem::path& folder_;
  const std::vector<std::string>& images_;
  const bool trusts_names_;
  std::map<std::string, Glance> glances_;
  std::map<LabelledPair, bool> follows_;
};

}  // namespace

std::vector<LabelSource> find_masks(const std::filesystem::path& folder,
                                    const std::vector<std::string>& images,
                                    const std::vector<std::string>& more, bool trusts_names) {
  std::vector<std::string> files = images;
  files.insert(files.end(), more.begin(), more.end());
  std::ranges::sort(files);
  return MaskFinder(folder, images, trusts_names).run(files);
}

std::vector<std::string> masks_among(const std::vector<std::string>& images,
                                     const std::vector<LabelSource>& sources) {
  std::set<std::string> labels;
  for (const LabelSource& source : sources) {
    if (source.kind != LabelSource::masks || !source.is_sure) continue;
    for (const LabelledPair& pair : source.pairs) {
      for (std::string& name : sidecar_names(source.labels, pair.image))
        labels.insert(std::move(name));
    }
  }
  std::vector<std::string> masks;
  for (const std::string& name : images) {
    if (labels.contains(name) || labels.contains(folder_of_name(name))) masks.push_back(name);
  }
  return masks;
}

}  // namespace frag
