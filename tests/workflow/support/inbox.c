#include "tests/workflow/support/inbox.h"

#include <assert.h>

#include "workflow/rows/find.h"
#include "workflow/run/forms/past_decision.h"

static bool has_task(const struct changes *rows, struct bytes key)
{
    struct id128 id;
    struct run_row run;
    memcpy(id.byte, key.data + key.size - INBOX_TAIL_BYTES + 8, sizeof id.byte);
    if (find_run(rows, id, &run) != PAWL_OK || !run_status_is_open(run.status))
        return false;
    const struct token_row *tokens = run.tokens.elements;
    for (size_t i = 0; i < run.tokens.count; i++) {
        struct list keys;
        if (tokens[i].state != TOKEN_STEP || tokens[i].awaited.human.size == 0)
            continue;
        const enum pawl_error error =
            wf_inbox_keys(rows->arena, run.namespace_name, id, &tokens[i].awaited, &keys);
        assert(error == PAWL_OK);
        for (size_t k = 0; k < keys.count; k++)
            if (bytes_equal(((const struct bytes *)keys.elements)[k], key))
                return true;
    }
    return false;
}

static bool has_decision(const struct changes *rows, struct bytes key)
{
    struct id128 run;
    struct human_task task;
    memcpy(run.byte, key.data + key.size - INBOX_TAIL_BYTES + 8, sizeof run.byte);
    const struct bytes taken = wf_decision_key(rows->arena, run, be32_get(key.data + key.size - 4));
    return changes_get_row(rows, TABLE_TAKEN, taken, &schema_human_task, &task) == PAWL_OK &&
           task.decider.size > 0;
}

size_t inbox_orphan_count(const struct view *view, const char *namespace_name)
{
    struct arena arena = {0};
    const struct changes rows = {.view = view, .arena = &arena};
    const struct bytes none = {NULL, 0};
    struct bytes begin = wf_inbox_key(&arena, bytes_string(namespace_name), INBOX_ALL, none, none);
    begin.size -= 2; /* the kind and the name */
    const struct bytes end = key_end(&arena, begin);
    const size_t kind_at = begin.size;
    size_t orphan_count = 0;
    for (size_t count = 1; count > 0;) {
        struct row row;
        const enum pawl_error error =
            view->scan(view->self, TABLE_SEARCH, begin, end, 1, &row, &count);
        assert(error == PAWL_OK);
        if (count > 0) {
            begin = arena_next(&arena, row.key);
            const struct bytes key = bytes_of(begin.data, begin.size - 1);
            orphan_count += key.data[kind_at] == INBOX_DECIDED ? !has_decision(&rows, key)
                                                               : !has_task(&rows, key);
        }
    }
    arena_done(&arena);
    return orphan_count;
}
