#include "programs/cli/repair/incident_view.h"

#include "programs/cli/repair/outcomes.h"
#include "programs/common/shell/print.h"
#include "programs/common/vocabulary/hints.h"
#include "proto/repairs/repair_options.h"
#include "workflow/definition/read/node.h"

struct phrase {
    const char *name, *text;
};

static const struct phrase conditions[] = {
    {"reported", "if you trust the late report"},
    {"happened", "if it happened"},
    {"not-happened", "if it did not"},
    {"repeatable", "if the service ignores a repeated key"},
    {"wrong-data", "if the data is wrong"},
    {"wrong-definition", "if the definition is wrong"},
    {"corrected", "after a correction"},
    {"corrected-code", "after correcting the code"},
    {"earlier-runtime", "with a worker on the earlier runtime"},
    {"intended-change", "if the change is intended"},
    {"not-meant", "if it is not meant for this run"},
    {"right-value", "if it is right in this run"},
    {"always-right", "if it is right in all runs"},
    {NULL, NULL},
};

static const struct phrase purposes[] = {
    {"settle", "to continue without repeating it"},
    {"retry", "to try again"},
    {"set", "to give the arguments yourself"},
    {"skip", "to continue after it"},
    {"move", "to continue at another task"},
    {"cancel", "to compensate and end the run"},
    {"give-up", "to let the run fail"},
    {NULL, NULL},
};

static const struct phrase placeholders[] = {
    {"output", "--result JSON"}, {"input", "--input JSON"},          {"key", "--key KEY"},
    {"version", "--to VERSION"}, {"task", "--to TASK --input JSON"}, {NULL, NULL},
};

static const struct phrase effects[] = {
    {"none", "none, as far as pawl knows"},
    {"unknown", "unknown, so ask the service whether it happened"},
    {"done", "it has happened"},
    {NULL, NULL},
};

/* Prints a word so that a shell reads it unchanged. */
static void word_print(const char *prefix, struct bytes word)
{
    const uint8_t *quote;
    if (word.size == 0)
        return;

    printf("%s '", prefix);
    while ((quote = memchr(word.data, '\'', word.size)) != NULL) {
        const size_t size = (size_t)(quote - word.data);
        text_print(stdout, bytes_of(word.data, size));
        fputs("'\\''", stdout);
        word = bytes_of(quote + 1, word.size - size - 1);
    }
    text_print(stdout, word);
    putchar('\'');
}

static bool has_member(struct bytes map, const char *key, const char *text)
{
    return bytes_equal(value_map_string(map, bytes_string(key)), bytes_string(text));
}

static struct node_elements list_of(struct bytes map, const char *key)
{
    return node_elements_of(value_map_part(map, bytes_string(key)));
}

/* Returns the phrase for a member's value. That of a newer cluster stands for itself. */
static struct bytes phrase_of(const struct phrase *phrases, struct bytes map, const char *key)
{
    for (; phrases->name != NULL; phrases++)
        if (has_member(map, key, phrases->name))
            return bytes_string(phrases->text);
    return value_map_string(map, bytes_string(key));
}

static void part_print(const char *before, struct bytes text, const char *after)
{
    if (text.size == 0)
        return;
    fputs(before, stdout);
    text_lines_print(stdout, text);
    fputs(after, stdout);
}

/* ---- repairs ---- */

static bool have_same(struct bytes map, struct bytes other, const char *key)
{
    return bytes_equal(value_map_string(map, bytes_string(key)),
                       value_map_string(other, bytes_string(key)));
}

/* Returns whether the wait has stopped at the very step that has the key, and not at a `try` around
 * that step or at its compensation. */
static bool is_stopped_at(struct bytes why, struct bytes wait, struct bytes key)
{
    struct node_elements steps = list_of(why, "unknownSteps");
    for (struct bytes step; node_element_next(&steps, &step);)
        if (bytes_equal(value_map_string(step, BYTES_LITERAL("key")), key))
            return have_same(step, why, "workflowId") && have_same(step, wait, "task");
    return false;
}

/* Names a step without repeating its long key. A command without any selector would be shorter, but
 * if the run has moved on before the operator runs it, it would settle another step. */
static void selector_print(struct bytes why, struct bytes wait, struct bytes repair,
                           struct bytes key)
{
    const struct bytes request = value_map_part(repair, BYTES_LITERAL("request"));
    const bool has_incident = value_map_part(request, BYTES_LITERAL("incident")).size > 0;
    int64_t incident;

