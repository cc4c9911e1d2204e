# SPDX-License-Identifier: Apache-2.0
#
# Defaults for a build under conda/run, which names its environment in FRAG_CONDA. That compiler
# finds the environment's libraries by itself, and writes their folder into the programs.
set(FRAG_PYTHON $ENV{FRAG_CONDA}/bin/python3 CACHE FILEPATH "Python of the tests")
set(Python3_EXECUTABLE ${FRAG_PYTHON} CACHE FILEPATH "Python of the package")
execute_process(OUTPUT_VARIABLE packages COMMAND_ERROR_IS_FATAL ANY
  COMMAND ${FRAG_PYTHON} -c "import sysconfig; print(sysconfig.get_path('platlib'), end='')")
set(FRAG_TORCH ${packages}/torch CACHE PATH "Folder of the Python package torch")
set(FRAG_LEAFLET $ENV{FRAG_CONDA}/share/javascript/leaflet CACHE STRING "Folder of Leaflet")
set(FRAG_CHART_JS $ENV{FRAG_CONDA}/share/javascript/chart.js/chart.min.js
    CACHE STRING "Path of Chart.js")
set(CMAKE_INSTALL_LIBDIR lib CACHE PATH "Folder of installed libraries")
# The compiler is pinned, so it has no new warnings. With equal flags, ccache serves all presets.
set(FRAG_WERROR ON CACHE BOOL "Treat warnings as errors")
