/* The past of a run up to a step, for another run that is to go on from there: its records, walked
 * back from the newest, which the decision could not read by itself. What was undone behind the
 * step is told too: nobody can count on it any more. */
#include "proto/memory/arena_try.h"
#include "workflow/query/scan/answer.h"

#include "proto/base/array.h"
#include "proto/base/suggestion.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/details.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/problem.h"
#include "workflow/rows/past.h"

struct search {
    struct query *query;
    const struct query_run *run;
    struct bytes wanted;  /* name, pointer or number of the step */
    uint32_t step;        /* that was meant, and whose first attempt is looked for; 0: not found */
    struct bytes *undone; /* tasks, behind the step */
    size_t undone_count, undone_capacity;
    struct journal_event *later; /* events received or taken after the step, the newest first */
    size_t later_count, later_capacity;
    struct journal_record *records; /* the newest first */
    size_t record_count, record_capacity, bytes;
    struct suggestion suggestion;
    struct past past;
};

static struct bytes name_in(struct bytes pointer)
{
    size_t begin = pointer.size;
    while (begin > 0 && pointer.data[begin - 1] != '/')
        begin--;
    return begin == 0 ? pointer : bytes_of(pointer.data + begin, pointer.size - begin);
}

static bool is_number(struct bytes text, uint32_t number)
{
    uint64_t value;
    return query_number_take(&text, UINT32_MAX, &value) && text.size == 0 && value == number;
}

/* A task of those that leave a mark where they begin. */
static bool is_beginning(const struct journal_event *event)
{
    return (event->kind == EV_STEP_SCHEDULED && event->detail.size == 0) ||
           event->kind == EV_WAIT_STARTED || event->kind == EV_TASK_COMPLETED ||
           event->kind == EV_LISTEN_STARTED || event->kind == EV_EVENT_EMITTED;
}

/* What the past ends before. Of a step that was tried several times it is the first attempt. */
static bool is_cut(struct search *search, const struct journal_event *event)
{
    const struct bytes name = name_in(event->task);
    if (!is_beginning(event))
        return false;
    if (search->step == 0) {
        suggestion_offer(&search->suggestion, search->wanted, name);
        if (!bytes_equal(search->wanted, event->task) && !bytes_equal(search->wanted, name) &&
            !is_number(search->wanted, event->step))
            return false;
        search->step = event->step;
    }
    return event->step == search->step && event->attempt <= 1;
}

/* ---- what was undone ---- */

/* Where the task stands among them; their count: it does not. */
static size_t undone_find(const struct search *search, struct bytes task)
{
    size_t i = 0;
    while (i < search->undone_count && !bytes_equal(search->undone[i], task))
        i++;
    return i;
}

/* The record of the event is about to be discarded, so its texts are copied. */
static enum pawl_error later_keep(struct search *search, const struct journal_event *event)
{
    struct arena *arena = search->query->arena;
    ARENA_RESERVE(arena, &search->later, &search->later_capacity, search->later_count + 1);
    struct journal_event *kept = &search->later[search->later_count++];
    *kept = *event;
    if (event->kind == EV_EVENT_TAKEN)
        kept->value = value_null;
    return journal_event_own(kept, arena);
}

static enum pawl_error fork_look(struct search *search, struct bytes fork)
{
    struct past *past = &search->past;
    if (!value_map_is_true(fork, BYTES_LITERAL("undoes")))
        (void)id128_parse(value_map_string(fork, BYTES_LITERAL("from")), &past->keeper);
    past->origin = arena_copy(search->query->arena, fork);
    return PAWL_OK;
}

static enum pawl_error later_look(struct search *search, const struct journal_event *event)
{
    struct query *query = search->query;
    const bool is_undo = event->kind == EV_STEP_SCHEDULED && event->detail.size > 0;
    if (event->kind == EV_EVENT_RECEIVED || event->kind == EV_EVENT_TAKEN ||
        event->kind == EV_EVENT_FORWARDED)
        return later_keep(search, event);
    if (event->kind == EV_CONTROLLED && bytes_equal(event->type, BYTES_LITERAL("fork")))
        return fork_look(search, event->value);
    if (!is_undo || undone_find(search, event->task) < search->undone_count)
        return PAWL_OK;
    ARENA_RESERVE(query->arena, &search->undone, &search->undone_capacity,
                  search->undone_count + 1);
    search->undone[search->undone_count++] = arena_copy(query->arena, event->task);
    return PAWL_OK;
}

/* ---- signals ---- */

