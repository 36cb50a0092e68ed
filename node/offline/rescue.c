#include "node/offline/rescue.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>

#include "node/host/reach.h"
#include "node/offline/at_rest.h"
#include "node/offline/new_cluster.h"
#include "node/offline/soundness.h"
#include "node/storage/takeover.h"
#include "node/store/walk.h"
#include "proto/base/utf8.h"
#include "proto/value/value.h"

enum { PATH_BYTES = 4096, TEXT_BYTES = 512 };

/* ---- what a node at rest is ---- */

static size_t others_of(const struct at_rest *node)
{
    return node->configuration.member_count - (at_rest_self(node) != NULL);
}

static bool has_lost_log(const struct at_rest *node)
{
    return node->recovery.health != WAL_HEALTHY || node->restored.has_lost_entries;
}

static void put_members(struct buffer *out, const struct configuration *configuration)
{
    pack_text(out, "members");
    pack_array(out, (uint32_t)configuration->member_count);
    for (size_t i = 0; i < configuration->member_count; i++) {
        const struct msg_member *member = &configuration->members[i];
        pack_map(out, 5);
        pack_pair_unsigned(out, "node", member->node);
        pack_pair_string(out, "name", member->name);
        pack_pair_string(out, "role", bytes_string(configuration_role(configuration, i)));
        pack_pair_string(out, "peerAddress", member->peer_address);
        pack_pair_string(out, "clientAddress", member->client_address);
    }
}

static void put_problems(struct buffer *out, const struct at_rest *node)
{
    const struct wal_recovery *recovery = &node->recovery;
    struct buffer texts = {0};
    uint32_t count = 0;
    if (recovery->health != WAL_HEALTHY || recovery->headless_count > 0)
        count++, pack_text(&texts, recovery->diag.text);
    if (node->restored.has_lost_entries)
        count++, pack_text(&texts, "the log is missing entries that the store contains");
    if (node->restored.is_vote_withheld)
        count++, pack_text(&texts, "the node lost data and is non-voting until it has caught up");
    if (!rows_mark_is_settled(&node->rows.mark))
        count++,
            pack_text(&texts, "the node was receiving a snapshot, and its store is incomplete");
    if (node->damage.size > 0)
        count++, pack_string(&texts, node->damage);
    if (node->stopped.size > 0)
        count++, pack_string(&texts, node->stopped);
    pack_text(out, "problems");
    pack_array(out, count);
    pack_value(out, buffer_bytes(&texts));
    out->is_failed |= texts.is_failed;
    buffer_done(&texts);
}

/* The newest line of what this cluster was made of. */
static void put_origin(struct buffer *out, const struct rows_port *rows)
{
    struct rows_snapshot *snapshot;
    struct bytes origin = {NULL, 0};
    struct buffer text = {0};
    if (rows->snapshot_open(rows->self, 0, &snapshot) == PAWL_OK) {
        if (rows->get(rows->self, snapshot, TABLE_META, META_ORIGIN, &origin) == PAWL_OK)
            utf8_repair(origin, &text);
        rows->snapshot_close(rows->self, snapshot);
    }
    const uint8_t *end = text.size > 0 ? memchr(text.data, '\n', text.size) : NULL;
    pack_pair_string(out, "origin",
                     bytes_of(text.data, end != NULL ? (size_t)(end - text.data) : text.size));
    buffer_done(&text);
}

static void put_report(struct buffer *out, struct at_rest *node)
{
    const struct msg_member *self = at_rest_self(node);
    const struct wal_partition *log = &node->restored.log;
    const struct rows_port rows = rows_ahead_port(&node->rows);
    pack_map(out, 17);
    pack_pair_string(out, "name", self != NULL ? self->name : bytes_string(""));
    pack_pair_unsigned(out, "node", node->identity.node);
    pack_pair_id(out, "cluster", node->identity.cluster);
    pack_pair_unsigned(out, "lastTerm", node->rows.mark.term);
    pack_pair_unsigned(out, "lastEntry", node->rows.mark.index);
    offline_put_time(out, "lastEntryAt", node->rows.mark.clock_us);
    pack_pair_unsigned(out, "term", log->term);
    pack_pair_unsigned(out, "logBegins", log->base_index + 1);
    pack_pair_unsigned(out, "logEnds", log->last_index);
    pack_pair_unsigned(out, "storeEntry", node->restored.mark.index);
    pack_text(out, "voteWithheld");
    pack_bool(out, node->restored.is_vote_withheld);
    pack_text(out, "stopped");
    pack_bool(out, node->stopped.size > 0);
    put_origin(out, &rows);
    pack_pair_unsigned(out, "votersWanted", node->configuration.voters_wanted);
    pack_pair_unsigned(out, "membersSince", node->configuration.index);
    put_problems(out, node);
    put_members(out, &node->configuration);
}

