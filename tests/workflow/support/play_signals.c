/* Signals that start their workflow or wait for a reply, and the model of what becomes of them.
 *
 * 1. A reply answers a signal that asked for one and that its run has consumed, at most once.
 * 2. A run never completes with an unconsumed signal that was sent with start while it was open.
 * 3. Another run receives a forwarded signal in the same decision.
 * 4. A new run receives only unconsumed signals with start from earlier runs.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/workflow/support/author.h"
#include "tests/workflow/support/play.h"

static struct bytes event_make(struct play *play)
{
    char text[24];
    struct buffer event = {.limit = 0};
    pack_map(&event, 3);
    (void)snprintf(text, sizeof text, "s%zu", play->signal_count);
    pack_pair_string(&event, "id", bytes_string(text));
    (void)snprintf(text, sizeof text, "e%u", (unsigned)play_draw(play, AUTHOR_EVENTS));
    pack_pair_string(&event, "type", bytes_string(text));
    pack_text(&event, "data");
    pack_map(&event, 1);
    pack_pair_unsigned(&event, "n", play_draw(play, 4));
    const struct bytes kept = arena_copy(&play->lasting, buffer_bytes(&event));
    buffer_done(&event);
    return kept;
}

void play_signal(struct play *play)
{
    static const char *const ids[] = {"w0", "w1", "w2"};
    static const char *const names[DEFINITIONS] = {"d0", "d1", "d2"};
    const uint64_t target = play_draw(play, DEFINITIONS);
    struct command command = {.kind = CMD_PUBLISH,
                              .request = world_id(++play->request_last),
                              .publish = {.namespace_name = BYTES_LITERAL("test"),
                                          .is_for_run = true,
                                          .workflow_id = bytes_string(ids[target]),
                                          .wants_reply = play_draw(play, 2) == 0}};
    command.publish.event = event_make(play);
    if (!command.publish.wants_reply) {
        command.publish.definition = bytes_string(names[target]);
        command.publish.input = BYTES_LITERAL("\x81\xa1n\x01");
    }
    const struct decision *decision = play_decide(play, &command);
    if (decision->rejection != PAWL_OK)
        return;
    assert(play->signal_count < COMMANDS);
    struct sent_signal *signal = &play->signals[play->signal_count++];
    *signal = (struct sent_signal){
        .wants_reply = command.publish.wants_reply,
        .is_owed = !command.publish.wants_reply &&
                   !value_map_is_true(decision->answer, BYTES_LITERAL("started"))};
    if (!id128_parse(value_map_string(decision->answer, BYTES_LITERAL("run")), &signal->run))
        (void)play_fail(play, "the answer to a signal names no run");
}

static struct sent_signal *signal_find(struct play *play, struct bytes id)
{
    char text[24] = "";
    if (id.size < 2 || id.size >= sizeof text || id.data[0] != 's')
        return NULL;
    memcpy(text, id.data, id.size);
    const size_t index = strtoul(text + 1, NULL, 10);
    return index < play->signal_count ? &play->signals[index] : NULL;
}

static void reply_follow(struct play *play, struct id128 run, struct sent_signal *signal)
{
    play->reply_count++;
    if (signal == NULL || !signal->wants_reply || !signal->is_taken || signal->is_answered ||
        !id128_equal(signal->run, run))
        (void)play_fail(play, "a reply answers no open request of its run");
    else
        signal->is_answered = true;
}

static void completion_check(struct play *play, struct id128 run)
{
    for (size_t i = 0; i < play->signal_count; i++)
        if (id128_equal(play->signals[i].run, run) && play->signals[i].is_owed &&
            !play->signals[i].is_taken && !play->signals[i].is_underway)
            (void)play_fail(play, "a run has completed and dropped a signal with start");
}

static void event_follow(struct play *play, const struct journal_record *record,
                         const struct journal_event *event)
{
    const struct journal_event *first = record->events.elements;
    const struct id128 run = record->run;
    struct sent_signal *signal = signal_find(play, event->detail);
    if (event->kind == EV_REPLY_SENT)
        reply_follow(play, run, signal);
    if (event->kind == EV_WORKFLOW_COMPLETED)
        completion_check(play, run);
    if (signal == NULL)
        return;
    if (event->kind == EV_EVENT_RECEIVED && first->kind == EV_WORKFLOW_STARTED &&
        !record->is_past) {
        if (signal->is_taken || signal->wants_reply)
            (void)play_fail(play, "a new run has received a signal that belongs to an earlier one");
        *signal = (struct sent_signal){.run = run};
    }
    if (!id128_equal(signal->run, run)) /* a fork has its own copy */
        return;
    signal->is_taken |= event->kind == EV_EVENT_TAKEN;
    if (event->kind != EV_EVENT_FORWARDED)
        return;
    play->forwarded_count++;
    signal->is_underway = true;
}

void play_signals_follow(struct play *play, const struct decision *decision)
{
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < decision->write_count && play->signal_count > 0; i++) {
        struct journal_record record;
        if (decision->writes[i].table != TABLE_JOURNAL || decision->writes[i].is_deleted ||
            journal_record_read(decision->writes[i].value, &arena, &record) != PAWL_OK)
            continue;
        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count; k++)
            event_follow(play, &record, &events[k]);
    }
    arena_done(&arena);
    for (size_t i = 0; i < play->signal_count; i++)
        if (play->signals[i].is_underway)
            (void)play_fail(play, "no run has received a forwarded signal");
}
