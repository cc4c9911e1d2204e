# SPDX-License-Identifier: Apache-2.0
#
# Tests of the built programs, with real files and servers, curl and Python.
frag_script_test("frag cuts, splits and samples a dataset" TIER check SANITIZED
  SCRIPT frag/frag_test.sh)
frag_script_test("frag reports errors and leaves no incomplete files" SANITIZED
  SCRIPT frag/faults_test.sh)
frag_script_test("frag doctor says what is in the way" SCRIPT frag/doctor_test.py)
frag_script_test("frag cut extends and replaces datasets" SANITIZED SCRIPT frag/cut_options_test.sh)
frag_script_test("frag update follows the folder and the labels" SANITIZED
  SCRIPT frag/update_test.py)
frag_script_test("frag cut keeps each specimen in one split, or asks" SCRIPT frag/specimens_test.py)
frag_script_test("the survey reads published layouts" SANITIZED SCRIPT frag/layouts_test.py)
frag_script_test("the table of images can be corrected and given back" SANITIZED
  SCRIPT frag/table_test.py)
frag_script_test("labels in several files are joined, and displays change no data" SANITIZED
  SCRIPT frag/readings_test.py)
frag_script_test("specimens stay whole and withdrawn images stay out, on every path" SANITIZED
  SCRIPT frag/promises_test.py)
frag_script_test("frag withdraw leaves nothing of the images" SANITIZED
  SCRIPT frag/withdraw_test.py)
frag_script_test("series of updates with kills move no image, and copies follow"
  SCRIPT frag/series_test.py)
frag_script_test("frag cut reads files of other programs" SANITIZED
  SCRIPT frag/cut_formats_test.py ARGS files)
frag_script_test("frag cut reads every kind of TIFF as tifffile does"
  SCRIPT frag/tiff_kinds_test.py)
frag_script_test("every kind of file is stripped, and keeps its pixels and about its size" SANITIZED
  SCRIPT frag/strip_test.py)
frag_script_test("frag cut reads whole slides in DICOM" TIER release SCRIPT frag/dicom_test.py)
frag_script_test("frag cut names what vendor formats need" SANITIZED
  SCRIPT frag/vendor_test.py ARGS missing)
frag_script_test("frag cut converts vendor formats" TIER release
  SCRIPT frag/vendor_test.py ARGS installed)
frag_script_test("frag cut keeps a published split" SCRIPT frag/cut_formats_test.py ARGS sets)
frag_script_test("frag cut resumes after an interruption" SCRIPT frag/cut_resume_test.sh)
frag_script_test("frag check finds leaks" SANITIZED SCRIPT frag/check_test.sh)
frag_script_test("frag says which checks it could not make" SCRIPT frag/third_outcome_test.py)
frag_script_test("frag report writes one page that loads nothing" SANITIZED
  SCRIPT frag/report_test.py)
frag_script_test("frag fetch and mirror resume and verify" SANITIZED SCRIPT frag/fetch_test.sh)
frag_script_test("frag fetch and mirror use HTTP and FTP servers" SANITIZED
  SCRIPT frag/static_mirrors_test.sh)
frag_script_test("datasets in S3 and HDFS are mirrors" TIER release
  SCRIPT ../storage/storage_test.py)
frag_script_test("frag sample writes tars that Python reads" SANITIZED SCRIPT frag/readers_test.py)
frag_script_test("frag sample follows its documentation" SCRIPT frag/sampling_test.py)
frag_script_test("frag pack writes files that other programs read" SCRIPT frag/pack_test.py)
frag_script_test("frag pack resumes after an interruption" SCRIPT frag/pack_test.sh)
frag_script_test("recipes in manifests/ fit folders of their form" SANITIZED
  SCRIPT frag/manifests_test.py ARGS made)
frag_script_test("recipes in manifests/ fit the real images" TIER release
  SCRIPT frag/manifests_test.py ARGS real)

# ./release runs the tests that begin with "fragd" under ThreadSanitizer.
frag_script_test("fragd gives equal answers on every mirror" TIER check SANITIZED
  SCRIPT fragd/fragd_test.sh)
