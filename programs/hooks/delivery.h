/* What a verified delivery asks of the cluster: its identity, and its rule's requests. */
#ifndef PAWL_HOOKS_DELIVERY_H
#define PAWL_HOOKS_DELIVERY_H

#include "programs/common/rules/request.h"
#include "programs/hooks/body.h"

#define CAUSE_WITHHELD "the cause can quote the delivery, so only the setting 'payloads' logs it"

struct delivery {
    bool is_read;               /* its body and query; a later error is one of the rule */
    bool is_doubtful;           /* that error is a doubtful value */
    const struct in_rule *rule; /* NULL: none applies */
    struct request *requests;   /* one, or one for each item of a batch; none for a reply */
    size_t request_count;
};

/* Builds all requests, so that an unusable item is found before any item has an effect. The answer
 * to a challenge goes to `content_out`. Call delivery_done whatever the result. */
MUST_USE enum pawl_error delivery_build(const char *namespace_name, const struct endpoint *endpoint,
                                        const struct post *post, struct body *body,
                                        struct delivery *delivery_out, struct buffer *content_out,
                                        struct pawl_diag *diag);
void delivery_done(struct delivery *delivery);

#endif
