#include "workflow/run/forms/form_schema.h"

#include "workflow/schema/schema.h"

enum pawl_error wf_form_schema_check(struct arena *arena, struct bytes form, struct pawl_diag *diag)
{
    uint64_t fuel = EXPRESSION_FUEL;
    const struct schema_means means = {.arena = arena, .fuel = &fuel};
    return schema_check(form, &means, diag);
}
