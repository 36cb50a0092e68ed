/* What a call asks of a cluster, and how somebody waits for the answer. */
#ifndef PAWL_CLIENT_QUESTION_H
#define PAWL_CLIENT_QUESTION_H

#include "client/lib/scope.h"

/* What a caller wants sent. */
struct question {
    enum request_kind kind;
    const void *message;    /* of the kind's schema; NULL: it has no body */
    const char *request_id; /* text; NULL: drawn */
    uint32_t timeout_ms;
    bool is_patient;          /* as in struct client_request */
    call_follow_up follow_up; /* NULL: one request suffices */
    uint32_t follow_up_timeout_ms;
    const struct parcel *parcel;           /* of the handles in the message; may be NULL */
    const struct restoration *restoration; /* instead of a request; may be NULL */
};

/* Either of the two ways. */
struct way {
    bool is_async;
    pawl_answered answered;
    void *user;
    struct pawl_answer **answer_out;
};
struct way async_way(pawl_answered answered, void *user);
struct way waiting_way(struct pawl_answer **answer_out);

MUST_USE enum pawl_error question_ask(struct pawl *pawl, const struct question *question,
                                      struct way way, struct pawl_diag *diag);
/* Blocks, unless `pawl` is a scope with a callback. answer_out may be NULL. */
MUST_USE enum pawl_error question_wait(struct pawl *pawl, const struct question *question,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);
/* A page of what lists name. */
MUST_USE enum pawl_error question_list(struct pawl *pawl, enum request_kind kind,
                                       const struct pawl_list *given, struct way way,
                                       struct pawl_diag *diag);
/* The handle's unless one is given. */
uint32_t question_timeout_ms(const struct pawl *pawl, uint32_t timeout_ms);
/* Empty: the handle names none. */
struct bytes question_namespace(const struct pawl *pawl);
/* For the values of a call; end it with lifting_done. */
struct lifting question_lifting(const struct pawl *pawl);
/* Microseconds since 1970. */
uint64_t question_now_us(void);

#endif
