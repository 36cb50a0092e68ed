/* Definitions in files, for commands that ask no cluster. */
#ifndef PAWL_CLI_LINT_H
#define PAWL_CLI_LINT_H

#include <stdio.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct arguments;
struct definition;
struct finding;
struct findings;

/* Give it back with definition_free. NULL: what is wrong with it was printed. */
struct definition *definition_of(const struct arguments *arguments, const char *path);
/* All that is wrong with what was read from there. */
void findings_print(const char *path, const struct findings *findings);
void finding_print(const char *path, const struct finding *finding);
/* Prints the errors and the warnings. */
void findings_show(FILE *out, const char *path, const struct findings *findings);
/* Prints what only the cluster knows. Lint has shown or accepted the warnings with a position. */
void deployment_warnings_print(const char *path, struct bytes answer, bool expects_workers);
/* For a strict deployment: returns PAWL_E_INVALID if a valid definition has a warning. */
MUST_USE enum pawl_error findings_reject(const struct findings *findings, struct pawl_diag *diag);

#endif
