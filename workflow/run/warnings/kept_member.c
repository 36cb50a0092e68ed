#include "workflow/run/warnings/kept_member.h"

#include "proto/base/utf8.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/warnings/watch.h"

/* A search reads a whole map, so this bounds the work for one branch. */
enum { SEARCHES_MAX = 32 };
enum { NAME_BYTES = 40 };

/* An export that ignores $context lists only its own members, and leaves the rest to the merge. */
static bool edits_context(const struct definition *definition, const struct task *branch)
{
    for (uint32_t i = branch->index; i <= branch->last; i++) {
        const struct template *export = definition->tasks[i]->export_as;
        if (export != NULL && (export->slots & (uint64_t)1 << SLOT_CONTEXT) == 0)
            return false;
    }
    return true;
}

static bool is_map(struct bytes value)
{
    return value.size > 0 && value_kind_of(value) == VALUE_MAP;
}

/* One answer covers them all, so the incident names them all. */
static enum pawl_error kept_names_add(struct decide *decide, struct context_versions at,
                                      size_t *searches_left, struct bytes *names)
{
    if (!is_map(at.before) || !is_map(at.left) || !is_map(at.merged))
        return PAWL_OK;

    /* Most edits keep the order of the members, so an unchanged one needs no search. */
    struct node_pairs olds = node_pairs_of(at.before), news = node_pairs_of(at.left);
    for (struct node_pair old, new; *searches_left > 0 && node_pair_next(&olds, &old);) {
        if (node_pair_next(&news, &new) && bytes_equal(old.key, new.key) &&
            bytes_equal(old.value, new.value))
            continue;

        --*searches_left;
        const struct context_versions member = {old.value, value_map_part(at.left, old.key),
                                                value_map_part(at.merged, old.key)};
        if (member.left.size > 0)
            TRY(kept_names_add(decide, member, searches_left, names));
        else if (bytes_equal(member.merged, member.before)) /* another branch's change may stay */
            TRY(wf_subject_extend(decide, names, utf8_cut(old.key, NAME_BYTES)));
    }
    return PAWL_OK;
}

enum pawl_error wf_kept_member_check(struct decide *decide, struct run *run,
                                     const struct task *branch, struct context_versions context)
{
    size_t searches_left = SEARCHES_MAX;
    struct bytes names = {NULL, 0};
    if (edits_context(run->definition, branch))
        TRY(kept_names_add(decide, context, &searches_left, &names));
    if (names.data == NULL)
        return PAWL_OK;

    const struct doubt doubt = {
        .check = DOUBT_KEPT_MEMBER, .expression = BYTES_LITERAL("$context"), .subject = names};
    return wf_doubt_raise(decide, run, run->definition->tasks[branch->owner], doubt);
}
