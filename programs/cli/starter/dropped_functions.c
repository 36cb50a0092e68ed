#include "programs/cli/starter/dropped_functions.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/resources/document.h"
#include "runtime/clock.h"
#include "runtime/file.h"

enum {
    LOOK_MS = 500,
    QUIET_MS = 2000, /* in which the further processes of a worker can connect */
    CALL_MS = 2000,  /* the caller must soon restart a node that is down */
    FILE_BYTES_MAX = 16 << 20,
    AUDIT_RECORDS_MAX = 1000,
};

/* One look at the workers. */
struct look {
    struct dropped_functions *self;
    struct arena arena;
    struct texts types;     /* NAMESPACE/NAME:VERSION, of all workers */
    struct texts functions; /* NAMESPACE/NAME of those */
    bool is_complete;       /* `pawl dev` has workers, and all are connected */
};

static struct bytes value_of(const struct pawl_answer *answer)
{
    struct bytes value = {NULL, 0};
    if (answer != NULL)
        value.data = pawl_answer_msgpack(answer, &value.size);
    return value;
}

static char *text_of(struct look *look, struct bytes map, const char *key)
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    return texts_format(&look->arena, "%.*s", (int)text.size, (const char *)text.data);
}

static int64_t number_of(struct bytes map, const char *key)
{
    int64_t number = 0;
    (void)value_integer(value_member(map, key), &number);
    return number;
}

/* An empty name stands for all namespaces. */
static enum pawl_error scope_open(const struct look *look, const char *namespace_name,
                                  struct pawl **pawl_out)
{
    const struct pawl_scope scope = {
        .size = sizeof scope, .namespace_name = namespace_name, .timeout_ms = CALL_MS};
    return pawl_scope(look->self->pawl, &scope, pawl_out, NULL);
}

/* ---- records ---- */

static void records_save(const struct dropped_functions *self)
{
    FILE *file = fopen(self->path, "we");
    for (size_t i = 0; file != NULL && i < self->records.count; i++)
        fprintf(file, "%s\n", self->records.at[i]);
    if (file == NULL || fclose(file) != 0)
        fprintf(stderr, "warning: cannot write %s\n", self->path);
}

static void record_remove(struct dropped_functions *self, const char *record)
{
    for (size_t i = self->records.count; i-- > 0;)
        if (strcmp(self->records.at[i], record) == 0) {
            self->records.at[i] = self->records.at[--self->records.count];
            self->records.at[self->records.count] = NULL;
        }
}

void dropped_functions_init(struct dropped_functions *self, struct pawl *pawl,
                            struct dev_workers *workers, const char *directory)
{
    *self = (struct dropped_functions){.pawl = pawl, .workers = workers, .types = ""};
    self->path = texts_format(&self->arena, "%s/functions", directory);

    struct buffer file = {0};
    if (file_read(self->path, FILE_BYTES_MAX, &file, NULL) == PAWL_OK && file.size > 0) {
        char *rest = texts_format(&self->arena, "%.*s", (int)file.size, (const char *)file.data);
        for (char *line; (line = strsep(&rest, "\n")) != NULL && line[0] != '\0';)
            texts_append(&self->arena, &self->records, line);
    }
    buffer_done(&file);
}

/* ---- schedules ---- */

static enum pawl_error schedule_change(struct pawl *pawl, const char *name,
                                       enum pawl_schedule_act act)
{
    const struct pawl_schedule schedule = {.size = sizeof schedule, .definition = name, .act = act};
    return pawl_schedule(pawl, &schedule, NULL, NULL);
}

static enum pawl_error audit_read(struct pawl *pawl, uint32_t limit,
                                  struct pawl_answer **answer_out)
{
    const struct pawl_list list = {.size = sizeof list, .limit = limit};
    return pawl_audit(pawl, &list, answer_out, NULL);
}

static enum pawl_error schedule_pause(struct look *look, struct pawl *pawl, struct bytes schedule)
{
    struct dropped_functions *self = look->self;
    const char *space = text_of(look, schedule, "namespace"), *key = text_of(look, schedule, "key");
    const char *name = texts_format(&look->arena, "%s%s%s", text_of(look, schedule, "definition"),
                                    key[0] != '\0' ? ":" : "", key);
    TRY(schedule_change(pawl, name, PAWL_SCHEDULE_PAUSE));

    /* Without that number, the pause is later taken for a person's, which is the safer mistake. */
    struct pawl_answer *audit = NULL;
    struct bytes newest;
    int64_t number = 0;
    if (audit_read(pawl, 1, &audit) == PAWL_OK)
        EACH_ELEMENT (newest, value_member(value_of(audit), "acts"))
            number = number_of(newest, "number");
    pawl_answer_free(audit);

