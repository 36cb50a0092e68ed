/* Tasks: one reader for what all have in common; the kind of each reads the rest. */
#include "workflow/definition/clauses/task.h"

#include <assert.h>

#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/schema/schema.h"

/* Where a schema stands, for what is wrong with it. */
struct schema_node {
    const struct compile *compile;
    struct bytes node;
};

static void schema_note(void *user, const struct pawl_diag *diag)
{
    const struct schema_node *at = user;
    (void)compile_fail(at->compile, at->node, PAWL_E_INVALID,
                       FINDING(at->compile, INVALID_SCHEMA, named_string("problem", diag->text)),
                       "the schema: %s", diag->text);
}

enum pawl_error compile_schema(struct compile *compile, struct bytes schema)
{
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = compile->arena, .fuel = &fuel};
    struct pawl_diag found = {.text = "it is too large"};
    struct schema_node at = {compile, schema};
    const enum pawl_error error = compile->findings != NULL
                                      ? schema_lint(schema, &means, schema_note, &at)
                                      : schema_check(schema, &means, &found);
    if (error != PAWL_OK)
        return compile_fail(compile, schema, error,
                            FINDING(compile, INVALID_SCHEMA, named_string("problem", found.text)),
                            "the schema: %s", found.text);
    return PAWL_OK;
}

/* `schema: { document: ... }`, as it will be asked. */
static enum pawl_error schema_read(struct compile *compile, struct bytes node,
                                   struct bytes *schema_out)
{
    static const struct key_rule rules[] = {
        {"format", NULL},
        {"document", NULL},
        {"resource", "pawl does not fetch schemas; write the schema under 'document'"},
        {NULL, NULL}};
    struct bytes format = BYTES_LITERAL("json"), part;
    CHECK(compile, node_want_keys(compile, node, "a schema", rules));
    if (node_get(node, "format", &part))
        CHECK(compile, node_want_string(compile, part, "a schema's format", &format));
    if (!bytes_equal(format, BYTES_LITERAL("json")) &&
        !bytes_have_prefix(format, BYTES_LITERAL("json:")))
        return compile_fail(compile, part, PAWL_E_UNSUPPORTED,
                            FINDING(compile, UNSUPPORTED, named_string("key", "format"),
                                    named_text("value", format)),
                            "the schema format must be JSON Schema ('json'), not '%.*s'",
                            TEXT_OF(format));
    TRY(node_want(compile, node, "a schema", "document", schema_out));
    return compile_schema(compile, *schema_out);
}

static enum pawl_error filter_read(struct compile *compile, struct bytes node, const char *key,
                                   const char *field, enum expression_place place,
                                   const struct template **out, struct bytes *schema_out)
{
    const struct key_rule rules[] = {{"schema", NULL}, {field, NULL}, {NULL, NULL}};
    struct bytes filter, part;
    if (!node_get(node, key, &filter))
        return PAWL_OK;
    char what[32];
    snprintf(what, sizeof what, "%s.%s", key, field);
    CHECK(compile, node_want_keys(compile, filter, key, rules));
    if (node_get(filter, "schema", &part))
        CHECK(compile, schema_read(compile, part, schema_out));
    return node_get(filter, field, &part) ? compile_filter(compile, part, place, what, out)
                                          : PAWL_OK;
}

static bool names_input(const struct template *template)
{
    const uint64_t slots = (uint64_t)1 << SLOT_INPUT | (uint64_t)1 << SLOT_TASK;
    return template != NULL && (template->slots & slots) != 0;
}

