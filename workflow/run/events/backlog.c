#include "workflow/run/events/backlog.h"

#include <assert.h>
#include <string.h>

#include "proto/messages/peer_messages.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/events/signal_ids.h"

enum {
    QUEUES_MAX = 64,
    READ_AHEAD_ROWS = 64,
    REST_BYTES_MAX = 512 << 10, /* of a backlog that one decision moves into the header */
    DROPPED_ROWS_MAX = 64,      /* of one decision, like the next */
    DROPPED_BYTES_MAX = 512 << 10,
};

/* The ordinal of a signal's number is its position above this, and so follows all of its entry. */
static constexpr uint32_t POSITIONS_MAX = UINT32_MAX / 2;

static struct backlog_queue *queues_of(const struct backlog *backlog)
{
    return backlog->queues.elements;
}

static struct bytes type_of(struct bytes event)
{
    return value_map_string(event, BYTES_LITERAL("type"));
}

/* ---- joining ---- */

static struct backlog_queue *queue_find(const struct backlog *backlog, struct bytes type,
                                        bool is_starting)
{
    for (size_t i = 0; i < backlog->queues.count; i++)
        if (queues_of(backlog)[i].is_starting == is_starting &&
            bytes_equal(queues_of(backlog)[i].type, type))
            return &queues_of(backlog)[i];
    return nullptr;
}

bool wf_header_is_full(const struct run *run)
{
    return run->row.arrivals.count >= ARRIVALS_MAX || run_backlog(&run->row) != nullptr;
}

bool wf_backlog_has_room(const struct decide *decide, const struct run *run, struct bytes event,
                         bool is_starting)
{
    const struct backlog *backlog = run_backlog(&run->row);
    if (decide->context->level < LEVEL_HIGHER_LIMITS || run_signal_count(&run->row) >= SIGNALS_MAX)
        return false;

    return backlog == nullptr || (backlog->last < POSITIONS_MAX &&
                                  (backlog->queues.count < QUEUES_MAX ||
                                   queue_find(backlog, type_of(event), is_starting) != nullptr));
}

static struct backlog_queue *queue_add(struct decide *decide, struct backlog *backlog,
                                       struct backlog_queue queue)
{
    const size_t count = backlog->queues.count;
    struct backlog_queue *queues = arena_room(decide->arena, (count + 1) * sizeof *queues);

    if (count > 0)
        memcpy(queues, backlog->queues.elements, count * sizeof *queues);
    queues[count] = queue;
    backlog->queues = (struct list){queues, count + 1};
    return &queues[count];
}

enum pawl_error wf_backlog_add(struct decide *decide, struct run *run, struct waiting_signal signal,
                               bool is_starting)
{
    assert(run->reliving == nullptr && wf_backlog_has_room(decide, run, signal.event, is_starting));

    struct backlog *backlog = run_backlog(&run->row);
    if (backlog == nullptr) {
        backlog = ARENA_NEW(decide->arena, struct backlog);
        run->row.backlog = (struct list){backlog, 1};
    }

    signal.position = ++backlog->last;
    signal.index = decide->context->index;
    signal.at_us = decide->context->now_us;
    struct backlog_queue *queue = queue_find(backlog, type_of(signal.event), is_starting);
    if (queue == nullptr)
        queue = queue_add(decide, backlog,
                          (struct backlog_queue){.id = wf_id_make(decide),
                                                 .type = type_of(signal.event),
                                                 .is_starting = is_starting,
                                                 .head = signal.position,
                                                 .head_index = signal.index});
    const struct bytes value = wf_encode(decide, &schema_waiting_signal, &signal);

    queue->count++;
    queue->bytes += value.size;
    run->row.stored_bytes += value.size;
    backlog->is_initial &= !is_starting;
    return changes_put_new(&decide->changes, TABLE_TAKEN,
                           key_waiting_signal(decide->arena, queue, signal.position), value);
}

/* ---- leaving ---- */

/* An inherited signal counts as sent when its run started, like the forwarded ones before it. */
static struct event_number number_of(const struct backlog *backlog, uint64_t index,
                                     uint32_t position)
{
    return (struct event_number){index > backlog->inherited_index ? index
                                                                  : backlog->inherited_index,
                                 POSITIONS_MAX + position};
}

/* Replaces `found` if the queue has an older signal from the position `from` on. */
static enum pawl_error queue_search(struct decide *decide, const struct backlog *backlog,
                                    struct backlog_queue *queue, uint32_t from,
                                    struct found_signal *found)
{
    struct row rows[READ_AHEAD_ROWS];
    size_t count;
    from = from > queue->head ? from : queue->head;
    const enum pawl_error error = backlog_scan(&decide->changes, queue, from, 1, rows, &count);
    if (error == PAWL_E_NOT_LOADED) /* the same load brings those that follow */
        (void)!backlog_scan(&decide->changes, queue, from, READ_AHEAD_ROWS, rows, &count);
    TRY(error);
    if (count == 0)
        return PAWL_OK;

