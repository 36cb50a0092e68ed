#include "programs/stats/tasks.h"

#include "programs/common/export/waits.h"
#include "proto/reasons/details.h"
#include "workflow/time/timestamp.h"

/* Like rows_get, but the value stays valid while rows change, until the next call. */
static enum pawl_error row_copy(struct fold *fold, const struct key *key, struct bytes *value_out)
{
    TRY(rows_get(fold->rows, key, value_out));
    if (value_out->size == 0)
        return PAWL_OK;
    buffer_reset(&fold->copy);
    buffer_append(&fold->copy, value_out->data, value_out->size);
    value_out->data = fold->copy.data;
    return fold->copy.is_failed || value_out->data == NULL ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error fold_reopening_save(struct fold *fold)
{
    struct key key;
    uint64_t now_ms;
    uint8_t since[8];
    TRY(event_time(&fold->event, &now_ms));
    le64_put(since, now_ms);
    run_part_key(fold, STEP_REOPENED, &key);
    return fold->rows->put(fold->rows->self, key_bytes(&key), bytes_of(since, sizeof since));
}

/* Returns 0 if the run is no fork and has not been reopened. */
static enum pawl_error reopening_get(const struct fold *fold, uint64_t *ms_out)
{
    struct key key;
    struct bytes since;
    run_part_key(fold, STEP_REOPENED, &key);
    TRY(rows_get(fold->rows, &key, &since));
    *ms_out = since.size == 8 ? le64_get(since.data) : 0;
    return PAWL_OK;
}

enum pawl_error fold_first_version_save(struct fold *fold, struct bytes version)
{
    struct key key;
    struct bytes known;
    run_part_key(fold, STEP_VERSIONS, &key);
    TRY(rows_get(fold->rows, &key, &known));
    return known.size > 0 || version.size == 0
               ? PAWL_OK
               : fold->rows->put(fold->rows->self, key_bytes(&key), version);
}

enum pawl_error fold_on_task(struct fold *fold, enum slot slot)
{
    if (!is_open(fold) || fold->event.task.size == 0)
        return PAWL_OK;
    return tally_task(&fold->tally, fold->event.task, bytes_of(NULL, 0), slot, 1);
}

/* The detail is the case that a switch chose. */
enum pawl_error fold_on_task_completed(struct fold *fold, enum slot slot)
{
    TRY(fold_on_task(fold, slot));
    if (!is_open(fold) || fold->event.detail.size == 0)
        return PAWL_OK;
    return tally_task(&fold->tally, fold->event.task, fold->event.detail, slot, 1);
}

/* The history names a compensation by its task's path in the version that captured it. */
static void capture_key(const struct fold *fold, struct key *key)
{
    uint8_t hash[HASH_BYTES];
    tally_hash(fold->event.task, hash);
    run_part_key(fold, STEP_VERSIONS, key);
    key_append(key, bytes_of(hash, sizeof hash));
}

enum pawl_error fold_on_captured(struct fold *fold, enum slot slot)
{
    struct key key;
    struct bytes first;
    (void)slot;
    run_part_key(fold, STEP_VERSIONS, &key);
    TRY(rows_get(fold->rows, &key, &first));
    if (first.size == 0)
        return PAWL_OK;
    capture_key(fold, &key);
    return fold->rows->put(fold->rows->self, key_bytes(&key), fold->tally.version);
}

static void period_key(const struct fold *fold, enum slot slot, struct key *key)
{
    const uint8_t histogram = (uint8_t)(slot / HISTOGRAM_SLOTS);
    capture_key(fold, key);
    key_append(key, bytes_of(&histogram, 1));
}

/* The items of a loop can have several periods at one task. They end in the order of their starts,
 * which keeps the total exact. */
static enum pawl_error period_start(struct fold *fold, enum slot slot)
{
    struct key key;
    struct bytes earlier;
    uint64_t now_ms;
    uint8_t start[8];
    TRY(event_time(&fold->event, &now_ms));
    le64_put(start, now_ms);
    period_key(fold, slot, &key);
    TRY(rows_get(fold->rows, &key, &earlier));
    buffer_reset(&fold->written);
    buffer_append(&fold->written, earlier.data, earlier.size);
    buffer_append(&fold->written, start, sizeof start);
    if (fold->written.is_failed)
        return PAWL_E_NO_MEMORY;
    return fold->rows->put(fold->rows->self, key_bytes(&key), buffer_bytes(&fold->written));
}

enum pawl_error fold_on_period_ended(struct fold *fold, enum slot slot)
{
    struct key key;
    struct bytes starts;
    uint64_t ms;
    period_key(fold, slot, &key);
    TRY(rows_get(fold->rows, &key, &starts));
    if (starts.size < 8)
        return PAWL_OK;
    TRY(elapsed_since(fold, le64_get(starts.data), &ms));
    buffer_reset(&fold->written);
    buffer_append(&fold->written, starts.data + 8, starts.size - 8);
    if (fold->written.is_failed)
        return PAWL_E_NO_MEMORY;
    TRY(starts.size == 8
            ? fold->rows->remove(fold->rows->self, key_bytes(&key))
            : fold->rows->put(fold->rows->self, key_bytes(&key), buffer_bytes(&fold->written)));
    return tally_task_time(&fold->tally, fold->event.task, slot, ms, 1);
}

/* The time of a compensation's incident is not counted twice. */
enum pawl_error fold_on_incident_raised(struct fold *fold, enum slot slot)
{
    if (!is_open(fold) || fold->event.task.size == 0)
        return PAWL_OK;
    TRY(fold_on_period_ended(fold, SLOT_COMPENSATION_TIME));
    return period_start(fold, slot);
}

enum pawl_error fold_on_compensated(struct fold *fold, enum slot slot)
{
    struct key key;
    struct bytes version;
    capture_key(fold, &key);
    TRY(row_copy(fold, &key, &version));
    run_part_key(fold, STEP_VERSIONS, &key);
    if (version.size == 0)
        TRY(row_copy(fold, &key, &version));
    if (version.size > 0)
        fold->tally.version = version;
    TRY(fold_on_period_ended(fold, SLOT_COMPENSATION_TIME));
    return fold_on_task(fold, slot);
}

/* A listen has one sample, which grows with each event that it waits for. */
static enum pawl_error period_count(void *user, const struct wait_period *period)
{
    struct fold *fold = user;
    struct tally *tally = &fold->tally;
    const struct bytes version = tally->version;
    if (period->kind == WAIT_RETRY && period->step != 0) {
        struct key key;
        struct bytes row;
        run_part_key(fold, period->step, &key);
        TRY(rows_get(fold->rows, &key, &row));
        if (row.size >= 8 && le64_get(row.data) == 0) /* a compensation */
            return PAWL_OK;
    }
    tally->version = period->version;
    if (period->is_further)
        TRY(tally_task_time(tally, period->task, SLOT_WAIT_TIME, period->earlier_ms, -1));
    TRY(tally_task_time(tally, period->task, SLOT_WAIT_TIME,
                        period->earlier_ms + period->end_ms - period->start_ms, 1));
    tally->version = version;
    return PAWL_OK;
}

enum pawl_error fold_waits(struct fold *fold)
{
    const struct event *from = &fold->event;
    struct key key;
    struct bytes open;
    int64_t step = 0;
    run_part_key(fold, STEP_WAITS, &key);
    TRY(row_copy(fold, &key, &open));
    if (open.size == 0 && from->step.size > 0 && from->due.size == 0 && !wait_is_human(from->type))
        return PAWL_OK; /* the plain step */
    (void)value_integer(from->step, &step);
    struct wait_event event = {from->name,
                               from->task,
                               from->type,
                               from->detail,
                               from->due,
                               .step = (uint32_t)step,
                               .version = fold->tally.version,
                               .on_period = period_count,
                               .user = fold};
    TRY(event_time(from, &event.now_ms));
    TRY(reopening_get(fold, &event.reopened_ms));
    TRY(waits_apply(open, &event, &fold->written));
    if (bytes_equal(open, buffer_bytes(&fold->written)))
        return PAWL_OK;
    if (fold->written.size == 0)
        return fold->rows->remove(fold->rows->self, key_bytes(&key));
    return fold->rows->put(fold->rows->self, key_bytes(&key), buffer_bytes(&fold->written));
}

/* An open step. */
struct step {
    struct key key;
    bool is_stored;
    uint64_t since_ms;          /* 0: it is not timed */
    struct bytes version, task; /* that it counts for; empty: a retry that is not counted yet */
};

/* A row of release 0.2 has only the time. */
static enum pawl_error step_load(struct fold *fold, struct step *step)
{
    int64_t number = 0;
    struct bytes row;
    (void)value_integer(fold->event.step, &number);
    *step = (struct step){.version = fold->tally.version, .task = fold->event.task};
    run_part_key(fold, (uint32_t)number, &step->key);
    TRY(row_copy(fold, &step->key, &row));
    step->is_stored = row.size > 0;
    if (row.size == 0)
        return PAWL_OK;
    if (row.size != 8 && (row.size < 12 || le32_get(row.data + 8) > row.size - 12))
        return PAWL_E_CORRUPT;
    step->since_ms = le64_get(row.data);
    if (row.size == 8)
        return PAWL_OK;
    step->version = bytes_of(row.data + 12, le32_get(row.data + 8));
    step->task = bytes_of(row.data + 12 + step->version.size, row.size - 12 - step->version.size);
    return PAWL_OK;
}

static enum pawl_error step_save(struct fold *fold, const struct step *step)
{
    uint8_t head[12];
    le64_put(head, step->since_ms);
    le32_put(head + 8, (uint32_t)step->version.size);
    buffer_reset(&fold->written);
    buffer_append(&fold->written, head, sizeof head);
    buffer_append(&fold->written, step->version.data, step->version.size);
    buffer_append(&fold->written, step->task.data, step->task.size);
    if (fold->written.is_failed)
        return PAWL_E_NO_MEMORY;
    return fold->rows->put(fold->rows->self, key_bytes(&step->key), buffer_bytes(&fold->written));
}

/* A compensation has the task of the step that it undoes, and must not add to that task's times.
 * Without a row, it would pass for a repeated step. */
enum pawl_error fold_on_step_scheduled(struct fold *fold, enum slot slot)
{
    struct step step;
    if (!is_open(fold))
        return PAWL_OK;
    TRY(step_load(fold, &step));
    step = (struct step){.key = step.key, .version = fold->tally.version, .task = fold->event.task};
    if (bytes_equal(fold->event.detail, BYTES_LITERAL(DETAIL_COMPENSATION))) {
        TRY(period_start(fold, SLOT_COMPENSATION_TIME));
        return step_save(fold, &step);
    }
    TRY(fold_on_task(fold, slot));
    TRY(event_time(&fold->event, &step.since_ms));
    return step_save(fold, &step);
}

/* A step that is retried in place has neither a task-faulted nor another step-scheduled event. */
enum pawl_error fold_on_retry_scheduled(struct fold *fold, enum slot slot)
{
    struct step step;
    int64_t due_us;
    if (!is_open(fold) || fold->event.type.size == 0)
        return PAWL_OK;
    TRY(step_load(fold, &step));
    if (step.is_stored || timestamp_parse(fold->event.due, &due_us) != NULL)
        return PAWL_OK;
    TRY(fold_on_task(fold, slot));
    return step_save(fold, &(struct step){.key = step.key, .since_ms = (uint64_t)due_us / 1000});
}

/* After a migration, moves the step's count to the version in which it runs or fails. */
static enum pawl_error step_follow(struct fold *fold, struct step *step)
{
    const struct bytes version = fold->tally.version;
    if (step->since_ms == 0 || bytes_equal(step->version, version))
        return PAWL_OK;
    fold->tally.version = step->version;
    if (step->version.size > 0)
        TRY(tally_task(&fold->tally, step->task, bytes_of(NULL, 0), SLOT_COUNT, -1));
    fold->tally.version = step->version = version;
    step->task = fold->event.task;
    return fold_on_task(fold, SLOT_COUNT);
}

/* Ends the step's current phase, which is a sample if `slot` is a histogram. */
static enum pawl_error step_advance(struct fold *fold, struct step *step, enum slot slot,
                                    bool is_finished)
{
    uint64_t ms;
    if (step->since_ms == 0)
        return PAWL_OK;
    if (slot >= SLOT_DURATION && !wait_is_human(fold->event.type)) {
        fold->tally.version = step->version;
        TRY(elapsed_since(fold, step->since_ms, &ms));
        TRY(tally_task_time(&fold->tally, step->task, slot, ms, 1));
    }
    TRY(event_time(&fold->event, &step->since_ms));
    return is_finished ? fold->rows->remove(fold->rows->self, key_bytes(&step->key))
                       : step_save(fold, step);
}

/* A reopened run and a fork queue their unfinished steps without scheduling them again. */
static enum pawl_error step_resume(struct fold *fold, struct step *step)
{
    uint64_t reopened_ms, now_ms;
    if (step->is_stored && step->version.size > 0)
        return PAWL_OK;
    TRY(reopening_get(fold, &reopened_ms));
    TRY(event_time(&fold->event, &now_ms));
    if (step->since_ms < reopened_ms || step->since_ms > now_ms) /* an operator set the time */
        step->since_ms = reopened_ms;
    return !step->is_stored && step->since_ms != 0 ? fold_on_task(fold, SLOT_COUNT) : PAWL_OK;
}

enum pawl_error fold_on_step_dispatched(struct fold *fold, enum slot slot)
{
    struct step step;
    TRY(step_load(fold, &step));
    TRY(step_resume(fold, &step));
    TRY(step_follow(fold, &step));
    return step_advance(fold, &step, slot, false);
}

enum pawl_error fold_on_step_moved(struct fold *fold, enum slot slot)
{
    struct step step;
    TRY(step_load(fold, &step));
    return step_advance(fold, &step, slot, false);
}

enum pawl_error fold_on_step_completed(struct fold *fold, enum slot slot)
{
    struct step step;
    TRY(step_load(fold, &step));
    if (wait_is_human(fold->event.type)) /* it is never dispatched */
        TRY(step_resume(fold, &step));
    return step_advance(fold, &step, slot, true);
}

enum pawl_error fold_on_step_failed(struct fold *fold, enum slot slot)
{
    struct step step;
    TRY(step_load(fold, &step));
    TRY(step_follow(fold, &step));
    return step_advance(fold, &step, slot, true);
}

/* A move of a faulted run abandons the step as the run reopens, which is no further attempt. A step
 * that a migration itself abandons still has its old path. */
enum pawl_error fold_on_step_abandoned(struct fold *fold, enum slot slot)
{
    struct step step;
    uint64_t reopened_ms, now_ms;
    TRY(step_load(fold, &step));
    if (!step.is_stored) {
        TRY(reopening_get(fold, &reopened_ms));
        TRY(event_time(&fold->event, &now_ms));
        return reopened_ms != 0 && reopened_ms < now_ms ? fold_on_task(fold, SLOT_COUNT) : PAWL_OK;
    }
    if (!bytes_equal(step.task, fold->event.task))
        TRY(step_follow(fold, &step));
    return step_advance(fold, &step, slot, true);
}
