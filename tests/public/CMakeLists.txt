# SPDX-License-Identifier: Apache-2.0
#
# A program that can include only the public headers. Its expected results come from a library that
# uses the private ones.
frag_library(tests/public USES libfrag/api tests/support WITHOUT public_test)
add_executable(public_test public_test.cc)
target_include_directories(public_test PRIVATE ${CMAKE_SOURCE_DIR}/libfrag/include)
target_compile_options(public_test PRIVATE -Wall -Wextra -Wpedantic -O0)
# LINK_ONLY leaves out the include paths of these libraries.
target_link_libraries(public_test PRIVATE
  $<LINK_ONLY:tests_public> $<LINK_ONLY:libfrag_api> Catch2::Catch2WithMain)
add_dependencies(unit_tests public_test)
add_test(NAME "public: headers" COMMAND public_test)
set_tests_properties("public: headers" PROPERTIES
  TIMEOUT 600 ENVIRONMENT "${FRAG_TEST_ENVIRONMENT}"
  LABELS "check;sanitized;tests/public/public_test.cc")
frag_script_test("public: the installed package" SCRIPT package_test.sh)
frag_script_test("public: the program of cpp.md" SCRIPT page_test.sh)
if(FRAG_TRAINER)
  frag_script_test("public: the classifier of cpp.md" SCRIPT model_page_test.sh)
endif()
