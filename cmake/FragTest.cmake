# SPDX-License-Identifier: Apache-2.0
#
# Every test has the label of one tier: `check`, `ci` or `release`. CONTRIBUTING.md explains them.
# Its file is a further label, so that ./check can run the tests of a folder.
#
# frag_test(FOLDER [NAME name] [USES FOLDER...] [LIBRARIES ...] [UNITS PART...]
#           [ONLY PART... | WITHOUT PART...] [CI PART...])
#
# Makes the Catch2 program NAME_test of the sources in tests/FOLDER. NAME is by default the folder's
# own name, or trainer_NAME in trainer/. For ctest, each FILE_test.cc is one test. (With one test
# per case, LibTorch would be loaded for each case.) It belongs to the tier `check` and runs under
# sanitizers too, unless CI names it as slow. Tests are not optimized, which saves a third of the
# compiler's time.
#
# frag_script_test(NAME SCRIPT file [ARGS ...] [TIER check|ci|release] [SANITIZED] [PRELOADED])
#
# Adds a bash or Python script that runs the built programs, by default to the tier `ci`. SANITIZED
# also runs it in the builds with sanitizers. PRELOADED saves the time in which each command of
# fragtrain loads LibTorch: see tests/preloaded/README.md.
find_package(Catch2 REQUIRED)
# A file without test cases fails.
if(Catch2_VERSION VERSION_LESS 3)
  set(FRAG_CATCH_WARNING NoTests)
else()
  set(FRAG_CATCH_WARNING UnmatchedTestSpec)
  include_directories(SYSTEM ${CMAKE_SOURCE_DIR}/tests/support/catch2_3)
endif()
# Real images that come with scikit-image.
execute_process(OUTPUT_VARIABLE skimage ERROR_QUIET COMMAND ${FRAG_PYTHON} -c
  "import importlib.util as u; print(*u.find_spec('skimage').submodule_search_locations, end='')")

# Tests do not touch the user's cache. Idle threads of OpenMP and OpenBLAS sleep, because tests run
# in parallel, and huge pages save the many short processes most of their page faults. oneDNN sees
# no bfloat16, so that the precision `auto` gives the same results on all processors. The
# variable ONEDNN_MAX_CPU_ISA, set while CMake runs, may hold it to less.
set(FRAG_TEST_ISA AVX512_CORE_VNNI)
if(DEFINED ENV{ONEDNN_MAX_CPU_ISA})
  set(FRAG_TEST_ISA $ENV{ONEDNN_MAX_CPU_ISA})
endif()
set(FRAG_TEST_ENVIRONMENT
    XDG_CACHE_HOME=${CMAKE_BINARY_DIR}/test-cache OMP_WAIT_POLICY=passive
    OPENBLAS_THREAD_TIMEOUT=4 GLIBC_TUNABLES=glibc.malloc.hugetlb=1
    ONEDNN_MAX_CPU_ISA=${FRAG_TEST_ISA}
    FRAG_PROGRESS_MS=0  # else what a program prints would depend on the load of the machine
    FRAG_BIN_DIR=${CMAKE_RUNTIME_OUTPUT_DIRECTORY} FRAG_SOURCE_DIR=${CMAKE_SOURCE_DIR}
    FRAG_PYTHON=${FRAG_PYTHON} FRAG_SKIMAGE_DATA=${skimage}/data
    PYTHONPATH=${CMAKE_SOURCE_DIR}/tests/programs:${CMAKE_BINARY_DIR}/python)

# Tests withdraw images that other tests use, so each has its own record of withdrawals.
set(FRAG_TEST_STATE XDG_STATE_HOME=${CMAKE_BINARY_DIR}/test-state)

# All Catch2 programs; and with them, the further programs that scripts need.
add_custom_target(unit_tests)
add_custom_target(tests)
add_dependencies(tests unit_tests)

