/* Events that begin runs.
 *
 * 1. A schedule listens at the topics of types, or at that of all events: so it is told of each
 * once, however many of its filters mean it.
 * 2. With `all`, an event waits for those of the other filters at a topic that only the schedule
 * knows: that of its filter and of what it has in common with them. It goes from there when its
 * time is over, like from any other topic.
 */
#include "workflow/run/events/schedule_events.h"

#include "proto/memory/arena_try.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/eval/ask.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/event.h"
#include "workflow/run/events/topics.h"

static const struct bytes none = {NULL, 0};

/* ---- where it listens ---- */

static const struct bytes every_event = BYTES_INITIAL("[]"); /* what each answers in the same way */

static struct topic topic_of_all(void)
{
    static const uint8_t empty_array[] = {0x90};
    return wf_topic_of(none, every_event, bytes_of(empty_array, sizeof empty_array));
}

static bool has_topic(struct bytes topics, const uint8_t topic[TOPIC_BYTES])
{
    for (size_t at = 0; at < topics.size; at += TOPIC_BYTES)
        if (memcmp(topics.data + at, topic, TOPIC_BYTES) == 0)
            return true;
    return false;
}

/* As the schedule's row has them. */
static void topics_find(struct decide *decide, const struct schedule *schedule,
                        struct bytes *topics_out)
{
    const uint32_t count =
        schedule != NULL && schedule->kind == SCHEDULE_ON ? schedule->filter_count : 0;
    uint8_t *topics = arena_room(decide->arena, (count + 1) * TOPIC_BYTES);
    bool is_any = false;
    for (uint32_t i = 0; i < count; i++)
        is_any |= schedule->filters[i].type.size == 0;
    *topics_out = bytes_of(topics, 0);
    for (uint32_t i = 0; i < count; i++) {
        const struct topic topic =
            is_any ? topic_of_all() : wf_topic_of(schedule->filters[i].type, none, none);
        uint8_t *end = topics + topics_out->size;
        be64_put(end, topic.question);
        be64_put(end + 8, topic.answer);
        topics_out->size += has_topic(*topics_out, end) ? 0 : TOPIC_BYTES;
    }
}

static enum pawl_error listen_at(struct decide *decide, const struct schedule_place *place,
                                 struct id128 id, const uint8_t topic[TOPIC_BYTES], bool is_there)
{
    const struct topic at = {be64_get(topic), be64_get(topic + 8)};
    const struct bytes key = key_topic_run(decide->arena, place->namespace_name, at, id, 0);
    if (!is_there)
        return changes_delete(&decide->changes, TABLE_TOPIC, key);
    const enum pawl_error error =
        at.question != QUESTION_OF_TYPE
            ? wf_question_ask(decide, place->namespace_name, none, every_event, at.question)
            : PAWL_OK;
    if (error == PAWL_E_LIMIT)
        return diag_fail(&decide->decision->diag, PAWL_E_LIMIT,
                         "listeners already use %d distinct filters on events of any type; specify "
                         "the type of the events that start the workflow",
                         QUESTIONS_MAX);
    TRY(error);
    const struct bytes name = arena_copy(decide->arena, place->name); /* a definition's own */
    return changes_put(&decide->changes, TABLE_TOPIC, key, name);
}

enum pawl_error wf_schedule_listen(struct decide *decide, const struct schedule_place *place,
                                   struct schedule_row *row, const struct schedule *schedule)
{
    const struct bytes before = row->topics;
    topics_find(decide, schedule, &row->topics);
    for (size_t at = 0; at < before.size; at += TOPIC_BYTES)
        if (!has_topic(row->topics, before.data + at))
            TRY(listen_at(decide, place, row->id, before.data + at, false));
    for (size_t at = 0; at < row->topics.size; at += TOPIC_BYTES)
        if (!has_topic(before, row->topics.data + at))
            TRY(listen_at(decide, place, row->id, row->topics.data + at, true));
    if (before.size == 0)
        row->since_index = decide->context->index;
    return PAWL_OK;
}

/* ---- whether an event is meant ---- */

/* It is a value that events are compared by, and the one that is expected, if any is. sum: of what
 * it has in common with others, whatever the order in which its filter names that. */
