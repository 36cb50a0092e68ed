pawl_room(rows
  SOURCES attribute.c batch.c changes.c expired.c shelf.c past.c find.c run_status.c event.c topic.c
    state.c key.c quota.c
  ROOMS proto)
