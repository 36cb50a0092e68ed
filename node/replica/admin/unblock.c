#include "node/replica/admin/unblock.h"

#include "node/replica/admin/acts.h"
#include "node/replica/base/partition.h"
#include "node/replica/requests/defects.h"

void unblock_take(struct partition *partition, struct origin origin)
{
    static const struct bytes nothing;
    struct buffer answer = {0};
    if (!act_note(partition, origin, "work-unblocked", nothing)) {
        connection_respond(partition->replica, origin, PAWL_E_BUSY, nothing, nothing, 0);
        return;
    }
    pack_map(&answer, 1);
    pack_pair_unsigned(&answer, "unblocked", defects_unblock(partition));
    connection_respond(partition->replica, origin, PAWL_OK, nothing, buffer_bytes(&answer), 0);
    buffer_done(&answer);
}
