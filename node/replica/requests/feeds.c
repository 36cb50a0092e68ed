#include "node/replica/requests/feeds.h"

#include "node/replica/base/partition.h"
#include "node/replica/consensus/window.h"
#include "node/replica/maintenance/flush.h"
#include "node/replica/requests/reads.h"
#include "node/store/place_hash.h"

/* Between two looks at those that wait: what happens meanwhile is told in one answer. */
enum { LOOK_US = 10 * 1000 };

static uint64_t decided_index(const struct partition *partition)
{
    return raft_last_index(partition->raft) + partition->commands.batch_count;
}

void feeds_begin(struct partition *partition)
{
    struct feeds *feeds = &partition->feeds;
    if (feeds->count++ > 0)
        return;
    feeds->unknown_index = decided_index(partition);
    memset(feeds->told, 0, sizeof feeds->told); /* some may have been of entries that were lost */
}

void feeds_end(struct partition *partition, const struct reading *reading)
{
    struct feeds *feeds = &partition->feeds;
    feeds->count--;
    if (feeds->asked == reading)
        feeds->asked = NULL;
}

/* ---- what is told ---- */

static uint32_t place_of(const struct partition *partition, struct bytes namespace_name)
{
    const uint64_t hash = place_hash(partition->tally.seed, TABLE_JOURNAL, namespace_name);
    return (uint32_t)(1 + hash % FEED_PLACES);
}

static void look_at(struct feeds *feeds, uint64_t us)
{
    if (feeds->look_us == 0 || us < feeds->look_us)
        feeds->look_us = us;
}

static void note(struct feeds *feeds, uint32_t place, uint8_t kind, uint64_t index)
{
    feeds->told[place][kind] = feeds->told[place][0] = index;
    feeds->told[0][kind] = feeds->told[0][0] = index;
}

/* Of the cluster, and of no run: that is rare, and everybody looks. */
static bool tells_of_cluster(const struct decision *decision)
{
    for (size_t i = 0; decision->records == NULL && i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL && !decision->writes[i].is_deleted)
            return true;
    return false;
}

void feeds_decided(struct partition *partition, const struct decision *decision, uint64_t index)
{
    struct feeds *feeds = &partition->feeds;
    if (feeds->count == 0)
        return;
    if (tells_of_cluster(decision))
        feeds->unknown_index = index;
    for (const struct decision_record *record = decision->records; record != NULL;
         record = record->next) {
        const struct journal_event *events = record->events.elements;
        const uint32_t place = place_of(partition, record->namespace_name);
        for (size_t i = 0; i < record->events.count; i++) {
            note(feeds, place, events[i].kind, index);
            if (events[i].kind == EV_STEP_SCHEDULED && events[i].fence.index != 0)
                note(feeds, place, EV_STEP_HANDED_OUT, index); /* told as one */
        }
    }
    if (feeds->waiting.first != NULL)
        look_at(feeds, partition->replica->now_us + LOOK_US);
}

/* The newest entry behind index that tells of what he follows; 0: there is none. */
static uint64_t newest_told(const struct feeds *feeds, const struct following *following,
                            uint64_t index)
{
    const uint64_t *told = feeds->told[following->place];
    uint64_t newest = feeds->unknown_index > index ? feeds->unknown_index : 0;
    for (uint8_t kind = 1; kind < EV_COUNT && told[0] > index; kind++)
        if ((following->kinds >> kind & 1) != 0 && told[kind] > index && told[kind] > newest)
            newest = told[kind];
    return newest;
}

/* ---- readers ---- */

static enum pawl_error begin_following(struct partition *partition, struct following *following,
                                       struct bytes body, struct pawl_diag *diag)
{
    struct arena *scratch = &partition->replica->scratch;
    struct events_wanted wanted;
    if (partition->members.latest.is.is_paused)
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "the cluster is paused, and its event feed is closed until it is resumed");
    arena_reset(scratch);
    TRY(wf_events_wanted(body, scratch, &wanted, diag));
    const uint32_t wait_ms =
        wanted.message.wait_ms < EVENTS_WAIT_MS_MAX ? wanted.message.wait_ms : EVENTS_WAIT_MS_MAX;
    const struct bytes space = wanted.message.namespace_name;
    *following =
        (struct following){.kinds = wanted.kinds,
                           .place = space.size > 0 ? place_of(partition, space) : 0,
                           .after_index = wf_events_cursor_index(&wanted),
                           .until_us = partition->replica->now_us + (uint64_t)wait_ms * 1000};
    return PAWL_OK;
}

enum pawl_error feeds_take(struct partition *partition, struct reading *reading, struct bytes body,
                           struct pawl_diag *diag)
{
    if (reading->following.until_us == 0)
        TRY(begin_following(partition, &reading->following, body, diag));
    reading->following.newest_index = partition->window.applied_index;
    LIST_APPEND(&partition->feeds.ready, reading, link);
    return PAWL_OK;
}

