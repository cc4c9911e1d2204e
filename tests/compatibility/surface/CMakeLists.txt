# SPDX-License-Identifier: Apache-2.0
#
# Programs written against a release keep working. ../README.md describes these tests.
add_executable(released_api released_api.cc)
target_include_directories(released_api PRIVATE ${CMAKE_SOURCE_DIR}/libfrag/include)
# Structs may gain members, which an old program does not name.
target_compile_options(released_api PRIVATE
  -Wall -Wextra -Wpedantic -Wno-missing-field-initializers -O0)
# LINK_ONLY leaves out the include paths of the library.
target_link_libraries(released_api PRIVATE $<LINK_ONLY:libfrag_api>)
add_dependencies(unit_tests released_api)
add_test(NAME "compatibility: released C++ declarations" COMMAND released_api)
set_tests_properties("compatibility: released C++ declarations" PROPERTIES
  TIMEOUT 600 ENVIRONMENT "${FRAG_TEST_ENVIRONMENT}"
  LABELS "check;sanitized;tests/compatibility/surface/released_api.cc")

if(FRAG_TRAINER AND FRAG_PYTHON_PACKAGE)
  frag_script_test("no released option, key, column, route or name is lost" PRELOADED
    SCRIPT surface_test.py)
endif()
