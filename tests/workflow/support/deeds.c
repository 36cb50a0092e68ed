#include "tests/workflow/support/deeds.h"

#include <assert.h>
#include <stdlib.h>

#include "workflow/rows/state.h"

enum { RUN_TEXT_BYTES = 36 }; /* with which a key begins */

/* What stands at a '/', which moves behind it. */
static struct bytes part_take(struct bytes *pointer)
{
    const struct bytes rest = bytes_of(pointer->data + 1, pointer->size - 1);
    const uint8_t *slash = memchr(rest.data, '/', rest.size);
    const size_t size = slash == NULL ? rest.size : (size_t)(slash - rest.data);
    *pointer = bytes_of(rest.data + size, rest.size - size);
    return bytes_of(rest.data, size);
}

/* The names on the way to a task, and where one stands in a catch: another version of its
 * definition may have it at another place of its list, or in a list of another kind. */
static struct bytes way_to(struct arena *arena, struct bytes pointer)
{
    struct buffer way = {.limit = 0};
    while (pointer.size > 0) {
        const struct bytes part = part_take(&pointer);
        if (bytes_equal(part, BYTES_LITERAL("catch"))) {
            buffer_append(&way, "/catch", 6);
            continue;
        }
        if (bytes_equal(part, BYTES_LITERAL("fork")) || bytes_equal(part, BYTES_LITERAL("foreach")))
            (void)part_take(&pointer); /* "branches", "do" */
        (void)part_take(&pointer);     /* behind "do", "try" or that */
        const struct bytes name = part_take(&pointer);
        buffer_append(&way, "/", 1);
        buffer_append(&way, name.data, name.size);
    }
    const struct bytes text = arena_copy(arena, buffer_bytes(&way));
    buffer_done(&way);
    return text;
}

void deeds_init(struct deeds *deeds)
{
    *deeds = (struct deeds){.count = 0};
}

void deeds_done(struct deeds *deeds)
{
    free(deeds->handed_out);
    free(deeds->turns);
    arena_done(&deeds->arena);
}

static void add(struct deed **deeds, size_t *count, size_t *capacity, struct deed deed)
{
    if (*count == *capacity) {
        *capacity = *capacity * 2 + 16;
        *deeds = realloc(*deeds, *capacity * sizeof **deeds);
        assert(*deeds != NULL);
    }
    (*deeds)[(*count)++] = deed;
}

/* Between the run and the visit. */
static struct bytes task_of(struct bytes key)
{
    const uint8_t *visit = memrchr(key.data, '/', key.size);
    return bytes_of(key.data + RUN_TEXT_BYTES, (size_t)(visit - key.data) - RUN_TEXT_BYTES);
}

static void deed_completed(struct deeds *deeds, struct id128 run, uint32_t step)
{
    for (size_t i = 0; i < deeds->count; i++)
        if (deeds->handed_out[i].step == step && id128_equal(deeds->handed_out[i].run, run))
            deeds->handed_out[i].is_completed = true;
}

static void turns_note(struct deeds *deeds, struct bytes value)
{
    struct journal_record record;
    struct arena arena = {0};
    enum pawl_error error = journal_record_read(value, &arena, &record);
    assert(error == PAWL_OK);
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count; i++) {
        struct deed turn = {.run = record.run, .decision = deeds->decision};
        if (events[i].kind == EV_TIMER_FIRED)
            turn.key = arena_copy(&deeds->arena, events[i].task);
        const bool was_undone = events[i].kind == EV_UNDO_COMPLETED;
        turn.way = way_to(&deeds->arena, was_undone ? events[i].task : turn.key);
        if (events[i].kind == EV_STEP_COMPLETED)
            deed_completed(deeds, record.run, events[i].step);
        const bool is_asked = events[i].kind == EV_CONTROLLED &&
                              (bytes_equal(events[i].type, BYTES_LITERAL("retry")) ||
                               bytes_equal(events[i].type, BYTES_LITERAL("migrate")));
        if (is_asked)
            turn.key = BYTES_LITERAL("/");
        if (is_asked || was_undone ||
            (turn.key.size > 0 && bytes_equal(events[i].detail, BYTES_LITERAL("retry"))))
            add(&deeds->turns, &deeds->turn_count, &deeds->turn_capacity, turn);
    }
    arena_done(&arena);
}

/* The deed was done in the body of the try that was run again. */
static bool is_inside(const struct deed *deed, const struct deed *retry)
{
    const struct bytes in_catch = BYTES_LITERAL("/catch/");
    if (!bytes_have_prefix(deed->way, retry->way) || deed->way.size == retry->way.size)
        return false;
    const struct bytes rest =
        bytes_of(deed->way.data + retry->way.size, deed->way.size - retry->way.size);
    return rest.data[0] == '/' && !bytes_have_prefix(rest, in_catch);
}

/* What has the key of an old deed now is that deed again. */
static bool may_recur(const struct deeds *deeds, const struct deed *old)
{
    bool is_retried = false;
    if (old->is_compensated)
        return false;
    for (size_t i = 0; i < deeds->turn_count; i++) {
        const struct deed *turn = &deeds->turns[i];
        if (turn->decision <= old->decision || !id128_equal(turn->run, old->run))
            continue;
        if (turn->key.size == 0 && !deeds->has_items && bytes_equal(turn->way, old->way))
            return false; /* it was undone */
        if (turn->key.size == 0)
            continue;
        const bool is_asked = bytes_equal(turn->key, BYTES_LITERAL("/"));
        is_retried = is_retried || (is_asked ? !old->is_completed : is_inside(old, turn));
    }
    return is_retried;
}

static bool is_undo(struct bytes key)
{
    const struct bytes end = BYTES_LITERAL("/undo");
    return key.size > end.size &&
           bytes_equal(bytes_of(key.data + key.size - end.size, end.size), end);
}

static bool deed_check(const struct deeds *deeds, const struct deed *fresh)
{
    for (size_t i = 0; i < deeds->count; i++) {
        const struct deed *old = &deeds->handed_out[i];
        if (bytes_equal(old->key, fresh->key) && old->step != fresh->step && !may_recur(deeds, old))
            return false;
    }
    return true;
}

static void compensation_note(struct deeds *deeds, struct bytes key)
{
    key.size -= strlen("/undo");
    for (size_t i = 0; i < deeds->count; i++)
        deeds->handed_out[i].is_compensated |= bytes_equal(deeds->handed_out[i].key, key);
}

bool deeds_follow(struct deeds *deeds, const struct decision *decision)
{
    bool is_sound = true;
    deeds->decision++;
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL && !decision->writes[i].is_deleted)
            turns_note(deeds, decision->writes[i].value);
    for (size_t i = 0; i < decision->handout_count; i++) {
        const struct msg_handout *handout = &decision->handouts[i].handout;
        struct deed fresh = {.run = handout->run,
                             .step = handout->step,
                             .key = arena_copy(&deeds->arena, handout->idempotency_key),
                             .decision = deeds->decision};
        if (is_undo(fresh.key) && deeds->has_items)
            compensation_note(deeds, fresh.key);
        if (is_undo(fresh.key))
            continue;
        fresh.way = way_to(&deeds->arena, task_of(fresh.key));
        is_sound = is_sound && deed_check(deeds, &fresh);
        add(&deeds->handed_out, &deeds->count, &deeds->capacity, fresh);
    }
    return is_sound;
}
