#include "node/offline/offline.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/backup/load.h"
#include "node/backup/version.h"
#include "node/offline/new_cluster.h"
#include "node/offline/soundness.h"
#include "node/offline/store_identity.h"
#include "node/storage/storage.h"
#include "node/storage/takeover.h"
#include "proto/files/files_credential.h"
#include "proto/messages/issued.h"
#include "proto/messages/key_text.h"
#include "proto/value/counted.h"

enum { PATH_BYTES = 4096, RECEIPT_BYTES = 512 };

static bool is_standard_input(const char *file)
{
    return strcmp(file, "-") == 0;
}

static enum pawl_error open_file(const char *file, int *fd_out, struct pawl_diag *diag)
{
    *fd_out = -1;
    if (is_standard_input(file) && isatty(STDIN_FILENO))
        return diag_fail(
            diag, PAWL_E_INVALID,
            "cannot read a backup from a terminal; redirect standard input, or name a file");
    *fd_out = is_standard_input(file) ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0)
                                      : open(file, O_RDONLY | O_CLOEXEC);
    return *fd_out >= 0 ? PAWL_OK
                        : diag_fail(diag, PAWL_E_IO, "cannot open %s: %s", file, strerror(errno));
}

enum pawl_error offline_scratch_create(const char *file, const char *purpose, char *path_out,
                                       size_t path_bytes, struct pawl_diag *diag)
{
    const char *parent = getenv("TMPDIR");
    if (parent == NULL || parent[0] == '\0')
        parent = "/var/tmp"; /* /tmp is often in memory */
    if (is_standard_input(file))
        snprintf(path_out, path_bytes, "%s/pawl.%s-XXXXXX", parent, purpose);
    else
        snprintf(path_out, path_bytes, "%s.%s-XXXXXX", file, purpose);
    if (mkdtemp(path_out) != NULL)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_IO, "cannot create %s: %s%s", path_out, strerror(errno),
                     is_standard_input(file) ? "; set TMPDIR to a writable directory" : "");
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

static bool is_files_credential(const struct row *row, struct arena *arena)
{
    struct credential_row credential;

    return issued_kind_of(row->key) == ISSUED_NONE &&
           codec_decode(&schema_credential_row, row->value, arena, &credential, NULL) == PAWL_OK &&
           bytes_have_prefix(credential.name, BYTES_LITERAL(FILES_CREDENTIAL_PREFIX));
}

