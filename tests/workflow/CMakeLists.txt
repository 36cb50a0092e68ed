find_package(PkgConfig REQUIRED)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pawl_support(workflow SOURCES support/world.c support/old_rows.c support/fork_audit.c
  ROOMS workflow)
target_link_libraries(support_workflow PRIVATE PkgConfig::ZSTD)
pawl_support(ledger SOURCES ledger/audit.c ledger/books.c ledger/entries.c ledger/scopes.c
  ledger/steps.c ledger/calls.c ledger/debts.c ledger/effects.c
  ledger/identities.c ledger/keys.c ROOMS workflow)
pawl_test(workflow_ledger_test SOURCES ledger/clauses_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow support_ledger)
pawl_support(play SOURCES support/play.c support/play_person.c support/play_work.c
  support/author.c support/deeds.c support/taken.c support/play_signals.c ROOMS workflow)
pawl_test(workflow_timer_owners_test SOURCES run/timer_owners_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_play support_workflow support_ledger)
pawl_test(workflow_identity_test SOURCES repair/identity_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
foreach(part forked_work batch_settle)
  pawl_test(workflow_${part}_test SOURCES repair/${part}_test.c recovery/steps.c support/driver.c
    ROOMS workflow LIBRARIES support_workflow)
endforeach()

add_subdirectory(explore)
add_subdirectory(sizes)

pawl_test(workflow_time_test SOURCES definition/time_test.c ROOMS time)
pawl_test(workflow_mistakes_test SOURCES definition/mistakes_test.c ROOMS workflow)
pawl_test(workflow_pattern_test SOURCES definition/pattern_test.c ROOMS schema)
pawl_test(workflow_dialect_test SOURCES definition/dialect_test.c ROOMS schema)
pawl_test(workflow_boundaries_test SOURCES tasks/boundaries_test.c recovery/steps.c support/driver.c
  ROOMS trial workflow LIBRARIES support_workflow)
pawl_test(workflow_until_test SOURCES tasks/until_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_attempts_test SOURCES recovery/attempts_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_writes_test SOURCES recovery/writes_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_answer_test SOURCES recovery/answer_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_unbegun_test SOURCES recovery/unbegun_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_variants_transcript_test SOURCES variants/variants_test.c
  variants/values.c variants/definitions.c variants/requests.c recovery/steps.c support/driver.c
  ../transcripts/script.c ../transcripts/transcript.c ROOMS shape workflow
  LIBRARIES support_workflow ARGS tests/transcripts/variants)
pawl_test(workflow_cron_test SOURCES definition/cron_test.c ROOMS workflow)
pawl_test(workflow_gate_test SOURCES run/gate_test.c ROOMS gate)
pawl_test(workflow_limit_test SOURCES definition/limit_test.c ROOMS definition)
pawl_test(workflow_shares_test SOURCES run/shares_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_definition_test SOURCES definition/definition_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_lint_test SOURCES definition/lint_test.c ROOMS workflow)
pawl_test(workflow_dead_code_test SOURCES definition/dead_code_test.c ROOMS workflow)
pawl_test(workflow_data_flow_test SOURCES shape/warnings_test.c ROOMS shape workflow)
pawl_test(workflow_hazards_test SOURCES shape/hazards_test.c ROOMS shape trial)
pawl_test(workflow_safe_lint_test SOURCES shape/safe_defaults_test.c ROOMS shape workflow)
pawl_test(workflow_soundness_test SOURCES shape/soundness_test.c expression/programs.c
  support/author.c ROOMS shape trial TIMEOUT 1800)
target_link_options(workflow_soundness_test PRIVATE -Wl,--wrap=wf_frame_push)
pawl_test(workflow_trial_test SOURCES definition/trial_test.c ROOMS trial)
pawl_test(workflow_chart_test SOURCES definition/chart_test.c ROOMS workflow)
pawl_test(workflow_difference_test SOURCES definition/difference_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_counterpart_test SOURCES definition/counterpart_test.c ROOMS workflow)
pawl_test(workflow_designer_name_test SOURCES definition/designer_name_test.c ROOMS definition)
pawl_test(workflow_dispatch_test SOURCES run/dispatch_test.c ROOMS workflow)
pawl_test(workflow_unconfirmed_test SOURCES run/unconfirmed_test.c ROOMS workflow)
pawl_test(workflow_parts_test SOURCES run/parts_test.c ROOMS workflow)
pawl_test(workflow_changes_test SOURCES run/changes_test.c ROOMS workflow)
pawl_test(workflow_handout_test SOURCES run/handout_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_credential_test SOURCES run/credential_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_fork_test SOURCES run/fork_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_event_fields_test SOURCES run/event_fields_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_replay_test SOURCES run/replay_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_compensation_limit_test SOURCES run/compensation_limit_test.c ROOMS workflow
  LIBRARIES support_workflow TIMEOUT 1800)
pawl_test(workflow_batch_loop_test SOURCES run/batch_loop_test.c support/inspect.c ROOMS workflow
  LIBRARIES support_workflow TIMEOUT 1800)
pawl_test(workflow_batch_renewal_test SOURCES run/batch_renewal_test.c support/inspect.c
  ROOMS workflow LIBRARIES support_workflow TIMEOUT 1800)
pawl_test(workflow_batch_migration_test SOURCES tasks/batch_migration_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_migration_data_test SOURCES shape/migration_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_loop_progress_test SOURCES tasks/loop_progress_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_batch_deploy_test SOURCES run/batch_deploy_test.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_listen_test SOURCES run/listen_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_id_queue_test SOURCES run/id_queue_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_starts_test SOURCES starts/starts_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_delay_test SOURCES starts/delay_test.c code/function.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_overdue_test SOURCES recovery/overdue_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_backlog_test SOURCES limits/backlog_test.c code/function.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_heavy(workflow_backlog_test)
pawl_test(workflow_undo_pages_test SOURCES limits/undo_pages_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_heavy(workflow_undo_pages_test)
pawl_test(workflow_slots_test SOURCES slots/slots_test.c slots/jobs.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_revoked_test SOURCES slots/revoked_test.c slots/jobs.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_checkpoint_test SOURCES run/checkpoint_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_late_failure_test SOURCES run/late_failure_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_attempts_model_test SOURCES recovery/attempts_model_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_heavy(workflow_attempts_model_test)
pawl_test(workflow_precondition_test SOURCES run/precondition_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_halt_test SOURCES recovery/halt_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_defaults_test SOURCES recovery/defaults_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_doubt_test SOURCES doubts/doubt_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_result_test SOURCES doubts/result_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_messages_test SOURCES doubts/messages_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_large_member_test SOURCES doubts/large_member_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_doubt_facts_test SOURCES doubts/facts_test.c ROOMS definition)
pawl_test(workflow_drain_test SOURCES recovery/drain_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_commit_test SOURCES recovery/commit_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_irrevocable_test SOURCES recovery/irrevocable_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_lost_commit_test SOURCES recovery/lost_commit_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_outcomes_test SOURCES recovery/outcomes_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_position_test SOURCES recovery/position_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_unknown_list_test SOURCES recovery/unknown_list_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_effects_test SOURCES recovery/effects_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_results_test SOURCES recovery/results_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_facts_test SOURCES recovery/facts_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_renewal_test SOURCES recovery/renewal_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_consequences_test SOURCES shape/consequences_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_attempt_timeout_test SOURCES recovery/attempt_timeout_test.c recovery/steps.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_overlap_test SOURCES recovery/overlap_test.c recovery/steps.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_link_test SOURCES recovery/link_test.c recovery/steps.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_deadlines_test SOURCES recovery/deadlines_test.c recovery/steps.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_note_rule_test SOURCES recovery/note_rule_test.c ROOMS workflow)
foreach(part turns operations entities cancel width context arguments fresh_state lineage runtimes
             endings misdelivery lost_results own_settlements stopping)
  pawl_test(workflow_code_${part}_test SOURCES code/${part}_test.c code/function.c support/driver.c
    ROOMS workflow LIBRARIES support_workflow)
endforeach()
pawl_test(workflow_wait_test SOURCES tasks/wait_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_human_test SOURCES tasks/human_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_human_access_test SOURCES tasks/human_access_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_contacts_test SOURCES tasks/contacts_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_requests_test SOURCES tasks/requests_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_human_options_test SOURCES tasks/human_options_test.c support/driver.c
  support/inbox.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_inbox_search_test SOURCES tasks/inbox_search_test.c support/driver.c
  support/inbox.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_detached_test SOURCES tasks/detached_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_human_random_test SOURCES tasks/human_random_test.c support/inbox.c
  ROOMS workflow LIBRARIES support_workflow TIMEOUT 1800)
pawl_test(workflow_record_test SOURCES tasks/record_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_gather_test SOURCES tasks/gather_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_sharing_test SOURCES values/sharing_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_lazy_values_test SOURCES values/lazy_values_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_value_cache_test SOURCES values/value_cache_test.c support/driver.c
  ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_attention_test SOURCES query/attention_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_run_index_test SOURCES query/run_index_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_search_test SOURCES query/search_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_signal_options_test SOURCES run/signal_options_test.c ROOMS workflow
  LIBRARIES support_workflow)
foreach(part releases schedules pages pages_random cold_children)
  pawl_test(workflow_code_${part}_test SOURCES code/${part}_test.c code/function.c support/driver.c
    ROOMS workflow LIBRARIES support_workflow)
endforeach()
pawl_test(workflow_forget_test SOURCES run/forget_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_quota_test SOURCES run/quota_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_tokens_test SOURCES run/tokens_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_greed_test SOURCES run/greed_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_heavy_test SOURCES run/heavy_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_large_test SOURCES run/large_test.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_cache_test SOURCES run/cache_test.c ROOMS workflow)
pawl_test(workflow_text_cache_test SOURCES run/text_cache_test.c ROOMS workflow)
pawl_test(workflow_event_expiry_test SOURCES run/event_expiry_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_event_budget_test SOURCES run/event_budget_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_mailbox_test SOURCES tasks/mailbox_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_redelivery_test SOURCES tasks/redelivery_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_owed_work_test SOURCES tasks/owed_work_test.c support/driver.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_handled_test SOURCES recovery/handled_test.c recovery/steps.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_fallback_test SOURCES recovery/fallback_test.c recovery/steps.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_notes_test SOURCES recovery/notes_test.c recovery/steps.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)
pawl_test(workflow_event_limits_test SOURCES run/event_limits_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_query_show_test SOURCES query/query_show_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_why_test SOURCES query/why_test.c ROOMS workflow)
pawl_test(workflow_why_rescue_test SOURCES query/why_rescue_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_query_list_test SOURCES query/query_list_test.c ROOMS workflow)
pawl_test(workflow_query_steps_test SOURCES query/query_steps_test.c ROOMS workflow)
pawl_test(workflow_query_incidents_test SOURCES query/query_incidents_test.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_query_find_test SOURCES query/query_find_test.c ROOMS workflow LIBRARIES
  support_workflow)
pawl_test(workflow_query_filter_test SOURCES query/query_filter_test.c ROOMS workflow)
pawl_test(workflow_query_events_test SOURCES query/query_events_test.c ROOMS workflow LIBRARIES
  support_workflow)
target_link_options(workflow_query_events_test PRIVATE -Wl,--wrap=suggestion_offer)
pawl_test(workflow_query_history_test SOURCES query/query_history_test.c ROOMS workflow LIBRARIES
  support_workflow TIMEOUT 600)
pawl_test(workflow_compensated_history_test SOURCES query/compensated_history_test.c ROOMS workflow
  LIBRARIES support_workflow)
pawl_test(workflow_transcript_test SOURCES run/transcript_test.c ../transcripts/transcript.c
  support/film.c support/film_show.c ROOMS workflow LIBRARIES support_workflow ARGS
  tests/transcripts/workflow)
file(GLOB language_pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/reference/language/*.md)
pawl_test(workflow_language_test SOURCES definition/language_test.c ROOMS workflow LIBRARIES
  support_workflow ARGS ${language_pages})

pawl_test(workflow_schema_test SOURCES definition/schema_test.c ROOMS workflow ARGS
  tests/vectors/json-schema)

if(NOT PAWL_FUZZ)
  add_test(NAME workflow_linter_test
           COMMAND ${PAWL_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/definition/linter_test.py
                   $<TARGET_FILE:pawl_command> ${PROJECT_SOURCE_DIR})
  add_test(NAME workflow_editor_schema_test
           COMMAND ${PAWL_PYTHON} -B
  ${CMAKE_CURRENT_SOURCE_DIR}/definition/editor_schema_test.py
                   $<TARGET_FILE:pawl_command> ${PROJECT_SOURCE_DIR})
  add_test(NAME workflow_manual_fragments_test
           COMMAND ${PAWL_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/shape/fragments_test.py
                   $<TARGET_FILE:pawl_command> ${PROJECT_SOURCE_DIR})
  add_test(NAME workflow_data_flow_examples_test
           COMMAND ${PAWL_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/shape/examples_test.py
                   $<TARGET_FILE:pawl_command> ${PROJECT_SOURCE_DIR})
  set_tests_properties(workflow_linter_test workflow_editor_schema_test PROPERTIES TIMEOUT 1800)
  # Both lint the same 20,000 documents, so only one of them runs with sanitizers.
  set_tests_properties(workflow_linter_test PROPERTIES LABELS sanitized)
  set_tests_properties(workflow_editor_schema_test PROPERTIES LABELS "plain;random")
endif()

# The examples do what their scenarios say, and nothing in them looks like a mistake.
file(GLOB example_definitions CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/examples/*/*.yaml)
list(FILTER example_definitions EXCLUDE REGEX "pipeline/(kafka|warehouse)\\.yaml$") # other formats
list(FILTER example_definitions EXCLUDE REGEX "/(hooks|pawl)\\.yaml$")
set(example_scenarios ${example_definitions})
list(FILTER example_definitions EXCLUDE REGEX "\\.test\\.yaml$")
list(FILTER example_scenarios INCLUDE REGEX "\\.test\\.yaml$")
add_test(NAME workflow_examples_lint COMMAND pawl_command def lint --strict ${example_definitions}
  ${PROJECT_SOURCE_DIR}/examples/integration/site)
add_test(NAME workflow_examples_test COMMAND pawl_command def test ${example_scenarios})

# Fewer plays where every decision costs ten times as much.
if(PAWL_SANITIZE)
  set(random_seeds 60)
elseif(PAWL_ALL_SEEDS)
  set(random_seeds 300)
else()
  set(random_seeds 30)
endif()
pawl_test(workflow_random_test SOURCES run/engine_random_test.c ROOMS workflow
  LIBRARIES support_play support_workflow support_ledger ARGS --seeds ${random_seeds} TIMEOUT 600)
add_test(NAME workflow_random_migrating_test
         COMMAND workflow_random_test --migrating --seeds ${random_seeds})
math(EXPR options_seeds "${random_seeds} / 2")
add_test(NAME workflow_random_options_test
         COMMAND workflow_random_test --options --seeds ${options_seeds})
add_test(NAME workflow_random_options_migrating_test
         COMMAND workflow_random_test --options --migrating --seeds ${options_seeds})
add_test(NAME workflow_random_options_batches_test
         COMMAND workflow_random_test --options --batches --seeds ${options_seeds})
math(EXPR shared_seeds "${options_seeds} / 8 + 1")
add_test(NAME workflow_random_shared_test
         COMMAND workflow_random_test --shared --batches --migrating --seeds ${shared_seeds})
set_tests_properties(workflow_random_shared_test PROPERTIES LABELS random TIMEOUT 1800)
add_test(NAME workflow_random_doubts_test
         COMMAND workflow_random_test --doubts --options --seeds ${options_seeds})
add_test(NAME workflow_random_doubts_safe_test
         COMMAND workflow_random_test --doubts --safe --batches --migrating
                 --seeds ${options_seeds})
add_test(NAME workflow_random_signals_test
         COMMAND workflow_random_test --signals --seeds ${options_seeds})
set_tests_properties(workflow_random_test workflow_random_migrating_test
  workflow_random_signals_test workflow_random_doubts_test workflow_random_doubts_safe_test
  workflow_random_options_test workflow_random_options_migrating_test
  workflow_random_options_batches_test PROPERTIES LABELS random TIMEOUT 1800)
pawl_failing_seeds(workflow_random_test)

pawl_mutants(workflow workflow_random_test
  fence-unchecked request-forgotten step-handed-out-twice undo-forward timer-early
  attempt-forgotten undo-doubled loop-uncounted round-unnamed
  paused-run-goes-on cancel-forgets-to-undo event-repeated
  signal-not-forwarded)

pawl_test(workflow_callback_test SOURCES run/callback_random_test.c ROOMS workflow
  LIBRARIES support_workflow ARGS --seeds 300)
pawl_mutants(callback workflow_callback_test by-key by-worker)

math(EXPR repair_seeds "${random_seeds} * 10")
pawl_test(workflow_repair_test SOURCES run/repair_random_test.c support/inspect.c
  support/shapes.c support/designs.c repair/advice.c repair/scenario.c repair/settle.c
  ROOMS workflow LIBRARIES support_workflow support_ledger ARGS --seeds ${repair_seeds})
set_tests_properties(workflow_repair_test PROPERTIES LABELS random TIMEOUT 1800)
add_test(NAME workflow_repair_batches_test
         COMMAND workflow_repair_test --batches --seeds ${repair_seeds})
add_test(NAME workflow_random_batches_test
         COMMAND workflow_random_test --batches --seeds ${random_seeds})
add_test(NAME workflow_random_migrating_batches_test
         COMMAND workflow_random_test --batches --migrating --seeds ${random_seeds})
add_test(NAME workflow_repair_families_test
         COMMAND workflow_repair_test --families --seeds ${repair_seeds})
add_test(NAME workflow_repair_blocks_test
         COMMAND workflow_repair_test --blocks --seeds ${repair_seeds})
add_test(NAME workflow_repair_effects_test
         COMMAND workflow_repair_test --effects --seeds ${random_seeds})
add_test(NAME workflow_random_safe_test
         COMMAND workflow_random_test --safe --options --seeds ${options_seeds})
add_test(NAME workflow_random_irrevocable_test
         COMMAND workflow_random_test --safe --irrevocable --migrating --seeds ${options_seeds})
add_test(NAME workflow_random_safe_migrating_test
         COMMAND workflow_random_test --safe --batches --migrating --seeds ${options_seeds})
set_tests_properties(workflow_repair_batches_test workflow_random_batches_test
  workflow_repair_effects_test workflow_repair_blocks_test
  workflow_repair_families_test workflow_random_safe_test workflow_random_safe_migrating_test
  workflow_random_irrevocable_test workflow_random_migrating_batches_test
  PROPERTIES LABELS random TIMEOUT 1800)
pawl_mutants(repair workflow_repair_test inherited-undo-replaced move-keeps-keys orphan-retried
  step-not-retried error-not-stopped scope-not-drained outcome-unnamed
  loss-noted harmless-calls
  compensation-cut accepted-step-resent)
foreach(seed 80 176 316 372 379 526 631 771 1226 8696 10892 13635 2126633324
             4000027998 1866224326 3200001232 3200013048 3200033066) # these found defects
  add_test(NAME workflow_repair_seed_${seed} COMMAND workflow_repair_test --seed ${seed})
endforeach()
add_test(NAME workflow_fork_of_abandoned_children_test
         COMMAND workflow_repair_test --families --seed 7310563)
add_test(NAME workflow_fork_of_an_unknown_outcome_test
         COMMAND workflow_repair_test --families --seed 1890854621)

pawl_heavy(workflow_batch_renewal_test workflow_greed_test workflow_heavy_test
  workflow_human_random_test workflow_renewal_test workflow_soundness_test)
pawl_test(workflow_members_test SOURCES values/members_test.c support/member_audit.c code/function.c
  support/driver.c ROOMS workflow LIBRARIES support_workflow)

# These tests run once more, with each arena allocation failing in turn (support/exhaustion.c).
set(wrapped malloc calloc realloc free arena_room_slowly arena_room_for arena_copy arena_next
  arena_string wf_decide_whole wf_query wf_query_with_reason)
list(TRANSFORM wrapped PREPEND -Wl,--wrap=)
set(transcript_args tests/transcripts/workflow)
foreach(name transcript code_operations code_entities human requests contacts inbox_search slots
             members doubt effects why_rescue query_incidents)
  get_target_property(sources workflow_${name}_test SOURCES)
  pawl_test(workflow_exhaustion_${name}_test SOURCES ${sources} support/exhaustion.c
    ROOMS workflow LIBRARIES support_workflow ARGS ${${name}_args})
  target_link_options(workflow_exhaustion_${name}_test PRIVATE ${wrapped})
  pawl_heavy(workflow_exhaustion_${name}_test)
endforeach()

# Other tests of the first tier have a case of these features.
pawl_heavy(workflow_code_pages_test workflow_compensation_limit_test)
