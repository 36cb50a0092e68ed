/* Distinguishes the deletions that a client has requested from those of retention. */
#ifndef PAWL_SIM_EXPLICIT_DELETION_H
#define PAWL_SIM_EXPLICIT_DELETION_H

#include "proto/messages/peer_messages.h"

/* Returns true if the entry is a command to delete a run, or a step of a batch. `act` is from the
 * entry's audit record. A step of a batch has no such record, but changes the batch's progress. */
static inline bool is_explicit_deletion(const struct entry *entry, struct bytes act)
{
    for (size_t i = 0; i < entry->write_count; i++)
        if (entry->writes[i].table == TABLE_BATCH_OPEN)
            return true;
    return bytes_equal(act, BYTES_LITERAL("workflow-deleted"));
}

#endif
