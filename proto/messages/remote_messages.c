#include "proto/messages/remote_messages.h"

#include "proto/base/limits.h"

static const struct field worker_fields[] = {
    FIELD(struct msg_remote_worker, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_remote_worker, id, 2, FIELD_ID, .is_required = true,
          .meaning = "generated each time the worker starts"),
};
static const struct schema schema_worker =
    SCHEMA("remote-worker", struct msg_remote_worker, worker_fields);

#define WORKER_FIELD(structure)                                                                    \
    FIELD(structure, worker, 1, FIELD_MESSAGE, .is_required = true, .schema = &schema_worker,      \
          .meaning = "with the credential, identifies the session")

static const struct field poll_fields[] = {
    WORKER_FIELD(struct msg_poll),
    FIELD(struct msg_poll, sequence, 2, FIELD_U64, .meaning = "increases with every poll"),
    FIELD(struct msg_poll, types, 3, FIELD_STRING, .is_list = true, .max = SESSION_TYPES_MAX,
          .meaning = "step types that the worker serves"),
    FIELD(struct msg_poll, slots, 4, FIELD_U32, .meaning = "total concurrency; 0: draining"),
    FIELD(struct msg_poll, held, 5, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "received, report not yet acknowledged"),
    FIELD(struct msg_poll, wait_ms, 6, FIELD_U32, .meaning = "longest time to wait for a step"),
    FIELD(struct msg_poll, program, 7, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "name of the program, for operators"),
    FIELD(struct msg_poll, version, 8, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "version of the program"),
    FIELD(struct msg_poll, host, 9, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host on which it runs"),
    FIELD(struct msg_poll, pid, 10, FIELD_U32, .meaning = "its process ID"),
};
const struct schema schema_poll = SCHEMA("poll", struct msg_poll, poll_fields);

static const struct field reports_fields[] = {
    WORKER_FIELD(struct msg_reports),
    FIELD(struct msg_reports, reports, 2, FIELD_MESSAGE, .is_list = true, .max = REMOTE_REPORTS_MAX,
          .schema = &schema_report, .meaning = "each is decided separately"),
};
const struct schema schema_reports = SCHEMA("reports", struct msg_reports, reports_fields);

static const struct field leave_fields[] = {
    WORKER_FIELD(struct msg_leave),
    FIELD(struct msg_leave, sequence, 2, FIELD_U64, .meaning = "continues that of the polls"),
    FIELD(struct msg_leave, started, 3, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "may have started, report not yet acknowledged"),
};
const struct schema schema_leave = SCHEMA("leave", struct msg_leave, leave_fields);

const struct schema *const remote_schemas[] = {&schema_worker, &schema_poll, &schema_reports,
                                               &schema_leave, NULL};
