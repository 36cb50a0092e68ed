# The simulator. Seeds of a test run are derived from the commit, so that every commit looks at new
# ones.
set(PAWL_SIM_SEEDS 300 CACHE STRING "Seeds that ctest runs through the simulator")
set(PAWL_MUTANT_SEEDS 2000 CACHE STRING "Seeds that a deliberate defect may survive")

find_package(Git QUIET)
set(PAWL_SIM_FROM 1)
if(GIT_FOUND)
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --short=8 HEAD
                  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                  OUTPUT_VARIABLE PAWL_SIM_COMMIT OUTPUT_STRIP_TRAILING_WHITESPACE
                  ERROR_QUIET RESULT_VARIABLE PAWL_SIM_NO_COMMIT)
  if(PAWL_SIM_NO_COMMIT EQUAL 0)
    math(EXPR PAWL_SIM_FROM "0x${PAWL_SIM_COMMIT}")
  endif()
endif()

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
  actors/workload.c actors/handlers.c)
target_link_libraries(sim PRIVATE pawl_replica pawl_backup pawl_client)

# Two halves, for two cores.
math(EXPR PAWL_SIM_HALF "(${PAWL_SIM_SEEDS} + 1) / 2")
math(EXPR PAWL_SIM_MIDDLE "${PAWL_SIM_FROM} + ${PAWL_SIM_HALF}")
add_test(NAME sim_seeds
         COMMAND sim --seeds ${PAWL_SIM_HALF} --from ${PAWL_SIM_FROM}
                 --seed-file ${CMAKE_CURRENT_SOURCE_DIR}/failing_seeds.txt)
add_test(NAME sim_more_seeds COMMAND sim --seeds ${PAWL_SIM_HALF} --from ${PAWL_SIM_MIDDLE})
set_tests_properties(sim_seeds sim_more_seeds PROPERTIES LABELS sim TIMEOUT 3600)

if(PAWL_MUTANTS)
  add_test(NAME sim_mutants COMMAND ${PROJECT_SOURCE_DIR}/scripts/sim-mutants $<TARGET_FILE:sim>
                                    ${PAWL_MUTANT_SEEDS})
  # It takes both for itself.
  set_tests_properties(sim_mutants PROPERTIES LABELS sim TIMEOUT 3600 PROCESSORS 2)
endif()
