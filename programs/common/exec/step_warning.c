#include "programs/common/exec/step_warning.h"

#include <pthread.h>
#include <stdio.h>

#include "client/worker/assignment.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum { QUIET_MS = 10 * 60 * 1000, REMEMBERED_MAX = 64, COMPARED_BYTES = 512 };

/* Every run of a definition would log the same text. */
static bool is_due(const char *text)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    static struct {
        char text[COMPARED_BYTES + 1];
        uint64_t quiet_until_ms;
    } logged[REMEMBERED_MAX];
    static size_t oldest;
    const uint64_t now_ms = clock_monotonic_ms();
    bool is_recent = false;

    pthread_mutex_lock(&mutex);
    for (size_t i = 0; i < REMEMBERED_MAX && !is_recent; i++)
        is_recent =
            now_ms < logged[i].quiet_until_ms && strncmp(logged[i].text, text, COMPARED_BYTES) == 0;

    if (!is_recent) {
        snprintf(logged[oldest].text, sizeof logged[oldest].text, "%s", text);
        logged[oldest].quiet_until_ms = now_ms + QUIET_MS;
        oldest = (oldest + 1) % REMEMBERED_MAX;
    }
    pthread_mutex_unlock(&mutex);
    return !is_recent;
}

static void warning_log(struct pawl_task *task, const char *text)
{
    if (is_due(text))
        log_print("warn", "in the run %s of the workflow %s, %s", pawl_task_run(task),
                  pawl_task_workflow_id(task), text);
}

void step_warn(struct pawl_task *task, const char *text)
{
    assignment_warn(task, text);
    warning_log(task, text);
}
