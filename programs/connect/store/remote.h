/* Files through the gateway that PAWL_URL names, with PAWL_TOKEN. */
#ifndef PAWL_CONNECT_STORE_REMOTE_H
#define PAWL_CONNECT_STORE_REMOTE_H

#include "programs/common/files/store.h"

/* `reference` has the namespace, name and type, and is completed. `size` may be unknown. */
MUST_USE enum pawl_error remote_put(int fd, uint64_t size, struct file_reference *reference,
                                    struct pawl_diag *diag);
/* The gateway verifies the file, and cuts off a corrupt one. */
MUST_USE enum pawl_error remote_get(const struct file_reference *reference, int fd,
                                    struct pawl_diag *diag);
MUST_USE enum pawl_error remote_erase(const struct file_reference *reference,
                                      struct pawl_diag *diag);

#endif
