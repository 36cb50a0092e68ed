/* Which key stands for which node: as this node's newest configuration has it, and as a member has
 * told of a newer one. Knowing the cluster's secret makes nobody a member: every backup has it. */
#ifndef PAWL_NODE_CLUSTER_MEMBER_KEYS_H
#define PAWL_NODE_CLUSTER_MEMBER_KEYS_H

#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"
#include "wire/wire.h"

struct member_keys {
    struct member_list {
        uint64_t knows; /* the configuration's index, and one more; 0: there is none */
        struct member_key {
            uint64_t node;
            struct noise_key key;
            uint8_t votes;    /* of enum member_votes; of our own list only */
            uint64_t told_us; /* when he said last who belongs; 0: not yet */
        } at[MEMBERS_MAX];
        size_t count;
    } own, told;
    struct noise_key teller;
};

/* The configuration of this node. What was told is forgotten when it is not newer, and when whoever
 * told it has left. */
void member_keys_set(struct member_keys *keys, const struct msg_member *members, size_t count,
                     uint64_t knows);
/* Who has this key tells of a configuration. It counts if it is newer, and he is known. */
void member_keys_tell(struct member_keys *keys, const struct noise_key *teller,
                      const struct msg_member *members, size_t count, uint64_t knows,
                      uint64_t now_us);
/* This node and those that have told since then are a quorum: one of them would know of a newer
 * configuration. */
bool member_keys_quorum_told(const struct member_keys *keys, uint64_t self, uint64_t since_us);
/* It is the key of a member, or of one of whom a member has told. */
bool member_keys_know(const struct member_keys *keys, const struct noise_key *key);
/* Whoever holds this key may speak as this node, if he is heard at all. A member speaks only as
 * itself. */
bool member_keys_allow(const struct member_keys *keys, const struct noise_key *key, uint64_t node);

#endif
