/* Rights: what the holder of a credential may do, as a function from data to an answer.
 *
 * 1. What no right allows is refused. Rights only add.
 * 2. A right is a verb, and where it holds: in a namespace, of step types, or in the whole cluster.
 * 3. Names of namespaces and step types may end in '*', which stands for any rest.
 *
 * As people write it: [NAMESPACE/]VERB[:TYPE], for instance start, shop/read, serve:payment.*
 */
#ifndef PAWL_PROTO_RIGHTS_H
#define PAWL_PROTO_RIGHTS_H

#include "proto/codec/codec.h"

/* X(NAME, number, text, where it holds, meaning). A number is never used again. */
#define VERBS(X)                                                                                   \
    X(START, 1, "start", NAMESPACE, "start workflows")                                             \
    X(SIGNAL, 2, "signal", NAMESPACE, "send signals to workflows")                                 \
    X(CONTROL, 3, "control", NAMESPACE,                                                            \
      "cancel, terminate, pause, resume, retry, skip and delete workflows")                        \
    X(READ, 4, "read", NAMESPACE, "read workflows, their results and histories, and definitions")  \
    X(DEPLOY, 5, "deploy", NAMESPACE, "deploy definitions")                                        \
    X(SERVE, 6, "serve", TYPE, "receive steps of a type and report their results")                 \
    X(JOIN, 7, "join", CLUSTER, "add a node to the cluster")                                       \
    X(ADMIN, 8, "admin", CLUSTER, "everything, in every namespace")                                \
    X(WORK, 9, "work", NAMESPACE, "see and complete the human tasks for which it is a candidate")  \
    X(ISSUE, 10, "issue", NAMES, "issue expiring credentials whose names have a prefix")           \
    X(CALLBACK, 11, "callback", NAMESPACE, "finish a step by the token of its callback URL")       \
    X(REQUEST, 12, "request", NAMESPACE, "submit request forms, and follow its own requests")      \
    X(CALL, 13, "call", TYPE, "schedule steps of a type from a function that it serves")           \
    X(OBSERVE, 14, "observe", NAMESPACE, "read workflows and definitions, but no payloads")

#define VERB_NUMBER(name, number, text, where, meaning) VERB_##name = (number),
enum verb {
    VERB_NONE = 0, /* of a request: whoever has a credential may ask it */
    VERBS(VERB_NUMBER) VERB_COUNT,
    VERB_LOCAL = UINT8_MAX, /* of a request: only over the socket of the node itself */
};

struct verb_rule {
    const char *text; /* NULL: there is no such verb */
    enum verb_scope { IN_CLUSTER, IN_NAMESPACE, IN_TYPE, IN_NAMES } scope;
    const char *meaning;
};
const struct verb_rule *verb_rule(uint8_t verb);

enum { RIGHTS_MAX = 32 };

struct right {
    uint8_t verb;                /* enum verb */
    struct bytes namespace_name; /* pattern; empty: it holds in the cluster */
    struct bytes type;           /* pattern, of SERVE and CALL; for ISSUE, of credential names */
};
extern const struct schema schema_right;

/* Of a list of struct right. An empty namespace_name stands for all there are, which only "*"
 * allows; an empty type for some type. */
bool rights_allow(const struct list *rights, enum verb verb, struct bytes namespace_name,
                  struct bytes type);
/* Returns whether the name equals the pattern, or starts with what precedes its final '*'. */
bool pattern_matches(struct bytes pattern, struct bytes name);
/* Returns whether one of the rights allows everything that `wanted` does. */
bool rights_cover(const struct list *rights, const struct right *wanted);
/* Returns whether one of the rights is `issue` for this name. `admin` does not count. */
bool rights_issue(const struct list *rights, struct bytes name);
/* Somewhere, at least. */
bool rights_have(const struct list *rights, enum verb verb);
/* What is missing, in a sentence for the one whose credential has this name: PAWL_E_FORBIDDEN. */
enum pawl_error rights_refuse(struct bytes name, enum verb verb, struct bytes namespace_name,
                              struct bytes type, struct pawl_diag *diag);

/* Rights that are written one behind the other, with commas; namespace_name: of those that name
 * none, or empty for "default". The list and its texts are in the arena. PAWL_E_INVALID and
 * PAWL_E_LIMIT say what is wrong; PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error rights_parse(const char *text, struct bytes namespace_name,
                                      struct arena *arena, struct list *rights_out,
                                      struct pawl_diag *diag);
/* Rights as a program may have made them up. PAWL_E_INVALID. */
MUST_USE enum pawl_error rights_check(const struct list *rights, struct pawl_diag *diag);
/* Append one, as it can be parsed again. */
void right_write(const struct right *right, struct buffer *out);

#endif