static enum pawl_error file_use_find(const struct rows_port *rows, struct arena *arena,
                                     bool *uses_files_out)
{
    const struct bytes all = {NULL, 0};
    struct row *found = arena_array(arena, CREDENTIALS_MAX, sizeof *found);
    struct rows_snapshot *snapshot;
    size_t count = 0;
    if (found == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(rows->snapshot_open(rows->self, 0, &snapshot));
    const enum pawl_error error = rows->scan(rows->self, snapshot, TABLE_CREDENTIAL, all, all,
                                             false, CREDENTIALS_MAX, found, &count);
    *uses_files_out = false;
    for (size_t i = 0; error == PAWL_OK && i < count; i++)
        *uses_files_out |= is_files_credential(&found[i], arena);
    rows->snapshot_close(rows->self, snapshot);
    return error;
}

/* `uses_files` needs the rows to be loaded. The caller appends `more` pairs. */
static void put_content(struct buffer *out, const struct backup_content *content, bool uses_files,
                        uint32_t more)
{
    uses_files |= content->refers_to_files;
    pack_map(out, 8 + more + uses_files + content->has_annex);
    pack_pair_id(out, "cluster", content->head.cluster);
    pack_text(out, "clusterVersion");
    if (content->mark.version != 0)
        pack_unsigned(out, content->mark.version);
    else
        pack_null(out);
    offline_put_time(out, "asOf", content->mark.clock_us);
    pack_pair_unsigned(out, "entry", content->mark.index);
    pack_pair_unsigned(out, "runs", content->sums[TABLE_INSTANCE].count);
    pack_pair_unsigned(out, "rows", rows_in(content));
    pack_pair_unsigned(out, "bytes", content->file_bytes);
    pack_optional_flag(out, "usesFiles", uses_files);
    pack_optional_flag(out, "hasAnnex", content->has_annex);
    put_members(out, content);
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
        put_content(answer_out, &content, false, 0);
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
    bool uses_files = false;
    TRY(rows_lmdb_open(&options, &store, &looking->diag));
    forget_folder(trial->folder);
    const struct rows_port rows = rows_lmdb_port(store);
    enum pawl_error error = backup_load(trial->fd, &rows, &arena, &content, &looking->diag);
    if (error == PAWL_OK)
        error = file_use_find(&rows, &arena, &uses_files);
    if (error == PAWL_OK) {
        struct buffer answer = {0};
        put_content(&answer, &content, uses_files, 0);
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
    TRY(open_file(options->file, &trial.fd, diag));
    if (offline_scratch_create(options->file, "verify", folder, sizeof folder, diag) != PAWL_OK) {
        close(trial.fd);
        return PAWL_E_IO;
    }
    const enum pawl_error error = look_apart(try_file, &trial, answer_out, diag);
    close(trial.fd);
    forget_folder(folder); /* of a process that did not come so far */
    return error;
}

/* ---- a new cluster of it ---- */

struct restoring {
    int fd;
    const struct data_dir *dir;
    const struct offline_options *options;
    struct arena arena;
    struct backup_content content;
    bool uses_files;
    bool was_paused; /* the cluster of the backup */
    struct id128 new_cluster;
};

static enum pawl_error fill(void *self, const struct rows_port *rows, struct origin *origin_out,
                            struct pawl_diag *diag)
{
    struct restoring *restoring = self;
    struct backup_content *content = &restoring->content;
    char cluster[37];
    TRY(backup_load(restoring->fd, rows, &restoring->arena, content, diag));
    TRY(file_use_find(rows, &restoring->arena, &restoring->uses_files));
    TRY(stored_pause_read(rows, &restoring->was_paused));
    id128_format(content->head.cluster, cluster);
    *origin_out = (struct origin){.cluster = content->head.cluster,
                                  .mark = {.index = content->mark.index,
                                           .term = content->mark.term,
                                           .clock_us = content->mark.clock_us},
                                  .members = content->head.members,
                                  .choices = {.is_paused = restoring->options->is_paused,
                                              .drops_credentials = restoring->options->is_copy},
                                  .has_key = !restoring->options->has_new_key &&
                                             content->head.cluster_key.size == KEY_BYTES};
    if (restoring->options->is_copy)
        TRY(store_identity_replace(rows, &origin_out->mark, diag));
    if (origin_out->has_key)
        memcpy(&origin_out->cluster_key, content->head.cluster_key.data, KEY_BYTES);
    snprintf(origin_out->text, sizeof origin_out->text,
             "restored from a backup of cluster %s, as of entry %llu", cluster,
             (unsigned long long)content->mark.index);
    return PAWL_OK;
}

/* The file `restored` identifies a restore. It names the new cluster, so that one left by an
 * interrupted restore does not match a node that was created in the directory later. */
static struct bytes receipt_format(const struct restoring *restoring, struct id128 cluster,
                                   char text_out[RECEIPT_BYTES])
{
    char created[37], source[37];
    id128_format(cluster, created);
    id128_format(restoring->content.head.cluster, source);
    snprintf(text_out, RECEIPT_BYTES, "cluster=%s source=%s index=%llu new-key=%d name=%s%s%s\n",
             created, source, (unsigned long long)restoring->content.mark.index,
             restoring->options->has_new_key, restoring->options->daemon->name,
             restoring->options->is_paused ? " paused" : "",
             restoring->options->is_copy ? " copy" : "");
    return bytes_string(text_out);
}

static enum pawl_error receipt_write(void *self, struct id128 cluster, struct pawl_diag *diag)
{
    struct restoring *restoring = self;
    char text[RECEIPT_BYTES];
    restoring->new_cluster = cluster;
    return data_dir_write(restoring->dir, "restored", receipt_format(restoring, cluster, text),
                          diag);
}

/* Returns PAWL_E_EXISTS unless the same restore has created the directory's node. */
static enum pawl_error receipt_check(struct restoring *restoring, struct pawl_diag *diag)
{
    struct identity identity;
    struct buffer found = {0};
    char text[RECEIPT_BYTES];
    TRY(backup_load(restoring->fd, NULL, &restoring->arena, &restoring->content, diag));
    const bool is_same =
        identity_read(restoring->dir, &restoring->arena, &identity, diag) == PAWL_OK &&
        data_dir_read(restoring->dir, "restored", &found, diag) == PAWL_OK &&
        bytes_equal(buffer_bytes(&found), receipt_format(restoring, identity.cluster, text));
    buffer_done(&found);
    if (is_same) {
        restoring->new_cluster = identity.cluster;
        return PAWL_OK;
    }
    return diag_fail(diag, PAWL_E_EXISTS,
                     "%s contains a node that this restore did not create; nothing was changed; "
                     "restore into an empty or new directory",
                     restoring->options->daemon->data_path);
}

enum pawl_error offline_check_empty(const struct data_dir *dir, const char *path,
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

static void put_next(struct buffer *out, const struct restoring *restoring)
{
    const struct msg_member *members = restoring->content.head.members.elements;
    const struct bytes address = bytes_string(restoring->options->daemon->client_address);
    bool is_in_place = false;
    char text[512];
    for (size_t i = 0; i < restoring->content.head.members.count; i++)
        is_in_place |= bytes_equal(members[i].client_address, address);
    snprintf(text, sizeof text,
             "restore on this node only. Start it, join the other nodes with empty directories, "
             "and run pawl cluster voters with their number%s",
             is_in_place ? ""
                         : ". This node has a new address, so it cannot detect a second restore "
                           "unless its formation file lists both");
    pack_pair_string(out, "next", bytes_string(text));
}

void offline_put_pause(struct buffer *out, bool is_paused)
{
    pack_text(out, "paused");
    pack_bool(out, is_paused);

    pack_text(out, "note");
    pack_text(out, is_paused ? "no step runs and no timer fires yet; pawl cluster resume shows "
                               "what can repeat, and ends the pause with --yes"
                             : "workflows continue when the node starts, and repeat what they did "
                               "after this data was written");
}

/* `cluster` and `members` describe the backup. A repeated restore does not know whether the node
 * has been resumed since. */
static void put_restored(struct buffer *out, const struct restoring *restoring, bool is_repeated)
{
    put_content(out, &restoring->content, restoring->uses_files, is_repeated ? 3 : 5);
    pack_pair_id(out, "newClusterId", restoring->new_cluster);
    if (!is_repeated)
        offline_put_pause(out, restoring->options->is_paused || restoring->was_paused);
    put_next(out, restoring);

    if (is_repeated)
        pack_pair_string(
            out, "warning",
            BYTES_LITERAL("this backup was already restored here; the existing node is kept"));
    else if (restoring->options->is_copy)
        pack_pair_string(out, "warning",
                         BYTES_LITERAL("once this copy is resumed, its workflows repeat the "
                                       "original's work on every service that it can reach"));
    else
        offline_put_credential_warning(out);
}

static enum pawl_error restore_into(const struct data_dir *dir,
                                    const struct offline_options *options,
                                    struct buffer *answer_out, struct pawl_diag *diag)
{
    const struct daemon_options *daemon = options->daemon;
    const struct msg_member founder = {.name = bytes_string(daemon->name),
                                       .peer_address = bytes_string(daemon->peer_address),
                                       .client_address = bytes_string(daemon->client_address)};
    struct restoring restoring = {.dir = dir, .options = options};
    struct stat file;
    const bool is_empty = offline_check_empty(dir, daemon->data_path, diag) == PAWL_OK;
    if (!is_empty && !options->is_once)
        return PAWL_E_EXISTS;
    TRY(open_file(options->file, &restoring.fd, diag));
    const struct rows_source source = {
        .self = &restoring,
        .bytes = fstat(restoring.fd, &file) == 0 ? (uint64_t)file.st_size : 0,
        .fill = fill,
        .finish = receipt_write};
    const enum pawl_error error =
        is_empty ? new_cluster_make(dir, daemon->data_path, &founder, &source, diag)
                 : receipt_check(&restoring, diag);
    close(restoring.fd);
    if (error == PAWL_OK)
        put_restored(answer_out, &restoring, !is_empty);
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