    if (list_of(wait, "keys").left != 1 ||
        list_of(wait, "choices").left == 0) /* no line has it alone */
        word_print(" --key", key);
    else if (!has_incident && is_stopped_at(why, wait, key) &&
             value_integer(value_map_part(wait, BYTES_LITERAL("incident")), &incident))
        printf(" --incident %lld", (long long)incident);
    else
        fputs(" --key KEY", stdout);
}

/* Returns whether the run has one listed step, and can never get another. The cluster requires a
 * key to deny work that has a cause. */
static bool is_key_implied(struct bytes why, struct bytes repair)
{
    struct node_elements steps = list_of(why, "unknownSteps");
    struct bytes only;
    if (has_member(why, "status", "faulted") || steps.left != 1 ||
        !node_element_next(&steps, &only))
        return false;
    return have_same(only, why, "workflowId") &&
           (has_member(only, "cause", "") || has_member(repair, "when", "happened"));
}

/* A later incident could be about something that the operator has not seen. */
static bool is_acceptance(struct bytes repair)
{
    const struct bytes request = value_map_part(repair, BYTES_LITERAL("request"));

    return value_map_is_true(request, BYTES_LITERAL("accept")) ||
           value_map_is_true(request, BYTES_LITERAL("acceptArguments"));
}

static void flags_print(struct bytes why, struct bytes wait, struct bytes repair)
{
    struct node_pairs pairs = node_pairs_of(value_map_part(repair, BYTES_LITERAL("request")));
    for (struct node_pair pair; node_pair_next(&pairs, &pair);) {
        const struct repair_option *option = repair_option_named(pair.key);
        if (option == NULL || option->flag == NULL)
            continue;
        if (strcmp(option->name, "incident") == 0 && list_of(why, "waits").left == 1 &&
            !is_acceptance(repair))
            continue;

        struct bytes text;
        if (strcmp(option->name, "key") == 0 && value_string(pair.value, &text)) {
            selector_print(why, wait, repair, text);
            continue;
        }

        int64_t number;
        const bool is_target =
            has_member(repair, "operation", "move") && strcmp(option->name, "task") == 0;
        printf(" --%s", is_target ? "to" : option->flag);
        if (value_integer(pair.value, &number))
            printf(" %lld", (long long)number);
        else if (option->kind == REPAIR_EFFECT && value_string(pair.value, &text))
            part_print(" ", text, "");
        else if (value_string(pair.value, &text))
            word_print("", text);
    }

    if (!has_member(repair, "needs", "key") || !is_key_implied(why, repair))
        part_print(" ", phrase_of(placeholders, repair, "needs"), "");
}

static void command_print(struct bytes why, struct bytes wait, struct bytes repair)
{
    const bool is_give_up = has_member(repair, "operation", "give-up");
    if (is_give_up) {
        const struct bytes cause = value_map_string(repair, BYTES_LITERAL("cause"));
        part_print("pawl incident resolve ", cause, "");
        word_print(" give-up --id", value_map_string(why, BYTES_LITERAL("workflowId")));
    } else {
        part_print("pawl wf ", value_map_string(repair, BYTES_LITERAL("operation")), " ");
        field_print(stdout, why, "run");
    }

    if (is_give_up || !has_member(why, "namespace", "default"))
        part_print(" -n ", value_map_string(why, BYTES_LITERAL("namespace")), "");
    if (!is_give_up)
        flags_print(why, wait, repair);
}

static struct bytes label_of(struct bytes repair)
{
    return has_member(repair, "when", "always") ? phrase_of(purposes, repair, "operation")
                                                : phrase_of(conditions, repair, "when");
}

static void repairs_print(struct bytes why, struct bytes wait, struct node_elements repairs)
{
    size_t width = 0;
    struct node_elements measured = repairs;
    for (struct bytes repair; node_element_next(&measured, &repair);)
        width = label_of(repair).size > width ? label_of(repair).size : width;

    for (struct bytes repair; node_element_next(&repairs, &repair);) {
        part_print("  ", label_of(repair), ": ");
        printf("%*s", (int)(width - label_of(repair).size), "");
        command_print(why, wait, repair);
        putchar('\n');
    }
}

/* ---- facts ---- */

