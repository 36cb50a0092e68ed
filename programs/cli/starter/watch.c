#include "programs/cli/starter/watch.h"

#include <pthread.h>
#include <stdlib.h>

#include "programs/cli/definition/files.h"
#include "programs/cli/process/thread.h"
#include "programs/cli/serve/config.h"
#include "programs/cli/starter/orphans.h"
#include "programs/cli/starter/terminal.h"
#include "programs/cli/starter/watched_file.h"
#include "programs/common/shell/session.h"
#include "workflow/definition/read/node.h"

enum { INTERVAL_MS = 150, NAMES_SHOWN = 5 };

struct watch {
    pthread_mutex_t mutex;
    struct buffer
        roots; /* for each: a byte for `pedantic`, then a namespace and a path with NULs */
    struct project project;
};

struct watch *watch_new(const struct arguments *arguments, const char *connection)
{
    struct watch *watch = calloc(1, sizeof *watch);
    if (watch != NULL)
        *watch = (struct watch){.mutex = PTHREAD_MUTEX_INITIALIZER,
                                .project = {.arguments = arguments, .connection = connection}};
    return watch;
}

struct root {
    struct project *project;
    const char *namespace_name;
    bool is_strict;
};

/* An editor may truncate a file before it writes, so a change must last for one interval. */
static void file_notice(void *user, const char *path)
{
    const struct root *root = user;
    struct project *project = root->project;
    struct watched_file **link = &project->files;
    while (*link != NULL && (strcmp((*link)->path, path) != 0 ||
                             strcmp((*link)->namespace_name, root->namespace_name) != 0))
        link = &(*link)->next;
    if (*link == NULL)
        *link = watched_file_new(root->namespace_name, path);
    struct watched_file *file = *link;
    if (file == NULL)
        return;
    file->missed_scans = 0;
    if (file->state == WATCHED_INVALID && file->is_strict != root->is_strict)
        file->state = WATCHED_SAVED;
    file->is_strict = root->is_strict;
    if (file_has_changed(path, &file->version) && project->has_started)
        file->state = WATCHED_CHANGING;
    else if (file->state == WATCHED_CHANGING)
        file->state = WATCHED_SAVED;
}

/* An editor may also rename the file for a moment. */
static void missing_remove(struct project *project)
{
    for (struct watched_file **link = &project->files; *link != NULL;) {
        struct watched_file *file = *link;
        if (file->missed_scans++ < 2) {
            link = &file->next;
            continue;
        }
        *link = file->next;
        watched_file_remove(project, file);
    }
}

static void scan(struct watch *watch)
{
    struct project *project = &watch->project;
    for (size_t at = 0; at < watch->roots.size;) {
        const bool is_strict = watch->roots.data[at++];
        char *namespace_name = (char *)watch->roots.data + at;
        char *path = namespace_name + strlen(namespace_name) + 1;
        files_visit(path, FILES_DEFINITIONS, file_notice,
                    &(struct root){project, namespace_name, is_strict});
        at += strlen(namespace_name) + strlen(path) + 2;
    }
    missing_remove(project);
    for (struct watched_file *file = project->files; file != NULL; file = file->next)
        if (file->state == WATCHED_SAVED)
            watched_file_read(project, file);
    for (struct watched_file *file = project->files; file != NULL; file = file->next)
        if (file->state == WATCHED_VALID || file->state == WATCHED_AFFECTED)
            watched_file_deploy(project, file);
    if (!project->are_schedules_checked)
        project->are_schedules_checked = orphans_unschedule(project);
}

static void *watch_run(void *self)
{
    struct watch *watch = self;
    for (;;) {
        pause_ms(INTERVAL_MS);
        pthread_mutex_lock(&watch->mutex);
        scan(watch);
        pthread_mutex_unlock(&watch->mutex);
    }
    return NULL;
}

static enum pawl_error watch_start(struct watch *watch, struct pawl_diag *diag)
{
    scan(watch);
    watch->project.has_started = true;
    if (thread_start_detached(watch_run, watch) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    return PAWL_OK;
}

enum pawl_error watch_set(struct watch *watch, struct config *config, struct pawl_diag *diag)
{
    pthread_mutex_lock(&watch->mutex);
    buffer_reset(&watch->roots);
    struct node_pairs namespaces = node_pairs_of(config_get(config, "namespaces"));
    for (struct node_pair pair; node_pair_next(&namespaces, &pair);) {
        const uint8_t is_strict = value_map_is_true(pair.value, BYTES_LITERAL("pedantic"));
        struct node_elements paths = node_elements_of(value_member(pair.value, "definitions"));
        for (struct bytes node; node_element_next(&paths, &node);) {
            char *path = config_path(config, node);
            terminal_shorten_paths(path);
            buffer_append(&watch->roots, &is_strict, 1);
            buffer_append(&watch->roots, pair.key.data, pair.key.size);
            buffer_append(&watch->roots, "", 1);
            buffer_append(&watch->roots, path, strlen(path) + 1);
        }
    }

    /* The cluster may accept a file under the new settings, as it does without `defaults`. */
    for (struct watched_file *file = watch->project.files; file != NULL; file = file->next)
        if (file->state == WATCHED_REJECTED)
            file->state = WATCHED_AFFECTED;

    enum pawl_error error = watch->roots.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
    if (error == PAWL_OK && !watch->project.has_started)
        error = watch_start(watch, diag);
    pthread_mutex_unlock(&watch->mutex);
    return error;
}

enum pawl_error watch_check(struct watch *watch, struct pawl_diag *diag)
{
    enum pawl_error error = PAWL_OK;
    pthread_mutex_lock(&watch->mutex);
    for (const struct watched_file *file = watch->project.files;
         file != NULL && error != PAWL_E_NOT_READY; file = file->next) {
        const bool has_failed = file->state == WATCHED_INVALID || file->state == WATCHED_REJECTED;
        if (file->state != WATCHED_DEPLOYED)
            error = diag_fail(diag, has_failed ? PAWL_E_INVALID : PAWL_E_NOT_READY,
                              "%s was not deployed, so the command was not run", file->path);
    }
    pthread_mutex_unlock(&watch->mutex);
    return error;
}

void watch_summary_print(struct watch *watch)
{
    size_t count = 0;
    pthread_mutex_lock(&watch->mutex);
    for (const struct watched_file *file = watch->project.files; file != NULL; file = file->next)
        if (file->state == WATCHED_DEPLOYED && count++ < NAMES_SHOWN)
            printf("%s%s/%s", count > 1 ? ", " : "", file->namespace_name, file->name);
    pthread_mutex_unlock(&watch->mutex);
    if (count == 0)
        fputs("nothing yet", stdout);
    if (count > NAMES_SHOWN)
        printf(" and %zu more", count - NAMES_SHOWN);
    fputs(watch->roots.size > 0 ? "; every save deploys again"
                                : "; the file lists no `definitions`",
          stdout);
}
