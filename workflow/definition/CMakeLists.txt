pawl_room(definition
  SOURCES
    attribute.c definition.c
    document.c kind.c task.c flow.c function.c policy.c template.c variable.c node.c
    duration.c problem.c version.c time.c counterpart.c connector.c secret.c shape.c uri.c
    zone.c cron.c schedule.c limit.c priority.c
    chart.c difference.c event_filter.c event_strategy.c finding.c trap.c bundle.c elsewhere.c
  ROOMS schema expression gate proto)
