#include "node/replica/requests/defects.h"

#include <stdio.h>

#include "node/replica/base/partition.h"
#include "node/replica/io/jobs.h"
#include "node/replica/membership/timekeeper.h"
#include "proto/reasons/reasons.h"

enum { SUSPECT_ASSERTION_US = 10 * 1000 * 1000, REPEAT_US = 100 * 1000 };

/* ---- the list ---- */

static void report(const struct partition *partition, enum defect_event event,
                   const struct suspect *suspect)
{
    const struct defects_port *port = &partition->replica->options.defects;
    if (port->report != NULL)
        port->report(port->self, event, suspect);
}

static uint64_t expiry_us(const struct defects *defects, const struct known_suspect *known)
{
    if (known->is_crash)
        return suspect_crash_end_us(&known->suspect, defects->unblocked_us);
    return known->suspect.at_us < defects->unblocked_us
               ? 0
               : known->suspect.at_us + SUSPECT_ASSERTION_US;
}

static bool expires_before(const struct defects *defects, const struct known_suspect *a,
                           const struct known_suspect *b)
{
    const uint64_t a_us = expiry_us(defects, a), b_us = expiry_us(defects, b);
    return a_us != b_us ? a_us < b_us : a->suspect.at_us < b->suspect.at_us;
}

static void known_remove(struct defects *defects, size_t at)
{
    defects->count--;
    memmove(&defects->known[at], &defects->known[at + 1],
            (defects->count - at) * sizeof defects->known[0]);
}

/* The suspect that expires first makes room. Returns false if that is the new one, so that all
 * nodes agree on the crashes to keep. One place is left for the latest assertion. */
static bool known_add(struct partition *partition, const struct known_suspect *known)
{
    struct defects *defects = &partition->defects;
    const bool has_no_crash_room =
        known->is_crash && defects_crash_count(partition) == SUSPECTS_MAX - 1;
    size_t first = SIZE_MAX;
    for (size_t i = 0; i < defects->count; i++)
        if (defects->known[i].is_crash == has_no_crash_room &&
            (first == SIZE_MAX ||
             expires_before(defects, &defects->known[i], &defects->known[first])))
            first = i;
    if (has_no_crash_room && !expires_before(defects, &defects->known[first], known))
        return false;
    if (has_no_crash_room || defects->count == SUSPECTS_MAX)
        known_remove(defects, first);
    defects->known[defects->count++] = *known;
    return true;
}

/* Returns the position of the suspect, or defects->count. */
static size_t known_position(const struct defects *defects, const struct suspect *suspect)
{
    size_t at = 0;
    while (at < defects->count && (defects->known[at].suspect.fingerprint != suspect->fingerprint ||
                                   defects->known[at].suspect.at_us != suspect->at_us ||
                                   !id128_equal(defects->known[at].suspect.run, suspect->run)))
        at++;
    return at;
}

/* ---- quarantined versions ---- */

static bool is_crash_in(const struct partition *partition, size_t at, uint64_t version_sum)
{
    const struct known_suspect *known = &partition->defects.known[at];
    return known->is_crash && known->suspect.version_sum == version_sum &&
           known->suspect.at_us >= partition->defects.unblocked_us;
}

/* One run or request can crash several leaders, and is no evidence against its version. */
static bool is_repetition(const struct partition *partition, size_t at)
{
    const struct suspect *crash = &partition->defects.known[at].suspect;
    for (size_t i = 0; i < at; i++) {
        const struct suspect *earlier = &partition->defects.known[i].suspect;
        if (is_crash_in(partition, i, crash->version_sum) &&
            id128_equal(earlier->run, crash->run) &&
            (!id128_is_none(crash->run) || earlier->fingerprint == crash->fingerprint))
            return true;
    }
    return false;
}

/* Returns true if this crash is the one that quarantines its version. */
static bool is_decisive(const struct partition *partition, size_t at)
{
    const uint64_t sum = partition->defects.known[at].suspect.version_sum;
    size_t count = 0;
    if (sum == 0 || !is_crash_in(partition, at, sum) || is_repetition(partition, at))
        return false;
    for (size_t i = 0; i <= at; i++)
        count += is_crash_in(partition, i, sum) && !is_repetition(partition, i);
    return count == VERSION_CRASHES;
}