    struct waiting_signal signal;
    TRY(wf_decode(decide, &schema_waiting_signal, rows[0].value, &signal));
    if (found->queue == nullptr || signal.position < found->signal.position)
        *found = (struct found_signal){
            queue, signal, number_of(backlog, signal.index, signal.position), rows[0].value.size};
    return PAWL_OK;
}

/* Returns 0 if no listen waits. */
static uint64_t listeners_sum(const struct listeners *listeners)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < listeners->count; i++) {
        uint8_t number[4];
        be32_put(number, listeners->all[i].listening.number);
        if (listeners->all[i].is_waiting)
            sum += wf_sum(0, bytes_of(number, sizeof number));
    }
    return sum;
}

bool wf_backlog_is_unseen(const struct run *run, const struct listeners *listeners)
{
    const struct backlog *backlog = run_backlog(&run->row);
    const uint64_t sum = backlog != nullptr ? listeners_sum(listeners) : 0;
    return sum != 0 && (sum != backlog->listeners_sum || backlog->declined < backlog->last);
}

static bool may_be_wanted(const struct run *run, const struct listeners *listeners,
                          struct bytes type)
{
    for (size_t i = 0; i < listeners->count; i++) {
        const struct task *task = wf_run_task(run, listeners->all[i].frame);
        for (uint32_t k = 0; k < task->filter_count && listeners->all[i].is_waiting; k++)
            if (task->filters[k].type.size == 0 || bytes_equal(task->filters[k].type, type))
                return true;
    }
    return false;
}

enum pawl_error wf_backlog_find_unseen(struct decide *decide, struct run *run,
                                       const struct listeners *listeners,
                                       struct found_signal *found_out)
{
    struct backlog *backlog = run_backlog(&run->row);
    *found_out = (struct found_signal){};
    if (!wf_backlog_is_unseen(run, listeners))
        return PAWL_OK;

    const uint64_t sum = listeners_sum(listeners);
    if (backlog->listeners_sum != sum)
        backlog->declined = 0;
    backlog->listeners_sum = sum;

    for (size_t i = 0; i < backlog->queues.count; i++)
        if (may_be_wanted(run, listeners, queues_of(backlog)[i].type))
            TRY(queue_search(decide, backlog, &queues_of(backlog)[i], backlog->declined + 1,
                             found_out));
    if (found_out->queue == nullptr)
        backlog->declined = backlog->last;
    return PAWL_OK;
}

static struct backlog_queue *oldest_queue(const struct run *run, bool must_be_awaited)
{
    const struct backlog *backlog = run_backlog(&run->row);
    struct backlog_queue *oldest = nullptr;
    for (size_t i = 0; backlog != nullptr && i < backlog->queues.count; i++) {
        struct backlog_queue *queue = &queues_of(backlog)[i];
        if ((!must_be_awaited || code_awaits_type(run_code(&run->row), queue->type)) &&
            (oldest == nullptr || queue->head < oldest->head))
            oldest = queue;
    }
    return oldest;
}

struct event_number wf_backlog_awaited(const struct run *run)
{
    const struct backlog_queue *queue = oldest_queue(run, true);
    return queue != nullptr ? number_of(run_backlog(&run->row), queue->head_index, queue->head)
                            : EVENT_NOWHERE;
}

enum pawl_error wf_backlog_find_awaited(struct decide *decide, struct run *run,
                                        struct found_signal *found_out)
{
    struct backlog_queue *queue = oldest_queue(run, true);
    *found_out = (struct found_signal){};
    return queue != nullptr ? queue_search(decide, run_backlog(&run->row), queue, 0, found_out)
                            : PAWL_OK;
}

static bool fits_into_header(const struct run *run)
{
    const struct backlog *backlog = run_backlog(&run->row);
    uint64_t bytes = 0;
    for (size_t i = 0; backlog != nullptr && i < backlog->queues.count; i++)
        bytes += queues_of(backlog)[i].bytes;
    return backlog != nullptr && bytes <= REST_BYTES_MAX &&
           run_signal_count(&run->row) <= ARRIVALS_MAX;
}

enum pawl_error wf_backlog_find_rest(struct decide *decide, struct run *run,
                                     struct found_signal *found_out)
{
    *found_out = (struct found_signal){};
    if (!fits_into_header(run))
        return PAWL_OK;
    return queue_search(decide, run_backlog(&run->row), oldest_queue(run, false), 0, found_out);
}

enum pawl_error wf_backlog_expect(struct decide *decide, const struct run *run)
{
    return fits_into_header(run) ? wf_look_later(decide, run) : PAWL_OK;
}

