#include "workflow/regex/regex.h"

#include "proto/base/limits.h"
#include "workflow/regex/program.h"

enum pawl_error regex_compile(struct bytes pattern, uint32_t options, struct regex_budget *budget,
                              struct regex *regex_out, struct pawl_diag *diag)
{
    struct reader reader = {.text = pattern, .budget = budget, .diag = diag};
    struct names names;
    if (pattern.size > REGEX_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a regular expression is longer than %zu bytes",
                         REGEX_BYTES_MAX);
    const struct pattern *whole = pattern_parse(&reader, options, &names);
    struct regex_program *program = whole != NULL ? reader_alloc(&reader, sizeof *program) : NULL;
    if (program == NULL || !program_assemble(&reader, whole, names.count, program))
        return reader.error;
    program->options = options;
    *regex_out = (struct regex){.group_count = names.count, .name = names.name, .program = program};
    return PAWL_OK;
}
