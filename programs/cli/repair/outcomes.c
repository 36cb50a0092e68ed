#include "programs/cli/repair/outcomes.h"

#include "programs/common/shell/print.h"
#include "workflow/definition/read/node.h"

static void member_print(const char *prefix, struct bytes step, const char *key)
{
    fputs(prefix, stdout);
    text_print(stdout, value_map_string(step, bytes_string(key)));
}

void late_report_print(const char *indent, struct bytes step)
{
    struct bytes report;
    if (!value_map_get(step, BYTES_LITERAL("lateReport"), &report))
        return;

    fputs(indent, stdout);
    member_print("late report: ", report, "outcome");
    member_print(" at ", report, "at");
    member_print(", effect ", report, "effect");
    const char *name = value_map_part(report, BYTES_LITERAL("error")).size > 0 ? "error" : "result";
    if (value_map_part(report, bytes_string(name)).size > 0) {
        printf(", %s ", name);
        field_print(stdout, report, name);
    }
    puts(value_map_is_true(report, BYTES_LITERAL("omitted")) ? ", too large to show" : "");
}

static void step_print(struct bytes step, struct bytes workflow_id)
{
    struct node_elements items = node_elements_of(value_map_part(step, BYTES_LITERAL("items")));
    int64_t index;
    member_print("  ", step, "task");
    for (struct bytes item; node_element_next(&items, &item) && value_integer(item, &index);)
        printf("[%lld]", (long long)index);
    if (!bytes_equal(value_map_string(step, BYTES_LITERAL("workflowId")), workflow_id))
        member_print(" of the child ", step, "workflowId");
    member_print(": ", step, "type");
    member_print(", key ", step, "key");
    if (value_map_is_true(step, BYTES_LITERAL("interrupted")))
        fputs(" (took effect; no task used its result, or its compensation was interrupted)",
              stdout);
    if (value_map_is_true(step, BYTES_LITERAL("compensated")))
        fputs(" (compensated, but possibly before it took effect)", stdout);
    putchar('\n');

    const struct bytes cause = value_map_string(step, BYTES_LITERAL("cause"));
    if (bytes_equal(cause, BYTES_LITERAL("unfinished")))
        puts("    the clean-up failed or timed out; finish it by hand, then settle");
    else if (bytes_equal(cause, BYTES_LITERAL("dropped")))
        puts("    the function was cancelled or returned without this work, and possibly more;\n"
             "    do it by hand if it is still needed, then settle");
    else if (cause.size > 0)
        puts("    settling does not reverse this effect; do that in the service, or keep it");
    late_report_print("    ", step);
}

bool outcomes_are_known(struct bytes answer)
{
    struct node_elements steps =
        node_elements_of(value_map_part(answer, BYTES_LITERAL("unknownSteps")));
    int64_t count;
    if (!value_integer(value_map_part(answer, BYTES_LITERAL("unknownOutcomes")), &count))
        return false;

    for (struct bytes step; node_element_next(&steps, &step);)
        count -= value_map_string(step, BYTES_LITERAL("cause")).size > 0;
    return count == 0;
}

void unknown_outcomes_print(struct bytes answer)
{
    struct bytes list;
    int64_t count;
    if (!value_integer(value_map_part(answer, BYTES_LITERAL("unknownOutcomes")), &count))
        return;
    printf("%lld %s %s", (long long)count, count == 1 ? "step has" : "steps have",
           outcomes_are_known(answer) ? "an unsettled effect" : "an unknown outcome");
    if (!value_map_get(answer, BYTES_LITERAL("unknownSteps"), &list)) {
        puts(", and may have taken effect; pawl wf why lists the keys");
        return;
    }
    puts(":");
    struct node_elements steps = node_elements_of(list);
    for (struct bytes step; node_element_next(&steps, &step); count--)
        step_print(step, value_map_string(answer, BYTES_LITERAL("workflowId")));
    if (count > 0)
        printf("  %lld not listed; see the child workflows and pawl wf history\n",
               (long long)count);
}

static bool has_member(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

enum next_repair next_repair_find(struct session *session)
{
    const struct pawl_target run = {.size = sizeof run,
                                    .run = pawl_answer_text(session->answer, "run"),
                                    .timeout_ms = session->timeout_ms};
    struct pawl_answer *why;
    size_t size;
    const struct bytes status = value_map_string(session_value(session), BYTES_LITERAL("status"));
    bool is_stopped = bytes_equal(status, BYTES_LITERAL("faulted")), is_rejected = false;
    if ((!is_stopped && !bytes_equal(status, BYTES_LITERAL("paused"))) ||
        pawl_why(session->pawl, &run, &why, NULL) != PAWL_OK)
        return is_stopped ? NEXT_RETRY : NEXT_NOTHING;

    const void *data = pawl_answer_msgpack(why, &size);
    struct node_elements waits =
        node_elements_of(value_map_part(bytes_of(data, size), BYTES_LITERAL("waits")));
    for (struct bytes wait; node_element_next(&waits, &wait);) {
        const struct bytes values = value_map_part(wait, BYTES_LITERAL("values"));
        is_stopped |= has_member(wait, "because", "incident");
        is_rejected |= has_member(wait, "effect", "done") ||
                       has_member(values, "retryRejection", "repeats-step") ||
                       has_member(values, "retryRejection", "repeats-child");
    }
    pawl_answer_free(why);

    if (!is_stopped)
        return NEXT_NOTHING;
    return is_rejected ? NEXT_ASK_WHY : NEXT_RETRY;
}
