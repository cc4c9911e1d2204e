# SPDX-License-Identifier: Apache-2.0
frag_test(rounds
  SOURCES aggregate_test.cc coordination/acceptance_test.cc coordination/job_report_test.cc
          coordination/jobs_test.cc coordination/leases_test.cc coordination/measurements_test.cc
          coordination/membership_test.cc coordination/parts_test.cc coordination/places_test.cc
          coordination/retention_test.cc coordination/rounds_test.cc coordination/speeds_test.cc
          coordination/queue_test.cc coordination/screening_test.cc tensor_changes_test.cc
          coordinator_async_random_test.cc coordinator_async_test.cc coordinator_control_test.cc
          coordinator_computing_test.cc
          coordinator_evaluation_test.cc coordinator_keeping_test.cc coordinator_parts_test.cc
          coordinator_random_test.cc coordinator_results_test.cc coordinator_test.cc dgc_test.cc
          local_settings_test.cc messages_test.cc ordered_work_test.cc result_check_test.cc
          result_reader_test.cc result_writer_test.cc rules_test.cc
          ../weights/half_test.cc ../weights/model_weights_test.cc ../weights/safetensors_test.cc
  USES rounds)
