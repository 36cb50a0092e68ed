#include "node/replica/admin/backlog.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/role.h"
#include "node/replica/membership/timekeeper.h"
#include "node/replica/requests/defects.h"

enum { LOOK_US = 5 * 1000 * 1000, NAMES_US = 1000 * 1000 };
enum { REST_US = 1000 * 1000, REST_US_PER_ROW = 500 }; /* between scans of the stoppages */

static bool is_watched(const struct partition *partition)
{
    const uint64_t *rows = partition->flush.row_counts;
    return rows[TABLE_READY] + rows[TABLE_SET_ASIDE] + rows[TABLE_LIMIT] > 0 &&
           role_decides(partition);
}

static uint64_t queues_due_us(const struct partition *partition)
{
    return is_watched(partition) ? partition->backlog.due_us : UINT64_MAX;
}

static uint64_t names_due_us(const struct partition *partition)
{
    const struct backlog *backlog = &partition->backlog;
    if (!partition->replica->options.serves_metrics || partition->quarantine.is_in_force ||
        (backlog->are_names_valid && backlog->names_sum == partition->flush.latest_sum))
        return UINT64_MAX;
    return backlog->names_due_us;
}

static uint64_t attention_due_us(const struct partition *partition)
{
    const uint64_t *rows = partition->flush.row_counts;
    const bool is_wanted = partition->replica->options.serves_metrics &&
                           rows[TABLE_SEARCH] + rows[TABLE_HANDOUT] > 0 && role_decides(partition);
    return is_wanted ? partition->backlog.attention_due_us : UINT64_MAX;
}

static uint64_t stoppages_due_us(const struct partition *partition)
{
    const uint64_t *rows = partition->flush.row_counts;
    const bool is_wanted =
        partition->replica->options.serves_metrics && !partition->quarantine.is_in_force &&
        rows[TABLE_INSTANCE] + rows[TABLE_LIMIT] + rows[TABLE_SCHEDULE] + rows[TABLE_BATCH_OPEN] >
            0;
    return is_wanted ? partition->backlog.stoppages_due_us : UINT64_MAX;
}

static void job_replace(struct job **place, struct job *job_take)
{
    job_free(*place);
    *place = job_take;
}

void backlog_done(struct partition *partition)
{
    job_replace(&partition->backlog.seen, NULL);
    job_replace(&partition->backlog.names, NULL);
    job_replace(&partition->backlog.attention, NULL);
    job_replace(&partition->backlog.stoppages, NULL);
}

static void unserved_log(struct partition *partition, struct bytes queues)
{
    enum { AGE_S_MIN = 30, LINES_MAX = 16, REPEAT_US = 60 * 1000 * 1000 };
    const struct replica *replica = partition->replica;
    struct value_cursor cursor = value_cursor_of(value_map_part(queues, BYTES_LITERAL("steps")));
    struct value_head head;
    struct bytes queue;
    if (replica->options.queue_unserved == NULL ||
        replica->now_us < partition->backlog.unserved_due_us ||
        value_next(&cursor, &head) != PAWL_OK)
        return;

    for (int lines = 0; lines < LINES_MAX && value_take(&cursor, &queue) == PAWL_OK;) {
        const struct bytes space = value_map_string(queue, BYTES_LITERAL("namespace"));
        const struct bytes type = value_map_string(queue, BYTES_LITERAL("type"));
        uint8_t name[STEP_TYPE_NAME_BYTES_MAX];
        int64_t age_s = 0;
        (void)value_integer(value_map_part(queue, BYTES_LITERAL("seconds")), &age_s);
        if (age_s < AGE_S_MIN ||
            dispatch_serves(partition->dispatch, step_type_name(space, type, name)))
            continue;

        replica->options.queue_unserved(space, type, age_s);
        partition->backlog.unserved_due_us = replica->now_us + REPEAT_US;
        lines++;
    }
}

