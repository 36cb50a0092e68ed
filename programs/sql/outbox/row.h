/* A pending row of pawl_outbox, and the rules that turn it into a request. */
#ifndef PAWL_SQL_ROW_H
#define PAWL_SQL_ROW_H

#include "programs/common/rules/request.h"

enum {
    WINDOW_ROWS = 1000, /* the pending rows that are read together */
    ROW_ERROR_BYTES = 500,
};

enum row_state {
    ROW_UNSENT,
    ROW_SENT,
    ROW_DELIVERED,
    ROW_REJECTED,
    ROW_HELD,    /* it stays in the table, and so do the later rows of its workflow */
    ROW_WAITING, /* a signal that stays in the table until its workflow starts */
};

struct row {
    int64_t seq, created_us;
    struct bytes id, topic;
    struct bytes payload; /* JSON; `data` is NULL if it is too large to be read */

    enum row_state state;
    int64_t log_index;           /* of a delivered row: the cluster's log has its effect */
    char error[ROW_ERROR_BYTES]; /* empty if it is held or waits only because of another row */
    struct request request;

    /* For delivery.c. */
    const struct row *previous; /* with the same workflow ID */
    bool follows_waiting;
    uint64_t waiting_since_ms; /* 0: it has not waited */
};

struct topic_rules {
    const char *resource;
    const char **topics; /* of each rule */
    struct in_rule *at;
    size_t count;
};

/* Reads the list under `outbox` into the document's arena. */
MUST_USE enum pawl_error topic_rules_read(const struct document *document, struct bytes list,
                                          struct topic_rules *rules);

/* Fills in the request, or rejects or holds the row. Free `request.storage` in either case. */
void row_prepare(struct row *row, const struct topic_rules *rules, struct arena *scratch);
/* Sets the state, and "CODE: DETAIL" as the error. */
void row_fail(struct row *row, enum row_state state, enum pawl_error error, const char *detail);

#endif
