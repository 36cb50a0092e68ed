#include "workflow/definition/document.h"

#include "proto/reasons/reasons.h"
#include "proto/value/code_step.h"
#include "workflow/definition/analysis/connector_check.h"
#include "workflow/definition/analysis/dead_code.h"
#include "workflow/definition/analysis/missed_failure.h"
#include "workflow/definition/analysis/repeated_child.h"
#include "workflow/definition/analysis/repeated_write.h"
#include "workflow/definition/analysis/sql_check.h"
#include "workflow/definition/analysis/trap.h"
#include "workflow/definition/analysis/uncorrelated.h"
#include "workflow/definition/analysis/unread.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/calls/function.h"
#include "workflow/definition/calls/masked_headers.h"
#include "workflow/definition/clauses/depth.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/definition/clauses/priority.h"
#include "workflow/definition/clauses/record.h"
#include "workflow/definition/clauses/request_form.h"
#include "workflow/definition/clauses/step_schemas.h"
#include "workflow/definition/commits/committing_step.h"
#include "workflow/definition/read/attribute.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/on_migrate.h"
#include "workflow/definition/read/version.h"

static bool is_alphanumeric(uint8_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/* ^[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$ */
static bool is_document_name(struct bytes text)
{
    if (text.size == 0 || text.size > 63 || !is_alphanumeric(text.data[0]) ||
        !is_alphanumeric(text.data[text.size - 1]))
        return false;
    for (size_t i = 0; i < text.size; i++)
        if (!is_alphanumeric(text.data[i]) && text.data[i] != '-')
            return false;
    return true;
}

enum pawl_error compile_document_name(struct compile *compile, struct bytes node, const char *key,
                                      struct bytes *out)
{
    TRY(node_want_string(compile, node, key, out));
    if (!is_document_name(*out))
        return compile_fail(
            compile, node, PAWL_E_INVALID,
            FINDING(compile, INVALID_NAME, named_string("key", key), named_text("name", *out)),
            "the %s '%.*s' must have 1 to 63 letters, digits and '-', and cannot "
            "start or end with '-'",
            key, TEXT_OF(*out));
    return PAWL_OK;
}

static enum pawl_error name_read(struct compile *compile, struct bytes document, const char *key,
                                 struct bytes *out)
{
    struct bytes node;
    TRY(node_want(compile, document, "'document'", key, &node));
    return compile_document_name(compile, node, key, out);
}

static enum pawl_error runners_check(struct compile *compile, struct bytes node)
{
    struct bytes element, name;
    TRY(node_want_array(compile, node, "runBy"));
    struct node_elements elements = node_elements_of(node);
    while (node_element_next(&elements, &element))
        CHECK(compile, compile_document_name(compile, element, "namespace", &name));
    return PAWL_OK;
}

bool document_is_run_by(struct bytes value, struct bytes namespace_name)
{
    static const char *const way[] = {"document", "metadata", "pawl", "runBy"};
    struct bytes element, name;
    for (size_t i = 0; i < sizeof way / sizeof way[0]; i++)
        if (!node_get(value, way[i], &value))
            return false;
    struct node_elements elements = node_elements_of(value);
    while (node_element_next(&elements, &element))
        if (value_string(element, &name) && bytes_equal(name, namespace_name))
            return true;
    return false;
}

static enum pawl_error version_read(struct compile *compile, struct bytes document)
{
    struct bytes node, *version = &compile->definition->version;
    TRY(node_want(compile, document, "'document'", "version", &node));
    TRY(node_want_string(compile, node, "the version (put it in quotes)", version));
    if (!version_is_valid(*version))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VERSION, named_string("key", "version"),
                                    named_text("version", *version)),
                            "the version '%.*s' is not a semantic version such as '1.0.0'",
                            TEXT_OF(*version));
    return PAWL_OK;
}

static enum pawl_error dsl_read(struct compile *compile, struct bytes document)
{
    struct bytes node, dsl;
    TRY(node_want(compile, document, "'document'", "dsl", &node));
    TRY(node_want_string(compile, node, "the dsl version (put it in quotes)", &dsl));
    if (!version_is_valid(dsl))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VERSION, named_string("key", "dsl"),
                                    named_text("version", dsl)),
                            "dsl '%.*s' is not a version such as '1.0.3'", TEXT_OF(dsl));
    if (!bytes_have_prefix(dsl, BYTES_LITERAL("1.0.")))
        return compile_fail(
            compile, node, PAWL_E_UNSUPPORTED,
            FINDING(compile, UNSUPPORTED, named_string("key", "dsl"), named_text("value", dsl)),
            "pawl runs version 1.0 of the language (such as '1.0.3'), not '%.*s'", TEXT_OF(dsl));
    return PAWL_OK;
}

