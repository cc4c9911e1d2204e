# SPDX-License-Identifier: Apache-2.0
#
# Programs written against a release keep working. ../README.md describes these tests.
function(frag_released_program name library declarations)
  add_executable(${name} ${name}.cc)
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR}/libfrag/include)
  # Structs may gain members, which an old program does not name.
  target_compile_options(${name} PRIVATE
    -Wall -Wextra -Wpedantic -Wno-missing-field-initializers -O0)
  # LINK_ONLY leaves out the include paths of the library.
  target_link_libraries(${name} PRIVATE $<LINK_ONLY:${library}>)
  add_dependencies(unit_tests ${name})
  add_test(NAME "compatibility: ${declarations}" COMMAND ${name})
  set_tests_properties("compatibility: ${declarations}" PROPERTIES
    TIMEOUT 600 ENVIRONMENT "${FRAG_TEST_ENVIRONMENT}"
    LABELS "check;sanitized;tests/compatibility/surface/${name}.cc")
endfunction()

frag_released_program(released_api libfrag_api "released C++ declarations")
if(FRAG_TRAINER)
  frag_released_program(released_model_api trainer_api "released C++ declarations of models")
endif()

if(FRAG_TRAINER AND FRAG_PYTHON_PACKAGE)
  frag_script_test("no released option, key, column, route or name is lost" PRELOADED
    SCRIPT surface_test.py)
  set_tests_properties("script: no released option, key, column, route or name is lost"
    PROPERTIES COST 300)
endif()
