#include "programs/common/shell/print.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/open.h"
#include "programs/common/shell/screen.h"
#include "programs/common/vocabulary/hints.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/large/summary.h"
#include "proto/messages/redact.h"
#include "proto/reasons/legacy.h"
#include "proto/text/json.h"
#include "runtime/log.h"
#include "runtime/log_writer.h"

bool wants_json(const struct arguments *arguments)
{
    const char *output = arguments->values[OPTION_OUTPUT];
    return output != NULL && strcmp(output, "json") == 0;
}

static const char names_warning[] =
    "JSON has the standard names since 0.9.0, and had legacy names for this credential or archive; "
    "rename the fields in your script as the changelog lists, and then set PAWL_NAMES=standard";

/* A command uses one cluster and one credential, in any number of sessions. */
static struct {
    const struct pawl *pawl; /* of the first session that is open */
    bool had_legacy_names;   /* by a session that is closed */
} caller;

void names_follow(const struct pawl *pawl)
{
    if (caller.pawl == NULL)
        caller.pawl = pawl;
}

void names_unfollow(const struct pawl *pawl)
{
    if (pawl == NULL)
        return;

    caller.had_legacy_names |= handle_had_legacy_names(pawl);
    if (caller.pawl == pawl)
        caller.pawl = NULL;
}

bool states_standard_names(const struct arguments *arguments)
{
    return arguments->values[OPTION_NAMES] != NULL;
}

static bool had_legacy_names(void)
{
    return caller.had_legacy_names || (caller.pawl != NULL && handle_had_legacy_names(caller.pawl));
}

/* Not through warning_stream, because a command that follows a run may never exit by itself. */
void names_warn(const struct arguments *arguments)
{
    static atomic_flag has_warned = ATOMIC_FLAG_INIT;
    if (!states_standard_names(arguments) && !atomic_flag_test_and_set(&has_warned))
        fprintf(stderr, "warning: %s\n", names_warning);
}

struct bytes answer_named(const struct arguments *arguments, enum api_schema schema,
                          struct bytes answer, struct buffer *scratch)
{
    names_convert(schema, answer, scratch);
    if (scratch->is_failed)
        return bytes_of(NULL, 0);

    if (had_legacy_names() && !value_equal(answer, buffer_bytes(scratch)))
        names_warn(arguments);
    return buffer_bytes(scratch);
}

enum exit_code exit_code_of(enum pawl_error error)
{
    switch (error) {
    case PAWL_OK:
        return EXIT_OK;
    case PAWL_E_NOT_FOUND:
        return EXIT_NOT_FOUND;
    case PAWL_E_EXISTS:
    case PAWL_E_CONFLICT:
    case PAWL_E_STALE:
    case PAWL_E_BETWEEN_ATTEMPTS:
    case PAWL_E_WRONG_CLUSTER:
    case PAWL_E_LOCKED:
    case PAWL_E_NOT_MEMBER:
        return EXIT_CONFLICT;
    case PAWL_E_UNAUTHENTICATED:
    case PAWL_E_FORBIDDEN:
        return EXIT_DENIED;
    case PAWL_E_WORKFLOW_FAILED:
        return EXIT_WORKFLOW_FAILED;
    case PAWL_E_INCIDENT_OPEN:
        return EXIT_INCIDENT_OPEN;
    case PAWL_E_QUOTA:
    case PAWL_E_QUOTA_PAYLOAD:
        return EXIT_QUOTA;
    case PAWL_E_INVALID:
    case PAWL_E_NO_MEMORY:
    case PAWL_E_LIMIT:
    case PAWL_E_UNSUPPORTED:
    case PAWL_E_EXPRESSION:
    case PAWL_E_CLOSED:
    case PAWL_E_TIMEOUT:
    case PAWL_E_CANCELLED:
    case PAWL_E_NETWORK:
    case PAWL_E_NOT_LEADER:
    case PAWL_E_NO_LEADER:
    case PAWL_E_BUSY:
    case PAWL_E_CHUNKS_MISSING:
    case PAWL_E_UNKNOWN_OUTCOME:
    case PAWL_E_DISK_FULL:
    case PAWL_E_NOT_READY:
    case PAWL_E_NOT_ATTACHED:
    case PAWL_E_NOT_BOOTSTRAPPED:
    case PAWL_E_VERSION:
    case PAWL_E_IO:
    case PAWL_E_CORRUPT:
    case PAWL_E_NOT_LOADED:
    case PAWL_E_INTERNAL:
        break;
    }
    return pawl_error_is_retryable(error) ? EXIT_UNAVAILABLE : EXIT_FAILED;
}

