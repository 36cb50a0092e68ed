/* The `body` in an error's data is parsed if it can be, and is otherwise a string. A firewall or a
 * proxy can answer any call with a page of HTML, on which `$error.data.body.code` fails. A failure
 * in a handler is not tolerated, so one such page stops a whole batch.
 *
 * The check follows the error through paths and pipes, and reports an index into its body that no
 * `try` or `?` protects. It does not enter functions. */
#include "workflow/shape/lint/error_body.h"

#include "proto/reasons/reasons.h"
#include "workflow/expression/syntax/walk.h"
#include "workflow/tasks/for_items.h"
#include "workflow/tasks/specs.h"

/* The part of an error that a node yields. */
enum part { PART_NONE, PART_ERROR, PART_DATA, PART_BODY };

struct search {
    uint32_t error_slot;
    bool is_found;
};

/* ---- an expression ---- */

static bool is_key(const struct node *node, const char *name)
{
    return node->kind == NODE_CONSTANT && node->constant.kind == DATUM_STRING &&
           bytes_equal(datum_bytes(node->constant), bytes_string(name));
}

static enum part member_part(enum part target, const struct node *key)
{
    if (target == PART_ERROR && is_key(key, "data"))
        return PART_DATA;
    return target == PART_DATA && is_key(key, "body") ? PART_BODY : PART_NONE;
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static enum part node_follow(struct search *search, const struct node *node, enum part dot)
{
    if (node->kind == NODE_IDENTITY)
        return dot;
    if (node->kind == NODE_SLOT)
        return node->slot == search->error_slot ? PART_ERROR : PART_NONE;
    if (node->kind == NODE_TRY)
        return PART_NONE;

    if (node->kind == NODE_PIPE) {
        for (uint32_t i = 0; i < node->count; i++)
            dot = node_follow(search, node->child[i], dot);
        return dot;
    }
    if (node->kind == NODE_INDEX) {
        const enum part target = node_follow(search, node->child[1], dot);
        (void)node_follow(search, node->child[0], dot);
        search->is_found |= target == PART_BODY && !node->is_optional;
        return member_part(target, node->child[0]);
    }
    if (node->kind == NODE_ALTERNATIVE) { /* a default replaces no string */
        (void)node_follow(search, node->child[1], dot);
        return node_follow(search, node->child[0], dot);
    }

    search->is_found |= dot == PART_BODY && !node->is_optional &&
                        (node->kind == NODE_ITERATE || node->kind == NODE_SAME);

    /* These give their operands another input. */
    if (node->kind == NODE_CALL || node->kind == NODE_STEP)
        dot = PART_NONE;
    for (uint32_t i = 0; i < node->count; i++)
        (void)node_follow(search, node->child[i], dot);
    return PART_NONE;
}

static bool tests_kind(const struct node *node, void *unused)
{
    (void)unused;
    return node->kind == NODE_NATIVE && bytes_equal(node->name, BYTES_LITERAL("type"));
}

static bool indexes_body(const struct expression *expression, uint32_t error_slot, enum part dot)
{
    struct search search = {.error_slot = error_slot};

    (void)node_follow(&search, expression->root, dot);
    return search.is_found && !expression_has_node(expression, tests_kind, NULL);
}

/* ---- a handler ---- */

/* The data of a worker's error has whatever form that worker gives it. */
static bool has_http_call(const struct compile *compile, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        const struct bytes type = compile->tasks[i]->call_type;
        if (bytes_equal(type, BYTES_LITERAL("http")) ||
            bytes_equal(type, BYTES_LITERAL("openapi")) ||
            bytes_have_prefix(type, BYTES_LITERAL("api.")) ||
            bytes_have_prefix(type, BYTES_LITERAL("model.")))
            return true;
    }
    return false;
}

/* In these expressions, `.` is the error. */
static bool is_catch_condition(const struct task *task, const struct expression *expression)
{
    const struct catch_spec *spec = task->catch_spec;
    if (task->kind != &task_try)
        return false;

    return expression == spec->when || expression == spec->except_when ||
           (spec->retry != NULL &&
            (expression == spec->retry->when || expression == spec->retry->except_when));
}

/* The handler takes the errors of its tasks up to `guarded_last`. Any later ones handle them. */
static enum pawl_error handler_check(struct compile *compile, const struct task *handler,
                                     uint32_t error_slot, uint32_t guarded_last)
{
    if (!has_http_call(compile, handler->index + 1, guarded_last))
        return PAWL_OK;

    for (size_t i = 0; i < compile->site_count; i++) {
        const struct expression_site *site = &compile->sites[i];
        const bool sees_error =
            site->task == handler || (site->task != NULL && site->task->index > guarded_last &&
                                      site->task->index <= handler->last);
        const enum part dot =
            is_catch_condition(handler, site->expression) ? PART_ERROR : PART_NONE;
        if (!sees_error || !indexes_body(site->expression, error_slot, dot))
            continue;

        TRY(compile_warn(compile, site->node,
                         FINDING(compile, UNGUARDED_BODY, named_text("task", handler->name)),
                         "this fails if the error's 'body' is a string, such as a proxy's page of "
                         "HTML; guard the path, as in (try $error.data.body.code catch null)"));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}

enum pawl_error error_bodies_check(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];

        if (task->kind == &task_try) {
            const struct catch_spec *spec = task->catch_spec;
            TRY(handler_check(compile, task, spec->error_slot,
                              spec->first != 0 ? spec->first - 1 : task->last));
        } else if (task->is_batch) {
            const struct for_spec *spec = task->spec;
            if (spec->tolerated_max > 0)
                TRY(handler_check(compile, task, spec->error_slot, task->last));
        }
    }
    return PAWL_OK;
}
