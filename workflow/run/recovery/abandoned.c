/* Finds the completed work of branches that a run continues without.
 *
 * When a branch loses a race or is ended by a caught error, its completed steps keep their effects.
 * If the run then succeeds, nothing compensates them, so they must be listed.
 *
 * The pending compensations are the record of that work, but they do not name their branch. A
 * `struct abandoned` selects them by three facts: the task lies inside the branch, the compensation
 * was stored after the fork or loop started, and its item path lies inside the branch's item. The
 * last two exclude earlier visits and other items of the same tasks. These selectors are never
 * stored, so the decision that ends the branches must also list their work. Listing neither runs
 * nor removes a compensation. The engine does not see the branches of a function, whose work
 * tasks/code/unused_work.c lists instead.
 *
 * For example, one branch of a race reserves a seat, with a compensation, and then waits for a
 * payment. The other branch, a timer, wins. The reservation is listed as abandoned until it is
 * compensated or settled.
 */
#include "workflow/run/recovery/abandoned.h"

#include <assert.h>

#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/item.h"
#include "workflow/run/undo_pages/undo_pages.h"

/* Selects the compensations that one visit of a branch, or one item, has stored. */
struct abandoned {
    const struct task *scope; /* the branch or the loop */
    uint32_t mark;            /* they have higher numbers */
    struct bytes item;        /* a prefix of their paths */
    const struct abandoned *next;
};

/* ---- branches ---- */

static bool is_concurrent(const struct task *task)
{
    return task->kind->has_branches || task->concurrency > 0;
}

static bool has_joined(const struct token *token, uint32_t depth)
{
    return token->frame_count == depth + 1 && branch_place(&token->row) == BRANCH_JOINED;
}

static const struct task *branch_task(const struct run *run, const struct task *fork,
                                      uint32_t number)
{
    const struct task *branch = run->definition->tasks[fork->first];
    for (; number > 0; number--) {
        assert(branch->last < fork->last);
        branch = run->definition->tasks[branch->last + 1];
    }
    return branch;
}

/* An earlier attempt of a `try` has stored compensations for the same visit of the branch. */
static uint32_t mark_of(const struct token *token, uint32_t depth)
{
    uint32_t mark = token->frames[depth].undo_mark;
    while (--depth > 0 && token->frames[depth].loops == 0 && token->frames[depth].round == 0)
        if (token->frames[depth].retries > 0)
            mark = token->frames[depth].undo_mark;
    return mark;
}

/* Notes for `token` the outermost branch or item of `ended`, from the frame at `depth` inwards. */
static void branch_note(struct decide *decide, const struct run *run, struct token *token,
                        const struct token *ended, uint32_t depth)
{
    while (depth < ended->frame_count && !is_concurrent(wf_run_task(run, &ended->frames[depth])))
        depth++;
    if (depth == ended->frame_count || run->definition->is_code || !wf_effects_are_kept(run))
        return;

    const struct task_frame *frame = &ended->frames[depth];
    const struct task *task = wf_run_task(run, frame);
    if (task->first == 0 || (task->is_batch && has_joined(ended, depth)))
        return; /* an idle lane has no item */

    struct item_buffer buffer;
    const struct token around = {.frames = ended->frames, .frame_count = depth + 1};
    const struct bytes item = wf_item_path(&around, wf_item_depth(run, &around), &buffer);
    struct abandoned *noted = ARENA_NEW(decide->arena, struct abandoned);

    *noted =
        (struct abandoned){.scope = task->is_batch ? task : branch_task(run, task, frame->branch),
                           .mark = mark_of(ended, depth),
                           .item = arena_copy(decide->arena, item),
                           .next = token->abandoned};
    token->abandoned = noted;
}

enum pawl_error wf_abandoned_note_others(struct decide *decide, const struct run *run,
                                         struct token *token, uint32_t depth)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next) {
        const uint32_t shared = other != token ? wf_frames_shared(token, other) : 0;
        if (shared > depth)
            branch_note(decide, run, token, other, shared - 1);
    }
    return PAWL_OK;
}

enum pawl_error wf_abandoned_note_own(struct decide *decide, const struct run *run,
                                      struct token *token, uint32_t depth)
{
    assert(depth < token->frame_count);
    branch_note(decide, run, token, token, depth);
    return PAWL_OK;
}

enum pawl_error wf_abandoned_note_losers(struct decide *decide, const struct run *run,
                                         struct token *token)
{
    const uint32_t depth = token->frame_count - 1;
    if (!is_concurrent(wf_run_task(run, &token->frames[depth])))
        return PAWL_OK;

    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (other != token && !has_joined(other, depth) && wf_frames_shared(token, other) > depth)
            branch_note(decide, run, token, other, depth);
    return PAWL_OK;
}

/* ---- their work ---- */

static bool is_abandoned(const struct token *token, const struct pending_undo *pending)
{
    /* A step in doubt has its own entry. */
    if ((pending->is_unknown && !pending->is_partial) || pending->is_counted)
        return false;

    for (const struct abandoned *each = token->abandoned; each != NULL; each = each->next)
        if (pending->number > each->mark && pending->task >= each->scope->index &&
            pending->task <= each->scope->last && bytes_have_prefix(pending->item, each->item))
            return true;
    return false;
}

