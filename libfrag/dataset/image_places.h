// SPDX-License-Identifier: Apache-2.0
//
// The user's record of the files and folders ("places") to which commands write images or data
// derived from them. Every writer calls record_place(), and a withdrawal goes through the record.
// tests/programs/marked_image_test.py fails if a command writes an image elsewhere. Thread-safe.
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

// What a withdrawal does with a kind of place. To clear is to delete the withdrawn images there.
enum class Reach {
  cache,    // every command that learns of a withdrawal, also from a mirror, clears it
  cleared,  // the user's own withdrawal clears it
  named     // only reported: the place is the user's to keep, or cannot lose single images
};

struct KindOfPlace {
  PlaceKind kind;
  Reach reach;
  const char* key;    // in JSON, and the name of its folder in the record
  const char* words;  // the kind's name in messages, in the plural
};

// One entry per PlaceKind, in the enum's order, which is also the order of a withdrawal.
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
  std::filesystem::path mount_point{};  // of `path` when it was recorded; empty if unknown
  std::string version{};  // the id of the dataset that its images come from, if that is known

  // Whether `path` is missing because its disk or share is not mounted, so that it may come back.
  bool is_away() const;
};

// Records `path` so that a withdrawal finds it; call this before writing images there. Returns
// false if the user has no home folder, for pipes and devices, and after a failure, which it logs.
bool record_place(PlaceKind kind, const std::filesystem::path& path,
                  const std::string& version = "");

// The recorded places of one kind, with the earlier outputs of each, sorted by path. Errc::io.
std::vector<ImagePlace> recorded_places(PlaceKind kind);
void forget_place(PlaceKind kind, const std::filesystem::path& path);

// The file that records the place `path`; empty if the user has no home folder. A list of the
// place's contents may have this name plus kListOfPlace; forget_place() deletes both files.
std::filesystem::path record_of_place(PlaceKind kind, const std::filesystem::path& path);
inline constexpr const char* kListOfPlace = ".jsonl";

}  // namespace frag
