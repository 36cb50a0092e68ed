#include "programs/connect/store/mentions.h"

#include <stdio.h>

#include "programs/common/resources/document.h"
#include "proto/base/failpoint.h"

enum { PAGE_RUNS = 200, CURSOR_BYTES = 128, RUN_BYTES = 40 };

struct reading {
    struct pawl *pawl;
    struct sweep *sweep;
    bool (*may_continue)(void);
    struct pawl_diag *diag;
};

static struct bytes value_of(const struct pawl_answer *answer)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    return bytes_of(data, size);
}

/* The cursor is "" after the last page. */
static void cursor_take(struct pawl_answer *answer, const char *key, char out[CURSOR_BYTES])
{
    const char *cursor = pawl_answer_text(answer, key);
    snprintf(out, CURSOR_BYTES, "%s", cursor != NULL ? cursor : "");
}

static enum pawl_error history_read(struct reading *reading, const char *run,
                                    bool *is_truncated_out)
{
    char before[CURSOR_BYTES] = "";
    enum pawl_error error;
    do {
        const struct pawl_target target = {
            .size = sizeof target, .run = run, .before = before[0] != '\0' ? before : NULL};
        struct pawl_answer *answer = NULL;
        error = pawl_history(reading->pawl, &target, &answer, reading->diag);
        if (error == PAWL_OK) {
            sweep_see(reading->sweep, value_of(answer));
            *is_truncated_out = value_map_is_true(value_of(answer), BYTES_LITERAL("truncated"));
            cursor_take(answer, "previous", before);
        }
        pawl_answer_free(answer);
    } while (error == PAWL_OK && before[0] != '\0');
    return error;
}

static enum pawl_error run_read(struct reading *reading, const char *run)
{
    const struct pawl_target target = {.size = sizeof target, .run = run};
    struct pawl_answer *answer = NULL;
    bool is_open = false, is_truncated = false;
    enum pawl_error error = pawl_show(reading->pawl, &target, &answer, reading->diag);
    if (error == PAWL_OK) {
        sweep_see(reading->sweep, value_of(answer));
        is_open = pawl_answer_text(answer, "endedAt") == NULL;
        error = history_read(reading, run, &is_truncated);
    }
    pawl_answer_free(answer);

    if (error == PAWL_OK && is_open && is_truncated)
        return diag_fail(reading->diag, PAWL_E_CONFLICT,
                         "the open run %s has lost the start of its history, which may mention "
                         "files that it still needs",
                         run);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error; /* it was deleted meanwhile */
}

static enum pawl_error page_read(struct reading *reading, struct bytes page)
{
    struct bytes instance;
    EACH_ELEMENT (instance, member_of(page, "instances")) {
        char run[RUN_BYTES];
        if (!reading->may_continue())
            return diag_fail(reading->diag, PAWL_E_CANCELLED, "the part is stopping");

        snprintf(run, sizeof run, "%.*s",
                 TEXT_OF(value_map_string(instance, BYTES_LITERAL("run"))));
        TRY(run_read(reading, run));
    }
    return PAWL_OK;
}

static enum pawl_error runs_read(struct reading *reading, const char *query)
{
    char after[CURSOR_BYTES] = "";
    enum pawl_error error = PAWL_OK;
    bool has_more = true;
    while (error == PAWL_OK && has_more && reading->sweep->unmentioned_count > 0) {
        const struct pawl_list list = {.size = sizeof list,
                                       .limit = PAGE_RUNS,
                                       .query = query,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct pawl_answer *answer = NULL;
        error = pawl_list(reading->pawl, &list, &answer, reading->diag);
        if (error == PAWL_OK) {
            cursor_take(answer, "next", after);
            has_more = after[0] != '\0';
            FAILPOINT("sweep-runs-listed");
            error = page_read(reading, value_of(answer));
        }
        pawl_answer_free(answer);
    }
    return error;
}

static enum pawl_error passes_read(struct reading *reading)
{
    const struct pawl_events now = {.size = sizeof now, .after = "now", .omit_payloads = true};
    struct pawl_answer *answer = NULL;
    char cursor[CURSOR_BYTES], query[CURSOR_BYTES + 32];
    const enum pawl_error error = pawl_events(reading->pawl, &now, &answer, reading->diag);
    if (error == PAWL_OK)
        cursor_take(answer, "next", cursor);
    pawl_answer_free(answer);
    TRY(error);

    TRY(runs_read(reading, NULL));
    snprintf(query, sizeof query, "@changed > \"%s\"", cursor);
    return runs_read(reading, query);
}

enum pawl_error mentions_read(struct pawl *pawl, struct sweep *sweep, bool (*may_continue)(void),
                              struct pawl_diag *diag)
{
    struct reading reading = {pawl, sweep, may_continue, diag};
    const enum pawl_error error = sweep->unmentioned_count > 0 ? passes_read(&reading) : PAWL_OK;
    if (error != PAWL_OK)
        sweep_fail(sweep);
    return error;
}
