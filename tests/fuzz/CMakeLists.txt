# SPDX-License-Identifier: Apache-2.0
#
# A libFuzzer target for each parser of untrusted data. ./check --full runs each for some seconds.
# inputs/ holds the initial inputs and every crash that was found.
add_custom_target(fuzzers)

# The modules with parsers tell libFuzzer which branches an input takes. Others do not, because the
# same build runs the tests, which that would slow down.
foreach(module aggregator archive base bridge dataset exporting http http_client http_server hub
               image labels meeting recipe rounds sample_spec seen standing sums tiff toml
               torch_file weights)
  target_compile_options(frag_${module} PRIVATE -fsanitize=fuzzer-no-link)
endforeach()
set_source_files_properties(${CMAKE_SOURCE_DIR}/libfrag/image/kernel/render_kernel.cc
  TARGET_DIRECTORY frag_image PROPERTIES COMPILE_OPTIONS -fno-sanitize=fuzzer-no-link)

function(frag_fuzzer name)
  cmake_parse_arguments(ARG "" "" "USES" ${ARGN})
  add_executable(fuzz_${name} ${name}_fuzz.cc)
  list(TRANSFORM ARG_USES PREPEND frag_)
  target_link_libraries(fuzz_${name} PRIVATE frag_options ${ARG_USES})
  target_compile_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzzers fuzz_${name})
endfunction()

frag_fuzzer(recipe USES recipe)
frag_fuzzer(tables USES dataset)
frag_fuzzer(csv USES labels)
frag_fuzzer(geojson USES labels)
frag_fuzzer(mask USES labels)
frag_fuzzer(sample_tar USES archive)
frag_fuzzer(shard_index USES archive)
frag_fuzzer(webdataset USES archive)
frag_fuzzer(brace_pattern USES archive)
frag_fuzzer(pack_manifest USES exporting)
frag_fuzzer(weights USES rounds)
frag_fuzzer(result USES rounds)
frag_fuzzer(messages USES rounds)
frag_fuzzer(request USES http_server sample_spec)
frag_fuzzer(aws_file USES http_client)
frag_fuzzer(stated_wait USES http_client)
frag_fuzzer(access USES http standing)
frag_fuzzer(tokens USES aggregator)
frag_fuzzer(sums USES site_numbers)
frag_fuzzer(idx USES image)
frag_fuzzer(cifar USES image)
frag_fuzzer(jpeg2000 USES image)
frag_fuzzer(jpeg_padding USES image)
frag_fuzzer(tiff USES tiff)
frag_fuzzer(tiff_pixels USES image)
frag_fuzzer(bmp USES image)
frag_fuzzer(control_groups USES base)
frag_fuzzer(host_list USES meeting)
frag_fuzzer(key_set USES seen)
frag_fuzzer(foreign_safetensors USES torch_file)
frag_fuzzer(hub_listing USES hub)
frag_fuzzer(transformer_weights USES torch_file)
frag_fuzzer(pickle USES torch_file)
frag_fuzzer(torch_file USES torch_file)
frag_fuzzer(shared_object USES bridge)
