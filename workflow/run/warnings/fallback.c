#include "workflow/run/warnings/fallback.h"

#include "workflow/run/decision/loop.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/warnings/watch.h"

static enum pawl_error recorded_raise(struct decide *decide, struct run *run,
                                      const struct token *token, const struct task *task)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;

    for (size_t i = 0; i < list->count; i++) {
        if (events[i].kind != EV_INCIDENT_RAISED || !bytes_equal(events[i].task, task->pointer))
            continue;

        const struct doubt doubt = doubt_unpack(events[i].value);
        struct bytes items = {};
        TRY(wf_loop_indices(decide, run, token, &items));
        if (doubt_is_of_catch(&doubt) && bytes_equal(events[i].items, items))
            return wf_doubt_raise(decide, run, task,
                                  (struct doubt){.check = doubt.check, .subject = doubt.subject});
    }
    return PAWL_OK;
}

/* A failure at which the run has stopped is no mere note, even if a cancel ends the incident. */
static enum pawl_error note_revoke(struct decide *decide, struct run *run, struct bytes key)
{
    struct unknown_step *entry = NULL;
    if (run->row.unknown_count > 0)
        TRY(wf_unknown_find(decide, run, key, &entry));
    if (entry == NULL || entry->step == 0 || entry->is_interrupted)
        return PAWL_OK;
    return wf_unknown_handle(decide, run, entry->step, false);
}

enum pawl_error wf_fallback_check(struct decide *decide, struct run *run, const struct token *token)
{
    if (run->row.caught_count == 0 && run->reliving == NULL)
        return PAWL_OK;

    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct caught_place place = {token->frames, token->frame_count - 1, task};
    if (run->reliving != NULL)
        return recorded_raise(decide, run, token, task);
    if (run_is_cleaning_up(&run->row) || WF_MUTANT(CATCH_FORGOTTEN))
        return PAWL_OK;

    for (;;) { /* each pass deletes a record, or returns */
        struct caught_view view;
        struct caught_obstacle obstacle;
        TRY(wf_caught_view(decide, run, &view));
        TRY(wf_caught_obstacle_find(&view, place, &obstacle));
        if (obstacle.check == DOUBT_NONE)
            return wf_caught_sweep(decide, run, place);

        const enum pawl_error error =
            wf_doubt_raise(decide, run, task,
                           (struct doubt){.check = obstacle.check, .subject = obstacle.subject});
        if (error == PAWL_E_DOUBT)
            TRY(note_revoke(decide, run, obstacle.key));
        TRY(error);
        TRY(wf_caught_delete(decide, run, obstacle.key));
    }
}

static struct caught_place place_of(const struct definition *definition,
                                    const struct token_row *token)
{
    return (struct caught_place){token->frames.elements, (uint32_t)token->frames.count,
                                 definition->tasks[token->task]};
}

enum pawl_error wf_fallback_find(const struct caught_view *view, const struct token_row *token,
                                 struct doubt *doubt_out, struct caught_obstacle *obstacle_out)
{
    *doubt_out = (struct doubt){.check = DOUBT_NONE};
    *obstacle_out = (struct caught_obstacle){.check = DOUBT_NONE};
    if (branch_state_of(token).tag != BRANCH_FAILED || branch_parked_move(token) != MOVE_ENTER)
        return PAWL_OK;

    struct incident_row incident;
    TRY(changes_get_row(view->rows, TABLE_INCIDENT,
                        key_run_number(view->rows->arena, view->run, token->incident),
                        &schema_incident_row, &incident));
    const struct doubt doubt = doubt_unpack(incident.doubt);
    if (!doubt_is_of_catch(&doubt))
        return PAWL_OK;

    *doubt_out = doubt;
    return wf_caught_obstacle_find(view, place_of(view->definition, token), obstacle_out);
}

enum pawl_error wf_fallback_skip(struct decide *decide, struct run *run, const struct token *token)
{
    struct token_row row = token->row;
    row.frames = (struct list){token->frames, token->frame_count};
    if (run->row.caught_count == 0)
        return PAWL_OK;

    struct caught_view view;
    struct doubt doubt;
    struct caught_obstacle obstacle;
    TRY(wf_caught_view(decide, run, &view));
    TRY(wf_fallback_find(&view, &row, &doubt, &obstacle));
    return obstacle.check == DOUBT_CAUGHT_EFFECT ? wf_caught_delete(decide, run, obstacle.key)
                                                 : PAWL_OK;
}
