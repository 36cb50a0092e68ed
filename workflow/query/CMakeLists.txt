pawl_room(query
  SOURCES
    query.c answer.c event.c events.c show.c history.c definitions.c credentials.c expired.c why.c
    why_tell.c workers.c find.c names.c candidates.c source.c incidents.c retention.c steps.c past.c
    schedules.c limits.c batching.c batches.c census.c quotas.c
  ROOMS run filter definition rows gate proto)