/* What its runs are found by, told from their input. */
static enum pawl_error attributes_read(struct compile *compile, struct bytes node)
{
    TRY(compile_attribute_names(compile, node));
    return compile_template(compile, node, PLACE_WORKFLOW_INPUT, &compile->definition->attributes);
}

static enum pawl_error onfault_read(struct compile *compile, struct bytes node)
{
    struct bytes text;
    TRY(node_want_string(compile, node, "onFault", &text));
    if (!bytes_equal(text, BYTES_LITERAL("compensate")))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "onFault")),
                            "onFault can only be 'compensate'");
    compile->definition->compensates_on_fault = true;
    return PAWL_OK;
}

static enum pawl_error defaults_read(struct compile *compile, struct bytes node)
{
    struct bytes text;
    TRY(node_want_string(compile, node, "defaults", &text));
    compile->definition->is_standard = bytes_equal(text, BYTES_LITERAL("standard"));
    if (!compile->definition->is_standard && !bytes_equal(text, BYTES_LITERAL("safe")))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "defaults")),
                            "defaults must be 'standard', or 'safe', which is the default");
    return PAWL_OK;
}

static enum pawl_error on_set_read(struct compile *compile, struct bytes node)
{
    TRY(node_want_array(compile, node, "onSet"));

    struct definition *definition = compile->definition;
    struct node_elements filters = node_elements_of(node);
    definition->on_set = arena_array(compile->arena, filters.left + 1, sizeof(void *));

    const size_t site_count = compile->site_count;
    const struct template **next = definition->on_set;
    for (struct bytes filter, text; node_element_next(&filters, &filter); next++) {
        TRY(node_want_string(compile, filter, "an expression of onSet", &text));
        TRY(compile_filter(compile, filter, PLACE_WORKFLOW_OUTPUT, "onSet", next));
    }

    /* The linter follows data from task to task, and must not take these for readers of it. */
    compile->site_count = site_count;
    return PAWL_OK;
}

/* Keys that only tools read. */
static enum pawl_error tool_keys_check(struct compile *compile, struct bytes pawl)
{
    struct bytes steps, tool;
    bool is_tool;
    if (node_get(pawl, "steps", &steps))
        CHECK(compile, compile_step_schemas(compile, steps));
    if (!node_get(pawl, "tool", &tool))
        return PAWL_OK;
    return node_want_bool(compile, tool, "'tool'", &is_tool);
}

static enum pawl_error metadata_read(struct compile *compile, struct bytes node)
{
    static const struct key_rule rules[] = {
        {"attributes", NULL},
        {"defaults", NULL},
        {"limits", NULL},
        {"priority", NULL},
        {"onFault", NULL},
        {"onMigrate", NULL},
        {"onSet", NULL},
        {"schedule", NULL},
        {"runBy", NULL},
        {"runLimit", NULL},
        {"record", NULL},
        {"request", NULL},
        {"steps", NULL},
        {"tool", NULL},
        {"onCancel", "the command decides: wf cancel compensates, and wf terminate does not"},
        {NULL, NULL}};
    struct bytes pawl, part;
    TRY(node_want_map(compile, node, "document.metadata"));
    if (!node_get(node, "pawl", &pawl))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, pawl, "document.metadata.pawl", rules));
    CHECK(compile, compile_record(compile, pawl, &compile->definition->records_arguments));
    CHECK(compile, tool_keys_check(compile, pawl));
    if (node_get(pawl, "defaults", &part))
        CHECK(compile, defaults_read(compile, part));
    if (node_get(pawl, "request", &part))
        CHECK(compile, compile_request_form(compile, part));
    if (node_get(pawl, "onMigrate", &part))
        CHECK(compile, compile_on_migrate(compile, part));
    if (node_get(pawl, "onSet", &part))
        CHECK(compile, on_set_read(compile, part));
    if (node_get(pawl, "runBy", &part))
        CHECK(compile, runners_check(compile, part));
    if (node_get(pawl, "attributes", &part))
        CHECK(compile, attributes_read(compile, part));
    if (node_get(pawl, "priority", &part))
        CHECK(compile, compile_priority(compile, part, PLACE_WORKFLOW_INPUT,
                                        &compile->definition->priority));
    return node_get(pawl, "onFault", &part) ? onfault_read(compile, part) : PAWL_OK;
}

/* The document says when, and its metadata how exactly. */
static enum pawl_error schedule_read(struct compile *compile)
{
    struct bytes node, settings = {NULL, 0}, at = compile->document;
    static const char *const way[] = {"document", "metadata", "pawl", "schedule"};
    size_t i = 0;
    while (i < sizeof way / sizeof way[0] && node_get(at, way[i], &at))
        i++;
    if (i == sizeof way / sizeof way[0])
        settings = at;
    if (node_get(compile->document, "schedule", &node))
        return compile_schedule(compile, node, settings, &compile->definition->schedule);
    return settings.size == 0
               ? PAWL_OK
               : compile_fail(compile, settings, PAWL_E_INVALID,
                              FINDING(compile, MISPLACED_KEY, named_string("key", "schedule"),
                                      named_string("requiredKey", "schedule")),
                              "metadata.pawl.schedule without a 'schedule'");
}

