#include "programs/cli/starter/orphans.h"

#include <stdio.h>

#include "client/open.h"
#include "client/pawl.h"
#include "programs/cli/starter/revision.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

static struct bytes value_of(const struct pawl_answer *answer)
{
    struct bytes value;
    value.data = pawl_answer_msgpack(answer, &value.size);
    return value;
}

static enum pawl_error cluster_open(const struct project *project, const char *namespace_name,
                                    struct pawl **pawl_out, struct pawl_diag *diag)
{
    const struct pawl_options options = {.size = sizeof options,
                                         .connection = project->connection,
                                         .namespace_name = namespace_name,
                                         .name = "pawl dev"};
    return handle_open_raw(&options, pawl_out, diag);
}

/* Appends the definition as JSON, with another version and without `schedule`, and a NUL. */
static void unscheduled_write(struct bytes definition, const char *version, struct buffer *out)
{
    struct buffer value = {0};
    struct node_pair pair, inner;
    const struct counted map = counted_map(&value);
    EACH_PAIR (pair, definition) {
        if (bytes_equal(pair.key, BYTES_LITERAL("schedule")))
            continue;
        pack_value(&value, pair.key_node);
        if (!bytes_equal(pair.key, BYTES_LITERAL("document"))) {
            pack_value(&value, pair.value);
            continue;
        }

        pack_map(&value, node_pairs_of(pair.value).left);
        EACH_PAIR (inner, pair.value) {
            pack_value(&value, inner.key_node);
            if (bytes_equal(inner.key, BYTES_LITERAL("version")))
                pack_text(&value, version);
            else
                pack_value(&value, inner.value);
        }
    }
    counted_close(map);

    out->is_failed |= value.is_failed;
    if (!value.is_failed)
        json_write(buffer_bytes(&value), JSON_INDENTED, out);
    buffer_append(out, "", 1);
    buffer_done(&value);
}

static enum pawl_error unschedule(struct pawl *pawl, const char *namespace_name, const char *name,
                                  struct pawl_diag *diag)
{
    char version[REVISION_BYTES];
    struct pawl_answer *shown = NULL;
    struct buffer text = {0};
    enum pawl_error error = pawl_definition_show(pawl, name, NULL, &shown, diag);
    const struct bytes definition =
        error == PAWL_OK ? value_member(value_of(shown), "definition") : bytes_of(NULL, 0);

    if (value_member(definition, "schedule").size > 0) {
        const struct bytes latest = value_map_string(value_of(shown), BYTES_LITERAL("version"));
        revision_name(latest, latest, false, version);
        unscheduled_write(definition, version, &text);
        error = text.is_failed ? PAWL_E_NO_MEMORY
                               : pawl_deploy(pawl, (const char *)text.data, NULL, diag);
        if (error == PAWL_OK)
            fprintf(stderr, "no file defines %s/%s any more, so its schedule has ended\n",
                    namespace_name, name);
    }
    buffer_done(&text);
    pawl_answer_free(shown);
    return error;
}

/* A file that has not been valid since the start counts if it mentions the name. */
static bool has_file(const struct project *project, const char *namespace_name, const char *name)
{
    for (const struct watched_file *file = project->files; file != NULL; file = file->next) {
        const bool may_define =
            file->name[0] == '\0' && file->source.size > 0 &&
            memmem(file->source.data, file->source.size, name, strlen(name)) != NULL;
        if (strcmp(file->namespace_name, namespace_name) == 0 &&
            (may_define || strcmp(file->name, name) == 0))
            return true;
    }
    return false;
}

static void name_copy(struct bytes map, const char *key, char out[NAME_BYTES_MAX + 1])
{
    const struct bytes name = value_map_string(map, bytes_string(key));
    snprintf(out, NAME_BYTES_MAX + 1, "%.*s", (int)name.size, (const char *)name.data);
}

/* Returns false if the cluster is unavailable. */
static bool schedule_check(const struct project *project, struct bytes schedule)
{
    char namespace_name[NAME_BYTES_MAX + 1], name[NAME_BYTES_MAX + 1];
    struct pawl *pawl = NULL;
    struct pawl_diag diag = {0};
    name_copy(schedule, "namespace", namespace_name);
    name_copy(schedule, "definition", name);
    if (!revision_is_generated(value_map_string(schedule, BYTES_LITERAL("version"))) ||
        has_file(project, namespace_name, name))
        return true;

    enum pawl_error error = cluster_open(project, namespace_name, &pawl, &diag);
    if (error == PAWL_OK)
        error = unschedule(pawl, namespace_name, name, &diag);
    pawl_close(pawl);
    if (error != PAWL_OK && exit_code_of(error) == EXIT_UNAVAILABLE)
        return false;
    if (error != PAWL_OK)
        fprintf(stderr, "warning: no file defines %s/%s any more, but its schedule continues: %s\n",
                namespace_name, name, diag.text);
    return true;
}

bool orphans_unschedule(const struct project *project)
{
    struct pawl *pawl = NULL;
    struct pawl_answer *answer = NULL;
    struct pawl_diag diag = {0};
    struct bytes schedule;

    /* A file that is being saved may be where a definition has moved. */
    for (const struct watched_file *file = project->files; file != NULL; file = file->next)
        if (file->state == WATCHED_CHANGING)
            return false;

    const struct pawl_list all = {.size = sizeof all};
    bool is_done = cluster_open(project, NULL, &pawl, &diag) == PAWL_OK &&
                   pawl_schedule_list(pawl, &all, &answer, &diag) == PAWL_OK;
    if (is_done)
        EACH_ELEMENT (schedule, value_member(value_of(answer), "schedules"))
            is_done &= schedule_check(project, schedule);
    pawl_answer_free(answer);
    pawl_close(pawl);
    return is_done;
}
