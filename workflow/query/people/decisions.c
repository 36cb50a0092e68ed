#include "workflow/query/people/decisions.h"

#include "proto/value/counted.h"
#include "workflow/query/people/history_visit.h"
#include "workflow/run/forms/past_decision.h"
#include "workflow/run/state/human.h"

enum { DECISIONS_MAX = 100 };

struct decided {
    uint32_t step;
    struct bytes task, items;
    struct bytes output;    /* {value, by, at} */
    struct bytes arguments; /* empty until the walk has reached the task's opening */
    struct bytes title;
    bool is_outdated;
};

struct walk {
    const struct query_run *run;
    struct decided decided[DECISIONS_MAX]; /* newest first */
    uint32_t count;
    struct bytes tasks; /* of the definition */
    const struct request_return *returns;
    uint32_t return_count;
    struct missed_deadlines missed;
    struct change_list changes;
    bool is_truncated;
};

/* An operator's edit can renew the title of an open task, so the stored decision has the last. */
static enum pawl_error title_find(struct query *query, const struct query_run *run,
                                  struct bytes task_id, struct decided *decided)
{
    struct human_task task;
    struct id128 owner;
    uint32_t number;
    decided->title = wf_human_title(decided->arguments);
    if (!wf_human_id_parse(task_id, &owner, &number) || !id128_equal(owner, run->id))
        return PAWL_OK;

    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_TAKEN, wf_decision_key(query->arena, owner, number),
                        &schema_human_task, &task);
    if (error == PAWL_OK && task.title.size > 0)
        decided->title = task.title;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* Copies what it keeps, because the event lasts only as long as its record. */
static enum pawl_error event_note(struct query *query, const struct query_run *run,
                                  struct walk *walk, struct journal_event event)
{
    for (uint32_t i = 0; event.kind == EV_HUMAN_TASK_OPENED && i < walk->count; i++) {
        struct decided *decided = &walk->decided[i];
        if (decided->step != event.step || decided->arguments.size > 0)
            continue;
        decided->arguments = arena_copy(query->arena, event.value);
        return title_find(query, run, event.detail, decided);
    }
    if (event.kind != EV_STEP_COMPLETED || !bytes_equal(event.type, BYTES_LITERAL("pawl.human")))
        return PAWL_OK;

    if (walk->count == DECISIONS_MAX) {
        walk->is_truncated = true;
        return PAWL_OK;
    }
    TRY(query_event_value(query, run, &event));
    if (value_map_string(event.value, BYTES_LITERAL("by")).size == 0) /* it was skipped */
        return PAWL_OK;

    const struct decided decided = {.step = event.step,
                                    .task = arena_copy(query->arena, event.task),
                                    .items = arena_copy(query->arena, event.items),
                                    .output = arena_copy(query->arena, event.value),
                                    .is_outdated =
                                        returns_outdate(walk->returns, event.task, event.items)};
    walk->decided[walk->count++] = decided;
    return PAWL_OK;
}

static enum pawl_error exit_note(struct query *query, struct walk *walk,
                                 const struct journal_event *event, uint64_t time_us)
{
    const struct request_return *before = walk->returns;
    if (walk->return_count == DECISIONS_MAX) {
        walk->is_truncated = true;
        return PAWL_OK;
    }

    TRY(return_note(query, walk->tasks, event, time_us, &walk->returns));
    walk->return_count += walk->returns != before;
    return PAWL_OK;
}

static enum pawl_error record_note(struct query *query, const struct journal_record *record,
                                   struct history_visit *visit)
{
    struct walk *walk = visit->state;
    const struct journal_event *events = record->events.elements;
    for (size_t k = record->events.count; k-- > 0;) {
        TRY(exit_note(query, walk, &events[k], record->time_us));
        TRY(event_note(query, walk->run, walk, events[k]));
        TRY(missed_deadlines_note(query, record, k, &walk->missed));
    }
    return change_list_note(query, record, &walk->changes);
}

static enum pawl_error history_walk(struct query *query, struct walk *walk)
{
    struct history_visit visit = {.visit = record_note, .state = walk};
    TRY(history_visit_run(query, walk->run, &visit));

    walk->is_truncated |= visit.is_truncated || walk->changes.is_truncated;
    /* Without its opening, a decision has neither a title nor a form. */
    for (uint32_t i = 0; i < walk->count; i++)
        if (walk->decided[i].arguments.size == 0) {
            walk->count = i;
            walk->is_truncated = true;
        }
    return PAWL_OK;
}

static void decision_pack(struct buffer *out, const struct decided *decided, uint32_t round)
{
    const struct counted decision = counted_map(out);
    pack_pair_string(out, "title", decided->title);
    pack_pair_string(out, "actor", value_map_string(decided->output, BYTES_LITERAL("by")));
    pack_pair_string(out, "decidedAt", value_map_string(decided->output, BYTES_LITERAL("at")));
    pack_pair_unsigned(out, "round", round);
    pack_optional_flag(out, "outdated", decided->is_outdated);
    wf_answer_pack(out, decided->arguments, value_member(decided->output, "value"));
    counted_close(decision);
}

/* Returns whether one of the older decisions below `end` is of the same task and item. */
static bool is_repeated(const struct walk *walk, uint32_t at, uint32_t end)
{
    for (uint32_t i = at + 1; i < end; i++)
        if (bytes_equal(walk->decided[i].task, walk->decided[at].task) &&
            bytes_equal(walk->decided[i].items, walk->decided[at].items))
            return true;
    return false;
}

enum pawl_error decisions_find(struct query *query, const struct query_run *run, struct bytes tasks,
                               struct request_history *history_out)
{
    struct walk *walk = ARENA_NEW(query->arena, struct walk);
    walk->tasks = tasks;
    walk->run = run;
    TRY(history_walk(query, walk));

    const size_t begin = query->scratch->size;
    pack_array(query->scratch, walk->count);
    for (uint32_t i = walk->count, round = 1, round_end = walk->count; i-- > 0;) {
        if (is_repeated(walk, i, round_end)) {
            round++;
            round_end = i + 1;
        }
        decision_pack(query->scratch, &walk->decided[i], round);
    }
    history_out->returns = walk->returns;
    history_out->missed = walk->missed;
    history_out->changes = walk->changes.oldest;
    history_out->is_truncated = walk->is_truncated;
    return query_answer_take(query, begin, &history_out->decisions);
}