void backlog_seen(struct partition *partition, struct job *job)
{
    struct backlog *backlog = &partition->backlog;
    backlog->is_under_way = false;

    if (job->backlog.stoppages != NULL && job->error != PAWL_OK) {
        backlog->stoppages_due_us = partition->replica->now_us + LOOK_US;
        job_free(job);
        return;
    }
    if (job->backlog.stoppages != NULL) { /* a long scan is repeated less often */
        backlog->stoppages_due_us = partition->replica->now_us + REST_US +
                                    (uint64_t)job->backlog.stoppages->read_count * REST_US_PER_ROW;
        job_replace(&backlog->stoppages, job);
        return;
    }

    /* Not after the first scan, when the workers of a new leader may still be reconnecting. */
    if (job->backlog.steps.size > 0 && backlog->seen != NULL && is_watched(partition))
        unserved_log(partition, job->backlog.steps);

    if (!job->backlog.wants_names) {
        job_replace(job->backlog.wants_attention ? &backlog->attention : &backlog->seen, job);
        return;
    }
    backlog->are_names_valid = job->error == PAWL_OK;
    if (backlog->are_names_valid)
        job_replace(&backlog->names, job);
    else
        job_free(job);
}

static void stoppages_submit(struct partition *partition)
{
    partition->backlog.stoppages_due_us = partition->replica->now_us + LOOK_US;
    struct job *job = job_new(JOB_BACKLOG, partition->number);
    if (job == NULL)
        return;

    job->backlog.stoppages = ARENA_NEW(&job->arena, struct stoppages);
    if (job->backlog.stoppages == NULL) {
        job_free(job);
        return;
    }
    partition->backlog.is_under_way = true;
    defects_submit_scan(partition, job);
}

void backlog_due(struct partition *partition)
{
    struct backlog *backlog = &partition->backlog;
    const uint64_t now_us = partition->replica->now_us;
    if (backlog->seen != NULL && !is_watched(partition))
        job_replace(&backlog->seen, NULL);
    if (backlog->attention != NULL && attention_due_us(partition) == UINT64_MAX)
        job_replace(&backlog->attention, NULL);
    if (backlog->stoppages != NULL && stoppages_due_us(partition) == UINT64_MAX)
        job_replace(&backlog->stoppages, NULL);
    if (backlog_deadline_us(partition) > now_us)
        return;
    if (stoppages_due_us(partition) <= now_us) {
        stoppages_submit(partition);
        return;
    }

    const bool wants_queues = queues_due_us(partition) <= now_us;
    const bool wants_names = !wants_queues && names_due_us(partition) <= now_us;
    if (wants_names) {
        backlog->names_due_us = now_us + NAMES_US;
        backlog->names_sum = partition->flush.latest_sum;
        backlog->are_names_valid = false;
    } else if (wants_queues) {
        backlog->due_us = now_us + LOOK_US;
    } else {
        backlog->attention_due_us = now_us + LOOK_US;
    }
    struct job *job = job_new(JOB_BACKLOG, partition->number);
    if (job == NULL)
        return;
    job->backlog.now_us = timekeeper_now_us(partition);
    job->backlog.wants_names = wants_names;
    job->backlog.wants_attention = !wants_queues && !wants_names;
    backlog->is_under_way = true;
    defects_submit_scan(partition, job);
}

uint64_t backlog_deadline_us(const struct partition *partition)
{
    if (partition->backlog.is_under_way)
        return UINT64_MAX;
    const uint64_t queues_us = queues_due_us(partition), names_us = names_due_us(partition);
    const uint64_t first_us = queues_us < names_us ? queues_us : names_us;
    const uint64_t attention_us = attention_due_us(partition);
    const uint64_t stoppages_us = stoppages_due_us(partition);
    const uint64_t second_us = attention_us < stoppages_us ? attention_us : stoppages_us;
    return first_us < second_us ? first_us : second_us;
}
