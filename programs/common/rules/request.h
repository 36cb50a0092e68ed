/* What a message asks of pawl under its rules. The same message and rules always give the same
 * request. */
#ifndef PAWL_RULES_REQUEST_H
#define PAWL_RULES_REQUEST_H

#include "programs/common/rules/outcome.h"
#include "programs/common/rules/rule.h"
#include "proto/base/reason.h"

enum { REQUEST_UUID_BYTES = 37 };

struct rule_input {
    const struct in_rule *rules; /* the first one whose condition holds applies */
    size_t rule_count;
    const char *scope[2];     /* two names within which a rule's requestId is unique */
    struct bytes data;        /* the value of `.` */
    struct bytes rounded;     /* see numbers_json_read; empty: `data` has no long number */
    struct bytes description; /* the value of the source's variable, such as $record */
    struct bytes event;       /* $event: the attributes of a CloudEvent, or null */
    struct bytes traceparent; /* text; may be empty */
    uint64_t now_us;
    bool can_name_own_id; /* a requestId that is the message's ID stands for that ID itself */
    /* Replaces an error of an expression that can quote the message; NULL: nothing does. If it is
     * set, the explanation of a doubt lists only the members that look like names of fields. */
    const char *withheld_error;
};

struct request {
    const struct in_rule *rule;          /* NULL: no rule applies */
    char id[REQUEST_UUID_BYTES];         /* of the message */
    char request_id[REQUEST_UUID_BYTES]; /* the same, unless the rule has a requestId */
    struct pawl_start start;             /* for ACTION_START */
    struct pawl_publish publish;         /* for the others */
    struct buffer storage;               /* what `start` and `publish` point to */
    bool is_undecided; /* a condition has met a doubtful value; wait until the rule is corrected */
};

/* Derives a version 8 UUID. Changing it would repeat the messages that an upgrade redelivers. */
void uuid_derive(const struct bytes *parts, size_t count, char id_out[REQUEST_UUID_BYTES]);

/* Fills a request that is zeroed apart from `id`, and must not move afterwards. Any error means
 * that the message is unusable; PAWL_E_NO_MEMORY, that its rule needs more than HEAVY_ARENA_MAX.
 * Free `storage` in every case. */
MUST_USE enum pawl_error request_build(const struct rule_input *input, struct arena *scratch,
                                       struct request *request, struct pawl_diag *diag);

/* The two steps of request_build, for a caller that changes the input from rule to rule. */
struct rule_run {
    const struct rule_input *input; /* its rules are ignored */
    struct arena *scratch;
    uint64_t fuel;      /* for all rules together */
    size_t extra_bytes; /* by which a large message raises the limits on memory and outputs */
    bool is_doubtful; /* the error is a doubtful value, which a corrected rule may be able to use */
};
/* Raises the limit of `scratch` for a large message. */
struct rule_run rule_run_of(const struct rule_input *input, struct arena *scratch);
MUST_USE enum pawl_error rule_test(struct rule_run *run, const struct in_rule *rule,
                                   bool *is_match_out, struct pawl_diag *diag);
MUST_USE enum pawl_error rule_apply(struct rule_run *run, const struct in_rule *rule,
                                    struct request *request, struct pawl_diag *diag);

enum { RULE_ITEMS_MAX = 10000 };

struct rule_items {
    struct buffer exact;   /* `count` values, one after the other */
    struct buffer rounded; /* the same for `rule_input.rounded`, if the input has that */
    size_t count;
};
/* Evaluates a rule's `split`. The caller zeroes `items`, and frees its buffers in every case. */
MUST_USE enum pawl_error rule_split(struct rule_run *run, const struct in_rule *rule,
                                    struct rule_items *items, struct pawl_diag *diag);

/* Sends a request that has a rule, as pawl_start_async does. */
MUST_USE enum pawl_error request_send(struct pawl *pawl, const struct request *request,
                                      pawl_answered answered, void *user, struct pawl_diag *diag);
/* The same, but waits for the answer, which the caller frees. If the rule's identity is guessed, a
 * repeated request gets REASON_REQUEST_ID_REUSED. */
MUST_USE enum pawl_error request_call(struct pawl *pawl, const struct request *request,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Returns the explanation if the answer shows that only a corrected rule can tell a duplicate from
 * new work, and otherwise NULL. The outcome of such a request is OUTCOME_RETRY. */
const char *request_doubt(const struct request *request, enum pawl_error error,
                          struct reason reason);
/* Classifies pawl's answer to a request. */
enum request_outcome request_outcome(const struct request *request, enum pawl_error error,
                                     struct reason reason);
/* Returns true if the error shows that an earlier message with this request ID has started a
 * workflow, although pawl may have forgotten the request. */
bool request_is_late_repeat(const struct request *request, enum pawl_error error);
/* Returns true if the text of this error, from a rule or from pawl, can quote the message. */
bool request_error_can_quote(enum pawl_error error);

#endif
