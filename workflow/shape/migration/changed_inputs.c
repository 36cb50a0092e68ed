/* Each task replaces the data, so inserting or removing one changes what the next one reads. Lint
 * cannot see that without schemas, but a comparison of two versions can.
 *
 * A reader is reported if it still reads something that it read before, and one of its producers
 * (producers.h) is new to it. A producer that was evidently made for the reader does not count: it
 * forwards its input, or writes a field that the reader names.
 *
 * For example, `deliver` tests `.[0].accepted` after a `listen`. Once `notify` stands between them,
 * the test reads the result of `notify`, and no order is delivered.
 */
#include "workflow/shape/migration/changed_inputs.h"

#include <stdio.h>

#include "workflow/definition/read/node.h"
#include "workflow/expression/reads.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/shape/lint/field_use.h"
#include "workflow/shape/migration/producers.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

struct comparison {
    const struct counterparts *tasks;
    const struct task **former; /* by index in the new version; NULL: the task is new */
    struct producers *old, *fresh;
    struct arena *arena;
    struct changed_input **link;
};

static struct bytes part_of(const struct task *task, const char *key)
{
    return value_map_part(task->source, bytes_string(key));
}

static bool has_same(const struct task *a, const struct task *b, const char *key)
{
    return bytes_equal(part_of(a, key), part_of(b, key));
}

/* ---- readers ---- */

static bool uses_input(const struct template *template)
{
    return template_uses_dot(template) ||
           (template != NULL && (template->slots & (uint64_t)1 << SLOT_INPUT) != 0);
}

static bool correlation_reads(const struct task *task)
{
    for (uint32_t i = 0; i < task->filter_count; i++)
        for (size_t k = 0; k < task->filters[i].key_count; k++)
            if (uses_input(task->filters[i].keys[k].expected))
                return true;
    return false;
}

/* Without arguments, a step or a child receives the input itself. */
static bool body_reads(const struct task *task)
{
    const struct task_kind *kind = task->kind;
    if (task->compensation != NULL && uses_input(task->compensation->with))
        return true;
    if (kind == &task_subflow) {
        const struct subflow *spec = task->spec;
        return spec->input == NULL || uses_input(spec->input);
    }
    if (kind == &task_call || kind == &task_unawaited || kind == &task_function)
        return task->spec == NULL || uses_input(task->spec);
    if (kind == &task_set)
        return uses_input(task->spec);
    if (kind == &task_listen)
        return correlation_reads(task);

    /* In the other clauses of a task that holds tasks, `.` is an error or a result. */
    return task->last > task->index ? uses_input(task->items) : task->reads_input;
}

static bool still_reads_input(const struct task *old, const struct task *task)
{
    static const char *const clauses[] = {"call", "with", "set",   "switch", "for",
                                          "wait", "emit", "raise", "listen", "run"};
    if (task->condition != NULL && expression_uses_dot(task->condition) &&
        has_same(old, task, "if"))
        return true;
    if (!has_same(old, task, "input"))
        return false;
    if (task->input_from != NULL)
        return template_uses_dot(task->input_from);

    for (size_t i = 0; i < sizeof clauses / sizeof clauses[0]; i++)
        if (!has_same(old, task, clauses[i]))
            return false;
    return body_reads(task) || (uses_input(task->timeout.text) && has_same(old, task, "timeout"));
}

static bool still_reads_result(const struct task *old, const struct task *task)
{
    if (!has_same(old, task, "output"))
        return false;
    if (task->output_as != NULL)
        return template_uses_dot(task->output_as);
    return template_uses_dot(task->export_as) && has_same(old, task, "export");
}

/* ---- edited readers ---- */

static void fields_add(struct field_set *fields, const struct template *template, uint32_t root)
{
    if (template == NULL)
        return;

    const struct field_use use = template_reads(template, root);
    field_set_add(fields, &use.read);
}

static void condition_fields_add(struct field_set *fields, const struct expression *condition)
{
    if (condition != NULL)
        fields_add(fields, &(struct template){.kind = TEMPLATE_EXPRESSION, .expression = condition},
                   ROOT_DOT);
}

/* Returns the template that a task evaluates on its input, or NULL. */
static const struct template *arguments_of(const struct task *task)
{
    const struct task_kind *kind = task->kind;

    if (kind == &task_subflow)
        return ((const struct subflow *)task->spec)->input;
    if (kind == &task_emit)
        return ((const struct emit_spec *)task->spec)->with;
    if (kind == &task_call || kind == &task_unawaited || kind == &task_function ||
        kind == &task_set || kind == &task_reply)
        return task->spec;
    return task->items;
}

static struct field_set input_fields(const struct task *task)
{
    struct field_set fields = {0};
    condition_fields_add(&fields, task->condition);
    fields_add(&fields, task->input_from, ROOT_DOT);
    if (task->input_from != NULL)
        return fields;

