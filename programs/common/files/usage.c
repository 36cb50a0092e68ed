#include "programs/common/files/usage.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/files/settings.h"
#include "programs/common/files/upkeep.h"
#include "runtime/clock.h"

#define USAGE_NOTE ".usage"

enum { NOTE_BYTES = 64, NOTE_VALID_S = 24 * 3600, NOTE_RENEWAL_S = 3600, SHARE_MS = 1000 };
/* A full namespace is counted again after this multiple of the time that the last count took. */
enum { RECOUNT_FACTOR = 20 };

/* The mutex of the store guards the members, and is never held during a request. */
struct space_usage {
    struct space_usage *next;
    char space[NAME_BYTES_MAX + 1];
    uint64_t bytes;                       /* the estimate */
    uint64_t unshared_bytes;              /* its part that is not in the note yet */
    uint64_t read_ms, write_ms, count_ms; /* when each may happen again */
};

/* ---- the note ---- */

struct note {
    uint64_t bytes, counted_s;
};

/* Returns false if the note is missing, damaged, or older than `age_s_max`. */
static bool note_read(struct file_store *store, const char *space, int64_t age_s_max,
                      struct note *out)
{
    struct buffer content = {.limit = NOTE_BYTES};
    char text[NOTE_BYTES + 1] = "", *rest;
    if (file_note_read(store, space, USAGE_NOTE, &content, NULL) == PAWL_OK && content.size > 0)
        memcpy(text, content.data, content.size);
    buffer_done(&content);

    out->bytes = strtoull(text, &rest, 10);
    out->counted_s = strtoull(rest, &rest, 10);
    return *rest == '\n' && out->bytes <= INT64_MAX && out->counted_s <= INT64_MAX &&
           llabs((int64_t)(clock_wall_ms() / 1000) - (int64_t)out->counted_s) < age_s_max;
}

/* After a failure, the estimate is only less exact. */
static void note_write(struct file_store *store, const char *space, struct note note)
{
    char text[NOTE_BYTES];
    snprintf(text, sizeof text, "%" PRIu64 " %" PRIu64 "\n", note.bytes, note.counted_s);

    const enum pawl_error ignored =
        file_note_write(store, space, USAGE_NOTE, bytes_string(text), NULL);
    (void)ignored;
}

void file_usage_correct(struct file_store *store, const char *space, uint64_t bytes)
{
    struct note note;
    if (!note_read(store, space, NOTE_RENEWAL_S, &note) || note.bytes != bytes)
        note_write(store, space, (struct note){bytes, clock_wall_ms() / 1000});
}

/* ---- the estimate of a process ---- */

/* Returns NULL without memory. */
static struct space_usage *usage_find(struct file_store *store, const char *space)
{
    pthread_mutex_lock(&store->mutex);
    struct space_usage *usage = store->usages;
    while (usage != NULL && strcmp(usage->space, space) != 0)
        usage = usage->next;

    if (usage == NULL && (usage = arena_alloc(&store->arena, sizeof *usage)) != NULL) {
        snprintf(usage->space, sizeof usage->space, "%s", space);
        usage->next = store->usages;
        store->usages = usage;
    }
    pthread_mutex_unlock(&store->mutex);
    return usage;
}

/* Returns whether the time has come, and then postpones it for the other threads. They must not
 * skip the first time, because they have no estimate yet. */
static bool deadline_take(struct file_store *store, uint64_t *due_ms)
{
    const uint64_t now_ms = clock_monotonic_ms();

    pthread_mutex_lock(&store->mutex);
    const bool is_due = now_ms >= *due_ms;
    if (is_due && *due_ms != 0)
        *due_ms = now_ms + SHARE_MS;
    pthread_mutex_unlock(&store->mutex);
    return is_due;
}

static void entry_charge(void *total, const struct object_entry *entry)
{
    *(uint64_t *)total += file_charged_bytes(entry);
}

static enum pawl_error usage_count(struct file_store *store, struct space_usage *usage,
                                   struct pawl_diag *diag)
{
    const uint64_t started_ms = clock_monotonic_ms();
    uint64_t total = 0;
    if (!deadline_take(store, &usage->count_ms))
        return PAWL_OK;
    TRY(file_store_list(store, usage->space, entry_charge, &total, diag));

    const uint64_t now_ms = clock_monotonic_ms();
    pthread_mutex_lock(&store->mutex);
    usage->bytes = total;
    usage->unshared_bytes = 0;
    usage->read_ms = now_ms + SHARE_MS;
    usage->count_ms = usage->read_ms + RECOUNT_FACTOR * (now_ms - started_ms);
    pthread_mutex_unlock(&store->mutex);

    file_usage_correct(store, usage->space, total);
    return PAWL_OK;
}

static enum pawl_error usage_read(struct file_store *store, struct space_usage *usage,
                                  struct pawl_diag *diag)
{
    struct note note;
    if (!deadline_take(store, &usage->read_ms))
        return PAWL_OK;
    if (!note_read(store, usage->space, NOTE_VALID_S, &note))
        return usage_count(store, usage, diag);

    pthread_mutex_lock(&store->mutex);
    usage->bytes = note.bytes + usage->unshared_bytes;
    usage->read_ms = clock_monotonic_ms() + SHARE_MS;
    pthread_mutex_unlock(&store->mutex);
    return PAWL_OK;
}

static bool usage_admits(struct file_store *store, const struct space_usage *usage, uint64_t bytes)
{
    pthread_mutex_lock(&store->mutex);
    const bool fits = usage->bytes + bytes <= store->space_bytes_max;
    pthread_mutex_unlock(&store->mutex);
    return fits;
}

enum pawl_error file_usage_check(struct file_store *store, const char *space, uint64_t bytes,
                                 bool *fits_out, struct pawl_diag *diag)
{
    struct space_usage *usage = usage_find(store, space);
    if (usage == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(usage_read(store, usage, diag));
    if (!usage_admits(store, usage, bytes))
        TRY(usage_count(store, usage, diag)); /* files may have been deleted */

    *fits_out = usage_admits(store, usage, bytes);
    return PAWL_OK;
}

void file_usage_add(struct file_store *store, const char *space, uint64_t bytes)
{
    const uint64_t now_ms = clock_monotonic_ms();
    struct space_usage *usage = usage_find(store, space);
    uint64_t shared_bytes = 0;
    if (usage == NULL)
        return;

    pthread_mutex_lock(&store->mutex);
    usage->bytes += bytes;
    usage->unshared_bytes += bytes;
    if (now_ms >= usage->write_ms) {
        shared_bytes = usage->unshared_bytes;
        usage->unshared_bytes = 0;
        usage->read_ms = usage->write_ms = now_ms + SHARE_MS;
    }
    pthread_mutex_unlock(&store->mutex);

    struct note note;
    if (shared_bytes == 0 || !note_read(store, space, NOTE_VALID_S, &note))
        return;
    note.bytes += shared_bytes;
    note_write(store, space, note);

    pthread_mutex_lock(&store->mutex);
    usage->bytes = note.bytes + usage->unshared_bytes;
    pthread_mutex_unlock(&store->mutex);
}
