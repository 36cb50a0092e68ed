#include "programs/cli/chaos/rollbacks.h"

#include <assert.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "runtime/file.h"

enum { RUN_TEXT_BYTES = 37, FENCE_BYTES_MAX = 96, PARTS_BEFORE_INDEX = 2 };

void rollbacks_offer(const char *directory, struct id128 run)
{
    char path[PATH_MAX], name[RUN_TEXT_BYTES];
    id128_format(run, name);
    snprintf(path, sizeof path, "%s/%s", directory, name);

    /* A failure spares the run, and shows in the verdict's count. */
    (void)mkdir(directory, S_IRWXU);
    (void)mkdir(path, S_IRWXU);
}

/* A fence is PARTITION-TERM-INDEX-ORDINAL. Returns 0 for one that is not completely written. */
static uint64_t index_of(const char *fence)
{
    for (int i = 0; i < PARTS_BEFORE_INDEX; i++) {
        fence = strchr(fence, '-');
        if (fence == NULL)
            return 0;
        fence++;
    }

    char *end;
    const uint64_t index = strtoull(fence, &end, 10);
    return *end == '-' ? index : 0;
}

uint64_t rollbacks_find(const char *directory, const struct chaos_note *note)
{
    assert(note->kind == NOTE_STEP_SUCCEEDED || note->kind == NOTE_STEP_FAILED);
    char path[PATH_MAX], name[RUN_TEXT_BYTES];
    id128_format(note->run, name);
    snprintf(path, sizeof path, "%s/%s/%" PRIu32, directory, name, note->step);

    char fence[FENCE_BYTES_MAX + 1] = "";
    struct buffer text = {0};
    struct pawl_diag reason;
    if (file_read(path, FENCE_BYTES_MAX, &text, &reason) == PAWL_OK && text.size > 0)
        memcpy(fence, text.data, text.size);
    buffer_done(&text);
    return index_of(fence);
}
