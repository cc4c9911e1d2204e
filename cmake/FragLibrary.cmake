# SPDX-License-Identifier: Apache-2.0
#
# Libraries and programs. FragSources.cmake explains PART.
include(FragSources)

# The library of the folder libfrag/image is the target libfrag_image.
function(frag_targets_of variable)
  string(REPLACE "/" "_" targets "${ARGN}")
  set(${variable} ${targets} PARENT_SCOPE)
endfunction()

# frag_library(FOLDER [USES FOLDER...] [LIBRARIES OpenSSL::Crypto...] [DEFINITIONS NAME=VALUE...]
#              [O3 PART...] [UNITS PART...] [WITHOUT PART...])
#
# Makes a static library of all sources in a folder, whose path begins at the top of the project.
#
#   USES       the folders whose headers it includes; it also gets those that they use
#   LIBRARIES  outside libraries; they are linked privately
#   O3         the sources with loops over pixels, weights or fragments; `ALL` for all. The others
#              decide, parse and wait, and get -O1, which compiles faster.
#   UNITS      see frag_units()
#   WITHOUT    sources that this build leaves out, or that belong to a program
#
# tests/structure/structure_test.py compares the includes with USES and LIBRARIES.
function(frag_library path)
  cmake_parse_arguments(ARG "" "" "USES;LIBRARIES;DEFINITIONS;O3;UNITS;WITHOUT" ${ARGN})
  set(folder ${PROJECT_SOURCE_DIR}/${path})
  frag_targets_of(library ${path})
  frag_targets_of(used ${ARG_USES})
  frag_chosen_sources(sources ${folder} "" "${ARG_WITHOUT}")
  set(level O3)
  if(NOT ARG_O3 STREQUAL ALL)
    set(level O1)
    frag_take_parts(loops sources ${folder} ${ARG_O3})
  endif()

  add_library(${library} STATIC ${sources})
  frag_precompile(${library} ${level})
  set(targets ${library})
  if(loops)  # a target has one precompiled header, and that has one level
    add_library(${library}_O3 OBJECT ${loops})
    frag_precompile(${library}_O3 O3)
    list(APPEND targets ${library}_O3)
  endif()
  foreach(target IN LISTS targets)
    frag_units(${target} ${folder} ${ARG_UNITS})
    target_link_libraries(${target} PUBLIC ${used} PRIVATE frag_options ${ARG_LIBRARIES})
    target_compile_definitions(${target} PRIVATE ${ARG_DEFINITIONS})
  endforeach()
  if(loops)
    target_sources(${library} PRIVATE $<TARGET_OBJECTS:${library}_O3>)
  endif()
endfunction()

# Highway includes these sources again for each instruction set, so they join no unit.
function(frag_per_instruction_set)
  set_source_files_properties(${ARGN} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

function(frag_completion program shell folder file)
  configure_file(${CMAKE_SOURCE_DIR}/cmake/completion/${shell}.in completion/${shell}/${file} @ONLY)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/completion/${shell}/${file}
          DESTINATION ${CMAKE_INSTALL_DATADIR}/${folder})
endfunction()

# frag_program(NAME FOLDER [HELPER] [ONLY PART... | WITHOUT PART...] [USES ...] [LIBRARIES ...])
#
# Makes a program of the sources in a folder. It is installed in bin/, with completion for shells.
# With HELPER it is installed in FRAG_HELPER_DIR, for programs that only other programs start. Paths
# in the build folder are the same.
set(FRAG_HELPER_DIR ${CMAKE_INSTALL_LIBEXECDIR}/libfrag)
function(frag_program name path)
  cmake_parse_arguments(ARG "HELPER" "" "ONLY;WITHOUT;USES;LIBRARIES" ${ARGN})
  frag_chosen_sources(sources ${PROJECT_SOURCE_DIR}/${path} "${ARG_ONLY}" "${ARG_WITHOUT}")
  add_executable(${name} ${sources})
  frag_targets_of(used ${ARG_USES})
  target_link_libraries(${name} PRIVATE frag_options ${used} ${ARG_LIBRARIES})
  frag_precompile(${name} O1)
  set(folder ${CMAKE_INSTALL_BINDIR})
  if(ARG_HELPER)
    set(folder ${FRAG_HELPER_DIR})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/${folder})
  endif()
  install(TARGETS ${name} RUNTIME DESTINATION ${folder})
  if(NOT ARG_HELPER)
    frag_completion(${name} bash bash-completion/completions ${name})
    frag_completion(${name} zsh zsh/vendor-completions _${name})
    frag_completion(${name} fish fish/vendor_completions.d ${name}.fish)
  endif()
endfunction()