static void pair_pack(struct buffer *out, const char *key, const char *text)
{
    struct buffer words = {0};
    utf8_repair(bytes_string(text), &words);
    pack_pair_string(out, key, buffer_bytes(&words));
    buffer_done(&words);
}

static void problem_print(FILE *out, const struct arguments *arguments, enum pawl_error error,
                          struct reason reason, const char *text, const char *hint,
                          const char *outcome)
{
    struct buffer problem = {0}, json = {0};
    char general[REASON_GENERAL_BYTES];
    const bool warns = had_legacy_names() && !states_standard_names(arguments); /* of `code` */
    reason = reason_or_general(reason, pawl_error_name(error), general);
    pack_map(&problem, 7U + (hint != NULL) + warns + reason_pair_count(reason));
    pair_pack(&problem, "type", "about:blank");
    pair_pack(&problem, "title", pawl_error_text(error));
    pack_text(&problem, "status");
    pack_integer(&problem, pawl_error_http(error));
    pair_pack(&problem, "detail", text);
    pair_pack(&problem, "code", pawl_error_name(error));
    pack_text(&problem, "retryable");
    pack_bool(&problem, pawl_error_is_retryable(error));
    pair_pack(&problem, "outcome", outcome);
    reason_pack(&problem, reason);
    if (hint != NULL)
        pair_pack(&problem, "hint", hint);
    if (warns)
        pair_pack(&problem, "warning", names_warning);
    json_write(buffer_bytes(&problem), JSON_COMPACT, &json);
    json_text_print(out, buffer_bytes(&json));
    fputc('\n', out);
    buffer_done(&problem);
    buffer_done(&json);
}

void size_write(uint64_t bytes, char text_out[SIZE_TEXT_BYTES])
{
    static const char *const units[] = {"B", "KiB", "MiB", "GiB", "TiB"};
    size_t unit = 0;
    double size = (double)bytes;
    for (; size >= 1024 && unit + 1 < sizeof units / sizeof units[0]; unit++)
        size /= 1024;
    snprintf(text_out, SIZE_TEXT_BYTES, "%.*f %s", size < 10 && unit > 0 ? 1 : 0, size,
             units[unit]);
}

/* U+0080 to U+009F: some terminals take them for the beginning of a sequence, like ESC. */
static bool is_c1(struct bytes text, size_t at)
{
    return text.data[at] == 0xc2 && at + 1 < text.size && text.data[at + 1] < 0xa0;
}

void text_print(FILE *file, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        const bool is_steering = byte < 0x20 || byte == 0x7f || is_c1(text, i);
        i += is_c1(text, i);
        fputc(is_steering ? '?' : byte, file);
    }
}

void text_lines_print(FILE *file, struct bytes text)
{
    while (text.size > 0 && (text.data[text.size - 1] == '\n' || text.data[text.size - 1] == '\r'))
        text.size--;

    size_t begin = 0;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        if (byte != '\n' && byte != '\t' && !(byte == '\r' && text.data[i + 1] == '\n'))
            continue;
        text_print(file, bytes_of(text.data + begin, i - begin));
        fputs(byte == '\n' ? "\n  | " : byte == '\t' ? "    " : "", file);
        begin = i + 1;
    }
    if (begin < text.size)
        text_print(file, bytes_of(text.data + begin, text.size - begin));
}

void json_text_print(FILE *file, struct bytes json)
{
    size_t begin = 0;
    for (size_t i = 0; i < json.size; i++)
        if (is_c1(json, i)) {
            fwrite(json.data + begin, 1, i - begin, file);
            fprintf(file, "\\u%04x", json.data[++i]);
            begin = i + 1;
        }
    if (begin < json.size)
        fwrite(json.data + begin, 1, json.size - begin, file);
}

/* The text of an error is what happened, then what to do now. Who is told what is wrong with a
 * request needs no advice to correct it. */
static const char *advice_of(enum pawl_error error)
{
    if (error == PAWL_E_INVALID)
        return NULL;
    const char *hint = hint_for_code(error);
    return hint != NULL ? hint : legacy_remedy(pawl_error_text(error));
}

