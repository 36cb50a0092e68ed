/* Submitting a request. The requester chooses only the definition and the input. The request ID,
 * which is also the workflow ID, is hashed with the requester, so it cannot name another's run. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "proto/value/handle.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/start.h"
#include "workflow/run/forms/comparison.h"
#include "workflow/run/forms/own_files.h"
#include "workflow/run/forms/submission.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/storage/request_record.h"

enum { INPUT_BYTES_MAX = 64 << 10 };

static struct id128 requester_get(const struct decide *decide)
{
    assert(decide->context->by != NULL);
    const struct task_viewer viewer = task_viewer_of(decide->context->by);
    return requester_of(&viewer);
}

/* A field outside the form could set data that the definition trusts, such as `approved`. */
static enum pawl_error fields_check(struct bytes schema, struct bytes input, struct pawl_diag *diag)
{
    const struct bytes fields = value_map_part(schema, BYTES_LITERAL("properties"));
    struct node_pair pair;
    if (input.size > INPUT_BYTES_MAX || value_has_handle(input)) /* no check can see into one */
        return diag_fail(diag, PAWL_E_LIMIT,
                         "the input has %zu bytes, and the limit is %d; nothing was submitted",
                         (size_t)value_whole_size(input), INPUT_BYTES_MAX);
    if (value_kind_of(input) != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the input must be an object; nothing was submitted");
    for (struct node_pairs at = node_pairs_of(input); node_pair_next(&at, &pair);)
        if (value_map_part(fields, pair.key).size == 0)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the form has no field '%.*s'; nothing was submitted",
                             TEXT_OF(pair.key));
    return PAWL_OK;
}

static enum pawl_error input_check(struct decide *decide, struct run *run, struct bytes schema)
{
    const enum pawl_error error =
        wf_schema_hold(decide, run, schema, decide->command->start.input, "input");
    return error == PAWL_E_EXPRESSION ? wf_input_reject(decide, "nothing was submitted") : error;
}

/* Keeps `title` unless the definition computes one. A requester cannot correct its errors. */
static enum pawl_error title_render(struct decide *decide, struct run *run, struct bytes *title)
{
    const struct place place = {.token = run->tokens, .dot = decide->command->start.input};
    struct bytes value;
    if (run->definition->request_title == NULL)
        return PAWL_OK;
    const enum pawl_error error =
        wf_render(decide, run, &place, run->definition->request_title, &value);
    if (error == PAWL_OK)
        *title = value;
    decide->fault = (struct fault){.step = 0};
    return error == PAWL_E_EXPRESSION ? PAWL_OK : error;
}

static enum pawl_error requester_record(struct decide *decide, struct run *run)
{
    const struct id128 requester = requester_get(decide);
    struct bytes title = value_null, submission;
    TRY(title_render(decide, run, &title));
    TRY(wf_record_submission(decide, run->definition->value, id128_bytes(&requester), title,
                             &submission));
    return wf_submission_add(decide, run, submission);
}

/* The address of the credential replaces whatever the requester has entered. */
static enum pawl_error email_fill(struct decide *decide, struct bytes schema, struct bytes *input)
{
    const struct bytes email = decide->context->by->email;
    struct node_pairs fields = node_pairs_of(value_map_part(schema, BYTES_LITERAL("properties")));
    struct bytes filled;
    if (email.size == 0)
        return PAWL_OK;

    const struct counted map = counted_map(decide->scratch);
    for (struct node_pair field; node_pair_next(&fields, &field);)
        if (request_field_is_email(field.value)) {
            pack_string(decide->scratch, field.key);
            pack_string(decide->scratch, email);
        }
    counted_close(map);
    TRY(wf_scratch_take(decide, map.head, &filled));
    return wf_lay_over(decide, *input, filled, input);
}

/* `filled` is the command with the completed input. A repetition is compared with the original. */
static enum pawl_error run_start(struct decide *decide, struct command *filled,
                                 struct id128 *run_out)
{
    const struct command *original = decide->command;
    struct msg_start *start = &filled->start;
    struct pawl_diag *diag = &decide->decision->diag;
    struct request_form form;
    struct run run;
    TRY(wf_request_form_find(&decide->changes, start->namespace_name, start->definition, &form,
                             diag));
    TRY(fields_check(form.schema, start->input, diag));
    TRY(wf_own_files_check(decide, start->namespace_name, start->input, bytes_of(NULL, 0),
                           "nothing was submitted"));
    TRY(email_fill(decide, form.schema, &start->input));

    decide->command = filled;
    TRY(wf_run_new(decide, &run));
    TRY(input_check(decide, &run, form.schema));
    TRY(wf_comparisons_check(decide, form.schema, start->input, "nothing was submitted"));
    decide->command = original;
    TRY(wf_request_keep(decide, &(struct request_row){.run = run.id}));

    decide->command = filled;
    TRY(wf_run_enter(decide, &run));
    TRY(wf_slot_claim(decide, &run));
    TRY(requester_record(decide, &run));
    run.has_caller = false; /* the input fits the form, so any other error needs an operator */
    TRY(wf_advance(decide, &run));
    *run_out = run.id;
    return wf_run_finish(decide, &run);
}

/* A client with the permission `start` can use any request ID, including a hashed one. */
static enum pawl_error replay_check(struct decide *decide, struct id128 run)
{
    struct run_row row;
    const enum pawl_error error = find_run(&decide->changes, run, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return wf_submission_is_of(&row, requester_get(decide)) ? PAWL_OK : PAWL_E_CONFLICT;
}

static enum pawl_error submit_once(struct decide *decide)
{
    struct request_row request;
    struct command *filled = ARENA_NEW(decide->arena, struct command);
    bool is_known;

    *filled = *decide->command;
    TRY(wf_request_find(decide, &request, &is_known));
    TRY(is_known ? replay_check(decide, request.run) : run_start(decide, filled, &request.run));
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2);
    pack_pair_id(decide->scratch, "id", request.run);
    pack_pair_string(decide->scratch, "namespace", decide->command->start.namespace_name);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

enum pawl_error wf_submit(struct decide *decide)
{
    const struct command *asked = decide->command;
    const struct bytes space = asked->start.namespace_name;
    TRY(wf_permit(decide, space));
    if (id128_is_none(asked->request))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "the request has no request id");
    const struct command start = {
        .kind = CMD_START,
        .verb = asked->verb,
        .request = requester_request_id(requester_get(decide), asked->request),
        .session = asked->session,
        .start = {.namespace_name = space.size > 0 ? space : BYTES_LITERAL("default"),
                  .definition = asked->start.definition,
                  .input = asked->start.input.size > 0 ? asked->start.input : value_empty_map,
                  .on_reuse = ON_REUSE_REJECT}};
    const enum pawl_error error = wf_decide_instead(decide, &start, submit_once);
    if (error != PAWL_E_CONFLICT && error != PAWL_E_EXISTS)
        return error;
    decide->decision->answer = value_null; /* it names the other run */
    return wf_request_reject(decide, false,
                             BYTES_LITERAL("for an earlier request; nothing was submitted"));
}
