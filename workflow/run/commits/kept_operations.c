#include "workflow/run/commits/kept_operations.h"

#include "proto/messages/peer_messages.h"
#include "workflow/run/state/item.h"

enum { BITS_PER_BYTE = 8, WINDOW_BYTES = 128 };

enum pawl_error wf_operation_keep(struct decide *decide, const struct run *run,
                                  const struct pending_undo *pending)
{
    struct code_row *code = run_code(&run->row);
    if (code == NULL || pending->is_unknown || pending->commits_workflow ||
        decide->context->level < LEVEL_DOUBTS)
        return PAWL_OK;

    const uint32_t id = wf_item_index(pending->item);
    if (id < code->committed_from)
        return PAWL_OK;

    /* The window moves forward until it has the ID. */
    const size_t needed = (id - code->committed_from) / BITS_PER_BYTE + 1;
    const size_t end = needed > code->committed.size ? needed : code->committed.size;
    const size_t dropped = end > WINDOW_BYTES ? end - WINDOW_BYTES : 0;
    uint8_t *bits = arena_room(decide->arena, end - dropped);

    for (size_t i = dropped; i < end; i++)
        bits[i - dropped] = i < code->committed.size ? code->committed.data[i] : 0;
    bits[needed - 1 - dropped] |= (uint8_t)(1u << id % BITS_PER_BYTE);
    code->committed = bytes_of(bits, end - dropped);
    code->committed_from += (uint32_t)(dropped * BITS_PER_BYTE);
    return PAWL_OK;
}

bool wf_operation_is_kept(const struct run *run, uint32_t id)
{
    const struct code_row *code = run_code(&run->row);
    const size_t at = (id - code->committed_from) / BITS_PER_BYTE;

    return id >= code->committed_from && at < code->committed.size &&
           (code->committed.data[at] >> id % BITS_PER_BYTE & 1) != 0;
}
