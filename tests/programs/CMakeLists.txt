# SPDX-License-Identifier: Apache-2.0
#
# Tests of the built programs, with real files and servers, curl and Python.
frag_script_test("frag cuts, splits and samples a dataset" SCRIPT frag/frag_test.sh)
frag_script_test("frag reports errors and leaves no incomplete files" SCRIPT frag/faults_test.sh)
frag_script_test("frag doctor says what is in the way" RELEASE_ONLY SCRIPT frag/doctor_test.py)
frag_script_test("frag cut extends and replaces datasets" SCRIPT frag/cut_options_test.sh)
frag_script_test("frag update follows the folder and the labels" SCRIPT frag/update_test.py)
frag_script_test("the survey reads published layouts" SCRIPT frag/layouts_test.py)
frag_script_test("specimens stay whole and withdrawn images stay out, on every path"
  SCRIPT frag/promises_test.py)
frag_script_test("frag withdraw leaves nothing of the images" SCRIPT frag/withdraw_test.py)
frag_script_test("series of updates with kills move no image, and copies follow" RELEASE_ONLY
  SCRIPT frag/series_test.py)
frag_script_test("frag cut reads files of other programs"
  SCRIPT frag/cut_formats_test.py ARGS files)
frag_script_test("frag cut reads every kind of TIFF as tifffile does" RELEASE_ONLY
  SCRIPT frag/tiff_kinds_test.py)
frag_script_test("frag cut reads whole slides in DICOM" FULL SCRIPT frag/dicom_test.py)
frag_script_test("frag cut names what vendor formats need" SCRIPT frag/vendor_test.py ARGS missing)
frag_script_test("frag cut converts vendor formats" FULL SCRIPT frag/vendor_test.py ARGS installed)
frag_script_test("frag cut keeps a published split" FULL SCRIPT frag/cut_formats_test.py ARGS sets)
frag_script_test("frag cut resumes after an interruption" FULL SCRIPT frag/cut_resume_test.sh)
frag_script_test("frag check finds leaks" SCRIPT frag/check_test.sh)
frag_script_test("frag report writes one page that loads nothing" SCRIPT frag/report_test.py)
frag_script_test("frag fetch and mirror resume and verify" SCRIPT frag/fetch_test.sh)
frag_script_test("frag fetch and mirror use HTTP and FTP servers"
  SCRIPT frag/static_mirrors_test.sh)
frag_script_test("datasets in S3 and HDFS are mirrors" FULL SCRIPT ../storage/storage_test.py)
frag_script_test("frag sample writes tars that Python reads" SCRIPT frag/readers_test.py)
frag_script_test("frag sample follows its documentation" RELEASE_ONLY SCRIPT frag/sampling_test.py)
frag_script_test("frag pack writes files that other programs read" RELEASE_ONLY
  SCRIPT frag/pack_test.py)
frag_script_test("frag pack resumes after an interruption" FULL SCRIPT frag/pack_test.sh)
frag_script_test("recipes in manifests/ fit folders of their form"
  SCRIPT frag/manifests_test.py ARGS made)
frag_script_test("recipes in manifests/ fit the real images" RELEASE_ONLY
  SCRIPT frag/manifests_test.py ARGS real)

# ./check --full runs the tests that begin with "fragd" under ThreadSanitizer.
frag_script_test("fragd gives equal answers on every mirror" SCRIPT fragd/fragd_test.sh)
frag_script_test("fragd reloads, drains and stops" SCRIPT fragd/fragd_service_test.sh)
frag_script_test("fragd and frag mirror follow the versions of a dataset"
  SCRIPT fragd/versions_test.py)
frag_script_test("fragd serves many clients within its limits" SCRIPT fragd/fragd_load_test.py)
frag_script_test("fragd refuses hostile requests" SCRIPT fragd/fragd_hostile_test.py)
frag_script_test("fragd works behind nginx" SCRIPT fragd/fragd_nginx_test.sh)
frag_script_test("the page of fragd works in Chromium" RELEASE_ONLY SCRIPT fragd/page_test.py)
frag_script_test("a page of another origin reads and changes nothing" RELEASE_ONLY
  SCRIPT other_origin_test.py)
frag_script_test("the page of fragagg works in Chromium" RELEASE_ONLY
  SCRIPT fragagg/aggregator_page_test.py)
