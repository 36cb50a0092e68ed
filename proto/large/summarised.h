/* The large members that the answers about a run only summarise. A reader that must see all of some
 * runs downloads each member once, because an ID stands for the content, and a parent can share a
 * member with thousands of children.
 *
 * Ordinary data can look like a summary, so a run may not have a member. That member is then given
 * again for the next run that mentions it. */
#ifndef PAWL_PROTO_LARGE_SUMMARISED_H
#define PAWL_PROTO_LARGE_SUMMARISED_H

#include "proto/large/member.h"

/* Zeroed, it has none. */
struct summarised {
    struct buffer ids; /* of the current run */
    size_t taken_bytes;
    void *downloaded; /* a tree of the IDs from all runs */
};

MUST_USE enum pawl_error summarised_add(struct summarised *members, struct bytes answer);
/* Gives the ID of the next member. Returns false if all have been given. */
bool summarised_next(struct summarised *members, char id_out[MEMBER_ID_TEXT_BYTES]);
/* Records that the reader has seen the member that summarised_next has just given. */
MUST_USE enum pawl_error summarised_confirm(struct summarised *members);
/* Call it between two runs. */
void summarised_run_end(struct summarised *members);
/* Leaves it zeroed. */
void summarised_done(struct summarised *members);

#endif
