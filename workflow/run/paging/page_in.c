#include "workflow/run/paging/page_in.h"

#include "workflow/definition/clauses/kind.h"
#include "workflow/run/paging/stub.h"
#include "workflow/run/state/value.h"

/* Does for one lane what wf_run_define has done for those of the header. */
static enum pawl_error lane_define(struct decide *decide, const struct run *run,
                                   const struct token *token, uint32_t id)
{
    for (uint32_t i = 0; i < token->frame_count; i++)
        if (token->frames[i].task >= run->definition->task_count)
            return PAWL_E_CORRUPT;

    const struct task_kind *kind = run->definition->tasks[CODE_FUNCTION]->kind;
    return kind->describe(run->definition, operation_find(run_code(&run->row), id), decide->arena);
}

/* Inserts the lane somewhere after `*previous`, which it then replaces. */
static enum pawl_error lane_insert(struct decide *decide, const struct run *run,
                                   struct token_row *lane, struct token **previous)
{
    struct token *token = ARENA_NEW(decide->arena, struct token);
    lane_timeouts_update(lane, run->tokens->frames);
    TRY(wf_token_open(lane, token));

    struct token *before = *previous;
    while (before->next != NULL && lane_precedes(&before->next->row, lane))
        before = before->next;
    token->next = before->next;
    before->next = token;
    *previous = token;
    return PAWL_OK;
}

enum pawl_error wf_page_in(struct decide *decide, struct run *run, struct stub_filter filter)
{
    struct token *previous = run->tokens;
    struct list taken;
    if (paged_count(&run->row, PAGED_ALL) == 0)
        return PAWL_OK;
    if (previous == NULL || previous->frame_count < 2)
        return PAWL_E_CORRUPT;
    TRY(pages_take(&decide->changes, run->id, &run->row, filter, &run->operation_capacity, &taken));

    for (size_t i = 0; i < taken.count; i++) {
        const struct paged_operation *paged = ((struct paged_operation **)taken.elements)[i];
        TRY(wf_values_page_in(decide, run, paged->own_values, paged->pinned_values));
        if (paged->lane.count == 0)
            continue;

        TRY(lane_insert(decide, run, paged->lane.elements, &previous));
        if (run->definition != NULL)
            TRY(lane_define(decide, run, previous, paged->operation.id));
    }
    return PAWL_OK;
}

/* ---- the filters ---- */

enum pawl_error wf_page_in_all(struct decide *decide, struct run *run)
{
    return wf_page_in(decide, run, (struct stub_filter){.matches = NULL});
}

static bool has_outcome(const struct stub *stub, void *context)
{
    (void)context;
    return stub->stage >= OPERATION_COMPLETED;
}

enum pawl_error wf_page_in_outcomes(struct decide *decide, struct run *run)
{
    if (paged_count(&run->row, PAGED_OUTCOMES) == 0)
        return PAWL_OK;
    return wf_page_in(decide, run, (struct stub_filter){has_outcome, NULL, .is_unique = false});
}

static bool has_id(const struct stub *stub, void *context)
{
    return le32_get(stub->id) == *(const uint32_t *)context;
}

enum pawl_error wf_page_in_operation(struct decide *decide, struct run *run, uint32_t id)
{
    if (run_paging(&run->row) == NULL || operation_find(run_code(&run->row), id) != NULL)
        return PAWL_OK;
    return wf_page_in(decide, run, (struct stub_filter){has_id, &id, .is_unique = true});
}

enum pawl_error wf_page_in_step(struct decide *decide, struct run *run, uint32_t number)
{
    if (run_paging(&run->row) == NULL || number == 0 || awaited_step(&run->row, number) != NULL)
        return PAWL_OK;
    return wf_page_in(decide, run, (struct stub_filter){stub_has_step, &number, .is_unique = true});
}

enum pawl_error wf_page_in_timer(struct decide *decide, struct run *run, uint32_t number)
{
    if (run_paging(&run->row) == NULL || run->tokens == NULL)
        return PAWL_OK;

    for (uint32_t i = 0; i < run->tokens->frame_count; i++)
        if (run->tokens->frames[i].timeout_timer == number)
            return wf_page_in_all(decide, run);
    return wf_page_in(decide, run,
                      (struct stub_filter){stub_has_timer, &number, .is_unique = true});
}

static bool has_name(const struct stub *stub, void *context)
{
    const uint64_t hash = *(const uint64_t *)context;
    return le64_get(stub->call.key) == hash || le64_get(stub->call.name) == hash;
}

enum pawl_error wf_page_in_name(struct decide *decide, struct run *run, struct bytes name)
{
    if (run_paging(&run->row) == NULL)
        return PAWL_OK;

    uint64_t hash = wf_stub_hash(name);
    return wf_page_in(decide, run, (struct stub_filter){has_name, &hash, .is_unique = false});
}