frag_script_test("fragd reloads, drains and stops" SANITIZED SCRIPT fragd/fragd_service_test.sh)
frag_script_test("fragd and frag mirror follow the versions of a dataset" SANITIZED
  SCRIPT fragd/versions_test.py)
frag_script_test("fragd serves many clients within its limits" SANITIZED
  SCRIPT fragd/fragd_load_test.py)
frag_script_test("fragd refuses hostile requests" SANITIZED SCRIPT fragd/fragd_hostile_test.py)
frag_script_test("fragd works behind nginx" SANITIZED SCRIPT fragd/fragd_nginx_test.sh)
frag_script_test("the page of fragd works in Chromium" SCRIPT fragd/page_test.py)
frag_script_test("a page of another origin reads and changes nothing" SCRIPT other_origin_test.py)
frag_script_test("the page of fragagg works in Chromium" SCRIPT fragagg/aggregator_page_test.py)
frag_script_test("the nginx of fragagg centre is unprivileged and ends with it"
  SCRIPT fragagg/centre_test.py)

frag_script_test("every command has help with an example" TIER check SCRIPT help_test.sh)
frag_script_test("installed programs run" SCRIPT install_test.sh)
frag_script_test("programs run with the system's older libstdc++"
  SCRIPT ../structure/runtime_test.sh ARGS ${CMAKE_COMMAND} ${CMAKE_CXX_COMPILER})
frag_script_test("folders include only the folders that they use" TIER check
  SCRIPT ../structure/structure_test.py)
frag_script_test("every file of tests is run" TIER check SCRIPT ../structure/listed_test.py)
frag_script_test("the tests use names that both versions of Catch2 have" TIER check
  SCRIPT ../structure/catch_names_test.py)
frag_script_test("pages and comments have 100 columns and whole links" TIER check
  SCRIPT ../structure/prose_test.py)
frag_script_test("the manual lists every kind of warning and finding" TIER check
  SCRIPT ../structure/kinds_test.py)
frag_script_test("libraries name settings by their keys" TIER check
  SCRIPT ../structure/spelling_test.py)
frag_script_test("the page of questions quotes real messages" TIER check
  SCRIPT ../structure/questions_test.py)
frag_script_test("Debian packages name the same version and libraries as the build" TIER check
  SCRIPT ../packages/control_test.py)
frag_script_test("C++ files have the layout of .clang-format" SCRIPT format_test.sh)
frag_script_test("each tier runs its tests and lists skips" SCRIPT ../structure/check_test.py)
frag_script_test("./release orders and resumes its stages" SCRIPT ../packages/release_test.py)
frag_script_test("the workflow passes actionlint" TIER release SCRIPT ../structure/workflow_test.sh)

# frag_document_test(NAME DOCUMENTS... [OPTIONS of frag_script_test()]): the commands in the
# documents work.
function(frag_document_test name)
  frag_script_test("the commands in ${name} work" SCRIPT documents_test.py ARGS ${ARGN})
endfunction()
frag_document_test("the pages on datasets"
  docs/operators/datasets.md docs/operators/mirrors.md docs/operators/changes.md
  docs/operators/withdrawal.md docs/operators/clusters.md docs/reference/recipes.md
  docs/reference/labels.md docs/reference/dataset-format.md)

