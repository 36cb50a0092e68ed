# The simulator. Tests run fixed seeds; scripts/hunt runs fresh ones.
add_executable(sim
  actors/actors.c check/engine/batching.c check/engine/beginnings.c check/cluster/chain.c
  actors/definitions.c world/disk.c world/events.c world/faults.c actors/follower.c
  check/engine/gating.c actors/guest.c check/cluster/handover.c check/engine/hearing.c actors/host.c
  world/host_clock.c check/engine/incidents.c actors/keeper.c world/lanes.c check/cluster/ledger.c
  actors/limits.c main.c check/cluster/membership.c actors/mender.c actors/mover.c mutants.c
  world/network.c world/node.c actors/operator.c check/cluster/passes.c
  world/places.c plan.c check/engine/promises.c check/engine/quotas.c world/random.c actors/reader.c
  check/cluster/reads.c world/restoration.c world/rot.c sim.c world/staging.c
  actors/starter.c totals.c check/cluster/trail.c check/engine/versions.c actors/worker.c
  actors/queued_starts.c check/engine/id_queues.c
  check/engine/checkpoints.c
  actors/workload.c actors/handlers.c actors/repairs.c actors/gateway.c actors/remote_worker.c
  actors/batch_loops.c
  actors/signals.c check/engine/signals.c
  actors/clerk.c check/engine/inboxes.c ../workflow/support/inbox.c
  actors/eraser.c check/engine/erasures.c
  actors/captures.c formation/check.c formation/growth.c formation/member.c formation/run.c
  actors/gatherings.c check/engine/gathered.c
  actors/documents.c check/engine/documents.c
  ../workflow/support/effects.c)
target_link_libraries(sim PRIVATE pawl_replica pawl_cluster pawl_backup pawl_client)

add_test(NAME sim_failing_seeds
         COMMAND sim --seeds 1 --seed-file ${CMAKE_CURRENT_SOURCE_DIR}/failing_seeds.txt)
set_tests_properties(sim_failing_seeds PROPERTIES LABELS seeds TIMEOUT 1800)

# A batch has to be large enough for the check that every kind of fault occurs.
add_test(NAME sim_seeds_from_1 COMMAND sim --seeds 250 --from 1)
set_tests_properties(sim_seeds_from_1 PROPERTIES LABELS search TIMEOUT 3600 COST 1000)
add_test(NAME sim_seeds_from_251 CONFIGURATIONS long COMMAND sim --seeds 250 --from 251)
set_tests_properties(sim_seeds_from_251 PROPERTIES LABELS long TIMEOUT 3600)
# Seeds from QUEUE_SEED_FIRST (plan.h) on have queued starts.
add_test(NAME sim_seeds_queued_starts COMMAND sim --seeds 20 --from 270000000000)
set_tests_properties(sim_seeds_queued_starts PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from ERASER_SEED_FIRST (plan.h) on delete versions and children, and store receipts.
add_test(NAME sim_seeds_erasures COMMAND sim --seeds 20 --from 210000000000)
set_tests_properties(sim_seeds_erasures PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from DETACHED_SEED_FIRST (plan.h) on have detached steps.
add_test(NAME sim_seeds_detached COMMAND sim --seeds 20 --from 160000000000)
set_tests_properties(sim_seeds_detached PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from HUMAN_SEED_FIRST (plan.h) on also have human tasks.
add_test(NAME sim_seeds_human_tasks COMMAND sim --seeds 10 --from 161000000000)
set_tests_properties(sim_seeds_human_tasks PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from BATCH_LOOP_SEED_FIRST (plan.h) on have concurrent loops.
add_test(NAME sim_seeds_batch_loops COMMAND sim --seeds 20 --from 350000000000)
set_tests_properties(sim_seeds_batch_loops PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from SIGNAL_SEED_FIRST (plan.h) on have signals with start and with replies.
add_test(NAME sim_seeds_signals COMMAND sim --seeds 20 --from 314000000000)
set_tests_properties(sim_seeds_signals PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from CHECKPOINT_SEED_FIRST (plan.h) on have workers that save checkpoints.
add_test(NAME sim_seeds_checkpoints COMMAND sim --seeds 10 --from 230000000000)
set_tests_properties(sim_seeds_checkpoints PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from CAPTURE_SEED_FIRST (plan.h) on have late failures of steps, and respelled retries.
add_test(NAME sim_seeds_captures COMMAND sim --seeds 20 --from 400000000000)
set_tests_properties(sim_seeds_captures PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from DOCUMENT_SEED_FIRST (plan.h) on have large values that share their unchanged parts.
add_test(NAME sim_seeds_documents COMMAND sim --seeds 15 --from 130000000000)
set_tests_properties(sim_seeds_documents PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from GATHER_SEED_FIRST (plan.h) on have runs that gather events.
add_test(NAME sim_seeds_gatherings COMMAND sim --seeds 15 --from 120000000000)
set_tests_properties(sim_seeds_gatherings PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from BUDGET_SEED_FIRST (plan.h) on have small event budgets.
add_test(NAME sim_seeds_event_budget COMMAND sim --seeds 20 --from 500000000000)
set_tests_properties(sim_seeds_event_budget PROPERTIES LABELS search TIMEOUT 3600 COST 100)
# Seeds from REMOTE_SEED_FIRST (plan.h) on have remote workers.
add_test(NAME sim_seeds_remote COMMAND sim --seeds 80 --from 1000000000000)
set_tests_properties(sim_seeds_remote PROPERTIES LABELS search TIMEOUT 3600 COST 400)
# Seeds from RECYCLING_SEED_FIRST on also recycle log segments.
add_test(NAME sim_seeds_recycling COMMAND sim --seeds 30 --from 2000000000000)
set_tests_properties(sim_seeds_recycling PROPERTIES LABELS search TIMEOUT 3600 COST 150)
# Seeds from FORMATION_SEED_FIRST (formation/run.h) on form clusters from empty disks.
add_test(NAME sim_seeds_formation COMMAND sim --seeds 300 --from 3000000000000)
set_tests_properties(sim_seeds_formation PROPERTIES LABELS search TIMEOUT 3600)

pawl_mutants(sim sim)
