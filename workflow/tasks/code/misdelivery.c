#include "workflow/tasks/code/misdelivery.h"

#include "workflow/definition/read/node.h"
#include "workflow/run/addressing/unfit_messages.h"
#include "workflow/run/warnings/watch.h"

enum { UNFIT_TYPES_MAX = 64 };

static enum pawl_error unfit_list(struct decide *decide, struct run *run, struct bytes types)
{
    if (types.size == 0 || value_kind_of(types) != VALUE_ARRAY)
        return PAWL_OK;

    struct node_elements at = node_elements_of(types);
    struct bytes each, type;
    for (size_t i = 0; i < UNFIT_TYPES_MAX && node_element_next(&at, &each); i++)
        if (value_string(each, &type))
            TRY(wf_unfit_type_list(decide, run, run->definition->tasks[CODE_FUNCTION],
                                   utf8_cut(type, EVENT_TYPE_BYTES_MAX)));
    return PAWL_OK;
}

/* The turn stands, and its operations start. Only the lane of the turn steps stops. */
static enum pawl_error repetition_doubt(struct decide *decide, struct run *run, struct bytes wait)
{
    const struct code_row *code = run_code(&run->row);
    struct token *lane = run->tokens;
    if (wait.size == 0 || code->phase != CODE_RUNNING || code->ending != ENDING_NONE)
        return PAWL_OK;

    const struct doubt doubt = {
        .check = DOUBT_REPEATED_WAIT,
        .subject = utf8_cut(value_map_string(wait, BYTES_LITERAL("type")), EVENT_TYPE_BYTES_MAX),
        .expression = utf8_cut(value_map_string(wait, BYTES_LITERAL("source")), NAME_BYTES_MAX)};
    const struct doubt_watch outer = decide->watch;
    struct doubts doubts = {};
    decide->watch = (struct doubt_watch){.token = lane, .kept = &doubts};
    const enum pawl_error error =
        wf_doubt_raise(decide, run, run->definition->tasks[CODE_FUNCTION], doubt);
    decide->watch = outer;
    TRY(error);
    TRY(wf_doubts_defer(decide, lane, doubts));

    /* Steps can carry all further turns, so an idle lane might never move by itself. */
    if (doubts.count > 0 && wf_token_state(lane).tag == BRANCH_LISTENING)
        wf_token_resume(lane, 0);
    return PAWL_OK;
}

enum pawl_error code_misdelivery_note(struct decide *decide, struct run *run, struct bytes memo)
{
    TRY(unfit_list(decide, run, value_map_part(memo, BYTES_LITERAL("unfitMessages"))));
    return repetition_doubt(decide, run, value_map_part(memo, BYTES_LITERAL("repeatedWait")));
}
