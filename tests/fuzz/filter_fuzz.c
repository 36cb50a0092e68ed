/* Any text as a query: it is refused with a word on why, or wants a run or does not. */
#include <assert.h>

#include "proto/base/limits.h"
#include "workflow/filter/filter.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t attributes[] = {0x82, 0xa1, 'a', 0x07, 0xa1, 'b', 0xa2, 'x', 'y'};
    const struct run_row row = {.status = RUN_COMPLETED,
                                .workflow_id = BYTES_LITERAL("w-1"),
                                .definition = BYTES_LITERAL("order"),
                                .version = BYTES_LITERAL("1.0.0"),
                                .started_us = 1700000000000000,
                                .ended_us = 1700000001000000};
    const struct filtered run = {.row = &row,
                                 .attributes = bytes_of(attributes, sizeof attributes)};
    struct arena arena = {.limit = 0};
    struct pawl_diag diag = {.text = ""};
    const struct filter *filter;
    const enum pawl_error error =
        filter_read(bytes_of(data, size), 1700000002000000, &arena, &filter, &diag);
    assert(error == PAWL_OK || error == PAWL_E_INVALID || error == PAWL_E_LIMIT);
    assert(error == PAWL_OK || diag.text[0] != '\0');
    if (error == PAWL_OK) {
        const struct filter not = {.kind = FILTER_NOT, .left = filter};
        assert(filter_wants(filter, &run) != filter_wants(&not, &run));
    }
    arena_done(&arena);
    return 0;
}
