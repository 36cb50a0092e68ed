/* Durations, timeouts, retries and errors, inline or by a name under `use`. */
#ifndef PAWL_WORKFLOW_DEFINITION_POLICY_H
#define PAWL_WORKFLOW_DEFINITION_POLICY_H

#include "workflow/definition/read/template.h"

struct compile;

struct duration {
    bool is_given;
    uint64_t us;
    const struct template *text; /* not NULL: gives an ISO 8601 duration or a duration object */
};

enum backoff_kind { BACKOFF_CONSTANT, BACKOFF_LINEAR, BACKOFF_EXPONENTIAL };
struct retry_policy {
    const struct expression *when, *except_when;
    struct duration delay;
    enum backoff_kind backoff;
    double factor; /* of exponential */
    struct duration delay_max;
    bool has_count;
    uint32_t count; /* retries, the first attempt not counted */
    struct duration attempt_limit, total_limit;
    struct duration jitter_from, jitter_to;
};

/* raise.error, inline or of use.errors. */
struct error_spec {
    const struct template *type, *status, *title, *detail, *instance, *data; /* NULL: not given */
};

/* catch.errors.with; empty or absent: any. */
struct error_filter {
    struct bytes type; /* canonical */
    bool has_status;
    int64_t status;
    struct bytes instance, title, detail;
};

/* An entry of a map under `use`, such as "retries", by its name. */
MUST_USE enum pawl_error compile_use(const struct compile *compile, struct bytes use,
                                     const char *what, struct bytes name_node,
                                     struct bytes *entry_out);
MUST_USE enum pawl_error compile_duration(struct compile *compile, struct bytes node,
                                          const char *what, struct duration *duration_out);
/* `timeout` of a task or of the document, inline or by name. */
MUST_USE enum pawl_error compile_timeout(struct compile *compile, struct bytes node,
                                         struct duration *duration_out);
MUST_USE enum pawl_error compile_retry(struct compile *compile, struct bytes node,
                                       const struct retry_policy **policy_out);
MUST_USE enum pawl_error compile_error(struct compile *compile, struct bytes node,
                                       const struct error_spec **error_out);
MUST_USE enum pawl_error compile_error_filter(struct compile *compile, struct bytes node,
                                              struct error_filter *filter_out);

#endif
