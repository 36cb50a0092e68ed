#include "programs/common/mentions/mentions.h"

#include <semaphore.h>
#include <stdio.h>

#include "client/event_mentions.h"
#include "programs/common/resources/document.h"
#include "proto/base/failpoint.h"
#include "proto/large/summarised.h"

enum { PAGE_RUNS = 200, BATCH_RUNS = 20, CURSOR_BYTES = 512, RUN_BYTES = 40, PASSES_MAX = 10 };

struct reading {
    struct pawl *pawl;
    struct sweep *sweeps;
    size_t sweep_count;
    bool (*may_continue)(void);
    struct pawl_diag *diag;
    struct summarised members;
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

static bool has_unmentioned_files(const struct reading *reading)
{
    for (size_t i = 0; i < reading->sweep_count; i++)
        if (reading->sweeps[i].unmentioned_count > 0)
            return true;
    return false;
}

/* ---- runs ---- */

/* Shows the sweeps an answer about a run, and the large members that no earlier one had. */
static enum pawl_error answer_see(struct reading *reading, const char *run, struct bytes answer)
{
    struct summarised *members = &reading->members;
    char id[MEMBER_ID_TEXT_BYTES];
    sweeps_see(reading->sweeps, reading->sweep_count, answer);
    TRY(summarised_add(members, answer));

    while (has_unmentioned_files(reading) && summarised_next(members, id)) {
        struct pawl_answer *member = nullptr;
        const enum pawl_error error =
            pawl_large_value(reading->pawl, run, id, &member, reading->diag);
        if (error == PAWL_OK)
            sweeps_see(reading->sweeps, reading->sweep_count, value_of(member));
        pawl_answer_free(member);
        if (error != PAWL_E_NOT_FOUND)
            TRY(error == PAWL_OK ? summarised_confirm(members) : error);
    }
    return PAWL_OK;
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
            error = answer_see(reading, run, value_of(answer));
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
        is_open = pawl_answer_text(answer, "endedAt") == NULL;
        error = answer_see(reading, run, value_of(answer));
    }
    if (error == PAWL_OK)
        error = history_read(reading, run, &is_truncated);
    pawl_answer_free(answer);
    summarised_run_end(&reading->members);

    if (error == PAWL_OK && is_open && is_truncated)
        return diag_fail(reading->diag, PAWL_E_CONFLICT,
                         "the open run %s has lost the start of its history, which may mention "
                         "files that it still needs",
                         run);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error; /* it was deleted meanwhile */
}

/* ---- batches of runs ---- */

/* A round trip costs far more than the answers about a usual run. So the first two requests for
 * each run of a batch are sent together, and only a run that needs more is left to run_read. */
struct early_answer {
    struct pawl *scope;
    sem_t *arrivals;     /* of the batch */
    struct buffer value; /* empty after any error */
};

struct early_run {
    char run[RUN_BYTES];
    struct early_answer shown, history;
};

typedef enum pawl_error (*run_request)(struct pawl *pawl, const struct pawl_target *target,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag);

static void early_answer_keep(struct pawl_answer *answer, void *user)
{
    struct early_answer *early = user;
    const struct bytes value = value_of(answer);
    if (pawl_answer_error(answer) == PAWL_OK)
        buffer_append(&early->value, value.data, value.size);
    sem_post(early->arrivals);
}

/* Returns whether an answer will arrive. */
static bool early_ask(struct pawl *pawl, run_request ask, const char *run, sem_t *arrivals,
                      struct early_answer *early)
{
    const struct pawl_scope scope = {
        .size = sizeof scope, .answered = early_answer_keep, .user = early};
    const struct pawl_target target = {.size = sizeof target, .run = run};
    early->arrivals = arrivals;
    return pawl_scope(pawl, &scope, &early->scope, nullptr) == PAWL_OK &&
           ask(early->scope, &target, nullptr, nullptr) == PAWL_OK;
}

static bool is_complete(const struct early_run *early)
{
    const struct bytes history = buffer_bytes(&early->history.value);
    return early->shown.value.size > 0 && history.size > 0 &&
           value_map_string(history, BYTES_LITERAL("previous")).size == 0 &&
           !value_map_is_true(history, BYTES_LITERAL("truncated"));
}

static enum pawl_error early_run_see(struct reading *reading, const struct early_run *early)
{
    if (!reading->may_continue())
        return diag_fail(reading->diag, PAWL_E_CANCELLED, "the part is stopping");
    if (!is_complete(early))
        return run_read(reading, early->run);

    TRY(answer_see(reading, early->run, buffer_bytes(&early->shown.value)));
    TRY(answer_see(reading, early->run, buffer_bytes(&early->history.value)));
    summarised_run_end(&reading->members);
    return PAWL_OK;
}

static void early_answer_done(struct early_answer *early)
{
    pawl_close(early->scope);
    buffer_done(&early->value);
}

/* Takes up to BATCH_RUNS from the list. */
static enum pawl_error batch_read(struct reading *reading, struct node_elements *instances)
{
    struct early_run runs[BATCH_RUNS] = {};
    size_t count = 0, pending = 0;
    sem_t arrivals;
    (void)sem_init(&arrivals, 0, 0);

