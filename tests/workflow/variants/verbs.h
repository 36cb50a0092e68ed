/* The verbs of tests/transcripts/variants. Each variant has a new driven world. */
#ifndef PAWL_TESTS_WORKFLOW_VARIANTS_VERBS_H
#define PAWL_TESTS_WORKFLOW_VARIANTS_VERBS_H

#include <stdio.h>

#include "tests/workflow/recovery/steps.h"

struct verb_row {
    const char *name; /* NULL ends a table */
    void (*run)(char *const *fields, FILE *out);
};
extern const struct verb_row value_verbs[], definition_verbs[], request_verbs[];

struct bytes yaml_value(const char *text);
void value_print(struct bytes value, FILE *out);
const char *source_of(const char *name, int version, const char *definition);
/* Prints the errors, and the warnings of those rules, without remedies. */
void lint_print(const char *codes, const char *tasks, FILE *out);

#endif