static void failure_print(FILE *out, enum pawl_error error, const char *text, const char *advice)
{
    fprintf(out, "error[PAWL_%s]: ", pawl_error_name(error));
    if (error == PAWL_E_INCIDENT_OPEN || error == PAWL_E_WORKFLOW_FAILED)
        text_lines_print(out, bytes_string(text)); /* it can have a worker's traceback */
    else
        text_print(out, bytes_string(text));
    fputc('\n', out);
    if (advice != NULL && advice[0] != '\0')
        fprintf(out, "hint: %s\n", advice);
}

enum exit_code error_print_outcome(const struct arguments *arguments, enum pawl_error error,
                                   struct reason reason, const char *text, const char *hint,
                                   const char *outcome)
{
    const bool is_own =
        text != NULL && text[0] != '\0' && strcmp(text, pawl_error_text(error)) != 0;
    char redacted[1024];
    snprintf(redacted, sizeof redacted, "%s", is_own ? text : pawl_error_text(error));
    secrets_redact(redacted);
    text = redacted;
    char both[1024];
    const char *advice = is_own ? hint_for_reason(reason) : hint_for_code(error);
    if (advice != NULL && hint != NULL) {
        snprintf(both, sizeof both, "%s; %s", advice, hint);
        advice = both;
    } else if (advice == NULL) {
        advice = hint == NULL && is_own ? advice_of(error) : hint;
    }

    /* A server's last error follows its queued log lines, and must not block its exit. */
    char *printed = NULL;
    size_t size = 0;
    FILE *memory = open_memstream(&printed, &size), *out = memory != NULL ? memory : stderr;
    if (wants_json(arguments))
        problem_print(out, arguments, error, reason, text, advice, outcome);
    else if (log_is_json())
        log_failure(error, text, advice);
    else
        failure_print(out, error, text, advice);

    if (memory != NULL && fclose(memory) == 0)
        log_writer_put(bytes_of(printed, size));
    free(printed);
    return exit_code_of(error);
}

enum exit_code error_print(const struct arguments *arguments, enum pawl_error error,
                           const char *text, const char *hint)
{
    return error_print_reason(arguments, error, NO_REASON, text, hint);
}

enum exit_code error_print_reason(const struct arguments *arguments, enum pawl_error error,
                                  struct reason reason, const char *text, const char *hint)
{
    return error_print_outcome(arguments, error, reason, text, hint,
                               pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN ? "unknown"
                                                                                 : "none");
}

void json_print(struct bytes value)
{
    struct buffer json = {.limit = LARGE_BUFFER_BYTES_MAX};
    json_write(value.size > 0 ? value : value_null, JSON_COMPACT, &json);
    json_text_print(stdout, buffer_bytes(&json));
    fputc('\n', stdout);
    buffer_done(&json);
}

void answer_json_print(const struct arguments *arguments, enum api_schema schema,
                       struct bytes answer)
{
    struct buffer scratch = {0};
    json_print(answer_named(arguments, schema, answer, &scratch));
    buffer_done(&scratch);
}

void answer_map_print(enum api_schema schema, struct bytes answer)
{
    struct buffer converted = {0};
    names_convert(schema, answer, &converted);
    map_print(buffer_bytes(&converted));
    buffer_done(&converted);
}

void hint_print(const char *hint)
{
    if (hint == NULL)
        return;
    (void)fflush(stdout);
    fprintf(stderr, "hint: %s\n", hint);
}

static bool has_summary(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_handle handle;
    struct bytes summary;

    return summary_next(&cursor, &summary, &handle);
}

static void text_append(const char *text, struct buffer *out)
{
    buffer_append(out, text, strlen(text));
}

static void count_append(uint32_t count, struct buffer *out)
{
    char group[8];
    if (count >= 1000)
        count_append(count / 1000, out);
    snprintf(group, sizeof group, count >= 1000 ? ",%03u" : "%u", count % 1000);
    text_append(group, out);
}

static void description_append(const struct value_handle *handle, struct buffer *out)
{
    const bool is_array = handle->kind == VALUE_ARRAY, is_map = handle->kind == VALUE_MAP;
    char size[SIZE_TEXT_BYTES], id[MEMBER_ID_TEXT_BYTES];
    size_write(handle->size, size);
    member_id_format(handle->id, id);

    text_append(is_array ? "<array of " : is_map ? "<object of " : "<string of ", out);
    count_append(handle->length, out);
    text_append(is_array ? " item" : is_map ? " member" : " character", out);
    text_append(handle->length == 1 ? ", " : "s, ", out);
    text_append(size, out);
    text_append(", ID ", out);
    text_append(id, out);
    text_append(">", out);
}

