#include "node/replica/follow/wakes.h"

#include <assert.h>

#include "node/replica/base/partition.h"

struct wake {
    struct id128 key;
    uint64_t index;
};

void wakes_reader_add(struct partition *partition)
{
    partition->wakes.reader_count++;
}

void wakes_reader_remove(struct partition *partition)
{
    struct wakes *wakes = &partition->wakes;
    assert(wakes->reader_count > 0);
    if (--wakes->reader_count == 0)
        buffer_done(&wakes->pending);
}

/* Without memory, the reader looks again when its wait is over. */
void wakes_add(struct partition *partition, struct id128 run, enum audience audience,
               uint64_t index)
{
    struct buffer *pending = &partition->wakes.pending;
    const struct wake wake = {wake_key(run, audience), index};
    if (id_map_get(&partition->result_waits.by_run, wake.key) != NULL)
        buffer_append(pending, &wake, sizeof wake);
    pending->is_failed = false;
}

/* Every change that a reader can see rewrites the header of the run. */
void wakes_decided(struct partition *partition, const struct decision *decision, uint64_t index)
{
    for (size_t i = 0; i < decision->write_count; i++) {
        const struct row_write *write = &decision->writes[i];
        struct id128 run;
        if (write->table != TABLE_INSTANCE || write->key.size != sizeof run.byte)
            continue;
        memcpy(run.byte, write->key.data, sizeof run.byte);
        wakes_add(partition, run, AUDIENCE_OWN, index);
        wakes_add(partition, run, AUDIENCE_FAMILY, index);
    }
}

/* Memory has only the newest uncommitted header, so an earlier one is told a little late. */
void wakes_catch_up(struct partition *partition, struct id128 run, enum audience audience,
                    const struct stream_set *set, uint64_t index)
{
    const struct stream_member *ended = set != NULL ? set->ended.last : NULL;
    if (ended != NULL && ended->stream->end_order / END_PLACES > index)
        wakes_add(partition, run, audience, ended->stream->end_order / END_PLACES);

    struct memory_reader reader = {
        .memory = partition->memory, .level = MEMORY_HEAD, .arena = &partition->replica->scratch};
    const struct view view = memory_view(&reader);
    struct bytes header;
    if (view.get(view.self, TABLE_INSTANCE, id128_bytes(&run), &header) != PAWL_E_NOT_LOADED &&
        reader.newest_index > index)
        wakes_add(partition, run, audience, reader.newest_index);
}

void wakes_take(struct partition *partition,
                void (*wake)(struct partition *partition, struct id128 key))
{
    struct buffer *pending = &partition->wakes.pending;
    size_t kept_size = 0;
    for (size_t at = 0; at < pending->size; at += sizeof(struct wake)) {
        struct wake one;
        memcpy(&one, pending->data + at, sizeof one);
        if (one.index <= partition->window.applied_index) {
            wake(partition, one.key);
        } else {
            memcpy(pending->data + kept_size, &one, sizeof one);
            kept_size += sizeof one;
        }
    }
    pending->size = kept_size;
}