/* Call this whenever the crashes have changed. */
static void versions_refresh(struct partition *partition)
{
    struct defects *defects = &partition->defects;
    uint64_t before[SUSPECTS_MAX / VERSION_CRASHES];
    const size_t before_count = defects->version_count;
    memcpy(before, defects->version_sums, sizeof before);
    defects->version_count = 0;
    for (size_t at = 0; at < defects->count; at++) {
        const struct suspect *crash = &defects->known[at].suspect;
        bool is_new = true;
        if (!is_decisive(partition, at))
            continue;
        defects->version_sums[defects->version_count++] = crash->version_sum;
        for (size_t i = 0; i < before_count; i++)
            is_new &= before[i] != crash->version_sum;
        if (is_new)
            report(partition, DEFECT_VERSION_QUARANTINED, crash);
    }
}

const char *defects_version_name(const struct partition *partition, size_t at)
{
    const struct defects *defects = &partition->defects;
    for (size_t i = 0; i < defects->count; i++)
        if (defects->known[i].suspect.version_sum == defects->version_sums[at])
            return defects->known[i].suspect.version;
    return "";
}

/* ---- learning of defects ---- */

void defects_contained(struct partition *partition, const struct suspect *suspect)
{
    partition->defects.assertion_count++;
    report(partition, DEFECT_CONTAINED, suspect);
}

void defects_remember(struct partition *partition, const struct suspect *suspect)
{
    (void)known_add(partition, &(struct known_suspect){.suspect = *suspect});
}

static void unblock_learn(struct partition *partition, const struct suspect *unblock)
{
    if (unblock->at_us <= partition->defects.unblocked_us)
        return;
    partition->defects.unblocked_us = unblock->at_us;
    partition->defects.must_send_unblock = true;
    report(partition, DEFECT_UNBLOCKED, unblock);
    versions_refresh(partition);
}

static void crash_learn(struct partition *partition, const struct suspect *suspect)
{
    struct defects *defects = &partition->defects;
    const struct known_suspect crash = {*suspect, .is_crash = true};
    const size_t at = known_position(defects, suspect);
    if (suspect->at_us < defects->unblocked_us) {
        defects->must_send_unblock = true;
    } else if (at < defects->count) { /* an older node drops the kind and the version */
        struct suspect *known = &defects->known[at].suspect;
        if (suspect->kind == SUSPECT_LASTING)
            known->kind = SUSPECT_LASTING;
        if (known->version_sum != 0 || suspect->version_sum == 0)
            return;
        known->version_sum = suspect->version_sum;
        memcpy(known->version, suspect->version, sizeof known->version);
        versions_refresh(partition);
    } else if (expiry_us(defects, &crash) > timekeeper_now_us(partition) &&
               known_add(partition, &crash)) {
        report(partition, DEFECT_CRASHED, suspect);
        versions_refresh(partition);
    }
}

void defects_learn(struct partition *partition, struct bytes records)
{
    for (size_t at = 0; at + SUSPECT_RECORD_BYTES <= records.size; at += SUSPECT_RECORD_BYTES) {
        const struct suspect suspect = suspect_decode(records.data + at);
        if (suspect.kind == SUSPECT_UNBLOCK)
            unblock_learn(partition, &suspect);
        else
            crash_learn(partition, &suspect);
    }
}

size_t defects_unblock(struct partition *partition)
{
    const struct defects *defects = &partition->defects;
    struct suspect unblock = {.kind = SUSPECT_UNBLOCK, .at_us = timekeeper_now_us(partition)};
    size_t count = 0;
    for (size_t i = 0; i < defects->count; i++) {
        const uint64_t at_us = defects->known[i].suspect.at_us;
        count += at_us >= defects->unblocked_us;
        if (at_us >= unblock.at_us) /* the clock of the crashed leader was ahead */
            unblock.at_us = at_us + 1;
    }
    unblock_learn(partition, &unblock);
    return count;
}

