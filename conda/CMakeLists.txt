# SPDX-License-Identifier: Apache-2.0
#
# The libraries that conda-forge lacks, from the archives of Debian's source packages. conda/run
# installs them into its environment. Each is one file of C, so their own builds, which need more
# tools, are not used. The scripts of the servers' pages come from their makers' packages for npm.
cmake_minimum_required(VERSION 4.4)
project(libfrag_libraries LANGUAGES C)

function(unpack_checked archive digest)
  file(SHA256 ${archive} found)
  if(NOT found STREQUAL digest)
    message(FATAL_ERROR "${archive} has the SHA-256 ${found}, not ${digest}. Get it again.")
  endif()
  file(ARCHIVE_EXTRACT INPUT ${archive} ${ARGN})
endfunction()

# Unpacks an archive from the folder FRAG_ARCHIVES or, by default, from the internet.
function(unpack name digest)
  if(FRAG_ARCHIVES)
    set(archive ${FRAG_ARCHIVES}/${name})
    if(NOT EXISTS ${archive})
      message(FATAL_ERROR "FRAG_ARCHIVES=${FRAG_ARCHIVES} lacks ${name}. "
                          "docs/operators/installing.md says where to get it.")
    endif()
  else()
    set(archive ${CMAKE_BINARY_DIR}/${name})
    set(url https://launchpad.net/ubuntu/+archive/primary/+files/${name})
    message(NOTICE "Downloading ${url}")
    file(DOWNLOAD ${url} ${archive} STATUS status INACTIVITY_TIMEOUT 60)
    list(POP_FRONT status code)
    if(NOT code EQUAL 0)
      message(FATAL_ERROR "The download of ${name} failed: ${status}. Name a folder that has it in "
                          "FRAG_ARCHIVES; docs/operators/installing.md lists the archives.")
    endif()
  endif()
  unpack_checked(${archive} ${digest})
endfunction()

# The same for a package of npm, which goes into the folder `name`. None of its code runs.
function(unpack_of_npm name version digest)
  set(archive ${FRAG_ARCHIVES}/${name}-${version}.tgz)
  if(NOT FRAG_ARCHIVES OR NOT EXISTS ${archive})
    set(archive ${CMAKE_BINARY_DIR}/${name}-${version}.tgz)
    execute_process(COMMAND npm pack --ignore-scripts --loglevel error --no-update-notifier
                            --cache npm-cache ${name}@${version}
                    WORKING_DIRECTORY ${CMAKE_BINARY_DIR} RESULT_VARIABLE status)
    if(NOT status EQUAL 0)
      message(FATAL_ERROR "npm pack ${name}@${version} failed. Run it on another machine, and name "
                          "the folder with its archive in FRAG_ARCHIVES.")
    endif()
  endif()
  unpack_checked(${archive} ${digest} DESTINATION ${CMAKE_BINARY_DIR}/${name})
endfunction()

unpack(civetweb_1.16+dfsg.orig.tar.xz
       41dbfd68cd3b914ce440a5813f21058813b61a972600cc04fb8233a0d2d04fe4)
set(source ${CMAKE_BINARY_DIR}/civetweb-1.16)
add_library(civetweb SHARED ${source}/src/civetweb.c)
target_include_directories(civetweb PRIVATE ${source}/include)
# Our handlers answer every request, so its file server (CVE-2025-55763) is left out. The size of a
# thread's stack is that of its own build.
target_compile_definitions(civetweb PRIVATE NO_CGI NO_FILES NO_SSL USE_IPV6 USE_STACK_SIZE=102400)
target_link_libraries(civetweb PRIVATE pthread)
install(FILES ${source}/include/civetweb.h TYPE INCLUDE)

unpack(libcsv_3.0.3+dfsg.orig.tar.gz
       06fddfaca720a4be7603bad63eb1833bca5b6c5a69b42b1c518a02cda2a73aef)
set(source ${CMAKE_BINARY_DIR}/libcsv-3.0.3)
add_library(csv SHARED ${source}/libcsv.c)
install(FILES ${source}/csv.h TYPE INCLUDE)

unpack(libgfshare_2.0.0.orig.tar.gz
       04442efb602a5fc8d79604845816811ab2d970e07e9aa5c8962b86b88e284838)
set(source ${CMAKE_BINARY_DIR}/libgfshare-2.0.0)
file(TOUCH ${source}/config.h)
add_library(gfshare SHARED ${source}/src/libgfshare.c)
target_include_directories(gfshare PRIVATE ${source} ${source}/include)
install(FILES ${source}/include/libgfshare.h TYPE INCLUDE)
file(WRITE ${source}/libgfshare.pc "Name: libgfshare
Description: Shamir's secret sharing
Version: 2.0.0
Libs: -L\${pcfiledir}/.. -lgfshare
")
install(FILES ${source}/libgfshare.pc DESTINATION lib/pkgconfig)

install(TARGETS civetweb csv gfshare DESTINATION lib)

# The versions and the names of Debian's packages, with which the pages are tested.
unpack_of_npm(leaflet 1.7.1 43aca726165904ff73a34571c263b561cec94e6b9992a4414a600f3e984d1b03)
set(source ${CMAKE_BINARY_DIR}/leaflet/package)
install(FILES ${source}/dist/leaflet.js DESTINATION share/javascript/leaflet RENAME leaflet.min.js)
install(FILES ${source}/dist/leaflet.css ${source}/LICENSE DESTINATION share/javascript/leaflet)

unpack_of_npm(chart.js 3.9.1 111e0751796f087a51e94dfed910ccfb1278fd30e584a6e48514dba9ae7e72c6)
set(source ${CMAKE_BINARY_DIR}/chart.js/package)
install(FILES ${source}/dist/chart.min.js ${source}/LICENSE.md
        DESTINATION share/javascript/chart.js)