enum pawl_error compile_data_flow(struct compile *compile, struct bytes node, struct task *task)
{
    bool is_root = task->kind->key == NULL;
    struct bytes part;
    CHECK(compile, filter_read(compile, node, "input", "from",
                               is_root ? PLACE_WORKFLOW_INPUT : PLACE_TASK_BEGIN, &task->input_from,
                               &task->input_schema));
    CHECK(compile,
          filter_read(compile, node, "output", "as", is_root ? PLACE_WORKFLOW_OUTPUT : PLACE_OUTPUT,
                      &task->output_as, &task->output_schema));
    CHECK(compile, filter_read(compile, node, "export", "as", PLACE_EXPORT, &task->export_as,
                               &task->export_schema));
    task->keeps_input =
        task->keeps_input || names_input(task->output_as) || names_input(task->export_as);
    if (node_get(node, "timeout", &part))
        return compile_timeout(compile, part, &task->timeout);
    return PAWL_OK;
}

static enum pawl_error metadata_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes pawl;
    TRY(node_want_map(compile, node, "metadata"));
    if (!node_get(node, "pawl", &pawl))
        return PAWL_OK;
    TRY(node_want_map(compile, pawl, "metadata.pawl of a task"));
    if (task->kind->read_metadata == NULL)
        return compile_fail(
            compile, pawl, PAWL_E_INVALID,
            FINDING(compile, MISPLACED_KEY, named_string("key", "pawl")),
            "metadata.pawl is allowed only on a call, a try, a for, a fork, an emit "
            "or a listen, and not on a built-in call");
    return task->kind->read_metadata(compile, pawl, task);
}

/* What is the kind's own. The variables of a kind that is wrong do not outlive it. */
static enum pawl_error own_read(struct compile *compile, struct bytes node, struct task *task)
{
    const uint32_t variable_count = compile->variable_count;
    struct bytes part;
    (void)node_get(node, task->kind->key, &part);
    const enum pawl_error error = task->kind->read(compile, part, task);
    assert(task->kind->effect != KIND_UNDECLARED); /* `read` may have chosen another kind */
    compile->variable_count = variable_count;
    TRY(error); /* its metadata may need what could not be read */
    return node_get(node, "metadata", &part) ? metadata_read(compile, part, task) : PAWL_OK;
}

static enum pawl_error task_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes part;
    CHECK(compile, node_want_keys(compile, node, "a task", compile->keys));
    CHECK(compile, compile_kind(compile, node, &task->kind));
    if (node_get(node, "if", &part))
        CHECK(compile,
              compile_expression(compile, part, PLACE_TASK_BEGIN, "'if'", &task->condition));
    CHECK(compile, compile_data_flow(compile, node, task));
    if (task->kind->read != NULL) /* NULL: what it does is not known, or was refused */
        CHECK(compile, own_read(compile, node, task));
    task->last = compile->task_count - 1;
    if (node_get(node, "then", &part))
        return compile_flow(compile, part, &task->flow);
    return PAWL_OK;
}

enum pawl_error compile_task_new(struct compile *compile, const struct task_place *place,
                                 struct task **task_out)
{
    enum { OWN_TASKS_MAX = DEFINITION_TASKS_MAX - 1 }; /* task 0 is the workflow itself */
    if (compile->task_count == DEFINITION_TASKS_MAX)
        return compile_fail(compile, place->name, PAWL_E_LIMIT,
                            FINDING(compile, TOO_MANY, named_number("limit", OWN_TASKS_MAX)),
                            "a definition can have at most %d tasks", OWN_TASKS_MAX);
    struct task *task = ARENA_NEW(compile->arena, struct task);
    static const struct task_kind unknown = {.key = ""};
    *task = (struct task){.kind = &unknown,
                          .index = compile->task_count,
                          .last = compile->task_count,
                          .owner = place->owner,
                          .name = place->name,
                          .pointer = place->pointer,
                          .source = place->source,
                          .records_arguments = compile->definition->records_arguments};
    compile->tasks[compile->task_count++] = task;
    *task_out = task;
    return PAWL_OK;
}

enum pawl_error compile_task(struct compile *compile, const struct task_place *place,
                             struct task **task_out)
{
    TRY(compile_task_new(compile, place, task_out));
    struct task *const around = compile->task;
    compile->task = *task_out;
    const enum pawl_error error = task_read(compile, place->source, *task_out);
    compile->task = around;
    return error;
}

