#include "programs/common/admin/file_search.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/common/admin/credentials.h"
#include "proto/base/array.h"
#include "proto/text/file_id.h"
#include "proto/value/counted.h"

enum pawl_error file_search_ask(struct pawl *pawl, const struct file_search *search,
                                struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    assert(search->stage != FILE_SEARCH_DONE);
    const char *cursor = search->cursor[0] != '\0' ? search->cursor : NULL;
    const struct pawl_target target = {.size = sizeof target, .run = search->run, .before = cursor};
    const struct pawl_list list = {.size = sizeof list,
                                   .query = search->query,
                                   .limit = FILE_SEARCH_RUNS_MAX,
                                   .after = cursor,
                                   .after_bytes = strlen(search->cursor)};

    switch (search->stage) {
    case FILE_SEARCH_PERMISSION:
        return pawl_whoami(pawl, answer_out, diag);
    case FILE_SEARCH_MATCHES:
        return pawl_list(pawl, &list, answer_out, diag);
    case FILE_SEARCH_RUN:
        return pawl_show(pawl, &target, answer_out, diag);
    case FILE_SEARCH_HISTORY:
        return pawl_history(pawl, &target, answer_out, diag);
    case FILE_SEARCH_MEMBER:
        return pawl_large_value(pawl, search->run, search->member, answer_out, diag);
    case FILE_SEARCH_DONE:
        break;
    }
    return PAWL_E_INTERNAL;
}

/* Returns false after the last page. */
static bool cursor_take(struct file_search *search, struct pawl_answer *answer, const char *key)
{
    const char *cursor = pawl_answer_text(answer, key);
    snprintf(search->cursor, sizeof search->cursor, "%s", cursor != NULL ? cursor : "");
    return search->cursor[0] != '\0';
}

static enum pawl_error run_add(struct file_search *search, struct bytes run, struct pawl_diag *diag)
{
    for (size_t i = 0; i < search->run_count; i++)
        if (bytes_equal(bytes_string(search->runs[i]), run))
            return PAWL_OK;
    if (search->run_count == FILE_SEARCH_RUNS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the deletion covers more than %d runs",
                         FILE_SEARCH_RUNS_MAX);

    const char *copy = arena_string(&search->arena, run);
    if (copy == NULL)
        return PAWL_E_NO_MEMORY;
    search->runs[search->run_count++] = copy;
    return PAWL_OK;
}

/* Leaves out open runs, as the deletion does. */
static enum pawl_error matches_add(struct file_search *search, struct bytes page,
                                   struct pawl_diag *diag)
{
    struct value_cursor runs = value_cursor_of(value_map_part(page, BYTES_LITERAL("instances")));
    struct value_head head;
    TRY(value_next(&runs, &head));

    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes run;
        TRY(value_take(&runs, &run));
        if (value_map_string(run, BYTES_LITERAL("endedAt")).size > 0)
            TRY(run_add(search, value_map_string(run, BYTES_LITERAL("run")), diag));
    }
    return PAWL_OK;
}

static enum pawl_error references_add(struct file_search *search, struct bytes rest)
{
    for (struct bytes path; file_path_next(&rest, &path);) {
        const struct bytes copy = arena_copy(&search->arena, path);
        if (copy.data == NULL || !ARENA_RESERVE(&search->arena, &search->files,
                                                &search->file_capacity, search->file_count + 1))
            return PAWL_E_NO_MEMORY;
        search->files[search->file_count++] = copy;
    }
    return PAWL_OK;
}

static enum pawl_error run_part_add(struct file_search *search, struct bytes answer)
{
    TRY(summarised_add(&search->members, answer));
    return references_add(search, answer);
}

static void next_run_begin(struct file_search *search)
{
    summarised_run_end(&search->members);
    search->cursor[0] = '\0';
    search->stage = search->begun_count < search->run_count ? FILE_SEARCH_RUN : FILE_SEARCH_DONE;
    if (search->stage == FILE_SEARCH_RUN)
        search->run = search->runs[search->begun_count++];
}

static void after_history_continue(struct file_search *search)
{
    if (summarised_next(&search->members, search->member)) {
        search->stage = FILE_SEARCH_MEMBER;
        return;
    }
    if (!search->includes_children) {
        next_run_begin(search);
        return;
    }

    snprintf(search->children_query, sizeof search->children_query, "@parent = \"%s\"",
             search->run);
    search->query = search->children_query;
    search->stage = FILE_SEARCH_MATCHES;
}

enum pawl_error file_search_take(struct file_search *search, enum pawl_error error,
                                 struct pawl_answer *answer, struct pawl_diag *diag)
{
    assert(search->stage != FILE_SEARCH_DONE);
    if (error == PAWL_E_NOT_FOUND && search->stage == FILE_SEARCH_MEMBER) {
        after_history_continue(search);
        return PAWL_OK;
    }
    if (error == PAWL_E_NOT_FOUND && search->run != NULL) { /* it was deleted meanwhile */
        next_run_begin(search);
        return PAWL_OK;
    }
    TRY(error);

    struct bytes value;
    value.data = pawl_answer_msgpack(answer, &value.size);
    switch (search->stage) {
    case FILE_SEARCH_PERMISSION:
        /* With `observe`, every read would succeed, and find no reference. */
        search->stage = search->run != NULL ? FILE_SEARCH_RUN : FILE_SEARCH_MATCHES;
        return credential_require(value, "read", search->namespace_name, diag);
    case FILE_SEARCH_MATCHES:
        TRY(matches_add(search, value, diag));
        if (!cursor_take(search, answer, "next"))
            next_run_begin(search);
        return PAWL_OK;
    case FILE_SEARCH_RUN:
        search->stage = FILE_SEARCH_HISTORY;
        return run_part_add(search, value);
    case FILE_SEARCH_HISTORY:
        TRY(run_part_add(search, value));
        if (!cursor_take(search, answer, "previous"))
            after_history_continue(search);
        return PAWL_OK;
    case FILE_SEARCH_MEMBER:
        TRY(summarised_confirm(&search->members));
        after_history_continue(search);
        return references_add(search, value);
    case FILE_SEARCH_DONE:
        break;
    }
    return PAWL_E_INTERNAL;
}

static int path_compare(const void *left, const void *right)
{
    return bytes_compare(*(const struct bytes *)left, *(const struct bytes *)right);
}

void file_search_pack(struct file_search *search, struct buffer *out)
{
    assert(search->stage == FILE_SEARCH_DONE);
    if (search->file_count > 1)
        qsort(search->files, search->file_count, sizeof *search->files, path_compare);

    const struct counted files = counted_array(out);
    for (size_t i = 0; i < search->file_count; i++)
        if (i == 0 || !bytes_equal(search->files[i], search->files[i - 1]))
            pack_string(out, search->files[i]);
    counted_close(files);
}

void file_search_done(struct file_search *search)
{
    summarised_done(&search->members);
    arena_done(&search->arena);
}
