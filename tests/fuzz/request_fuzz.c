/* Whole requests through the replica of a node that has definitions, runs and a worker. No request
 * may crash the node or get two responses, and the rows of every run must stay consistent.
 *
 * The input is a series of requests. A body is either raw bytes, or built from the schema of the
 * request, with each field absent, empty, a value that the cluster knows, or raw bytes.
 */
#include <assert.h>

#include "tests/node/replica/single.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { REQUESTS_MAX = 12, LIST_MAX = 3, TURNS_PER_REQUEST = 24, RUNS_CHECKED_MAX = 64 };
enum { CONNECTION = 1, SETUP_CORRELATION = SINGLE_ANSWERS_MAX - 1 };

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))
#define HEAD(name)                                                                                 \
    "document: { dsl: '1.0.3', namespace: default, name: " name ", version: '1.0.0' }\n"
#define KIND(way, name, number, schema, id, verb) REQUEST_##name,

static const uint8_t kinds[] = {REQUESTS(KIND)};

static const char *const definitions[] = {
    HEAD("a") "schedule: { every: PT1H }\n"
              "do: [ { both: { fork: { branches: [ { work: { call: a.work } },"
              " { nap: { wait: PT5S } },"
              " { hear: { listen: { to: { one: { with: { type: a }, correlate: {} } } } } } ] } } "
              "} ]",
    HEAD("b") "do: [ { work: { call: a.work } }, { fail: { set: '${ error }' } } ]"};

static const char new_definition[] = HEAD("c") "do: [ { work: { call: a.work } } ]";

static const char *const texts[] = {"default",
                                    "a",
                                    "b",
                                    "1.0.0",
                                    "a.work",
                                    "work",
                                    "nap",
                                    "/do/0",
                                    "running",
                                    "n1",
                                    "status = running",
                                    "definition = a or @workflowId = b",
                                    " ",
                                    "\xef\xbb\xbf",
                                    new_definition};

static const struct bytes values[] = {BYTES_INITIAL("\xc0"),
                                      BYTES_INITIAL("\x80"),
                                      BYTES_INITIAL("\x90"),
                                      BYTES_INITIAL("\xa0"),
                                      BYTES_INITIAL("\x81\xa0\xa0"),
                                      BYTES_INITIAL("\x81\xa4type\xa1\x61"),
                                      BYTES_INITIAL("\x81\xa4type\xa0"),
                                      BYTES_INITIAL("\x81\xa7running\x01")};

struct source {
    struct bytes rest;
    const struct single *single;
};

static uint8_t take_byte(struct source *source)
{
    if (source->rest.size == 0)
        return 0;
    source->rest.size--;
    return *source->rest.data++;
}

static struct bytes take_bytes(struct source *source)
{
    const size_t wanted = take_byte(source);
    const struct bytes taken =
        bytes_of(source->rest.data, wanted < source->rest.size ? wanted : source->rest.size);
    if (taken.size > 0)
        source->rest = bytes_of(taken.data + taken.size, source->rest.size - taken.size);
    return taken;
}

static struct bytes take_text(struct source *source)
{
    const uint8_t choice = take_byte(source) % (COUNT_OF(texts) + 4);
    if (choice < COUNT_OF(texts))
        return bytes_string(texts[choice]);
    return choice == COUNT_OF(texts) ? take_bytes(source) : BYTES_LITERAL("");
}

static uint64_t take_number(struct source *source)
{
    const uint8_t choice = take_byte(source);
    return choice < 192 ? choice % 24 : UINT64_MAX >> (choice - 192);
}

static void pack_message(struct source *source, const struct schema *schema, struct buffer *out);

static void pack_element(struct source *source, const struct field *field, struct buffer *out)
{
    const struct single_handouts *handouts = &source->single->handouts;
    switch ((enum field_kind)field->kind) {
    case FIELD_BOOL:
        pack_bool(out, take_byte(source) % 2);
        return;
    case FIELD_U8:
    case FIELD_U32:
    case FIELD_U64:
    case FIELD_I64:
        pack_unsigned(out, take_number(source));
        return;
    case FIELD_STRING:
        pack_string(out, take_text(source));
        return;
    case FIELD_BINARY:
        pack_binary(out, take_text(source));
        return;
    case FIELD_VALUE: {
        const uint8_t choice = take_byte(source) % (COUNT_OF(values) + 1);
        pack_value(out, choice < COUNT_OF(values) ? values[choice] : take_bytes(source));
        return;
    }
    case FIELD_ID: {
        const struct id128 other = {.byte[15] = take_byte(source)};
        pack_binary(out, id128_bytes(other.byte[15] % 2 ? &handouts->run : &other));
        return;
    }
    case FIELD_MESSAGE:
        if (field->schema == &schema_fence && take_byte(source) % 4 != 0)
            codec_encode(&schema_fence, &handouts->fences[take_byte(source) % 2], out);
        else
            pack_message(source, field->schema, out);
        return;
    }
}

