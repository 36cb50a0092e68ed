/* An event of the journal as answers tell it. */
#include "workflow/query/scan/answer.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/time/time.h"

enum pawl_error query_event_value(struct query *query, const struct query_run *run,
                                  struct journal_event *event)
{
    if (event->value_number == 0)
        return PAWL_OK;
    enum pawl_error error =
        query_value(query, run->id, &run->row.values, event->value_number, &event->value);
    return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
}

enum pawl_error query_event_turn(struct query *query, const struct query_run *run,
                                 struct journal_event *event)
{
    if (event->kind != EV_TURN_ACCEPTED)
        return PAWL_OK;
    const enum pawl_error error =
        changes_get(&query->rows, TABLE_TAKEN, key_code_turn(query->arena, run->id, event->attempt),
                    &event->value);
    return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
}

/* Earlier releases deleted the result of a completed child when its parent compensated it. */
static bool may_lack_result(const struct query_run *run, const struct journal_event *event)
{
    const uint8_t status = run->row.status;
    const bool was_compensated =
        run->row.parent.depth > 0 && status != RUN_COMPLETED && status != RUN_FAULTED;
    return was_compensated &&
           (event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_STEP_COMPLETED);
}

enum pawl_error query_event_shown(struct query *query, const struct query_run *run,
                                  struct journal_event *event)
{
    if (event->value_number == 0 || !may_lack_result(run, event))
        return query_event_value(query, run, event);
    const enum pawl_error error =
        query_value(query, run->id, &run->row.values, event->value_number, &event->value);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    event->detail = BYTES_LITERAL("an earlier release of pawl did not keep this value");
    return PAWL_OK;
}

/* ---- fields ---- */

struct writer {
    struct buffer *out;
    const struct journal_event *event;
    uint32_t pair_count;
};

/* Starts a pair, and returns the buffer for its value. */
static struct buffer *pair_begin(struct writer *writer, const char *name)
{
    writer->pair_count++;
    pack_text(writer->out, name);
    return writer->out;
}

static void number_write(struct writer *writer, const char *name, uint64_t number)
{
    if (number != 0)
        pack_unsigned(pair_begin(writer, name), number);
}

static void time_write(struct writer *writer, const char *name, uint64_t time_us)
{
    if (time_us != 0)
        time_pack(time_us, pair_begin(writer, name));
}

static void id_write(struct writer *writer, const char *name, struct id128 id)
{
    if (id128_is_none(id))
        return;
    pack_pair_id(writer->out, name, id);
    writer->pair_count++;
}

static void fence_write(struct writer *writer, struct msg_fence fence)
{
    number_write(writer, "term", fence.term);
    number_write(writer, "index", fence.index);
    if (fence.index != 0)
        pack_unsigned(pair_begin(writer, "ordinal"), fence.ordinal);
}

static void text_write(struct writer *writer, const char *name, struct bytes text)
{
    if (text.size > 0)
        pack_string(pair_begin(writer, name), text);
}

static void detail_write(struct writer *writer, const char *name, struct bytes text)
{
    text_write(writer, writer->event->kind == EV_WORKFLOW_STARTED ? "traceparent" : name, text);
}

static void packed_write(struct writer *writer, const char *name, struct bytes value)
{
    if (value.size > 0)
        pack_value(pair_begin(writer, name), value);
}

static void effect_write(struct writer *writer, const char *name, uint8_t effect)
{
    if (step_effect_name(effect) != NULL)
        pack_text(pair_begin(writer, name), step_effect_name(effect));
}

static void effect_flag_write(struct writer *writer, const char *name, bool flag)
{
    if (step_effect_name(writer->event->effect) != NULL)
        pack_bool(pair_begin(writer, name), flag);
}

#define WRITE_U32                         number_write
#define WRITE_TIME                        time_write
#define WRITE_ID                          id_write
#define WRITE_FENCE(writer, names, fence) fence_write(writer, fence)
#define WRITE_TEXT                        text_write
#define WRITE_DETAIL                      detail_write
#define WRITE_PACKED                      packed_write
#define WRITE_EFFECT                      effect_write
#define WRITE_EFFECT_FLAG                 effect_flag_write

#define IF_SHOWN(...)   __VA_ARGS__
#define IF_MASKED(...)  __VA_ARGS__
#define IF_BY_KIND(...) __VA_ARGS__
#define IF_INTERNAL(...)

enum {
    POSITION_COUNT = 0
#define EVENT_FIELD(member, number, type, privacy, ...) IF_##privacy(+1)
#include "workflow/rows/event_fields.def"
};

/* Returns the number of pairs. A position that is used twice or leaves a gap does not compile. */
static uint32_t fields_pack(struct buffer *out, const struct journal_event *event)
{
    struct writer writer = {.out = out, .event = event};
#pragma GCC unroll 32
    for (unsigned next = 1; next <= POSITION_COUNT; next++) {
        switch (next) {
#define EVENT_FIELD(member, number, type, privacy, position, name, replay)                         \
    IF_##privacy(case position : static_assert(position >= 1 && position <= POSITION_COUNT);       \
                 WRITE_##type(&writer, name, event->member); break;)
#include "workflow/rows/event_fields.def"
        }
    }
    return writer.pair_count;
}

void query_event_begin(struct buffer *out, const struct journal_event *event, uint64_t time_us)
{
    pack_text(out, "event");
    pack_text(out, event_name(event->kind));
    pack_text(out, "time");
    time_pack(time_us, out);
}

enum pawl_error query_event_pairs(struct query *query, const struct journal_event *event,
                                  struct bytes *pairs_out, uint32_t *count_out)
{
    const size_t begin = query->scratch->size;
    *count_out = fields_pack(query->scratch, event);
    *pairs_out = bytes_of(NULL, 0);
    return *count_out > 0 ? query_answer_take(query, begin, pairs_out) : PAWL_OK;
}
