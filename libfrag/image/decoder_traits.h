// SPDX-License-Identifier: Apache-2.0
//
// How the version of a dataset's decoder affects code outside the format readers. A stored dataset
// and its models must keep their pixels, so each later improvement is a trait that they lack.
#pragma once

#include "libfrag/image/page.h"

namespace frag {

struct DecoderTraits {
  bool corrects_in_16_bits;  // contrast is corrected before samples are reduced to 8 bits
  bool keeps_grey;           // contrast is corrected before grey becomes three equal channels
  bool cuts_data_bar;        // a microscope's text bar is cropped if the file states its height
  bool stated_scale_wins;    // the pixel size of a recipe or table overrides the file's
  bool scales_by_region;     // resizing reads regions of the nearest finer level, not the image
  bool skips_unscanned;      // black areas of a bright slide are background
  bool reads_mask_pages;     // a mask may have indices, and a page for each slice or each class
};

constexpr DecoderTraits traits_of(Decoder decoder) {
  const bool since_2 = decoder >= Decoder::v2, since_3 = decoder >= Decoder::v3;
  return {.corrects_in_16_bits = since_2,
          .keeps_grey = since_2,
          .cuts_data_bar = since_3,
          .stated_scale_wins = since_3,
          .scales_by_region = since_3,
          .skips_unscanned = since_3,
          .reads_mask_pages = since_3};
}

}  // namespace frag
