#include "workflow/run/warnings/lost_write.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/warnings/watch.h"

/* These bound the work for one fork. A search for a member reads a whole map. */
enum { WRITES_MAX = 16384, SEARCHED_BYTES_MAX = 16 << 20 };
enum { NAME_BYTES = 100, LIST_BYTES = 300 };

/* A member that a branch has changed or added. */
struct write {
    uint64_t path; /* a sum of the keys */
    struct bytes name, value;
};

struct writes {
    struct arena *arena;
    struct write *at;
    size_t count, capacity, searched_bytes;
};

static bool is_map(struct bytes value)
{
    return value.size > 0 && value_kind_of(value) == VALUE_MAP;
}

static bool is_number(struct bytes value)
{
    const enum value_kind kind = value_kind_of(value);

    return kind == VALUE_INTEGER || kind == VALUE_UNSIGNED || kind == VALUE_FLOAT;
}

/* An expression can encode a value differently without changing it. */
static bool is_same(struct bytes a, struct bytes b)
{
    return bytes_equal(a, b) || (a.size > 0 && !is_map(a) && value_equal(a, b));
}

static bool is_spent(const struct writes *writes)
{
    return writes->count >= WRITES_MAX || writes->searched_bytes > SEARCHED_BYTES_MAX;
}

/* `before` is empty if the member is new. The recursion is bounded by the depth of a value. */
static enum pawl_error writes_find(struct writes *writes, struct bytes before, struct write now)
{
    if (is_same(before, now.value))
        return PAWL_OK;

    /* The merge lays a map over a map, so only its members are written. */
    if (!is_map(before) || !is_map(now.value)) {
        ARENA_RESERVE(writes->arena, &writes->at, &writes->capacity, writes->count + 1);
        writes->at[writes->count++] = now;
    }
    if (!is_map(now.value))
        return PAWL_OK;

    /* Most edits keep the order of the members, and add new ones at the end. */
    struct node_pairs olds = node_pairs_of(is_map(before) ? before : value_empty_map);
    struct node_pairs news = node_pairs_of(now.value);
    bool is_aligned = true;
    for (struct node_pair new; !is_spent(writes) && node_pair_next(&news, &new);) {
        struct node_pair old = {.value = {NULL, 0}};
        if (is_aligned && node_pair_next(&olds, &old))
            is_aligned = bytes_equal(old.key, new.key);
        if (!is_aligned) {
            old.value = value_map_part(before, new.key);
            writes->searched_bytes += before.size;
        }
        TRY(writes_find(writes, old.value,
                        (struct write){wf_sum(now.path, new.key), new.key, new.value}));
    }
    return PAWL_OK;
}

static int by_path(const void *left, const void *right)
{
    const struct write *a = left, *b = right;

    return a->path != b->path ? (a->path > b->path) - (a->path < b->path)
                              : bytes_compare(a->value, b->value);
}

static bool is_lost(const struct write *a, const struct write *b)
{
    if (a->path != b->path || (is_map(a->value) && is_map(b->value)))
        return false;
    return is_number(a->value) || !is_same(a->value, b->value);
}

/* One answer covers them all, so the incident names them all. `names_out` has no data if none is
 * lost. The writes are sorted by path. */
static enum pawl_error lost_names_list(struct decide *decide, const struct writes *writes,
                                       struct bytes *names_out)
{
    const struct write *listed = NULL;
    *names_out = bytes_of(NULL, 0);

    for (const struct write *each = writes->at + 1; each < writes->at + writes->count; each++) {
        if (!is_lost(each - 1, each) || (listed != NULL && listed->path == each->path))
            continue;

        const bool is_full = names_out->size > LIST_BYTES;
        const struct bytes name = is_full ? BYTES_LITERAL("...") : utf8_cut(each->name, NAME_BYTES);
        TRY(wf_subject_extend(decide, names_out, name));
        listed = each;
        if (is_full)
            break;
    }
    return PAWL_OK;
}

/* Lint points at the task that exports, so that is where its author has accepted the race. */
static bool has_accepted_race(const struct definition *definition, const struct task *fork)
{
    for (uint32_t i = fork->index + 1; i <= fork->last; i++)
        if (task_accepts(definition, definition->tasks[i], ACCEPT_RACING_EXPORT))
            return true;
    return false;
}

enum pawl_error wf_lost_write_check(struct decide *decide, struct run *run, const struct task *fork,
                                    struct bytes before, const struct bytes *after, size_t count)
{
    struct writes writes = {.arena = decide->arena};
    for (size_t i = 0; count > 1 && i < count; i++)
        TRY(writes_find(&writes, before, (struct write){.value = after[i]}));
    if (writes.count < 2)
        return PAWL_OK;

    struct bytes names;
    qsort(writes.at, writes.count, sizeof *writes.at, by_path);
    TRY(lost_names_list(decide, &writes, &names));
    if (names.data == NULL || has_accepted_race(run->definition, fork))
        return PAWL_OK;

    const struct doubt doubt = {
        .check = DOUBT_LOST_WRITE, .expression = BYTES_LITERAL("$context"), .subject = names};
    return wf_doubt_raise(decide, run, fork, doubt);
}