/* For people. */
static enum pawl_error words_check(struct compile *compile, struct bytes document)
{
    struct bytes part, text;
    if (node_get(document, "title", &part))
        CHECK(compile, node_want_string(compile, part, "document.title", &text));
    if (node_get(document, "summary", &part))
        CHECK(compile, node_want_string(compile, part, "document.summary", &text));
    return node_get(document, "tags", &part) ? node_want_map(compile, part, "document.tags")
                                             : PAWL_OK;
}

static enum pawl_error head_read(struct compile *compile)
{
    static const struct key_rule rules[] = {
        {"dsl", NULL},     {"namespace", NULL}, {"name", NULL},
        {"version", NULL}, {"title", NULL},     {"summary", NULL},
        {"tags", NULL},    {"metadata", NULL},  {NULL, NULL}};
    struct bytes document, metadata;
    TRY(node_want(compile, compile->document, "a definition", "document", &document));
    CHECK(compile, node_want_keys(compile, document, "'document'", rules));
    CHECK(compile, dsl_read(compile, document));
    CHECK(compile, name_read(compile, document, "namespace", &compile->definition->namespace_name));
    CHECK(compile, name_read(compile, document, "name", &compile->definition->name));
    CHECK(compile, version_read(compile, document));
    if (compile_is_new(compile))
        CHECK(compile, words_check(compile, document));
    if (node_get(document, "metadata", &metadata))
        return metadata_read(compile, metadata);
    return PAWL_OK;
}

/* Entries that are named somewhere are checked there again, with what they may refer to at that
 * place. */
static enum pawl_error use_check(struct compile *compile)
{
    struct node_pair pair;
    struct node_pairs pairs = node_pairs_of(compile->errors);
    const struct error_spec *error;
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, compile_error(compile, pair.value, &error));
    struct duration timeout;
    pairs = node_pairs_of(compile->timeouts);
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, compile_timeout(compile, pair.value, &timeout));
    pairs = node_pairs_of(compile->functions);
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, compile_function_check(compile, pair.key_node));
    pairs = node_pairs_of(compile->authentications);
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, compile_authentication(compile, pair.value));
    pairs = node_pairs_of(compile->catalogs);
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, compile_catalog(compile, pair.value));
    pairs = node_pairs_of(compile->retries);
    while (node_pair_next(&pairs, &pair))
        CHECK(compile, node_want_map(compile, pair.value, "a retry policy"));
    return PAWL_OK;
}

static enum pawl_error use_part(const struct compile *compile, struct bytes use, const char *key,
                                struct bytes *out)
{
    if (!node_get(use, key, out))
        return PAWL_OK;
    return node_want_map(compile, *out, key);
}

/* Their names alone: what they are, only connectors know. */
static enum pawl_error secrets_read(struct compile *compile, struct bytes use)
{
    struct bytes element, name;
    if (!node_get(use, "secrets", &compile->secrets))
        return PAWL_OK;
    TRY(node_want_array(compile, compile->secrets, "use.secrets"));
    struct node_elements elements = node_elements_of(compile->secrets);
    while (node_element_next(&elements, &element))
        TRY(node_want_string(compile, element, "the name of a secret", &name));
    return PAWL_OK;
}

static enum pawl_error use_read(struct compile *compile)
{
    static const struct key_rule rules[] = {
        {"errors", NULL},     {"functions", NULL},       {"retries", NULL},
        {"timeouts", NULL},   {"authentications", NULL}, {"catalogs", NULL},
        {"extensions", NULL}, {"secrets", NULL},         {NULL, NULL}};
    struct bytes use;
    if (!node_get(compile->document, "use", &use))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, use, "'use'", rules));
    CHECK(compile, secrets_read(compile, use));
    CHECK(compile, use_part(compile, use, "authentications", &compile->authentications));
    CHECK(compile, use_part(compile, use, "catalogs", &compile->catalogs));
    CHECK(compile, use_part(compile, use, "errors", &compile->errors));
    CHECK(compile, use_part(compile, use, "functions", &compile->functions));
    CHECK(compile, use_part(compile, use, "retries", &compile->retries));
    CHECK(compile, use_part(compile, use, "timeouts", &compile->timeouts));
    if (node_get(use, "extensions", &compile->extensions))
        CHECK(compile, node_want_array(compile, compile->extensions, "use.extensions"));
    return use_check(compile);
}

