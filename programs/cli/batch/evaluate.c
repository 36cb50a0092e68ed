/* pawl batch ... --evaluate: adds up the results of all pages. */
#include <stdlib.h>

#include "programs/cli/batch/evaluate.h"
#include "proto/base/arena.h"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

enum { DISTINCT_MAX = 50, OUTCOME_COUNT = 3 };

struct result_group {
    struct bytes outcome, detail, example;
    struct reason reason;
    uint64_t count;
};

struct results {
    struct arena arena;
    struct result_group groups[DISTINCT_MAX + OUTCOME_COUNT];
    uint32_t count;
};

static struct result_group *group_find(struct results *results, struct bytes outcome,
                                       struct bytes detail)
{
    for (uint32_t i = 0; i < results->count; i++)
        if (bytes_equal(results->groups[i].outcome, outcome) &&
            bytes_equal(results->groups[i].detail, detail))
            return &results->groups[i];
    return NULL;
}

static enum pawl_error result_add(struct results *results, struct bytes result)
{
    const struct bytes outcome = value_map_string(result, BYTES_LITERAL("outcome"));
    struct bytes detail = value_map_string(result, BYTES_LITERAL("detail"));
    struct reason reason = reason_unpack(result);
    if (results->count >= DISTINCT_MAX && group_find(results, outcome, detail) == NULL) {
        detail = BYTES_LITERAL("other results");
        reason = NO_REASON;
    }

    struct result_group *group = group_find(results, outcome, detail);
    if (group == NULL) {
        if (results->count == DISTINCT_MAX + OUTCOME_COUNT)
            return PAWL_E_LIMIT;
        group = &results->groups[results->count++];
        group->outcome = arena_copy(&results->arena, outcome);
        group->detail = arena_copy(&results->arena, detail);
        group->reason = (struct reason){arena_copy(&results->arena, reason.name),
                                        arena_copy(&results->arena, reason.values)};
        group->example =
            arena_copy(&results->arena, value_map_string(result, BYTES_LITERAL("example")));
    }

    int64_t count = 0;
    (void)value_integer(value_map_part(result, BYTES_LITERAL("count")), &count);
    group->count += (uint64_t)count;
    return group->outcome.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error pages_add(struct session *session, const struct pawl_batch *batch,
                                 struct results *results)
{
    char after[NAME_BYTES_MAX + 1] = "";
    do {
        pawl_answer_free(session->answer);
        TRY(pawl_batch_evaluate(session->pawl, batch, after, &session->answer, &session->diag));
        struct node_elements page =
            node_elements_of(value_map_part(session_value(session), BYTES_LITERAL("results")));
        for (struct bytes result; node_element_next(&page, &result);)
            TRY(result_add(results, result));

        const char *next = pawl_answer_text(session->answer, "next");
        snprintf(after, sizeof after, "%s", next != NULL ? next : "");
    } while (after[0] != '\0');
    return PAWL_OK;
}

static int most_frequent_first(const void *left, const void *right)
{
    const struct result_group *a = left, *b = right;
    if (a->count != b->count)
        return a->count > b->count ? -1 : 1;
    return bytes_compare(a->detail, b->detail);
}

static void results_print(const struct session *session, struct results *results)
{
    static const struct column columns[] = {{"OUTCOME", "outcome"},
                                            {"COUNT", "count"},
                                            {"EXAMPLE", "example"},
                                            {"DETAIL", "detail"},
                                            {0}};
    struct buffer out = {0};
    uint64_t total = 0;
    qsort(results->groups, results->count, sizeof *results->groups, most_frequent_first);

    pack_map(&out, 1);
    pack_text(&out, "results");
    pack_array(&out, results->count);
    for (uint32_t i = 0; i < results->count; i++) {
        const struct result_group *group = &results->groups[i];
        const struct counted map = counted_map(&out);
        pack_pair_string(&out, "outcome", group->outcome);
        pack_pair_string(&out, "detail", group->detail);
        pack_pair_unsigned(&out, "count", group->count);
        pack_pair_string(&out, "example", group->example);
        reason_pack(&out, group->reason);
        counted_close(map);
        total += group->count;
    }

    if (wants_json(session->arguments)) {
        json_print(buffer_bytes(&out));
    } else {
        table_print(value_map_part(buffer_bytes(&out), BYTES_LITERAL("results")), columns);
        printf("evaluated %llu in namespace \"%s\"; nothing was changed\n",
               (unsigned long long)total, pawl_namespace(session->pawl));
    }
    buffer_done(&out);
}

enum exit_code batch_evaluate(struct session *session, const struct pawl_batch *batch)
{
    struct results results = {.count = 0};
    const enum pawl_error error = pages_add(session, batch, &results);
    if (error == PAWL_OK)
        results_print(session, &results);
    arena_done(&results.arena);
    return error == PAWL_OK ? EXIT_OK : session_fail(session, error, NULL);
}
