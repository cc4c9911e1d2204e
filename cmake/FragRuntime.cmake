# SPDX-License-Identifier: Apache-2.0
#
# A GCC that is installed beside the system's links against its own libstdc++, but programs then
# load the system's older one, and stop with "GLIBCXX_3.4.35 not found". So they are linked for the
# library that they will load. An rpath would not help a Python module, whose process may have
# loaded the older library already.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND NOT FRAG_SANITIZE AND NOT CMAKE_CROSSCOMPILING)
  block()
    set(folder ${CMAKE_BINARY_DIR}/runtime)
    try_compile(has_probe SOURCE_FROM_CONTENT probe.cc "int main() { throw 0; }"
                NO_CACHE COPY_FILE ${folder}/probe)
    # LD_LIBRARY_PATH may be set only while the programs are built.
    execute_process(COMMAND env -u LD_LIBRARY_PATH ldd ${folder}/probe OUTPUT_VARIABLE libraries)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so
                    OUTPUT_VARIABLE linked OUTPUT_STRIP_TRAILING_WHITESPACE)
    if(libraries MATCHES "libstdc\\+\\+[^ ]* => (/[^\n]*) \\(")
      file(REAL_PATH ${CMAKE_MATCH_1} loaded)
      file(REAL_PATH ${linked} linked)
      if(NOT loaded STREQUAL linked)
        set(script ${CMAKE_CURRENT_LIST_DIR}/../scripts/release/older-runtime)
        execute_process(COMMAND env CXX=${CMAKE_CXX_COMPILER} ${script} ${folder} ${loaded}
                        OUTPUT_QUIET COMMAND_ERROR_IS_FATAL ANY)
        add_link_options(-L${folder} LINKER:--exclude-libs,libstdc++.a)
      endif()
    endif()
  endblock()
endif()
