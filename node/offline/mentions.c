/* A backup is read twice, without loading it into a store. The first pass finds each reference and
 * the run whose row has it. The second reads the names of those runs, because a run's header
 * precedes its values. Memory therefore grows with the files, and not with the runs. */
#include "node/offline/mentions.h"

#include <search.h>

#include "node/offline/backup_rows.h"
#include "node/offline/chunk_seams.h"
#include "proto/text/file_id.h"
#include "proto/value/counted.h"
#include "proto/value/value.h"
#include "workflow/row_owner.h"

enum { REFERENCE_BYTES_MAX = 1024 }; /* with the longest name and type */

/* Both kinds of node start with the key of their tree. */
struct mentioning_run {
    struct bytes id, namespace_name, workflow_id;
};

struct mention {
    struct bytes path, sha256;
    const struct mentioning_run *run; /* the first one; NULL: none */
};

struct mentions {
    struct arena arena, scratch; /* the second lasts for one row */
    void *files, *runs;          /* trees */
    struct chunk_seams seams;
    uint32_t count;
};

/* ---- the trees ---- */

static int key_compare(const void *a, const void *b)
{
    return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

static void *node_find(void *const *tree, struct bytes key)
{
    void *const *found = (void *const *)tfind(&key, tree, key_compare);
    return found != NULL ? *found : NULL;
}

/* Returns NULL if there is no memory. */
static void *node_add(struct arena *arena, void **tree, struct bytes key, size_t size)
{
    struct bytes *node = arena_alloc(arena, size);
    if (node == NULL)
        return NULL;

    *node = arena_copy(arena, key);
    return node->data != NULL && tsearch(node, tree, key_compare) != NULL ? node : NULL;
}

static void node_leave(void *node)
{
    (void)node; /* the arena owns it */
}

/* ---- rows ---- */

/* The members of a reference can have any order. */
static struct bytes surroundings_of(struct bytes value, struct bytes path)
{
    const size_t at = (size_t)(path.data - value.data);
    const size_t start = at > REFERENCE_BYTES_MAX ? at - REFERENCE_BYTES_MAX : 0;
    const size_t end =
        value.size - at > REFERENCE_BYTES_MAX ? at + REFERENCE_BYTES_MAX : value.size;
    return bytes_of(value.data + start, end - start);
}

static enum pawl_error mention_add(struct mentions *mentions, const struct row_write *row,
                                   struct bytes path, struct bytes id)
{
    struct arena *arena = &mentions->arena;
    struct mention *mention = node_find(&mentions->files, path);
    if (mention == NULL) {
        mention = node_add(arena, &mentions->files, path, sizeof *mention);
        if (mention == NULL)
            return PAWL_E_NO_MEMORY;
        mentions->count++;
    }

    struct bytes sha256;
    if (mention->sha256.size == 0 &&
        file_id_find_hash(id, surroundings_of(row->value, path), &sha256)) {
        mention->sha256 = arena_copy(arena, sha256);
        if (mention->sha256.data == NULL)
            return PAWL_E_NO_MEMORY;
    }

    struct id128 run;
    arena_reset(&mentions->scratch);
    if (mention->run != NULL || !wf_row_run(row, &mentions->scratch, &run))
        return PAWL_OK;
    mention->run = node_find(&mentions->runs, id128_bytes(&run));
    if (mention->run == NULL)
        mention->run = node_add(arena, &mentions->runs, id128_bytes(&run), sizeof *mention->run);
    return mention->run != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Rows embed values unchanged, so this needs none of their formats. */
static enum pawl_error plain_search(void *mentions, const struct row_write *row)
{
    struct bytes path, space, id;
    for (struct bytes rest = row->value; file_path_search(&rest, &path);)
        if (file_path_split(path, &space, &id))
            TRY(mention_add(mentions, row, path, id));
    return PAWL_OK;
}

static enum pawl_error row_search(void *self, const struct row_write *row)
{
    struct mentions *mentions = self;
    return row->table == TABLE_CHUNK ? chunk_seams_visit(&mentions->seams, row, plain_search, self)
                                     : plain_search(self, row);
}

/* The names serve only a warning, so a run whose header cannot be read stays unnamed. */
static enum pawl_error run_name(void *self, const struct row_write *row)
{
    struct mentions *mentions = self;
    arena_reset(&mentions->scratch);

    struct mentioning_run *run =
        row->table == TABLE_INSTANCE ? node_find(&mentions->runs, row->key) : NULL;
    struct bytes namespace_name, workflow_id;
    if (run != NULL && run->workflow_id.size == 0 &&
        wf_header_names(row->value, &mentions->scratch, &namespace_name, &workflow_id)) {
        run->namespace_name = arena_copy(&mentions->arena, namespace_name);
        run->workflow_id = arena_copy(&mentions->arena, workflow_id);
    }
    return PAWL_OK;
}

/* ---- the answer ---- */

/* twalk passes no argument on, and the archive's glibc 2.28 has no twalk_r. */
static _Thread_local struct buffer *walk_output;

static void path_pack(const void *node, VISIT visit, int depth)
{
    (void)depth;
    if (visit == postorder || visit == leaf)
        pack_string(walk_output, (*(const struct mention *const *)node)->path);
}

static void details_pack(const void *node, VISIT visit, int depth)
{
    (void)depth;
    if (visit != postorder && visit != leaf)
        return;

    const struct mention *mention = *(const struct mention *const *)node;
    const struct counted map = counted_map(walk_output);
    pack_pair_string(walk_output, "sha256", mention->sha256);
    if (mention->run != NULL) {
        struct id128 run;
        memcpy(&run, mention->run->id.data, sizeof run);
        pack_pair_id(walk_output, "run", run);
        pack_optional_string(walk_output, "namespace", mention->run->namespace_name);
        pack_optional_string(walk_output, "workflowId", mention->run->workflow_id);
    }
    counted_close(map);
}

static void answer_pack(const struct mentions *mentions, struct buffer *out)
{
    walk_output = out;
    pack_map(out, 2);
    pack_text(out, "files");
    pack_array(out, mentions->count);
    twalk(mentions->files, path_pack);

    pack_text(out, "details");
    pack_array(out, mentions->count);
    twalk(mentions->files, details_pack);
    walk_output = NULL;
}

enum pawl_error offline_mentions(const struct offline_options *options, struct buffer *answer_out,
                                 struct pawl_diag *diag)
{
    struct mentions mentions = {0};
    enum pawl_error error = backup_rows_visit(options->file, row_search, &mentions, diag);
    if (error == PAWL_OK && mentions.runs != NULL && strcmp(options->file, "-") != 0)
        error = backup_rows_visit(options->file, run_name, &mentions, diag);
    if (error == PAWL_OK)
        answer_pack(&mentions, answer_out);

    chunk_seams_done(&mentions.seams);
    tdestroy(mentions.files, node_leave);
    tdestroy(mentions.runs, node_leave);
    arena_done(&mentions.scratch);
    arena_done(&mentions.arena);
    if (!answer_out->is_failed)
        return error;

    buffer_reset(answer_out);
    return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the list of files");
}