bool task_name_is_valid(struct bytes text)
{
    if (text.size == 0 || text.size > NAME_BYTES_MAX)
        return false;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < 0x20 || text.data[i] == 0x7f || text.data[i] == '/' ||
            text.data[i] == '~')
            return false;
    return true;
}

static enum pawl_error name_check(const struct compile *compile, const struct node_pair *pair,
                                  uint32_t first)
{
    if (!task_name_is_valid(pair->key))
        return compile_fail(
            compile, pair->key_node, PAWL_E_INVALID,
            FINDING(compile, INVALID_NAME, named_text("name", pair->key)),
            "a task's name must have 1 to %d bytes, no '/', no '~' and no control characters",
            NAME_BYTES_MAX);
    for (uint32_t i = first; i != 0; i = compile->tasks[i]->next)
        if (bytes_equal(compile->tasks[i]->name, pair->key))
            return compile_fail(compile, pair->key_node, PAWL_E_INVALID,
                                FINDING(compile, DUPLICATE_NAME, named_text("name", pair->key)),
                                "two tasks of this list are named '%.*s'", TEXT_OF(pair->key));
    return PAWL_OK;
}

/* Where an element stands. */
struct list_place {
    uint32_t owner;
    const char *pointer_part;
    uint32_t position;
    uint32_t first; /* task of the list */
};

void compile_pointer(struct compile *compile, struct bytes owner, const char *part,
                     uint32_t position, struct bytes name, struct bytes *pointer_out)
{
    const size_t room = owner.size + strlen(part) + name.size + 16;
    char *text = arena_alloc(compile->arena, room);
    const int size =
        snprintf(text, room, "%.*s%s/%u/%.*s", (int)owner.size, (const char *)owner.data, part,
                 position, (int)name.size, (const char *)name.data);
    *pointer_out = bytes_of(text, (size_t)size);
}

static enum pawl_error extended_read(struct compile *compile, const struct task_place *place,
                                     struct task **task_out)
{
    const struct task_kind *const *kind = compile->kinds;
    while ((*kind)->read_around == NULL)
        kind++;
    return (*kind)->read_around(compile, place, task_out);
}

enum pawl_error compile_alone(struct compile *compile, const struct task_place *place,
                              struct task **task_out)
{
    struct pending_flow *const flows = compile->flows;
    if (compile->depth == TASK_DEPTH_MAX)
        return compile_fail(compile, place->source, PAWL_E_LIMIT,
                            FINDING(compile, TOO_DEEP, named_number("limit", TASK_DEPTH_MAX)),
                            "tasks are nested more than %d deep", TASK_DEPTH_MAX);
    compile->depth++;
    compile->flows = NULL;
    enum pawl_error error = extended_read(compile, place, task_out);
    compile->depth--;
    if (compile_go_on(compile, error) == PAWL_OK)
        error = compile_flows_resolve(compile, 0);
    compile->flows = flows;
    return error;
}

/* One element of a list: a map with the task's name as its only key. */
static enum pawl_error element_read(struct compile *compile, struct bytes node,
                                    const struct list_place *place, struct task **task_out)
{
    struct node_pair pair = {.key = {NULL, 0}};
    TRY(node_want_map(compile, node, "an element of a task list"));
    struct node_pairs pairs = node_pairs_of(node);
    if (pairs.left != 1 || !node_pair_next(&pairs, &pair))
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MALFORMED_ENTRY),
                            "an element of a task list must be one name with the task under it");
    CHECK(compile, name_check(compile, &pair, place->first));
    struct task_place at = {.name = pair.key, .source = pair.value, .owner = place->owner};
    compile_pointer(compile, compile->tasks[place->owner]->pointer, place->pointer_part,
                    place->position, pair.key, &at.pointer);
    return extended_read(compile, &at, task_out);
}

/* Nothing follows a branch but the end of the task that it is in. */
static void list_part(struct compile *compile, uint32_t first)
{
    for (uint32_t i = first, next; i != 0; i = next) {
        next = compile->tasks[i]->next;
        compile->tasks[i]->next = 0;
    }
}

