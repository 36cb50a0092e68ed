/* What a connector does: a step whose type the language names itself, for a program that calls
 * services and runs others. The engine knows no more of it than what the language's schema says of
 * its arguments. */
#ifndef PAWL_WORKFLOW_DEFINITION_CONNECTOR_H
#define PAWL_WORKFLOW_DEFINITION_CONNECTOR_H

#include "workflow/definition/read/template.h"

struct compile;

/* One that the language itself names. */
bool connector_is_named(struct bytes type);
/* ... by `call: http` and so on. */
bool connector_is_called(struct bytes type);
/* There is a program for steps of the type: pawl connect. */
bool connector_is_served(struct bytes type);
/* Returns true if the type is a connector's, and has no argument of this name. */
bool connector_ignores(struct bytes type, struct bytes argument);
/* Of a task that is `call: asyncapi` and has one; else empty. */
struct bytes connector_subscription(struct bytes task);
/* The arguments of a step of such a type: `with`, or all that stands under `run`. */
MUST_USE enum pawl_error compile_connector(struct compile *compile, struct bytes type,
                                           struct bytes node, enum expression_place place,
                                           const struct template **template_out);
/* One of use.catalogs. */
MUST_USE enum pawl_error compile_catalog(struct compile *compile, struct bytes node);
/* One of use.authentications. */
MUST_USE enum pawl_error compile_authentication(struct compile *compile, struct bytes node);

#endif