/* ---- whether it is sound ---- */

struct examined {
    const char *path;
    const struct data_dir *dir;
    bool may_lack_log; /* what is left of it is enough */
};

static enum pawl_error check_all(const struct examined *examined, struct at_rest *node,
                                 struct looking *looking)
{
    struct buffer report = {0};
    put_report(&report, node);
    looking_answer(looking, &report);
    TRY(at_rest_check_sums(node, &looking->diag));
    const struct rows_port rows = rows_ahead_port(&node->rows);
    if (rows_mark_is_settled(&node->rows.mark))
        TRY(runs_check(&rows, looking));
    if (has_lost_log(node) && !examined->may_lack_log)
        return diag_fail(&looking->diag, PAWL_E_CORRUPT,
                         "the log has lost data; all remaining rows are consistent");
    return PAWL_OK;
}

static enum pawl_error examine(void *user, struct looking *looking)
{
    const struct examined *examined = user;
    struct at_rest node = {.path = examined->path, .dir = examined->dir};
    enum pawl_error error = at_rest_open(&node, &looking->diag);
    if (error == PAWL_OK)
        error = check_all(examined, &node, looking);
    at_rest_close(&node);
    return error;
}

enum pawl_error rescue_check(const struct offline_options *options, struct buffer *answer_out,
                             struct pawl_diag *diag)
{
    struct data_dir dir;
    struct examined examined = {.path = options->daemon->data_path, .dir = &dir};
    TRY(data_dir_open_there(examined.path, &dir, diag));
    const enum pawl_error error = look_apart(examine, &examined, answer_out, diag);
    data_dir_close(&dir);
    return error;
}

/* ---- whether to go on from it ---- */

static void put_line(struct buffer *out, const char *key, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
static void put_line(struct buffer *out, const char *key, const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    pack_pair_string(out, key, utf8_cut(bytes_string(text), sizeof text));
}

/* What would be true afterwards. */
static enum pawl_error tell_plan(const struct at_rest *node, struct buffer *out,
                                 struct pawl_diag *diag)
{
    const unsigned long long last = node->rows.mark.index, sure = node->restored.mark.index;
    char cluster[37];
    id128_format(node->identity.cluster, cluster);
    pack_map(out, 6);
    put_line(out, "wouldBe", "a new single-node cluster, as of entry %llu of term %llu", last,
             (unsigned long long)node->rows.mark.term);
    offline_put_time(out, "asOf", node->rows.mark.clock_us);
    put_line(out, "wouldBeMissing",
             "everything that cluster %s acknowledged after entry %llu. This node has no record of "
             "that work, so it will run again",
             cluster, last);
    if (last > sure)
        put_line(out, "wouldCount", "entries %llu to %llu, which may never have been acknowledged",
                 sure + 1, last);
    else
        put_line(out, "wouldCount", "only acknowledged entries");
    put_line(out, "othersWould",
             "be rejected by the new cluster: stop all of them first, then join them to it with "
             "empty directories");
    put_line(out, "toDoIt", "pawl offline recover --data %s --abandon %s", node->path, cluster);
    return diag_fail(
        diag, PAWL_E_INVALID,
        "confirmation required. Nothing was changed; to abandon the old cluster, pass --abandon %s",
        cluster);
}

static bool was_made_of(const struct at_rest *node, struct id128 cluster)
{
    for (size_t i = 0; i < FORMER_CLUSTERS_MAX; i++)
        if (id128_equal(node->restored.former_clusters[i], cluster))
            return true;
    return false;
}

static enum pawl_error check_others(const struct at_rest *node, struct pawl_diag *diag)
{
    enum { PATIENCE_MS = 1000 };
    for (size_t i = 0; i < node->configuration.member_count; i++) {
        const struct msg_member *member = &node->configuration.members[i];
        if (member->node != node->identity.node && reach(member->peer_address, PATIENCE_MS))
            return diag_fail(
                diag, PAWL_E_CONFLICT,
                "a process is listening at %.*s, the address of %.*s. Nothing was "
                "changed. If a majority of the old cluster can be started, start it, "
                "and nothing is lost. Otherwise stop its remaining nodes: two "
                "clusters with the same workflows run every step twice. Also stop replacements "
                "with empty directories, and start them after the recovery",
                (int)member->peer_address.size, (const char *)member->peer_address.data,
                (int)member->name.size, (const char *)member->name.data);
    }
    return PAWL_OK;
}

static enum pawl_error check_need(const struct at_rest *node, struct pawl_diag *diag)
{
    if (!rows_mark_is_settled(&node->rows.mark))
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "this node was receiving a snapshot, and its store is incomplete; use the "
                         "directory of another node, or a backup");
    if (others_of(node) == 0 && !node->restored.is_vote_withheld && node->stopped.size == 0)
        return diag_fail(
            diag, PAWL_E_CONFLICT,
            "this node is the only member of its cluster and has lost no data; start it normally");
    return PAWL_OK;
}