enum pawl_error wf_backlog_remove(struct decide *decide, struct run *run,
                                  const struct found_signal *found)
{
    struct backlog *backlog = run_backlog(&run->row);
    struct backlog_queue *queue = found->queue;
    const uint32_t position = found->signal.position;
    TRY(changes_delete(&decide->changes, TABLE_TAKEN,
                       key_waiting_signal(decide->arena, queue, position)));
    run->row.stored_bytes -= found->row_bytes;
    queue->bytes -= found->row_bytes;

    if (--queue->count == 0) {
        *queue = queues_of(backlog)[--backlog->queues.count];
        run->row.backlog.count = backlog->queues.count > 0;
    } else if (position == queue->head) {
        struct found_signal next = {};
        TRY(queue_search(decide, backlog, queue, position + 1, &next));
        if (next.queue == nullptr)
            return PAWL_E_CORRUPT;
        queue->head = next.signal.position;
        queue->head_index = next.signal.index;
    }
    return PAWL_OK;
}

/* ---- whole queues ---- */

bool wf_backlog_has_mode(const struct run_row *row, enum signal_mode mode)
{
    const struct backlog *backlog = run_backlog(row);
    if (backlog == nullptr || backlog->is_initial != (mode == SIGNAL_INITIAL))
        return false;

    for (size_t i = 0; i < backlog->queues.count; i++)
        if (queues_of(backlog)[i].is_starting)
            return true;
    return false;
}

enum pawl_error wf_backlog_split(struct decide *decide, struct run_row *row,
                                 struct queue_selection selection, struct backlog **part_out)
{
    struct backlog *backlog = run_backlog(row);
    *part_out = nullptr;
    if (backlog == nullptr)
        return PAWL_OK;

    struct backlog *part = ARENA_NEW(decide->arena, struct backlog);
    *part = *backlog;
    part->queues = (struct list){nullptr, 0};

    size_t kept = 0;
    for (size_t i = 0; i < backlog->queues.count; i++) {
        const struct backlog_queue queue = queues_of(backlog)[i];
        if (!(queue.is_starting ? selection.starting : selection.plain) ||
            (selection.type.size > 0 && !bytes_equal(selection.type, queue.type))) {
            queues_of(backlog)[kept++] = queue;
            continue;
        }

        queue_add(decide, part, queue);
        row->stored_bytes -= queue.bytes;
        *part_out = part;
    }
    backlog->queues.count = kept;
    row->backlog.count = kept > 0;
    return PAWL_OK;
}

void wf_backlog_keep_order(const struct decide *decide, const struct backlog *part,
                           struct event_number number, struct run *run)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    if (part == nullptr || number.ordinal <= POSITIONS_MAX || WF_MUTANT(BACKLOG_OVERTAKEN))
        return;

    for (size_t i = 0; i < part->queues.count; i++) {
        const struct backlog_queue *queue = &queues_of(part)[i];
        if (event_number_is_before(number_of(part, queue->head_index, queue->head), number))
            arrivals[run->row.arrivals.count - 1].number =
                (struct event_number){decide->context->index, number.ordinal};
    }
}

enum pawl_error wf_backlog_first_sender(struct decide *decide, const struct backlog *part,
                                        struct starter_id *sender_out)
{
    struct backlog_queue *queues = part->queues.elements;
    struct found_signal found = {};
    for (size_t i = 0; i < part->queues.count; i++)
        TRY(queue_search(decide, part, &queues[i], 0, &found));

    *sender_out = found.signal.sender;
    return PAWL_OK;
}

void wf_backlog_inherit(const struct decide *decide, struct run *run, struct backlog *part)
{
    if (part == nullptr || WF_MUTANT(BACKLOG_LOST))
        return;
    assert(run->is_new && run_backlog(&run->row) == nullptr);

    part->inherited_index = decide->context->index;
    part->listeners_sum = 0;
    for (size_t i = 0; i < part->queues.count; i++)
        run->row.stored_bytes += queues_of(part)[i].bytes;
    run->row.backlog = (struct list){part, 1};
}

/* ---- dropping ---- */

struct dropped_backlog {
    struct backlog backlog;
    struct bytes namespace_name;
    uint8_t fate; /* enum backlog_fate */
};

static const struct field dropped_fields[] = {
    FIELD(struct dropped_backlog, backlog, 1, FIELD_MESSAGE, .schema = &schema_backlog),
    FIELD(struct dropped_backlog, namespace_name, 2, FIELD_STRING),
    FIELD(struct dropped_backlog, fate, 3, FIELD_U8),
};
static const struct schema schema_dropped =
    SCHEMA("dropped-backlog", struct dropped_backlog, dropped_fields);

