/* Blocking calls for a sender that must learn whether its request ID was used before. They are not
 * part of the public interface.
 *
 * The cluster answers a repeated request like the first one. With a random `nonce`, only the
 * library's own retries count as that request, and any other gets REASON_REQUEST_ID_REUSED. With 0,
 * the calls are pawl_start and pawl_publish. */
#ifndef PAWL_CLIENT_LIB_NONCE_H
#define PAWL_CLIENT_LIB_NONCE_H

#include "client/pawl.h"

enum pawl_error start_with_nonce(struct pawl *pawl, const struct pawl_start *start, uint64_t nonce,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);
enum pawl_error publish_with_nonce(struct pawl *pawl, const struct pawl_publish *publish,
                                   uint64_t nonce, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag);

#endif
