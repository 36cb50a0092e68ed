#include "workflow/shape/lint/arguments.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"
#include "workflow/shape/json_schema.h"
#include "workflow/shape/lint/remedy.h"

struct comparison {
    struct shapes *shapes;
    struct bytes node; /* the innermost part of the call that is written out */
    struct phrase mismatch;
    bool is_connector;
};

static bool mismatch_find(struct comparison *comparison, const struct shape *given,
                          const struct shape *declared, const char *path);

static struct phrase member_path(const char *path, struct bytes name)
{
    return phrase_of("%s%s%.*s", path, path[0] != '\0' ? "." : "", TEXT_OF(name));
}

/* A schema that allows other fields rejects none, so only a near miss is reported. */
static bool is_unexpected(const struct shape *given, const struct shape *declared,
                          const struct shape_field *similar)
{
    return declared->rest == REST_CLOSED || (declared->rest == REST_DECLARED && similar != NULL &&
                                             shape_field_find(given, similar->name) == NULL);
}

static bool fields_mismatch(struct comparison *comparison, const struct shape *given,
                            const struct shape *declared, const char *path)
{
    const struct bytes node = comparison->node;
    for (uint32_t i = 0; i < given->field_count; i++) {
        const struct shape_field *field = &given->fields[i];
        const struct shape_field *expected = shape_field_find(declared, field->name);
        const struct phrase name = member_path(path, field->name);
        (void)value_map_get(node, field->name, &comparison->node);
        if (expected != NULL && mismatch_find(comparison, field->shape, expected->shape, name.text))
            return true;
        const struct shape_field *similar =
            expected == NULL ? field_similar(declared, field->name) : NULL;
        /* A key that only one statement of a list has is optional in the list's shape. */
        const bool is_given = !field->is_optional || (comparison->is_connector && path[0] != '\0');
        if (expected == NULL && is_given && is_unexpected(given, declared, similar)) {
            comparison->mismatch = similar != NULL ? phrase_of("has no argument '%s'; write '%.*s'",
                                                               name.text, TEXT_OF(similar->name))
                                                   : phrase_of("has no argument '%s'%s", name.text,
                                                               fields_phrase(declared).text);
            return true;
        }
        comparison->node = node;
    }
    for (uint32_t i = 0; i < declared->field_count && given->rest == REST_CLOSED; i++) {
        const struct shape_field *field = &declared->fields[i];
        if (field->is_optional || shape_field_find(given, field->name) != NULL)
            continue;
        comparison->mismatch = phrase_of("requires the argument '%s'; add it to 'with'",
                                         member_path(path, field->name).text);
        return true;
    }
    return false;
}

/* A value that is only null is accepted: it comes from a missing field, which has its warning. */
static bool mismatch_find(struct comparison *comparison, const struct shape *given,
                          const struct shape *declared, const char *path)
{
    const unsigned kinds = given->kinds & ~(unsigned)KIND_NULL;
    if (kinds == 0 || declared == &shape_any || !shapes_charge(comparison->shapes, 100))
        return false;
    if ((kinds & declared->kinds) == 0) {
        comparison->mismatch =
            phrase_of("takes %s as '%s', but gets %s", kinds_phrase(declared).text,
                      path[0] != '\0' ? path : "with", kinds_phrase(given).text);
        return true;
    }
    if (kinds == KIND_ARRAY)
        return mismatch_find(comparison, given->element, declared->element,
                             phrase_of("%s[]", path).text);
    return kinds == KIND_OBJECT && fields_mismatch(comparison, given, declared, path);
}

/* Returns true if the call has this argument of a connector, or a near miss of it. */
static bool has_like(const struct shape *given, const struct shape *declared, const char *name)
{
    const struct shape_field *expected = shape_field_find(declared, bytes_string(name));
    const struct shape_field *field = shape_field_find(given, bytes_string(name));
    if (field != NULL)
        return expected != NULL &&
               (field->shape->kinds & (expected->shape->kinds | KIND_OBJECT | KIND_STRING)) != 0;
    return field_similar(given, bytes_string(name)) != NULL;
}

