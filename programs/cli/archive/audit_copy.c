#include "programs/cli/archive/audit_copy.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/archive/place.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/session.h"
#include "proto/base/array.h"
#include "proto/text/json.h"
#include "runtime/file.h"

enum { PAGE_RECORDS = 1000, DATE_BYTES = 10, DAY_BYTES_MAX = 1 << 30 };

struct audit_record {
    struct bytes value, id, time;
};

struct audit_log {
    struct session session;
    struct arena arena;
    const char *folder;
    struct audit_record *records; /* newest first */
    size_t count, capacity;
    bool has_oldest; /* an earlier pass has copied the oldest record, so none was missed */
};

/* The records [first, end) of one day. */
struct day {
    size_t first, end;
    struct buffer stored, merged;
};

static struct audit_record record_of(struct bytes value)
{
    return (struct audit_record){value, value_map_string(value, BYTES_LITERAL("id")),
                                 value_map_string(value, BYTES_LITERAL("time"))};
}

static enum pawl_error log_read(struct audit_log *log)
{
    struct session *session = &log->session;
    struct bytes next = {0}, record;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_RECORDS,
                                       .after = next.data,
                                       .after_bytes = next.size};
        struct buffer converted = {0};
        session_answer_take(session, NULL);
        TRY(pawl_audit(session->pawl, &list, &session->answer, &session->diag));

        names_convert(API_AuditRecord, value_member(session_value(session), "acts"), &converted);
        const struct bytes page = arena_copy(&log->arena, buffer_bytes(&converted));
        memory_require(!converted.is_failed && page.data != NULL);
        buffer_done(&converted);

        EACH_ELEMENT (record, page) {
            memory_require(
                ARENA_RESERVE(&log->arena, &log->records, &log->capacity, log->count + 1));
            log->records[log->count++] = record_of(record);
        }
        next = bytes_string(
            texts_format(&log->arena, "%.*s",
                         TEXT_OF(value_map_string(session_value(session), BYTES_LITERAL("next")))));
    } while (next.size > 0);
    return PAWL_OK;
}

static struct bytes date_of(const struct audit_record *record)
{
    return bytes_of(record->time.data,
                    record->time.size < DATE_BYTES ? record->time.size : DATE_BYTES);
}

/* Orders decimal numbers. */
static bool is_greater(struct bytes a, struct bytes b)
{
    return a.size != b.size ? a.size > b.size : bytes_compare(a, b) > 0;
}

/* Returns the position of the record that replaces the line, or `day->end`. */
static size_t replacement_find(const struct audit_log *log, const struct day *day,
                               struct bytes line)
{
    struct buffer value = {0};
    const struct audit_record stored = record_of(
        json_read(line, NULL, &value, NULL) == PAWL_OK ? buffer_bytes(&value) : value_null);

    size_t low = day->first;
    for (size_t high = day->end - 1; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (is_greater(log->records[middle].id, stored.id))
            low = middle + 1;
        else
            high = middle;
    }

    const bool is_same = bytes_equal(log->records[low].id, stored.id) &&
                         bytes_equal(log->records[low].time, stored.time);
    buffer_done(&value);
    return is_same ? low : day->end;
}

static void day_merge(struct audit_log *log, struct day *day)
{
    for (size_t at = 0; at < day->stored.size;) {
        const uint8_t *start = day->stored.data + at;
        const uint8_t *end = memchr(start, '\n', day->stored.size - at);
        const struct bytes line =
            bytes_of(start, end != NULL ? (size_t)(end - start) : day->stored.size - at);
        const size_t position = replacement_find(log, day, line);
        if (position == day->end) {
            buffer_append(&day->merged, line.data, line.size);
            buffer_append(&day->merged, "\n", 1);
        } else if (position == log->count - 1) {
            log->has_oldest = true;
        }
        at += line.size + 1;
    }

    for (size_t i = day->end; i-- > day->first;) {
        json_write(log->records[i].value, JSON_COMPACT, &day->merged);
        buffer_append(&day->merged, "\n", 1);
    }
    memory_require(!day->merged.is_failed);
}

static enum pawl_error day_store(struct audit_log *log, struct day *day)
{
    struct pawl_diag *diag = &log->session.diag, why = {0};
    const char *path = texts_format(&log->arena, "%s/%.*s.jsonl", log->folder,
                                    TEXT_OF(date_of(&log->records[day->first])));
    const bool is_new = access(path, F_OK) != 0 && errno == ENOENT;
    if (!is_new && file_read(path, DAY_BYTES_MAX, &day->stored, &why) != PAWL_OK)
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", path, why.text);

    day_merge(log, day);
    if (bytes_equal(buffer_bytes(&day->stored), buffer_bytes(&day->merged)))
        return PAWL_OK;
    return place_write(path, buffer_bytes(&day->merged), diag);
}

static enum pawl_error log_copy(struct audit_log *log)
{
    TRY(log_read(log));
    TRY(place_check_mount(log->folder, &log->session.diag));
    TRY(place_create(log->folder, &log->session.diag));

    for (size_t end = log->count; end > 0;) {
        struct day day = {end - 1, end, {.limit = DAY_BYTES_MAX}, {.limit = DAY_BYTES_MAX}};
        while (day.first > 0 && bytes_equal(date_of(&log->records[day.first - 1]),
                                            date_of(&log->records[day.first])))
            day.first--;

        const enum pawl_error error = day_store(log, &day);
        buffer_done(&day.stored);
        buffer_done(&day.merged);
        TRY(error);
        end = day.first;
    }

    const struct bytes oldest =
        log->count > 0 ? log->records[log->count - 1].id : BYTES_LITERAL("1");
    if (!log->has_oldest && !bytes_equal(oldest, BYTES_LITERAL("1")))
        fprintf(warning_stream(log->session.arguments),
                "warning: the cluster no longer has the audit records before %.*s, so %s may lack "
                "some of them\n",
                TEXT_OF(oldest), log->folder);
    return place_sync(log->folder, &log->session.diag);
}

enum exit_code audit_copy(const struct arguments *arguments)
{
    struct audit_log log = {.arena = {.limit = HEAVY_ARENA_MAX},
                            .folder = arguments->values[OPTION_ARCHIVE]};
    if (arguments->values[OPTION_LIMIT] != NULL || arguments->values[OPTION_AFTER] != NULL) {
        (void)error_print(arguments, PAWL_E_INVALID,
                          "--archive copies the whole log; remove --limit and --after", NULL);
        return EXIT_USAGE;
    }

    enum exit_code code = session_open(&log.session, arguments);
    if (code != EXIT_OK)
        return code;

    const enum pawl_error error = log_copy(&log);
    if (error != PAWL_OK)
        code = session_fail(&log.session, error, NULL);
    else if (wants_json(arguments))
        printf("{\"archived\":%zu}\n", log.count);
    session_close(&log.session);
    arena_done(&log.arena);
    return code;
}