void described_json_write(struct bytes value, struct buffer *out)
{
    struct value_handle handle;
    if (summary_read(value, &handle)) {
        description_append(&handle, out);
        return;
    }
    if (!has_summary(value)) {
        json_write(value, JSON_COMPACT, out);
        return;
    }

    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes part;
    const bool is_map = value_next(&cursor, &head) == PAWL_OK && head.kind == VALUE_MAP;
    text_append(is_map ? "{" : "[", out);
    for (size_t i = 0; cursor.at != cursor.end && value_take(&cursor, &part) == PAWL_OK; i++) {
        text_append(i == 0 ? "" : is_map && i % 2 == 1 ? ":" : ",", out);
        described_json_write(part, out);
    }
    text_append(is_map ? "}" : "]", out);
}

void download_hint_print(struct bytes answer)
{
    if (has_summary(answer))
        hint_print("pawl wf value WORKFLOW ID prints a large value");
}

/* "bytes", "freeBytes" and so on. */
static bool is_size(struct bytes key)
{
    return bytes_equal(key, BYTES_LITERAL("bytes")) ||
           (key.size > 5 && memcmp(key.data + key.size - 5, "Bytes", 5) == 0);
}

/* A string as it is, a size with its unit, anything else as JSON. */
static void cell_write(struct bytes key, struct bytes value, struct buffer *out)
{
    struct bytes text;
    int64_t number;
    char size[SIZE_TEXT_BYTES];
    if (is_size(key) && value_integer(value, &number) && number >= 0) {
        size_write((uint64_t)number, size);
        buffer_append(out, size, strlen(size));
        return;
    }
    if (value_kind_of(value) == VALUE_NULL)
        buffer_append(out, "-", 1);
    else if (value_string(value, &text))
        buffer_append(out, text.data, text.size);
    else
        described_json_write(value, out);
}

void map_print(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head, key;
    struct bytes at;
    struct buffer cell = {0};
    if (value_kind_of(value) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK) {
        json_print(value);
        return;
    }
    for (uint32_t i = 0; i < head.count; i++) {
        if (value_next(&cursor, &key) != PAWL_OK || value_take(&cursor, &at) != PAWL_OK)
            break;
        buffer_reset(&cell);
        cell_write(key.bytes, at, &cell);
        text_print(stdout, key.bytes);
        fputs(": ", stdout);
        text_print(stdout, buffer_bytes(&cell));
        fputc('\n', stdout);
    }
    buffer_done(&cell);
}

static bool is_among(struct bytes key, const char *const *keys)
{
    for (; *keys != NULL; keys++)
        if (bytes_equal(bytes_string(*keys), key))
            return true;
    return false;
}

void map_without(struct bytes map, const char *const *keys, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head, key;
    struct bytes value;
    struct buffer pairs = {0};
    uint32_t count = 0;
    if (value_kind_of(map) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count; i++) {
        if (value_next(&cursor, &key) != PAWL_OK || value_take(&cursor, &value) != PAWL_OK)
            break;
        if (is_among(key.bytes, keys))
            continue;
        pack_string(&pairs, key.bytes);
        pack_value(&pairs, value);
        count++;
    }
    pack_map(out, count);
    pack_value(out, buffer_bytes(&pairs));
    buffer_done(&pairs);
}

void field_print(FILE *file, struct bytes map, const char *key)
{
    struct buffer cell = {0};
    struct bytes value;
    cell_write(bytes_string(key),
               value_map_get(map, bytes_string(key), &value) ? value : value_null, &cell);
    text_print(file, buffer_bytes(&cell));
    buffer_done(&cell);
}

/* Tables */

static bool is_shown(const struct column *columns, struct bytes key)
{
    for (; columns->title != NULL; columns++)
        if (columns->key != NULL && bytes_equal(bytes_string(columns->key), key))
            return true;
    return false;
}

/* What no column shows. */
static void rest_write(struct bytes row, const struct column *columns, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(row);
    struct value_head head, key;
    struct bytes value;
    bool is_first = true;
    if (value_kind_of(row) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count; i++) {
        if (value_next(&cursor, &key) != PAWL_OK || value_take(&cursor, &value) != PAWL_OK)
            return;
        if (is_shown(columns, key.bytes))
            continue;
        if (!is_first)
            buffer_append(out, " ", 1);
        is_first = false;
        buffer_append(out, key.bytes.data, key.bytes.size);
        buffer_append(out, "=", 1);
        cell_write(key.bytes, value, out);
    }
}

