/* Secrets: what only a connector has.
 *
 * 1. `$secrets.NAME` is never evaluated. It stands alone in a `${ }`, and in the arguments of the
 * step its text is an array: of texts, and of {"secret": [NAME, MEMBER...]} where one belongs.
 * 2. Where these arrays are is known from the definition alone. The step is told in a member of its
 * own, `secrets`: a list of the ways that lead there, so that no data can pass for a secret.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_SECRET_H
#define PAWL_WORKFLOW_DEFINITION_SECRET_H

#include "workflow/definition/read/template.h"

struct compile;

/* An expression begins with it. */
bool secret_is_named(struct bytes expression);
/* What stands for one of use.secrets: `$secrets.db.password`, or its name under `use`. */
MUST_USE enum pawl_error compile_secret(struct compile *compile, struct bytes node,
                                        struct bytes expression, struct template *out);
MUST_USE enum pawl_error compile_secret_use(struct compile *compile, struct bytes node,
                                            struct template *out);
/* It is named where none can be; says where it can. */
enum pawl_error compile_secret_misplaced(const struct compile *compile, struct bytes node);
/* `secrets` for a map of arguments that has any. */
MUST_USE enum pawl_error compile_secret_places(struct compile *compile, struct template *arguments);
/* Adds a secret of proto/files/files_guard.h to a map of arguments. */
MUST_USE enum pawl_error compile_files_guard(struct compile *compile, struct bytes name,
                                             struct template *arguments);
/* Adds a member with a constant value to a map of arguments. */
MUST_USE enum pawl_error compile_argument_add(struct compile *compile, const char *key,
                                              struct bytes value, struct template *map);

struct secret_uses {
    bool is_used;
    bool is_divided; /* some place names a member of it */
};
/* Returns how the arguments, which may be NULL, use a secret. */
struct secret_uses secret_uses(const struct template *arguments, struct bytes name);

#endif