/* Whether the two tasks are in different branches of one `fork` task. */
static bool are_concurrent(struct bytes a, struct bytes b)
{
    const struct bytes branches = BYTES_LITERAL("/fork/branches/");
    size_t shared = 0;
    while (shared < a.size && shared < b.size && a.data[shared] == b.data[shared])
        shared++;
    while (shared > 0 && a.data[shared - 1] != '/')
        shared--;
    return shared >= branches.size &&
           bytes_equal(bytes_of(a.data + shared - branches.size, branches.size), branches);
}

struct signal_search {
    struct bytes *consumed; /* ids of the events that the step or a later task has taken */
    size_t consumed_count, consumed_capacity, signal_capacity;
    struct journal_event *signals;
};

static enum pawl_error signals_reject(struct search *search)
{
    return query_fail(search->query, PAWL_E_LIMIT,
                      REASON_WITH(search->query->arena, FORK_TOO_MANY_SIGNALS,
                                  named_text("task", search->past.task)),
                      "the run received too many signals after '%.*s' to pass them on; the "
                      "limit is %d signals and %zu MiB; no workflow was started; choose a later "
                      "step, or start a new workflow",
                      TEXT_OF(search->past.task), ARRIVALS_MAX, PAST_BYTES_MAX >> 20);
}

/* Newest events first, so a signal is seen to be taken before it is seen to be received. */
static enum pawl_error signal_look(struct search *search, struct signal_search *found,
                                   struct journal_event event)
{
    struct arena *arena = search->query->arena;
    struct list *signals = &search->past.signals.events;
    if (event.kind == EV_EVENT_FORWARDED || event.kind == EV_EVENT_DROPPED ||
        (event.kind == EV_EVENT_TAKEN && !are_concurrent(event.task, search->past.task))) {
        ARENA_RESERVE(arena, &found->consumed, &found->consumed_capacity,
                      found->consumed_count + 1);
        found->consumed[found->consumed_count++] = event.detail;
    }
    if (event.kind != EV_EVENT_RECEIVED)
        return PAWL_OK;
    for (size_t i = found->consumed_count; i-- > 0;)
        if (bytes_equal(found->consumed[i], event.detail))
            return PAWL_OK;
    TRY(query_event_value(search->query, search->run, &event));
    event.value_number = 0;
    search->bytes += event.value.size;
    if (signals->count == ARRIVALS_MAX || search->bytes > PAST_BYTES_MAX)
        return signals_reject(search);
    ARENA_RESERVE(arena, &found->signals, &found->signal_capacity, signals->count + 1);
    found->signals[signals->count++] = event;
    signals->elements = found->signals;
    return PAWL_OK;
}

/* An open run keeps its signals. A finished one passes them on. */
static enum pawl_error signals_collect(struct search *search)
{
    struct signal_search found = {.consumed_count = 0};
    if (search->wanted.size > 0 && !run_status_is_open(search->run->row.status) &&
        search->run->row.backlog.count > 0) /* which its history does not have */
        return signals_reject(search);
    for (size_t i = 0; i < search->later_count && !run_status_is_open(search->run->row.status); i++)
        TRY(signal_look(search, &found, search->later[i]));
    return PAWL_OK;
}

/* ---- records ---- */

/* It may have come of what was deployed then, which nothing else tells. */
static bool is_refusal(const struct journal_event *event)
{
    return event->kind == EV_TASK_FAULTED &&
           problem_is(value_map_string(event->value, BYTES_LITERAL("type")), PROBLEM_CONFIGURATION);
}

/* The result depended on the credentials, or the unknown outcomes, of that time. */
static bool is_lookup(const struct journal_event *event)
{
    return event->kind == EV_TASK_COMPLETED &&
           (bytes_equal(event->detail, BYTES_LITERAL(DETAIL_PEOPLE)) ||
            bytes_equal(event->detail, BYTES_LITERAL(DETAIL_SETTLE)));
}

static size_t counted_bytes(const struct search *search, const struct journal_event *event)
{
    if (search->query->level >= LEVEL_WHOLE_EVENTS)
        return journal_event_bytes(event);
    return event->value.size + event->task.size + event->warning.size + event->original_task.size;
}

/* Values of what only followed are not needed. That of an incident identifies its doubt. */
static enum pawl_error values_fill(struct search *search, struct journal_record *record)
{
    struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < record->events.count; i++) {
        if (event_is_from_outside(&events[i]) || events[i].kind == EV_STEP_SKIPPED ||
            events[i].kind == EV_INCIDENT_RAISED)
            TRY(query_event_value(search->query, search->run, &events[i]));
        else if (!is_refusal(&events[i]) && !is_lookup(&events[i]))
            events[i].value = bytes_of(NULL, 0);
        TRY(query_event_turn(search->query, search->run, &events[i]));
        events[i].value_number = 0;
        search->bytes += 64 + counted_bytes(search, &events[i]);
    }
    return PAWL_OK;
}

