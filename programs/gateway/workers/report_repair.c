#include "programs/gateway/workers/report_repair.h"

#include <ctype.h>

#include "programs/gateway/base/config.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/reasons/excess.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

enum { REPORT_DEPTH = 3 /* of the members in {"reports": [{...}]} */, ESCAPE_BYTES = 6 };

static const struct bytes replacement = BYTES_INITIAL("\\ufffd");

/* Returns the position after the string that begins at `at`. */
static size_t string_end(struct bytes text, size_t at)
{
    for (at++; at < text.size && text.data[at] != '"'; at++)
        at += text.data[at] == '\\';
    return at < text.size ? at + 1 : text.size;
}

/* Returns the position of the comma or bracket that ends the value at `at`. */
static size_t value_end(struct bytes text, size_t at)
{
    size_t depth = 0;
    while (at < text.size) {
        const uint8_t byte = text.data[at];
        const bool is_closing = byte == '}' || byte == ']';
        if (depth == 0 && (is_closing || byte == ','))
            break;
        depth = depth + (byte == '{' || byte == '[') - is_closing;
        at = byte == '"' ? string_end(text, at) : at + 1;
    }
    return at;
}

/* Returns the UTF-16 code unit of the escape at `at`, or -1 if there is none. */
static int32_t escape_at(struct bytes text, size_t at)
{
    int32_t unit = 0;
    if (at + ESCAPE_BYTES > text.size || text.data[at] != '\\' || text.data[at + 1] != 'u')
        return -1;
    for (size_t i = at + 2; i < at + ESCAPE_BYTES; i++) {
        if (!isxdigit(text.data[i]))
            return -1;
        unit = unit * 16 +
               (isdigit(text.data[i]) ? text.data[i] - '0' : (text.data[i] | 32) - 'a' + 10);
    }
    return unit;
}

static bool is_surrogate(int32_t unit, int32_t first)
{
    return unit >= first && unit < first + 0x400;
}

static void texts_repair(struct bytes error, struct buffer *out)
{
    const size_t begin = out->size;
    utf8_repair(error, out);
    const struct bytes text = buffer_bytes(out);
    for (size_t at = begin; at < text.size; at++) {
        const int32_t unit = escape_at(text, at);
        if (is_surrogate(unit, 0xd800) && is_surrogate(escape_at(text, at + ESCAPE_BYTES), 0xdc00))
            at += ESCAPE_BYTES;
        else if (unit == 0 || is_surrogate(unit, 0xd800) || is_surrogate(unit, 0xdc00))
            memcpy(out->data + at, replacement.data, replacement.size);
        at += text.data[at] == '\\';
    }
}

/* Replaces `data` that cannot be read by `dataOmitted`, and repairs the other members. */
static void error_repair(struct bytes error, struct buffer *out)
{
    size_t copied = 0, key = 0, key_end = 0;
    for (size_t at = 0, next; at < error.size; at = next) {
        next = at + 1;
        if (error.data[at] == '"') {
            key = at;
            next = key_end = string_end(error, at);
        }
        if (error.data[at] != ':')
            continue;

        next = value_end(error, at + 1);
        if (key < copied ||
            !bytes_equal(bytes_of(error.data + key, key_end - key), BYTES_LITERAL("\"data\"")))
            continue;

        struct buffer value = {0};
        const bool is_valid =
            json_read(bytes_of(error.data + at + 1, next - at - 1), NULL, &value, NULL) == PAWL_OK;
        buffer_done(&value);

        const struct bytes member = is_valid ? bytes_of(error.data + key, next - key)
                                             : BYTES_LITERAL("\"dataOmitted\":true");
        texts_repair(bytes_of(error.data + copied, key - copied), out);
        buffer_append(out, member.data, member.size);
        copied = next;
    }
    texts_repair(bytes_of(error.data + copied, error.size - copied), out);
}

static void output_repair(struct bytes output, size_t report, struct arena *arena,
                          struct report_repairs *repairs)
{
    struct buffer value = {0};
    struct pawl_diag diag, detail;
    const enum pawl_error error =
        json_read_large(output, &value_limits_large, false, &value, &diag);
    buffer_done(&value);
    if (error == PAWL_OK) {
        buffer_append(&repairs->body, output.data, output.size);
        return;
    }
    (void)diag_fail(&detail, error, REPORT_OUTPUT_REJECTED "%s", diag.text);
    repairs->output_errors[report] = arena_string(arena, bytes_string(detail.text));
    buffer_append(&repairs->body, "null", 4);
    if (error == PAWL_E_NO_MEMORY || repairs->output_errors[report] == NULL)
        repairs->body.is_failed = true;
}

static void turn_repair(struct bytes turn, struct arena *arena, struct buffer *out)
{
    static const struct value_limits limits = {
        .bytes_max = LARGE_TEXT_BYTES_MAX, .depth_max = BODY_DEPTH_MAX, .nodes_max = UINT32_MAX};
    /* The large values of a turn that fits these are lifted later. */
    static const struct value_limits liftable = {.bytes_max =
                                                     LARGE_VALUE_BYTES_MAX + BODY_BYTES_MAX,
                                                 .depth_max = VALUE_DEPTH_MAX,
                                                 .nodes_max = UINT32_MAX};
    struct buffer value = {0};
    const enum pawl_error error = json_read_large(turn, &limits, false, &value, NULL);
    struct bytes kept = error == PAWL_OK ? buffer_bytes(&value) : value_null;
    if (value_check(kept, &liftable, NULL) != PAWL_OK)
        kept = turn_admit(kept, arena);

    if (error == PAWL_OK && kept.data == value.data)
        buffer_append(out, turn.data, turn.size);
    else
        json_write(kept, JSON_COMPACT, out);
    buffer_done(&value);
    out->is_failed |= error == PAWL_E_NO_MEMORY;
}

void report_repair(struct bytes body, struct arena *arena, struct report_repairs *repairs)
{
    struct bytes key = {NULL, 0};
    size_t copied = 0, depth = 0, report = 0;
    for (size_t at = 0, next; at < body.size && report < REMOTE_REPORTS_MAX; at = next) {
        const uint8_t byte = body.data[at];
        next = byte == '"' ? string_end(body, at) : at + 1;
        if (byte == '"')
            key = bytes_of(body.data + at, next - at);
        else if (byte == '{' || byte == '[')
            depth++;
        else if ((byte == '}' || byte == ']') && depth > 0)
            report += depth-- == REPORT_DEPTH;
        const bool is_output = bytes_equal(key, BYTES_LITERAL("\"output\""));
        const bool is_turn = bytes_equal(key, BYTES_LITERAL("\"turn\""));
        if (byte != ':' || depth != REPORT_DEPTH ||
            (!is_output && !is_turn && !bytes_equal(key, BYTES_LITERAL("\"error\""))))
            continue;
        buffer_append(&repairs->body, body.data + copied, next - copied);
        copied = value_end(body, next);
        const struct bytes value = bytes_of(body.data + next, copied - next);
        if (is_output)
            output_repair(value, report, arena, repairs);
        else if (is_turn)
            turn_repair(value, arena, &repairs->body);
        else
            error_repair(value, &repairs->body);
        next = copied;
    }
    if (copied < body.size)
        buffer_append(&repairs->body, body.data + copied, body.size - copied);
}
