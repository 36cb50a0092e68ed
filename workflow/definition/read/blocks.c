/* Reads the designer's settings, and follows a block's branches from one version to another.
 *
 * A migration matches tasks by name, but the designer names the tasks of a branch after the
 * branch's position. After an author inserts an answer, the same name belongs to another branch,
 * and a waiting run would continue in the wrong one.
 *
 * This file therefore pairs the branches by their settings. Those with the same kind, label and
 * condition pair first. The remaining ones of each kind count as edited, and pair in their order.
 * Each task then takes the number of its branch's partner. A branch has at most one partner, which
 * is of its own kind, and the tasks of a branch without a partner get an empty name.
 *
 * For example, the answers of the block `review` change from [Approve, Reject] to [Approve,
 * Escalate, Reject]. The task `review-0` keeps its name, and `review-1` becomes `review-2`.
 */
#include "workflow/definition/read/blocks.h"

#include <stdio.h>

#include "proto/base/limits.h"
#include "workflow/definition/read/node.h"

/* ---- settings ---- */

static struct bytes part_of(struct bytes map, const char *key)
{
    return value_map_part(map, bytes_string(key));
}

static struct bytes settings_of(struct bytes node)
{
    return part_of(part_of(node, "metadata"), "designer");
}

/* The settings are not validated, so a list may be anything. */
static struct node_elements list_of(struct bytes map, const char *key)
{
    const struct bytes list = part_of(map, key);
    const bool is_list = list.size > 0 && value_kind_of(list) == VALUE_ARRAY;
    return is_list ? node_elements_of(list) : (struct node_elements){.left = 0};
}

bool definition_is_designed(const struct definition *definition)
{
    return settings_of(part_of(definition->value, "document")).size > 0;
}

static bool has_computed(struct node_elements fields)
{
    for (struct bytes field; node_element_next(&fields, &field);)
        if (part_of(field, "formula").size > 0 || part_of(field, "table").size > 0 ||
            has_computed(list_of(field, "columns")))
            return true;
    return false;
}

bool design_has_computed_fields(const struct definition *definition)
{
    return has_computed(list_of(settings_of(part_of(definition->value, "document")), "fields"));
}

bool task_has_design(const struct task *task)
{
    return settings_of(task->source).size > 0;
}

bool task_is_block_race(const struct definition *definition, const struct task *task)
{
    return task->shares_context && task_has_design(definition->tasks[task->owner]) &&
           value_map_is_true(part_of(task->source, "fork"), BYTES_LITERAL("compete")) &&
           task->condition == NULL && part_of(task->source, "timeout").size == 0;
}

/* ---- pairs of branches ---- */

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
    struct node_elements list = list_of(settings_of(block->source), "branches");
    branches->count = 0;
    for (struct bytes each; branches->count < BRANCHES_MAX && node_element_next(&list, &each);)
        branches->at[branches->count++] = (struct block_branch){
            part_of(each, "on"), part_of(each, "label"), part_of(each, "when"), UNPAIRED};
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

/* ---- names ---- */

struct branch_name {
    struct bytes head, tail; /* around the number */
    uint32_t number;
    bool is_correction;
};

/* Splits a name such as `review-won2` around its branch number. Returns false unless the name
 * belongs to a branch of the block `id`. The forms must match those that
 * console/src/designer/model/write.ts produces. */
static bool name_parse(struct bytes name, struct bytes id, struct branch_name *parsed)
{
    static const char *const parts[] = {"-correction", "_correction", "-",
                                        "-on",         "-won",        "-record-restore"};
    if (!bytes_have_prefix(name, id))
        return false;

    const struct bytes rest = bytes_of(name.data + id.size, name.size - id.size);
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (!bytes_have_prefix(rest, bytes_string(parts[i])))
            continue;

        size_t end = id.size + strlen(parts[i]);
        *parsed = (struct branch_name){.head = bytes_of(name.data, end), .is_correction = i == 0};
        while (end < name.size && name.data[end] >= '0' && name.data[end] <= '9' &&
               parsed->number < BRANCHES_MAX)
            parsed->number = parsed->number * 10 + (uint32_t)(name.data[end++] - '0');
        parsed->tail = bytes_of(name.data + end, name.size - end);
        if (end > parsed->head.size)
            return true;
    }
    return false;
}

static enum pawl_error name_format(const struct branch_name *name, uint32_t number,
                                   struct arena *arena, struct bytes *text_out)
{
    const size_t capacity = name->head.size + sizeof "4294967295" + name->tail.size;
    char *text = arena_room(arena, capacity);
    if (text == NULL)
        return PAWL_E_NO_MEMORY;

    (void)snprintf(text, capacity, "%.*s%u%.*s", (int)name->head.size,
                   (const char *)name->head.data, number, (int)name->tail.size,
                   (const char *)name->tail.data);
    *text_out = bytes_string(text);
    return PAWL_OK;
}

enum pawl_error block_branches_rename(const struct definition *from, const struct task *block,
                                      const struct task *other, struct arena *arena,
                                      struct renaming *renaming)
{
    const struct bytes id = value_map_string(settings_of(block->source), BYTES_LITERAL("id"));
    if (id.size == 0 || bytes_equal(settings_of(block->source), settings_of(other->source)))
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
        struct branch_name name;
        if (!name_parse(from->tasks[i]->name, id, &name) || name.number >= old.count)
            continue;
        const uint32_t number = old.at[name.number].partner;
        renaming->has_send_back |= name.is_correction && number != name.number;

        /* The corrections of a block follow each other in the order of their numbers, and each runs
         * if `.returnedBy` equals its name. A migration does not change that value. If correction 2
         * became 1, a run inside it would finish it and then also enter the new correction 2, so
         * the task gets no name. A higher number is safe, because the run is then already past any
         * task that has the old name. */
        if (number == UNPAIRED || (name.is_correction && number < name.number))
            renaming->names[i] = bytes_of(NULL, 0);
        else if (number != name.number)
            TRY(name_format(&name, number, arena, &renaming->names[i]));
    }
    return PAWL_OK;
}
