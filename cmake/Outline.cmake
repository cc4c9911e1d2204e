# SPDX-License-Identifier: Apache-2.0
#
# frag_embed_outline(TARGET FUNCTION PROGRAM): compiles the output of `PROGRAM --outline` into a
# target, as frag_embed_files() does; libfrag/cli/outline.h says why. If the program cannot run on
# the machine that builds it, the outline is empty, and the target must ask the program for help.
#
# As a script, this file writes the outline:
#   cmake -DOUTPUT=... -DPROGRAM=... -P Outline.cmake
if(CMAKE_SCRIPT_MODE_FILE)
  execute_process(COMMAND ${PROGRAM} --outline
    OUTPUT_VARIABLE outline ERROR_VARIABLE error RESULT_VARIABLE status)
  if(NOT status EQUAL 0)
    message(WARNING "The help of fragtrain will be slow, since ${PROGRAM} cannot run: ${error}")
    set(outline null)
  endif()
  file(WRITE ${OUTPUT} "${outline}")
  return()
endif()

include(Embed)

function(frag_embed_outline target function program)
  set(outline ${CMAKE_CURRENT_BINARY_DIR}/${function}.json)
  add_custom_command(OUTPUT ${outline}
    COMMAND ${CMAKE_COMMAND} -DOUTPUT=${outline} -DPROGRAM=$<TARGET_FILE:${program}>
            -P ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
    DEPENDS ${program} ${CMAKE_CURRENT_FUNCTION_LIST_FILE} VERBATIM)
  frag_embed_files(${target} ${function} ${outline})
  # A unit of its own, so that a new option compiles nothing else of the target.
  set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/${function}.cc
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
