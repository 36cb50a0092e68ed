/* Separates a staging copy from the file store of its original. */
#ifndef PAWL_NODE_OFFLINE_STORE_IDENTITY_H
#define PAWL_NODE_OFFLINE_STORE_IDENTITY_H

#include "node/store/rows_port.h"

/* Replaces the identity of the file store in the loaded rows, if they have one. This precedes the
 * node's creation, so no machine of the copy ever accepts the original's mark. */
MUST_USE enum pawl_error store_identity_replace(const struct rows_port *rows,
                                                const struct rows_mark *mark,
                                                struct pawl_diag *diag);

#endif