    fields_add(&fields, arguments_of(task), ROOT_DOT);
    fields_add(&fields, arguments_of(task), SLOT_INPUT);
    const struct switch_spec *spec = task->kind == &task_switch ? task->spec : NULL;
    for (size_t i = 0; spec != NULL && i < spec->count; i++)
        condition_fields_add(&fields, spec->cases[i].when);
    return fields;
}

static struct field_set result_fields(const struct task *task)
{
    struct field_set fields = {0};

    fields_add(&fields, task->output_as != NULL ? task->output_as : task->export_as, ROOT_DOT);
    return fields;
}

/* An edit that adapts a reader to its new producer replaces the fields. Any other keeps some. */
static bool share_field(struct field_set old, struct field_set fresh)
{
    old.has_unknown = fresh.has_unknown = false;
    return field_sets_overlap(&old, &fresh);
}

/* ---- producers ---- */

static bool is_name_byte(uint8_t byte)
{
    return byte == '_' || (byte >= '0' && byte <= '9') ||
           ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z');
}

/* Returns whether the reader's text has a path that starts with the field. */
static bool names_field(const struct task *reader, struct bytes field)
{
    const struct bytes text = reader->source;
    for (size_t at = 1; at + field.size < text.size; at++) {
        const size_t end = at + 1 + field.size;
        if (text.data[at] == '.' && !is_name_byte(text.data[at - 1]) &&
            bytes_equal(bytes_of(text.data + at + 1, field.size), field) &&
            (end == text.size || !is_name_byte(text.data[end])))
            return true;
    }
    return false;
}

/* Lint knows the fields of such a producer, and reports any other that the reader misses. */
static bool writes_for(const struct task *producer, const struct task *reader)
{
    enum { FIELDS_MAX = 16 }; /* bounds the work of a dry run */
    const struct bytes written =
        producer->output_as != NULL
            ? value_map_part(part_of(producer, "output"), BYTES_LITERAL("as"))
            : part_of(producer, "set");
    if (written.size == 0 || value_kind_of(written) != VALUE_MAP)
        return false;

    struct node_pairs pairs = node_pairs_of(written);
    struct node_pair pair;
    for (int i = 0; i < FIELDS_MAX && node_pair_next(&pairs, &pair); i++)
        if (names_field(reader, pair.key))
            return true;
    return false;
}

/* Returns a producer that the reader has lost, or NULL. */
static const struct task *replaced_find(const struct comparison *comparison,
                                        struct producer_set old, const struct producer_set *fresh)
{
    for (uint32_t i = 0; i < comparison->tasks->to->task_count; i++) {
        const struct task *former = comparison->former[i];
        if (former != NULL && producer_set_has(fresh, i))
            old.words[former->index / 64] &= ~((uint64_t)1 << former->index % 64);
    }

    for (uint32_t i = comparison->tasks->from->task_count; i-- > 0;)
        if (producer_set_has(&old, i))
            return comparison->tasks->from->tasks[i];
    return NULL;
}

static void producer_describe(const struct task *task, char *text, size_t size)
{
    if (task->index == 0)
        snprintf(text, size, "the workflow's input");
    else
        snprintf(text, size, "'%.*s'", TEXT_OF(task->name));
}

static enum pawl_error change_add(struct comparison *comparison, const struct task *reader,
                                  const struct task *producer, const struct task *replaced)
{
    char now[128], before[128] = "", text[512];
    producer_describe(producer, now, sizeof now);
    if (replaced != NULL)
        producer_describe(replaced, before, sizeof before);
    const bool is_output = reader->index == 0 && reader->output_as == NULL;
    snprintf(text, sizeof text, "%s %s from %s%s%s",
             is_output ? "returns an output that" : "reads '.', which",
             replaced != NULL ? "now comes" : "can now also come", now,
             replaced != NULL ? " instead of " : "", before);

    struct changed_input *change = ARENA_NEW(comparison->arena, struct changed_input);
    const struct bytes message = wf_consequence_message(comparison->arena, reader, text);
    if (change == NULL || message.data == NULL)
        return PAWL_E_NO_MEMORY;
    *change = (struct changed_input){reader, producer, message, NULL};
    *comparison->link = change;
    comparison->link = &change->next;
    return PAWL_OK;
}

static bool is_empty(const struct producer_set *set)
{
    for (size_t i = 0; i < sizeof set->words / sizeof *set->words; i++)
        if (set->words[i] != 0)
            return false;
    return true;
}

static enum pawl_error reader_check(struct comparison *comparison, const struct task *reader,
                                    const struct producer_set *old,
                                    const struct producer_set *fresh)
{
    enum { CANDIDATES_MAX = 8 }; /* bounds the work of a dry run */
    const struct definition *to = comparison->tasks->to;
    if (is_empty(old)) /* no run could reach the reader */
        return PAWL_OK;

    for (uint32_t i = to->task_count, count = 0; i-- > 0 && count < CANDIDATES_MAX;) {
        const struct task *former = comparison->former[i];
        if (!producer_set_has(fresh, i) || (former != NULL && producer_set_has(old, former->index)))
            continue;

        count++;
        if (!writes_for(to->tasks[i], reader))
            return change_add(comparison, reader, to->tasks[i],
                              replaced_find(comparison, *old, fresh));
    }
    return PAWL_OK;
}