static enum pawl_error evaluate_read(struct compile *compile)
{
    static const struct key_rule rules[] = {{"language", NULL}, {"mode", NULL}, {NULL, NULL}};
    struct bytes evaluate, part, language = BYTES_LITERAL("jq"), mode = BYTES_LITERAL("strict");
    if (!node_get(compile->document, "evaluate", &evaluate))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, evaluate, "'evaluate'", rules));
    if (node_get(evaluate, "language", &part)) {
        CHECK(compile, node_want_string(compile, part, "evaluate.language", &language));
        if (!bytes_equal(language, BYTES_LITERAL("jq")))
            CHECK(compile,
                  compile_fail(compile, part, PAWL_E_UNSUPPORTED,
                               FINDING(compile, UNSUPPORTED, named_string("key", "language")),
                               "pawl evaluates only jq"));
    }
    if (node_get(evaluate, "mode", &part)) {
        CHECK(compile, node_want_string(compile, part, "evaluate.mode", &mode));
        if (!bytes_equal(mode, BYTES_LITERAL("strict")))
            return compile_fail(compile, part, PAWL_E_UNSUPPORTED,
                                FINDING(compile, UNSUPPORTED, named_string("key", "mode")),
                                "pawl supports only strict mode: write expressions in ${ }");
    }
    return PAWL_OK;
}

static enum pawl_error root_read(struct compile *compile)
{
    struct task *root = ARENA_NEW(compile->arena, struct task);
    *root = (struct task){
        .kind = compile->kinds[0], .name = compile->definition->name, .source = compile->document};
    compile->tasks[0] = root;
    compile->task_count = 1;
    CHECK(compile, compile_data_flow(compile, compile->document, root));
    for (const struct task_kind *const *kind = compile->kinds; *kind != NULL; kind++)
        if ((*kind)->read_use != NULL && compile_is_new(compile))
            CHECK(compile, (*kind)->read_use(compile));
    struct bytes list;
    TRY(node_want(compile, compile->document, "a definition", "do", &list));
    TRY(compile_list(compile, list, 0, "/do", &root->first));
    if (root->first == 0)
        return compile_fail(compile, list, PAWL_E_INVALID,
                            FINDING(compile, EMPTY_VALUE, named_string("key", "do")),
                            "a definition must have at least one task");
    root->last = compile->task_count - 1;
    return PAWL_OK;
}

enum pawl_error compile_document(struct compile *compile)
{
    static const struct key_rule rules[] = {
        {"document", NULL}, {"input", NULL},    {"use", NULL},      {"do", NULL}, {"timeout", NULL},
        {"output", NULL},   {"evaluate", NULL}, {"schedule", NULL}, {NULL, NULL}};
    struct bytes part;
    if (!node_get(compile->document, "document", &part) &&
        node_get(compile->document, "scenarios", &part))
        return compile_fail(compile, compile->document, PAWL_E_INVALID, REASON(NOT_A_DEFINITION),
                            "this is a file of scenarios (usually NAME.test.yaml), not a "
                            "definition");
    CHECK(compile, node_want_keys(compile, compile->document, "a definition", rules));
    CHECK(compile, head_read(compile));
    CHECK(compile, schedule_read(compile));
    CHECK(compile, evaluate_read(compile));
    CHECK(compile, use_read(compile));
    compile_kind_keys(compile);
    TRY(root_read(compile));
    CHECK(compile, compile_limits(compile));
    CHECK(compile, masked_headers_check(compile));
    if (compile_is_new(compile))
        CHECK(compile, compile_depth_check(compile));
    if (compile_is_new(compile))
        CHECK(compile, mixed_signal_types_reject(compile));

    struct definition *definition = compile->definition;
    definition->task_count = compile->task_count;
    definition->tasks = arena_array(compile->arena, compile->task_count, sizeof(struct task *));
    memcpy(definition->tasks, compile->tasks, compile->task_count * sizeof(struct task *));

    /* The tasks of a function are placeholders, and no data flows between them. */
    const bool is_code = compile->definition->is_code;
    if (compile_is_new(compile) && !is_code) {
        TRY(repeated_children_reject(compile));
        TRY(bypassed_commits_reject(compile));
    }
    if (compile->findings != NULL && compile->findings->error_count == 0 && !is_code &&
        !code_is_generated(compile->document)) {
        TRY(traps_find(compile));
        TRY(dead_code_find(compile));
        TRY(connector_arguments_check(compile));
        TRY(repeated_writes_find(compile));
        TRY(missed_failures_find(compile));
        TRY(empty_commits_find(compile));
        TRY(narrow_commits_find(compile));
        TRY(sql_calls_check(compile));
    }
    if (!is_code && (compile->findings == NULL || compile->findings->error_count == 0))
        unread_outputs_find(compile);
    definition->warnings = compile->warnings;
    definition->warning_count = compile->warning_count;
    return PAWL_OK;
}