static void pack_message(struct source *source, const struct schema *schema, struct buffer *out)
{
    struct buffer pairs = {0};
    uint32_t pair_count = 0;
    for (size_t i = 0; i < schema->field_count; i++) {
        const struct field *field = &schema->fields[i];
        const uint8_t choice = take_byte(source);
        const uint32_t count = field->is_list ? choice / 2 % (LIST_MAX + 1) : 1;
        if (choice % 2 == 0)
            continue;
        pair_count++;
        pack_unsigned(&pairs, field->key);
        if (field->is_list)
            pack_array(&pairs, count);
        for (uint32_t k = 0; k < count; k++)
            pack_element(source, field, &pairs);
    }
    pack_map(out, pair_count);
    pack_value(out, buffer_bytes(&pairs));
    buffer_done(&pairs);
}

static void send(struct single *single, uint64_t correlation, uint8_t id, uint8_t kind,
                 struct bytes body)
{
    const struct msg_request request = {.correlation = correlation,
                                        .term = replica_status(single->replica).term,
                                        .attachment = 1,
                                        .request.byte[15] = id,
                                        .kind = kind,
                                        .body = body};
    single_frame(single, CONNECTION, FRAME_REQUEST, &schema_request, &request);
    single_run(single, TURNS_PER_REQUEST);
}

static void send_setup(struct single *single, uint8_t id, enum request_kind kind, const void *body)
{
    struct buffer encoded = {0};
    codec_encode(request_rule((uint8_t)kind)->schema, body, &encoded);
    single->answers[SETUP_CORRELATION].is_here = false;
    send(single, SETUP_CORRELATION, id, (uint8_t)kind, buffer_bytes(&encoded));
    assert(single->answers[SETUP_CORRELATION].is_here);
    assert(single->answers[SETUP_CORRELATION].error == PAWL_OK);
    buffer_done(&encoded);
}

static void set_up(struct single *single)
{
    single_begin(single);
    single_attach_holder(single, CONNECTION, 1, 1, "a.work", 4, NULL, 0);
    for (size_t i = 0; i < COUNT_OF(definitions); i++) {
        const struct bytes name = bytes_string(texts[1 + i]);
        send_setup(single, (uint8_t)(200 + i), REQUEST_DEPLOY,
                   &(struct msg_deploy){.source = bytes_string(definitions[i])});
        send_setup(single, (uint8_t)(210 + i), REQUEST_START,
                   &(struct msg_start){.definition = name, .workflow_id = name});
    }
}

static void send_next(struct source *source, struct single *single, uint8_t number)
{
    const uint8_t kind = kinds[take_byte(source) % COUNT_OF(kinds)];
    const uint8_t mode = take_byte(source);
    const struct schema *schema = request_rule(kind)->schema;
    struct buffer body = {0};
    if (schema == NULL || mode % 8 == 7)
        pack_value(&body, take_bytes(source));
    else
        pack_message(source, schema, &body);
    /* The previous request id is sometimes used again; for the first request, that is none. */
    send(single, number, mode % 8 == 6 ? number : number + 1, kind, buffer_bytes(&body));
    buffer_done(&body);
    single->now_us += (uint64_t)(mode / 64) * 1000000;
    single->wall_us += (uint64_t)(mode / 64) * 1000000;
}

static void check_runs(struct single *single)
{
    const struct rows_port rows = rows_map_port(single->rows);
    const struct bytes all = {NULL, 0};
    struct arena arena = {0};
    struct rows_view stored = {.rows = &rows, .arena = &arena};
    struct row headers[RUNS_CHECKED_MAX];
    size_t count;
    assert(rows.snapshot_open(rows.self, 0, &stored.snapshot) == PAWL_OK);
    const struct view view = rows_view_of(&stored);
    assert(view.scan(view.self, TABLE_INSTANCE, all, all, RUNS_CHECKED_MAX, headers, &count) ==
           PAWL_OK);
    for (size_t i = 0; i < count; i++) {
        struct id128 run;
        memcpy(run.byte, headers[i].key.data, sizeof run.byte);
        wf_check(single->engine, &view, run);
    }
    rows.snapshot_close(rows.self, stored.snapshot);
    arena_done(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct single single;
    struct source source = {bytes_of(data, size), &single};
    set_up(&single);
    for (uint8_t i = 0; i < REQUESTS_MAX && source.rest.size > 0; i++)
        send_next(&source, &single, i);
    for (int i = 0; i < 2; i++) { /* for background work, and for the flush of its results */
        single.now_us += 1000000;
        single.wall_us += 1000000;
        single_run(&single, TURNS_PER_REQUEST);
    }
    for (size_t i = 0; i < REQUESTS_MAX; i++)
        assert(single.answers[i].count <= 1);
    check_runs(&single);
    single_end(&single);
    return 0;
}
