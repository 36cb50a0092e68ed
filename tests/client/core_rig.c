#include "tests/client/core_rig.h"

#include <stdio.h>
#include <stdlib.h>

#include "client/core/state.h"

static void say(struct rig *rig, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void say(struct rig *rig, const char *format, ...)
{
    char line[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    buffer_append(&rig->film, line, strlen(line));
}

static const struct id128 first_session = {{1}};

static void say_attach(struct rig *rig, struct bytes body)
{
    struct msg_attach attach;
    assert_int_equal(codec_decode(&schema_attach, body, &rig->arena, &attach, NULL), PAWL_OK);
    say(rig, "attach %llu term %llu credit %u", (unsigned long long)attach.attachment,
        (unsigned long long)attach.term, attach.credit);
    if (!id128_equal(attach.session, first_session))
        say(rig, " in a new session");
    const struct bytes *type = attach.types.elements;
    for (size_t i = 0; i < attach.types.count; i++)
        say(rig, " %.*s", (int)type[i].size, (const char *)type[i].data);
    const struct msg_fence *fence = attach.held.elements;
    for (size_t i = 0; i < attach.held.count; i++)
        say(rig, " held %llu.%u", (unsigned long long)fence[i].index, fence[i].ordinal);
}

static void say_goodbye(struct rig *rig, struct bytes body)
{
    struct msg_goodbye goodbye;
    assert_int_equal(codec_decode(&schema_goodbye, body, &rig->arena, &goodbye, NULL), PAWL_OK);
    assert_true(goodbye.is_begun_known);
    say(rig, "goodbye");
    const struct msg_fence *fence = goodbye.begun.elements;
    for (size_t i = 0; i < goodbye.begun.count; i++)
        say(rig, " begun %llu.%u", (unsigned long long)fence[i].index, fence[i].ordinal);
}

static void say_request(struct rig *rig, struct bytes body)
{
    struct msg_request request;
    assert_int_equal(codec_decode(&schema_request, body, &rig->arena, &request, NULL), PAWL_OK);
    char *text = arena_string(&rig->arena, request.body);
    rig->correlation[atoi(text)] = request.correlation;
    rig->wait_ms = request.wait_ms;
    say(rig, "request %s kind %u attachment %llu", text, request.kind,
        (unsigned long long)request.attachment);
}

static void say_cancel(struct rig *rig, struct bytes body)
{
    struct msg_cancel cancel;
    assert_int_equal(codec_decode(&schema_cancel, body, &rig->arena, &cancel, NULL), PAWL_OK);
    for (int token = 0; token < TOKENS; token++)
        if (rig->correlation[token] == cancel.correlation)
            say(rig, "cancel %d", token);
}

static void say_send(struct rig *rig, const struct client_output *output)
{
    struct msg_hello hello;
    struct msg_heartbeat heartbeat;
    say(rig, "%llu> ", (unsigned long long)output->connection);
    switch ((enum frame_type)output->type) {
    case FRAME_HELLO:
        assert_int_equal(codec_decode(&schema_hello, output->body, &rig->arena, &hello, NULL),
                         PAWL_OK);
        say(rig, "hello%s", id128_is_none(hello.cluster) ? "" : " to its cluster");
        if (hello.node != 0)
            say(rig, ", for node %llu", (unsigned long long)hello.node);
        break;
    case FRAME_ATTACH:
        say_attach(rig, output->body);
        break;
    case FRAME_REQUEST:
        say_request(rig, output->body);
        break;
    case FRAME_HEARTBEAT:
        assert_int_equal(
            codec_decode(&schema_heartbeat, output->body, &rig->arena, &heartbeat, NULL), PAWL_OK);
        say(rig, "%s %llu", heartbeat.is_confirmation ? "confirm" : "heartbeat",
            (unsigned long long)heartbeat.attachment);
        break;
    case FRAME_GOODBYE:
        say_goodbye(rig, output->body);
        break;
    case FRAME_CANCEL:
        say_cancel(rig, output->body);
        break;
    case FRAME_WELCOME:
    case FRAME_LEADER:
    case FRAME_ATTACHED:
    case FRAME_RESPONSE:
    case FRAME_HANDOUTS:
    case FRAME_WITHDRAWN:
    case FRAME_PEER_HELLO:
    case FRAME_PEER_RAFT:
    case FRAME_PEER_PIECE:
    case FRAME_PEER_PIECE_TAKEN:
    case FRAME_PEER_JOIN:
    case FRAME_PEER_JOINED:
    case FRAME_PEER_SUMS:
    case FRAME_PEER_SURVEY:
    case FRAME_PEER_CRASHES:
    case FRAME_PEER_LINEAGE:
    case FRAME_PEER_PAGE:
        fail_msg("a client sends no frame of type %u", output->type);
    }
    say(rig, "\n");
}

static void say_output(struct rig *rig, const struct client_output *output)
{
    switch (output->kind) {
    case CLIENT_OUT_DIAL:
        say(rig, "dial %u %.*s\n", output->slot, (int)output->address.size,
            (const char *)output->address.data);
        break;
    case CLIENT_OUT_SEND:
        say_send(rig, output);
        break;
    case CLIENT_OUT_CLOSE:
        say(rig, "close %llu\n", (unsigned long long)output->connection);
        break;
    case CLIENT_OUT_ANSWER:
        say(rig, "answer %llu %s%s%.*s\n", (unsigned long long)output->token,
            pawl_error_name(output->error), output->detail.size > 0 ? ": " : "",
            (int)output->detail.size, (const char *)output->detail.data);
        break;
    case CLIENT_OUT_HANDOUT:
        say(rig, "handout %llu.%u\n", (unsigned long long)output->handout.fence.index,
            output->handout.fence.ordinal);
        break;
    case CLIENT_OUT_REFUSED:
        say(rig, "refused %s: %.*s\n", pawl_error_name(output->error), (int)output->detail.size,
            (const char *)output->detail.data);
        break;
    case CLIENT_OUT_WITHDRAWN:
        say(rig, "withdrawn %llu.%u\n", (unsigned long long)output->handout.fence.index,
            output->handout.fence.ordinal);
        break;
    }
}

static void say_leader(struct rig *rig, const struct msg_leader *before)
{
    const struct msg_leader *leader = &rig->core->leader;
    if (leader->node != before->node || leader->term != before->term)
        say(rig, "leader %llu term %llu\n", (unsigned long long)leader->node,
            (unsigned long long)leader->term);
}

enum pawl_error rig_try(struct rig *rig, struct client_input input)
{
    struct client_outputs outputs;
    input.now_ms = rig->now_ms;
    const struct msg_leader before = rig->core->leader;
    enum pawl_error error = client_step(rig->core, &input, &outputs);
    say_leader(rig, &before);
    for (size_t i = 0; i < outputs.count; i++)
        say_output(rig, &outputs.output[i]);
    client_check(rig->core);
    arena_reset(&rig->arena);
    return error;
}

void rig_step(struct rig *rig, struct client_input input)
{
    assert_int_equal(rig_try(rig, input), PAWL_OK);
}

void expect(struct rig *rig, const char *expected)
{
    buffer_append(&rig->film, "", 1);
    assert_string_equal((const char *)rig->film.data, expected);
    buffer_reset(&rig->film);
}

void rig_open(struct rig *rig, const char *nodes)
{
    struct pawl_diag diag;
    const struct client_options options = {.nodes = bytes_string(nodes),
                                           .name = BYTES_LITERAL("test"),
                                           .session = first_session,
                                           .seed = 1};
    *rig = (struct rig){.now_ms = 1000};
    assert_int_equal(client_new(&options, rig->now_ms, &rig->core, &diag), PAWL_OK);
}

void rig_close(struct rig *rig)
{
    expect(rig, "");
    client_free(rig->core);
    buffer_done(&rig->film);
    buffer_done(&rig->frame);
    arena_done(&rig->arena);
}

void tick(struct rig *rig)
{
    rig_step(rig, (struct client_input){.kind = CLIENT_IN_TICK});
}

/* Let time pass to the next deadline and no further; the test says how far that may be. */
void tick_due(struct rig *rig, uint64_t at_most_ms)
{
    uint64_t due_ms = client_deadline(rig->core);
    assert_in_range(due_ms, rig->now_ms, rig->now_ms + at_most_ms);
    rig->now_ms = due_ms;
    tick(rig);
}

void dialled(struct rig *rig, uint32_t slot, uint64_t connection)
{
    rig_step(rig, (struct client_input){
                      .kind = CLIENT_IN_DIALLED, .slot = slot, .connection = connection});
}

void dial_lost(struct rig *rig, uint32_t slot, const char *reason)
{
    rig_step(rig, (struct client_input){
                      .kind = CLIENT_IN_CLOSED, .slot = slot, .body = bytes_string(reason)});
}

void lost(struct rig *rig, uint64_t connection)
{
    rig_step(rig, (struct client_input){.kind = CLIENT_IN_CLOSED, .connection = connection});
}

void hear(struct rig *rig, uint64_t connection, uint8_t type, const struct schema *schema,
          const void *message)
{
    buffer_reset(&rig->frame);
    codec_encode(schema, message, &rig->frame);
    assert_false(rig->frame.is_failed);
    rig_step(rig, (struct client_input){.kind = CLIENT_IN_FRAME,
                                        .connection = connection,
                                        .type = type,
                                        .body = buffer_bytes(&rig->frame)});
}

void hear_welcome(struct rig *rig, uint64_t connection, uint64_t node)
{
    struct msg_member members[] = {
        {.node = 1, .client_address = BYTES_LITERAL("n1:1")},
        {.node = 2, .client_address = BYTES_LITERAL("n2:1")},
        {.node = 3, .client_address = BYTES_LITERAL("n3:1")},
    };
    const struct msg_welcome welcome = {.version = 1,
                                        .cluster = {{9}},
                                        .node = node,
                                        .heartbeat_ms = 100,
                                        .backoff_ms_max = 500,
                                        .members = {.elements = members, .count = 3}};
    hear(rig, connection, FRAME_WELCOME, &schema_welcome, &welcome);
}

/* A node that has not told of others, so that the test has one connection. */
void hear_welcome_alone(struct rig *rig, uint64_t connection)
{
    const struct msg_welcome welcome = {
        .version = 1, .cluster = {{9}}, .node = 1, .heartbeat_ms = 100, .backoff_ms_max = 500};
    hear(rig, connection, FRAME_WELCOME, &schema_welcome, &welcome);
}

void hear_leader(struct rig *rig, uint64_t connection, uint64_t term, uint64_t node)
{
    static const char *const addresses[] = {"", "n1:1", "n2:1", "n3:1"};
    const struct msg_leader leader = {
        .term = term, .node = node, .client_address = bytes_string(addresses[node])};
    hear(rig, connection, FRAME_LEADER, &schema_leader, &leader);
}

void hear_attached(struct rig *rig, uint64_t connection, uint64_t term, uint64_t attachment,
                   enum pawl_error error)
{
    const struct msg_attached attached = {.term = term,
                                          .attachment = attachment,
                                          .error = (uint32_t)error,
                                          .waits_max = CONNECTION_REQUESTS_MAX / 2};
    hear(rig, connection, FRAME_ATTACHED, &schema_attached, &attached);
}

void hear_response(struct rig *rig, uint64_t connection, int token, enum pawl_error error)
{
    const struct msg_response response = {
        .correlation = rig->correlation[token], .error = (uint32_t)error, .index = 7};
    hear(rig, connection, FRAME_RESPONSE, &schema_response, &response);
}

void hear_handout(struct rig *rig, uint64_t connection, uint64_t term, uint64_t attachment,
                  uint64_t index)
{
    struct msg_handout handout = {.fence = {.term = term, .index = index, .ordinal = 1},
                                  .run = {{3}},
                                  .step = 1,
                                  .attempt = 1,
                                  .type = BYTES_LITERAL("charge")};
    const struct msg_handouts handouts = {
        .term = term, .attachment = attachment, .handouts = {.elements = &handout, .count = 1}};
    hear(rig, connection, FRAME_HANDOUTS, &schema_handouts, &handouts);
}

struct client_input request_of(int token, enum request_kind kind, uint64_t deadline_ms)
{
    static char body[16];
    snprintf(body, sizeof body, "%d", token);
    return (struct client_input){.kind = CLIENT_IN_REQUEST,
                                 .request = {.token = (uint64_t)token,
                                             .kind = kind,
                                             .request = {{(uint8_t)token, 1}},
                                             .body = bytes_string(body),
                                             .deadline_ms = deadline_ms}};
}

void ask(struct rig *rig, int token, enum request_kind kind)
{
    rig_step(rig, request_of(token, kind, 0));
}

void report(struct rig *rig, int token, uint64_t term, uint64_t index)
{
    struct client_input input = request_of(token, REQUEST_REPORT, 0);
    input.request.fence = (struct msg_fence){.term = term, .index = index, .ordinal = 1};
    rig_step(rig, input);
}

void offer(struct rig *rig, uint32_t credit)
{
    const struct bytes types[] = {BYTES_LITERAL("charge")};
    rig_step(rig,
             (struct client_input){.kind = CLIENT_IN_WORKER,
                                   .worker = {.types = types, .type_count = 1, .credit = credit}});
}

void rig_attach(struct rig *rig)
{
    rig_open(rig, "n1:1");
    tick(rig);
    dialled(rig, 1, 1);
    hear_welcome_alone(rig, 1);
    hear_leader(rig, 1, 5, 1);
    hear_attached(rig, 1, 5, 1, PAWL_OK);
    expect(rig, "dial 1 n1:1\n"
                "1> hello\n"
                "leader 1 term 5\n"
                "1> attach 1 term 5 credit 0\n");
    assert_true(client_is_attached(rig->core));
}
