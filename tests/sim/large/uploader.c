/* The uploader works in rounds that overlap. In each, it uploads one of a few members, starts a run
 * that passes it to a child and to a step, reads it back, and deletes the run. Some rounds start
 * too early, and some abandon their upload. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/large/member.h"
#include "proto/messages/remote_messages.h"
#include "proto/reasons/reasons.h"
#include "tests/sim/actors/actors.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/large/large.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"

static const char child_source[] = SIM_STANDARD_HEAD(
    SIM_LARGE "-child", "1.0.0", "") "do: [ keep: { set: { rows: '${ .rows }' } } ]\n";
static const char parent_source[] = SIM_STANDARD_HEAD(
    SIM_LARGE, "1.0.0",
    "") "do:\n"
        "- child: { run: { workflow: { namespace: " SIM_NAMESPACE ", name: " SIM_LARGE "-child,\n"
        "                              version: '1.0.0', input: { rows: '${ .rows }' } } } }\n"
        "- work: { call: a.one, with: { rows: '${ .rows }' }, output: { as: '$input' } }\n";

enum { MEMBERS = 4, CHUNKS_MAX = 3, ROUNDS_MAX = 64, ROUND_US = 2000000, REQUESTS_MAX = 40 };

struct member {
    struct buffer plain, handle, input, chunks[CHUNKS_MAX];
    struct value_handle described;
    struct bytes digests;
    uint8_t room[MEMBER_DIGESTS_BYTES_MAX];
};

enum move {
    MOVE_DEPLOY_CHILD,
    MOVE_DEPLOY,
    MOVE_PUT,
    MOVE_START,
    MOVE_RESULT,
    MOVE_GET,
    MOVE_DELETE
};

struct round {
    enum move move;
    const struct member *member;
    uint32_t index; /* of the next chunk */
    uint32_t request_count;
    struct id128 run;
};

struct uploader {
    struct host *host;
    bool has_definitions;
    struct member members[MEMBERS];
    struct round rounds[ROUNDS_MAX];
    uint32_t round_count;
};

#define NEXT_ROUND UINT64_MAX /* the detail of other timers and of requests is a round */

/* The chunks are small, because an entry must fit into the simulator's smallest log segment. */
static const struct member *member_get(struct uploader *uploader, uint32_t number)
{
    static const uint32_t sizes[MEMBERS] = {300, CHUNK_PLAIN_BYTES + 1, CHUNK_PLAIN_BYTES + 9000,
                                            2 * CHUNK_PLAIN_BYTES + 7};
    struct member *member = &uploader->members[number];
    if (member->plain.size > 0)
        return member;

    pack_string_head(&member->plain, sizes[number]);
    uint8_t *text = buffer_extend(&member->plain, sizes[number]);
    assert(text != nullptr);
    memset(text, 'a' + (int)number, sizes[number]);
    for (uint32_t at = 0; at < sizes[number]; at += 100000)
        text[at] = (uint8_t)('A' + at / 100000);

    const struct bytes plain = buffer_bytes(&member->plain);
    member->digests =
        member_describe(BYTES_LITERAL(SIM_NAMESPACE), plain, member->room, &member->described);
    for (uint32_t i = 0; i < member_chunk_count(member->described.size); i++)
        chunk_compress(member_piece(plain, i), &member->chunks[i]);
    pack_handle(&member->handle, &member->described);
    pack_map(&member->input, 1);
    pack_text(&member->input, "rows");
    pack_handle(&member->input, &member->described);
    return member;
}

/* ---- requests ---- */

static void round_move(struct uploader *uploader, uint64_t number)
{
    struct host *host = uploader->host;
    const struct round *round = &uploader->rounds[number];
    const struct member *member = round->member;
    const struct bytes space = BYTES_LITERAL(SIM_NAMESPACE);
    const struct id128 request = random_id(&host->random), none = {};
    char id[24];
    (void)snprintf(id, sizeof id, SIM_LARGE "-%u", (unsigned)number);

    switch (round->move) {
    case MOVE_DEPLOY_CHILD:
    case MOVE_DEPLOY:
        const char *source = round->move == MOVE_DEPLOY ? parent_source : child_source;
        actor_send(host, REQUEST_DEPLOY, request,
                   &(struct msg_deploy){.source = bytes_string(source)}, "", number);
        return;
    case MOVE_PUT:
        const bool only_asks = random_chance(&host->random, 200000);
        const struct msg_chunk_put put = {
            space, buffer_bytes(&member->handle), member->digests, round->index,
            only_asks ? (struct bytes){} : buffer_bytes(&member->chunks[round->index])};
        actor_send(host, REQUEST_CHUNK_PUT, none, &put, "", number);
        return;
    case MOVE_START:
        const struct msg_start start = {.namespace_name = space,
                                        .definition = BYTES_LITERAL(SIM_LARGE),
                                        .workflow_id = bytes_string(id),
                                        .input = buffer_bytes(&member->input)};
        actor_send(host, REQUEST_START, request, &start, id, number);
        return;
    case MOVE_RESULT:
        actor_send(host, REQUEST_RESULT, none,
                   &(struct msg_target){.namespace_name = space, .run = round->run}, id, number);
        return;
    case MOVE_GET:
        const struct msg_chunk_get get = {.namespace_name = space,
                                          .run = round->run,
                                          .id = bytes_of(member->described.id, MEMBER_ID_BYTES),
                                          .index = round->index};
        actor_send(host, REQUEST_CHUNK_GET, none, &get, id, number);
        return;
    case MOVE_DELETE:
        const bool has_children = random_chance(&host->random, 900000);
        const struct msg_control deletion = {.namespace_name = space,
                                             .run = round->run,
                                             .act = has_children ? CONTROL_DELETE_WITH_CHILDREN
                                                                 : CONTROL_DELETE};
        actor_send(host, REQUEST_CONTROL, request, &deletion, id, number);
        return;
    }
}

