# SPDX-License-Identifier: Apache-2.0
#
# Tests of trainer/model/portable/, in the runtimes of tests/install-others.
frag_script_test("a portable graph classifies images as predict does" PRELOADED
  SCRIPT images_test.py ARGS $<TARGET_FILE:views_probe>)
frag_script_test("a portable graph maps pixels and tiles, also in OpenCV" PRELOADED
  SCRIPT maps_test.py ARGS $<TARGET_FILE:views_probe>)
