/* Reads and writes the rows of pawl_steps.
 *
 * The column `result` holds JSON and up to three more lines: the owner and the work ID of
 * business.h, and the digest of the arguments. Each is 64 bits, with a space for 0 and a tab for 1.
 * As white space, they need no new column, and a 0.3.0 connector reads the same result.
 */
#ifndef PAWL_SQL_RECORD_H
#define PAWL_SQL_RECORD_H

#include "programs/sql/database/database.h"

enum { RECORD_BYTES_MAX = 8 << 20 }; /* of the column `result` */

struct transaction;

/* SHA-256, as a binary value. Keys are long, and a collation may ignore their case. */
struct record_key {
    uint8_t value[2 + 32];
};

enum record_state { RECORD_ABSENT, RECORD_BARRED, RECORD_STORED };

struct record {
    enum record_state state;
    struct bytes json; /* valid until the attempt ends */
    bool has_digest;   /* false in a row of 0.3.0 */
    uint64_t digest;
    uint64_t work, owner; /* 0: none */
};

/* A statement whose last parameter is a key. */
struct keyed {
    struct statement statement;
    struct parameter parameters[2];
    struct record_key key;
};

/* Returns the key for the concatenation of both parts. */
struct record_key record_key_of(struct bytes first, struct bytes second);
/* `text` is an optional first parameter. */
struct statement *keyed_init(struct keyed *keyed, const char *sql, struct record_key key,
                             const struct buffer *text);
/* Explains the failure of a statement on pawl_steps, and returns false. */
bool record_fail(struct failure *failure);
/* Reports that a barrier has inserted the step's key, and returns false. */
bool record_fail_barred(struct failure *failure);

/* Appends the content of the column `result`, as a string value. An owner needs a work ID. */
void record_pack(struct bytes result, uint64_t digest, uint64_t work, uint64_t owner,
                 struct buffer *text);
/* Appends the stored result. */
bool record_result(const struct record *record, struct buffer *result, struct failure *failure);

bool record_find(struct transaction *transaction, struct record_key key, struct record *record_out);
/* Also begins the transaction, locks the row and renews its `created_at`. An absent row is
 * inserted, so the caller must write it or roll back. */
bool record_lock(struct transaction *transaction, struct record_key key, struct record *record_out);
/* Writes a work ID and an empty result into a locked row. */
bool record_mark(struct transaction *transaction, struct record_key key, uint64_t work);

#endif
