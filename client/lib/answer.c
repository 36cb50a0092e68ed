#include "client/lib/answer.h"

#include <stdlib.h>

#include "client/values/reader.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"

static void reader_drop(struct pawl_answer *answer)
{
    if (answer->reader == NULL)
        return;

    path_reader_done(answer->reader);
    free(answer->reader);
    answer->reader = NULL;
}

void answer_set(struct pawl_answer *answer, enum pawl_error error, struct bytes detail,
                struct bytes value, uint64_t index)
{
    enum { JSON_BYTES_KEPT = 64 << 10 };
    reader_drop(answer);
    arena_reset(&answer->texts);
    buffer_reset(&answer->json);
    if (answer->json.capacity > JSON_BYTES_KEPT)
        buffer_done(&answer->json);
    answer->error = error;
    answer->index = index;
    answer->value = value;
    answer->detail = detail;
    answer->reason = NO_REASON;
    answer->words = error != PAWL_OK ? pawl_error_text(error) : "";
    const char *words = detail.size > 0 ? arena_string(&answer->texts, detail) : NULL;
    if (words != NULL)
        answer->words = words;
}

void answer_set_reason(struct pawl_answer *answer, struct reason reason)
{
    if (reason.name.size == 0)
        return;

    answer->reason.name = bytes_string(arena_string(&answer->texts, reason.name));
    const struct bytes values = arena_copy(&answer->texts, reason.values);
    if (values.data != NULL)
        answer->reason.values = values;
}

struct reason answer_reason(const struct pawl_answer *answer)
{
    return answer != NULL ? answer->reason : NO_REASON;
}

void answer_done(struct pawl_answer *answer)
{
    reader_drop(answer);
    arena_done(&answer->texts);
    buffer_done(&answer->json);
    buffer_done(&answer->kept);
}

struct pawl_answer *answer_keep(struct pawl_answer *answer)
{
    struct pawl_answer *copy = calloc(1, sizeof *copy);
    struct buffer kept = {.limit = LARGE_BUFFER_BYTES_MAX};
    if (copy == NULL)
        return NULL;
    if (!answer->is_owned && answer->kept.size > 0) {
        kept = answer->kept;
        answer->kept = (struct buffer){0};
    } else {
        buffer_append(&kept, answer->value.data, answer->value.size);
    }
    buffer_append(&kept, answer->detail.data, answer->detail.size);
    if (kept.is_failed) {
        buffer_done(&kept);
        free(copy);
        return NULL;
    }
    size_t value_bytes = answer->value.size;
    struct bytes value = {kept.data, value_bytes};
    struct bytes detail = {NULL, 0};
    if (answer->detail.size > 0)
        detail = bytes_of(kept.data + value_bytes, answer->detail.size);
    answer_set(copy, answer->error, detail, value, answer->index);
    answer_set_reason(copy, answer->reason);
    copy->kept = kept;
    copy->is_owned = true;
    return copy;
}

void pawl_answer_free(struct pawl_answer *answer)
{
    if (answer == NULL || !answer->is_owned)
        return;
    answer_done(answer);
    free(answer);
}

enum pawl_error pawl_answer_error(const struct pawl_answer *answer)
{
    return answer->error;
}

const char *pawl_answer_detail(const struct pawl_answer *answer)
{
    return answer->words;
}

const char *pawl_answer_reason(const struct pawl_answer *answer)
{
    const struct bytes name = answer_reason(answer).name;
    return name.size > 0 ? (const char *)name.data : "";
}

const char *pawl_answer_values_json(struct pawl_answer *answer)
{
    const struct bytes values = answer_reason(answer).values;
    if (values.size == 0)
        return "{}";

    struct buffer json = {0};
    json_write(values, JSON_COMPACT, &json);
    const char *text = json.is_failed ? NULL : arena_string(&answer->texts, buffer_bytes(&json));
    buffer_done(&json);
    return text;
}

uint64_t pawl_answer_index(const struct pawl_answer *answer)
{
    return answer->index;
}

const char *pawl_answer_json(struct pawl_answer *answer)
{
    if (answer->json.size == 0) {
        answer->json.limit = LARGE_BUFFER_BYTES_MAX;
        json_write(answer->value.size > 0 ? answer->value : value_null, JSON_COMPACT,
                   &answer->json);
        buffer_append(&answer->json, "", 1);
    }
    return answer->json.is_failed ? NULL : (const char *)answer->json.data;
}

const void *pawl_answer_msgpack(const struct pawl_answer *answer, size_t *size_out)
{
    *size_out = answer->value.size;
    return answer->value.data;
}

const char *pawl_answer_text(struct pawl_answer *answer, const char *key)
{
    struct bytes value, text;
    if (!value_map_get(answer->value, bytes_string(key), &value) || !value_string(value, &text))
        return NULL;
    answer->texts.limit = LARGE_BUFFER_BYTES_MAX;
    return arena_string(&answer->texts, text);
}

/* ---- parts, by path and type ---- */

/* Returns NULL without memory. */
static struct path_reader *reader_of(struct pawl_answer *answer)
{
    if (answer->reader != NULL)
        return answer->reader;

    answer->reader = malloc(sizeof *answer->reader);
    if (answer->reader != NULL)
        *answer->reader = (struct path_reader){.value = answer->value, .noun = "value"};
    return answer->reader;
}

enum pawl_type pawl_answer_get_type(struct pawl_answer *answer, const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_type(&part);
}

enum pawl_error pawl_answer_get_string(struct pawl_answer *answer, const char **value_out,
                                       const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_string(&part, value_out);
}

enum pawl_error pawl_answer_get_int(struct pawl_answer *answer, int64_t *value_out,
                                    const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_int(&part, value_out);
}

enum pawl_error pawl_answer_get_double(struct pawl_answer *answer, double *value_out,
                                       const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_double(&part, value_out);
}

enum pawl_error pawl_answer_get_bool(struct pawl_answer *answer, bool *value_out, const char *path,
                                     ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_bool(&part, value_out);
}

enum pawl_error pawl_answer_get_length(struct pawl_answer *answer, size_t *length_out,
                                       const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_length(&part, length_out);
}

enum pawl_error pawl_answer_get_json(struct pawl_answer *answer, const char **json_out,
                                     const char *path, ...)
{
    struct path_part part;
    PATH_PART_FIND(reader_of(answer), path, &part);
    return path_part_json(&part, json_out);
}

const char *pawl_answer_path_error(const struct pawl_answer *answer)
{
    return answer->reader != NULL ? answer->reader->diag.text : "";
}
