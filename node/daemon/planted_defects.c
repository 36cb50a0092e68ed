#include "node/daemon/planted_defects.h"

#ifdef PAWL_FAILPOINTS

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "node/replica/base/guard.h"
#include "runtime/file.h"

static const char *path;

static size_t overflow_stack(const volatile char *above, size_t depth)
{
    volatile char frame[1024];
    frame[0] = *above;
    return depth == SIZE_MAX ? 0 : overflow_stack(frame, depth + 1) + (size_t)frame[0];
}

static void reach(const char *site, struct bytes subject)
{
    char planted_site[32], action[16], text[64];
    struct buffer file = {0};
    const bool is_read = file_read(path, 4096, &file, NULL) == PAWL_OK;
    buffer_append(&file, "", 1);
    const int count = is_read && !file.is_failed ? sscanf((const char *)file.data, "%31s %15s %63s",
                                                          planted_site, action, text)
                                                 : 0;
    buffer_done(&file);
    if (count != 3 || strcmp(site, planted_site) != 0 || subject.size == 0 ||
        memmem(subject.data, subject.size, text, strlen(text)) == NULL)
        return;
    if (strcmp(action, "assert") == 0)
        guard_fail_planted();
    if (strcmp(action, "segv") == 0)
        (void)raise(SIGSEGV);
    if (strcmp(action, "overflow") == 0)
        (void)overflow_stack(text, 0);
    abort();
}

void planted_defects_enable(void)
{
    path = getenv("PAWL_PLANTED_DEFECT");
    wf_planted_hook = path != NULL ? reach : NULL;
}

#else

void planted_defects_enable(void)
{
}

#endif