/* ---- going on from it ---- */

struct recovery {
    struct at_rest *node;
    bool is_rehearsal; /* the new cluster shares no key with the old one */
    bool is_paused;
};

/* As a walk brings them to a node, from all that this one has. */
static enum pawl_error copy_rows(void *self, const struct rows_port *rows,
                                 struct origin *origin_out, struct pawl_diag *diag)
{
    enum { PAGE_BYTES = 1 << 20 };
    const struct recovery *recovery = self;
    struct at_rest *node = recovery->node;
    const struct rows_port all = rows_ahead_port(&node->rows);
    struct arena arena = {0};
    struct walk walk = {.table = 0};
    struct walk_page page;
    char cluster[37];
    enum pawl_error error = PAWL_OK;
    while (error == PAWL_OK && !walk.is_over) {
        error = walk_read(&all, 0, &walk, PAGE_BYTES, &arena, &page);
        if (error == PAWL_OK)
            error = walk_fill(rows, 0, &walk.first, page.rows, diag);
        arena_reset(&arena);
    }
    arena_done(&arena);
    TRY(error);
    TRY(walk_filled(rows, 0, &walk.first, walk.newest.index, diag));
    id128_format(node->identity.cluster, cluster);
    *origin_out =
        (struct origin){.cluster = node->identity.cluster,
                        .mark = node->rows.mark,
                        .term = node->restored.log.term,
                        .cluster_key = node->identity.cluster_key.secret,
                        .has_key = !recovery->is_rehearsal,
                        .choices.is_paused = recovery->is_paused,
                        .members = {node->configuration.members, node->configuration.member_count},
                        .node_key = recovery->is_rehearsal ? NULL : &node->identity.key};
    snprintf(origin_out->text, sizeof origin_out->text,
             "recovered from node %llu of cluster %s, as of entry %llu of term %llu",
             (unsigned long long)node->identity.node, cluster,
             (unsigned long long)node->rows.mark.index, (unsigned long long)node->rows.mark.term);
    return PAWL_OK;
}

static enum pawl_error make_in(const char *path, struct recovery *recovery,
                               const struct msg_member *self, struct pawl_diag *diag)
{
    const struct rows_source source = {
        .self = recovery, .bytes = at_rest_store_bytes(recovery->node), .fill = copy_rows};
    struct data_dir dir;
    TRY(data_dir_open(path, &dir, diag));
    enum pawl_error error = offline_check_empty(&dir, path, diag);
    if (error == PAWL_OK)
        error = new_cluster_make(&dir, path, self, &source, diag);
    data_dir_close(&dir);
    return error;
}

/* Beside the old one, which is as it was when this fails. */
static enum pawl_error make_beside(struct at_rest *node, bool is_paused, struct pawl_diag *diag)
{
    const struct msg_member *self = at_rest_self(node);
    char path[PATH_BYTES];
    snprintf(path, sizeof path, "%s/%s", node->path, takeover_folder);
    if (self == NULL)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "this node joined its cluster but has not received any data; use the "
                         "directory of another node");
    TRY(takeover_clean(node->path, diag));
    const enum pawl_error error =
        make_in(path, &(struct recovery){.node = node, .is_paused = is_paused}, self, diag);
    if (error != PAWL_OK)
        TRY(takeover_clean(node->path, diag));
    return error;
}

