#include "workflow/definition/definition.h"

#include <stdlib.h>

#include "proto/memory/arena_try.h"
#include "proto/value/code_step.h"
#include "workflow/definition/analysis/acceptance.h"
#include "workflow/definition/document.h"
#include "workflow/definition/read/bundle.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/finding.h"

void definition_free(struct definition *definition)
{
    if (definition == NULL)
        return;
    arena_done(&definition->arena);
    free(definition);
}

/* How a document is read. */
struct reading {
    const struct task_kind *const *kinds;
    const struct yaml_places *places; /* NULL: the text is not at hand */
    struct findings *findings;        /* NULL: the first error is enough */
    struct bytes functions;           /* from elsewhere */
    size_t begin, end;                /* of them, in the value */
    struct pawl_diag *diag;
    bool (*zone_exists)(struct bytes name);
    enum pawl_error (*check)(struct compile *compile); /* only with `findings` */
};

struct compiling {
    struct bytes value;
    const struct reading *reading;
    struct definition *definition;
};

static enum pawl_error definition_compile(void *user)
{
    const struct compiling *compiling = user;
    const struct reading *reading = compiling->reading;
    struct definition *definition = compiling->definition;
    struct compile *compile = ARENA_NEW(&definition->arena, struct compile);
    definition->value = arena_copy(&definition->arena, compiling->value);
    *compile = (struct compile){
        .definition = definition,
        .arena = &definition->arena,
        .document = definition->value,
        .places = reading->places,
        .kinds = reading->kinds,
        .diag = reading->diag,
        .findings = reading->findings,
        .zone_exists = reading->zone_exists,
        .fetched = bytes_of(definition->value.data + reading->begin, reading->end - reading->begin),
    };
    TRY(compile_document(compile));
    if (reading->findings == NULL || reading->findings->error_count > 0)
        return PAWL_OK;
    if (reading->check != NULL && !definition_is_generated(definition))
        TRY(reading->check(compile));
    return acceptances_apply(compile);
}

static enum pawl_error definition_make(struct bytes value, const struct reading *reading,
                                       struct definition **definition_out)
{
    struct definition *definition = calloc(1, sizeof *definition);
    if (definition == NULL)
        return PAWL_E_NO_MEMORY;
    definition->arena.limit = DEFINITION_COMPILED_MAX;
    enum pawl_error error = arena_try(&definition->arena, definition_compile,
                                      &(struct compiling){value, reading, definition});
    if (error != PAWL_OK && definition->arena.is_past_limit)
        error = diag_fail(reading->diag, PAWL_E_LIMIT,
                          "the compiled definition needs too much memory; the limit is %zu MiB; "
                          "use fewer or smaller expressions",
                          DEFINITION_COMPILED_MAX >> 20);
    if (error != PAWL_OK) {
        definition_free(definition);
        return error;
    }
    *definition_out = definition;
    return PAWL_OK;
}

const struct value_limits definition_limits = {
    .bytes_max = DEFINITION_BYTES_MAX,
    .depth_max = DEFINITION_DEPTH_MAX,
    .nodes_max = DEFINITION_NODES_MAX,
};

/* A text, with the places in it. */
static enum pawl_error text_read(struct bytes source, struct reading *reading,
                                 struct definition **definition_out)
{
    if (source.size > DEFINITION_BYTES_MAX)
        return diag_fail(reading->diag, PAWL_E_LIMIT, "a definition can have at most %zu bytes",
                         DEFINITION_BYTES_MAX);
    if (source.size == 0)
        return diag_fail(reading->diag, PAWL_E_INVALID, "the definition is empty");
    struct arena work = {.limit = 0};
    struct buffer value = {.limit = 0};
    struct yaml_places places = {.count = 0};
    reading->places = &places;
    enum pawl_error error =
        yaml_read(source, &definition_limits, &work, &value, &places, reading->diag);
    if (error == PAWL_OK && reading->functions.size > 0)
        error = bundle(reading->functions, &value, &places, &reading->begin, &reading->end);
    if (error == PAWL_OK && value.size > DEFINITION_BYTES_MAX)
        error = diag_fail(reading->diag, PAWL_E_LIMIT,
                          "the definition exceeds %zu bytes with the reusable tasks that it calls",
                          DEFINITION_BYTES_MAX);
    if (error == PAWL_OK)
        error = definition_make(buffer_bytes(&value), reading, definition_out);
    buffer_done(&value);
    arena_done(&work);
    return error;
}

enum pawl_error definition_read(struct bytes source, const struct task_kind *const kinds[],
                                struct definition **definition_out, struct pawl_diag *diag)
{
    struct reading reading = {.kinds = kinds, .diag = diag};
    return text_read(source, &reading, definition_out);
}

static bool has_compile_error(const struct findings *findings)
{
    for (size_t i = 0; i < findings->count; i++)
        if (findings->finding[i].error != PAWL_OK && !findings->finding[i].is_blocking)
            return true;
    return false;
}

enum pawl_error definition_lint(struct definition_text text, const struct task_kind *const kinds[],
                                struct arena *arena, struct findings *findings_out,
                                struct definition **definition_out)
{
    struct findings findings = {.arena = arena};
    struct pawl_diag diag = {.line = 0};
    struct reading reading = {.kinds = kinds,
                              .diag = &diag,
                              .findings = &findings,
                              .functions = text.functions,
                              .zone_exists = text.zone_exists,
                              .check = text.check};
    struct definition *definition = NULL;
    const enum pawl_error error = text_read(text.source, &reading, &definition);
    if (error != PAWL_OK && diag.text[0] != '\0') /* what does not come from a part of it */
        finding_put(&findings, error, &diag);
    findings_sort(&findings);
    const bool is_failed = error == PAWL_E_NO_MEMORY || findings.is_failed;
    if (is_failed || has_compile_error(&findings)) {
        definition_free(definition);
        definition = NULL;
    }
    *findings_out = findings;
    *definition_out = definition;
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error definition_read_known(struct bytes source, const struct task_kind *const kinds[],
                                      struct definition **definition_out)
{
    struct arena work = {.limit = 0};
    struct buffer value = {.limit = 0};
    const struct reading reading = {.kinds = kinds};
    enum pawl_error error = yaml_read(source, &definition_limits, &work, &value, NULL, NULL);
    if (error == PAWL_OK)
        error = definition_make(buffer_bytes(&value), &reading, definition_out);
    buffer_done(&value);
    arena_done(&work);
    return error;
}

enum pawl_error definition_load(struct bytes value, const struct task_kind *const kinds[],
                                struct definition **definition_out, struct pawl_diag *diag)
{
    TRY(value_check(value, &definition_limits, diag));
    const struct reading reading = {.kinds = kinds, .diag = diag};
    return definition_make(value, &reading, definition_out);
}

bool definition_is_generated(const struct definition *definition)
{
    return definition->is_code || code_is_generated(definition->value);
}

struct bytes definition_namespace(const struct definition *definition)
{
    return definition->namespace_name;
}

struct bytes definition_name(const struct definition *definition)
{
    return definition->name;
}

struct bytes definition_version(const struct definition *definition)
{
    return definition->version;
}

struct bytes definition_value(const struct definition *definition)
{
    return definition->value;
}

const struct definition_warning *definition_warnings(const struct definition *definition,
                                                     size_t *count_out)
{
    *count_out = definition->warning_count;
    return definition->warnings;
}
