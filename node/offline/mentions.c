#include "node/offline/mentions.h"

#include <search.h>
#include <stdlib.h>
#include <unistd.h>

#include "node/backup/block.h"
#include "proto/text/file_id.h"
#include "proto/value/value.h"
#include "runtime/file.h"

/* In MessagePack: the key of a reference, and the head of a string whose size is the next byte. */
#define REFERENCE_START "\xa5" FILE_MEMBER "\xd9"

struct mentions {
    void *tree; /* of strings */
    uint32_t count;
};

static int path_compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

static enum pawl_error mention_add(struct mentions *mentions, struct bytes path)
{
    char *copy = strndup((const char *)path.data, path.size);
    char **found = copy != NULL ? (char **)tsearch(copy, &mentions->tree, path_compare) : NULL;
    if (found != NULL && *found == copy)
        mentions->count++;
    else
        free(copy);
    return found != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* Rows and log entries embed values unchanged, so this needs none of their formats. */
static enum pawl_error block_search(struct mentions *mentions, struct bytes block)
{
    const struct bytes start = BYTES_LITERAL(REFERENCE_START);
    if (block.size == 0)
        return PAWL_OK;

    const uint8_t *at = block.data, *end = block.data + block.size;
    while ((at = memmem(at, (size_t)(end - at), start.data, start.size)) != NULL) {
        struct bytes space, id;
        at += start.size;
        if (at < end && *at < end - at && file_path_split(bytes_of(at + 1, *at), &space, &id))
            TRY(mention_add(mentions, bytes_of(at + 1, *at)));
    }
    return PAWL_OK;
}

static enum pawl_error blocks_search(struct mentions *mentions, struct block_reader *reader,
                                     struct pawl_diag *diag)
{
    for (enum block_kind kind = BLOCK_HEAD; kind != BLOCK_END;) {
        struct bytes content;
        TRY(block_read(reader, &kind, &content, diag));
        TRY(block_search(mentions, content));
    }
    return PAWL_OK;
}

/* twalk passes no argument on, and the archive's glibc 2.28 has no twalk_r. */
static _Thread_local struct buffer *walk_output;

static void mention_pack(const void *node, VISIT visit, int depth)
{
    (void)depth;
    if (visit == postorder || visit == leaf)
        pack_text(walk_output, *(const char *const *)node);
}

enum pawl_error offline_mentions(const struct offline_options *options, struct buffer *answer_out,
                                 struct pawl_diag *diag)
{
    struct mentions mentions = {0};
    struct pawl_diag why = {0};
    uint64_t size;
    struct block_reader reader = {.fd = file_open_regular(options->file, &size, &why)};
    if (reader.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot open %s: %s", options->file, why.text);

    const enum pawl_error error = blocks_search(&mentions, &reader, diag);
    close(reader.fd);
    block_reader_done(&reader);

    if (error == PAWL_OK) {
        pack_map(answer_out, 1);
        pack_text(answer_out, "files");
        pack_array(answer_out, mentions.count);
        walk_output = answer_out;
        twalk(mentions.tree, mention_pack);
        walk_output = NULL;
    }
    tdestroy(mentions.tree, free);
    if (!answer_out->is_failed)
        return error;

    buffer_reset(answer_out);
    return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the list of files");
}
