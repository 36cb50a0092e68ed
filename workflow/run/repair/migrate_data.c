#include "workflow/run/repair/migrate_data.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/collected.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"

enum pawl_error wf_version_change(struct decide *decide, struct run *run,
                                  const struct definition *to)
{
    enum { PAST_VERSIONS_MAX = 64 }; /* the header lists them */
    struct run_row *row = &run->row;
    const size_t count = row->past_versions.count;
    struct past_version *past = arena_room(decide->arena, (count + 1) * sizeof *past);
    if (count == PAST_VERSIONS_MAX)
        return wf_reject(decide, PAWL_E_LIMIT,
                         REASON_WITH(decide->arena, TOO_MANY_MIGRATIONS,
                                     named_number("limit", PAST_VERSIONS_MAX)),
                         "a run can be migrated at most %d times", PAST_VERSIONS_MAX);
    if (count > 0)
        memcpy(past, row->past_versions.elements, count * sizeof *past);
    past[count] = (struct past_version){row->version, row->step_last};
    row->past_versions = (struct list){past, count + 1};
    row->version = decide->command->control.version;
    run->definition = to;
    return PAWL_OK;
}

void wf_migration_tokens(struct decide *decide, const struct run *run,
                         const struct token **first_out)
{
    const struct token_row *failed = run->failed.elements;
    struct token *first = run->tokens; /* a replay may have left `failed` behind */
    for (size_t i = first == NULL ? run->failed.count : 0; i-- > 0;) {
        struct token *token = ARENA_NEW(decide->arena, struct token);
        *token = (struct token){.row = failed[i],
                                .frames = failed[i].frames.elements,
                                .frame_count = (uint32_t)failed[i].frames.count,
                                .next = first};
        first = token;
    }
    *first_out = first;
}

static enum pawl_error loop_pack(struct decide *decide, struct run *run, const struct token *token,
                                 uint32_t depth)
{
    struct buffer *out = decide->scratch;
    struct collected_space space;
    TRY(wf_collected_space(decide, run, token->frames[depth].collected, &space));
    pack_map(out, 5);
    pack_pair_string(out, "task", wf_run_task(run, &token->frames[depth])->pointer);
    pack_text(out, "items");
    wf_loop_indices_pack(run->definition, token->frames, depth, out);
    pack_pair_unsigned(out, "results", space.result_count);
    pack_pair_unsigned(out, "remainingBytes", space.remaining_bytes);
    pack_pair_unsigned(out, "remainingNodes", space.remaining_nodes);
    return PAWL_OK;
}

static enum pawl_error collected_report(struct decide *decide, struct run *run)
{
    const size_t begin = decide->scratch->size;
    const struct token *token, *previous = NULL;
    struct bytes loops;
    uint32_t count = 0;
    wf_migration_tokens(decide, run, &token);
    for (; token != NULL; previous = token, token = token->next)
        for (uint32_t i = previous != NULL ? wf_frames_shared(previous, token) : 0;
             i < token->frame_count; i++) {
            if (!wf_run_task(run, &token->frames[i])->is_batch)
                continue;
            TRY(loop_pack(decide, run, token, i));
            count++;
        }
    if (count == 0)
        return PAWL_OK;
    TRY(wf_scratch_take(decide, begin, &loops));
    pack_array(decide->scratch, count);
    pack_value(decide->scratch, loops);
    return wf_scratch_take(decide, begin, &run->collected);
}

static enum pawl_error queued_check(struct decide *decide, struct run *run)
{
    struct bytes input;
    TRY(wf_value_get(decide, run, run->row.input, &input));
    const enum pawl_error error =
        wf_schema_hold(decide, run, run->definition->tasks[0]->input_schema, input, "input");
    if (error == PAWL_E_EXPRESSION)
        return wf_refuse_fault(decide, "the queued run would fail under that version");
    return error;
}

enum pawl_error wf_migration_data_check(struct decide *decide, struct run *run,
                                        const struct counterparts *tasks)
{
    if (run->reliving != NULL) /* the migration was accepted when it happened */
        return PAWL_OK;
    if (run_is_unbegun(&run->row))
        TRY(queued_check(decide, run));
    assert(decide->check_data != NULL);
    TRY(decide->check_data(decide, run, tasks));
    return decide->command->control.is_dry_run ? collected_report(decide, run) : PAWL_OK;
}
