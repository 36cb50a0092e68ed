/* The large members that the answers about one run only summarise, each once. A reader that must
 * see all of a run downloads them. Ordinary data can look like a summary, so one may not exist. */
#ifndef PAWL_PROTO_LARGE_SUMMARISED_H
#define PAWL_PROTO_LARGE_SUMMARISED_H

#include "proto/large/member.h"

/* Zeroed, it has none. */
struct summarised {
    struct buffer ids;
    size_t taken_bytes;
};

MUST_USE enum pawl_error summarised_add(struct summarised *members, struct bytes answer);
/* Gives the ID of the next member. Returns false if all have been given. */
bool summarised_next(struct summarised *members, char id_out[MEMBER_ID_TEXT_BYTES]);
/* Leaves it zeroed. */
void summarised_done(struct summarised *members);

#endif