static void summary_print(struct bytes wait)
{
    const struct bytes source = value_map_string(wait, BYTES_LITERAL("source"));
    struct node_elements items = list_of(wait, "items");
    int64_t number;
    part_print("", source, ": ");
    if (source.size == 0 && items.left > 0) {
        fputs("item ", stdout);
        for (struct bytes item; node_element_next(&items, &item) && value_integer(item, &number);)
            printf("%lld%s", (long long)number, items.left > 0 ? "," : ": ");
    }

    if (value_integer(value_map_part(wait, BYTES_LITERAL("incident")), &number))
        printf("an operator must resolve incident %lld", (long long)number);
    else
        part_print("it faulted at ", value_map_string(wait, BYTES_LITERAL("since")), "");
    part_print(": ", value_map_string(wait, BYTES_LITERAL("summary")), "");
    putchar('\n');
}

static void texts_print(const char *label, struct node_elements texts)
{
    struct bytes text;
    for (struct bytes each; node_element_next(&texts, &each) && value_string(each, &text);)
        part_print(label, text, "\n");
}

static void keys_print(struct bytes why, struct node_elements keys, struct buffer *shown_keys)
{
    struct bytes key;
    for (struct bytes each; node_element_next(&keys, &each) && value_string(each, &key);) {
        part_print("  key: ", key, "\n");
        pack_string(shown_keys, key);

        struct node_elements steps = list_of(why, "unknownSteps");
        for (struct bytes step; node_element_next(&steps, &step);)
            if (bytes_equal(value_map_string(step, BYTES_LITERAL("key")), key))
                late_report_print("  ", step);
    }
}

static void answer_print(struct bytes why, struct bytes wait, const char *when, const char *label)
{
    struct node_elements repairs = list_of(wait, "repairs");
    for (struct bytes repair; node_element_next(&repairs, &repair);) {
        if (!has_member(repair, "when", when))
            continue;
        fputs(label, stdout);
        command_print(why, wait, repair);
        putchar('\n');
    }
}

/* A finished run has one wait for all its unsettled work, but each kind asks something else. */
static void unsettled_work_print(struct bytes why, struct bytes wait, struct bytes shown_keys)
{
    const struct work_counts counts = listed_work_count(why, shown_keys);
    if (counts.of[WORK_IN_DOUBT] > 0) {
        puts("work may have taken effect, and was not compensated; check each key in the service");
        repairs_print(why, wait, list_of(wait, "repairs"));
    }
    if (counts.of[WORK_DONE] > 0) {
        puts("work that has taken effect was not compensated");
        answer_print(why, wait, "happened",
                     "  after you have reversed it in the service, or to keep it: ");
    }
    if (counts.of[WORK_UNFINISHED] > 0) {
        puts("the run has left work unfinished");
        answer_print(why, wait, "not-happened", "  if it is not needed:            ");
        answer_print(why, wait, "happened", "  after you have done it by hand: ");
    }
}

void wait_print(struct bytes why, struct bytes wait, struct buffer *shown_keys)
{
    if (has_member(wait, "because", "unknown-outcomes")) {
        unsettled_work_print(why, wait, buffer_bytes(shown_keys));
        return;
    }

    const struct node_elements choices = list_of(wait, "choices");
    if (choices.left == 0) {
        part_print("", value_map_string(wait, BYTES_LITERAL("says")), "\n");
        repairs_print(why, wait, list_of(wait, "repairs"));
        return;
    }

    summary_print(wait);
    const bool is_harmless = value_map_is_true(wait, BYTES_LITERAL("harmless"));
    part_print("  effect: ",
               is_harmless ? BYTES_LITERAL("unknown, but the step is harmless")
                           : phrase_of(effects, wait, "effect"),
               "\n");
    if (!has_member(wait, "effect", "none") && !is_harmless)
        keys_print(why, list_of(wait, "keys"), shown_keys);
    texts_print("  note: ", list_of(wait, "notes"));
    repairs_print(why, wait, choices);
}

const char *wait_hint(struct bytes wait)
{
    if (list_of(wait, "choices").left == 0)
        return hint_for_wait(wait);

    const struct bytes values = value_map_part(wait, BYTES_LITERAL("values"));
    return hint_for_reason(
        (struct reason){.name = value_map_string(values, BYTES_LITERAL("retryRejection"))});
}
