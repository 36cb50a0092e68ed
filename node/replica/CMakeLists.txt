pawl_room(replica
  SOURCES acts.c attaching.c backup_page.c backups.c batches.c callers.c changes.c clients.c
          cluster_clock.c commands.c compacting.c comparing.c computing.c configuration.c
          connections.c consensus.c credentials.c entry_cache.c feeds.c fences.c filling.c
          fitness.c flow.c flows.c flush.c backlog.c
          forgetting.c forks.c handouts.c heartbeats.c held_log.c id_map.c inspect.c jobs.c leases.c
          loads.c log_queue.c members.c metrics.c mutant.c open.c origin.c outcomes.c page_jobs.c
          pages.c passing.c pressure.c
          quarantine.c reads.c registry.c replica.c restore.c role.c rounds.c
          scrubbing.c sessions.c status.c stopped.c surveys.c tally.c timekeeper.c timer_lines.c
          timers.c
          transfer.c waiting.c window.c withdrawn.c
  ROOMS raft workflow backup store log proto)
