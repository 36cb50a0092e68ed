#include "workflow/shape/known.h"

#include "proto/text/yaml.h"
#include "workflow/definition/clauses/step_schemas.h"
#include "workflow/definition/read/node.h"
#include "workflow/shape/json_schema.h"

/* clang-format off */
#define STRING  "{type: string}"
#define INTEGER "{type: integer}"
#define OBJECT(required, properties)                                                               \
    "{type: object, required: [" required "], properties: {" properties "}}"
#define CLOSED(required, properties)                                                               \
    "{type: object, additionalProperties: false, required: [" required "],"                        \
    " properties: {" properties "}}"
#define OPEN(required, properties)                                                                 \
    "{type: object, additionalProperties: true, required: [" required "],"                         \
    " properties: {" properties "}}"
#define LIST(items) "{type: array, items: " items "}"
#define TIME                                                                                       \
    CLOSED("iso8601, epoch", "iso8601: " STRING ", epoch: "                                        \
           CLOSED("seconds, milliseconds", "seconds: " INTEGER ", milliseconds: " INTEGER))
#define ROW "{type: object, x-member: {x-column: true}}"
#define FLAG "{type: boolean}"
#define PARAMETERS "parameters: {type: array}, types: {type: array}"
#define ATTRIBUTES "specversion, id, source, type, time"
#define ATTRIBUTE_SCHEMAS                                                                          \
    "specversion: " STRING ", id: " STRING ", source: " STRING ", type: " STRING ", time: " STRING

static const char schemas[] =
    "workflow: " CLOSED("id, workflowId, definition, input, startedAt",
        "id: " STRING ", workflowId: " STRING ", definition: {}, input: {}, startedAt: " TIME ","
        " startedBy: " STRING ", baggage: " STRING) "\n"
    "task: " OPEN("name, reference", "name: " STRING ", reference: " STRING) "\n"
    "runtime: " CLOSED("name, version, metadata", "name: " STRING ", version: " STRING) "\n"
    "error: " OBJECT("type, status",
        "type: " STRING ", status: " INTEGER ", title: " STRING ", detail: " STRING ","
        " instance: " STRING ", effect: " STRING ", message: " STRING ", data: {},"
        " dataOmitted: {type: boolean}") "\n"
    "emitted: " CLOSED(ATTRIBUTES, ATTRIBUTE_SCHEMAS) "\n"
    "envelope: " OPEN(ATTRIBUTES, ATTRIBUTE_SCHEMAS ", data: {}") "\n"
    "human: " CLOSED("value, by, at", "value: {}, by: {type: [string, 'null']}, at: " STRING) "\n"
    "sql: " OBJECT("results",
        "results: " LIST(OBJECT("", "rowCount: " INTEGER ", rows: " LIST(ROW) ", file: {}")) ","
        " skipped: {type: boolean}") "\n"
    "copy: " OBJECT("rows",
        "rows: " INTEGER ", after: {type: [array, 'null']}, sequences: " LIST(STRING)) "\n"
    "tool: " OBJECT("",
        "content: " LIST("{type: object}") ", structuredContent: {}, isError: {}, _meta: {}") "\n"
    "mail: " OBJECT("messageId, accepted, rejected",
        "messageId: " STRING ", accepted: " LIST(STRING) ", rejected: "
        LIST(OBJECT("address", "address: " STRING ", status: " INTEGER ", reply: " STRING))) "\n"
    "model: " OBJECT("message, text, toolCalls, finishReason, usage",
        "message: {type: object}, text: " STRING ", value: {}, finishReason: {}, toolCalls: "
        LIST(OBJECT("id, name", "id: " STRING ", name: " STRING ", arguments: {}, error: " STRING))
        ", usage: " OBJECT("inputTokens, outputTokens, totalTokens",
            "inputTokens: " INTEGER ", outputTokens: " INTEGER ", totalTokens: " INTEGER)) "\n";
static const char argument_schemas[] =
    "sqlArguments: " CLOSED("",
        "statements: "
        LIST(CLOSED("sql", "sql: {}, " PARAMETERS ", expect: " CLOSED("rows", "rows: {}") ","
            " file: " CLOSED("name", "name: {}, type: {}, delimiter: {}, exact: " FLAG))) ","
        " readOnly: " FLAG ", businessKey: {}, barrier: " FLAG ", reverseShared: " FLAG ","
        " sensitive: " FLAG) "\n"
    "copyArguments: " CLOSED("copy, into",
        "copy: " CLOSED("from, query, key",
            "from: {}, query: {}, " PARAMETERS ", key: {type: array}, rows: {}") ","
        " into: " CLOSED("table", "table: {}, schema: {}, upsert: {type: array}") ","
        " after: {}") "\n"
    "mailArguments: " CLOSED("",
        "to: {}, cc: {}, bcc: {}, replyTo: {}, subject: {}, text: {}, html: {}, attachments: {},"
        " table: " CLOSED("rows, columns", "rows: {type: array}, columns: "
            LIST(CLOSED("field", "field: {}, title: {}, currency: {}")))) "\n"
    "modelArguments: " CLOSED("",
        "messages: {type: array}, schema: {}, options: {}, files: {}, sensitive: " FLAG ","
        " stream: " FLAG ", tools: "
        LIST(OBJECT("", "name: {}, description: {}, parameters: {}, strict: {}"))) "\n";
/* clang-format on */

const struct shape *known_shape(const struct known *known, struct shapes *shapes, const char *name,
                                uint32_t origin)
{
    return shape_of_schema(shapes, value_map_part(known->schemas, bytes_string(name)), origin);
}

