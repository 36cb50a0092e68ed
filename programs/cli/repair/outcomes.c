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

static bool has_member(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

static struct node_elements steps_of(struct bytes answer)
{
    return node_elements_of(value_map_part(answer, BYTES_LITERAL("unknownSteps")));
}

static enum work_kind kind_of(struct bytes step)
{
    if (!has_member(step, "note", ""))
        return WORK_NOTE;
    if (has_member(step, "cause", "dropped") || has_member(step, "cause", "unfinished") ||
        has_member(step, "cause", "unstarted") || has_member(step, "cause", "unfit"))
        return WORK_UNFINISHED;
    return has_member(step, "cause", "") ? WORK_IN_DOUBT : WORK_DONE;
}

static bool is_shown(struct bytes step, struct bytes shown_keys)
{
    if (shown_keys.size == 0)
        return false;

    struct value_cursor cursor = value_cursor_of(shown_keys);
    struct bytes key;
    for (struct bytes each; value_take(&cursor, &each) == PAWL_OK && value_string(each, &key);)
        if (bytes_equal(key, value_map_string(step, BYTES_LITERAL("key"))))
            return true;
    return false;
}

struct work_counts listed_work_count(struct bytes answer, struct bytes shown_keys)
{
    struct work_counts counts = {{0}};
    counts.of[WORK_NOTE] = value_member_integer(answer, "noteCount");
    counts.of[WORK_IN_DOUBT] =
        value_member_integer(answer, "unknownOutcomes") - counts.of[WORK_NOTE];

    struct node_elements steps = steps_of(answer);
    for (struct bytes step; node_element_next(&steps, &step);) {
        const enum work_kind kind = kind_of(step);
        counts.of[kind == WORK_NOTE ? WORK_NOTE : WORK_IN_DOUBT]--;
        counts.of[kind] += !is_shown(step, shown_keys);
    }
    return counts;
}

static const char *note_text(struct bytes step)
{
    static const char *const texts[][2] = {
        {"read", "it only reads"},
        {"harmless", "it is declared harmless"},
        {"no-effect", "it was never dispatched, or failed without effect"},
        {"compensated", "it reported success late, and was compensated afterwards"},
        {"handled", "the workflow has handled its error"},
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        if (has_member(step, "note", texts[i][0]))
            return texts[i][1];
    return NULL;
}

/* Returns what is known about a step beyond the heading of its list, or NULL. */
static const char *remark_of(struct bytes step)
{
    if (kind_of(step) == WORK_NOTE)
        return note_text(step);
    if (has_member(step, "cause", "unfinished"))
        return "the run ended before it had finished its clean-up, or the work after a commit;\n"
               "    finish that by hand, then settle";
    if (has_member(step, "cause", "unfit"))
        return "the run has ignored a message of this type, which did not fit its filter or its\n"
               "    declared type; send a corrected one if it is still needed, then settle";
    if (has_member(step, "cause", "dropped"))
        return "the function was cancelled or returned without this work, and possibly more;\n"
               "    do it by hand if it is still needed, then settle";
    if (has_member(step, "cause", "unstarted"))
        return "the child did not start; pawl wf history has the cause and its input;\n"
               "    start it yourself if it is still needed, then settle";
    if (kind_of(step) == WORK_DONE)
        return "it took effect, and settling does not reverse that; do so in the service, or keep "
               "it";
    if (value_map_is_true(step, BYTES_LITERAL("interrupted")))
        return "it took effect; no task used its result, or its compensation was interrupted";
    if (value_map_is_true(step, BYTES_LITERAL("compensated")))
        return "it was compensated, but possibly before it took effect";
    return NULL;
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
    putchar('\n');

    const char *remark = remark_of(step);
    if (remark != NULL)
        printf("    %s\n", remark);
    late_report_print("    ", step);
}

static void heading_print(enum work_kind kind, int64_t count)
{
    static const char *const headings[WORK_KIND_COUNT][2] = {
        [WORK_IN_DOUBT] = {"step has an unknown outcome", "steps have an unknown outcome"},
        [WORK_DONE] = {"step has an unsettled effect", "steps have an unsettled effect"},
        [WORK_UNFINISHED] = {"step is unfinished", "steps are unfinished"},
        [WORK_NOTE] = {"note, which needs no action", "notes, which need no action"},
    };
    printf("%lld %s", (long long)count, headings[kind][count != 1]);
}

void listed_work_print(struct bytes answer, struct bytes shown_keys)
{
    const struct work_counts counts = listed_work_count(answer, shown_keys);
    for (enum work_kind kind = 0; kind < WORK_KIND_COUNT; kind++) {
        int64_t left = counts.of[kind];
        if (left <= 0)
            continue;
        heading_print(kind, left);
        puts(":");

        struct node_elements steps = steps_of(answer);
        for (struct bytes step; node_element_next(&steps, &step);) {
            if (kind_of(step) != kind || is_shown(step, shown_keys))
                continue;
            step_print(step, value_map_string(answer, BYTES_LITERAL("workflowId")));
            left--;
        }
        if (left > 0)
            printf("  %lld not listed; see the child workflows and pawl wf history\n",
                   (long long)left);
    }
}

void unknown_outcomes_print(struct bytes answer)
{
    const struct bytes no_keys = BYTES_LITERAL("");
    if (value_map_part(answer, BYTES_LITERAL("unknownSteps")).size > 0) {
        listed_work_print(answer, no_keys);
        return;
    }

    const struct work_counts counts = listed_work_count(answer, no_keys);
    if (counts.of[WORK_IN_DOUBT] > 0) {
        heading_print(WORK_IN_DOUBT, counts.of[WORK_IN_DOUBT]);
        printf(" or %s unfinished; pawl wf why lists the keys\n",
               counts.of[WORK_IN_DOUBT] == 1 ? "is" : "are");
    }
    if (counts.of[WORK_NOTE] > 0) {
        heading_print(WORK_NOTE, counts.of[WORK_NOTE]);
        putchar('\n');
    }
}

/* The items of a loop share their task. */
static bool is_first_undeclared(struct bytes answer, struct bytes step)
{
    const struct bytes task = value_map_string(step, BYTES_LITERAL("task"));
    struct node_elements steps = steps_of(answer);
    for (struct bytes each; node_element_next(&steps, &each);)
        if (value_map_is_true(each, BYTES_LITERAL("undeclared")) &&
            bytes_equal(value_map_string(each, BYTES_LITERAL("task")), task))
            return each.data == step.data;
    return false;
}

void undeclared_tasks_print(struct bytes answer)
{
    uint32_t count = 0;
    struct node_elements steps = steps_of(answer);
    for (struct bytes step; node_element_next(&steps, &step);)
        if (is_first_undeclared(answer, step))
            member_print(count++ == 0 ? "not declared harmless: " : ", ", step, "task");

    if (count > 0)
        puts(
            "\n  if it never matters whether such a step has run, set metadata.pawl.harmless: true,"
            "\n  or the step option harmless in code; later runs then list it only as a note");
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

/* An incident has a due time only in the clean-up of a cancelled function. */
static bool has_only_passing_incidents(struct bytes why)
{
    struct node_elements waits = node_elements_of(value_map_part(why, BYTES_LITERAL("waits")));
    bool has_incident = false;

    for (struct bytes wait; node_element_next(&waits, &wait);) {
        if (!has_member(wait, "because", "incident"))
            continue;
        if (value_map_part(wait, BYTES_LITERAL("due")).size == 0 ||
            !has_member(wait, "effect", "none"))
            return false;
        has_incident = true;
    }
    return has_incident;
}

bool pause_ends_by_itself(struct session *session)
{
    const struct pawl_target run = {.size = sizeof run,
                                    .run = pawl_answer_text(session->answer, "run"),
                                    .timeout_ms = session->timeout_ms};
    struct pawl_answer *answer;
    struct bytes why;
    if (!has_member(session_value(session), "status", "paused") ||
        pawl_why(session->pawl, &run, &answer, NULL) != PAWL_OK)
        return false;

    why.data = pawl_answer_msgpack(answer, &why.size);
    const bool ends = has_member(why, "status", "paused") ? has_only_passing_incidents(why)
                                                          : !has_member(why, "status", "faulted");
    pawl_answer_free(answer);
    return ends;
}