/* `clock_us` is the time of the data, or 0 if an earlier call has done the work. */
static enum pawl_error tell_done(const struct data_dir *dir, uint64_t clock_us, bool is_paused,
                                 struct buffer *out, struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct identity identity;
    const enum pawl_error error = identity_read(dir, &arena, &identity, diag);
    if (error == PAWL_OK) {
        pack_map(out, clock_us != 0 ? 7 : 4);
        pack_pair_id(out, "cluster", identity.cluster);
        if (clock_us != 0) {
            offline_put_time(out, "asOf", clock_us);
            offline_put_pause(out, is_paused);
        }
        pack_pair_string(out, "name", identity.members[0].name);
        pack_pair_string(out, "next",
                         bytes_string("start pawl serve or pawld as before. With pawld, run pawl "
                                      "cluster voters 3 after the other nodes have joined. The old "
                                      "data is kept in the newest former-... folder of the data "
                                      "directory"));
        offline_put_credential_warning(out);
    }
    arena_done(&arena);
    return error;
}

/* Leaves the node's own directory unchanged. */
static enum pawl_error rehearse(struct at_rest *node, const struct offline_options *options,
                                struct buffer *out, struct pawl_diag *diag)
{
    const char *path = options->rehearsal;
    const struct msg_member *self = at_rest_self(node);
    if (self == NULL || !rows_mark_is_settled(&node->rows.mark))
        return diag_fail(
            diag, PAWL_E_NOT_READY,
            "this node has not caught up, so it cannot be recovered. Nothing was changed");
    TRY(make_in(path, &(struct recovery){node, true, options->is_paused}, self, diag));
    pack_map(out, 2);
    offline_put_time(out, "asOf", node->rows.mark.clock_us);
    put_line(out, "next",
             "start pawld on %s with other --peer and --client addresses, and connect through its "
             "pawl.sock",
             path);
    return PAWL_OK;
}

/* *is_made_out: a new node stands beside the old one, whose place it has to take. */
static enum pawl_error make(struct at_rest *node, const struct offline_options *options,
                            bool *is_made_out, struct buffer *answer_out, struct pawl_diag *diag)
{
    const char *abandoned = options->abandoned;
    struct id128 cluster;
    *is_made_out = false;
    if ((abandoned != NULL || options->is_confirmed) && options->rehearsal != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a rehearsal abandons no cluster. Nothing was changed; pass either "
                         "--rehearsal or --abandon");
    if (abandoned != NULL && !id128_parse(bytes_string(abandoned), &cluster))
        return diag_fail(diag, PAWL_E_INVALID, "\"%s\" is not a valid cluster ID", abandoned);
    TRY(at_rest_open(node, diag));
    if (abandoned != NULL && was_made_of(node, cluster))
        return PAWL_OK;
    if (options->rehearsal != NULL)
        return rehearse(node, options, answer_out, diag);
    TRY(check_need(node, diag));
    if (abandoned == NULL && !options->is_confirmed)
        return tell_plan(node, answer_out, diag);
    if (abandoned != NULL && !id128_equal(cluster, node->identity.cluster))
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "this node does not belong to cluster %s. Nothing was changed", abandoned);
    TRY(check_others(node, diag));
    *is_made_out = true;
    return make_beside(node, options->is_paused, diag);
}

static enum pawl_error recover(const struct offline_options *options, const struct data_dir *dir,
                               struct buffer *answer_out, struct pawl_diag *diag)
{
    struct examined examined = {
        .path = options->daemon->data_path, .dir = dir, .may_lack_log = true};
    struct at_rest node = {.path = examined.path, .dir = dir};
    struct buffer report = {0};
    bool must_move = options->rehearsal == NULL && takeover_has_begun(dir);
    uint64_t clock_us = 0;
    bool is_paused = options->is_paused;
    if (!must_move) {
        enum pawl_error error = look_apart(examine, &examined, &report, diag);
        buffer_done(&report);
        if (error == PAWL_OK)
            error = make(&node, options, &must_move, answer_out, diag);
        clock_us = must_move ? node.rows.mark.clock_us : 0;
        is_paused |= node.restored.is_paused;
        at_rest_close(&node);
        TRY(error);
    }
    if (must_move)
        TRY(takeover_run(dir, diag));
    return options->rehearsal != NULL ? PAWL_OK
                                      : tell_done(dir, clock_us, is_paused, answer_out, diag);
}

enum pawl_error rescue_recover(const struct offline_options *options, struct buffer *answer_out,
                               struct pawl_diag *diag)
{
    struct data_dir dir;
    TRY(data_dir_open_there(options->daemon->data_path, &dir, diag));
    const enum pawl_error error = recover(options, &dir, answer_out, diag);
    data_dir_close(&dir);
    return error;
}
