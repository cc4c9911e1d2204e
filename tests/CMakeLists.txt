# SPDX-License-Identifier: Apache-2.0
#
# tests/PATH_test.cc tests the source PATH. tests/programs/ tests the built programs.
if(FRAG_TESTS)
  include(FragTest)
  frag_library(tests/support USES libfrag/ingest)
  set_source_files_properties(support/source_file.cc PROPERTIES
    COMPILE_DEFINITIONS FRAG_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

  if(FRAG_TRAINER AND NOT FRAG_SANITIZE)
    add_subdirectory(preloaded)
  endif()
  add_subdirectory(libfrag)
  add_subdirectory(public)
  add_subdirectory(server)
  add_subdirectory(trainer)
  if(FRAG_SANITIZE MATCHES "thread")
    add_executable(planted_race race/planted_race.cc)
    target_link_libraries(planted_race PRIVATE frag_options libfrag_http)
    add_test(NAME "http: a race in a handler is reported" COMMAND planted_race)
    set_tests_properties("http: a race in a handler is reported"
      PROPERTIES PASS_REGULAR_EXPRESSION "ThreadSanitizer: data race" TIMEOUT 120 LABELS sanitized)
    add_dependencies(tests planted_race)
  endif()
  if(FRAG_TRAINER)
    add_subdirectory(gpu)
    add_subdirectory(portable)
    add_subdirectory(probe)
    add_subdirectory(worker)
    if(FRAG_PYTHON_PACKAGE)
      add_subdirectory(routes)
      frag_script_test("a model of one's own trains in rounds" PRELOADED
        SCRIPT python/worker_test.py)
      frag_script_test("a model in Python takes arrays, and auto too" PRELOADED
        SCRIPT python/model_test.py)
      frag_script_test("the notebook of the manual runs" PRELOADED SCRIPT python/notebook_test.py)
      frag_script_test("a model of timm trains as in a plain loop, and survives a kill"
        TIER release PRELOADED SCRIPT python/timm_job_test.py)
    endif()
  endif()
  add_subdirectory(compatibility)
  add_subdirectory(programs)
  if(FRAG_PYTHON_PACKAGE)
    frag_script_test("the Python package agrees with the programs" PRELOADED
      SCRIPT python/package_test.py)
    frag_script_test("the Python package passes on what fragtrain answers"
      SCRIPT python/fragtrain_test.py)
    frag_script_test("the Python loaders give every fragment once and resume"
      SCRIPT python/loader_test.py)
    frag_script_test("every way to a fragment gives its mask"
      SCRIPT programs/frag/masks_test.py ARGS ways)
    frag_script_test("masks follow updates, versions and withdrawals"
      SCRIPT programs/frag/masks_test.py ARGS changes)
    frag_script_test("slides are cut at one pixel size" SCRIPT programs/frag/scaled_slides_test.py)
  endif()
endif()

if(FRAG_FUZZERS)
  add_subdirectory(fuzz)
endif()
