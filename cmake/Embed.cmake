# SPDX-License-Identifier: Apache-2.0
#
# frag_embed(TARGET FUNCTION FILES...): compiles the files of a web page into a target. Paths are
# relative to the caller's folder. The target then has std::vector<http::WebFile> frag::FUNCTION(),
# which names each file by the last part of its path, with its subfolder if that lies in web/.
#
# As a script, this file writes the C++ source:
#   cmake -DOUTPUT=... -DFUNCTION=... -DFILES=a;b -P Embed.cmake
if(CMAKE_SCRIPT_MODE_FILE)
  set(arrays "")
  set(entries "")
  set(number 0)
  foreach(path IN LISTS FILES)
    file(READ "${path}" bytes HEX)
    string(REGEX REPLACE "^.*/web/([a-z]+/[^/]+\\.js)$|^.*/([^/]+)$" "\\1\\2" name "${path}")
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
    string(APPEND arrays "constexpr unsigned char kFile${number}[] = {${bytes}};\n")
    string(APPEND entries "      {\"${name}\", view(kFile${number}, sizeof kFile${number})},\n")
    math(EXPR number "${number} + 1")
  endforeach()
  file(WRITE "${OUTPUT}" "// Made by cmake/Embed.cmake.
#include \"libfrag/http/server/page.h\"

namespace frag {
namespace {

${arrays}
std::string_view view(const unsigned char* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

}  // namespace

std::vector<http::WebFile> ${FUNCTION}();

std::vector<http::WebFile> ${FUNCTION}() {
  return {
${entries}  };
}

}  // namespace frag
")
  return()
endif()

include_guard(GLOBAL)

function(frag_embed target function)
  list(TRANSFORM ARGN PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE inputs)
  foreach(shared IN ITEMS base.css asking.js chart_style.js loading.js)
    list(APPEND inputs ${CMAKE_SOURCE_DIR}/libfrag/http/server/web/${shared})
  endforeach()
  frag_embed_files(${target} ${function} ${inputs})
endfunction()

# The same for files with absolute paths, and without those that all pages share.
function(frag_embed_files target function)
  set(output ${CMAKE_CURRENT_BINARY_DIR}/${function}.cc)
  set(inputs ${ARGN})
  add_custom_command(OUTPUT ${output}
    COMMAND ${CMAKE_COMMAND} "-DOUTPUT=${output}" "-DFUNCTION=${function}" "-DFILES=${inputs}"
            -P ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
    DEPENDS ${inputs} ${CMAKE_CURRENT_FUNCTION_LIST_FILE} VERBATIM)
  target_sources(${target} PRIVATE ${output})
  set_source_files_properties(${output} PROPERTIES UNITY_GROUP main)
endfunction()
