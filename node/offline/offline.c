#include "node/offline/offline.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/backup/load.h"
#include "node/offline/new_cluster.h"
#include "node/offline/soundness.h"
#include "node/storage/storage.h"
#include "node/storage/takeover.h"
#include "proto/messages/key_text.h"
#include "proto/value/value.h"

enum { PATH_BYTES = 4096 };

static enum pawl_error open_file(const char *file, int *fd_out, struct pawl_diag *diag)
{
    *fd_out = open(file, O_RDONLY | O_CLOEXEC);
    return *fd_out >= 0 ? PAWL_OK
                        : diag_fail(diag, PAWL_E_IO, "cannot open %s: %s", file, strerror(errno));
}

void offline_put_time(struct buffer *out, const char *key, uint64_t clock_us)
{
    const time_t second = (time_t)(clock_us / 1000000);
    char text[32] = "";
    struct tm utc;
    if (gmtime_r(&second, &utc) != NULL)
        strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &utc);
    pack_pair_string(out, key, bytes_string(text));
}

/* ---- what a file is ---- */

static uint64_t rows_in(const struct backup_content *content)
{
    uint64_t count = 0;
    for (size_t i = 0; i < TABLE_COUNT; i++)
        count += content->sums[i].count;
    return count;
}

static void put_members(struct buffer *out, const struct backup_content *content)
{
    const struct msg_member *members = content->head.members.elements;
    pack_text(out, "members");
    pack_array(out, (uint32_t)content->head.members.count);
    for (size_t i = 0; i < content->head.members.count; i++) {
        pack_map(out, 2);
        pack_pair_string(out, "name", members[i].name);
        pack_pair_string(out, "clientAddress", members[i].client_address);
    }
}

void offline_put_credential_warning(struct buffer *out)
{
    pack_pair_string(out, "warning",
                     BYTES_LITERAL("credentials that were deleted after this data was written are "
                                   "valid again. Start the node, review them with pawl auth ls and "
                                   "pawl cluster token ls, and delete them again"));
}

static void put_content(struct buffer *out, const struct backup_content *content, bool is_restored)
{
    pack_map(out, 7 + is_restored);
    pack_pair_id(out, "cluster", content->head.cluster);
    offline_put_time(out, "asOf", content->mark.clock_us);
    pack_pair_unsigned(out, "entry", content->mark.index);
    pack_pair_unsigned(out, "runs", content->sums[TABLE_INSTANCE].count);
    pack_pair_unsigned(out, "rows", rows_in(content));
    pack_pair_unsigned(out, "bytes", content->file_bytes);
    put_members(out, content);
    if (is_restored)
        offline_put_credential_warning(out);
}

enum pawl_error offline_inspect(const struct offline_options *options, struct buffer *answer_out,
                                struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct backup_content content;
    int fd;
    TRY(open_file(options->file, &fd, diag));
    const enum pawl_error error = backup_load(fd, NULL, &arena, &content, diag);
    close(fd);
    if (error == PAWL_OK)
        put_content(answer_out, &content, false);
    arena_done(&arena);
    return error;
}

/* ---- whether it is sound ---- */

struct trial {
    int fd;
    const char *folder; /* for its rows */
};

/* The rows' folder loses its name while it is open: however this process ends, nothing is left. */
static void forget_folder(const char *folder)
{
    static const char *const names[] = {"data.mdb", "lock.mdb"};
    char path[PATH_BYTES + 16];
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        snprintf(path, sizeof path, "%s/%s", folder, names[i]);
        unlink(path);
    }
    rmdir(folder);
}

static enum pawl_error try_file(void *user, struct looking *looking)
{
    const struct trial *trial = user;
    const struct rows_lmdb_options options = {.path = trial->folder, .partition_count = 1};
    struct arena arena = {0};
    struct backup_content content;
    struct rows_lmdb *store;
    TRY(rows_lmdb_open(&options, &store, &looking->diag));
    forget_folder(trial->folder);
    const struct rows_port rows = rows_lmdb_port(store);
    enum pawl_error error = backup_load(trial->fd, &rows, &arena, &content, &looking->diag);
    if (error == PAWL_OK) {
        struct buffer answer = {0};
        put_content(&answer, &content, false);
        looking_answer(looking, &answer);
        error = runs_check(&rows, looking);
    }
    rows_lmdb_close(store);
    arena_done(&arena);
    return error;
}

