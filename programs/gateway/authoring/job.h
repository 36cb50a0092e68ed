/* One authoring request, as the child process sees it. */
#ifndef PAWL_GATEWAY_AUTHORING_JOB_H
#define PAWL_GATEWAY_AUTHORING_JOB_H

#include "programs/common/authoring/authoring.h"

enum { JOB_DEFINITIONS_MAX = 17 }; /* one definition and its children */

struct job {
    struct bytes body; /* already validated against the operation's schema */
    struct buffer response;
    struct pawl_diag diag;
    struct reason reason; /* of the error in diag, in the arena; may be empty */
    struct arena arena;
    struct staged definitions[JOB_DEFINITIONS_MAX];
    size_t definition_count;
};

void job_done(struct job *job);

/* Compiles `source` and appends it to job->definitions. Fails with the first error in the text,
 * prefixed with `member`, its name in the request. Without `must_deploy`, the text can be a stored
 * version that lint now rejects. */
MUST_USE enum pawl_error job_compile(struct job *job, const char *member, struct bytes source,
                                     bool must_deploy);

/* Fails with the first error of `findings`, if there is one. */
MUST_USE enum pawl_error job_require_no_errors(struct job *job, const char *member,
                                               const struct findings *findings);

/* Appends one finding, or an array of findings, to the response. */
void job_pack_finding(struct job *job, const struct finding *finding);
void job_pack_findings(struct job *job, const struct finding *findings, size_t count);

#endif
