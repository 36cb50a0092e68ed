/* Dry runs of operator commands for queries, so that `why` uses the rules of the engine itself. */
#include "proto/memory/arena_try.h"
#include "workflow/run/control/control.h"

struct probing {
    struct decide *decide;
    struct command_context *context;
    struct control_probe *probe_out;
};

static enum pawl_error probe_decide(void *user)
{
    const struct probing *probing = user;
    struct decide *decide = probing->decide;
    struct run run;
    TRY(wf_run_load(decide, decide->command->control.run, &run));
    probing->context->now_us = decide->begun_us =
        run.row.ended_us != 0 ? run.row.ended_us : run.row.started_us;
    const enum pawl_error error = wf_control_carry_out(decide, &run);
    if (error != PAWL_E_CONFLICT)
        return error == PAWL_E_NO_MEMORY || error == PAWL_E_CORRUPT ? error : PAWL_OK;
    *probing->probe_out = (struct control_probe){
        .is_rejected = true,
        .reason_name = decide->decision->reason.name,
        .fails_again = run.is_reopened ? wf_has_fault(&run) : run.stopped_by.size > 0,
        .reason = arena_copy(decide->arena, bytes_string(decide->decision->diag.text))};
    return PAWL_OK;
}

enum pawl_error wf_control_probe(struct engine *engine, const struct changes *rows, uint32_t level,
                                 struct buffer *scratch, const struct msg_control *control,
                                 struct control_probe *probe_out)
{
    struct dispatch *no_workers = dispatch_new();
    struct command command = {.kind = CMD_CONTROL, .control = *control};
    command.control.continues_overdue = true; /* a query has no clock, so `why` adds that later */
    struct command_context context = {
        .index = INT64_MAX, .level = level, .dispatch = no_workers, .arena = rows->arena};
    struct decision decision = {.answer = value_null, .draft = {.arena = rows->arena}};
    struct decide decide = {.engine = engine,
                            .command = &command,
                            .context = &context,
                            .arena = rows->arena,
                            .scratch = scratch,
                            .decision = &decision,
                            .changes = {.view = rows->view, .arena = rows->arena},
                            .arena_begin = rows->arena->used,
                            .fuel_end = MOVE_FUEL};
    const size_t scratch_size = scratch->size;
    *probe_out = (struct control_probe){.is_rejected = false};
    if (no_workers == NULL)
        return PAWL_E_NO_MEMORY;
    const enum pawl_error error =
        arena_try(rows->arena, probe_decide, &(struct probing){&decide, &context, probe_out});
    scratch->size = scratch_size;
    dispatch_free(no_workers);
    return error;
}
