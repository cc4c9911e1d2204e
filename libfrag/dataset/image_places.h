// SPDX-License-Identifier: Apache-2.0
//
// The kinds of places to which commands write images, or what stands for them, and the user's
// record of such places. Every writer calls record_place(), and a withdrawal goes through the
// record. tests/programs/marked_image_test.py fails if a command writes an image anywhere else.
//
// Thread-safe.
#pragma once

#include <array>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

enum class PlaceKind {
  sources,
  features,
  parts,
  maps,
  result,
  study,
  site,
  dataset,
  model,
  exports,
  pictures
};

enum class Reach {
  cache,    // every command that learns of a withdrawal, also from a mirror, clears it
  cleared,  // the user's own withdrawal clears it
  named     // it is the user's to keep, or cannot lose single images, so a withdrawal only names it
};

struct KindOfPlace {
  PlaceKind kind;
  Reach reach;
  const char* key;    // in JSON, and the name of its folder in the record
  const char* words;  // for people, in the plural
};

// In the order of PlaceKind, in which a withdrawal goes through them.
inline constexpr std::array<KindOfPlace, 11> kKindsOfPlaces{{
    {PlaceKind::sources, Reach::cache, "sources", "caches of sources"},
    {PlaceKind::features, Reach::cache, "features", "folders of features"},
    {PlaceKind::parts, Reach::cache, "predictions", "stopped predictions"},
    {PlaceKind::maps, Reach::cleared, "maps", "maps and outlines"},
    {PlaceKind::result, Reach::cleared, "results", "results of predict"},
    {PlaceKind::study, Reach::cleared, "studies", "studies"},
    {PlaceKind::site, Reach::cleared, "sites", "folders of federated sites"},
    {PlaceKind::dataset, Reach::named, "datasets", "other datasets"},
    {PlaceKind::model, Reach::named, "models", "models with their reports"},
    {PlaceKind::exports, Reach::named, "exports", "samples and exports"},
    {PlaceKind::pictures, Reach::named, "pictures", "previews, reports and pages of points"},
}};

constexpr const KindOfPlace& about(PlaceKind kind) {
  return kKindsOfPlaces.at(static_cast<std::size_t>(kind));
}

struct ImagePlace {
  PlaceKind kind;
  std::filesystem::path path;
  std::filesystem::path mount_point{};  // when it was recorded; empty if that is unknown
  std::string version{};  // the id of the dataset that its images come from, if that is known

  // Whether it is missing together with its disk or share, so that it may come back.
  bool is_away() const;
};

// Call it before the images go there. False if the user has no home, for pipes and devices, and
// after a failure, which it tells.
bool record_place(PlaceKind kind, const std::filesystem::path& path,
                  const std::string& version = "");

// Errc::io.
std::vector<ImagePlace> recorded_places(PlaceKind kind);
void forget_place(PlaceKind kind, const std::filesystem::path& path);

// The file of its record; empty if the user has no home. A list of what the place holds may have
// this name with kListOfPlace added, and goes with it.
std::filesystem::path record_of_place(PlaceKind kind, const std::filesystem::path& path);
inline constexpr const char* kListOfPlace = ".jsonl";

}  // namespace frag
