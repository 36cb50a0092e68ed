#include "workflow/shape/deploy/admission.h"

#include "workflow/definition/definition.h"
#include "workflow/definition/read/finding.h"
#include "workflow/shape/lint/warnings.h"
#include "workflow/tasks/kinds.h"

enum pawl_error admission_check(struct bytes source, struct bytes *finding_out,
                                struct pawl_diag *diag)
{
    const struct definition_text text = {.source = source, .check = data_flow_check};
    struct arena arena = {};
    struct findings findings;
    struct definition *definition = NULL;
    enum pawl_error error = definition_lint(text, task_kinds, &arena, &findings, &definition);

    for (size_t i = 0; error == PAWL_OK && i < findings.count; i++) {
        const struct finding *finding = &findings.finding[i];
        if (finding->error == PAWL_OK)
            continue;
        error = finding->error;
        *finding_out = finding->reason.name;
        *diag = finding->diag;
    }

    definition_free(definition);
    arena_done(&arena);
    return error;
}