frag_script_test("the nginx of fragagg centre is unprivileged and ends with it" RELEASE_ONLY
  SCRIPT fragagg/centre_test.py)

frag_script_test("every command has help with an example" RELEASE_ONLY SCRIPT help_test.sh)
frag_script_test("installed programs run" RELEASE_ONLY SCRIPT install_test.sh)
frag_script_test("folders include only the folders that they use" RELEASE_ONLY
  SCRIPT ../structure/structure_test.py READS_SOURCES)
frag_script_test("every file of tests is run" RELEASE_ONLY
  SCRIPT ../structure/listed_test.py READS_SOURCES)
frag_script_test("the tests use names that both versions of Catch2 have" RELEASE_ONLY
  SCRIPT ../structure/catch_names_test.py READS_SOURCES)
frag_script_test("pages and comments have 100 columns and whole links" RELEASE_ONLY
  SCRIPT ../structure/prose_test.py READS_SOURCES)
frag_script_test("Debian packages name the same version and libraries as the build" RELEASE_ONLY
  SCRIPT ../packages/control_test.py READS_SOURCES)
frag_script_test("C++ files have the layout of .clang-format" RELEASE_ONLY
  SCRIPT format_test.sh READS_SOURCES)
frag_script_test("./check chooses tests and lists skips" RELEASE_ONLY
  SCRIPT ../structure/check_test.py)
frag_script_test("the workflow passes actionlint" FULL SCRIPT ../structure/workflow_test.sh)

# frag_document_test(NAME RELEASE_ONLY|FULL DOCUMENTS...): the commands in the documents work. These
# tests take longest, so ctest starts them first.
function(frag_document_test name when)
  frag_script_test("the commands in ${name} work" ${when}
    SCRIPT documents_test.py ARGS ${ARGN})
  set_tests_properties("script: the commands in ${name} work" PROPERTIES COST 100)
endfunction()
frag_document_test("the pages on datasets" RELEASE_ONLY
  docs/operators/datasets.md docs/operators/mirrors.md docs/operators/backup.md
  docs/operators/clusters.md docs/reference/recipes.md docs/reference/labels.md
  docs/reference/dataset-format.md)

