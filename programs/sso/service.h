/* Answers the queries of gateways (shell/sso_protocol.h): checks a proof, applies the rules, and
 * has the cluster issue the credential. Any thread may call these functions. */
#ifndef PAWL_SSO_SERVICE_H
#define PAWL_SSO_SERVICE_H

#include "client/pawl.h"
#include "programs/common/shell/channel.h"
#include "programs/sso/provider.h"

enum result { RESULT_ISSUED, RESULT_REJECTED, RESULT_FAILED, RESULT_COUNT };

struct service {
    struct pawl *pawl;
    struct channel_key identity_key;
    struct provider *providers;
    size_t provider_count;
    atomic_uint_fast64_t result_counts[RESULT_COUNT];
};

/* The `answer` of a channel_server whose user is the service. */
MUST_USE enum pawl_error service_answer(void *user, struct bytes query, struct buffer *reply,
                                        struct pawl_diag *diag);
/* Asks the cluster for the service's own credential. Returns PAWL_E_NOT_READY if that fails, or if
 * the credential cannot issue others. */
MUST_USE enum pawl_error service_credential_read(struct service *service, struct arena *arena,
                                                 struct bytes *credential_out,
                                                 struct pawl_diag *diag);

#endif
