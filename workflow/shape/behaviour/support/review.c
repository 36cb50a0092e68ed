#include "workflow/shape/behaviour/support/review.h"

#include "workflow/definition/read/problem.h"
#include "workflow/tasks/for_items.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

enum pawl_error review_mark(const struct review *review, enum pawl_error error)
{
    if (error == PAWL_OK)
        compile_mark_code(review->compile);
    return error;
}

bool review_has_warned(const struct review *review, struct reason reason)
{
    const struct findings *findings = review->compile->findings;
    for (size_t i = 0; i < findings->count; i++)
        if (bytes_equal(findings->finding[i].reason.name, reason.name) &&
            bytes_equal(findings->finding[i].reason.values, reason.values))
            return true;
    return false;
}

bool names_contain(struct bytes names, struct bytes name)
{
    struct bytes element, text;
    for (struct node_elements at = node_elements_of(names); node_element_next(&at, &element);)
        if (value_string(element, &text) && bytes_equal(text, name))
            return true;
    return false;
}

const struct task *review_origin(const struct review *review, const struct shape *shape)
{
    const bool is_task = shape->origin > 0 && shape->origin <= review->compile->task_count;
    return review->compile->tasks[is_task ? shape->origin - 1 : 0];
}

bool review_has_effect(const struct review *review, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last && i < review->compile->task_count; i++) {
        const struct task *task = review->compile->tasks[i];
        if (task->kind->effect == KIND_ACTS && !task->is_human)
            return true;
    }
    return false;
}

bool task_is_mail(const struct task *task)
{
    return bytes_have_prefix(task->call_type, BYTES_LITERAL("mail.")) &&
           value_member(value_member(task->source, "with"), "subject").size > 0;
}

bool site_is_under(const struct expression_site *site, struct bytes map, const char *key)
{
    const struct bytes part = value_member(map, key);
    return part.size > 0 && site->node.data >= part.data && site->node.data < part.data + part.size;
}

bool site_is_mail_text(const struct expression_site *site)
{
    if (site->task == NULL || !task_is_mail(site->task))
        return false;

    const struct bytes with = value_member(site->task->source, "with");
    return site_is_under(site, with, "subject") || site_is_under(site, with, "text");
}

bool read_is_node(const struct logged_read *read, const struct node *node)
{
    return node->kind == NODE_INDEX && node->child[0] == read->read.site;
}

const struct template *task_argument(const struct task *task, const char *name)
{
    const struct template *arguments = task->kind == &task_call ? task->spec : NULL;
    if (arguments == NULL || arguments->kind != TEMPLATE_MAP)
        return NULL;
    for (size_t i = 0; i < arguments->count; i++)
        if (bytes_equal(arguments->keys[i], bytes_string(name)))
            return arguments->parts[i].kind != TEMPLATE_VALUE ? &arguments->parts[i] : NULL;
    return NULL;
}

const struct task *review_deadline_handler(const struct review *review, const struct task *timed)
{
    for (const struct task *task = timed; task->index != 0;) {
        task = review->compile->tasks[task->owner];
        const struct catch_spec *spec = task->catch_spec;
        if (task->is_batch && ((const struct for_spec *)task->spec)->tolerated_max > 0)
            return task;
        if (spec != NULL && (spec->first == 0 || timed->index < spec->first) &&
            (spec->has_do || spec->retry == NULL || task->asks_person) &&
            (spec->filter.type.size == 0 || problem_is(spec->filter.type, PROBLEM_TIMEOUT)))
            return task;
    }
    return NULL;
}

bool review_has_kind(const struct review *review, uint32_t first, uint32_t last,
                     const struct task_kind *kind)
{
    for (uint32_t i = first; i <= last; i++)
        if (review->compile->tasks[i]->kind == kind)
            return true;
    return false;
}

const struct task *review_first_leaf(const struct review *review, const struct task *task)
{
    while (task->first != 0)
        task = review->compile->tasks[task->first];
    return task;
}

/* ---- the designer's blocks ---- */

static struct bytes designer_settings(struct bytes map)
{
    return value_member(value_member(map, "metadata"), "designer");
}

void review_blocks_find(struct review *review)
{
    const struct compile *compile = review->compile;
    const struct bytes settings = designer_settings(value_member(compile->document, "document"));
    if (settings.size == 0)
        return;

    review->fields = value_member(settings, "fields");
    review->blocks =
        shapes_alloc(review->flow->shapes, compile->task_count, sizeof *review->blocks);
    review->has_blocks = review->blocks != NULL;
    for (uint32_t i = 1; review->has_blocks && i < compile->task_count; i++)
        review->blocks[i] = designer_settings(compile->tasks[i]->source);
}

static bool has_settings(const struct review *review, uint32_t index)
{
    return review->has_blocks && review->blocks[index].size > 0;
}

struct bytes review_block(const struct review *review, const struct task *task)
{
    for (; task->index != 0; task = review->compile->tasks[task->owner])
        if (has_settings(review, task->index))
            return review->blocks[task->index];
    return bytes_of(NULL, 0);
}

bool task_is_round(const struct review *review, const struct task *task)
{
    struct task *const *tasks = review->compile->tasks;
    const struct flow *after = &tasks[task->next]->flow;
    const bool is_repeated = after->kind == FLOW_TASK && after->task == task->index;

    return task->kind == &task_try && is_repeated && has_settings(review, task->first);
}

bool task_is_block(const struct review *review, const struct task *task)
{
    return has_settings(review, task->index) ||
           task_is_round(review, review->compile->tasks[task->first]);
}

/* ---- writes ---- */

/* `word` is in lower case. */
static bool starts_with_word(struct bytes text, const char *word)
{
    size_t at = 0;
    while (at < text.size && text.data[at] <= ' ')
        at++;

    for (; *word != '\0'; word++, at++)
        if (at == text.size || (text.data[at] | 0x20) != *word)
            return false;
    return true;
}

static bool is_query(struct bytes with)
{
    struct bytes statement;
    for (struct node_elements at = node_elements_of(value_member(with, "statements"));
         node_element_next(&at, &statement);)
        if (starts_with_word(value_map_string(statement, BYTES_LITERAL("sql")), "select"))
            return true;
    return false;
}

bool review_is_write(const struct review *review, const struct task *task)
{
    if (task->call_type.size == 0 || task->is_human || task_is_mail(task))
        return false;

    const struct bytes with = value_member(task->source, "with");
    const struct bytes method = value_map_string(with, BYTES_LITERAL("method"));
    const bool is_request = bytes_have_prefix(task->call_type, BYTES_LITERAL("api.")) ||
                            bytes_equal(task->call_type, BYTES_LITERAL("http"));

    /* An analyst cannot know what a worker does, so a block writes unless it clearly reads. */
    const struct bytes block = value_map_string(review_block(review, task), BYTES_LITERAL("id"));
    if (bytes_equal(block, task->name))
        return !(is_request && starts_with_word(method, "get")) && !is_query(with);

    if (value_member(task_options(task), "atMostOnce").size > 0)
        return task->is_at_most_once;

    const bool posts = starts_with_word(method, "post") || starts_with_word(method, "patch");
    const bool is_repeatable = value_map_is_true(with, BYTES_LITERAL("repeatable"));
    return task->compensation != NULL || task->is_committing_step ||
           (is_request && posts && !is_repeatable);
}
