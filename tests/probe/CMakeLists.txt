# SPDX-License-Identifier: Apache-2.0
#
# Compares the results of libfrag with those of numpy and PyTorch.
add_executable(probe calls.cc export.cc main.cc measures.cc network.cc optimizer.cc rules.cc)
target_link_libraries(probe PRIVATE frag_options trainer_model libfrag_rounds ${TORCH_LIBRARIES})
target_include_directories(probe SYSTEM PRIVATE ${TORCH_INCLUDE_DIRS})
frag_precompile(probe O0)

frag_script_test("rules match numpy" SCRIPT rules_test.py ARGS $<TARGET_FILE:probe>)
frag_script_test("measures match numpy" TIER release
  SCRIPT measures_test.py ARGS $<TARGET_FILE:probe>)
frag_script_test("optimizers match PyTorch" SCRIPT optimizers_test.py ARGS $<TARGET_FILE:probe>)

function(frag_network_test size tier)
  frag_script_test("${size} networks match torchvision" TIER ${tier}
    SCRIPT networks_test.py ARGS $<TARGET_FILE:probe> ${ARGN})
  # Deep networks amplify rounding, so the reference must have the same version of LibTorch.
  if(FRAG_TORCH)
    set_tests_properties("script: ${size} networks match torchvision" PROPERTIES
      ENVIRONMENT_MODIFICATION PYTHONPATH=path_list_prepend:${FRAG_TORCH}/..)
  endif()
endfunction()
frag_network_test(small ci small own-loops tcnn resnet mobilenet)
frag_network_test(wide release alexnet vgg11 vgg)
frag_network_test(deep release resnet152 inception efficientnet convnext)

frag_script_test("exported networks give equal logits in Python"
  SCRIPT export_test.py ARGS $<TARGET_FILE:probe> small:1:64:1 small:3:20:1 mlp:3:28:1 tcnn1:1:64:1)
frag_script_test("exported large networks give equal logits in Python" TIER release
  SCRIPT export_test.py ARGS $<TARGET_FILE:probe> tcnn3:1:64:1 resnet18_small:1:32:3
       mobilenet_v3_small:3:32:600 efficientnet_lite0:3:32:3 convnext_tiny:3:32:3 alexnet:1:63:1
       vgg11_small:3:32:1 resnet18:3:64:3 resnet50:1:64:3 inception_v3:1:75:3
       inception_v3_aux:3:299:1 fast:3:32:3 fast:1:19:60)

add_executable(views_probe views.cc)
target_link_libraries(views_probe PRIVATE frag_options trainer_fit)
frag_precompile(views_probe O0)
frag_script_test("exported classifiers with views give equal logits in Python" PRELOADED
  SCRIPT views_test.py ARGS $<TARGET_FILE:views_probe>)

# These two keep FRAG_TORCHSCRIPT=OFF working without a second build.
frag_script_test("only optional files use TorchScript" SCRIPT script_files_test.py)
add_library(without_torchscript OBJECT
  ${CMAKE_SOURCE_DIR}/trainer/model/export/without_torchscript.cc)
target_link_libraries(without_torchscript PRIVATE frag_options trainer_model ${TORCH_LIBRARIES})
frag_precompile(without_torchscript O0)

add_dependencies(tests probe views_probe without_torchscript)