if(FRAG_TRAINER)
  frag_script_test("the reference has every option, job key and variable" PRELOADED
    SCRIPT ${CMAKE_SOURCE_DIR}/scripts/write_reference.py
    ARGS --check --programs ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  foreach(kind images pixels)
    frag_script_test("auto, predict and export work for ${kind}" TIER check
      SCRIPT main_jobs_test.py ARGS ${kind})
  endforeach()
  frag_script_test("frag runs the commands of fragtrain" PRELOADED SCRIPT frag/one_name_test.sh)
  frag_document_test(README.md README.md TIER check)
  foreach(page folder classify areas judge predict elsewhere publish)
    frag_document_test(${page}.md docs/scientists/${page}.md PRELOADED)
  endforeach()
  foreach(page training sweeps)
    frag_document_test(${page}.md docs/trainers/${page}.md PRELOADED)
  endforeach()
  foreach(page walk-through grid federated)
    frag_document_test(${page}.md docs/operators/${page}.md PRELOADED)
  endforeach()
  frag_document_test("the reference of models"
    docs/reference/models.md docs/reference/evaluation.md docs/explanation/results.md PRELOADED)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("a study agrees with SciPy and scikit-image" PRELOADED
      SCRIPT fragtrain/study_test.py)
    frag_script_test("a study is right for factors, drop-outs, doses and overviews" PRELOADED
      SCRIPT fragtrain/experiments_test.py)
    frag_script_test("every command finds the specimens of a design" PRELOADED
      SCRIPT fragtrain/designs_test.py)
    frag_document_test(python.md docs/scientists/python.md PRELOADED)
    frag_document_test(encoders.md docs/trainers/encoders.md PRELOADED)
    frag_document_test(jobs.md docs/operators/jobs.md PRELOADED)
  endif()

  frag_script_test("Ctrl-C ends every command and leaves no broken file" SCRIPT interrupt_test.py)
  frag_script_test("fragtrain fit resumes to the same weights" PRELOADED
    SCRIPT fragtrain/resume_test.py)
  frag_script_test("fragtrain fit writes the same history in two formats" PRELOADED
    SCRIPT fragtrain/history_test.py)
  frag_script_test("fragtrain fit reads its settings from a file" PRELOADED
    SCRIPT fragtrain/settings_test.py)
  frag_script_test("fragtrain fit trains on WebDataset tars" PRELOADED
    SCRIPT fragtrain/shards_test.py)
  frag_script_test("fragtrain fit trains a TorchScript module" PRELOADED
    SCRIPT fragtrain/torchscript_test.py)
  frag_script_test("fragtrain eval computes the same numbers as numpy" PRELOADED
    SCRIPT fragtrain/eval_test.py)
  frag_script_test("fragtrain export writes networks that Python loads" PRELOADED
    SCRIPT fragtrain/export_test.py)
  frag_script_test("checkpoints are read as people save them" PRELOADED
    SCRIPT fragtrain/checkpoints_test.py)
  frag_script_test("vision transformers equal timm's and learn" PRELOADED
    SCRIPT fragtrain/transformer_test.py)
  frag_script_test("a withdrawal reaches features, names models, and holds in auto"
    SANITIZED PRELOADED SCRIPT fragtrain/withdrawal_test.py)
  frag_script_test("a job that states only its data is planned" PRELOADED
    SCRIPT fragtrain/plain_job_test.py)
  frag_script_test("models come from the hub by name" PRELOADED SCRIPT fragtrain/hub_test.py)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("fragtrain embed computes each feature once" PRELOADED
      SCRIPT fragtrain/embed_test.py)
    frag_script_test("fragtrain auto makes a classifier that other commands take" PRELOADED
      SCRIPT fragtrain/auto_test.py)
    frag_script_test("every kind of model goes through every command" PRELOADED
      SCRIPT fragtrain/every_model_test.py)
    frag_script_test("eval and predict prepare images alike" PRELOADED
      SCRIPT fragtrain/preparation_test.py)
    frag_script_test("fragtrain auto learns real images with DINOv2-S" TIER release PRELOADED
      SCRIPT fragtrain/auto_hub_test.py)
    frag_script_test("five channels are cut, served and learned" PRELOADED
      SCRIPT fragtrain/fluorescence_test.py)
  endif()
  frag_script_test("weights from timm give timm's logits" TIER release PRELOADED
    SCRIPT fragtrain/timm_test.py)
  frag_script_test("fragtrain predict classifies files, folders and datasets" PRELOADED
    SCRIPT fragtrain/predict_test.py)
  frag_script_test("fragtrain report writes one page with the numbers of eval" PRELOADED
    SCRIPT fragtrain/run_report_test.py)
  frag_script_test("eval and report find the same leaks, for every kind of model" PRELOADED
    SCRIPT fragtrain/leaks_test.py)
  frag_script_test("a test is never learned, and a learned image is never tested" PRELOADED
    SCRIPT fragtrain/never_learned_test.py)
  frag_script_test("fragtrain sweep trains every run once, even after kills" PRELOADED
    SCRIPT fragtrain/sweep_test.py)
  frag_script_test("fragtrain simulate follows the speeds of its workers" PRELOADED
    SCRIPT fragtrain/simulate_test.py)
  frag_script_test("fragtrain status --watch works with and without a terminal"
    SCRIPT fragtrain/watch_test.py)
  frag_script_test("fragtrain task needs no connection to the aggregator" PRELOADED
    SCRIPT fragtrain/task_test.py)
  frag_script_test("the model fast trains in runs, on ranks and in jobs" PRELOADED
    SCRIPT fragtrain/fast_test.py ARGS $<IF:$<BOOL:${FRAG_GLOO}>,ON,OFF>)
  frag_script_test("several processes train one network" PRELOADED
    SCRIPT fragtrain/distributed_test.py)
  if(FRAG_GLOO)
    frag_script_test("ranks meet under torchrun" SCRIPT fragtrain/launch_test.py ARGS torchrun)
    frag_script_test("ranks meet across machines" SCRIPT fragtrain/launch_test.py ARGS machines)
  endif()
  frag_script_test("sites make one model in one exchange" PRELOADED
    SCRIPT fragtrain/sites_test.py ARGS exchange)
  frag_script_test("sites train in rounds despite interruptions" PRELOADED
    SCRIPT fragtrain/sites_test.py ARGS rounds)
  frag_script_test("sites reach a centre through a proxy" PRELOADED
    SCRIPT fragtrain/sites_proxy_test.py)
  frag_script_test("sites on other machines send nothing of their images"
    SCRIPT fragtrain/sites_apart_test.py)
  frag_script_test("a task that was killed gives the same result" PRELOADED
    SCRIPT fragtrain/task_kill_test.py)
  frag_script_test("fragboinc loses no lease when it is killed" SCRIPT fragtrain/bridge_test.py)
  frag_script_test("fragboinc packs fragtrain with its libraries"
    SCRIPT fragtrain/boinc_pack_test.py)
  frag_script_test("the manual's recipe for R finds the effect of one dose" TIER release
    SCRIPT fragtrain/r_recipe_test.py)
  frag_script_test("BOINC's clients train a job" TIER release SCRIPT fragtrain/boinc_test.py)
  frag_script_test("a job finishes although a worker, a mirror and the aggregator die"
    SCRIPT fragtrain/rounds_test.sh)
  frag_script_test("a job can train a TorchScript module" PRELOADED
    SCRIPT fragtrain/module_job_test.py)
  frag_script_test("frag workbench leads from images to a network by clicks" TIER check
    SCRIPT frag/workbench_test.py ARGS learning)
  frag_script_test("frag workbench continues and stops a training, and doubts noise"
    SCRIPT frag/workbench_test.py ARGS noise)
  if(FRAG_PYTHON_PACKAGE)
    add_executable(cut_in_cpp frag/cut_in_cpp.cc)
    target_link_libraries(cut_in_cpp PRIVATE frag_options libfrag_api)
    add_dependencies(tests cut_in_cpp)
    frag_script_test("every interface makes the same dataset of a folder" PRELOADED
      SCRIPT frag/one_way_test.py)
  endif()
  frag_script_test("frag workbench reacts to the data of messages" PRELOADED
    SCRIPT frag/workbench_test.py ARGS notices)
  frag_script_test("frag workbench finds labels in names, tables, masks and outlines" PRELOADED
    SCRIPT frag/workbench_test.py ARGS labels)
  frag_script_test("frag workbench sorts images without labels, and opens models" PRELOADED
    SCRIPT frag/workbench_labelling_test.py ARGS sorting)
  frag_script_test("frag workbench leads from strokes to shares with intervals" PRELOADED
    SCRIPT frag/workbench_labelling_test.py ARGS painting)
  frag_script_test("frag workbench shows and paints files with many channels"
    SCRIPT frag/workbench_objects_test.py ARGS channels)
  frag_script_test("frag workbench learns objects from masks" PRELOADED
    SCRIPT frag/workbench_objects_test.py ARGS masks)
  frag_script_test("frag laboratory leads from a plate to the positive share by dose"
    SCRIPT frag/workbench_objects_test.py ARGS plate)
  frag_script_test("frag workbench loses no label, and tells of changed ones" PRELOADED
    SCRIPT frag/workbench_keeping_test.py)
  frag_script_test("labels, reviews and names hold in all views and exports" PRELOADED
    SCRIPT frag/workbench_word_test.py ARGS classes)
  frag_script_test("tests, regions, thresholds and strokes hold in all views and exports" PRELOADED
    SCRIPT frag/workbench_word_test.py ARGS maps)
  frag_script_test("frag workbench follows drawn series of labels, reviews and deletions" PRELOADED
    SCRIPT frag/workbench_series_test.py)
  frag_script_test("frag workbench keeps to its limits, and reads slides in parts"
    SCRIPT frag/workbench_requests_test.py)
  frag_script_test("sort keeps typed classes, and paint shows a part of a slide" PRELOADED
    SCRIPT fragtrain/labelling_test.py)
  frag_script_test("no command loses or exposes a file" PRELOADED SCRIPT outputs_test.py ARGS files)
  frag_script_test("no command loses, mixes or exposes a folder" PRELOADED
    SCRIPT outputs_test.py ARGS folders)
  frag_script_test("a dataset is as private as its images, and keeps its permissions"
    SCRIPT frag/permissions_test.py)
  frag_script_test("commands know their own folders, also after an early kill"
    SCRIPT frag/own_folders_test.py)
  frag_script_test("commands end with the documented status if their folder is locked" PRELOADED
    SCRIPT locks_test.py)
  frag_script_test("frag laboratory keeps projects apart" SCRIPT frag/laboratory_test.py ARGS walls)
  frag_script_test("frag laboratory keeps uploads and tasks, and withdraws patients"
    SCRIPT frag/laboratory_test.py ARGS keeping)
  frag_script_test("frag laboratory is fair to its people, and obeys its operator"
    SCRIPT frag/laboratory_operator_test.py ARGS people)
  frag_script_test("frag laboratory outlasts shares, certificates and restores"
    SCRIPT frag/laboratory_operator_test.py ARGS service)
  frag_script_test("frag laboratory goes on while a share hangs"
    SCRIPT frag/laboratory_operator_test.py ARGS hanging)
  frag_script_test("frag laboratory keeps its promises through drawn series of events"
    SCRIPT frag/laboratory_series_test.py)
  frag_script_test("frag laboratory withdraws whole patients, and a restore gives no access back"
    SCRIPT frag/laboratory_withdrawal_test.py ARGS server)
  frag_script_test("the pages of frag laboratory follow withdrawals, members and links"
    SCRIPT frag/laboratory_withdrawal_test.py ARGS pages)
  frag_script_test("frag laboratory leads from a link to a table and a report"
    SCRIPT frag/laboratory_page_test.py ARGS images)
  frag_script_test("frag laboratory leads from a slide to area fractions"
    SCRIPT frag/laboratory_page_test.py ARGS slide)
  frag_script_test("frag laboratory leads from two deliveries to the study of the command"
    SCRIPT frag/laboratory_study_test.py)
  frag_script_test("frag laboratory loses nothing of two people when it is killed"
    SCRIPT frag/laboratory_page_test.py ARGS kills)
  frag_script_test("fragtrain up runs a job on one machine" TIER check SCRIPT fragtrain/up_test.py)
  frag_script_test("servers that commands start for themselves refuse other users"
    SCRIPT own_servers_test.py)
  frag_script_test("a worker copes with lost leases and failed tasks" PRELOADED
    SCRIPT fragtrain/worker_test.py)
  frag_script_test("a department's grid stays up through kills, new tokens and a backup" PRELOADED
    SCRIPT fragtrain/department_test.py)
  frag_script_test("desktops that rest, fail or compute wrong numbers are named" PRELOADED
    SCRIPT fragtrain/bad_desktops_test.py)
  frag_script_test("fragtrain auto tunes its encoder when that pays" PRELOADED
    SCRIPT fragtrain/auto_training_test.py)
  frag_script_test("fragtrain learns, maps and counts pixels" PRELOADED
    SCRIPT fragtrain/pixels_test.py)
  frag_script_test("fragtrain trains a network of pixels" PRELOADED
    SCRIPT fragtrain/map_network_test.py)
  frag_script_test("numbered masks are measured, and a study compares their objects" PRELOADED
    SCRIPT fragtrain/measure_test.py)
  frag_script_test("levels are the stored values, in every form of a file" PRELOADED
    SCRIPT fragtrain/levels_test.py)
  frag_script_test("the objects of other programs are taken as they mean them" PRELOADED
    SCRIPT fragtrain/foreign_objects_test.py)
  frag_script_test("a study reads plate maps as people save them" PRELOADED
    SCRIPT fragtrain/plate_maps_test.py)
  frag_script_test("a study knows what it pools" PRELOADED SCRIPT fragtrain/pooling_test.py)
  frag_script_test("a grid computes for embed, predict, sweep and auto" PRELOADED
    SCRIPT fragtrain/grid_work_test.py)
  frag_script_test("no name in a path or in metadata reaches the workers of a grid"
    PRELOADED SCRIPT fragtrain/marked_name_test.py)
  frag_script_test("a prediction is the same after kills, in parts and on a grid" PRELOADED
    SCRIPT fragtrain/predict_parts_test.py)
  frag_script_test("a resumed prediction follows each changed option" PRELOADED
    SCRIPT fragtrain/resumed_keys_test.py)
  frag_script_test("a resumed auto follows each changed option" PRELOADED TIER release
    SCRIPT fragtrain/resumed_auto_test.py)
  frag_script_test("a marked image is withdrawn from every place, or the place is named" PRELOADED
    SCRIPT marked_image_test.py)
  frag_script_test("every reader of mirrors heeds a withdrawal at a troubled origin" PRELOADED
    SCRIPT lagging_mirror_test.py)
  frag_script_test("an owner computes beside the workers, and waits for none of them" PRELOADED
    SCRIPT fragtrain/shared_work_test.py)
  frag_script_test("fragtrain learns from slides, and maps regions, glass and tiles" PRELOADED
    SCRIPT fragtrain/predict_slides_test.py)
  frag_script_test("a faulty worker does not spoil a job" PRELOADED
    SCRIPT fragtrain/faulty_worker_test.py)
  frag_script_test("fragagg works behind nginx" SCRIPT fragagg/fragagg_nginx_test.sh)
  frag_script_test("an evaluator measures versions of a running job" PRELOADED
    SCRIPT fragtrain/evaluator_test.py)
  frag_script_test("results.py writes the page of results" PRELOADED
    SCRIPT fragtrain/results_test.py)
  # ctest starts the longest tests first, so that no core is idle at the end.
  set_tests_properties("script: fragtrain auto tunes its encoder when that pays"
    "script: a grid computes for embed, predict, sweep and auto"
    "script: fragtrain learns, maps and counts pixels"
    "script: fragtrain trains a network of pixels"
    "script: frag laboratory leads from a slide to area fractions"
    "script: frag workbench leads from strokes to shares with intervals"
    "script: frag workbench sorts images without labels, and opens models"
    "script: several processes train one network"
    "script: sites train in rounds despite interruptions"
    "script: BOINC's clients train a job" PROPERTIES COST 200)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("fragtrain learns, separates and counts objects" PRELOADED
      SCRIPT fragtrain/objects_test.py)
    frag_script_test("one scene gives one table through every interface" PRELOADED
      SCRIPT fragtrain/scene_test.py)
    set_tests_properties("script: fragtrain auto makes a classifier that other commands take"
      "script: every kind of model goes through every command" PROPERTIES COST 200)
  endif()
endif()
