/* Follows a block's branches from one version to another.
 *
 * A migration matches tasks by name, but the designer names the tasks of a branch after the
 * branch's position. After an author inserts an answer, the same name belongs to another branch,
 * and a waiting run would continue in the wrong one.
 *
 * This file therefore pairs the branches by their settings. Those with the same kind, label and
 * condition pair first. The remaining ones of each kind count as edited, and pair in their order.
 * Each task then takes the number of its branch's partner. A branch has at most one partner, which
 * is of its own kind, and the tasks of a branch without a partner get an empty name. So does the
 * correction of a "Send back" whose number would decrease; task_rename gives the reason.
 *
 * For example, the answers of the block `review` change from [Approve, Reject] to [Approve,
 * Escalate, Reject]. The task `review-0` keeps its name, and `review-1` becomes `review-2`.
 */
#include "workflow/definition/read/block_renaming.h"

#include "proto/base/limits.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/designer_name.h"

enum { UNPAIRED = BRANCHES_MAX };

struct branches {
    struct block_branch {
        struct bytes kind, label, condition;
        uint32_t partner; /* its position in the other version */
    } at[BRANCHES_MAX];
    uint32_t count;
};

static void branches_read(const struct task *block, struct branches *branches)
{
    struct node_elements list = block_branches(block);
    branches->count = 0;
    for (struct bytes each; branches->count < BRANCHES_MAX && node_element_next(&list, &each);)
        branches->at[branches->count++] = (struct block_branch){
            value_map_part(each, BYTES_LITERAL("on")), value_map_part(each, BYTES_LITERAL("label")),
            value_map_part(each, BYTES_LITERAL("when")), UNPAIRED};
}

static void branches_pair(struct branches *old, struct branches *fresh, bool allows_edits)
{
    for (uint32_t i = 0; i < old->count; i++) {
        struct block_branch *left = &old->at[i];
        for (uint32_t k = 0; k < fresh->count && left->partner == UNPAIRED; k++) {
            struct block_branch *right = &fresh->at[k];
            const bool is_same = bytes_equal(left->label, right->label) &&
                                 bytes_equal(left->condition, right->condition);
            if (right->partner != UNPAIRED || !bytes_equal(left->kind, right->kind) ||
                !(is_same || allows_edits))
                continue;
            left->partner = k;
            right->partner = i;
        }
    }
}

/* Gives a task of the block the number of its branch's partner. */
static enum pawl_error task_rename(uint32_t task, struct designer_name name,
                                   const struct branches *old, struct arena *arena,
                                   struct renaming *renaming)
{
    /* Inside a correction form, the number of a part is a branch of that form, and stays. */
    const bool is_in_form = name.form != DESIGNER_NO_BRANCH;
    uint32_t *number = is_in_form ? &name.form : &name.number;
    if (*number >= old->count || old->at[*number].partner == *number)
        return PAWL_OK;

    const uint32_t partner = old->at[*number].partner;
    const bool is_correction = !is_in_form && name.part == DESIGNER_CORRECTION;
    renaming->has_send_back |= is_correction;

    /* The corrections of a block follow each other in the order of their numbers, and each runs
     * if `.returnedBy` equals its name. A migration does not change that value. If correction 2
     * became 1, a run inside it would finish it and then also enter the new correction 2, so
     * the task gets no name. A higher number is safe, because the run is then already past any
     * task that has the old name. */
    if (partner == UNPAIRED || (is_correction && partner < *number)) {
        renaming->names[task] = bytes_of(NULL, 0);
        return PAWL_OK;
    }

    *number = partner;
    renaming->names[task] = designer_name_build(&name, arena);
    return renaming->names[task].data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

enum pawl_error block_branches_rename(const struct definition *from, const struct task *block,
                                      const struct task *other, struct arena *arena,
                                      struct renaming *renaming)
{
    const struct bytes id = value_map_string(block_settings(block), BYTES_LITERAL("id"));
    if (id.size == 0 || bytes_equal(block_settings(block), block_settings(other)))
        return PAWL_OK;

    /* Unchanged branches pair first. The others of one kind then pair in their order. */
    struct branches old, fresh;
    branches_read(block, &old);
    branches_read(other, &fresh);
    branches_pair(&old, &fresh, false);
    branches_pair(&old, &fresh, true);

    /* Search all tasks, because the correction of a "Send back", in which the requester revises the
     * request, is outside the block that sends it back. */
    for (uint32_t i = 1; i < from->task_count; i++) {
        struct designer_name name;
        if (designer_name_parse(from->tasks[i]->name, id, &name))
            TRY(task_rename(i, name, &old, arena, renaming));
    }
    return PAWL_OK;
}
