/* An answer: an error, words about it, and a value. */
#ifndef PAWL_CLIENT_ANSWER_H
#define PAWL_CLIENT_ANSWER_H

#include "client/pawl.h"
#include "proto/base/arena.h"
#include "proto/base/reason.h"

struct pawl_answer {
    enum pawl_error error;
    uint64_t index;
    struct id128 run;     /* of a result that has handles */
    struct bytes value;   /* borrowed, or in kept */
    struct bytes detail;  /* the same */
    const char *words;    /* detail with its NUL */
    struct reason reason; /* in texts; its name ends with a NUL */
    struct arena texts;   /* strings that were asked for */
    struct buffer json;
    struct buffer kept;
    struct path_reader *reader; /* NULL until a part is read by its path */
    bool is_owned;              /* by the caller; a callback only borrows its answer */
};

/* A view of what is passed in. The answer is zeroed, or was used before: its memory is used again.
 */
void answer_set(struct pawl_answer *answer, enum pawl_error error, struct bytes detail,
                struct bytes value, uint64_t index);
/* Copies the reason into an answer that answer_set has filled. */
void answer_set_reason(struct pawl_answer *answer, struct reason reason);
/* Accepts NULL, which a call returns if it fails before it is sent. */
struct reason answer_reason(const struct pawl_answer *answer);
void answer_done(struct pawl_answer *answer);
/* A copy that owns everything; NULL: no memory. It takes a restored value instead of copying it. */
struct pawl_answer *answer_keep(struct pawl_answer *answer);

#endif