/* A child that is still running is being cancelled, and compensates its work itself. */
static enum pawl_error work_remains(struct decide *decide, const struct run *run,
                                    const struct undo_row *undo, bool *remains_out)
{
    struct run_row child;
    struct id128 id;
    *remains_out = id128_is_none(undo->child);
    if (*remains_out)
        return PAWL_OK;

    const enum pawl_error error = find_child(&decide->changes, run->id, undo->child, &id, &child);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    /* A failed child keeps the tokens that lead to the work of its own children. */
    *remains_out = !run_status_is_open(child.status) && child.undos.count + child.tokens.count > 0;
    return PAWL_OK;
}

static void items_read(struct decide *decide, struct bytes array, struct list *items_out)
{
    struct node_elements indices = node_elements_of(array);
    uint32_t *items = arena_array(decide->arena, indices.left + 1, sizeof *items);

    *items_out = (struct list){items, 0};
    int64_t index;
    for (struct bytes each; node_element_next(&indices, &each) && value_integer(each, &index);)
        items[items_out->count++] = (uint32_t)index;
}

/* Returns whether the work with this key has an entry. The entry of a step that has completed
 * during a drain also represents the reusable task whose compensation covers that step. */
static bool is_listed(struct list listed, struct bytes key)
{
    const struct unknown_step *entries = listed.elements;
    for (size_t i = 0; i < listed.count; i++)
        if (bytes_equal(entries[i].key, key) ||
            (entries[i].cause == LISTED_ABANDONED && bytes_equal(entries[i].covered_by, key)))
            return true;
    return false;
}

static enum pawl_error work_list(struct decide *decide, struct run *run,
                                 struct pending_undo *pending)
{
    struct undo_row undo;
    struct list listed;
    struct bytes key;
    bool remains;
    TRY(wf_undo_get(decide, run, pending->number, &undo));
    TRY(work_remains(decide, run, &undo, &remains));
    TRY(wf_undo_work_key(decide, run, &undo, &key));
    TRY(wf_unknown_list(decide, run, &listed));
    if (!remains || is_listed(listed, key))
        return PAWL_OK;

    const struct task *task = run->definition->tasks[pending->task];
    struct unknown_step entry = {.task = task->is_operation ? undo.pointer : task->pointer,
                                 .type = id128_is_none(undo.child) ? task->call_type : undo.type,
                                 .key = key,
                                 .covered_by = key,
                                 .is_interrupted = true,
                                 .cause = LISTED_ABANDONED};
    const uint32_t count_before = run->row.unknown_count;
    items_read(decide, undo.items, &entry.items);
    TRY(wf_unknown_add(decide, run, &entry));

    TRY(wf_unknown_list(decide, run, &listed));
    /* A full list counts the work without keeping its key. Remember that, to count it only once. */
    pending->is_counted = run->row.unknown_count > count_before && !is_listed(listed, key);
    return PAWL_OK;
}

enum pawl_error wf_abandoned_list(struct decide *decide, struct run *run, struct token *token)
{
    for (const struct abandoned *each = token->abandoned; each != NULL; each = each->next)
        TRY(wf_undos_merge(decide, run,
                           (struct undo_filter){.mark = each->mark,
                                                .tasks = {each->scope->index, each->scope->last},
                                                .item = each->item}));

    enum pawl_error result = PAWL_OK;
    for (size_t i = 0; i < run->undo_count && token->abandoned != NULL; i++) {
        if (!is_abandoned(token, &run->undos[i]))
            continue;

        const enum pawl_error error = work_list(decide, run, &run->undos[i]);
        if (error == PAWL_E_NOT_LOADED) /* ask for the others too, so that they load together */
            result = error;
        else
            TRY(error);
    }

    token->abandoned = NULL;
    return result;
}

enum pawl_error wf_abandoned_child(struct decide *decide, struct run *run, uint32_t number)
{
    for (size_t i = 0; i < run->undo_count && wf_effects_are_kept(run); i++)
        if (run->undos[i].number == number && !run->undos[i].is_counted)
            return work_list(decide, run, &run->undos[i]);
    return PAWL_OK;
}

enum pawl_error wf_abandoned_redone(struct decide *decide, struct run *run, struct token *token)
{
    /* The report of a step removes that step itself. */
    const bool is_reusable = wf_run_task(run, wf_token_top(token))->first != 0;
    if (!is_reusable || run->row.unknown_count == 0 || !wf_effects_are_kept(run))
        return PAWL_OK;

    const struct pending_undo *pending;
    struct unknown_step *entry;
    struct undo_row undo;
    struct bytes key;
    TRY(wf_undo_of_work(decide, run, token, &undo, &pending));
    TRY(wf_undo_work_key(decide, run, &undo, &key));
    TRY(wf_unknown_find(decide, run, key, &entry));

    if (entry == NULL || entry->cause != LISTED_ABANDONED)
        return PAWL_OK;
    return wf_unknown_change(decide, run, key, UNKNOWN_COMPLETED);
}
