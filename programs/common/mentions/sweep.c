#include "programs/common/mentions/sweep.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/value/value.h"

/* A note is the line "CLUSTER SINCE FINISHED", and a line for each ID that was not seen. */
enum { LINE_BYTES = FILE_ID_DIGITS + 1, HEAD_BYTES = 128 };
/* A file becomes a suspect up to this long before it is old enough to be deleted. */
enum { LEAD_S = 2 * SWEEP_DAY_S };

static int id_compare(const void *a, const void *b)
{
    return memcmp(a, b, FILE_ID_DIGITS);
}

/* A note that is damaged, foreign or from the future counts as none, which delays deletions. */
static void note_read(struct sweep *sweep, struct bytes note)
{
    const uint8_t *end = note.size > 0 ? memchr(note.data, '\n', note.size) : NULL;
    const size_t head_size = end != NULL ? (size_t)(end - note.data) + 1 : HEAD_BYTES;
    const size_t name_size = strlen(sweep->cluster);
    char head[HEAD_BYTES] = "", *rest;
    if (head_size >= HEAD_BYTES || (note.size - head_size) % LINE_BYTES != 0)
        return;
    memcpy(head, note.data, head_size);
    if (strncmp(head, sweep->cluster, name_size) != 0 || head[name_size] != ' ')
        return;

    const uint64_t since_s = strtoull(head + name_size, &rest, 10);
    const uint64_t finished_s = strtoull(rest, &rest, 10);
    const bool is_from_future = finished_s > sweep->started_s + SWEEP_DAY_S;
    if (*rest != '\n' || since_s == 0 || since_s > finished_s || is_from_future)
        return;

    sweep->since_s = since_s;
    sweep->previous_s = finished_s;
    sweep->suspects = bytes_of(end + 1, note.size - head_size);
}

void sweep_init(struct sweep *sweep, const char *cluster, struct bytes note, uint64_t now_s)
{
    assert(now_s > SWEEP_GRACE_S);
    *sweep = (struct sweep){.started_s = now_s, .since_s = now_s};
    snprintf(sweep->cluster, sizeof sweep->cluster, "%s", cluster);
    note_read(sweep, note);
}

void sweep_done(struct sweep *sweep)
{
    free(sweep->files);
    *sweep = (struct sweep){0};
}

bool sweep_is_due(const struct sweep *sweep)
{
    return sweep->started_s >= sweep->previous_s + SWEEP_DAY_S;
}

void sweep_add(struct sweep *sweep, struct bytes id, uint64_t stored_s)
{
    assert(file_id_is_valid(id) && !sweep->is_sorted);

    /* The next sweep could not delete it either, so it is no reason to read any run. */
    if (stored_s > sweep_cutoff_s(sweep) + LEAD_S)
        return;
    if (!ARRAY_RESERVE(&sweep->files, &sweep->capacity, sweep->count + 1)) {
        sweep_fail(sweep);
        return;
    }

    struct swept_file *file = &sweep->files[sweep->count++];
    *file = (struct swept_file){.stored_s = stored_s};
    memcpy(file->id, id.data, FILE_ID_DIGITS);
    sweep->unmentioned_count++;
}

static void files_sort(struct sweep *sweep)
{
    if (!sweep->is_sorted && sweep->count > 0)
        qsort(sweep->files, sweep->count, sizeof *sweep->files, id_compare);
    sweep->is_sorted = true;
}

static void id_see(struct sweep *sweep, const uint8_t *id)
{
    if (sweep->unmentioned_count == 0)
        return;

    struct swept_file *file = bsearch(id, sweep->files, sweep->count, sizeof *file, id_compare);
    if (file != NULL && !file->is_mentioned) {
        file->is_mentioned = true;
        sweep->unmentioned_count--;
    }
}

void sweeps_see(struct sweep *sweeps, size_t count, struct bytes data)
{
    size_t digits = 0;
    for (size_t i = 0; i < count; i++)
        files_sort(&sweeps[i]);

    for (size_t at = 0; at < data.size; at++) {
        const uint8_t byte = data.data[at];
        digits = (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'f') ? digits + 1 : 0;
        for (size_t i = 0; digits >= FILE_ID_DIGITS && i < count; i++)
            id_see(&sweeps[i], data.data + at + 1 - FILE_ID_DIGITS);
    }
}

enum pawl_error sweeps_see_events(struct sweep *sweeps, size_t count, struct bytes page,
                                  struct pawl_diag *diag)
{
    struct bytes mentions;
    if (!value_string(value_map_part(page, BYTES_LITERAL("mentions")), &mentions)) {
        for (size_t i = 0; i < count; i++)
            sweep_fail(&sweeps[i]);
        return diag_fail(diag, PAWL_E_VERSION,
                         "the leader does not report the files of kept events; finish the upgrade");
    }

    sweeps_see(sweeps, count, mentions);
    return PAWL_OK;
}

void sweep_fail(struct sweep *sweep)
{
    sweep->has_failed = true;
}

bool sweep_has_seen(struct sweep *sweep, const char *id)
{
    files_sort(sweep);
    const struct swept_file *file =
        sweep->count > 0 ? bsearch(id, sweep->files, sweep->count, sizeof *file, id_compare) : NULL;
    return file != NULL && file->is_mentioned;
}

uint64_t sweep_cutoff_s(const struct sweep *sweep)
{
    return sweep->started_s - SWEEP_GRACE_S;
}

bool sweep_may_delete(const struct sweep *sweep, const struct swept_file *file)
{
    const struct bytes suspects = sweep->suspects;
    if (sweep->has_failed || file->is_mentioned || file->stored_s >= sweep_cutoff_s(sweep))
        return false;
    if (sweep->since_s > sweep_cutoff_s(sweep) || !sweep_is_due(sweep))
        return false;

    return suspects.size > 0 && bsearch(file->id, suspects.data, suspects.size / LINE_BYTES,
                                        LINE_BYTES, id_compare) != NULL;
}

void sweep_write_note(struct sweep *sweep, uint64_t now_s, struct buffer *out)
{
    char head[HEAD_BYTES];
    assert(!sweep->has_failed);
    files_sort(sweep);

    snprintf(head, sizeof head, "%s %llu %llu\n", sweep->cluster,
             (unsigned long long)sweep->since_s, (unsigned long long)now_s);
    buffer_append(out, head, strlen(head));
    for (size_t i = 0; i < sweep->count; i++)
        if (!sweep->files[i].is_mentioned) {
            buffer_append(out, sweep->files[i].id, FILE_ID_DIGITS);
            buffer_append(out, "\n", 1);
        }
}
