/* The cluster's configuration as a value: who belongs to it, and which one comes next.
 *
 * 1. Voters change only by way of a joint configuration, in which both the voters before and those
 * after decide (thesis 4.3). The functions below make it, configuration_settle ends it.
 * 2. A node id is given out once. Whoever has lost its data is another node.
 * 3. Nobody is left with fewer survivable failures than were wanted, unless fewer are wanted.
 * 4. Nothing here knows time, Raft's state or who leads: that arrives with the call.
 */
#ifndef PAWL_NODE_REPLICA_CONFIGURATION_H
#define PAWL_NODE_REPLICA_CONFIGURATION_H

#include "proto/base/limits.h"
#include "proto/base/reason.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/peer_messages.h"
#include "raft/raft.h"

struct configuration {
    struct msg_member members[MEMBERS_MAX]; /* ascending by node; texts are borrowed */
    size_t member_count;
    uint32_t voters_wanted;
    uint64_t last_node;
    bool is_formed;
    struct id128 change;
    uint64_t number, index;
    struct id128 cluster;
    uint32_t level;       /* what each member understands, also one that is down */
    struct bytes founder; /* its address (node/cluster/founding.h); or empty */
    bool is_paused;       /* origin.h */
    bool is_resuming;     /* likewise */
};

/* What the leader knows of a member. */
struct member_seen {
    uint64_t silent_ms; /* since it was heard last, or since this node leads; of itself 0 */
    bool is_level;      /* it has what is committed, nearly */
};

/* A member that was silent for longer may be replaced by a newcomer of its name. */
enum { MEMBER_GONE_MS = 30000 };

/* The configuration is a row of the partition, so that store, snapshots and backups have it as they
 * have all others, and the payload of its entry is that row's change. Texts are views into value or
 * payload. PAWL_E_INVALID: no node proposes it; PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error configuration_decode(struct bytes value, struct arena *arena,
                                              struct configuration *configuration_out);
MUST_USE enum pawl_error configuration_entry_decode(struct bytes payload, struct arena *arena,
                                                    struct configuration *configuration_out);
/* Append the payload of its entry to out. */
void configuration_entry_encode(const struct configuration *configuration, struct buffer *out);
extern const struct bytes configuration_key; /* of its row, in TABLE_META */
/* With which a cluster begins: all of these vote. voters_wanted 0: as many. */
struct configuration configuration_first(const struct msg_member *members, size_t member_count,
                                         uint32_t voters_wanted);

/* The place of the member with this name or id; member_count: there is none. */
size_t configuration_find(const struct configuration *configuration, struct bytes name);
size_t configuration_place(const struct configuration *configuration, uint64_t node);
bool configuration_votes(const struct configuration *configuration, uint64_t node);
/* Its voters change just now. */
bool configuration_is_joint(const struct configuration *configuration);
size_t configuration_voter_count(const struct configuration *configuration);
/* Returns the number of voters that the operator probably intends, which can exceed voters_wanted.
 * A restore sets that to one, so the nodes that have joined since count. So do the members of the
 * formation file (0 without one), until an operator changes the membership. */
uint32_t configuration_intended_voters(const struct configuration *configuration, bool is_restored,
                                       uint32_t formation_size);
/* Of the member at this place: "voter", "learner", "standby"; while voters change "arriving"
 * and "leaving". */
const char *configuration_role(const struct configuration *configuration, size_t place);
struct raft_configuration configuration_for_raft(const struct configuration *configuration);

/* The functions below change the configuration into the one to propose next, or leave it as it is.
 * It is not joint before. seen: of the members, in their order. New texts are borrowed. */

/* A newcomer becomes a learner; *node_out: its id. From data that is a member's already: that one's
 * id, and nothing changes but its addresses. PAWL_E_EXISTS: a member that is not gone has its name;
 * PAWL_E_LIMIT: there are MEMBERS_MAX. */
MUST_USE enum pawl_error configuration_join(struct configuration *configuration,
                                            const struct msg_join *join,
                                            const struct member_seen *seen, uint64_t *node_out,
                                            struct reason *reason_out, struct pawl_diag *diag);
/* Learners that are level become voters: in the place of whom they replace, and while fewer vote
 * than wanted, to an odd number. False: there is nothing to change. */
bool configuration_promote(struct configuration *configuration, const struct member_seen *seen);
/* What a person asks for: members leave, another number of voters. The plan is refused when it
 * would cost the quorum or survive less than is wanted: PAWL_E_CONFLICT, and diag says what would
 * be and what to do instead. PAWL_E_NOT_FOUND: no such member; PAWL_E_INVALID: no such number of
 * voters. */
MUST_USE enum pawl_error configuration_change(struct configuration *configuration,
                                              const struct msg_members *change,
                                              const struct member_seen *seen,
                                              struct reason *reason_out, struct pawl_diag *diag);
/* The member is reached elsewhere now. False: that was known. */
bool configuration_move(struct configuration *configuration, uint64_t node,
                        struct bytes peer_address, struct bytes client_address);
/* The end of a joint one: only the new voters decide, and who leaves has left. */
void configuration_settle(struct configuration *configuration);

#endif