/* ---- the workflow's output ---- */

static bool shapes_output(const struct task *task)
{
    return task->index != 0 &&
           (task->kind == &task_set || task->output_as != NULL || task->output_schema.size > 0);
}

/* Most edits append a task, and many workflows return whatever their last step does. So this
 * reports only an output that was evidently meant for the caller, and gives way to one that is not.
 */
static enum pawl_error output_check(struct comparison *comparison)
{
    const struct definition *from = comparison->tasks->from, *to = comparison->tasks->to;
    const struct producer_set *old = &comparison->old[0].result;
    const struct producer_set *fresh = &comparison->fresh[0].result;
    if (from->tasks[0]->output_as != NULL || to->tasks[0]->output_as != NULL)
        return PAWL_OK;

    bool was_shaped = true;
    for (uint32_t i = 0; i < from->task_count; i++)
        was_shaped &= !producer_set_has(old, i) || shapes_output(from->tasks[i]);
    const struct task *replaced = replaced_find(comparison, *old, fresh);
    if (replaced != NULL)
        was_shaped = shapes_output(replaced);
    if (!was_shaped && from->tasks[0]->output_schema.size == 0)
        return PAWL_OK;

    for (uint32_t i = to->task_count; i-- > 0;) {
        const struct task *former = comparison->former[i];
        const bool is_new = former == NULL || !producer_set_has(old, former->index);
        if (producer_set_has(fresh, i) && is_new && !shapes_output(to->tasks[i]))
            return change_add(comparison, to->tasks[0], to->tasks[i], replaced);
    }
    return PAWL_OK;
}

/* ---- both versions ---- */

/* Unlike a migration, this also follows a task that was renamed or put into another list. */
static const struct task *former_find(const struct counterparts *tasks, const struct task *task)
{
    const struct task *found = tasks->from->tasks[tasks->back[task->index]];
    if (task->index == 0 || (found->index != 0 && found->kind == task->kind))
        return found;

    found = found->index != 0 ? found : NULL;
    for (uint32_t i = 1; i < tasks->from->task_count; i++) {
        const struct task *old = tasks->from->tasks[i];
        const uint32_t there = tasks->there[i];
        if (old->kind != task->kind || (there != 0 && tasks->to->tasks[there]->kind == old->kind))
            continue;
        if (bytes_equal(old->name, task->name))
            return old;
        if (found == NULL &&
            (bytes_equal(old->source, task->source) ||
             (old->call_type.size > 0 && bytes_equal(old->call_type, task->call_type))))
            found = old;
    }
    return found;
}

static void producers_compare(struct comparison *comparison)
{
    const struct definition *from = comparison->tasks->from, *to = comparison->tasks->to;
    for (uint32_t i = 1; i < from->task_count; i++)
        comparison->old[i].forwards = task_forwards_input(from->tasks[i]);

    /* A producer that starts to forward its input as well takes nothing from its readers. */
    for (uint32_t i = 0; i < to->task_count; i++) {
        const struct task *former = former_find(comparison->tasks, to->tasks[i]);
        comparison->former[i] = former;
        comparison->fresh[i].forwards = task_forwards_input(to->tasks[i]);
        if (former != NULL && comparison->fresh[i].forwards)
            comparison->old[former->index].forwards = true;
    }

    producers_find(from, comparison->old);
    producers_find(to, comparison->fresh);
}

enum pawl_error changed_inputs_find(const struct counterparts *tasks, struct arena *arena,
                                    struct changed_input **first_out)
{
    const struct definition *from = tasks->from, *to = tasks->to;
    *first_out = NULL;
    if (from->is_code || to->is_code || definition_is_designed(to)) /* blocks read the record */
        return PAWL_OK;

    struct comparison comparison = {
        .tasks = tasks,
        .former = arena_array(arena, to->task_count, sizeof(void *)),
        .old = arena_array(arena, from->task_count, sizeof(struct producers)),
        .fresh = arena_array(arena, to->task_count, sizeof(struct producers)),
        .arena = arena,
        .link = first_out};
    if (comparison.former == NULL || comparison.old == NULL || comparison.fresh == NULL)
        return PAWL_E_NO_MEMORY;
    producers_compare(&comparison);

    for (uint32_t i = 0; i < to->task_count; i++) {
        const struct task *task = to->tasks[i], *former = comparison.former[i];
        if (former == NULL || former->kind != task->kind || task->extension != NULL)
            continue;

        const struct producers *old = &comparison.old[former->index], *fresh = &comparison.fresh[i];
        struct changed_input **added = comparison.link;
        if (still_reads_input(former, task) ||
            share_field(input_fields(former), input_fields(task)))
            TRY(reader_check(&comparison, task, &old->input, &fresh->input));
        if (*added == NULL && (still_reads_result(former, task) ||
                               share_field(result_fields(former), result_fields(task))))
            TRY(reader_check(&comparison, task, &old->result, &fresh->result));
    }
    return output_check(&comparison);
}
