# The simulator. Tests run fixed seeds; scripts/hunt runs fresh ones.
add_executable(sim
  actors/actors.c check/engine/batching.c check/engine/beginnings.c check/cluster/chain.c
  check/engine/timetables.c
  actors/definitions.c world/disk.c world/events.c world/faults.c actors/follower.c
  check/engine/gating.c actors/guest.c check/cluster/handover.c check/engine/hearing.c actors/host.c
  world/host_clock.c check/engine/incidents.c actors/keeper.c world/lanes.c check/cluster/ledger.c
  actors/limits.c main.c check/cluster/membership.c actors/mender.c actors/mover.c mutants.c
  world/network.c world/node.c actors/operator.c check/cluster/passes.c check/cluster/leases.c
  world/places.c plan.c check/engine/promises.c check/engine/quotas.c world/random.c actors/reader.c
  check/cluster/reads.c world/restoration.c world/rot.c sim.c world/staging.c
  actors/starter.c totals.c check/cluster/trail.c check/engine/versions.c actors/worker.c
  actors/queued_starts.c check/engine/id_queues.c
  check/engine/checkpoints.c
  actors/workload.c actors/handlers.c actors/repairs.c actors/gateway.c actors/remote_worker.c
  actors/batch_loops.c mix.c
  world/machines.c world/rollbacks.c check/cluster/silent_workers.c
  actors/signals.c check/engine/signals.c
  actors/clerk.c check/engine/inboxes.c ../workflow/support/inbox.c
  actors/eraser.c check/engine/erasures.c
  on_call/settler.c on_call/settlements.c on_call/withdrawer.c on_call/withdrawals.c
  large/members.c large/uploader.c ../workflow/support/member_audit.c
  overflow/books.c overflow/sender.c overflow/starts.c
  requests/requester.c
  actors/captures.c formation/check.c formation/growth.c formation/member.c formation/run.c
  actors/gatherings.c check/engine/gathered.c
  actors/documents.c check/engine/documents.c actors/shared_forks.c
  run_limits/books.c run_limits/handlers.c run_limits/starts.c
  functions/programs.c functions/starts.c functions/wide.c
  actors/families.c actors/values.c ../workflow/support/shapes.c
  actors/processes.c ../workflow/support/designs.c)
target_link_libraries(sim PRIVATE pawl_replica pawl_cluster pawl_backup pawl_client support_ledger)

pawl_test(checkers_test SOURCES check/checkers_test.c
  ../workflow/support/driver.c ../workflow/recovery/steps.c ROOMS replica
  LIBRARIES support_replica support_workflow support_ledger)

# sim_test(NAME LABEL ARGUMENT...)
function(sim_test name label)
  add_test(NAME sim_${name} COMMAND sim ${ARGN})
  set_tests_properties(sim_${name} PROPERTIES LABELS "${label}" TIMEOUT 3600)
endfunction()

sim_test(failing_seeds seeds --seed-file ${CMAKE_CURRENT_SOURCE_DIR}/failing_seeds.txt)
sim_test(seeds_from_1 "seeds;heavy" --seeds 30 --from 1)
sim_test(seeds_all_workloads seeds --seeds 3 --from 1 --with all --without overflow)
sim_test(seeds_overflow search --seeds 20 --from 1 --with overflow)
# A batch of 200 or more also checks that every kind of fault occurs.
sim_test(seeds_from_31 search --seeds 385 --from 31)
sim_test(seeds_from_416 search --seeds 385 --from 416)
sim_test(seeds_chaos search --seeds 12 --from 1 --chaos --with functions)
sim_test(seeds_formation search --seeds 300 --formation)
set_tests_properties(sim_seeds_from_31 sim_seeds_from_416 PROPERTIES COST 1000)
set_tests_properties(sim_seeds_from_1 sim_seeds_from_31 sim_seeds_from_416 PROPERTIES
  FAIL_REGULAR_EXPRESSION "(workload [a-z-]+|by an exit|may fail with) +0\n")
set_tests_properties(sim_seeds_all_workloads PROPERTIES
  FAIL_REGULAR_EXPRESSION
    "(through gateways|tasks (decided|reassigned|released)|with children|or restored|settled) +0\n")

if(PAWL_MUTANTS)
  add_test(NAME sim_tools COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/tools_test.sh $<TARGET_FILE:sim>)
  set_tests_properties(sim_tools PROPERTIES LABELS "seeds;heavy" TIMEOUT 1800)
endif()
pawl_mutants(sim sim)
