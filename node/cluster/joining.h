/* Joining a cluster: whom to ask next, and what the answer means.
 *
 * 1. Any member can be asked; who does not lead names who does, and that one is asked at once.
 * 2. Asking again is harmless: the same data gets the same answer
 * (node/replica/membership/configuration.h).
 * 3. What may pass is tried again. The rest ends a request of a person with a reason in words; a
 * node that joins by itself goes on trying, and says what stands in its way.
 *
 * Pure: time and answers arrive, a verdict leaves.
 */
#ifndef PAWL_NODE_CLUSTER_JOINING_H
#define PAWL_NODE_CLUSTER_JOINING_H

#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/messages/peer_messages.h"

enum { JOINING_ADDRESSES_MAX = 2 * MEMBERS_MAX };

struct joining {
    struct joining_address {
        size_t size; /* 0: none */
        char text[NAME_BYTES_MAX];
    } addresses[JOINING_ADDRESSES_MAX], leader; /* as given; who is said to lead: asked next */
    size_t address_count, next;
    struct joining_address asked; /* now, or last */
    bool is_asking;
    bool is_sent_on;  /* asked because another one said that it leads */
    bool is_answered; /* somebody has said anything */
    bool is_unattended;
    uint64_t due_us; /* of the next question, or of giving up this one */
    uint64_t begun_us;
    enum pawl_error error;
    struct pawl_diag trouble; /* what stood in the way last; empty: nothing yet */
    char reason[64];          /* of that trouble, if the member stated one */
};

enum joining_verdict {
    JOINING_GOES_ON,
    JOINING_IS_IN,
    JOINING_FAILED, /* error and trouble say why */
};

/* Addresses are parted by commas. PAWL_E_INVALID: none, or one too long. */
MUST_USE enum pawl_error joining_begin(struct joining *joining, struct bytes addresses,
                                       bool is_unattended, uint64_t now_us, struct pawl_diag *diag);
/* The address to ask now, if it is time; size 0: not yet. It is asked then, until one of the two
 * below. */
struct bytes joining_next(struct joining *joining, uint64_t now_us);
/* Returns the address that was asked last. */
struct bytes joining_asked(const struct joining *joining);
/* When joining_next has an address, or joining_late a verdict. */
uint64_t joining_deadline_us(const struct joining *joining);
/* Nobody answered there. */
enum joining_verdict joining_unanswered(struct joining *joining, struct bytes why, uint64_t now_us);
/* Somebody did. */
enum joining_verdict joining_answered(struct joining *joining, const struct msg_joined *answer,
                                      uint64_t now_us);

#endif
