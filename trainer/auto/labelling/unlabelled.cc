// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/labelling/unlabelled.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/own_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/export/threads.h"
#include "libfrag/labels/label_history.h"
#include "libfrag/labels/tables/named_rows.h"
#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/prepare/preparing_images.h"

namespace frag::trainer {
namespace {

namespace fs = std::filesystem;

constexpr const char* kUnlabelledTable = "unlabelled.csv";

void check_labelling_folders(const LabellingRequest& request) {
  const auto refuse = [](const fs::path& path, const char* problem) {
    throw Error(Errc::usage, path.string() + problem);
  };
  const fs::path& folder = request.folder;
  if (!fs::is_directory(request.images))
    refuse(request.images, " is not a folder; give one of images");
  if (is_foreign_folder(folder, kUnlabelledTable))
    refuse(folder, " has other files; give -o a new folder");
}

}  // namespace

Unlabelled::Unlabelled(const LabellingRequest& request, Target target) {
  const ThreadLimit threads(0);
  check_labelling_folders(request);
  std::optional<Pretrained> named;
  if (!request.encoder.from.empty()) named = read_encoder(request.encoder);
  const AskedRecipe asked(request.recipe, {});
  const std::vector<std::string> names = unlabelled_images(request.images, asked, notes);
  if (names.empty() || names.size() > kMostUnlabelled) {
    throw Error(Errc::usage, request.images.string() + " has " + count_of(names.size(), "image") +
                                 "; give a folder with 1 to " + format_count(kMostUnlabelled));
  }
  NamedRows table({}, {"path", "class"});
  for (const std::string& name : names) table.rows.push_back({name, "unlabelled"});
  make_folders(request.folder);
  table.write(request.folder / kUnlabelledTable);

  std::vector<KeyText> keys{{"labels", fs::absolute(request.folder / kUnlabelledTable)},
                            {"group", ""},
                            {"split", "train"}};
  if (task_of(target).has_maps && !asked.states("field"))
    keys.emplace_back("field", "all");  // strokes may lie anywhere
  std::vector<Event> told;
  {
    const Transcript held(Transcript::Mode::holds_back);
    cut_for_model({.places = {request.images},
                   .recipe = request.recipe,
                   .keys = std::move(keys),
                   .force = true,
                   .allows_one_class = true,
                   .blends_dyes = !request.from_scratch && (!named || named->mean.size() <= 3),
                   .target = target},
                  request.folder, data);
    told = held.events();
  }
  for (const Event& event : told) {  // the others are about classes and groups
    const bool is_of_survey = event.kind == Event::Kind::choice && event.subject == "survey";
    if (is_of_survey || event.kind == Event::Kind::left_out) tell(event);
  }
  tell_notes(notes);
  for (std::uint32_t source = 0; source < catalog().sources().size(); ++source) {
    data.groups.push_back(source);
    const std::string name(catalog().sources().name(source));
    sources_of_files[std::ranges::binary_search(names, name) ? name : without_page(name)].push_back(
        source);
  }
  if (!request.from_scratch)
    encoder = open_encoder(request.encoder, std::move(named), catalog(), problem);
}

}  // namespace frag::trainer
