# SPDX-License-Identifier: Apache-2.0
#
# frag_precompile(TARGET O0|O1|O3): sets the target's level of optimization in a release build, and
# uses precompiled common headers if FRAG_PRECOMPILE is on. Files must still include what they need,
# because the preset `dev` builds without precompiled headers.
#
# With sanitizers, clang compiles a target of the level O1 with -O0, which takes half of the time.
if(FRAG_PRECOMPILE)
  file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/precompiled.cc CONTENT "")
  # Headers keep the optimization level with which they were precompiled, so each level has its own.
  foreach(level O0 O1 O3)
    add_library(frag_precompiled_${level} OBJECT EXCLUDE_FROM_ALL
      ${CMAKE_BINARY_DIR}/precompiled.cc)
    target_link_libraries(frag_precompiled_${level} PRIVATE
      frag_options nlohmann_json::nlohmann_json)
    target_precompile_headers(frag_precompiled_${level} PRIVATE <cmake/precompiled.h>)
  endforeach()
  target_compile_options(frag_precompiled_O0 PRIVATE -O0)
  target_compile_options(frag_precompiled_O1 PRIVATE $<$<CONFIG:Release>:-O1>)
endif()

function(frag_precompile target level)
  if(level STREQUAL O0)
    target_compile_options(${target} PRIVATE -O0)
  elseif(CMAKE_BUILD_TYPE STREQUAL "Release" AND level STREQUAL O1)
    target_compile_options(${target} PRIVATE -O1)
  elseif(FRAG_SANITIZE AND NOT FRAG_PRECOMPILE AND level STREQUAL O1)
    target_compile_options(${target} PRIVATE -O0)
  else()
    set(level O3)
  endif()
  if(FRAG_PRECOMPILE)
    target_precompile_headers(${target} REUSE_FROM frag_precompiled_${level})
  endif()
endfunction()
