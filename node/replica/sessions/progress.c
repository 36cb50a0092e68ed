#include "node/replica/sessions/progress.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "node/replica/base/partition.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/handouts.h"
#include "node/replica/sessions/remote.h"
#include "node/replica/sessions/sessions.h"

struct progress_entry {
    LIST_LINK(struct progress_entry) link;
    struct id128 key;
    struct share_claim share;
    struct step_progress content; /* points into `data` */
    uint8_t data[];
};

static struct id128 key_of(uint64_t index, uint32_t ordinal)
{
    struct id128 key = id_of_number(index);
    be64_put(key.byte, ordinal);
    return key;
}

static void step_delete(struct progress *progress, struct id128 key)
{
    struct progress_entry *entry = id_map_get(&progress->map, key);
    if (entry == NULL)
        return;
    id_map_remove(&progress->map, key);
    LIST_REMOVE(&progress->all, entry, link);
    share_release(&entry->share);
    free(entry);
}

static struct bytes copy_to(uint8_t *at, struct bytes bytes)
{
    if (bytes.size > 0)
        memcpy(at, bytes.data, bytes.size);
    return bytes_of(at, bytes.size);
}

static enum pawl_error step_put(struct progress *progress, struct share_holder *holder,
                                const struct msg_step_progress *step, struct pawl_diag *diag)
{
    const struct id128 key = key_of(step->fence.index, step->fence.ordinal);
    const struct progress_entry *old = id_map_get(&progress->map, key);
    const size_t held = old != NULL ? old->share.amount : 0;
    const size_t bytes = sizeof *old + step->progress.size + step->log.size;
    assert(bytes > 0);
    if (step->progress.size > 0)
        TRY(progress_value_check(step->progress, diag));
    if (bytes > held && !share_admit(holder, POOL_PROGRESS, bytes - held))
        return diag_fail(diag, PAWL_E_QUOTA,
                         "the progress and logs of the credential's steps take %" PRIu64
                         " bytes, its share of the leader's pool progress_bytes; this update is "
                         "not shown; log less, or wait until steps finish",
                         holder->held[POOL_PROGRESS]);
    step_delete(progress, key);
    struct progress_entry *entry = calloc(1, bytes);
    if (entry == NULL || !id_map_put(&progress->map, key, entry)) {
        free(entry);
        return PAWL_E_NO_MEMORY;
    }
    entry->key = key;
    entry->content.progress = copy_to(entry->data, step->progress);
    entry->content.log = copy_to(entry->data + step->progress.size, step->log);
    share_force(&entry->share, holder, POOL_PROGRESS, bytes);
    LIST_APPEND(&progress->all, entry, link);
    return PAWL_OK;
}

enum pawl_error progress_take(struct partition *partition,
                              const struct client_connection *connection,
                              const struct msg_progress *message, struct pawl_diag *diag)
{
    const struct msg_step_progress *steps = message->steps.elements;
    const struct client_session *session =
        session_find(partition, remote_sender_id(partition->replica, connection, message->worker));
    enum pawl_error first = PAWL_OK;
    struct fences held;
    if (session == NULL)
        return PAWL_OK;
    arena_reset(&partition->replica->scratch);
    if (!handouts_recorded(partition, session, MEMORY_HEAD, &held))
        return PAWL_E_BUSY;
    for (size_t i = 0; i < message->steps.count; i++) {
        if (!fences_have(&held, &steps[i].fence))
            continue;
        const enum pawl_error error = step_put(&partition->progress, connection->share.holder,
                                               &steps[i], first == PAWL_OK ? diag : NULL);
        first = first == PAWL_OK ? error : first;
    }
    return first;
}

const struct step_progress *progress_find(const void *partition, uint64_t index, uint32_t ordinal)
{
    const struct partition *self = partition;
    const struct progress_entry *entry = id_map_get(&self->progress.map, key_of(index, ordinal));
    return entry != NULL ? &entry->content : NULL;
}

void progress_decided(struct partition *partition, const struct decision *decision)
{
    for (size_t i = 0; i < decision->release_count; i++) {
        const struct msg_fence *fence = &decision->releases[i].fence;
        step_delete(&partition->progress, key_of(fence->index, fence->ordinal));
    }
}

void progress_end(struct partition *partition)
{
    struct progress *progress = &partition->progress;
    while (progress->all.first != NULL)
        step_delete(progress, progress->all.first->key);
    id_map_done(&progress->map);
    progress->map = (struct id_map){.count = 0};
}
