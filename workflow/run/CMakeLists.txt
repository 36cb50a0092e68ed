pawl_room(run
  SOURCES
    start.c deploy.c report.c timer.c lease.c ready.c clock.c
    control.c cancel.c pause.c mend.c reopen.c set.c move.c migrate.c fork.c branch.c replay.c
    forget.c retain.c retention.c child.c errand.c fire.c
    schedule.c schedule_rows.c schedule_events.c
    credential.c permit.c audit.c act.c allot.c quota.c
    advance.c raise.c failure.c limit.c ending.c journal.c request.c compensate.c retry.c step.c
    undo.c run.c token.c value.c evaluate.c ask.c heavy.c computation.c visit.c name.c correction.c
    timer_rows.c queue.c verdict.c turns.c
    throttle.c declared.c priority.c shed.c batch.c batch_step.c
    event.c event_expiry.c topics.c listening.c coming.c listen.c look.c publish.c
    attributes.c decision.c fault.c sum.c cache.c dispatch.c mutant.c
  ROOMS filter definition schema expression rows gate proto)
target_compile_definitions(pawl_run PRIVATE PAWL_VERSION="${PROJECT_VERSION}")
