#include "node/replica/base/suspect.h"

#include "proto/codec/codec_field.h"

/* ---- fingerprints: FNV-1a ---- */

#define HASH_BEGIN ((uint64_t)0xcbf29ce484222325)

static uint64_t hash_byte(uint64_t hash, uint8_t byte)
{
    return (hash ^ byte) * 0x100000001b3;
}

static uint64_t hash_number(uint64_t hash, uint64_t number)
{
    for (int shift = 0; shift < 64; shift += 8)
        hash = hash_byte(hash, (uint8_t)(number >> shift));
    return hash;
}

static uint64_t hash_bytes(uint64_t hash, struct bytes bytes)
{
    hash = hash_number(hash, bytes.size);
    for (size_t i = 0; i < bytes.size; i++)
        hash = hash_byte(hash, bytes.data[i]);
    return hash;
}

/* Encoding the message would allocate, which a signal handler must not do. */
static uint64_t hash_message(uint64_t hash, const struct schema *schema, const void *message)
{
    for (size_t i = 0; i < schema->field_count; i++) {
        const struct field *field = &schema->fields[i];
        const size_t size = field_element_bytes(field);
        const uint8_t *element = (const uint8_t *)message + field->offset;
        size_t count = 1;
        if (field->is_list) {
            const struct list *list = (const void *)element;
            element = list->elements;
            count = list->count;
        }
        hash = hash_number(hash, count);
        for (; count > 0; count--, element += size) {
            if (field->kind == FIELD_MESSAGE)
                hash = hash_message(hash, field->schema, element);
            else if (field_is_fixed(field))
                hash = hash_bytes(hash, bytes_of(element, size));
            else
                hash = hash_bytes(hash, *(const struct bytes *)(const void *)element);
        }
    }
    return hash;
}

/* A retry may have another trace context. */
static uint64_t hash_start(uint64_t hash, struct msg_start start)
{
    start.traceparent = start.baggage = bytes_of(NULL, 0);
    return hash_message(hash, &schema_start, &start);
}

/* Internal commands leave out what differs when another leader finds the same work. */
static uint64_t command_fingerprint(const struct command *command)
{
    const uint64_t hash = hash_number(HASH_BEGIN, command->kind);
    switch (command->kind) {
    case CMD_START:
        return hash_start(hash, command->start);
    case CMD_DEPLOY:
        return hash_message(hash, &schema_deploy, &command->deploy);
    case CMD_UNDEPLOY:
        return hash_bytes(
            hash_bytes(hash_bytes(hash, command->undeploy.namespace_name), command->undeploy.name),
            command->undeploy.version);
    case CMD_CONTROL:
        return hash_message(hash, &schema_control, &command->control);
    case CMD_RETAIN:
        return hash_message(hash, &schema_retention, &command->retention);
    case CMD_CREDENTIAL:
        return hash_message(hash, &schema_credential, &command->credential);
    case CMD_REVOKE:
        return hash_message(hash, &schema_revoke, &command->revoke);
    case CMD_SCHEDULE:
        return hash_message(hash, &schema_schedule, &command->schedule);
    case CMD_PUBLISH:
        return hash_message(hash, &schema_publish, &command->publish);
    case CMD_LIMIT:
        return hash_message(hash, &schema_limit_act, &command->limit);
    case CMD_BATCH:
        return hash_message(hash, &schema_batch, &command->batch);
    case CMD_FINISH:
        return hash_message(hash, &schema_finish, &command->finish);
    case CMD_TASK:
        return hash_message(hash, &schema_task_act, &command->task);
    case CMD_CHUNK_PUT:
        return hash_number(hash_bytes(hash, command->chunk_put.handle), command->chunk_put.index);
    case CMD_RECEIPT:
        return hash_message(hash, &schema_receipt, &command->receipt);
    case CMD_SERVE_RECORD:
        return hash_message(hash, &schema_serve, &command->serve_record);
    case CMD_QUOTA:
        return hash_message(hash, &schema_quota, &command->quota);
    case CMD_STEP_SAVE:
    case CMD_TURNS:
        return hash_number(hash_bytes(hash, id128_bytes(&command->save.run)), command->save.step);
    case CMD_STEP_REPORT:
        return hash_number(hash_bytes(hash, id128_bytes(&command->report.run)),
                           command->report.step);
    case CMD_TIMER_FIRE:
        return hash_bytes(hash, command->timer_key);
    case CMD_LEASE_LOST:
        return hash_number(hash_number(hash, command->lease.fence.index),
                           command->lease.fence.ordinal);
    case CMD_DISPATCH:
        return hash_bytes(hash, command->type);
    case CMD_BATCH_STEP:
        return hash_bytes(hash_bytes(hash_number(hash, command->batch_step.refusal),
                                     id128_bytes(&command->batch_step.batch)),
                          id128_bytes(&command->batch_step.run));
    case CMD_ACT:
        return hash_bytes(hash_bytes(hash, command->act.act), command->act.detail);
    case CMD_RETAIN_ENDED:
        return hash_bytes(hash, command->ended.namespace_name);
    case CMD_CENSUS:
        return hash_bytes(hash, command->census.namespace_name);
    case CMD_FORGET:
    case CMD_INDEX:
    case CMD_CLOCK_JUMP:
        break;
    }
    return hash;
}

