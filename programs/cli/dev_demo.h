/* pawl dev --demo: the definitions of examples/demo and examples/order, their workers and traffic.
 */
#ifndef PAWL_CLI_DEV_DEMO_H
#define PAWL_CLI_DEV_DEMO_H

#include "proto/base/error.h"

#define DEV_DEMO_NAMESPACE "shop"
#define DEV_DEMO_GROUP     "finance" /* gets the human tasks */

/* Deploys the demo and starts its first workflows. Workers and traffic then run on threads of their
 * own until the process exits. */
enum pawl_error dev_demo_start(const char *connection, struct pawl_diag *diag);

#endif
