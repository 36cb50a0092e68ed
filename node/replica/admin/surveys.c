#include "node/replica/admin/surveys.h"

#include <stdlib.h>

#include "node/replica/admin/status.h"
#include "node/replica/base/partition.h"
#include "node/replica/membership/members.h"
#include "proto/value/value.h"

enum {
    PATIENCE_US = 1000 * 1000,
    SURVEYS_MAX = 16, /* past it the oldest one is answered with what there is */
};

/* ---- who is there ---- */

static uint64_t *gone_place(struct surveys *surveys, uint64_t node)
{
    for (size_t i = 0; i < MEMBERS_MAX; i++)
        if (surveys->gone[i] == node)
            return &surveys->gone[i];
    return NULL;
}

/* Returns the other node at this place, or 0. A node that has lost its store may know no members,
 * and its status matters most just then, so it deals with the nodes that have spoken to it. */
static uint64_t other_at(const struct partition *partition, size_t place)
{
    const struct members *members = &partition->members;
    if (members->count == 0)
        return partition->surveys.heard[place];
    const uint64_t node = place < members->count ? members->at[place].who.node : 0;
    return node != partition->replica->options.node ? node : 0;
}

static bool is_other(const struct partition *partition, uint64_t node)
{
    for (size_t i = 0; i < MEMBERS_MAX; i++)
        if (other_at(partition, i) == node)
            return true;
    return false;
}

void surveys_peer_here(struct partition *partition, uint64_t node)
{
    uint64_t *place = gone_place(&partition->surveys, node);
    if (place != NULL)
        *place = 0;
    for (size_t i = 0; partition->members.count == 0 && i < MEMBERS_MAX; i++)
        if (partition->surveys.heard[i] == 0 && !is_other(partition, node))
            partition->surveys.heard[i] = node;
}

void surveys_peer_gone(struct partition *partition, uint64_t node)
{
    struct surveys *surveys = &partition->surveys;
    if (gone_place(surveys, node) != NULL)
        return;
    for (size_t i = 0; i < MEMBERS_MAX; i++)
        if (members_find(partition, surveys->gone[i]) == NULL) { /* nobody, or one that has left */
            surveys->gone[i] = node;
            return;
        }
}

/* ---- answering ---- */

static bool has_told(const struct survey *survey, uint64_t node)
{
    for (size_t i = 0; i < survey->told_count; i++)
        if (survey->told[i].node == node)
            return true;
    return false;
}

static bool is_complete(struct partition *partition, const struct survey *survey)
{
    for (size_t i = 0; i < MEMBERS_MAX; i++) {
        const uint64_t node = other_at(partition, i);
        if (node != 0 && !has_told(survey, node) && gone_place(&partition->surveys, node) == NULL)
            return false;
    }
    return true;
}

static void survey_free(struct surveys *surveys, struct survey *survey)
{
    LIST_REMOVE(&surveys->open, survey, link);
    surveys->count--;
    arena_done(&survey->arena);
    free(survey);
}

/* This node's own comes first. */
static void respond(struct partition *partition, const struct survey *survey)
{
    const struct bytes none = {NULL, 0};
    struct replica *replica = partition->replica;
    struct buffer answer = {0};
    pack_map(&answer, 1);
    pack_text(&answer, "statuses");
    pack_array(&answer, (uint32_t)(1 + survey->told_count));
    pack_value(&answer, status_answer(replica, &replica->turn_arena));
    for (size_t i = 0; i < survey->told_count; i++)
        pack_value(&answer, survey->told[i].status);
    connection_respond(replica, survey->origin, answer.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK, none,
                       buffer_bytes(&answer), 0);
    buffer_done(&answer);
}

static void survey_end(struct partition *partition, struct survey *survey)
{
    respond(partition, survey);
    survey_free(&partition->surveys, survey);
}

/* ---- asking ---- */

static void send(struct partition *partition, uint64_t node, const struct msg_survey *message)
{
    struct replica *replica = partition->replica;
    const struct links_port *links = &replica->options.links;
    buffer_reset(&replica->frame);
    codec_encode(&schema_survey, message, &replica->frame);
    const struct bytes frame = buffer_bytes(&replica->frame);
    if (!replica->frame.is_failed)
        links->peer_send(links->self, node, FRAME_PEER_SURVEY, &frame, 1);
}

void surveys_begin(struct partition *partition, struct origin origin)
{
    struct surveys *surveys = &partition->surveys;
    struct survey *survey = calloc(1, sizeof *survey);
    if (survey == NULL) {
        connection_respond(partition->replica, origin, PAWL_E_NO_MEMORY, (struct bytes){NULL, 0},
                           (struct bytes){NULL, 0}, 0);
        return;
    }
    if (surveys->count == SURVEYS_MAX)
        survey_end(partition, surveys->open.first);
    survey->number = ++surveys->last_number;
    survey->due_us = partition->replica->now_us + PATIENCE_US;
    survey->origin = origin;
    LIST_APPEND(&surveys->open, survey, link);
    surveys->count++;
    const struct msg_survey question = {.partition = partition->number, .number = survey->number};
    for (size_t i = 0; i < MEMBERS_MAX; i++)
        if (other_at(partition, i) != 0)
            send(partition, other_at(partition, i), &question);
}

/* ---- hearing ---- */

static void answer_question(struct partition *partition, const struct msg_survey *question,
                            uint64_t from)
{
    const struct msg_survey answer = {
        .partition = partition->number,
        .number = question->number,
        .status = status_answer(partition->replica, &partition->replica->turn_arena)};
    if (answer.status.size > 0)
        send(partition, from, &answer);
}

static void take_answer(struct partition *partition, const struct msg_survey *answer, uint64_t from)
{
    struct survey *survey = partition->surveys.open.first;
    while (survey != NULL && survey->number != answer->number)
        survey = survey->link.next;
    if (survey == NULL || survey->told_count == MEMBERS_MAX || has_told(survey, from))
        return;
    const struct bytes status = arena_copy(&survey->arena, answer->status);
    if (status.size == 0)
        return; /* no memory: as if it had said nothing */
    survey->told[survey->told_count].node = from;
    survey->told[survey->told_count++].status = status;
}

void surveys_heard(struct partition *partition, struct bytes body, uint64_t from)
{
    struct msg_survey message;
    if (codec_decode(&schema_survey, body, &partition->replica->turn_arena, &message, NULL) !=
            PAWL_OK ||
        message.partition != partition->number || !is_other(partition, from))
        return; /* no correct member sends it */
    if (message.status.size == 0)
        answer_question(partition, &message, from);
    else
        take_answer(partition, &message, from);
}

void surveys_due(struct partition *partition)
{
    struct surveys *surveys = &partition->surveys;
    struct survey *next;
    for (struct survey *survey = surveys->open.first; survey != NULL; survey = next) {
        next = survey->link.next;
        if (survey->due_us <= partition->replica->now_us || is_complete(partition, survey))
            survey_end(partition, survey);
    }
}

uint64_t surveys_deadline_us(const struct partition *partition)
{
    const struct survey *oldest = partition->surveys.open.first;
    return oldest != NULL ? oldest->due_us : UINT64_MAX;
}

void surveys_end(struct partition *partition)
{
    while (partition->surveys.open.first != NULL)
        survey_free(&partition->surveys, partition->surveys.open.first);
}