static enum pawl_error record_add(struct search *search, const struct journal_record *record)
{
    struct query *query = search->query;
    ARENA_RESERVE(query->arena, &search->records, &search->record_capacity,
                  search->record_count + 1);
    struct journal_record *added = &search->records[search->record_count++];
    *added = *record;
    TRY(values_fill(search, added));

    /* A whole history never becomes an entry, so only the memory of its reader limits it. */
    if (search->wanted.size == 0 ||
        (search->record_count <= PAST_RECORDS_MAX && search->bytes <= PAST_BYTES_MAX))
        return PAWL_OK;
    return query_fail(query, PAWL_E_LIMIT, REASON(FORK_TOO_LARGE),
                      "the history before that step is too large to fork; the limit is %d records "
                      "and %zu MiB; choose an earlier step, or move the run",
                      PAST_RECORDS_MAX, PAST_BYTES_MAX >> 20);
}

/* Newest events first, up to the step that is meant; then its record is the newest of the past. */
static enum pawl_error record_search(struct search *search, struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    for (size_t i = record->events.count; i-- > 0;) {
        if (is_cut(search, &events[i])) {
            search->past.task = arena_copy(search->query->arena, events[i].task);
            record->events.count = i;
            return PAWL_OK;
        }
        const bool is_skipped = events[i].kind == EV_EVENT_DROPPED &&
                                events->kind == EV_CONTROLLED &&
                                bytes_equal(events->type, BYTES_LITERAL(SKIP_SIGNALS_NAME));
        TRY(is_skipped ? later_keep(search, &events[i]) : later_look(search, &events[i]));
    }
    return PAWL_OK;
}

/* lasting: where the record is kept if it is of the past. */
static enum pawl_error record_take(struct search *search, struct bytes value, struct arena *scan,
                                   struct journal_record *record)
{
    if (search->past.task.size == 0 && search->wanted.size > 0) {
        arena_reset(scan);
        TRY(journal_record_read(value, scan, record));
        TRY(record_search(search, record));
        if (search->past.task.size == 0)
            return PAWL_OK;
        const size_t count = record->events.count;
        TRY(journal_record_read(value, search->query->arena, record));
        record->events.count = count;
    } else {
        TRY(journal_record_read(value, search->query->arena, record));
    }
    return record_add(search, record);
}

static enum pawl_error chain_walk(struct search *search, struct arena *scan)
{
    struct query *query = search->query;
    uint64_t index = search->run->row.last_index;
    uint32_t ordinal = search->run->row.last_ordinal;
    while (index != 0) {
        struct journal_record record;
        struct bytes value;
        const enum pawl_error error = changes_get(
            &query->rows, TABLE_JOURNAL, key_journal(query->arena, index, ordinal), &value);
        if (error == PAWL_E_NOT_FOUND)
            return query_fail(query, PAWL_E_CONFLICT, REASON(HISTORY_NOT_STORED),
                              "the history before that step is no longer stored");
        TRY(error);
        TRY(record_take(search, value, scan, &record));
        index = record.previous_index;
        ordinal = record.previous_ordinal;
    }
    return PAWL_OK;
}

/* ---- the answer ---- */

static enum pawl_error past_complete(struct search *search)
{
    struct query *query = search->query;
    struct past *past = &search->past;
    if (past->task.size == 0 && search->wanted.size > 0)
        return query_fail(query, PAWL_E_CONFLICT, REASON(STEP_NOT_REACHED),
                          "the run has not reached a step '%.*s'%s; its history lists the steps "
                          "that it has reached",
                          TEXT_OF(search->wanted), search->suggestion.text);
    for (size_t i = 0, k = search->record_count; i + 1 < k; i++) { /* the oldest first */
        const struct journal_record record = search->records[i];
        search->records[i] = search->records[--k];
        search->records[k] = record;
    }
    past->records = (struct list){search->records, search->record_count};
    past->undone = (struct list){search->undone, search->undone_count};
    TRY(signals_collect(search));
    if (!search->run->row.has_attributes)
        return PAWL_OK;
    return changes_get(&query->rows, TABLE_ATTRIBUTES, key_run(query->arena, past->run),
                       &past->attributes);
}

enum pawl_error query_past(struct query *query, const struct query_run *run, struct bytes wanted,
                           struct bytes *answer_out)
{
    struct search search = {.query = query,
                            .run = run,
                            .wanted = wanted,
                            .past = {.run = run->id,
                                     .last_index = run->row.last_index,
                                     .last_ordinal = run->row.last_ordinal}};
    struct arena scan = {0};
    ARENA_SCOPED(&scan);
    suggestion_begin(&search.suggestion);
    TRY(chain_walk(&search, &scan));
    TRY(past_complete(&search));
    *answer_out = codec_encode_in(query->arena, &schema_past, &search.past);
    return answer_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
