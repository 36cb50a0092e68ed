pawl_test(raft_quorum_test SOURCES quorum_test.c ROOMS raft)
pawl_test(raft_log_test SOURCES log_test.c ROOMS raft)
pawl_test(raft_peer_test SOURCES peer_test.c ROOMS raft)
pawl_test(raft_message_test SOURCES message_test.c ROOMS raft)
pawl_test(raft_step_test SOURCES step_test.c ROOMS raft)
pawl_test(raft_lost_test SOURCES lost_test.c ROOMS raft)
pawl_test(raft_rollback_test SOURCES rollback_test.c ROOMS raft)
pawl_test(raft_transcript_test SOURCES transcript_test.c ../transcripts/transcript.c film.c host.c
  show.c
          ROOMS raft ARGS tests/transcripts/raft)

# Fewer worlds where every step costs ten times as much.
if(PAWL_SANITIZE)
  set(random_seeds 150)
elseif(PAWL_ALL_SEEDS)
  set(random_seeds 20000)
else()
  set(random_seeds 2000)
endif()
pawl_test(raft_random_test SOURCES raft_random_test.c world.c world_check.c host.c
          mutant_names.c ROOMS raft
          ARGS --seeds ${random_seeds} TIMEOUT 1800)
# All of a small space; a smaller one in the builds that are not optimised for searches.
if(NOT PAWL_ALL_SEEDS)
  set(explore_bounds --terms 1)
endif()
pawl_test(raft_explore_test
          SOURCES explore_test.c explore_cluster.c explore_node.c explore_index.c show.c
                  mutant_names.c
          ROOMS raft ARGS ${explore_bounds} TIMEOUT 1800)
pawl_test(raft_failover_test SOURCES failover_test.c host.c ROOMS raft TIMEOUT 1800)

set_tests_properties(raft_random_test raft_explore_test PROPERTIES LABELS random)
pawl_failing_seeds(raft_random_test)

pawl_mutants(raft raft_random_test
  commit-prior-term count-self-early late-sync-counts read-early read-round-reused
  vote-unsynced vote-older-log vote-of-earlier-term stranger-ignored change-early
  configuration-kept configuration-forgotten joint-half joint-left-early learner-counts
  leaver-leads removed-campaigns resigned-campaigns transfer-proposes transfer-late
  probe-waited-for window-bytes-kept window-lost uncommitted-kept configuration-cut)

if(PAWL_MUTANTS)
  # Those of elections and membership also by the shortest way to them.
  set(explored_elections commit-prior-term count-self-early late-sync-counts vote-unsynced
      vote-older-log vote-of-earlier-term)
  set(explored_transfers transfer-proposes transfer-late resigned-campaigns)
  set(explored_transfers_bounds --entries 3 --messages 2 --proposals 1)
  set(explored_joining stranger-ignored change-early joint-left-early configuration-forgotten
      learner-counts)
  set(explored_replacing joint-half leaver-leads removed-campaigns learner-refuses-vote)
  set(explored_leaving configuration-kept)
  foreach(scenario elections transfers joining replacing leaving)
    foreach(mutant ${explored_${scenario}})
      add_test(NAME raft_explore_mutant_${mutant}
               COMMAND raft_explore_test ${scenario} --mutant ${mutant}
                       ${explored_${scenario}_bounds})
      set_tests_properties(raft_explore_mutant_${mutant} PROPERTIES LABELS search TIMEOUT 1800)
    endforeach()
  endforeach()
endif()