/* The body of STATE ends with the time of its arrival, which differs in every retry. */
static struct bytes repeated_part(const struct engine_work *work)
{
    const bool is_stamped = work->request == REQUEST_STATE && work->body.size > sizeof(uint64_t);
    return bytes_of(work->body.data, work->body.size - (is_stamped ? sizeof(uint64_t) : 0));
}

uint64_t engine_work_fingerprint(const struct engine_work *work)
{
    if (work->command != NULL)
        return command_fingerprint(work->command);
    if (work->request != 0)
        return hash_bytes(hash_number(~HASH_BEGIN, work->request), repeated_part(work));
    return work->fingerprint;
}

bool engine_work_is_background(const struct engine_work *work)
{
    if (work->command == NULL)
        return work->is_background;
    const enum command_kind kind = work->command->kind;
    if (kind == CMD_TIMER_FIRE || kind == CMD_DISPATCH || kind == CMD_LEASE_LOST)
        return id128_is_none(work->run);
    return kind == CMD_BATCH_STEP || kind == CMD_FORGET || kind == CMD_RETAIN_ENDED ||
           kind == CMD_CENSUS || kind == CMD_INDEX;
}

/* Unblocked background work waits until the operator has the answer. Otherwise it could crash the
 * leader first, and the repeated request would unblock it for the next leader too. */
uint64_t suspect_crash_end_us(const struct suspect *suspect, uint64_t unblocked_us)
{
    const uint64_t second_us = 1000000;
    if (suspect->kind == SUSPECT_LASTING)
        return suspect->at_us < unblocked_us ? unblocked_us + second_us : UINT64_MAX;
    return suspect->at_us < unblocked_us ? 0 : suspect->at_us + 3600 * second_us;
}

/* ---- records ---- */

/* The kind takes the place of the cause's terminator, which no reader looks at. The cause of a
 * crash is short, so its version follows within the same field, where older nodes ignore it. */
enum {
    CAUSE_OFFSET = 32,
    KIND_OFFSET = SUSPECT_RECORD_BYTES - 1,
    VERSION_OFFSET = KIND_OFFSET - SUSPECT_VERSION_BYTES,
    SUM_OFFSET = VERSION_OFFSET - 8,
};

/* Appends as much of the text as fits into a zeroed buffer, up to a NUL. */
static void text_append(char *buffer, size_t buffer_bytes, struct bytes text)
{
    size_t size = strlen(buffer);
    for (size_t i = 0; i < text.size && size < buffer_bytes - 1 && text.data[i] != '\0'; i++) {
        const uint8_t byte = text.data[i];
        buffer[size++] = (char)(byte == '"' ? '\'' : byte >= ' ' && byte <= '~' ? byte : '?');
    }
}

struct suspect suspect_of(const struct engine_work *work, const char *cause)
{
    const struct bytes parts[] = {work->version.namespace_name, BYTES_LITERAL("/"),
                                  work->version.name, BYTES_LITERAL("@"), work->version.version};
    struct suspect suspect = {
        .fingerprint = engine_work_fingerprint(work), .at_us = work->at_us, .run = work->run};
    suspect.kind = engine_work_is_background(work) ? SUSPECT_LASTING : SUSPECT_EXPIRING;
    text_append(suspect.cause, sizeof suspect.cause, bytes_string(cause));
    if (work->version.name.size == 0)
        return suspect;
    suspect.version_sum = wf_version_sum(&work->version);
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
        text_append(suspect.version, sizeof suspect.version, parts[i]);
    return suspect;
}

static bool has_room_for_version(const struct suspect *suspect)
{
    return CAUSE_OFFSET + strlen(suspect->cause) < SUM_OFFSET;
}

void suspect_encode(const struct suspect *suspect, uint8_t record_out[SUSPECT_RECORD_BYTES])
{
    be64_put(record_out, suspect->fingerprint);
    be64_put(record_out + 8, suspect->at_us);
    memcpy(record_out + 16, suspect->run.byte, sizeof suspect->run.byte);
    memcpy(record_out + CAUSE_OFFSET, suspect->cause, sizeof suspect->cause);
    record_out[KIND_OFFSET] = suspect->kind;
    if (!has_room_for_version(suspect))
        return;
    be64_put(record_out + SUM_OFFSET, suspect->version_sum);
    memcpy(record_out + VERSION_OFFSET, suspect->version, sizeof suspect->version);
}

struct suspect suspect_decode(const uint8_t record[SUSPECT_RECORD_BYTES])
{
    struct suspect suspect = {.fingerprint = be64_get(record), .at_us = be64_get(record + 8)};
    memcpy(suspect.run.byte, record + 16, sizeof suspect.run.byte);
    suspect.kind = record[KIND_OFFSET];
    text_append(suspect.cause, sizeof suspect.cause,
                bytes_of(record + CAUSE_OFFSET, sizeof suspect.cause));
    if (!has_room_for_version(&suspect))
        return suspect;
    suspect.version_sum = be64_get(record + SUM_OFFSET);
    text_append(suspect.version, sizeof suspect.version,
                bytes_of(record + VERSION_OFFSET, sizeof suspect.version));
    return suspect;
}
