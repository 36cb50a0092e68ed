/* A rule turns a message from outside, such as a Kafka record or a webhook, into a start, a signal
 * or an event. docs/guides/webhooks.md describes the rules. */
#ifndef PAWL_RULES_RULE_H
#define PAWL_RULES_RULE_H

#include "client/pawl.h"
#include "programs/common/resources/document.h"
#include "workflow/expression/expression.h"

struct rule_program;

/* A kind of message. */
struct rule_source {
    const char *noun; /* "record": names a message in errors, and its variable in expressions */
    const char *event_defaults; /* a jq object; without an id, an event gets the request ID */
    bool can_signals_wait;      /* a signal accepts `wait` */
    bool can_reply;             /* a rule accepts `reply` */
    bool can_split;             /* a rule accepts `split` */
};

enum rule_action { ACTION_START, ACTION_SIGNAL, ACTION_EVENT };

/* The states of a workflow in which a rule has no effect. */
enum target_state { TARGET_MISSING, TARGET_FINISHED, TARGET_EXISTING, TARGET_STATE_COUNT };

struct in_rule {
    const struct expression *condition; /* NULL: every message */
    const struct rule_program *items;   /* outputs each item of `split`; NULL: there is none */
    enum rule_action action;
    /* Gives a map: the members of a start; or `event`, and for a signal `workflowId` and the
     * members of its `start`. Any rule can add `requestId`. */
    const struct rule_program *arguments;
    bool can_start;           /* a start, or a signal with start */
    bool is_definition_fixed; /* no message can change the definition or its version */
    enum pawl_on_conflict on_conflict;
    enum pawl_on_reuse on_reuse;
    uint64_t ttl_ms;   /* 0: the default */
    uint64_t wait_ms;  /* of a signal, for its workflow to start */
    uint32_t await_ms; /* of a start, for its run's result; 0: the sender gets none */
    bool has_request_id;
    bool is_identity_guessed;    /* an equal message may be a redelivery, or a new one */
    bool is_identified_by_query; /* `requestId` or `split` reads the message's `query` */
    bool is_reply; /* built like a start, whose input goes to the sender and not to the cluster */
    bool acknowledges[TARGET_STATE_COUNT];
};

/* Reads `if`, `split`, `acknowledge`, `await` and one action from a map, whose
 * keys the caller checks. The rule lives in the document's arena. */
MUST_USE enum pawl_error rule_read(const struct rule_source *source,
                                   const struct document *document, struct bytes entry,
                                   struct in_rule *rule_out);

#endif