static enum pawl_error timer_put(struct decide *decide, struct id128 run, uint32_t number,
                                 const struct dropped_backlog *dropped)
{
    const struct timer_row timer = {.kind = TIMER_BACKLOG,
                                    .row = wf_encode(decide, &schema_dropped, dropped)};
    return wf_timer_row_put(decide, decide->context->now_us, run, number, &timer);
}

enum pawl_error wf_backlog_drop(struct decide *decide, struct id128 run, struct run_row *row,
                                struct queue_selection selection, enum backlog_fate fate)
{
    struct backlog *part;
    TRY(wf_backlog_split(decide, row, selection, &part));
    if (part == nullptr)
        return PAWL_OK;
    return timer_put(decide, run, ++row->timer_last,
                     &(struct dropped_backlog){*part, row->namespace_name, (uint8_t)fate});
}

/* A fork passes on the signals that a finished run has received and not consumed. */
static enum pawl_error drop_record(struct decide *decide, struct run *run,
                                   const struct waiting_signal *signal)
{
    struct journal_event event = {.kind = EV_EVENT_RECEIVED,
                                  .type = type_of(signal->event),
                                  .detail = value_map_string(signal->event, BYTES_LITERAL("id")),
                                  .by = signal->by,
                                  .session = signal->session,
                                  .value = signal->event};
    TRY(wf_journal(decide, run, &event));
    event = (struct journal_event){
        .kind = EV_EVENT_DROPPED, .type = event.type, .detail = event.detail};
    return wf_journal(decide, run, &event);
}

static enum pawl_error signal_drop(struct decide *decide, struct id128 run,
                                   const struct dropped_backlog *dropped,
                                   const struct backlog_queue *queue,
                                   const struct waiting_signal *signal)
{
    if (!WF_MUTANT(BACKLOG_ROW_LEFT))
        TRY(changes_delete(&decide->changes, TABLE_TAKEN,
                           key_waiting_signal(decide->arena, queue, signal->position)));
    if (dropped->fate == BACKLOG_SKIPPED) {
        uint64_t sum[2];
        wf_event_sum(signal->event, sum);
        TRY(changes_delete(&decide->changes, TABLE_TAKEN, key_taken(decide->arena, run, sum)));
    }

    if (dropped->fate != BACKLOG_SKIPPED && !queue->is_starting)
        return PAWL_OK;
    return wf_signal_digest_delete(decide, dropped->namespace_name, signal->digest);
}

/* Drops the oldest signals of the last queue. `run` is NULL unless its history records them. */
static enum pawl_error rows_drop(struct decide *decide, struct id128 id, struct run *run,
                                 struct dropped_backlog *dropped)
{
    struct backlog *backlog = &dropped->backlog;
    struct backlog_queue *queue = &queues_of(backlog)[backlog->queues.count - 1];
    struct row rows[DROPPED_ROWS_MAX];
    size_t count, bytes = 0;
    TRY(backlog_scan(&decide->changes, queue, queue->head,
                     queue->count < DROPPED_ROWS_MAX ? queue->count : DROPPED_ROWS_MAX, rows,
                     &count));
    if (count == 0)
        return PAWL_E_CORRUPT;

    enum pawl_error result = PAWL_OK;
    for (size_t i = 0; i < count && bytes < DROPPED_BYTES_MAX; bytes += rows[i++].value.size) {
        struct waiting_signal signal;
        TRY(wf_decode(decide, &schema_waiting_signal, rows[i].value, &signal));
        const enum pawl_error error = signal_drop(decide, id, dropped, queue, &signal);
        if (error == PAWL_E_NOT_LOADED) /* ask for the others too, so that they load together */
            result = error;
        else
            TRY(error);

        if (run != nullptr)
            TRY(drop_record(decide, run, &signal));
        queue->head = signal.position + 1;
        queue->count--;
    }
    backlog->queues.count -= queue->count == 0;
    return result;
}

enum pawl_error wf_backlog_drop_continue(struct decide *decide, struct id128 id, uint32_t number,
                                         const struct timer_row *timer)
{
    struct dropped_backlog dropped;
    if (codec_decode(&schema_dropped, timer->row, decide->arena, &dropped, nullptr) != PAWL_OK ||
        dropped.backlog.queues.count == 0)
        return PAWL_E_CORRUPT;

    struct run run;
    const enum pawl_error error =
        dropped.fate == BACKLOG_OUTLIVED ? wf_run_load_header(decide, id, &run) : PAWL_E_NOT_FOUND;
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    TRY(rows_drop(decide, id, error == PAWL_OK ? &run : nullptr, &dropped));
    if (dropped.backlog.queues.count > 0)
        TRY(timer_put(decide, id, number, &dropped));
    if (error != PAWL_OK)
        return PAWL_OK;

    TRY(wf_journal_write(decide, &run));
    return wf_header_put(decide, id, &run.row, false);
}