/* A large window cannot be laid over the store, so a page then comes from the store alone. A reader
 * for which the store has nothing new waits for a flush, and does not hold up the others. */
static bool can_serve(const struct partition *partition, const struct following *following)
{
    const uint64_t flushed = partition->window.flushed_index;
    return !window_is_large(partition) || flushed > following->after_index ||
           flushed >= following->newest_index;
}

static struct reading *next_to_serve(const struct partition *partition)
{
    struct reading *reading = partition->feeds.ready.first;
    while (reading != NULL && !can_serve(partition, &reading->following))
        reading = reading->link.next;
    return reading;
}

struct reading *feeds_ask(struct partition *partition, uint64_t *index_out)
{
    struct feeds *feeds = &partition->feeds;
    const struct window *window = &partition->window;
    if (feeds->ready.first == NULL || feeds->asked != NULL ||
        partition->replica->now_us < feeds->due_us)
        return NULL;

    /* Readers join at the end, so each one that cannot be served becomes the first. */
    if (!can_serve(partition, &feeds->ready.first->following))
        flush_want(partition, window->flushed_index + 1);

    struct reading *reading = next_to_serve(partition);
    if (reading == NULL)
        return NULL;
    *index_out = window_is_large(partition) ? window->flushed_index : window->applied_index;
    LIST_REMOVE(&feeds->ready, reading, link);
    feeds->asked = reading;
    return reading;
}

bool feeds_wait(struct partition *partition, struct reading *reading, uint64_t index)
{
    struct feeds *feeds = &partition->feeds;
    const uint64_t now_us = partition->replica->now_us;
    if (reading->following.until_us <= now_us || reading->is_cancelled)
        return false;
    reading->is_parked = true;
    reading->index = index;
    reading->following.wake_index = 0;
    LIST_APPEND(&feeds->waiting, reading, link);
    look_at(feeds, now_us + LOOK_US);
    return true;
}

void feeds_cancel(struct partition *partition, struct reading *reading)
{
    LIST_REMOVE(&partition->feeds.waiting, reading, link);
}

/* Whether he is to be answered now; else, when he is looked at again. */
static bool is_over(const struct partition *partition, struct reading *reading, uint64_t *look_us)
{
    struct following *following = &reading->following;
    if (following->wake_index == 0)
        following->wake_index = newest_told(&partition->feeds, following, reading->index);
    const bool is_told = following->wake_index != 0;
    *look_us = is_told ? partition->replica->now_us + LOOK_US : following->until_us;
    return (is_told && partition->window.applied_index >= following->wake_index) ||
           partition->replica->now_us >= following->until_us;
}

static void look(struct partition *partition)
{
    struct feeds *feeds = &partition->feeds;
    struct reading *next;
    uint64_t look_us;
    feeds->look_us = 0;
    for (struct reading *reading = feeds->waiting.first; reading != NULL; reading = next) {
        next = reading->link.next;
        if (is_over(partition, reading, &look_us)) {
            LIST_REMOVE(&feeds->waiting, reading, link);
            reading->is_parked = false;
            LIST_APPEND(&feeds->awake, reading, link);
        } else {
            look_at(feeds, look_us);
        }
    }
}

struct reading *feeds_wake(struct partition *partition)
{
    struct feeds *feeds = &partition->feeds;
    if (feeds->look_us != 0 && partition->replica->now_us >= feeds->look_us)
        look(partition);
    struct reading *reading = feeds->awake.first;
    if (reading != NULL)
        LIST_REMOVE(&feeds->awake, reading, link);
    return reading;
}

void feeds_answered(struct partition *partition, const struct job *job)
{
    const uint64_t now_us = partition->replica->now_us;
    partition->feeds.asked = NULL;
    partition->feeds.due_us = now_us + (now_us - job->submitted_us);
}

struct reading *feeds_drop(struct partition *partition)
{
    struct feeds *feeds = &partition->feeds;
    struct reading *reading = feeds->ready.first;
    if (reading != NULL) {
        LIST_REMOVE(&feeds->ready, reading, link);
        return reading;
    }
    reading = feeds->waiting.first;
    if (reading != NULL)
        LIST_REMOVE(&feeds->waiting, reading, link);
    return reading;
}

uint64_t feeds_deadline_us(const struct partition *partition)
{
    const struct feeds *feeds = &partition->feeds;
    const bool is_due = feeds->asked == NULL && next_to_serve(partition) != NULL;
    const uint64_t due_us = is_due ? feeds->due_us : UINT64_MAX;
    return feeds->look_us != 0 && feeds->look_us < due_us ? feeds->look_us : due_us;
}
