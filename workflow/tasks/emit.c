/* emit: publishes an event to whoever listens in the namespace. It is the output.
 *
 * The id that it gets by itself names the visit of the task, like the idempotency key of a step: a
 * retry that repeats the task publishes nothing again. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/publication.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"
#include "workflow/tasks/specs.h"

static enum pawl_error literals_check(struct compile *compile, struct bytes with)
{
    struct node_pairs pairs = node_pairs_of(with);
    struct node_pair pair;
    struct bytes text;
    size_t begin, end;
    while (compile_is_new(compile) && node_pair_next(&pairs, &pair)) {
        const char *problem = event_attribute_problem(with, &pair);
        if (problem != NULL &&
            !(value_string(pair.value, &text) && text_expression_find(text, 0, &begin, &end)))
            TRY(compile_warn(
                compile, pair.value,
                FINDING(compile, INVALID_EVENT_ATTRIBUTE, named_text("attribute", pair.key)),
                "the %.*s of the event is invalid: %s", TEXT_OF(pair.key), problem));
    }
    return PAWL_OK;
}

static enum pawl_error emit_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule emit_rules[] = {{"event", NULL}, {NULL, NULL}};
    static const struct key_rule event_rules[] = {{"with", NULL}, {NULL, NULL}};
    struct bytes event, with, type;
    struct emit_spec *spec = ARENA_NEW(compile->arena, struct emit_spec);
    CHECK(compile, node_want_keys(compile, node, "'emit'", emit_rules));
    TRY(node_want(compile, node, "'emit'", "event", &event));
    CHECK(compile, node_want_keys(compile, event, "the event of an 'emit'", event_rules));
    TRY(node_want(compile, event, "the event of an 'emit'", "with", &with));
    TRY(node_want_map(compile, with, "the 'with' of an event"));
    CHECK(compile, compile_event_attributes(compile, with));
    TRY(literals_check(compile, with));
    TRY(node_want(compile, with, "an event", "type", &type));
    TRY(compile_template(compile, with, PLACE_TASK, &spec->with));
    spec->keep.us = EVENT_KEPT_MS * 1000;
    task->spec = spec;
    return PAWL_OK;
}

static enum pawl_error emit_read_metadata(struct compile *compile, struct bytes node,
                                          struct task *task)
{
    static const struct key_rule rules[] = {{"keep", NULL}, {NULL, NULL}};
    struct emit_spec *spec = ARENA_NEW(compile->arena, struct emit_spec);
    struct bytes keep;
    *spec = *(const struct emit_spec *)task->spec;
    CHECK(compile, node_want_keys(compile, node, "metadata.pawl of an 'emit'", rules));
    if (node_get(node, "keep", &keep))
        TRY(compile_duration(compile, keep, "'keep'", &spec->keep));
    if (spec->keep.us > EVENT_KEPT_MS_MAX * 1000)
        return compile_fail(compile, keep, PAWL_E_LIMIT,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "keep")),
                            "an event can be kept for %d days at most",
                            (int)(EVENT_KEPT_MS_MAX / (24 * 3600 * 1000)));
    task->spec = spec;
    return PAWL_OK;
}

/* Of this visit of the task; of a run that has the past of another one what it was there. */
static enum pawl_error id_make(struct decide *decide, struct run *run, struct token *token,
                               const struct task *task, struct bytes *id_out)
{
    struct step_row visited = {.task = task->index, .pointer = task->pointer};
    TRY(wf_visit(decide, run, token, &visited.visit));
    TRY(wf_name_get(decide, run, task, &visited.name));
    return wf_idempotency_key(decide->arena, run->reliving != NULL ? run->reliving->run : run->id,
                              &visited, id_out);
}

static enum pawl_error event_make(struct decide *decide, struct run *run, struct token *token,
                                  const struct place *place, struct bytes *event_out)
{
    const struct task *task = wf_run_task(run, place->frame);
    const struct emit_spec *spec = task->spec;
    struct event_defaults defaults = {
        .source = wf_text(decide, "/%.*s/%.*s", (int)run->row.namespace_name.size,
                          (const char *)run->row.namespace_name.data, (int)run->row.definition.size,
                          (const char *)run->row.definition.data)};
    struct pawl_diag diag;
    struct bytes given;
    TRY(wf_render(decide, run, place, spec->with, &given));
    TRY(id_make(decide, run, token, task, &defaults.id));
    const enum pawl_error error = wf_event_make(decide, given, &defaults, event_out, &diag);
    return error == PAWL_OK || error == PAWL_E_NO_MEMORY
               ? error
               : wf_fault(decide, PROBLEM_VALIDATION, "%s", diag.text);
}

static enum pawl_error event_send(struct decide *decide, struct run *run, const struct place *place,
                                  struct bytes event)
{
    const uint64_t keep_us_max = EVENT_KEPT_MS_MAX * 1000;
    const struct emit_spec *spec = wf_run_task(run, place->frame)->spec;
    struct pawl_diag diag;
    uint64_t keep_us;
    bool is_known;
    if (run->reliving != NULL) /* it was published then */
        return PAWL_OK;
    TRY(wf_duration(decide, run, place, &spec->keep, &keep_us));
    const struct publication publication = {
        run->row.namespace_name, event, keep_us < keep_us_max ? keep_us : keep_us_max,
        PUBLISHER_TASK,          {{0}}, {run->row.started_by, run->row.starter_subject}};
    const enum pawl_error error = wf_event_publish(decide, &publication, &is_known, &diag);
    return error == PAWL_E_QUOTA || error == PAWL_E_LIMIT
               ? wf_fault(decide, PROBLEM_COMMUNICATION, "%s", diag.text)
               : error;
}

static enum pawl_error emit_run(struct decide *decide, struct run *run, struct token *token,
                                const struct task *task)
{
    struct place place;
    struct bytes event;
    uint32_t number;
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    TRY(event_make(decide, run, token, &place, &event));
    TRY(event_send(decide, run, &place, event));
    TRY(wf_value_receive(decide, run, event, &number));
    const struct journal_event told = {.kind = EV_EVENT_EMITTED,
                                       .task = task->pointer,
                                       .type = value_map_string(event, BYTES_LITERAL("type")),
                                       .detail = value_map_string(event, BYTES_LITERAL("id")),
                                       .value_number = number,
                                       .value = event};
    TRY(wf_journal_at(decide, run, token, &told));
    wf_token_leave(token, number, task->flow);
    return PAWL_OK;
}

const struct task_kind task_emit = {
    .effect = KIND_ACTS,
    .key = "emit",
    .read = emit_read,
    .read_metadata = emit_read_metadata,
    .run = emit_run,
};
