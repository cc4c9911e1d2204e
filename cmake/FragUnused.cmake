# SPDX-License-Identifier: Apache-2.0
#
# Debian's LibTorch names FFmpeg and most of OpenCV as its libraries, but has no use for a single
# symbol of theirs. They bring 140 further libraries, such as Qt and GDAL, which take a quarter of a
# program's start. So empty libraries of the same names lie next to fragtrain-learn.
#
# frag_skip_unused(TARGET): lets a program find those first. If they are missing, it loads the real
# ones. It must not call one of these libraries itself.
set(unused "")
if(NOT FRAG_TORCH AND NOT CMAKE_CROSSCOMPILING)
  get_target_property(library torch_cpu LOCATION)
  execute_process(COMMAND ldd --unused ${library} OUTPUT_VARIABLE listed ERROR_QUIET)
  set(opencv "opencv_(calib3d|highgui|imgcodecs|optflow|video|videoio|ximgproc)")
  set(ffmpeg "av(codec|format|util)|sw(resample|scale)")
  string(REGEX MATCHALL "lib(${opencv}|${ffmpeg})[.]so[.0-9]+" unused "${listed}")
endif()

if(unused)
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.c CONTENT "typedef int nothing;\n")
  add_library(frag_empty MODULE ${CMAKE_BINARY_DIR}/empty.c)
  set(folder ${CMAKE_BINARY_DIR}/${FRAG_HELPER_DIR}/unused)
  set_target_properties(frag_empty PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${folder})
  file(MAKE_DIRECTORY ${folder})
  foreach(name IN LISTS unused)
    file(CREATE_LINK libfrag_empty.so ${folder}/${name} SYMBOLIC)
  endforeach()
  install(DIRECTORY ${folder} DESTINATION ${FRAG_HELPER_DIR})
else()
  install(DIRECTORY DESTINATION ${FRAG_HELPER_DIR}/unused)  # debian/fragtrain.install names it
endif()

function(frag_skip_unused target)
  if(NOT TARGET frag_empty)
    return()
  endif()
  get_target_property(home ${target} RUNTIME_OUTPUT_DIRECTORY)
  file(RELATIVE_PATH path ${home} ${CMAKE_BINARY_DIR}/${FRAG_HELPER_DIR}/unused)
  set_property(TARGET ${target} APPEND PROPERTY INSTALL_RPATH $ORIGIN/${path})
  # A separate path for the build would end in an empty entry, which means the user's folder.
  set_property(TARGET ${target} PROPERTY BUILD_WITH_INSTALL_RPATH ON)
  # Unlike RUNPATH, the older RPATH also holds for the libraries of libraries.
  target_link_options(${target} PRIVATE LINKER:--disable-new-dtags)
  add_dependencies(${target} frag_empty)
endfunction()