static void cell_of(struct bytes row, const struct column *columns, size_t at, struct buffer *out)
{
    struct bytes value;
    buffer_reset(out);
    if (columns[at].key == NULL)
        rest_write(row, columns, out);
    else if (value_map_get(row, bytes_string(columns[at].key), &value))
        cell_write(bytes_string(columns[at].key), value, out);
    else
        buffer_append(out, "-", 1);
}

static size_t width_of(struct bytes text)
{
    size_t width = 0;
    for (size_t i = 0; i < text.size; i++)
        width += (text.data[i] & 0xc0) != 0x80;
    return width;
}

enum { COLUMNS_MAX = 12 };

static void padded_print(FILE *file, struct bytes text, size_t width, bool is_last)
{
    text_print(file, text);
    for (size_t i = width_of(text); i < width + 2 && !is_last; i++)
        fputc(' ', file);
    if (is_last)
        fputc('\n', file);
}

static void widths_find(struct bytes array, const struct column *columns, size_t widths[])
{
    struct value_cursor cursor = value_cursor_of(array);
    struct value_head head;
    struct bytes row;
    struct buffer cell = {0};
    for (size_t at = 0; columns[at].title != NULL; at++) {
        assert(at < COLUMNS_MAX);
        widths[at] = strlen(columns[at].title);
    }
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &row) == PAWL_OK; i++)
        for (size_t at = 0; columns[at].title != NULL; at++) {
            cell_of(row, columns, at, &cell);
            size_t width = width_of(buffer_bytes(&cell));
            widths[at] = width > widths[at] ? width : widths[at];
        }
    buffer_done(&cell);
}

static void cells_print(FILE *file, struct bytes array, const struct column *columns,
                        const size_t widths[])
{
    struct value_cursor cursor = value_cursor_of(array);
    struct value_head head;
    struct bytes row;
    struct buffer cell = {0};
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &row) == PAWL_OK; i++)
        for (size_t at = 0; columns[at].title != NULL; at++) {
            cell_of(row, columns, at, &cell);
            const bool is_last = columns[at + 1].title == NULL;
            if (is_last && columns[at].key != NULL && strcmp(columns[at].key, "detail") == 0) {
                text_lines_print(file, buffer_bytes(&cell));
                fputc('\n', file);
            } else {
                padded_print(file, buffer_bytes(&cell), widths[at], is_last);
            }
        }
    buffer_done(&cell);
}

void rows_print(struct bytes array, const struct column *columns)
{
    size_t widths[COLUMNS_MAX];
    widths_find(array, columns, widths);
    cells_print(stdout, array, columns, widths);
}

void table_write(FILE *file, struct bytes array, const struct column *columns)
{
    size_t widths[COLUMNS_MAX];
    widths_find(array, columns, widths);
    for (size_t at = 0; columns[at].title != NULL; at++)
        padded_print(file, bytes_string(columns[at].title), widths[at],
                     columns[at + 1].title == NULL);
    cells_print(file, array, columns, widths);
}

void table_print(struct bytes array, const struct column *columns)
{
    if (value_kind_of(array) == VALUE_ARRAY)
        table_write(stdout, array, columns);
    else
        json_print(array);
}

void problems_print(FILE *file, struct bytes report)
{
    struct bytes problems, problem, text;
    struct value_head head;
    if (!value_map_get(report, BYTES_LITERAL("problems"), &problems))
        return;
    struct value_cursor cursor = value_cursor_of(problems);
    if (value_next(&cursor, &head) != PAWL_OK)
        return;

    /* In the order of the problems. Those of an offline check have none. */
    struct value_cursor reasons =
        value_cursor_of(value_map_part(report, BYTES_LITERAL("problemReasons")));
    struct value_head reasons_head;
    const bool has_reasons = value_next(&reasons, &reasons_head) == PAWL_OK;

    for (uint32_t i = 0; i < head.count && value_take(&cursor, &problem) == PAWL_OK; i++)
        if (value_string(problem, &text)) {
            fputs(SCREEN_PROBLEM_LABEL, file);
            text_print(file, text);
            fputc('\n', file);
            struct bytes reason;
            if (!has_reasons || value_take(&reasons, &reason) != PAWL_OK)
                continue;
            const char *hint = hint_for_reason(reason_unpack(reason));
            if (hint != NULL)
                fprintf(file, "hint: %s\n", hint);
        }
}
