#include "programs/cli/definition/functions.h"

#include <sodium.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/common/authoring/authoring.h"
#include "programs/common/exec/program.h"
#include "programs/common/shell/sibling.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/text/yaml.h"
#include "workflow/definition/read/node.h"

enum { FUNCTIONS_MAX = 64 };

/* Those that have come so far. */
struct library {
    struct buffer pairs;
    uint32_t count;
};

/* What it is, and where from, is kept with it. */
static void origin_pack(struct bytes source, struct bytes request, struct buffer *out)
{
    const struct bytes endpoint = value_map_part(request, BYTES_LITERAL("endpoint"));
    uint8_t sum[crypto_hash_sha256_BYTES];
    char text[2 * sizeof sum + 1];
    crypto_hash_sha256(sum, source.data, source.size);
    sodium_bin2hex(text, sizeof text, sum, sizeof sum);
    pack_text(out, "fetched");
    pack_map(out, 2);
    pack_pair_string(out, "from", value_map_string(endpoint, BYTES_LITERAL("uri")));
    pack_pair_string(out, "sha256", bytes_string(text));
}

/* The task, with its origin in its metadata. */
static void function_pack(struct bytes task, struct bytes source, struct bytes request,
                          struct buffer *out)
{
    struct node_pairs pairs = node_pairs_of(task);
    struct node_pair pair;
    struct bytes metadata = {NULL, 0};
    const bool has_metadata = node_get(task, "metadata", &metadata);
    pack_map(out, pairs.left + !has_metadata);
    while (node_pair_next(&pairs, &pair))
        if (pair.value.data != metadata.data) {
            pack_value(out, pair.key_node);
            pack_value(out, pair.value);
        }
    pairs = node_pairs_of(metadata);
    pack_text(out, "metadata");
    pack_map(out, pairs.left + 1);
    while (node_pair_next(&pairs, &pair)) {
        pack_value(out, pair.key_node);
        pack_value(out, pair.value);
    }
    origin_pack(source, request, out);
}

static enum pawl_error library_add(struct library *library, const struct wanted *wanted,
                                   struct bytes source, struct pawl_diag *diag)
{
    struct arena arena = {.limit = 0};
    struct buffer value = {.limit = 0};
    enum pawl_error error = yaml_read(source, NULL, &arena, &value, NULL, diag);
    if (error == PAWL_OK && value_kind_of(buffer_bytes(&value)) != VALUE_MAP)
        error = diag_fail(diag, PAWL_E_INVALID, "the document is not a reusable task");
    if (error == PAWL_OK) {
        pack_string(&library->pairs, wanted->name);
        function_pack(buffer_bytes(&value), source, wanted->request, &library->pairs);
        library->count++;
    }
    buffer_done(&value);
    arena_done(&arena);
    return error;
}

static enum pawl_error fetch(const struct arguments *arguments, struct bytes request,
                             struct buffer *source, struct pawl_diag *diag)
{
    char path[SIBLING_PATH_BYTES], command[] = "fetch";
    char *allow =
        arguments->values[OPTION_ALLOW] != NULL ? strdup(arguments->values[OPTION_ALLOW]) : NULL;
    char *const words[] = {path, command, allow, NULL};
    struct program program = {.words = words,
                              .environment = environ,
                              .input = request,
                              .output_bytes_max = VALUE_BYTES_MAX,
                              .keeps_errors = true};
    sibling_find("pawl-connect", path);
    enum pawl_error error = program_execute(&program, diag);
    if (error == PAWL_OK && program.exit_code != 0) {
        buffer_append(&program.errors, "\n", 1);
        const char *why = program.errors.is_failed ? "\n" : (const char *)program.errors.data;
        error = diag_fail(diag, PAWL_E_IO, "%.*s", (int)strcspn(why, "\n"), why);
    }
    *source = program.output;
    buffer_done(&program.errors);
    free(allow);
    return error;
}

/* What says that it is missing says why. */
static void missing_tell(struct findings *findings, const struct wanted *wanted,
                         const struct pawl_diag *why)
{
    for (size_t i = 0; i < findings->count; i++) {
        struct pawl_diag *diag = &findings->finding[i].diag;
        if (findings->finding[i].error == PAWL_E_UNSUPPORTED && diag->line == wanted->line &&
            diag->column == wanted->column)
            (void)diag_fail(diag, PAWL_OK, "cannot fetch the reusable task '%.*s': %s",
                            TEXT_OF(wanted->name), why->text);
    }
}

/* False: one of them cannot be had, and the findings say why. */
static bool wanted_get(const struct arguments *arguments, struct findings *findings,
                       struct library *library)
{
    for (size_t i = 0; i < findings->wanted_count; i++) {
        const struct wanted *wanted = &findings->wanted[i];
        struct buffer source = {.limit = 0};
        struct pawl_diag diag = {.line = 0};
        enum pawl_error error =
            library->count == FUNCTIONS_MAX
                ? diag_fail(&diag, PAWL_E_LIMIT,
                            "the definition uses more than %d remote reusable tasks", FUNCTIONS_MAX)
                : fetch(arguments, wanted->request, &source, &diag);
        if (error == PAWL_OK)
            error = library_add(library, wanted, buffer_bytes(&source), &diag);
        buffer_done(&source);
        if (error == PAWL_OK)
            continue;
        missing_tell(findings, wanted, &diag);
        return false;
    }
    return true;
}

enum pawl_error source_read(const struct arguments *arguments, struct bytes source,
                            struct arena *arena, struct document *document_out)
{
    struct library library = {.count = 0};
    struct buffer map = {.limit = 0};
    struct document document;
    enum pawl_error error;
    do { /* what comes may call others */
        map.size = 0;
        pack_map(&map, library.count);
        pack_value(&map, buffer_bytes(&library.pairs));
        const struct bytes functions = library.count > 0 ? buffer_bytes(&map) : bytes_of(NULL, 0);
        document = (struct document){.is_completed = library.count > 0};
        error = authoring_lint(source, functions, arena, &document.findings, &document.definition);
    } while (error == PAWL_OK && document.findings.wanted_count > 0 &&
             wanted_get(arguments, &document.findings, &library));
    buffer_done(&library.pairs);
    buffer_done(&map);
    *document_out = document;
    return error;
}

enum pawl_error document_write(const struct document *document, struct buffer *source)
{
    if (!document->is_completed)
        return PAWL_OK;
    source->size = 0;
    json_write(definition_value(document->definition), JSON_COMPACT, source);
    buffer_append(source, "", 1);
    return source->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