    TEXTS_ADD(&self->arena, &self->records, "paused %s/%s\t%" PRId64, space, name, number);
    fprintf(stderr, "the schedule %s/%s is paused until a worker serves its function again\n",
            space, name);
    return PAWL_OK;
}

static enum pawl_error schedules_pause(struct look *look, const char *space, const char *function)
{
    struct pawl_list list = {.size = sizeof list, .definition = function};
    struct pawl *pawl = NULL;
    enum pawl_error error = scope_open(look, space, &pawl);

    for (bool has_more = true; error == PAWL_OK && has_more; has_more = list.after_bytes > 0) {
        struct pawl_answer *answer = NULL;
        struct bytes schedule;
        error = pawl_schedule_list(pawl, &list, &answer, NULL);
        EACH_ELEMENT (schedule, value_member(value_of(answer), "schedules"))
            if (error == PAWL_OK && !value_map_is_true(schedule, BYTES_LITERAL("isPaused")))
                error = schedule_pause(look, pawl, schedule);

        list.after = text_of(look, value_of(answer), "next");
        list.after_bytes = strlen(list.after);
        pawl_answer_free(answer);
    }
    pawl_close(pawl);
    return error;
}

/* A pause of a paused schedule changes nothing, so only the audit log shows it. The log names no
 * keys, and `pawl dev` has paused those of one function in a row, so they cannot be told apart. */
static enum pawl_error is_paused_since(struct look *look, struct pawl *pawl, const char *space,
                                       const char *name, int64_t number, bool *is_paused_out)
{
    struct pawl_answer *audit = NULL;
    struct bytes record;
    const char *detail = strchr(name, ':') == NULL
                             ? name
                             : texts_format(&look->arena, "%.*s:*", (int)strcspn(name, ":"), name);
    TRY(audit_read(pawl, AUDIT_RECORDS_MAX, &audit));

    *is_paused_out = false;
    EACH_ELEMENT (record, value_member(value_of(audit), "acts"))
        *is_paused_out |= number_of(record, "number") > number &&
                          strcmp(text_of(look, record, "act"), "schedule-paused") == 0 &&
                          strcmp(text_of(look, record, "namespace"), space) == 0 &&
                          strcmp(text_of(look, record, "detail"), detail) == 0;
    pawl_answer_free(audit);
    return PAWL_OK;
}

/* Resumes the schedule of a record if its function has returned. */
static enum pawl_error record_check(struct look *look, const char *record)
{
    char *rest = texts_format(&look->arena, "%s", record);
    const char *kind = strsep(&rest, " "), *space = strsep(&rest, "/"), *name = strsep(&rest, "\t");
    if (rest == NULL || strcmp(kind, "paused") != 0 ||
        !texts_contain(&look->functions,
                       texts_format(&look->arena, "%s/%.*s", space, (int)strcspn(name, ":"), name)))
        return PAWL_OK;

    struct pawl *pawl = NULL;
    bool is_held = false;
    enum pawl_error error = scope_open(look, space, &pawl);
    if (error == PAWL_OK)
        error = is_paused_since(look, pawl, space, name, strtoll(rest, NULL, 10), &is_held);
    if (error == PAWL_OK && !is_held)
        error = schedule_change(pawl, name, PAWL_SCHEDULE_RESUME);
    pawl_close(pawl);

    if (error == PAWL_OK)
        fprintf(stderr, "the function of the schedule %s/%s has returned, %s\n", space, name,
                is_held ? "but you have paused it too" : "so it is resumed");
    else if (error != PAWL_E_NOT_FOUND) /* the new version may have no schedule */
        return error;
    record_remove(look->self, record);
    return PAWL_OK;
}

/* ---- the check ---- */

static enum pawl_error orphan_handle(struct look *look, struct bytes orphan, struct texts *found)
{
    struct dropped_functions *self = look->self;
    const char *space = text_of(look, orphan, "namespace");
    const char *name = text_of(look, orphan, "definition");
    const char *function = texts_format(&look->arena, "%s/%s", space, name);
    const char *record = texts_format(&look->arena, "served %s", function);

    TEXTS_ADD(&self->arena, found, "%s:%s", function, text_of(look, orphan, "version"));
    const bool is_new = !texts_contain(&self->reported, found->at[found->count - 1]);
    const bool is_dropped = number_of(orphan, "schedules") > 0 &&
                            texts_contain(&self->records, record) &&
                            !texts_contain(&look->functions, function);
    if (is_new && (!is_dropped || number_of(orphan, "openRuns") > 0))
        fprintf(stderr, "warning: %s\n", text_of(look, orphan, "message"));
    if (!is_dropped)
        return PAWL_OK;