static enum pawl_error key_ask(struct decide *decide, const struct event_key *key,
                               struct asked event, uint64_t sum[2], bool *is_so_out)
{
    const size_t begin = decide->scratch->size;
    struct bytes value, expected;
    TRY(wf_ask(decide, key->from, event, &value, is_so_out));
    *is_so_out = *is_so_out && wf_answer_add(decide->scratch, value);
    if (!*is_so_out)
        return PAWL_OK;
    TRY(wf_scratch_take(decide, begin, &value));
    if (key->expected == NULL) {
        for (uint64_t i = 0; i < 2; i++)
            sum[i] += wf_sum(wf_sum(i + 1, key->name), value);
        return PAWL_OK;
    }
    *is_so_out = wf_answer_add(decide->scratch, key->expected->value);
    TRY(wf_scratch_take(decide, begin, &expected));
    *is_so_out = *is_so_out && bytes_equal(value, expected);
    return PAWL_OK;
}

static bool is_true(struct bytes value)
{
    bool truth = value_kind_of(value) != VALUE_NULL;
    (void)value_boolean(value, &truth);
    return truth;
}

static enum pawl_error filter_ask(struct decide *decide, const struct event_filter *filter,
                                  const struct heard *heard, uint64_t sum_out[2],
                                  bool *is_meant_out)
{
    const struct asked event = {.namespace_name = heard->place->namespace_name,
                                .value = heard->event};
    const struct bytes type = value_map_string(heard->event, BYTES_LITERAL("type"));
    struct bytes value;
    sum_out[0] = sum_out[1] = 0;
    *is_meant_out = filter->type.size == 0 || bytes_equal(filter->type, type);
    if (*is_meant_out && filter->condition != NULL) {
        TRY(wf_ask(decide, filter->condition, event, &value, is_meant_out));
        *is_meant_out = *is_meant_out && is_true(value);
    }
    for (size_t i = 0; i < filter->key_count && *is_meant_out; i++)
        TRY(key_ask(decide, &filter->keys[i], event, sum_out, is_meant_out));
    return PAWL_OK;
}

/* ---- events that wait for each other ---- */

/* Where those of a filter wait that have the same in common; also for another release, if its
 * filter there is the same. */
static struct topic waiting_topic(const struct heard *heard, uint32_t place, const uint64_t sum[2])
{
    const struct event_filter *filter = &heard->schedule->filters[place];
    uint64_t question = wf_sum(wf_sum(4, id128_bytes(&heard->id)), filter->type);
    uint8_t common[12];
    question = wf_sum(question, filter->text);
    for (size_t i = 0; i < filter->key_count; i++)
        question = wf_sum(question, filter->keys[i].text);
    be32_put(common, place);
    be64_put(common + 4, sum[0]);
    return (struct topic){wf_sum(question, bytes_of(common, sizeof common)) | 2, sum[1] | 1};
}

/* The oldest that waits there; index 0: none does. */
static enum pawl_error waiting_find(struct decide *decide, const struct heard *heard,
                                    struct topic topic, struct event_number *number_out)
{
    const struct bytes prefix =
        key_topic_events(decide->arena, heard->place->namespace_name, topic);
    struct row row;
    TRY(wf_first_row(decide, TABLE_TOPIC, prefix, prefix, &row));
    *number_out = row.key.data != NULL ? key_topic_number(row.key) : (struct event_number){0, 0};
    return PAWL_OK;
}

static void gathered_add(struct gathering *gathering, struct event_number number,
                         struct topic waited)
{
    size_t place = gathering->count++;
    for (; place > 0 && event_number_is_before(number, gathering->events[place - 1].number);
         place--)
        gathering->events[place] = gathering->events[place - 1];
    gathering->events[place] = (struct gathered){number, waited};
}

/* The event takes the place of the first filter that means it and for which none waits; else it
 * waits behind those that do. place_out: of that filter, if it is the first there; or their count.
 */
static enum pawl_error place_take(struct decide *decide, const struct heard *heard,
                                  struct gathering *gathering, uint32_t *place_out,
                                  uint64_t sum_out[2])
{
    const struct schedule *schedule = heard->schedule;
    for (*place_out = 0; *place_out < schedule->filter_count; ++*place_out) {
        struct event_number before;
        bool is_meant;
        TRY(filter_ask(decide, &schedule->filters[*place_out], heard, sum_out, &is_meant));
        if (!is_meant)
            continue;
        const struct topic topic = waiting_topic(heard, *place_out, sum_out);
        TRY(waiting_find(decide, heard, topic, &before));
        if (before.index == 0 || gathering->waits.question == 0)
            gathering->waits = topic;
        if (before.index == 0)
            break;
    }
    return PAWL_OK;
}