if(FRAG_TRAINER)
  frag_script_test("the reference has every option, job key and variable" RELEASE_ONLY
    SCRIPT ${CMAKE_SOURCE_DIR}/scripts/write_reference.py READS_SOURCES
    ARGS --check --programs ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  frag_script_test("frag runs the commands of fragtrain" RELEASE_ONLY SCRIPT frag/one_name_test.sh)
  frag_document_test(README.md RELEASE_ONLY README.md)
  foreach(page classify areas judge predict elsewhere publish training sweeps)
    frag_document_test(${page}.md FULL docs/scientists/${page}.md)
  endforeach()
  foreach(page walk-through grid federated)
    frag_document_test(${page}.md FULL docs/operators/${page}.md)
  endforeach()
  frag_document_test("the reference of models" FULL
    docs/reference/models.md docs/reference/evaluation.md docs/explanation/results.md)
  if(FRAG_PYTHON_PACKAGE)
    frag_document_test(python.md RELEASE_ONLY docs/scientists/python.md)
    frag_document_test(encoders.md FULL docs/scientists/encoders.md)
    frag_document_test(jobs.md FULL docs/operators/jobs.md)
  endif()

  frag_script_test("Ctrl-C ends every command and leaves no broken file" FULL
    SCRIPT interrupt_test.py)
  frag_script_test("fragtrain fit resumes to the same weights" FULL SCRIPT fragtrain/resume_test.py)
  frag_script_test("fragtrain fit writes the same history in two formats" RELEASE_ONLY
    SCRIPT fragtrain/history_test.py)
  frag_script_test("fragtrain fit reads its settings from a file" RELEASE_ONLY
    SCRIPT fragtrain/settings_test.py)
  frag_script_test("fragtrain fit trains on WebDataset tars" RELEASE_ONLY
    SCRIPT fragtrain/shards_test.py)
  frag_script_test("fragtrain fit trains a TorchScript module" RELEASE_ONLY
    SCRIPT fragtrain/torchscript_test.py)
  frag_script_test("fragtrain eval computes the same numbers as numpy" RELEASE_ONLY
    SCRIPT fragtrain/eval_test.py)
  frag_script_test("fragtrain export writes networks that Python loads" FULL
    SCRIPT fragtrain/export_test.py)
  frag_script_test("checkpoints are read as people save them" FULL
    SCRIPT fragtrain/checkpoints_test.py)
  frag_script_test("vision transformers equal timm's and learn" FULL
    SCRIPT fragtrain/transformer_test.py)
  frag_script_test("a withdrawal reaches features, names models, and holds in auto"
    SCRIPT fragtrain/withdrawal_test.py)
  frag_script_test("models come from the hub by name" FULL SCRIPT fragtrain/hub_test.py)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("fragtrain embed computes each feature once" FULL
      SCRIPT fragtrain/embed_test.py)
    frag_script_test("fragtrain auto makes a classifier that other commands take" FULL
      SCRIPT fragtrain/auto_test.py)
    frag_script_test("every kind of model goes through every command" FULL
      SCRIPT fragtrain/every_model_test.py)
    frag_script_test("eval and predict prepare images alike" FULL
      SCRIPT fragtrain/preparation_test.py)
    frag_script_test("fragtrain auto learns real images with DINOv2-S" FULL
      SCRIPT fragtrain/auto_hub_test.py)
    frag_script_test("five channels are cut, served and learned" FULL
      SCRIPT fragtrain/fluorescence_test.py)
  endif()
  frag_script_test("weights from timm give timm's logits" FULL SCRIPT fragtrain/timm_test.py)
  frag_script_test("fragtrain predict classifies files, folders and datasets" RELEASE_ONLY
    SCRIPT fragtrain/predict_test.py)
  frag_script_test("fragtrain report writes one page with the numbers of eval" RELEASE_ONLY
    SCRIPT fragtrain/run_report_test.py)
  frag_script_test("eval and report find the same leaks, for every kind of model" FULL
    SCRIPT fragtrain/leaks_test.py)
  frag_script_test("fragtrain sweep trains every run once, even after kills" FULL
    SCRIPT fragtrain/sweep_test.py)
  frag_script_test("fragtrain simulate follows the speeds of its workers" RELEASE_ONLY
    SCRIPT fragtrain/simulate_test.py)
  frag_script_test("fragtrain status --watch works with and without a terminal" RELEASE_ONLY
    SCRIPT fragtrain/watch_test.py)
  frag_script_test("fragtrain task needs no connection to the aggregator" RELEASE_ONLY
    SCRIPT fragtrain/task_test.py)
  frag_script_test("the model fast trains in runs, on ranks and in jobs" FULL
    SCRIPT fragtrain/fast_test.py ARGS $<IF:$<BOOL:${FRAG_GLOO}>,ON,OFF>)
  frag_script_test("several processes train one network" FULL
    SCRIPT fragtrain/distributed_test.py)
  if(FRAG_GLOO)
    frag_script_test("ranks meet under torchrun" RELEASE_ONLY
      SCRIPT fragtrain/launch_test.py ARGS torchrun)
    frag_script_test("ranks meet across machines" RELEASE_ONLY
      SCRIPT fragtrain/launch_test.py ARGS machines)
  endif()
  frag_script_test("sites make one model in one exchange" FULL
    SCRIPT fragtrain/sites_test.py ARGS exchange)
  frag_script_test("sites train in rounds despite interruptions" FULL
    SCRIPT fragtrain/sites_test.py ARGS rounds)
  frag_script_test("sites reach a centre through a proxy" FULL SCRIPT fragtrain/sites_proxy_test.py)
  frag_script_test("sites on other machines send nothing of their images" RELEASE_ONLY
    SCRIPT fragtrain/sites_apart_test.py)
  frag_script_test("a task that was killed gives the same result" FULL
    SCRIPT fragtrain/task_kill_test.py)
  frag_script_test("fragboinc loses no lease when it is killed" FULL
    SCRIPT fragtrain/bridge_test.py)
  frag_script_test("fragboinc packs fragtrain with its libraries" RELEASE_ONLY
    SCRIPT fragtrain/boinc_pack_test.py)
  frag_script_test("BOINC's clients train a job" FULL SCRIPT fragtrain/boinc_test.py)
  frag_script_test("a job finishes although a worker, a mirror and the aggregator die" RELEASE_ONLY
    SCRIPT fragtrain/rounds_test.sh)
  frag_script_test("a job can train a TorchScript module" RELEASE_ONLY
    SCRIPT fragtrain/module_job_test.py)
  frag_script_test("frag workbench leads from images to a network by clicks" RELEASE_ONLY
    SCRIPT frag/workbench_test.py ARGS learning)
  frag_script_test("frag workbench finds labels in names, tables, masks and outlines" RELEASE_ONLY
    SCRIPT frag/workbench_test.py ARGS labels)
  frag_script_test("frag workbench sorts images without labels, and opens models" RELEASE_ONLY
    SCRIPT frag/workbench_labelling_test.py ARGS sorting)
  frag_script_test("frag workbench leads from strokes to shares with intervals" RELEASE_ONLY
    SCRIPT frag/workbench_labelling_test.py ARGS painting)
  frag_script_test("frag workbench loses no label, and tells of changed ones" RELEASE_ONLY
    SCRIPT frag/workbench_keeping_test.py)
  frag_script_test("frag workbench keeps to its limits, and reads slides in parts" FULL
    SCRIPT frag/workbench_requests_test.py)
  frag_script_test("sort keeps typed classes, and paint shows a part of a slide" RELEASE_ONLY
    SCRIPT fragtrain/labelling_test.py)
  frag_script_test("commands know their own folders, also after an early kill" RELEASE_ONLY
    SCRIPT frag/own_folders_test.py)
  frag_script_test("frag laboratory keeps projects apart" RELEASE_ONLY
    SCRIPT frag/laboratory_test.py ARGS walls)
  frag_script_test("frag laboratory keeps uploads and tasks, and withdraws patients" RELEASE_ONLY
    SCRIPT frag/laboratory_test.py ARGS keeping)
  frag_script_test("frag laboratory leads from a link to a table and a report" RELEASE_ONLY
    SCRIPT frag/laboratory_page_test.py ARGS images)
  frag_script_test("frag laboratory leads from a slide to area fractions" FULL
    SCRIPT frag/laboratory_page_test.py ARGS slide)
  frag_script_test("frag laboratory loses nothing of two people when it is killed" FULL
    SCRIPT frag/laboratory_page_test.py ARGS kills)
  frag_script_test("fragtrain up runs a job on one machine" RELEASE_ONLY
    SCRIPT fragtrain/up_test.py)
  frag_script_test("a worker copes with lost leases and failed tasks" RELEASE_ONLY
    SCRIPT fragtrain/worker_test.py)
  frag_script_test("a department's grid stays up through kills, new tokens and a backup" FULL
    SCRIPT fragtrain/department_test.py)
  frag_script_test("desktops that rest, fail or compute wrong numbers are named" FULL
    SCRIPT fragtrain/bad_desktops_test.py)
  frag_script_test("fragtrain auto tunes its encoder when that pays" FULL
    SCRIPT fragtrain/auto_training_test.py)
  frag_script_test("fragtrain learns, maps and counts pixels" FULL SCRIPT fragtrain/pixels_test.py)
  frag_script_test("a grid computes for embed, predict, sweep and auto" FULL
    SCRIPT fragtrain/grid_work_test.py)
  frag_script_test("a faulty worker does not spoil a job" FULL
    SCRIPT fragtrain/faulty_worker_test.py)
  frag_script_test("fragagg works behind nginx" RELEASE_ONLY
    SCRIPT fragagg/fragagg_nginx_test.sh)
  frag_script_test("a worker resumes broken transfers" RELEASE_ONLY
    SCRIPT fragtrain/broken_transfer_test.py)
  frag_script_test("an evaluator measures versions of a running job" RELEASE_ONLY
    SCRIPT fragtrain/evaluator_test.py)
  frag_script_test("results.py writes the page of results" FULL SCRIPT fragtrain/results_test.py)
  set_tests_properties("script: several processes train one network"
    "script: BOINC's clients train a job"
    "script: Ctrl-C ends every command and leaves no broken file"
    "script: fragtrain export writes networks that Python loads"
    "script: fragtrain sweep trains every run once, even after kills" PROPERTIES COST 90)
endif()