    TRY(schedules_pause(look, space, name));
    record_remove(self, record); /* a person who resumes them has the last word */
    return PAWL_OK;
}

static enum pawl_error check(struct look *look, struct pawl *pawl)
{
    struct dropped_functions *self = look->self;
    for (size_t i = self->records.count; i-- > 0;)
        TRY(record_check(look, self->records.at[i]));
    if (!look->is_complete)
        return PAWL_OK;

    struct pawl_answer *answer = NULL;
    struct texts found = {0};
    struct bytes orphan;
    enum pawl_error error = pawl_orphans(pawl, &answer, NULL);
    EACH_ELEMENT (orphan, value_member(value_of(answer), "orphans"))
        if (error == PAWL_OK)
            error = orphan_handle(look, orphan, &found);
    pawl_answer_free(answer);

    if (error == PAWL_OK)
        self->reported = found;
    return error;
}

/* ---- the look ---- */

static void type_note(struct look *look, const char *space, struct bytes type, bool is_own)
{
    struct dropped_functions *self = look->self;
    const uint8_t *colon = type.size > 0 ? memchr(type.data, ':', type.size) : NULL;
    if (colon == NULL)
        return;

    const int name_bytes = (int)(colon - type.data);
    const char *text = (const char *)type.data;
    TEXTS_ADD(&look->arena, &look->types, "%s/%.*s", space, (int)type.size, text);
    TEXTS_ADD(&look->arena, &look->functions, "%s/%.*s", space, name_bytes, text);

    const char *record = texts_format(&look->arena, "served %s/%.*s", space, name_bytes, text);
    if (is_own && !texts_contain(&self->records, record)) {
        TEXTS_ADD(&self->arena, &self->records, "%s", record);
        records_save(self);
    }
}

static enum pawl_error workers_read(struct look *look, struct pawl *pawl)
{
    struct dev_workers *workers = look->self->workers;
    struct pawl_answer *answer = NULL;
    bool is_connected[DEV_WORKERS_MAX] = {false};
    struct bytes session, node, type;
    TRY(pawl_workers(pawl, NULL, &answer, NULL));

    EACH_ELEMENT (session, value_member(value_of(answer), "workers")) {
        const char *state = text_of(look, session, "state");
        if (strcmp(state, "stopping") == 0)
            continue;

        const struct worker_life life = workers_find(workers, (pid_t)number_of(session, "pid"));
        is_connected[life.index] |= life.start != 0 && strcmp(state, "away") != 0;
        EACH_ELEMENT (node, value_member(session, "types"))
            if (value_string(node, &type))
                type_note(look, text_of(look, session, "namespace"), type, life.start != 0);
    }
    pawl_answer_free(answer);

    pthread_mutex_lock(&workers->mutex);
    look->is_complete = workers->count > 0;
    for (uint32_t i = 0; i < workers->count; i++)
        look->is_complete &= is_connected[i];
    pthread_mutex_unlock(&workers->mutex);
    return PAWL_OK;
}

static enum pawl_error look_take(struct look *look, struct pawl *pawl, uint64_t now_ms)
{
    struct dropped_functions *self = look->self;
    TRY(workers_read(look, pawl));

    const char *types = texts_format(&look->arena, "%d %s", look->is_complete,
                                     texts_join(&look->arena, &look->types));
    if (strcmp(types, self->types) != 0) {
        self->types = texts_format(&self->arena, "%s", types);
        self->check_ms = now_ms + QUIET_MS;
    }
    if (self->check_ms == 0 || now_ms < self->check_ms)
        return PAWL_OK;

    const enum pawl_error error = check(look, pawl);
    if (self->records.at != NULL)
        records_save(self);
    if (error == PAWL_OK)
        self->check_ms = 0;
    return error;
}

void dropped_functions_tick(struct dropped_functions *self)
{
    const uint64_t now_ms = clock_monotonic_ms();
    if (now_ms < self->look_ms)
        return;

    struct look look = {.self = self};
    struct pawl *pawl = NULL;
    enum pawl_error error = scope_open(&look, "", &pawl);
    if (error == PAWL_OK)
        error = look_take(&look, pawl, now_ms);
    pawl_close(pawl);
    arena_done(&look.arena);

    self->look_ms = clock_monotonic_ms() + (error == PAWL_OK ? LOOK_MS : 5 * CALL_MS);
}
