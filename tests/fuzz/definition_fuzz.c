/* Definitions from any bytes: refused with a diag, or compiled to something that compiles the same
 * from its stored form. A linter finds an error where there is one. */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>

#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/tasks/kinds.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void lint(struct bytes source, bool is_right)
{
    struct arena arena = {.limit = 0};
    struct findings findings;
    struct definition *definition;
    const enum pawl_error error = definition_lint((struct definition_text){.source = source},
                                                  task_kinds, &arena, &findings, &definition);
    assert(error == PAWL_OK);

    /* A blocking finding prevents only the deployment of a definition that compiles. */
    size_t compile_error_count = 0;
    for (size_t i = 0; i < findings.count; i++)
        if (findings.finding[i].error != PAWL_OK && !findings.finding[i].is_blocking)
            compile_error_count++;
    assert((compile_error_count == 0) == is_right && (definition != NULL) == is_right);
    definition_free(definition);
    arena_done(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct definition *definition = NULL, *loaded = NULL;
    struct pawl_diag diag = {.line = 0};
    if (definition_read(bytes_of(data, size), task_kinds, &definition, &diag) != PAWL_OK) {
        assert(definition == NULL);
        lint(bytes_of(data, size), false);
        return 0;
    }
    lint(bytes_of(data, size), true);
    enum pawl_error error =
        definition_load(definition_value(definition), task_kinds, &loaded, &diag);
    assert(error == PAWL_OK);
    assert(bytes_equal(definition_value(definition), definition_value(loaded)));
    definition_free(loaded);
    definition_free(definition);
    return 0;
}
