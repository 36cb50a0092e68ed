#include "node/offline/import.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "node/backup/make.h"
#include "node/offline/at_rest.h"
#include "node/offline/soundness.h"
#include "proto/value/value.h"
#include "workflow/format_4.h"

enum { CHUNK_BYTES = 1 << 20 };

struct import {
    const char *path; /* of the backup */
    FILE *file;       /* under a temporary name */
    struct at_rest node;
    struct rows_ahead converted; /* the node's rows with the conversion's writes over them */
};

static enum pawl_error write_failed(const char *path, struct pawl_diag *diag)
{
    return diag_fail(diag, data_dir_error(errno), "cannot write %s: %s", path, strerror(errno));
}

static enum pawl_error node_open(struct at_rest *node, struct pawl_diag *diag)
{
    TRY(at_rest_open(node, diag));
    if (node->recovery.health != WAL_HEALTHY || node->restored.has_lost_entries ||
        node->restored.is_vote_withheld)
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "the log in %s is corrupt or incomplete. No backup was written; import "
                         "the directory of another node",
                         node->path);
    if (node->rows.mark.index == 0)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "the node in %s has no data. No backup was written; import the directory "
                         "of another node",
                         node->path);
    return PAWL_OK;
}

static enum pawl_error rows_convert(struct import *import, struct pawl_diag *diag)
{
    struct rows_ahead *converted = &import->converted;
    *converted = import->node.rows;
    converted->store = rows_ahead_port(&import->node.rows);
    const struct rows_port *rows = &converted->store;
    struct rows_view snapshot = {.rows = rows};
    TRY(rows->snapshot_open(rows->self, 0, &snapshot.snapshot));
    const struct view view = rows_view_of(&snapshot);
    const enum pawl_error error = wf_format_4_convert(
        &view, &import->node.arena, &converted->writes, &converted->write_count, diag);
    rows->snapshot_close(rows->self, snapshot.snapshot);
    return error;
}

static enum pawl_error backup_write(struct import *import, const struct rows_port *rows,
                                    struct pawl_diag *diag)
{
    struct identity *identity = &import->node.identity;
    const struct backup_about about = {.cluster = identity->cluster,
                                       .members = {identity->members, identity->member_count},
                                       .piece_bytes = CHUNK_BYTES};
    struct backup_place place = {0};
    struct buffer chunk = {0};
    /* The cursor points into the arena of the previous chunk, so two arenas alternate. */
    struct arena arenas[2] = {{0}, {0}};
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; error == PAWL_OK && !place.is_over; i++) {
        arena_reset(&arenas[i % 2]);
        buffer_reset(&chunk);
        error = backup_make_rows(rows, &about, &place, &arenas[i % 2], &chunk);
        if (error == PAWL_OK && fwrite(chunk.data, 1, chunk.size, import->file) != chunk.size)
            error = write_failed(import->path, diag);
    }
    buffer_done(&chunk);
    arena_done(&arenas[0]);
    arena_done(&arenas[1]);
    if (error == PAWL_OK && (fflush(import->file) != 0 || fsync(fileno(import->file)) != 0))
        return write_failed(import->path, diag);
    return error;
}

static void answer_put(const struct at_rest *node, struct looking *looking)
{
    const bool is_alone = node->identity.member_count == 1;
    struct buffer answer = {0};
    pack_map(&answer, 5);
    pack_pair_id(&answer, "cluster", node->identity.cluster);
    pack_pair_unsigned(&answer, "lastTerm", node->rows.mark.term);
    pack_pair_unsigned(&answer, "lastEntry", node->rows.mark.index);
    offline_put_time(&answer, "asOf", node->rows.mark.clock_us);
    pack_pair_string(&answer, "next",
                     bytes_string(is_alone ? "restore the file with pawl backup restore"
                                           : "another node may have newer data: import every node, "
                                             "then restore the file with the highest lastTerm and, "
                                             "among those, the highest lastEntry"));
    looking_answer(looking, &answer);
}

static enum pawl_error import_run(struct import *import, struct looking *looking)
{
    const struct rows_port rows = rows_ahead_port(&import->converted);
    TRY(node_open(&import->node, &looking->diag));
    TRY(at_rest_check_sums(&import->node, &looking->diag));
    TRY(rows_convert(import, &looking->diag));
    TRY(runs_check(&rows, looking));
    TRY(backup_write(import, &rows, &looking->diag));
    answer_put(&import->node, looking);
    return PAWL_OK;
}

/* Runs in a child process, because an inconsistent run fails an assertion. */
static enum pawl_error import_in_child(void *user, struct looking *looking)
{
    struct import *import = user;
    const enum pawl_error error = import_run(import, looking);
    at_rest_close(&import->node);
    return error;
}

/* Renames the file durably. dirname() overwrites `temporary`. */
static enum pawl_error file_publish(char *temporary, const char *path, struct pawl_diag *diag)
{
    if (rename(temporary, path) != 0) {
        const enum pawl_error error = write_failed(path, diag);
        unlink(temporary);
        return error;
    }
    const int folder = open(dirname(temporary), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0)
        return write_failed(path, diag);
    const enum pawl_error error = fsync(folder) == 0 ? PAWL_OK : write_failed(path, diag);
    close(folder);
    return error;
}

static enum pawl_error file_make(struct import *import, struct buffer *answer_out,
                                 struct pawl_diag *diag)
{
    char temporary[PATH_MAX];
    if (access(import->path, F_OK) == 0)
        return diag_fail(diag, PAWL_E_EXISTS,
                         "%s already exists. Nothing was changed; choose another file name",
                         import->path);
    snprintf(temporary, sizeof temporary, "%s.partial-XXXXXX", import->path);
    const int fd = mkostemp(temporary, O_CLOEXEC);
    if (fd < 0)
        return write_failed(import->path, diag);
    import->file = fdopen(fd, "w");
    enum pawl_error error = PAWL_E_NO_MEMORY;
    if (import->file != NULL) {
        error = look_apart(import_in_child, import, answer_out, diag);
        (void)fclose(import->file); /* only the child wrote to it */
    } else {
        close(fd);
    }
    if (error == PAWL_OK)
        return file_publish(temporary, import->path, diag);
    unlink(temporary);
    return error;
}

enum pawl_error offline_import(const struct offline_options *options, struct buffer *answer_out,
                               struct pawl_diag *diag)
{
    struct data_dir dir;
    struct import import = {
        .path = options->file,
        .node = {.path = options->daemon->data_path, .dir = &dir, .is_format_4 = true}};
    TRY(data_dir_open_there(import.node.path, &dir, diag));
    const enum pawl_error error = file_make(&import, answer_out, diag);
    data_dir_close(&dir);
    return error;
}
