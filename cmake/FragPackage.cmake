# SPDX-License-Identifier: Apache-2.0
#
# libfrag.a: one archive with the libraries behind the public headers. It is installed with these
# headers and package files for find_package(libfrag) and pkg-config, as component `development`.
set(objects "")
foreach(folder api audit base dataset export fetch http image ingest labels settings similarity
               weights)
  foreach(target libfrag_${folder} libfrag_${folder}_O3)
    if(TARGET ${target})
      list(APPEND objects $<TARGET_OBJECTS:${target}>)
    endif()
  endforeach()
endforeach()
# The HTTP server and the options of commands would need CivetWeb and CLI11.
set(objects "$<FILTER:${objects},EXCLUDE,[.]dir/.*(server/|unity_server|recipe_options)>")
add_library(libfrag STATIC "${objects}")
set_target_properties(libfrag PROPERTIES OUTPUT_NAME frag LINKER_LANGUAGE CXX)

# Names, not paths: the linker finds these libraries in its default folders.
set(FRAG_OUTSIDE_LIBRARIES ${VIPS_LIBRARIES} opencv_features2d
    opencv_flann opencv_imgproc opencv_core ${TURBOJPEG_LIBRARIES} ${LIBTIFF_LIBRARIES}
    ${OPENJPEG_LIBRARIES} ${LIBPNG_LIBRARIES}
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
install(TARGETS libfrag ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT development)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/libfrag/include/
        DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT development)
install(FILES ${CMAKE_BINARY_DIR}/libfragConfig.cmake
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/libfrag COMPONENT development)
install(FILES ${CMAKE_BINARY_DIR}/libfrag.pc
        DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT development)
