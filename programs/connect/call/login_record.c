#include "programs/connect/call/login_record.h"

#include "client/lib/receipts.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "proto/base/utf8.h"
#include "proto/messages/client_messages.h"

static enum pawl_error answer_read(const struct pawl_answer *answer, struct login_record *record)
{
    size_t size;
    int64_t version = 0, age_ms = 0;
    const void *data = pawl_answer_msgpack(answer, &size);
    const struct bytes map = bytes_of(data, size);
    (void)value_integer(value_map_part(map, KEY("version")), &version);
    (void)value_integer(value_map_part(map, KEY("ageMs")), &age_ms);

    record->version = (uint64_t)version;
    record->age_ms = (uint64_t)age_ms;
    buffer_reset(&record->value);
    pack_value(&record->value, value_map_part(map, KEY("value")));
    return record->value.is_failed ? PAWL_E_TIMEOUT : PAWL_OK;
}

static void eviction_warn(struct call *call, const struct pawl_answer *answer)
{
    struct bytes map;
    map.data = pawl_answer_msgpack(answer, &map.size);
    const struct bytes type = value_map_string(map, KEY("evictedType"));

    if (type.size > 0)
        call_warn(call,
                  "the namespace has %d stored logins, so the cluster has deleted the oldest one "
                  "of %s; if that login is still in use, a restart can lose it; spread the logins "
                  "over several namespaces",
                  LOGIN_RECORDS_MAX, call_quote(call, type));
}

enum pawl_error login_record_exchange(struct call *call, struct login_record *record,
                                      struct bytes value, struct pawl_diag *diag)
{
    struct pawl *pawl = call->connector->pawl;
    struct pawl_answer *answer = NULL;
    const struct msg_serve_record message = {.version = record->version,
                                             .value = value,
                                             .type = bytes_string(record->type),
                                             .name = record->name};
    if (pawl == NULL)
        return diag_fail(diag, PAWL_E_TIMEOUT, "the connector has no session yet");

    enum pawl_error error = login_record_ask(pawl, &message, &answer, diag);
    if (error == PAWL_OK) {
        eviction_warn(call, answer);
        error = answer_read(answer, record);
    }
    pawl_answer_free(answer);

    if (error == PAWL_OK || error == PAWL_E_CONFLICT)
        return error;
    return pawl_error_is_retryable(error) ? PAWL_E_TIMEOUT : PAWL_E_UNSUPPORTED;
}

bool login_problem_publish(struct connector *connector, const char *type, const char *problem)
{
    struct call call = {.connector = connector};
    struct login_record record = {.type = type};
    struct buffer text = {0}, value = {0};
    struct pawl_diag diag = {0};
    utf8_repair(bytes_string(problem), &text);
    pack_string(&value, buffer_bytes(&text));

    enum pawl_error error = login_record_exchange(&call, &record, bytes_of(NULL, 0), &diag);
    if (error == PAWL_OK && !value.is_failed)
        error = login_record_exchange(&call, &record,
                                      text.size > 0 ? buffer_bytes(&value) : value_null, &diag);

    arena_done(&call.arena);
    buffer_done(&text);
    buffer_done(&value);
    buffer_done(&record.value);
    return error == PAWL_OK;
}
