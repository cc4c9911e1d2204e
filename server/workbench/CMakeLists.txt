# SPDX-License-Identifier: Apache-2.0
frag_library(workbench O1
  SOURCES assistant.cc class_table.cc commands.cc consents.cc contents.cc corrections.cc
          label_sheet.cc labelling.cc listing.cc model_files.cc models.cc overlays.cc
          point_counts.cc project.cc project_routes.cc query.cc results.cc runs.cc settings.cc
          shown_image.cc steps.cc strokes.cc surveyed.cc tasks.cc tile_view.cc training.cc
          uploads.cc view_routes.cc work_folder.cc workbench.cc
  USES archive cutting pages records surveying http_server weights)
set(FRAG_LEAFLET /usr/share/javascript/leaflet
    CACHE STRING "Folder of Leaflet at run time; a relative one starts at the helpers' folder")
target_compile_definitions(frag_workbench PRIVATE FRAG_LEAFLET="${FRAG_LEAFLET}")

include(Embed)
frag_embed(frag_workbench workbench_page_files
  web/index.html web/style.css web/access.js web/assistant.js web/cards.js web/class_list.js
  web/classify_view.js web/confusion.js web/counting.js web/cropping.js web/curves.js
  web/dropping.js web/feature_map.js web/images_view.js web/label_choices.js web/label_controls.js
  web/layers.js web/model_actions.js web/model_view.js web/overview.js web/own_labels.js
  web/page.js web/paint_view.js web/painting.js web/project.js web/result_table.js
  web/selection.js web/sort_view.js web/task.js web/verdict.js web/viewer.js web/views.js
  web/words.js)

frag_program(frag-workbench HELPER
  SOURCES main.cc
  USES workbench cli)
