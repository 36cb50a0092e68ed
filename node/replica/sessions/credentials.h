/* All credentials there are, in the memory of every node: whoever asks is known at once.
 *
 * 1. Committed rows come with the entries that are applied. What a leader has decided lies over
 *    them until it is applied, and goes with the role.
 * 2. An entry that changes a credential begins with that row (proto/messages/credential.h), so that
 *    no other one needs a look.
 * 3. One that has expired by the cluster's clock is not known any more.
 * 4. There can be many issued ones, which change often. Connections do not cache them, and a change
 *    of one counts in `change_count` only if its holder loses something.
 * 5. A caller on the node's socket has no row. Its names follow META_REQUIRED_DEFAULTS, which is
 *    kept here in the same way, because a node without a leader must know them too.
 */
#ifndef PAWL_NODE_REPLICA_CREDENTIALS_H
#define PAWL_NODE_REPLICA_CREDENTIALS_H

#include "node/replica/base/id_map.h"
#include "node/replica/sessions/types.h"
#include "proto/base/limits.h"
#include "proto/base/list.h"
#include "proto/messages/credential.h"
#include "proto/messages/rows.h"

struct partition;
struct replica_restored;

struct credential {
    LIST_LINK(struct credential) link;
    void *lists;            /* the elements of the row's lists */
    uint8_t key[KEY_BYTES]; /* only half of it, if an issued credential is deleted */
    uint64_t index;         /* of the entry that wrote it */
    bool is_deleted, is_issued;
    struct credential_row row;
    uint8_t value[]; /* the encoded row, to which its strings point */
};

MUST_USE enum pawl_error credentials_init(struct partition *partition, uint64_t map_seed,
                                          const struct replica_restored *restored);
void credentials_done(struct partition *partition);

/* An entry is committed; and this leader has decided one. False: no memory, or no such rows: the
 * node must not go on. */
MUST_USE bool credentials_applied(struct partition *partition, uint64_t index,
                                  struct bytes payload);
MUST_USE bool credentials_decided(struct partition *partition, uint64_t index,
                                  const struct row_write *writes, size_t write_count);
void credentials_end_leading(struct partition *partition);

/* NULL: it is not known, or not any more. Without is_committed a leader's own decisions count, too.
 * Borrowed until the next change. */
const struct credential_row *credentials_find(const struct partition *partition,
                                              const uint8_t key[KEY_BYTES], bool is_committed);
/* In each turn. True: the time of one is over, which is a change, too. */
bool credentials_expire(struct partition *partition);
/* When that is, on the monotonic clock. */
uint64_t credentials_deadline_us(const struct partition *partition);

#endif
