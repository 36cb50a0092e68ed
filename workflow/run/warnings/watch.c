#include "workflow/run/warnings/watch.h"

#include "proto/messages/peer_messages.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/warnings/answers.h"
#include "workflow/run/warnings/warning.h"

static bool author_accepts(const struct run *run, const struct task *task, enum doubt_check check)
{
    const struct bytes name = bytes_string(doubt_rule(check)->acceptance);

    for (enum run_acceptance each = 0; each < RUN_ACCEPTANCES; each++)
        if (bytes_equal(name, bytes_string(run_acceptance_name(each))))
            return task_accepts(run->definition, task, each);
    return false;
}

/* The designer refers only to fields that exist, so in a design without marks, a missing value is
 * an optional one. In every design, the & of a formula is a sum of two texts, and a text is a
 * condition only to test whether it was entered. */
static bool designer_accepts(const struct run *run, enum doubt_check check)
{
    const bool is_missing = check == DOUBT_MISSING_VALUE || check == DOUBT_MISSING_OPERAND;

    return definition_is_designed(run->definition) &&
           (check == DOUBT_TEXT_SUM || check == DOUBT_TEXT_CONDITION ||
            (is_missing && !design_has_marks(run->definition)));
}

/* The operations of a function share one task, and their names can be data. Their types tell them
 * apart instead.
 *
 * An answer covers only what the incident has shown, so the place in the expression is part of the
 * ID. If no place is known, the argument stands for it. */
static uint64_t id_of(const struct run *run, const struct task *task, const struct doubt *doubt)
{
    uint64_t sum = wf_sum(doubt->id, run->definition->tasks[task->index]->pointer);
    sum = wf_sum(sum, task->call_type);
    sum = wf_sum(sum, bytes_string(doubt_rule(doubt->check)->name));
    if (doubt->check != DOUBT_ROUNDED_NUMBER) /* its path differs from one response to the next */
        sum = wf_sum(sum, doubt->subject.size > 0 ? doubt->subject : doubt->argument);
    return wf_sum(sum, doubt->expression) | 1; /* never 0 */
}

static bool was_raised(const struct journal_record *record, uint64_t id)
{
    const struct journal_event *events = record->events.elements;

    for (size_t i = 0; i < record->events.count; i++)
        if (events[i].kind == EV_INCIDENT_RAISED && doubt_unpack(events[i].value).id == id)
            return true;
    return false;
}

/* A doubt parks a frozen token without an incident, which comes only after the drain. */
static bool has_stopped_original(const struct reliving *past, const struct token *token,
                                 uint64_t id)
{
    const struct journal_record *end =
        branch_is_in_drain(&token->row) ? past->records_end : past->record + 1;

    for (const struct journal_record *record = past->record; record < end; record++)
        if (was_raised(record, id))
            return true;
    return false;
}

static enum pawl_error judge(struct decide *decide, const struct run *run,
                             const struct token *token, const struct doubt *doubt)
{
    bool passes = wf_token_has_accepted(token, doubt->id);
    if (!passes && run->reliving != NULL)
        passes = !has_stopped_original(run->reliving, token, doubt->id);
    else if (!passes)
        TRY(wf_version_has_accepted(decide, run, doubt->id, &passes));
    if (passes)
        return PAWL_OK;

    struct doubt *stopping = ARENA_NEW(decide->arena, struct doubt);
    *stopping = *doubt;
    decide->doubt = stopping;
    return PAWL_E_DOUBT;
}

/* A warning must not quote the run's data. */
static enum pawl_error warning_give(struct decide *decide, struct run *run, const struct task *task,
                                    const struct doubt *doubt)
{
    const size_t begin = decide->scratch->size;
    struct bytes text;
    doubt_describe(&(struct doubt){.check = doubt->check, .expression = doubt->expression},
                   decide->scratch);
    TRY(wf_scratch_take(decide, begin, &text));
    return wf_warn_of(decide, run, task, text);
}

enum pawl_error wf_doubt_raise(struct decide *decide, struct run *run, const struct task *task,
                               struct doubt doubt)
{
    const struct doubt_watch *watch = &decide->watch;
    task = task_extended(task);
    if (watch->token == NULL || (watch->allows_absent && doubt.check == DOUBT_MISSING_OPERAND) ||
        author_accepts(run, task, doubt.check))
        return PAWL_OK;
    if (decide->context->level < LEVEL_DOUBTS)
        return warning_give(decide, run, task, &doubt);
    if (designer_accepts(run, doubt.check))
        return PAWL_OK;

    doubt.id = id_of(run, task, &doubt);
    return watch->kept != NULL ? doubts_add(watch->kept, &doubt, decide->arena)
                               : judge(decide, run, watch->token, &doubt);
}

enum pawl_error wf_doubts_raise_kept(struct decide *decide, const struct run *run,
                                     const struct token *token, struct bytes kept)
{
    struct doubts doubts = {NULL, 0};
    TRY(doubts_unpack(kept, decide->arena, &doubts));

    for (size_t i = 0; i < doubts.count; i++)
        TRY(judge(decide, run, token, &doubts.at[i]));
    return PAWL_OK;
}

enum pawl_error wf_doubts_defer(struct decide *decide, struct token *token, struct doubts doubts)
{
    if (doubts.count == 0)
        return PAWL_OK;

    TRY(doubts_unpack(token->row.doubts, decide->arena, &doubts));
    return doubts_pack(doubts, decide->arena, &token->row.doubts);
}

enum pawl_error wf_subject_extend(struct decide *decide, struct bytes *subject, struct bytes name)
{
    if (subject->data == NULL) {
        *subject = name.size > 0 ? name : BYTES_LITERAL("");
        return PAWL_OK;
    }

    const size_t begin = decide->scratch->size;
    buffer_append(decide->scratch, subject->data, subject->size);
    buffer_append(decide->scratch, ", ", strlen(", "));
    buffer_append(decide->scratch, name.data, name.size);
    return wf_scratch_take(decide, begin, subject);
}

enum pawl_error wf_doubt_describe(struct decide *decide, struct bytes task,
                                  struct bytes *detail_out)
{
    static const char stopped[] = "' has stopped, because ";
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;

    buffer_append(out, "'", 1);
    buffer_append(out, task.data, task.size);
    buffer_append(out, stopped, strlen(stopped));
    doubt_describe(decide->doubt, out);
    return wf_scratch_take(decide, begin, detail_out);
}