enum pawl_error offline_verify(const struct offline_options *options, struct buffer *answer_out,
                               struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    struct trial trial = {.folder = folder};
    snprintf(folder, sizeof folder, "%s.verify-XXXXXX", options->file);
    TRY(open_file(options->file, &trial.fd, diag));
    if (mkdtemp(folder) == NULL) {
        close(trial.fd);
        return diag_fail(diag, PAWL_E_IO, "cannot create %s: %s", folder, strerror(errno));
    }
    const enum pawl_error error = look_apart(try_file, &trial, answer_out, diag);
    close(trial.fd);
    forget_folder(folder); /* of a process that did not come so far */
    return error;
}

/* ---- a new cluster of it ---- */

struct restoring {
    int fd;
    bool has_new_key;
    struct arena arena;
    struct backup_content content;
};

static enum pawl_error fill(void *self, const struct rows_port *rows, struct origin *origin_out,
                            struct pawl_diag *diag)
{
    struct restoring *restoring = self;
    struct backup_content *content = &restoring->content;
    char cluster[37];
    TRY(backup_load(restoring->fd, rows, &restoring->arena, content, diag));
    id128_format(content->head.cluster, cluster);
    *origin_out = (struct origin){.cluster = content->head.cluster,
                                  .mark = {.index = content->mark.index,
                                           .term = content->mark.term,
                                           .clock_us = content->mark.clock_us},
                                  .has_key = !restoring->has_new_key &&
                                             content->head.cluster_key.size == KEY_BYTES};
    if (origin_out->has_key)
        memcpy(&origin_out->cluster_key, content->head.cluster_key.data, KEY_BYTES);
    snprintf(origin_out->text, sizeof origin_out->text,
             "restored from a backup of cluster %s, as of entry %llu", cluster,
             (unsigned long long)content->mark.index);
    return PAWL_OK;
}

static enum pawl_error check_empty(const struct data_dir *dir, const char *path,
                                   struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct identity identity;
    const enum pawl_error error = identity_read(dir, &arena, &identity, diag);
    arena_done(&arena);
    if (error == PAWL_E_NOT_FOUND && !data_dir_has_begun(dir) && !data_dir_has_store(dir) &&
        !takeover_has_begun(dir))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_EXISTS,
                     "%s already contains a node's data; restore into an empty or new directory",
                     path);
}

static enum pawl_error restore_into(const struct data_dir *dir,
                                    const struct offline_options *options,
                                    struct buffer *answer_out, struct pawl_diag *diag)
{
    const struct daemon_options *daemon = options->daemon;
    const struct msg_member founder = {.name = bytes_string(daemon->name),
                                       .peer_address = bytes_string(daemon->peer_address),
                                       .client_address = bytes_string(daemon->client_address)};
    struct restoring restoring = {.has_new_key = options->has_new_key};
    struct stat file;
    TRY(check_empty(dir, daemon->data_path, diag));
    TRY(open_file(options->file, &restoring.fd, diag));
    const struct rows_source source = {
        .self = &restoring,
        .bytes = fstat(restoring.fd, &file) == 0 ? (uint64_t)file.st_size : 0,
        .fill = fill};
    const enum pawl_error error = new_cluster_make(dir, daemon->data_path, &founder, &source, diag);
    close(restoring.fd);
    if (error == PAWL_OK)
        put_content(answer_out, &restoring.content, true);
    arena_done(&restoring.arena);
    return error;
}

enum pawl_error offline_restore(const struct offline_options *options, struct buffer *answer_out,
                                struct pawl_diag *diag)
{
    struct data_dir dir;
    TRY(data_dir_open(options->daemon->data_path, &dir, diag));
    const enum pawl_error error = restore_into(&dir, options, answer_out, diag);
    data_dir_close(&dir);
    return error;
}