const struct shape *known_member(struct shapes *shapes, const struct shape *object)
{
    const struct bytes schema = object->field_count == 0
                                    ? value_map_part(object->schema, BYTES_LITERAL("x-member"))
                                    : bytes_of(NULL, 0);
    struct shape member = shape_any;
    member.origin = object->origin;
    member.schema = schema;
    return known_is_column(&member) ? shape_make(shapes, member) : &shape_any;
}

bool known_is_column(const struct shape *shape)
{
    return shape->kinds == KIND_ANY && shape->field_count == 0 && shape->origin != 0 &&
           value_map_is_true(shape->schema, BYTES_LITERAL("x-column"));
}

void known_init(struct known *known, struct shapes *shapes, const struct definition *definition)
{
    struct buffer value = {0};
    char text[sizeof schemas + sizeof argument_schemas];
    memcpy(text, schemas, sizeof schemas);
    memcpy(text + sizeof schemas - 1, argument_schemas, sizeof argument_schemas);
    struct node_pairs pairs = node_pairs_of(step_schemas_of(definition->value));
    *known = (struct known){.steps = shapes_alloc(shapes, pairs.left, sizeof *known->steps)};
    if (yaml_read(bytes_string(text), NULL, shapes->arena, &value, NULL, NULL) == PAWL_OK)
        known->schemas = arena_copy(shapes->arena, buffer_bytes(&value));
    buffer_done(&value);
    if (known->schemas.data == NULL) {
        known->schemas.size = 0;
        shapes->is_exhausted = true;
    }
    known->workflow = known_shape(known, shapes, "workflow", 0);
    known->task = known_shape(known, shapes, "task", 0);
    known->runtime = known_shape(known, shapes, "runtime", 0);
    known->error = known_shape(known, shapes, "error", 0);
    for (struct node_pair pair; known->steps != NULL && node_pair_next(&pairs, &pair);)
        known->steps[known->step_count++] =
            (struct declared_step){pair.key, value_map_part(pair.value, BYTES_LITERAL("input")),
                                   value_map_part(pair.value, BYTES_LITERAL("output"))};
}

const struct declared_step *known_step(const struct known *known, struct bytes type)
{
    for (uint32_t i = 0; i < known->step_count; i++)
        if (bytes_equal(known->steps[i].type, type))
            return &known->steps[i];
    return NULL;
}

static bool has_argument(const struct shape *arguments, const char *name)
{
    return shape_field_find(arguments, bytes_string(name)) != NULL;
}

/* Lint cannot see the resource file, and a user's worker may serve these types. Only a call with
 * the connector's own arguments is taken for one of the connector. */
static const char *resource_kind(struct bytes type, const struct shape *arguments)
{
    if (bytes_have_prefix(type, BYTES_LITERAL("sql.")) && has_argument(arguments, "statements"))
        return "sql";
    if (bytes_have_prefix(type, BYTES_LITERAL("sql.")) && has_argument(arguments, "copy") &&
        has_argument(arguments, "into"))
        return "copy";
    if (bytes_have_prefix(type, BYTES_LITERAL("mail.")) && has_argument(arguments, "to") &&
        has_argument(arguments, "subject") &&
        (has_argument(arguments, "text") || has_argument(arguments, "html")))
        return "mail";
    if (bytes_have_prefix(type, BYTES_LITERAL("model.")) && has_argument(arguments, "messages"))
        return "model";
    return NULL;
}

static bool calls_mcp_tool(const struct task *task)
{
    const struct bytes with = value_map_part(task->source, BYTES_LITERAL("with"));
    return bytes_equal(task->call_type, BYTES_LITERAL("mcp")) &&
           bytes_equal(value_map_string(with, BYTES_LITERAL("method")),
                       BYTES_LITERAL("tools/call"));
}

/* With `requiredToReject`, a rejection can omit fields that the form requires. */
static const struct shape *form_relax(struct shapes *shapes, const struct shape *form)
{
    struct shape draft = *form;
    struct shape_field *fields = shapes_alloc(shapes, form->field_count, sizeof *fields);
    if (fields == NULL)
        return form;
    for (uint32_t i = 0; i < form->field_count; i++) {
        fields[i] = form->fields[i];
        fields[i].is_optional |= !bytes_equal(fields[i].name, BYTES_LITERAL("approved"));
    }
    draft.fields = fields;
    draft.schema = bytes_of(NULL, 0);
    return shape_make(shapes, draft);
}

static const struct shape *decision_of(const struct known *known, struct shapes *shapes,
                                       const struct task *task, uint32_t origin)
{
    const struct bytes with = value_map_part(task->source, BYTES_LITERAL("with"));
    const struct shape *form =
        shape_of_schema(shapes, value_map_part(with, BYTES_LITERAL("form")), origin);
    if (value_map_part(with, BYTES_LITERAL("requiredToReject")).size > 0)
        form = form_relax(shapes, form);
    return shape_field_set(shapes, known_shape(known, shapes, "human", origin),
                           BYTES_LITERAL("value"), form, origin);
}

const struct shape *known_result(const struct known *known, struct shapes *shapes,
                                 const struct task *task, const struct shape *arguments)
{
    const uint32_t origin = task->index + 1;
    if (task->is_human)
        return decision_of(known, shapes, task, origin);
    const struct declared_step *declared = known_step(known, task->call_type);
    if (declared != NULL && declared->output.size > 0)
        return shape_of_schema(shapes, declared->output, origin);
    const char *resource =
        calls_mcp_tool(task) ? "tool" : resource_kind(task->call_type, arguments);
    if (resource != NULL)
        return known_shape(known, shapes, resource, origin);
    struct shape result = shape_any;
    result.origin = origin;
    result.is_step_result = task->output_as == NULL;
    return shape_make(shapes, result);
}
