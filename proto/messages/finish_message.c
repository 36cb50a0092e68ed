#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"

static const struct field finish_fields[] = {
    FIELD(struct msg_finish, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the run; empty: any"),
    FIELD(struct msg_finish, key, 2, FIELD_STRING, .max = 1024,
          .meaning = "the idempotency key of the step"),
    FIELD(struct msg_finish, outcome, 3, FIELD_U8, .is_required = true,
          .meaning = "completed or failed"),
    FIELD(struct msg_finish, output, 4, FIELD_VALUE, .max = VALUE_BYTES_MAX,
          .meaning = "of a completed step"),
    FIELD(struct msg_finish, fault, 5, FIELD_MESSAGE, .schema = &schema_fault,
          .meaning = "of a failed step"),
};
const struct schema schema_finish = SCHEMA("finish", struct msg_finish, finish_fields);