/* One for each filter, if they are all there. */
static enum pawl_error all_gather(struct decide *decide, const struct heard *heard,
                                  struct gathering *gathering)
{
    const uint32_t count = heard->schedule->filter_count;
    uint64_t sum[2];
    uint32_t place;
    TRY(place_take(decide, heard, gathering, &place, sum));
    for (uint32_t i = 0; i < count && place < count; i++) {
        const struct topic topic = waiting_topic(heard, i, sum);
        struct event_number number;
        if (i == place)
            continue;
        TRY(waiting_find(decide, heard, topic, &number));
        if (number.index == 0)
            place = count;
        else
            gathered_add(gathering, number, topic);
    }
    if (place == count) {
        gathering->count = 0;
        return PAWL_OK;
    }
    gathering->waits = (struct topic){0, 0};
    gathered_add(gathering, heard->number, gathering->waits);
    return PAWL_OK;
}

static enum pawl_error one_gather(struct decide *decide, const struct heard *heard,
                                  struct gathering *gathering)
{
    const struct schedule *schedule = heard->schedule;
    bool is_meant = false;
    uint64_t sum[2];
    for (uint32_t i = 0; i < schedule->filter_count && !is_meant; i++)
        TRY(filter_ask(decide, &schedule->filters[i], heard, sum, &is_meant));
    if (is_meant)
        gathered_add(gathering, heard->number, gathering->waits);
    return PAWL_OK;
}

static enum pawl_error input_make(struct decide *decide, const struct heard *heard,
                                  struct gathering *gathering)
{
    struct buffer parts = {.limit = 0};
    BUFFER_SCOPED(&parts);
    const size_t begin = decide->scratch->size;
    for (size_t i = 0; i < gathering->count; i++) {
        struct event_row row;
        struct bytes value;
        TRY(wf_event_row_get(decide, heard->place->namespace_name, gathering->events[i].number,
                             &row));
        TRY(wf_event_read(decide, heard->schedule->reading, row.event, &value));
        pack_value(&parts, value);
        wf_starter_add(decide, &gathering->starter, row.publisher);
    }
    pack_array(decide->scratch, (uint32_t)gathering->count);
    buffer_append(decide->scratch, parts.data, parts.size);
    decide->scratch->is_failed |= parts.is_failed;
    return wf_scratch_take(decide, begin, &gathering->input);
}

enum pawl_error wf_schedule_gather(struct decide *decide, const struct heard *heard,
                                   struct gathering *gathering_out)
{
    *gathering_out = (struct gathering){.count = 0};
    TRY((heard->schedule->strategy == TO_ALL ? all_gather : one_gather)(decide, heard,
                                                                        gathering_out));
    return gathering_out->count > 0 ? input_make(decide, heard, gathering_out) : PAWL_OK;
}

enum pawl_error wf_schedule_gathered(struct decide *decide, struct bytes namespace_name,
                                     const struct gathering *gathering)
{
    for (size_t i = 0; i < gathering->count; i++) {
        const struct gathered *event = &gathering->events[i];
        if (event->waited.question != 0 && !WF_MUTANT(EVENT_WAITS_ON))
            TRY(changes_delete(
                &decide->changes, TABLE_TOPIC,
                key_topic_event(decide->arena, namespace_name, event->waited, event->number)));
    }
    return PAWL_OK;
}

enum pawl_error wf_schedule_gathering_end(struct decide *decide, struct bytes namespace_name,
                                          struct gathering *gathering)
{
    gathering->until_us = UINT64_MAX;
    for (size_t i = 0; i < gathering->count; i++) {
        struct event_id_row known;
        struct bytes event;
        TRY(wf_event_get(decide, namespace_name, gathering->events[i].number, &event));
        TRY(wf_event_id_get(decide, namespace_name, event, &known));
        if (known.until_us < gathering->until_us)
            gathering->until_us = known.until_us;
    }
    return PAWL_OK;
}
