// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/portable/input.h"

#include "libfrag/base/events.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "trainer/model/portable/programs.h"
#include "trainer/model/portable/sample.h"

namespace frag::trainer::portable {
namespace {

// A card does not record the depth of the training files, but only 16 bits have a range. A map
// cannot check its levels, so its depth is never assumed.
int bits_for(const ModelCard& card, const Recipe& recipe, const PortableRequest& request,
             bool gives_map) {
  int bits = request.bits;
  if (bits == 0 && !request.sample.empty()) bits = page_of_sample(request, recipe).bits;
  if (bits == 8 && !recipe.range.empty())
    tell_warning("the model learned from 16-bit images; stretch 8-bit ones to its range yourself");
  if (bits != 0) return bits;
  if (!recipe.range.empty()) return 16;
  if (gives_map) {
    throw Error(Errc::usage, "a map needs the bit depth of the images that it will get; add " +
                                 spelled("--bits") + " 8 or " + spelled("--bits") + " 16");
  }
  const std::string other = card.bits == 16 ? "8" : "16";
  tell_note("the graph is for " + std::to_string(card.bits) + "-bit images; if yours have " +
            other + " bits, add " + spelled("--bits") + " " + other +
            ", or its answers will be wrong");
  return card.bits;
}

double pixel_size_for(const ModelCard& card, const Recipe& recipe, double stated) {
  constexpr double kTolerance = 1.1;
  const double scaled = recipe.micrometres_per_pixel;
  if (scaled == 0 && !card.pixel_sizes) return stated;
  const double least = scaled > 0 ? scaled : card.pixel_sizes.value().least;
  const double most = scaled > 0 ? scaled : card.pixel_sizes.value().most;
  const bool varies = most > least * kTolerance;
  const std::string known = "the model learned from pixels of " + pixel_size_text(least) +
                            (varies ? " to " + pixel_size_text(most) : "");
  if (stated > 0 && (stated * kTolerance < least || stated > most * kTolerance))
    throw Error(Errc::bad_input, known + "; leave out " + spelled("--pixel-size"));
  if (stated > 0) return stated;
  if (varies)
    tell_warning(known + "; the graph states their median, unless you give " +
                 spelled("--pixel-size"));
  return scaled > 0 ? scaled : card.pixel_sizes.value().median;
}

std::string channels_of_input(const PortableInput& input, const ModelCard& card,
                              const Recipe& recipe) {
  if (recipe.picked.empty() && input.tile == 0) return "It may be grey or RGB.";
  if (recipe.picked.empty() && input.channels == 3) return "It is RGB.";
  if (recipe.picked.empty())
    return "It is grey; for images in colour, export with one of them as " + spelled("--sample") +
           ".";
  const std::vector<std::string>& files = recipe.channel_files;
  return "Of its channels, which " +
         (files.empty() ? "have the order of the training files"
                        : "are the files " + join(files, ", ")) +
         " and count from 0, the model takes " + channels_text(recipe) +
         (card.dyes.empty() ? "" : " (" + join(card.dyes, ", ") + ")") + ".";
}

}  // namespace

PortableInput input_for(const ModelCard& card, const Recipe& recipe, const PortableRequest& request,
                        std::int64_t tile) {
  PortableInput input{.channels = card.channels,
                      .bits = bits_for(card, recipe, request, tile > 0),
                      .pixel_size = pixel_size_for(card, recipe, request.pixel_size)};
  input.tile = tile;
  if (card.levels && !card.levels->coloured) input.channels = 1;
  if (!request.sample.empty() && page_of_sample(request, recipe).channels == 3) input.channels = 3;
  if (!recipe.picked.empty()) input.channels = std::ranges::max(recipe.picked) + 1;
  // Margins count the pixels of a file, which a scaled image no longer has.
  if (tile == 0 && recipe.micrometres_per_pixel == 0) input.crop = recipe.crop;
  const auto [left, top, right, bottom] = input.crop;
  input.least = {left + right + 1, top + bottom + 1};
  return input;
}

std::vector<std::string> usage_of(const PortableInput& input, const ModelCard& card,
                                  const Recipe& recipe) {
  const auto text = [](std::int64_t number) { return std::to_string(number); };
  const std::string square = text(input.tile) + ", " + text(input.tile) + "]";
  std::vector<std::string> lines{
      "The input \"image\" has raw " + text(input.bits) + "-bit levels (0 to " +
          text((1 << input.bits) - 1) + ") as float32, " +
          (input.tile > 0 ? "[1, " + text(input.channels) + ", " + square + "."
                          : "[1, channels, height, width], with edges of up to " +
                                text(kLongestEdge) + " px."),
      channels_of_input(input, card, recipe),
      (input.bits == 8 && !recipe.range.empty()
           ? "Stretch the 16-bit levels " + range_text(recipe.range) + " to 0:255 first."
           : "Do not adjust its contrast; 0 is black.") +
          " Cut off a microscope's data bar" +
          (input.crop != Crop() ? " if the crop does not." : "."),
      input.pixel_size > 0
          ? "The model expects pixels of " + pixel_size_text(input.pixel_size) +
                "; the graph does not scale them."
          : "The pixel size of the training images is unknown; give images of their magnification" +
                (recipe.level > 0 ? ", at level " + text(recipe.level) + "." : ".")};
  if (recipe.page)
    lines.push_back("Of a file with pages, give page " + text(*recipe.page) + ", counted from 0.");
  if (input.tile == 0) {
    if (const ViewPlan& plan = card.views; !plan.empty()) {
      lines.push_back("In training, the shorter edge had " + text(plan.least_edge) +
                      (plan.most_edge > plan.least_edge ? " to " + text(plan.most_edge) : "") +
                      " px.");
    }
    const std::string margins = "the margins (" + crop_text(recipe.crop) + " px)";
    if (input.crop != recipe.crop) {
      lines.push_back("Cut off " + margins + " yourself, and then scale the image.");
    } else if (input.crop != Crop()) {
      lines.push_back("The graph crops " + margins + ".");
    }
    lines.emplace_back(
        "The outputs are \"probabilities\", \"unfamiliar\" (above 1, do not trust the class) and "
        "\"check\" (1: check the class, 0: no need); the last two are -1 if the model lacks them.");
    return lines;
  }
  lines.push_back(
      "The output \"probabilities\" is [1, " + text(std::ssize(card.classes)) + ", " + square +
      (input.margin > 0
           ? "; between tiles, drop a margin of " + text(input.margin) + " px."
           : ", with one answer for each square of " + text(edge_of_mapped_tiles(card)) + " px."));
  if (recipe.crop != Crop() || recipe.field == FieldOfView::round || recipe.leaves_out())
    lines.emplace_back(
        "Unlike predict, it also classifies margins and blank areas; leave them out yourself.");
  return lines;
}

}  // namespace frag::trainer::portable