function(frag_test path)
  cmake_parse_arguments(ARG "" "NAME" "USES;LIBRARIES;UNITS;ONLY;WITHOUT;CI" ${ARGN})
  set(folder ${PROJECT_SOURCE_DIR}/tests/${path})
  string(REGEX REPLACE "^(libfrag|server)/" "" name ${path})
  frag_targets_of(name ${name})
  if(ARG_NAME)
    set(name ${ARG_NAME})
  endif()
  frag_chosen_sources(sources ${folder} "${ARG_ONLY}" "${ARG_WITHOUT}")
  add_executable(${name}_test ${sources})
  frag_units(${name}_test ${folder} ${ARG_UNITS})
  frag_targets_of(used ${ARG_USES})
  target_link_libraries(${name}_test PRIVATE
    frag_options ${used} ${ARG_LIBRARIES} tests_support Catch2::Catch2WithMain)
  frag_precompile(${name}_test O0)
  if(FRAG_TESTED_COMPILER AND NOT FRAG_SANITIZE)  # it links five times as fast
    target_link_options(${name}_test PRIVATE -fuse-ld=gold)
  endif()
  add_dependencies(unit_tests ${name}_test)
  if(FRAG_TRAINER AND path MATCHES "^trainer/")
    frag_skip_unused(${name}_test)
  endif()

  set(quick ${sources})
  frag_take_parts(slow quick ${folder} ${ARG_CI})
  list(FILTER sources INCLUDE REGEX "_test[.]cc$")
  foreach(source IN LISTS sources)
    cmake_path(GET source STEM file)
    string(REGEX REPLACE "(.*)_test$" "${name}: \\1" test ${file})
    add_test(NAME ${test}
      COMMAND ${name}_test --filenames-as-tags --warn ${FRAG_CATCH_WARNING} "[#${file}]")
    set(tier check sanitized)
    if(source IN_LIST slow)
      set(tier ci)
    endif()
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_tests_properties(${test} PROPERTIES LABELS "${tier};${source}"
      TIMEOUT 1500 ENVIRONMENT "${FRAG_TEST_ENVIRONMENT};${FRAG_TEST_STATE}/${name}/${file}")
  endforeach()
endfunction()

function(frag_script_test name)
  cmake_parse_arguments(ARG "SANITIZED;PRELOADED" "SCRIPT;TIER" "ARGS" ${ARGN})
  if(NOT ARG_TIER)
    set(ARG_TIER ci)
  endif()
  if(ARG_UNPARSED_ARGUMENTS OR NOT ARG_TIER MATCHES "^(check|ci|release)$")
    message(FATAL_ERROR "The test \"${name}\" has unknown words; see cmake/FragTest.cmake.")
  elseif(ARG_PRELOADED AND ARG_TIER STREQUAL check)
    message(FATAL_ERROR "The test \"${name}\" belongs to ./check, so it must not be PRELOADED.")
  endif()
  cmake_path(ABSOLUTE_PATH ARG_SCRIPT NORMALIZE OUTPUT_VARIABLE script)
  set(command bash ${script} ${ARG_ARGS})
  if(script MATCHES "\\.py$")
    set(command ${FRAG_PYTHON} ${script} ${ARG_ARGS})
  endif()
  if(ARG_PRELOADED AND TARGET preloaded_trainer)
    list(PREPEND command
      env LD_PRELOAD=$<TARGET_FILE:preloaded_trainer> $<TARGET_FILE:fragtrain-learn>)
  endif()
  add_test(NAME "script: ${name}" COMMAND ${command})

  cmake_path(RELATIVE_PATH script BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
  set(labels ${ARG_TIER} ${script})
  if(ARG_SANITIZED)
    list(APPEND labels sanitized)
  endif()
  string(MAKE_C_IDENTIFIER ${name} state)
  set_tests_properties("script: ${name}" PROPERTIES LABELS "${labels}"
    TIMEOUT 1500 ENVIRONMENT "${FRAG_TEST_ENVIRONMENT};${FRAG_TEST_STATE}/${state}"
    SKIP_RETURN_CODE 77
    COST 10)  # ctest starts them before the short unit tests, which then fill the gaps
endfunction()
