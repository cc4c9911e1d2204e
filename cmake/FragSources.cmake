# SPDX-License-Identifier: Apache-2.0
#
# How the sources of a folder are found, and divided into units of compilation.
#
# A PART names sources by their path below the folder: a subfolder (`rules/`), a file without its
# suffix (`aggregate`), or several of these with commas between them (`client/,status/`).

# frag_take_parts(VARIABLE LIST FOLDER [PART...]): moves the sources of these parts from the list
# variable LIST to VARIABLE.
function(frag_take_parts variable list folder)
  set(taken "")
  set(rest ${${list}})
  string(REPLACE "," ";" parts "${ARGN}")
  foreach(part IN LISTS parts)
    if(part MATCHES "/$")
      file(GLOB_RECURSE sources ${folder}/${part}*.cc)
    else()
      file(GLOB sources ${folder}/${part}.cc)
    endif()
    if(NOT sources)
      message(FATAL_ERROR "${folder} has no sources named ${part}")
    endif()
    foreach(source IN LISTS sources)
      if(source IN_LIST rest)
        list(APPEND taken ${source})
        list(REMOVE_ITEM rest ${source})
      endif()
    endforeach()
  endforeach()
  set(${variable} ${taken} PARENT_SCOPE)
  set(${list} ${rest} PARENT_SCOPE)
endfunction()

# frag_chosen_sources(VARIABLE FOLDER ONLY WITHOUT): the sources in a folder and below it. ONLY and
# WITHOUT are lists of parts, and may be empty.
function(frag_chosen_sources variable folder only without)
  file(GLOB_RECURSE all CONFIGURE_DEPENDS ${folder}/*.cc)
  frag_take_parts(left_out all ${folder} ${without})
  if(only)
    frag_take_parts(named all ${folder} ${only})
    set(all ${named})
  endif()
  set(${variable} ${all} PARENT_SCOPE)
endfunction()

# frag_units(TARGET FOLDER [PART...]): in a unity build, each part is one unit, and the other
# sources of the target are one more. Every unit pays some seconds for the same templates, so a part
# needs a reason. The usual one is that a program links whole units, and loads their libraries.
function(frag_units target folder)
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(rest ${target} SOURCES)
  foreach(part IN LISTS ARGN)
    frag_take_parts(sources rest ${folder} ${part})
    string(REGEX MATCH "^[^,]*[^,/]" name ${part})
    string(MAKE_C_IDENTIFIER ${name} name)
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
  endforeach()
  set_source_files_properties(${rest} PROPERTIES UNITY_GROUP main)
endfunction()