static void timer(void *self, uint64_t detail)
{
    struct uploader *uploader = self;
    struct host *host = uploader->host;
    if (host->sim->is_healing)
        return;
    if (detail != NEXT_ROUND) {
        round_move(uploader, detail);
        return;
    }
    if (uploader->round_count == ROUNDS_MAX)
        return;

    uploader->rounds[uploader->round_count] = (struct round){
        .move = uploader->has_definitions ? MOVE_PUT : MOVE_DEPLOY_CHILD,
        .member = member_get(uploader, (uint32_t)random_below(&host->random, MEMBERS))};
    round_move(uploader, uploader->round_count++);
    host_timer(host, random_below(&host->random, 2 * ROUND_US), NEXT_ROUND);
}

/* ---- answers; each function returns whether the round continues ---- */

static bool put_answered(struct uploader *uploader, struct round *round, struct bytes answer)
{
    const uint32_t count = member_chunk_count(round->member->described.size);
    struct random *random = &uploader->host->random;
    int64_t next = -1;
    if (!value_integer(value_map_part(answer, BYTES_LITERAL("next")), &next) || next > count) {
        sim_fail(uploader->host->sim, "P13", "an upload of %u chunks is to continue at %lld",
                 (unsigned)count, (long long)next);
        return false;
    }

    round->index = next < count ? (uint32_t)next : 0;
    if (next == count || random_chance(random, 250000))
        round->move = MOVE_START;
    return next == count || !random_chance(random, 50000);
}

static bool get_answered(struct uploader *uploader, struct round *round, struct bytes answer)
{
    struct sim *sim = uploader->host->sim;
    struct value_cursor cursor = value_cursor_of(value_map_part(answer, BYTES_LITERAL("data")));
    struct value_head data;
    if (value_next(&cursor, &data) != PAWL_OK || data.kind != VALUE_BINARY ||
        !bytes_equal(data.bytes, buffer_bytes(&round->member->chunks[round->index])))
        sim_fail(sim, "P1", "chunk %u of a large value has other bytes", (unsigned)round->index);

    if (++round->index == member_chunk_count(round->member->described.size)) {
        totals_count(&sim->totals, TOTAL_LARGE_VALUES);
        round->move = MOVE_DELETE;
    }
    return true;
}

static bool success_take(struct uploader *uploader, struct round *round, struct bytes answer)
{
    switch (round->move) {
    case MOVE_DEPLOY_CHILD:
    case MOVE_DEPLOY:
        uploader->has_definitions |= round->move == MOVE_DEPLOY;
        round->move++;
        return true;
    case MOVE_PUT:
        return put_answered(uploader, round, answer);
    case MOVE_START:
        round->move = MOVE_RESULT;
        return id128_parse(value_map_string(answer, BYTES_LITERAL("run")), &round->run);
    case MOVE_RESULT:
        round->move = MOVE_GET;
        round->index = 0;
        return true;
    case MOVE_GET:
        return get_answered(uploader, round, answer);
    case MOVE_DELETE:
        break;
    }
    return false;
}

static bool failure_take(struct uploader *uploader, struct round *round,
                         const struct client_output *answer)
{
    if (round->move == MOVE_GET && reason_is(answer->reason, REASON_LARGE_MEMBER_NOT_FOUND))
        sim_fail(uploader->host->sim, "P1", "a stored run has lost its large value");
    if (round->move == MOVE_RESULT && answer->error == PAWL_E_WORKFLOW_FAILED)
        return success_take(uploader, round, answer->answer);
    if (round->move != MOVE_START)
        return pawl_error_is_retryable(answer->error);

    uploader->has_definitions &= answer->error != PAWL_E_NOT_FOUND; /* a restore has lost them */
    round->move = MOVE_PUT;
    return answer->error == PAWL_E_CHUNKS_MISSING;
}

static void answer(void *self, const struct client_output *answer)
{
    struct uploader *uploader = self;
    struct host *host = uploader->host;
    const uint64_t number = actor_answered(host, answer);
    struct round *round = &uploader->rounds[number];
    const bool continues = answer->error == PAWL_OK ? success_take(uploader, round, answer->answer)
                                                    : failure_take(uploader, round, answer);
    if (continues && ++round->request_count < REQUESTS_MAX)
        host_timer(host, random_between(&host->random, 1, 300000), number);
}

static void begin(void *self)
{
    const struct uploader *uploader = self;
    host_timer(uploader->host, ROUND_US, NEXT_ROUND);
}

static void no_handout(void *self, const struct client_output *)
{
    const struct uploader *uploader = self;
    sim_fail(uploader->host->sim, "P4", "a step was assigned to a client that is no worker");
}

static void uploader_free(void *self)
{
    struct uploader *uploader = self;
    for (struct member *member = uploader->members; member < uploader->members + MEMBERS;
         member++) {
        buffer_done(&member->plain);
        buffer_done(&member->handle);
        buffer_done(&member->input);
        for (size_t i = 0; i < CHUNKS_MAX; i++)
            buffer_done(&member->chunks[i]);
    }
    free(uploader);
}

struct actor uploader_new(struct host *host)
{
    struct uploader *uploader = must_alloc(sizeof *uploader);
    uploader->host = host;
    return (struct actor){.self = uploader,
                          .begin = begin,
                          .timer = timer,
                          .answer = answer,
                          .handout = no_handout,
                          .free = uploader_free};
}