/* Lint cannot see the resource file, and a user's worker may serve these types. Returns the
 * arguments of the connector that the call resembles, or NULL. */
static const struct shape *connector_input(const struct data_flow *flow, struct bytes type,
                                           const struct shape *given)
{
    static const struct {
        const char *prefix, *schema;
        int needed; /* of the typical arguments */
        const char *typical[5];
    } connectors[] = {{"sql.", "sqlArguments", 1, {"statements"}},
                      {"sql.", "copyArguments", 1, {"copy", "into"}},
                      {"mail.", "mailArguments", 2, {"to", "subject", "text", "html"}},
                      {"model.", "modelArguments", 1, {"messages"}}};
    for (size_t i = 0; i < sizeof connectors / sizeof connectors[0]; i++) {
        if (!bytes_have_prefix(type, bytes_string(connectors[i].prefix)))
            continue;
        const struct shape *input =
            known_shape(&flow->known, flow->shapes, connectors[i].schema, 0);
        int count = 0;
        for (const char *const *name = connectors[i].typical; *name != NULL; name++)
            count += has_like(given, input, *name);
        if (count >= connectors[i].needed)
            return input;
    }
    return NULL;
}

/* `call` is the task or the compensation. */
static enum pawl_error call_check(struct compile *compile, const struct data_flow *flow,
                                  struct bytes type, struct bytes call, const struct shape *given)
{
    const struct declared_step *step = known_step(&flow->known, type);
    struct comparison comparison = {
        .shapes = flow->shapes, .node = node_key(call, "call"), .is_connector = step == NULL};
    const bool has_with = node_get(call, "with", &comparison.node);
    const struct shape *input = step != NULL ? shape_of_schema(flow->shapes, step->input, 0)
                                             : connector_input(flow, type, given);
    if (input == NULL || !mismatch_find(&comparison, given, input, ""))
        return PAWL_OK;
    const bool passes_input = !has_with && given->field_count > 0;
    TRY(compile_warn(compile, comparison.node,
                     FINDING(compile, BAD_ARGUMENTS, named_text("type", type),
                             named_string("problem", comparison.mismatch.text),
                             named_flag("passesInput", passes_input),
                             named_flag("isConnector", step == NULL),
                             named_shape(compile_finding_arena(compile), "data", flow, given, "")),
                     "'%.*s' %s%s%s%s", TEXT_OF(type), comparison.mismatch.text,
                     passes_input ? "; without 'with', it gets " : "",
                     passes_input ? origin_phrase(flow, given, "").text : "",
                     step == NULL ? " (for a worker of your own, declare the step type)" : ""));
    compile_mark_code(compile);
    return PAWL_OK;
}

static enum pawl_error use_check(struct compile *compile, struct bytes type)
{
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (bytes_equal(task->call_type, type) ||
            (task->compensation != NULL && bytes_equal(task->compensation->type, type)))
            return PAWL_OK;
    }
    for (uint32_t i = 1; i < compile->task_count; i++)
        suggestion_offer(&suggestion, type, compile->tasks[i]->call_type);
    TRY(compile_warn(compile, type, FINDING(compile, UNUSED_SCHEMA, named_text("type", type)),
                     "no task calls the step type '%.*s'%s", TEXT_OF(type), suggestion.text));
    compile_mark_code(compile);
    return PAWL_OK;
}

enum pawl_error arguments_check(struct compile *compile, const struct data_flow *flow)
{
    for (uint32_t i = 0; i < flow->known.step_count; i++)
        TRY(use_check(compile, flow->known.steps[i].type));
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        const struct task_shapes *shapes = &flow->tasks[i];
        if (shapes->arguments != NULL)
            TRY(call_check(compile, flow, task->call_type, task->source, shapes->arguments));
        if (shapes->undo_arguments != NULL)
            TRY(call_check(compile, flow, task->compensation->type,
                           value_map_part(task_options(task), BYTES_LITERAL("compensate")),
                           shapes->undo_arguments));
    }
    return PAWL_OK;
}
