#include "node/replica/disclosure/read_log.h"

#include "node/replica/base/partition.h"
#include "node/replica/sessions/callers.h"
#include "proto/files/files_credential.h"
#include "workflow/privacy/redact.h"

struct logged_kind {
    const char *operation;
    const char *list; /* the field of the answer that lists several things; may be NULL */
    const char *id;   /* the field that names a thing that is no run; may be NULL */
};

static const struct logged_kind kinds[UINT8_MAX + 1] = {
    [REQUEST_SHOW] = {"show", NULL, NULL},
    [REQUEST_HISTORY] = {"history", NULL, NULL},
    [REQUEST_RESULT] = {"result", NULL, NULL},
    [REQUEST_AWAIT] = {"result", NULL, NULL},
    [REQUEST_REPLY] = {"reply", NULL, NULL},
    [REQUEST_STATE] = {"state", NULL, NULL},
    [REQUEST_FOLLOW] = {"follow", NULL, NULL},
    [REQUEST_WHY] = {"why", NULL, NULL},
    [REQUEST_CHUNK_GET] = {"value", NULL, NULL},
    [REQUEST_LIST] = {"list", "instances", NULL},
    [REQUEST_FIND] = {"list", "instances", NULL},
    [REQUEST_EVENTS] = {"events", "events", NULL},
    [REQUEST_INCIDENTS] = {"incidents", "incidents", NULL},
    [REQUEST_SCHEDULE_LIST] = {"schedules", "schedules", "key"},
    [REQUEST_BATCHES] = {"batches", "batches", "batch"},
    [REQUEST_EVALUATE] = {"evaluate", "results", "example"},
    [REQUEST_TASKS] = {"tasks", "tasks", "id"},
    [REQUEST_TASK_SEARCH] = {"tasks", "tasks", "id"},
    [REQUEST_OPEN_TASKS] = {"tasks", "tasks", "id"},
    [REQUEST_SUBMISSIONS] = {"requests", "requests", "id"},
};

/* `pawl serve` creates the credentials of its parts through the node's socket. */
static bool is_own_part(const struct credential_row *credential)
{
    return bytes_have_prefix(credential->name, BYTES_LITERAL(CREDENTIAL_PREFIX)) &&
           bytes_equal(credential->created_by, BYTES_LITERAL("local"));
}

/* Returns NULL if the request needs no record. */
static const struct credential_row *
record_begin(struct replica *replica, struct logged_request request, struct payload_read *read_out)
{
    if (replica->options.payload_read == NULL || request.origin.redacted_kind != 0)
        return NULL;
    const struct client_connection *connection =
        connection_find(replica, request.origin.connection);
    if (connection == NULL)
        return NULL;

    const struct credential_row *by = caller_committed(&replica->partition, connection);
    if (is_own_part(by))
        return NULL;

    *read_out =
        (struct payload_read){.credential = by->name, .operation = kinds[request.kind].operation};
    if (wf_query_scope(request.kind, request.body, &replica->turn_arena,
                       &read_out->namespace_name) != PAWL_OK)
        read_out->namespace_name = bytes_of(NULL, 0);
    return by;
}

static struct payload_read record_of(struct payload_read read, const struct logged_kind *kind,
                                     struct bytes item)
{
    const struct bytes space = value_map_string(item, BYTES_LITERAL("namespace"));
    if (space.size > 0)
        read.namespace_name = space;
    read.workflow_id = value_map_string(item, BYTES_LITERAL("workflowId"));
    read.run = value_map_string(item, BYTES_LITERAL("run"));
    if (kind->id != NULL)
        read.id = value_map_string(item, bytes_string(kind->id));
    return read;
}

static struct value_cursor items_of(struct bytes answer, const struct logged_kind *kind)
{
    struct value_cursor cursor = value_cursor_of(value_map_part(answer, bytes_string(kind->list)));
    struct value_head head;
    return value_next(&cursor, &head) == PAWL_OK ? cursor : value_cursor_of(bytes_of(NULL, 0));
}

/* An item has payloads if redaction changes it. Adjacent items of one run share a record. */
static void items_log(const struct replica *replica, enum request_kind request,
                      struct payload_read read, struct bytes answer)
{
    const struct logged_kind *kind = &kinds[request];
    struct buffer redacted = {0};
    if (allowed_answer(request) != NULL)
        redact_value(allowed_answer(request), answer, &redacted);

    const bool has_copy = redacted.size > 0 && !redacted.is_failed;
    struct value_cursor items = items_of(answer, kind);
    struct value_cursor copies =
        items_of(has_copy ? buffer_bytes(&redacted) : value_empty_map, kind);
    struct bytes item, copy, last_run = {NULL, 0};
    while (value_take(&items, &item) == PAWL_OK) {
        if (value_take(&copies, &copy) == PAWL_OK && bytes_equal(item, copy))
            continue;

        const struct payload_read record = record_of(read, kind, item);
        if (record.run.size == 0 || !bytes_equal(record.run, last_run))
            replica->options.payload_read(&record);
        last_run = record.run;
    }
    buffer_done(&redacted);
}

static struct bytes id_text(struct id128 id, char text[37])
{
    id128_format(id, text);
    return id128_is_none(id) ? bytes_of(NULL, 0) : bytes_string(text);
}

void read_log_answer(struct replica *replica, struct logged_request request, struct id128 run,
                     struct bytes answer)
{
    const struct logged_kind *kind = &kinds[request.kind];
    struct payload_read read;
    const bool is_empty = kind->list != NULL ? answer.size == 0 : id128_is_none(run);
    if (kind->operation == NULL || is_empty || record_begin(replica, request, &read) == NULL)
        return;

    if (kind->list == NULL) {
        struct msg_target target;
        char text[37];
        read.run = id_text(run, text);
        /* The engine ignores a workflow ID that comes with a run ID, so it could be any. */
        if (codec_decode(&schema_target, request.body, &replica->turn_arena, &target, NULL) ==
                PAWL_OK &&
            id128_is_none(target.run))
            read.workflow_id = target.workflow_id;
        replica->options.payload_read(&read);
        return;
    }

    const struct payload_read single = record_of(read, kind, answer);
    if (single.id.size > 0)
        replica->options.payload_read(&single);
    else
        items_log(replica, request.kind, read, answer);
}

void read_log_command(struct replica *replica, struct logged_request request)
{
    struct payload_read read;
    const struct credential_row *by = record_begin(replica, request, &read);
    if (by == NULL ||
        !rights_allow(&by->rights, VERB_CONTROL, read.namespace_name, bytes_of(NULL, 0)))
        return;

    const struct schema *schema = request_rule((uint8_t)request.kind)->schema;
    union {
        struct msg_control control;
        struct msg_schedule schedule;
        struct msg_batch batch;
    } body;
    if ((schema != &schema_control && schema != &schema_schedule && schema != &schema_batch) ||
        codec_decode(schema, request.body, &replica->turn_arena, &body, NULL) != PAWL_OK)
        return;

    char text[37];
    read.operation = "control";
    if (schema == &schema_schedule)
        read.id = body.schedule.definition;
    else if (schema == &schema_batch)
        read.id = id_text(body.batch.batch, text);
    else if (id128_is_none(body.control.run))
        read.workflow_id = body.control.workflow_id;
    else
        read.run = id_text(body.control.run, text);
    replica->options.payload_read(&read);
}
