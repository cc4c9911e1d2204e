# SPDX-License-Identifier: Apache-2.0
#
# README.md explains these libraries. Every process of a test loads the stand-in, so that brings no
# C++ library along and exports only execv().
add_library(stand_in MODULE stand_in.cc)
target_link_libraries(stand_in PRIVATE frag_options)
target_link_options(stand_in PRIVATE -static-libstdc++ -static-libgcc
  LINKER:--version-script=${CMAKE_CURRENT_BINARY_DIR}/exports LINKER:--gc-sections)
file(CONFIGURE OUTPUT exports CONTENT "{ global: execv; local: *; };\n")

add_library(preloaded_trainer MODULE trainer.cc)
target_link_libraries(preloaded_trainer PRIVATE frag_options ${CMAKE_DL_LIBS})
target_compile_definitions(preloaded_trainer PRIVATE FRAG_STAND_IN="$<TARGET_FILE:stand_in>")
add_dependencies(preloaded_trainer stand_in)
add_dependencies(tests preloaded_trainer)

frag_script_test("the preloaded trainer answers as a real start does" PRELOADED
  SCRIPT preloaded_test.py)
