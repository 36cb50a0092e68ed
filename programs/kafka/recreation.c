#include "programs/kafka/recreation.h"

enum { KAFKA_TIMEOUT_MS = 5000, RENEWAL_MS = 60000 };
enum { UNANSWERED = -1 };

/* A question checks a partition's landmark, and may propose a later one. */
enum claim { CLAIM_CURRENT, CLAIM_NEXT, CLAIM_COUNT };

struct question {
    const struct in_topic *topic;
    int32_t number;
    uint64_t reset_count; /* of the topic; after another reset, the claims are about an old log */
    struct landmark claims[CLAIM_COUNT];
    /* The first offset that has reached each claim's timestamp; INT64_MAX: none has. */
    int64_t first_offsets[CLAIM_COUNT];
};

static struct question *questions_begin(const struct buffer *questions)
{
    return (struct question *)(void *)questions->data;
}

static size_t question_count(const struct buffer *questions)
{
    return questions->size / sizeof(struct question);
}

/* ---- Kafka ---- */

static int64_t first_offset_of(const rd_kafka_topic_partition_t *result, int64_t timestamp_ms)
{
    /* The field keeps the timestamp if no broker has answered. */
    if (result->err != RD_KAFKA_RESP_ERR_NO_ERROR || result->offset == timestamp_ms)
        return UNANSWERED;
    return result->offset < 0 ? INT64_MAX : result->offset;
}

static void claims_ask(const struct buffer *questions, enum claim claim, rd_kafka_t *kafka)
{
    struct question *all = questions_begin(questions);
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(0);
    for (size_t i = 0; i < question_count(questions); i++)
        if (all[i].claims[claim].offset > 0)
            rd_kafka_topic_partition_list_add(list, all[i].topic->name, all[i].number)->offset =
                all[i].claims[claim].timestamp_ms;

    /* One partition without a leader fails the call, but the others may have their answers. */
    if (list->cnt > 0)
        (void)rd_kafka_offsets_for_times(kafka, list, KAFKA_TIMEOUT_MS);

    for (size_t i = 0; i < question_count(questions); i++) {
        const rd_kafka_topic_partition_t *result =
            rd_kafka_topic_partition_list_find(list, all[i].topic->name, all[i].number);
        all[i].first_offsets[claim] =
            result != NULL ? first_offset_of(result, all[i].claims[claim].timestamp_ms)
                           : UNANSWERED;
    }
    rd_kafka_topic_partition_list_destroy(list);
}

/* The current landmark comes last, so that it vouches for the log that has confirmed the next. */
static void questions_ask(const struct buffer *questions, rd_kafka_t *kafka)
{
    claims_ask(questions, CLAIM_NEXT, kafka);
    claims_ask(questions, CLAIM_CURRENT, kafka);
}

void recreation_watch_ask(struct recreation_watch *watch, rd_kafka_t *kafka)
{
    if (watch->state != WATCH_ASKED)
        return;
    questions_ask(&watch->questions, kafka);
    watch->state = WATCH_ANSWERED;
}

/* ---- the partitions ---- */

/* In the other phases, restore.c is moving the partition. */
static bool can_move(const struct partition *partition)
{
    return !partition->is_stopped &&
           (partition->phase == PHASE_UNVERIFIED || partition->phase == PHASE_READING);
}

static void question_add(const struct partition *partition, uint64_t now_ms, struct buffer *out)
{
    const struct landmark current = partition->checkpoints.landmark;
    struct question question = {.topic = partition->topic,
                                .number = partition->number,
                                .reset_count = partition->counts->resets,
                                .claims[CLAIM_CURRENT] = current};

    if (partition->taken_offset > current.offset && now_ms >= partition->landmark_due_ms &&
        partition->timestamp_ms > 0 && partition->timestamp_ms < INT64_MAX)
        question.claims[CLAIM_NEXT] =
            (struct landmark){partition->timestamp_ms + 1, partition->taken_offset};
    buffer_append(out, &question, sizeof question);
}

/* A truncated log can still have unfinished records before the first new one. */
static void partition_rewind(struct partition *partition, int64_t first_new)
{
    const int64_t position = partition->position;
    const int64_t offset = position >= 0 && position < first_new ? position : first_new;

    partition_note_new_log(partition, offset);
    partition_reset(partition, offset);
    partition->position = offset;
    partition->is_asked = false;
    partition->phase = PHASE_SEEKING;
}

static void answer_take(struct partition *partition, const struct question *question,
                        uint64_t now_ms)
{
    struct landmark *landmark = &partition->checkpoints.landmark;
    const int64_t first = question->first_offsets[CLAIM_CURRENT];
    if (landmark->offset != question->claims[CLAIM_CURRENT].offset ||
        landmark->timestamp_ms != question->claims[CLAIM_CURRENT].timestamp_ms ||
        (landmark->offset > 0 && first == UNANSWERED))
        return;
    if (landmark->offset > 0 && first < landmark->offset) {
        if (first < partition->taken_offset)
            partition_rewind(partition, first);
        return;
    }

    /* Timestamps need not rise, so Kafka may confirm only a part of the claim. */
    struct landmark next = question->claims[CLAIM_NEXT];
    if (question->first_offsets[CLAIM_NEXT] < next.offset)
        next.offset = question->first_offsets[CLAIM_NEXT];
    if (next.offset <= landmark->offset || question->reset_count != partition->counts->resets)
        return;

    *landmark = next;
    partition->landmark_due_ms = now_ms + RENEWAL_MS;
    partition->committed_offset = WINDOW_OFFSET_NONE;
}

static void answers_take(const struct buffer *questions, const struct partitions *partitions,
                         uint64_t now_ms)
{
    const struct question *all = questions_begin(questions);

    for (struct partition *at = partitions->first; at != NULL; at = at->link.next)
        for (size_t i = 0; i < question_count(questions) && can_move(at); i++)
            if (all[i].topic == at->topic && all[i].number == at->number)
                answer_take(at, &all[i], now_ms);
}

/* A former owner may have committed its old position to the new topic. No record must overtake the
 * skipped ones, so this check does not wait for the probe. */
static void assigned_check(const struct partitions *partitions, uint64_t now_ms)
{
    struct buffer questions = {0};
    for (struct partition *at = partitions->first; at != NULL; at = at->link.next) {
        if (at->is_landmark_checked || !can_move(at))
            continue;
        at->is_landmark_checked = true;
        question_add(at, now_ms, &questions);
    }

    if (questions.size > 0) {
        questions_ask(&questions, partitions->first->delivery->consumer);
        answers_take(&questions, partitions, now_ms);
    }
    buffer_done(&questions);
}

void recreation_watch_advance(struct recreation_watch *watch, const struct partitions *partitions,
                              uint64_t now_ms)
{
    assigned_check(partitions, now_ms);
    if (watch->state == WATCH_ASKED)
        return;
    if (watch->state == WATCH_ANSWERED)
        answers_take(&watch->questions, partitions, now_ms);

    buffer_reset(&watch->questions);
    for (const struct partition *at = partitions->first; at != NULL; at = at->link.next)
        if (can_move(at))
            question_add(at, now_ms, &watch->questions);
    watch->state = watch->questions.size > 0 ? WATCH_ASKED : WATCH_IDLE;
}
