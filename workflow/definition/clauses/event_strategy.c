#include "workflow/definition/clauses/event_strategy.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

/* Behind those that are there; an empty list is one filter, which takes every event. */
static enum pawl_error filters_read(struct compile *compile, struct bytes list,
                                    enum event_strategy strategy,
                                    const struct event_filter **filters, uint32_t *count)
{
    const uint32_t more = strategy == TO_ONE ? 1 : node_elements_of(list).left;
    struct event_filter *all = arena_array(compile->arena, *count + more + 1, sizeof *all);
    struct node_elements elements = node_elements_of(list);
    struct bytes element;
    if (*count + more > EVENT_FILTERS_MAX)
        return compile_fail(compile, list, PAWL_E_LIMIT,
                            FINDING(compile, TOO_MANY, named_number("limit", EVENT_FILTERS_MAX)),
                            "a list can have at most %d event filters", EVENT_FILTERS_MAX);
    if (*count > 0)
        memcpy(all, *filters, *count * sizeof *all);
    *filters = all;
    if (strategy == TO_ONE)
        return compile_event_filter(compile, list, &all[(*count)++]);
    if (more == 0)
        all[(*count)++] = (struct event_filter){.key_count = 0};
    while (node_element_next(&elements, &element))
        CHECK(compile, compile_event_filter(compile, element, &all[(*count)++]));
    return PAWL_OK;
}

enum pawl_error compile_events(struct compile *compile, struct bytes node,
                               const struct event_filter **filters, uint32_t *count,
                               enum event_strategy *strategy_out)
{
    static const char *const keys[] = {[TO_ONE] = "one", [TO_ANY] = "any", [TO_ALL] = "all"};
    struct bytes part, list = {NULL, 0};
    for (int i = TO_ONE; i <= TO_ALL; i++) {
        if (!node_get(node, keys[i], &part))
            continue;
        if (list.size > 0)
            return compile_fail(compile, node_key(node, keys[i]), PAWL_E_INVALID,
                                FINDING(compile, CONFLICTING_KEYS, named_string("key", keys[i])),
                                "specify only one of 'one', 'any' and 'all'");
        *strategy_out = (enum event_strategy)i;
        list = part;
    }
    if (list.size == 0)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISSING_KEY),
                            "specify the events under 'one', 'any' or 'all'");
    if (*strategy_out != TO_ONE)
        TRY(node_want_array(compile, list, "a list of event filters"));
    if (*strategy_out == TO_ALL && node_elements_of(list).left == 0)
        return compile_fail(compile, list, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "all")),
                            "'all' names no event");
    return filters_read(compile, list, *strategy_out, filters, count);
}

enum pawl_error compile_event_reading(const struct compile *compile, struct bytes node,
                                      const char *what, enum event_reading *reading_out)
{
    static const char *const names[] = {
        [READ_DATA] = "data", [READ_ENVELOPE] = "envelope", [READ_RAW] = "raw"};
    struct bytes text;
    TRY(node_want_string(compile, node, what, &text));
    for (int i = READ_DATA; i <= READ_RAW; i++)
        if (bytes_equal(text, bytes_string(names[i]))) {
            *reading_out = (enum event_reading)i;
            return PAWL_OK;
        }
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, INVALID_VALUE, named_string("key", "read")),
                        "%s must be one of data, envelope and raw", what);
}
