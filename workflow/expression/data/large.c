#include "workflow/expression/data/large.h"

#include <assert.h>

#include "proto/value/handle.h"

static struct value_handle handle_of(struct datum large)
{
    struct value_handle handle = {};
    assert(large.kind == DATUM_LARGE);

    const bool is_valid = handle_read(datum_bytes(large), &handle);
    assert(is_valid); /* value_check_stored has accepted it */
    (void)is_valid;
    return handle;
}

enum datum_kind large_kind(struct datum large)
{
    const enum value_kind kind = handle_of(large).kind;

    if (kind == VALUE_ARRAY || kind == VALUE_MAP)
        return kind == VALUE_ARRAY ? DATUM_ARRAY : DATUM_OBJECT;
    return kind == VALUE_STRING ? DATUM_STRING : DATUM_BINARY;
}

uint32_t large_length(struct datum large)
{
    return handle_of(large).length;
}

bool work_stop_at(struct work *work, struct datum large)
{
    assert(large.kind == DATUM_LARGE);

    work->looked_at = large.text;
    return work_limit(work, "it would look inside a large member");
}
