# SPDX-License-Identifier: Apache-2.0
#
# libfrag.a: one archive with the libraries behind the public headers. It is installed with these
# headers and package files for find_package(libfrag) and pkg-config, as component `development`.
# libfrag_model.a adds what is behind <frag/model.h>, which needs LibTorch.

# frag_archive(NAME LIBRARY...): the target libNAME, with the objects of these libraries.
function(frag_archive name)
  set(objects "")
  foreach(library IN LISTS ARGN)
    foreach(target ${library} ${library}_O3)
      if(TARGET ${target})
        list(APPEND objects $<TARGET_OBJECTS:${target}>)
      endif()
    endforeach()
  endforeach()
  # The HTTP server would need CivetWeb.
  set(objects "$<FILTER:${objects},EXCLUDE,[.]dir/.*(server/|unity_server)>")
  add_library(lib${name} STATIC "${objects}")
  set_target_properties(lib${name} PROPERTIES OUTPUT_NAME ${name} LINKER_LANGUAGE CXX)
  install(TARGETS lib${name} ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT development)
endfunction()

set(libraries api audit base dataset export fetch http image ingest labels settings similarity
              weights)
list(TRANSFORM libraries PREPEND libfrag_)
frag_archive(frag ${libraries})
if(FRAG_TRAINER)
  set(libraries api auto data distributed encoders evaluation fit grid model nn prediction report)
  list(TRANSFORM libraries PREPEND trainer_)
  frag_archive(frag_model ${libraries} libfrag_cli libfrag_operations libfrag_report libfrag_rounds)
  # LibTorch's own package is not found again: a program must link the one that we compiled with.
  get_target_property(c10_file c10 LOCATION)
  cmake_path(GET c10_file PARENT_PATH torch_folder)
  set(FRAG_MODEL_LIBRARIES ${torch_folder}/libtorch_cpu.so ${torch_folder}/libc10.so
      -Wl,--push-state,--no-as-needed,${torch_folder}/libtorch.so,--pop-state  # the code for GPUs
      onnx_proto protobuf ${CMAKE_DL_LIBS})
  if(NOT FRAG_TORCH)
    list(APPEND FRAG_MODEL_LIBRARIES dnnl)
    if(FRAG_GLOO)
      list(APPEND FRAG_MODEL_LIBRARIES gloo)
    endif()
  endif()
endif()

# Names, not paths: the linker finds these libraries in its default folders.
set(FRAG_OUTSIDE_LIBRARIES ${VIPS_LIBRARIES} opencv_features2d
    opencv_flann opencv_imgproc opencv_core ${TURBOJPEG_LIBRARIES} ${LIBTIFF_LIBRARIES}
    ${OPENJPEG_LIBRARIES} ${LIBPNG_LIBRARIES} ${ZLIB_LIBRARIES}
    ${LIBDEFLATE_LIBRARIES} ${LIBARCHIVE_LIBRARIES} ${RE2_LIBRARIES} ${XXHASH_LIBRARIES}
    ${UTF8PROC_LIBRARIES} hwy simdjson pugixml csv curl glib-2.0 tbb crypto)
get_target_property(toml_type tomlplusplus::tomlplusplus TYPE)
if(NOT toml_type STREQUAL INTERFACE_LIBRARY)  # conda-forge has only its headers
  list(APPEND FRAG_OUTSIDE_LIBRARIES tomlplusplus)
endif()
if(NOT Iconv_IS_BUILT_IN)
  list(APPEND FRAG_OUTSIDE_LIBRARIES iconv)
endif()
file(RELATIVE_PATH FRAG_PREFIX_FROM_PACKAGE /${CMAKE_INSTALL_LIBDIR}/cmake/libfrag /)
configure_file(${CMAKE_CURRENT_LIST_DIR}/libfragConfig.cmake.in
               ${CMAKE_BINARY_DIR}/libfragConfig.cmake @ONLY)
list(TRANSFORM FRAG_OUTSIDE_LIBRARIES PREPEND -l OUTPUT_VARIABLE flags)
list(JOIN flags " " FRAG_LINK_FLAGS)
configure_file(${CMAKE_CURRENT_LIST_DIR}/libfrag.pc.in ${CMAKE_BINARY_DIR}/libfrag.pc @ONLY)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/libfrag/include/
        DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)
install(FILES ${CMAKE_BINARY_DIR}/libfragConfig.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/libfrag COMPONENT development)
install(FILES ${CMAKE_BINARY_DIR}/libfrag.pc
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT development)
