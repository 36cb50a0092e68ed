#include "proto/large/summarised.h"

#include <assert.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "proto/large/summary.h"

static int id_compare(const void *a, const void *b)
{
    return memcmp(a, b, MEMBER_ID_BYTES);
}

static bool has_member(const struct summarised *members, const uint8_t id[MEMBER_ID_BYTES])
{
    for (size_t at = 0; at < members->ids.size; at += MEMBER_ID_BYTES)
        if (memcmp(members->ids.data + at, id, MEMBER_ID_BYTES) == 0)
            return true;
    return tfind(id, &members->downloaded, id_compare) != nullptr;
}

enum pawl_error summarised_add(struct summarised *members, struct bytes answer)
{
    struct value_cursor cursor = value_cursor_of(answer);
    struct value_handle handle;
    for (struct bytes summary; summary_next(&cursor, &summary, &handle);)
        if (!has_member(members, handle.id))
            buffer_append(&members->ids, handle.id, MEMBER_ID_BYTES);
    return members->ids.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

bool summarised_next(struct summarised *members, char id_out[MEMBER_ID_TEXT_BYTES])
{
    if (members->taken_bytes == members->ids.size)
        return false;

    member_id_format(members->ids.data + members->taken_bytes, id_out);
    members->taken_bytes += MEMBER_ID_BYTES;
    return true;
}

enum pawl_error summarised_confirm(struct summarised *members)
{
    assert(members->taken_bytes >= MEMBER_ID_BYTES);
    uint8_t *id = malloc(MEMBER_ID_BYTES);
    if (id == nullptr)
        return PAWL_E_NO_MEMORY;

    memcpy(id, members->ids.data + members->taken_bytes - MEMBER_ID_BYTES, MEMBER_ID_BYTES);
    void *const *kept = (void *const *)tsearch(id, &members->downloaded, id_compare);
    if (kept == nullptr || *kept != id)
        free(id);
    return kept != nullptr ? PAWL_OK : PAWL_E_NO_MEMORY;
}

void summarised_run_end(struct summarised *members)
{
    buffer_reset(&members->ids);
    members->taken_bytes = 0;
}

void summarised_done(struct summarised *members)
{
    tdestroy(members->downloaded, free);
    buffer_done(&members->ids);
    *members = (struct summarised){};
}
