/* Why work on a database failed, in terms that do not depend on the driver. */
#ifndef PAWL_SQL_FAILURE_H
#define PAWL_SQL_FAILURE_H

#include <stdbool.h>

enum failure_kind {
    /* Transient */
    FAILURE_CONNECTION, /* there is no usable connection */
    FAILURE_CONFLICT,   /* a deadlock or a serialization failure */
    FAILURE_BUSY,       /* the server is short of a resource, or a lock is not available */
    FAILURE_TIMEOUT,
    FAILURE_CANCELLED,
    /* Permanent */
    FAILURE_DUPLICATE, /* of a unique key */
    FAILURE_DATA,
    FAILURE_AUTHENTICATION,
    FAILURE_AUTHORIZATION,
    FAILURE_MISSING_TABLE,
    FAILURE_INVALID, /* a statement, an argument or a setting */
    FAILURE_ROW_COUNT,
    FAILURE_TOO_LARGE,
    FAILURE_EXPRESSION, /* the `output.as` of a sensitive step */
    FAILURE_KEY_REUSED, /* the key stands for other, shared or compensated work */
    FAILURE_OTHER,
};

struct failure {
    enum failure_kind kind;
    char sqlstate[6]; /* empty if the database was not involved */
    char text[1024];  /* UTF-8, on one line, and without a password */
};

static inline bool failure_is_transient(const struct failure *failure)
{
    return failure->kind <= FAILURE_CANCELLED;
}

/* These three return false, so that `return failure_set(...)` reads as one step. */
bool failure_set(struct failure *failure, enum failure_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Derives the kind from the SQLSTATE, and appends the SQLSTATE to the text. */
bool failure_set_state(struct failure *failure, const char *sqlstate, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Puts "CONTEXT: " before the text. */
bool failure_prefix(struct failure *failure, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

bool failure_no_memory(struct failure *failure);

#endif