static enum pawl_error list_read(struct compile *compile, struct bytes node, uint32_t owner,
                                 const char *pointer_part, bool are_branches, uint32_t *first_out)
{
    TRY(node_want_array(compile, node, "a task list"));
    if (compile->depth == TASK_DEPTH_MAX)
        return compile_fail(compile, node, PAWL_E_LIMIT,
                            FINDING(compile, TOO_DEEP, named_number("limit", TASK_DEPTH_MAX)),
                            "tasks are nested more than %d deep", TASK_DEPTH_MAX);
    compile->depth++;
    struct pending_flow *const flows = compile->flows; /* of the list around this one */
    compile->flows = NULL;
    struct node_elements elements = node_elements_of(node);
    struct list_place place = {.owner = owner, .pointer_part = pointer_part};
    struct bytes element;
    struct task *before = NULL, *task = NULL;
    bool has_names = true;
    while (node_element_next(&elements, &element)) {
        const uint32_t task_count = compile->task_count;
        CHECK(compile, element_read(compile, element, &place, &task));
        place.position++;
        has_names = has_names && compile->task_count > task_count;
        if (compile->task_count == task_count)
            continue;
        if (before == NULL)
            place.first = task->index;
        else
            before->next = task->index;
        before = task;
    }
    compile->depth--;
    *first_out = place.first;
    if (are_branches)
        list_part(compile, place.first);
    if (has_names) /* otherwise one that is wrong may be the one that is named */
        CHECK(compile, compile_flows_resolve(compile, are_branches ? 0 : place.first));
    compile->flows = flows;
    return PAWL_OK;
}

enum pawl_error compile_list(struct compile *compile, struct bytes node, uint32_t owner,
                             const char *pointer_part, uint32_t *first_out)
{
    return list_read(compile, node, owner, pointer_part, false, first_out);
}

enum pawl_error compile_branches(struct compile *compile, struct bytes node, uint32_t owner,
                                 const char *pointer_part, uint32_t *first_out)
{
    return list_read(compile, node, owner, pointer_part, true, first_out);
}

uint32_t compile_width(const struct compile *compile, uint32_t first, uint32_t last,
                       bool are_branches)
{
    uint32_t width = 0;
    for (uint32_t i = first; i <= last; i = compile->tasks[i]->last + 1) {
        const struct task *task = compile->tasks[i];
        const uint32_t inside =
            compile_width(compile, i + 1, task->last, task->kind->has_branches) *
            (task->concurrency > 0 ? task->concurrency : 1);
        width = are_branches ? width + inside : inside > width ? inside : width;
    }
    return width > BRANCHES_MAX ? BRANCHES_MAX + 1 : width > 0 ? width : 1;
}

struct bytes task_options(const struct task *task)
{
    return value_map_part(value_map_part(task->source, BYTES_LITERAL("metadata")),
                          BYTES_LITERAL("pawl"));
}

struct bytes workflow_run_by(const struct task *task)
{
    const struct bytes run = value_map_part(task->source, BYTES_LITERAL("run"));
    return value_map_string(value_map_part(run, BYTES_LITERAL("workflow")), BYTES_LITERAL("name"));
}

bool task_way(const struct task *task, uint32_t number, struct way_on *way_out)
{
    static const struct flow passed_over = {.kind = FLOW_CONTINUE};
    if (task->condition != NULL && number-- == 0) {
        *way_out = (struct way_on){.flow = &passed_over, .is_skipped = true};
        return true;
    }
    if (task->kind->way != NULL)
        return task->kind->way(task, number, way_out);
    *way_out = (struct way_on){.flow = &task->flow};
    return number == 0;
}

uint32_t task_way_find(const struct task *task, const struct flow *flow)
{
    struct way_on way;
    uint32_t number = 0;
    while (task_way(task, number, &way) && !flow_equal(way.flow, flow))
        number++;
    return number;
}
