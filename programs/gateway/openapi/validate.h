/* Validation of request values against shapes.
 *
 * workflow/schema is not used here. It interprets a user's schema under a fuel limit, which takes
 * about 15 times as long for a request, and its messages name neither the allowed values nor the
 * member that a misspelled one resembles. */
#ifndef PAWL_GATEWAY_VALIDATE_H
#define PAWL_GATEWAY_VALIDATE_H

#include "programs/gateway/openapi/shape.h"

/* Returns PAWL_E_INVALID with a message that names the offending member. `subject` names the whole
 * value, as in "the body". In addition to its schema, a string must not contain NUL. */
MUST_USE enum pawl_error shape_validate(const struct shape *shape, struct bytes value,
                                        const char *subject, struct arena *arena,
                                        struct pawl_diag *diag);

#endif