void defects_quarantined(struct partition *partition, const struct suspect *suspect)
{
    partition->defects.quarantine_count++;
    report(partition, DEFECT_QUARANTINED, suspect);
}

/* The verdict may rest on entries that are not committed yet, so a crash is kept for later terms
 * and other leaders. */
void defects_dismiss(struct partition *partition, const struct suspect *suspect)
{
    struct defects *defects = &partition->defects;
    const size_t at = known_position(defects, suspect);
    defects->dismissed_run = suspect->run;
    if (at < defects->count && defects->known[at].is_crash)
        defects->known[at].obsolete_term = partition->role.term;
    else if (at < defects->count)
        known_remove(defects, at);
}

static bool is_match(const struct partition *partition, const struct known_suspect *known,
                     uint64_t fingerprint)
{
    return known->suspect.fingerprint == fingerprint &&
           known->obsolete_term != partition->role.term &&
           expiry_us(&partition->defects, known) > timekeeper_now_us(partition);
}

const struct suspect *defects_find(const struct partition *partition, uint64_t fingerprint,
                                   const struct id128 *run)
{
    const struct suspect *found = NULL;
    for (size_t i = 0; i < partition->defects.count; i++) {
        const struct known_suspect *known = &partition->defects.known[i];
        if (!is_match(partition, known, fingerprint))
            continue;
        if (id128_is_none(known->suspect.run))
            return &known->suspect;
        if (run == NULL || id128_equal(known->suspect.run, *run))
            found = &known->suspect;
    }
    return found;
}

size_t defects_crash_count(const struct partition *partition)
{
    size_t count = 0;
    for (size_t i = 0; i < partition->defects.count; i++)
        count += partition->defects.known[i].is_crash;
    return count;
}

enum pawl_error defects_explain(const struct partition *partition, const struct suspect *suspect,
                                struct pawl_diag *diag)
{
    const struct defects *defects = &partition->defects;
    const size_t at = known_position(defects, suspect);
    const uint64_t now_us = timekeeper_now_us(partition);
    const uint64_t until_us =
        at < defects->count ? expiry_us(defects, &defects->known[at]) : now_us;
    if (until_us == UINT64_MAX)
        return diag_fail(diag, PAWL_E_INTERNAL,
                         "background work hit a defect in pawl (%s); it is blocked until an "
                         "operator unblocks the cluster; please report the defect",
                         suspect->cause);
    return diag_fail(
        diag, PAWL_E_INTERNAL,
        "the request hit a defect in pawl (%s); it was not applied, and identical "
        "requests are rejected for %llu s or until an operator unblocks the cluster; please "
        "report the defect",
        suspect->cause, (unsigned long long)(until_us > now_us ? until_us - now_us : 0) / 1000000);
}

/* ---- queries and scans ---- */

enum pawl_error defects_work_failed(struct partition *partition, const struct engine_work *work,
                                    struct pawl_diag *diag)
{
    const struct suspect suspect = suspect_of(work, diag->text);
    defects_contained(partition, &suspect);
    defects_remember(partition, &suspect);
    return defects_explain(partition, &suspect, diag);
}

enum pawl_error defects_screen_query(const struct partition *partition, enum request_kind kind,
                                     struct bytes body, struct pawl_diag *diag)
{
    const struct engine_work work = {.request = kind, .body = body};
    const struct suspect *suspect = defects_find(partition, engine_work_fingerprint(&work), NULL);
    return suspect != NULL ? defects_explain(partition, suspect, diag) : PAWL_OK;
}

void defects_job_failed(struct partition *partition, struct job *job)
{
    job->has_failed_assertion = false;
    (void)defects_work_failed(partition, &job->work, &job->diag);
    job->reason = REASON(REQUEST_BLOCKED);
}

