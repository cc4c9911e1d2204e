# SPDX-License-Identifier: Apache-2.0
#
# One library per folder, from the lowest to the highest. cmake/FragLibrary.cmake explains the
# words.

# ---- Without images: all that the aggregator needs ----

frag_library(libfrag/base
  LIBRARIES Iconv::Iconv nlohmann_json::nlohmann_json OpenSSL::Crypto PkgConfig::UTF8PROC
            PkgConfig::XXHASH tomlplusplus::tomlplusplus
  DEFINITIONS ${FRAG_VERSION_MACRO}
  O3 permutation)
target_link_libraries(libfrag_base INTERFACE nlohmann_json::nlohmann_json)
target_include_directories(libfrag_base PUBLIC ${PROJECT_SOURCE_DIR} include)
if(FRAG_SANITIZE MATCHES "undefined")
  # This check opens a pipe, so it gives a false alarm on the error "too many open files".
  set_source_files_properties(base/error.cc PROPERTIES COMPILE_OPTIONS -fno-sanitize=vptr)
endif()

frag_library(libfrag/cli USES libfrag/base LIBRARIES CLI11::CLI11 DEFINITIONS ${FRAG_VERSION_MACRO})

set(FRAG_CHART_JS /usr/share/javascript/chart.js/Chart.min.js
    CACHE STRING "Path of Chart.js at run time; a relative one starts at the programs' folder")
frag_library(libfrag/http
  USES libfrag/base
  LIBRARIES CURL::libcurl frag_civetweb OpenSSL::Crypto PkgConfig::GLIB pugixml::pugixml
  DEFINITIONS ${FRAG_VERSION_MACRO} FRAG_CHART_JS="${FRAG_CHART_JS}"
  UNITS client/ server/)  # the aggregator loads no libcurl, and clients no CivetWeb

frag_library(libfrag/settings USES libfrag/base)

frag_library(libfrag/weights USES libfrag/base O3 ALL)

frag_library(libfrag/rounds
  USES libfrag/settings libfrag/weights
  O3 aggregate dgc result_check result_reader result_writer rules/ tensor_changes)

frag_library(libfrag/secure_aggregation
  USES libfrag/http
  LIBRARIES PkgConfig::GFSHARE PkgConfig::SODIUM
  O3 ciphers total)

# ---- Images and datasets ----

frag_library(libfrag/image
  USES libfrag/base
  LIBRARIES hwy::hwy opencv_core opencv_imgproc PkgConfig::GLIB PkgConfig::LIBDEFLATE
            PkgConfig::LIBTIFF PkgConfig::OPENJPEG PkgConfig::TURBOJPEG PkgConfig::VIPS
            pugixml::pugixml
  DEFINITIONS ${FRAG_VERSION_MACRO} FRAG_TURBOJPEG_VERSION="${TURBOJPEG_VERSION}"
  O3 ALL
  UNITS geometry/)  # it has a Point of its own
frag_per_instruction_set(image/rotation/render_kernel.cc)
# Adds the newest x86 instruction set, which Highway omits by default. Public, because tests go
# through the list of instruction sets.
target_compile_definitions(libfrag_image PUBLIC HWY_WANT_AVX3_DL)

frag_library(libfrag/similarity
  USES libfrag/image
  LIBRARIES hwy::hwy opencv_core opencv_features2d opencv_flann TBB::tbb
  O3 ALL)
frag_per_instruction_set(similarity/products.cc)

frag_library(libfrag/dataset
  USES libfrag/image libfrag/settings libfrag/weights
  LIBRARIES PkgConfig::RE2 simdjson::simdjson
  O3 catalog fragment_bits fragment_shape renderer source_cache source_pixels source_rows
     source_table sampling/ recipe/cell_grid recipe/detail_map recipe/round_field)

frag_library(libfrag/labels
  USES libfrag/dataset
  LIBRARIES frag_csv PkgConfig::GLIB PkgConfig::LIBARCHIVE PkgConfig::LIBDEFLATE PkgConfig::LIBPNG
            PkgConfig::LIBTIFF PkgConfig::RE2 pugixml::pugixml simdjson::simdjson
  O3 masks/ outlines/draw_annotations)

frag_library(libfrag/export
  USES libfrag/dataset
  LIBRARIES PkgConfig::LIBARCHIVE PkgConfig::ZLIB TBB::tbb)

frag_library(libfrag/audit USES libfrag/export libfrag/similarity LIBRARIES TBB::tbb)

frag_library(libfrag/ingest
  USES libfrag/audit libfrag/labels
  LIBRARIES PkgConfig::RE2 TBB::tbb
  O3 survey/glance)

frag_library(libfrag/operations USES libfrag/cli libfrag/dataset)

frag_library(libfrag/report USES libfrag/ingest LIBRARIES PkgConfig::GLIB)

frag_library(libfrag/fetch USES libfrag/http libfrag/ingest LIBRARIES TBB::tbb)

frag_library(libfrag/api USES libfrag/fetch LIBRARIES TBB::tbb)
