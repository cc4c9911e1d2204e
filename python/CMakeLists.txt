# SPDX-License-Identifier: Apache-2.0
#
# The Python package libfrag: Python files, and the native module.
set(FRAG_PYTHON_FOLDER lib/python3/dist-packages CACHE STRING
    "Folder of Python packages below the installation prefix")
set(package ${CMAKE_BINARY_DIR}/python/libfrag)

pybind11_add_module(frag_python MODULE NO_EXTRAS
  src/arrays.cc src/calls.cc src/dataset.cc src/features.cc src/job.cc src/module.cc
  src/operations.cc src/tensors.cc src/worker.cc)
set_target_properties(frag_python PROPERTIES
  OUTPUT_NAME _native LIBRARY_OUTPUT_DIRECTORY ${package})
target_link_libraries(frag_python PRIVATE frag_options libfrag_api trainer_distributed)
target_compile_definitions(frag_python PRIVATE ${FRAG_VERSION_MACRO})
# The module only passes calls on.
target_compile_options(frag_python PRIVATE $<$<CONFIG:Release>:-O1>)
# Other modules in the process may contain other versions of the same libraries.
target_link_options(frag_python PRIVATE LINKER:--exclude-libs,ALL)

# The build folder's package works too, with PYTHONPATH=build/PRESET/python.
file(GLOB files CONFIGURE_DEPENDS libfrag/*)
add_custom_command(OUTPUT ${package}/stamp
  COMMAND ${CMAKE_COMMAND} -E copy_if_different ${files} ${package}
  COMMAND ${CMAKE_COMMAND} -E touch ${package}/stamp
  DEPENDS ${files} VERBATIM)
add_custom_target(frag_python_files ALL DEPENDS ${package}/stamp)

install(FILES ${files} DESTINATION ${FRAG_PYTHON_FOLDER}/libfrag COMPONENT python)
install(TARGETS frag_python LIBRARY DESTINATION ${FRAG_PYTHON_FOLDER}/libfrag COMPONENT python)
