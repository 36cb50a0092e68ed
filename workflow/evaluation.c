#include "workflow/evaluation.h"

#include <stdio.h>

#include "proto/base/array.h"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/query/scan/answer.h"
#include "workflow/rows/find.h"

struct result_group {
    struct bytes result; /* {outcome, detail, reason, values} of its first run */
    struct bytes example;
    uint32_t count;
};

struct batch_evaluation {
    struct engine *engine;
    struct changes rows;            /* with the arena of the answer */
    struct command_context context; /* with an arena for one decision */
    struct reason *reason;
    struct pawl_diag *diag;
    struct batch_row row;
    struct batch_progress progress;
    struct result_group *groups;
    size_t group_count, group_capacity;
};

static enum pawl_error row_make(struct batch_evaluation *evaluation, struct bytes body)
{
    struct arena *arena = evaluation->rows.arena;
    struct command command = {.kind = CMD_BATCH};
    struct decision decision;
    TRY(codec_decode(&schema_batch, body, arena, &command.batch, evaluation->diag));
    TRY(wf_decide_whole(evaluation->engine, evaluation->rows.view, &command, &evaluation->context,
                        &decision));
    if (decision.rejection != PAWL_OK) {
        *evaluation->reason =
            (struct reason){decision.reason.name, arena_copy(arena, decision.reason.values)};
        return diag_fail(evaluation->diag, decision.rejection, "%s", decision.diag.text);
    }

    const struct bytes row = arena_copy(arena, decision.answer);
    return row.data != NULL ? codec_decode(&schema_batch_row, row, arena, &evaluation->row, NULL)
                            : PAWL_E_NO_MEMORY;
}

/* A cursor is "START-OFFSET-RUN". */
static enum pawl_error cursor_read(struct batch_evaluation *evaluation)
{
    struct batch_row *row = &evaluation->row;
    struct bytes text = row->asked.after;
    uint64_t offset;
    evaluation->progress.next = run_id_bound(row->begun_us, 0xff);
    if (text.size == 0)
        return PAWL_OK;

    const bool is_valid = query_number_take(&text, INT64_MAX, &row->begun_us) &&
                          query_number_take(&text, UINT32_MAX, &offset) &&
                          id128_parse(text, &evaluation->progress.next) &&
                          (offset == 0 || (offset < row->asked.list.size &&
                                           row->asked.list.data[offset - 1] == '\n'));
    if (!is_valid)
        return diag_fail(evaluation->diag, PAWL_E_INVALID,
                         "'after' must be the `next` of an earlier page");
    evaluation->progress.offset = (uint32_t)offset;
    return PAWL_OK;
}

static void cursor_pack(struct buffer *out, const struct batch_row *row,
                        const struct batch_step *last)
{
    char run[37], text[96];
    if (last == NULL || last->is_last) {
        pack_null(out);
        return;
    }
    id128_format(last->to, run);
    snprintf(text, sizeof text, "%llu-%zu-%s", (unsigned long long)row->begun_us,
             last->entry.size > 0 ? last->offset + last->entry.size + 1 : 0, run);
    pack_text(out, text);
}

static bool has_same(struct bytes a, struct bytes b, const char *key)
{
    return bytes_equal(value_map_string(a, bytes_string(key)),
                       value_map_string(b, bytes_string(key)));
}

static enum pawl_error result_count(struct batch_evaluation *evaluation,
                                    const struct batch_step *step, struct bytes result)
{
    struct arena *arena = evaluation->rows.arena;
    for (size_t i = 0; i < evaluation->group_count; i++)
        if (has_same(evaluation->groups[i].result, result, "outcome") &&
            has_same(evaluation->groups[i].result, result, "detail")) {
            evaluation->groups[i].count++;
            return PAWL_OK;
        }

    struct result_group added = {arena_copy(arena, result), step->entry, 1};
    if (step->entry.size == 0) {
        struct run_row run;
        TRY(find_run(&evaluation->rows, step->run, &run));
        added.example = run.workflow_id;
    }
    if (added.result.data == NULL ||
        !ARENA_RESERVE(arena, &evaluation->groups, &evaluation->group_capacity,
                       evaluation->group_count + 1))
        return PAWL_E_NO_MEMORY;
    evaluation->groups[evaluation->group_count++] = added;
    return PAWL_OK;
}

static enum pawl_error step_evaluate(struct batch_evaluation *evaluation,
                                     const struct batch_step *step)
{
    struct command command = {.kind = CMD_BATCH_STEP, .batch_step = *step};
    struct decision decision;
    if (id128_is_none(step->run) && step->entry.size == 0) /* it only moves the cursor */
        return PAWL_OK;

    do {
        arena_reset(evaluation->context.arena);
        TRY(wf_decide_whole(evaluation->engine, evaluation->rows.view, &command,
                            &evaluation->context, &decision));
    } while (decision.rejection != PAWL_OK &&
             batch_step_is_given_up(&command.batch_step, decision.rejection));
    TRY(decision.rejection);
    return result_count(evaluation, step, decision.answer);
}

static enum pawl_error page_evaluate(struct batch_evaluation *evaluation, struct bytes body,
                                     struct buffer *out)
{
    struct list page;
    TRY(row_make(evaluation, body));
    TRY(cursor_read(evaluation));
    TRY(wf_batch_page(evaluation->engine, evaluation->rows.view, &evaluation->row,
                      &evaluation->progress, evaluation->rows.arena, &page));
    const struct batch_step *steps = page.elements;
    for (size_t i = 0; i < page.count; i++)
        TRY(step_evaluate(evaluation, &steps[i]));

    pack_map(out, 2);
    pack_text(out, "results");
    pack_array(out, (uint32_t)evaluation->group_count);
    for (size_t i = 0; i < evaluation->group_count; i++) {
        const struct result_group *group = &evaluation->groups[i];
        const struct reason reason = reason_unpack(group->result);
        const struct counted map = counted_map(out);
        pack_pair_string(out, "outcome", value_map_string(group->result, BYTES_LITERAL("outcome")));
        pack_pair_string(out, "detail", value_map_string(group->result, BYTES_LITERAL("detail")));
        pack_pair_unsigned(out, "count", group->count);
        pack_pair_string(out, "example", group->example);
        reason_pack(out, reason);
        counted_close(map);
    }
    pack_text(out, "next");
    cursor_pack(out, &evaluation->row, page.count > 0 ? &steps[page.count - 1] : NULL);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error wf_batch_evaluate(struct engine *engine, const struct view *view, struct bytes body,
                                  const struct command_context *context, struct bytes *answer_out,
                                  struct reason *reason_out, struct pawl_diag *diag)
{
    struct dispatch *no_workers = dispatch_new();
    if (no_workers == NULL)
        return PAWL_E_NO_MEMORY;

    struct arena arena = {.limit = ARENA_BYTES_MAX};
    struct buffer out = {0};
    struct batch_evaluation evaluation = {.engine = engine,
                                          .rows = {.view = view, .arena = context->arena},
                                          .reason = reason_out,
                                          .diag = diag};
    evaluation.context = (struct command_context){.now_us = context->now_us,
                                                  .index = INT64_MAX,
                                                  .level = context->level,
                                                  .dispatch = no_workers,
                                                  .arena = &arena,
                                                  .evaluated = &evaluation.row};
    enum pawl_error error = page_evaluate(&evaluation, body, &out);
    if (error == PAWL_OK) {
        *answer_out = arena_copy(context->arena, buffer_bytes(&out));
        error = answer_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    }

    buffer_done(&out);
    arena_done(&arena);
    dispatch_free(no_workers);
    return error;
}
