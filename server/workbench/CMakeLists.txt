# SPDX-License-Identifier: Apache-2.0
frag_program(frag-workbench server/workbench HELPER USES libfrag/http libfrag/report)
set(FRAG_LEAFLET /usr/share/javascript/leaflet
    CACHE STRING "Folder of Leaflet at run time; a relative one starts at the helpers' folder")
target_compile_definitions(frag-workbench PRIVATE FRAG_LEAFLET="${FRAG_LEAFLET}")

frag_embed(frag-workbench workbench_page_files
  web/index.html web/style.css web/access.js web/assistant.js web/cards.js web/class_list.js
  web/classify_view.js web/confusion.js web/counting.js web/cropping.js web/curves.js
  web/dropping.js web/feature_map.js web/images_view.js web/label_choices.js web/label_controls.js
  web/layers.js web/model_actions.js web/model_view.js web/overview.js web/own_labels.js
  web/page.js web/paint_view.js web/painting.js web/project.js web/result_table.js
  web/selection.js web/sort_view.js web/task.js web/verdict.js web/viewer.js web/views.js
  web/words.js)