/* The scan for batches skips those that are suspects, so that the others continue. */
static enum pawl_error batches_exclude(const struct partition *partition, struct job *job)
{
    struct id128 *ids = arena_array(&job->arena, partition->defects.count, sizeof *ids);
    if (ids == NULL)
        return PAWL_E_NO_MEMORY;
    job->batches.excluded.elements = ids;
    for (size_t i = 0; i < partition->defects.count; i++)
        if (is_match(partition, &partition->defects.known[i], job->work.fingerprint))
            ids[job->batches.excluded.count++] = partition->defects.known[i].suspect.run;
    return PAWL_OK;
}

void defects_submit_scan(struct partition *partition, struct job *job_take)
{
    job_take->work = (struct engine_work){.fingerprint = job_take->kind,
                                          .at_us = timekeeper_now_us(partition),
                                          .is_background = true};
    if (defects_find(partition, job_take->work.fingerprint, &job_take->work.run) != NULL)
        job_take->error = PAWL_E_INTERNAL;
    else if (job_take->kind == JOB_BATCHES && partition->defects.count > 0)
        job_take->error = batches_exclude(partition, job_take);
    partition_submit(partition, job_take);
}

/* ---- dispatch ---- */

void defects_dispatch_singly(struct partition *partition)
{
    partition->defects.single_dispatch_count = HANDOUTS_MAX;
}

bool defects_take_single_dispatch(struct partition *partition)
{
    if (partition->defects.single_dispatch_count == 0)
        return false;
    partition->defects.single_dispatch_count--;
    return true;
}

bool defects_dispatch_failed(struct partition *partition, const struct engine_work *work,
                             enum pawl_error error)
{
    char cause[SUSPECT_CAUSE_BYTES];
    if (defects_find(partition, engine_work_fingerprint(work), NULL) != NULL)
        return false;
    if (work->command->kind == CMD_DISPATCH && !work->command->is_for_one_run) {
        defects_dispatch_singly(partition);
        return true;
    }
    (void)snprintf(cause, sizeof cause, "the dispatch of a step failed with %s",
                   pawl_error_name(error));
    const struct suspect suspect = suspect_of(work, cause);
    partition->defects.dispatch_failure_count++;
    report(partition, DEFECT_DISPATCH_FAILED, &suspect);
    defects_remember(partition, &suspect);
    /* A suspect that is dismissed every time must not keep the leader busy. */
    return !id128_equal(suspect.run, partition->defects.dismissed_run);
}

/* ---- peers ---- */

static void crashes_send(const struct partition *partition)
{
    const struct replica_options *options = &partition->replica->options;
    const struct suspect unblock = {.kind = SUSPECT_UNBLOCK,
                                    .at_us = partition->defects.unblocked_us};
    uint8_t records[SUSPECTS_MAX][SUSPECT_RECORD_BYTES]; /* crashes leave one place free */
    size_t count = 0;
    if (partition->defects.must_send_unblock)
        suspect_encode(&unblock, records[count++]);
    for (size_t i = 0; i < partition->defects.count; i++)
        if (partition->defects.known[i].is_crash)
            suspect_encode(&partition->defects.known[i].suspect, records[count++]);
    if (count == 0)
        return;
    const struct bytes frame = bytes_of(records, count * SUSPECT_RECORD_BYTES);
    for (size_t i = 0; i < partition->members.count; i++)
        if (partition->members.at[i].who.node != options->node)
            options->links.peer_send(options->links.self, partition->members.at[i].who.node,
                                     FRAME_PEER_CRASHES, &frame, 1);
}

void defects_due(struct partition *partition)
{
    struct defects *defects = &partition->defects;
    if ((defects->count == 0 && !defects->must_send_unblock) ||
        defects->due_us > partition->replica->now_us)
        return;
    defects->due_us = partition->replica->now_us + REPEAT_US;
    const size_t count_before = defects->count;
    for (size_t i = defects->count; i-- > 0;)
        if (expiry_us(defects, &defects->known[i]) <= timekeeper_now_us(partition))
            known_remove(defects, i);
    if (defects->count < count_before)
        versions_refresh(partition);
    crashes_send(partition);
    defects->must_send_unblock = false;
}