    for (struct bytes instance; count < BATCH_RUNS && node_element_next(instances, &instance);) {
        struct early_run *early = &runs[count++];
        snprintf(early->run, sizeof early->run, "%.*s",
                 TEXT_OF(value_map_string(instance, BYTES_LITERAL("run"))));
        pending += early_ask(reading->pawl, pawl_show, early->run, &arrivals, &early->shown);
        pending += early_ask(reading->pawl, pawl_history, early->run, &arrivals, &early->history);
    }
    FAILPOINT("sweep-batch-requested");
    while (pending > 0)
        pending -= sem_wait(&arrivals) == 0;

    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < count; i++) {
        if (error == PAWL_OK)
            error = early_run_see(reading, &runs[i]);
        early_answer_done(&runs[i].shown);
        early_answer_done(&runs[i].history);
    }
    sem_destroy(&arrivals);
    return error;
}

static enum pawl_error page_read(struct reading *reading, struct bytes page)
{
    struct node_elements instances = node_elements_of(value_member(page, "instances"));
    while (instances.left > 0)
        TRY(batch_read(reading, &instances));
    return PAWL_OK;
}

static enum pawl_error runs_read(struct reading *reading, const char *query)
{
    char after[CURSOR_BYTES] = "";
    enum pawl_error error = PAWL_OK;
    bool has_more = true;
    while (error == PAWL_OK && has_more && has_unmentioned_files(reading)) {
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

/* ---- definitions ---- */

static enum pawl_error definition_read(struct reading *reading, struct bytes listed,
                                       struct arena *arena)
{
    const char *space = arena_string(arena, value_map_string(listed, BYTES_LITERAL("namespace")));
    const char *name = arena_string(arena, value_map_string(listed, BYTES_LITERAL("name")));
    const char *version = arena_string(arena, value_map_string(listed, BYTES_LITERAL("version")));
    struct pawl_answer *answer = NULL;
    if (space == NULL || name == NULL || version == NULL)
        return diag_fail(reading->diag, PAWL_E_NO_MEMORY, "no memory for the list of definitions");
    if (!reading->may_continue())
        return diag_fail(reading->diag, PAWL_E_CANCELLED, "the part is stopping");

    const struct pawl_scope scope = {.size = sizeof scope, .namespace_name = space};
    struct pawl *scoped = NULL;
    TRY(pawl_scope(reading->pawl, &scope, &scoped, reading->diag));

    /* A version that was deleted meanwhile fails the sweep: its successor may not be listed. */
    const enum pawl_error error =
        pawl_definition_show(scoped, name, version, &answer, reading->diag);
    pawl_close(scoped);
    if (error == PAWL_OK)
        sweeps_see(reading->sweeps, reading->sweep_count, value_of(answer));
    pawl_answer_free(answer);
    return error;
}

/* Moves `after` to the next page. It is empty after the last one. */
static enum pawl_error definition_page_read(struct reading *reading, struct bytes page,
                                            struct arena *arena, struct bytes *after)
{
    const struct bytes next = value_map_string(page, BYTES_LITERAL("next"));
    struct bytes listed;
    EACH_ELEMENT (listed, value_member(page, "definitions"))
        TRY(definition_read(reading, listed, arena));

    *after = arena_copy(arena, next);
    if (next.size > 0 && after->data == NULL)
        return diag_fail(reading->diag, PAWL_E_NO_MEMORY, "no memory for the list of definitions");
    return PAWL_OK;
}

/* Every version counts, because a start can name an old or a withdrawn one. */
static enum pawl_error definitions_read(struct reading *reading)
{
    struct arena arena = {0};
    struct bytes after = {NULL, 0};
    enum pawl_error error;

    do {
        const struct pawl_list list = {
            .size = sizeof list, .after = after.data, .after_bytes = after.size};
        struct pawl_answer *answer = NULL;
        error = pawl_definition_list(reading->pawl, &list, &answer, reading->diag);
        if (error == PAWL_OK)
            error = definition_page_read(reading, value_of(answer), &arena, &after);
        pawl_answer_free(answer);
    } while (error == PAWL_OK && after.size > 0);

    arena_done(&arena);
    return error;
}

/* ---- schedules ---- */

/* Each future run of a schedule gets its input. */
static enum pawl_error schedules_read(struct reading *reading)
{
    char after[CURSOR_BYTES] = "";
    enum pawl_error error;
    do {
        const struct pawl_list list = {.size = sizeof list,
                                       .after = after[0] != '\0' ? after : NULL,
                                       .after_bytes = strlen(after)};
        struct pawl_answer *answer = NULL;
        error = pawl_schedule_list(reading->pawl, &list, &answer, reading->diag);
        if (error == PAWL_OK) {
            sweeps_see(reading->sweeps, reading->sweep_count, value_of(answer));
            cursor_take(answer, "next", after);
        }
        pawl_answer_free(answer);
    } while (error == PAWL_OK && after[0] != '\0');
    return error;
}

/* ---- events ---- */

/* A run that publishes an event meanwhile has changed, and is read afterwards. */
static enum pawl_error events_read(struct reading *reading)
{
    char after[CURSOR_BYTES] = "";
    enum pawl_error error;

    do {
        if (!reading->may_continue())
            return diag_fail(reading->diag, PAWL_E_CANCELLED, "the part is stopping");

        struct pawl_answer *answer = NULL;
        error = event_mentions_read(reading->pawl, after, &answer, reading->diag);
        if (error == PAWL_OK) {
            cursor_take(answer, "next", after);
            error = sweeps_see_events(reading->sweeps, reading->sweep_count, value_of(answer),
                                      reading->diag);
        }
        pawl_answer_free(answer);
    } while (error == PAWL_OK && after[0] != '\0');
    return error;
}

/* ---- passes ---- */

struct feed_page {
    char next[CURSOR_BYTES];
    bool has_gap; /* a run that changed after the page's start has been deleted */
};

static enum pawl_error feed_read(struct reading *reading, const char *after, struct feed_page *out)
{
    const struct pawl_events events = {
        .size = sizeof events, .after = after, .omit_payloads = true};
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = pawl_events(reading->pawl, &events, &answer, reading->diag);

    if (error == PAWL_OK) {
        cursor_take(answer, "next", out->next);
        out->has_gap = value_kind_of(value_member(value_of(answer), "missingUpTo")) != VALUE_NULL;
    }
    pawl_answer_free(answer);
    return error;
}

/* Each further pass reads the runs that have changed since the start of the one before. If none of
 * them was deleted, the sweep has seen all that any run held when the last event was read.
 * Otherwise a deleted run may have passed a reference on, as to a fork, so another pass follows. */
static enum pawl_error passes_read(struct reading *reading)
{
    struct feed_page previous, current, changes;
    TRY(feed_read(reading, "now", &previous));
    TRY(schedules_read(reading)); /* first, because one may start a run and then be removed */
    TRY(runs_read(reading, NULL));

    for (int pass = 1; pass < PASSES_MAX; pass++) {
        char query[CURSOR_BYTES + 32];
        snprintf(query, sizeof query, "@changed > \"%s\"", previous.next);
        FAILPOINT("sweep-pass-finished");

        TRY(feed_read(reading, "now", &current));
        TRY(events_read(reading));
        TRY(runs_read(reading, query));
        if (!has_unmentioned_files(reading))
            return PAWL_OK;

        TRY(feed_read(reading, previous.next, &changes));
        if (!changes.has_gap)
            return definitions_read(reading);
        previous = current;
    }
    return diag_fail(reading->diag, PAWL_E_CONFLICT,
                     "runs are deleted faster than the sweep reads them; lengthen their retention");
}

enum pawl_error mentions_read(struct pawl *pawl, struct sweep *sweeps, size_t sweep_count,
                              bool (*may_continue)(void), struct pawl_diag *diag)
{
    const struct pawl_scope all = {.size = sizeof all, .namespace_name = ""};
    struct reading reading = {NULL, sweeps, sweep_count, may_continue, diag, {}};
    enum pawl_error error = pawl_scope(pawl, &all, &reading.pawl, diag);
    if (error == PAWL_OK && has_unmentioned_files(&reading))
        error = passes_read(&reading);
    pawl_close(reading.pawl);
    summarised_done(&reading.members);

    for (size_t i = 0; error != PAWL_OK && i < sweep_count; i++)
        sweep_fail(&sweeps[i]);
    return error;
}

static bool always(void)
{
    return true;
}

/* A paused cluster has no event feed, and no run in it changes by itself, so it is read once. */
static enum pawl_error paused_read(struct reading *reading)
{
    TRY(schedules_read(reading));
    TRY(runs_read(reading, NULL));
    TRY(events_read(reading));
    return definitions_read(reading);
}

static enum pawl_error scope_read(struct pawl *pawl, const char *space, bool is_paused,
                                  struct sweep *sweep, struct pawl_diag *diag)
{
    const struct pawl_scope scope = {.size = sizeof scope, .namespace_name = space};
    struct reading reading = {NULL, sweep, 1, always, diag, {}};
    TRY(pawl_scope(pawl, &scope, &reading.pawl, diag));

    const enum pawl_error error = is_paused ? paused_read(&reading) : passes_read(&reading);
    pawl_close(reading.pawl);
    summarised_done(&reading.members);
    return error;
}

enum pawl_error mentions_read_now(struct pawl *pawl, const char *space, struct sweep *sweep,
                                  struct pawl_diag *diag)
{
    struct pawl_answer *status = NULL;
    enum pawl_error error = pawl_status(pawl, &status, diag);
    const bool is_paused =
        error == PAWL_OK && value_map_is_true(value_of(status), BYTES_LITERAL("paused"));
    pawl_answer_free(status);
    TRY(error);

    error = scope_read(pawl, "", is_paused, sweep, diag);
    if (error == PAWL_E_FORBIDDEN && space != NULL)
        error = scope_read(pawl, space, is_paused, sweep, diag);
    return error;
}
