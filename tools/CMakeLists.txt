# SPDX-License-Identifier: Apache-2.0
frag_program(frag
  SOURCES cache.cc check.cc cut.cc diff.cc doctor.cc fetch.cc info.cc main.cc mirror.cc
          mirror_options.cc
          pack.cc plan.cc preview.cc report.cc sample.cc sample_options.cc sign.cc
          split.cc split_table.cc synth.cc update.cc verify.cc withdraw.cc workbench.cc
  USES api cli cutting features fetching hosting pages recipe_options)
add_dependencies(frag frag-workbench)
file(RELATIVE_PATH workbench_path /${CMAKE_INSTALL_BINDIR} /${FRAG_HELPER_DIR}/frag-workbench)
target_compile_definitions(frag PRIVATE FRAG_WORKBENCH_PATH="${workbench_path}")

configure_file(frag-mirror@.service.in frag-mirror@.service @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/frag-mirror@.service frag-mirror@.timer
        DESTINATION lib/systemd/system)
install(FILES frag-mirror.sysusers.conf DESTINATION lib/sysusers.d RENAME frag-mirror.conf)
install(FILES frag-mirror.tmpfiles.conf DESTINATION lib/tmpfiles.d RENAME frag-mirror.conf)
