/* Definitions: an Open Workflow (formerly Serverless Workflow) DSL 1.0.3 document, compiled into a
 * flat array of tasks.
 *
 * 1. Everything that can be wrong is found here, at deploy, with line and column and what was
 * expected.
 * 2. What pawl does not run is refused with a clear message, never ignored.
 * 3. Tasks are addressed by index in the array and by JSON pointer ("/do/0/reserve/try/1/charge").
 * 4. A compiled definition is immutable and lives in one arena of its own.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_DEFINITION_H
#define PAWL_WORKFLOW_DEFINITION_DEFINITION_H

#include "proto/base/arena.h"
#include "proto/base/reason.h"
#include "proto/value/value.h"

struct compile;
struct definition;
struct findings;
struct task_kind;

extern const struct value_limits definition_limits;

/* Warnings of an accepted document: a list a linter prints. */
struct definition_warning {
    struct pawl_diag diag;
    struct reason reason;
};

/* Read, check and compile YAML or JSON text with the kinds of tasks of a table (kind.h).
 * PAWL_E_INVALID, PAWL_E_UNSUPPORTED, PAWL_E_LIMIT with
 * diag. Give back with definition_free. warnings_out (may be NULL) live in the definition. */
MUST_USE enum pawl_error definition_read(struct bytes source, const struct task_kind *const kinds[],
                                         struct definition **definition_out,
                                         struct pawl_diag *diag);
/* A text, and functions from elsewhere that it calls: a map with them by the names that calls have
 * for them; empty: none. */
struct definition_text {
    struct bytes source, functions;
    bool (*zone_exists)(struct bytes name); /* checks the time zone of a schedule; may be NULL */
    enum pawl_error (*check)(struct compile *compile); /* adds warnings if all is valid; optional */
};
/* Everything that is wrong with a text, and what is allowed and probably not meant, in the order of
 * the places; findings_out lives in arena, and names what else is wanted from elsewhere. What is no
 * YAML is told alone. definition_out: NULL if the text does not compile. A blocking finding is an
 * error too, but leaves the definition, which may be a stored version. PAWL_OK whatever is found;
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error definition_lint(struct definition_text text,
                                         const struct task_kind *const kinds[], struct arena *arena,
                                         struct findings *findings_out,
                                         struct definition **definition_out);
/* The same without the checks that came later: what is deployed may have been taken without them.
 * Same errors, without a word. */
MUST_USE enum pawl_error definition_read_known(struct bytes source,
                                               const struct task_kind *const kinds[],
                                               struct definition **definition_out);
/* From the canonical value that definition_value returned (a stored row). */
MUST_USE enum pawl_error definition_load(struct bytes value, const struct task_kind *const kinds[],
                                         struct definition **definition_out,
                                         struct pawl_diag *diag);
void definition_free(struct definition *definition);

/* Returns whether an SDK wrote the definition for a workflow in code. Lint only compiles those. */
bool definition_is_generated(const struct definition *definition);
struct bytes definition_name(const struct definition *definition);
struct bytes definition_version(const struct definition *definition);
/* For tests: its namespace, and the whole document as a value, which is what is stored, hashed and
 * compared. */
struct bytes definition_namespace(const struct definition *definition);
struct bytes definition_value(const struct definition *definition);
const struct definition_warning *definition_warnings(const struct definition *definition,
                                                     size_t *count_out);

#endif
