#include "programs/cli/batch/deleted_files.h"

#include <stdlib.h>

#include "programs/common/admin/credentials.h"
#include "proto/base/array.h"
#include "proto/text/file_id.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"

/* Each run costs at least two requests, and the dry run of a large clean-up must stay quick. */
enum { RUNS_MAX = 1000, CURSOR_BYTES = 128 };

struct file_search {
    struct session session; /* limited to the namespace of the deletion */
    struct arena arena;
    struct id128 runs[RUNS_MAX];
    size_t run_count;
    struct bytes *files; /* with repetitions */
    size_t file_count, file_capacity;
};

static struct pawl_answer **answer_renew(struct session *session)
{
    pawl_answer_free(session->answer);
    session->answer = NULL;
    return &session->answer;
}

/* Returns NULL after the last page. */
static const char *cursor_copy(struct session *session, const char *key, char out[CURSOR_BYTES])
{
    const char *cursor = pawl_answer_text(session->answer, key);
    snprintf(out, CURSOR_BYTES, "%s", cursor != NULL ? cursor : "");
    return out[0] != '\0' ? out : NULL;
}

static enum pawl_error run_add(struct file_search *search, struct bytes text)
{
    struct id128 run;
    if (!id128_parse(text, &run))
        return PAWL_E_INVALID;
    for (size_t i = 0; i < search->run_count; i++)
        if (id128_equal(search->runs[i], run))
            return PAWL_OK;

    if (search->run_count == RUNS_MAX)
        return diag_fail(&search->session.diag, PAWL_E_LIMIT,
                         "the deletion covers more than %d runs", RUNS_MAX);
    search->runs[search->run_count++] = run;
    return PAWL_OK;
}

/* Leaves out open runs, as the deletion does. */
static enum pawl_error matches_add(struct file_search *search, const char *query)
{
    struct session *session = &search->session;
    struct pawl_list list = {.size = sizeof list, .query = query, .limit = RUNS_MAX};
    char cursor[CURSOR_BYTES];
    do {
        TRY(pawl_list(session->pawl, &list, answer_renew(session), &session->diag));
        struct node_elements page =
            node_elements_of(value_map_part(session_value(session), BYTES_LITERAL("instances")));
        for (struct bytes run; node_element_next(&page, &run);)
            if (value_map_string(run, BYTES_LITERAL("endedAt")).size > 0)
                TRY(run_add(search, value_map_string(run, BYTES_LITERAL("run"))));

        list.after = cursor_copy(session, "next", cursor);
        list.after_bytes = strlen(cursor);
    } while (list.after != NULL);
    return PAWL_OK;
}

static enum pawl_error references_add(struct file_search *search)
{
    struct bytes rest = session_value(&search->session);
    for (struct bytes path; file_path_next(&rest, &path);) {
        const struct bytes copy = arena_copy(&search->arena, path);
        if (copy.data == NULL || !ARENA_RESERVE(&search->arena, &search->files,
                                                &search->file_capacity, search->file_count + 1))
            return PAWL_E_NO_MEMORY;
        search->files[search->file_count++] = copy;
    }
    return PAWL_OK;
}

static enum pawl_error run_read(struct file_search *search, struct id128 id)
{
    struct session *session = &search->session;
    char run[37], cursor[CURSOR_BYTES], children[64];
    id128_format(id, run);
    struct pawl_target target = {.size = sizeof target, .run = run};
    TRY(pawl_show(session->pawl, &target, answer_renew(session), &session->diag));
    TRY(references_add(search));

    do {
        TRY(pawl_history(session->pawl, &target, answer_renew(session), &session->diag));
        TRY(references_add(search));
        target.before = cursor_copy(session, "previous", cursor);
    } while (target.before != NULL);

    if (session->arguments->values[OPTION_CHILDREN] == NULL)
        return PAWL_OK;
    snprintf(children, sizeof children, "@parent = \"%s\"", run);
    return matches_add(search, children);
}

static enum pawl_error files_find(struct file_search *search, const char *run, const char *query)
{
    /* With `observe`, every read would succeed, and find no reference. */
    struct session *session = &search->session;
    TRY(pawl_whoami(session->pawl, answer_renew(session), &session->diag));
    TRY(credential_require(session_value(session), "read", pawl_namespace(session->pawl),
                           &session->diag));

    TRY(run != NULL ? run_add(search, bytes_string(run)) : matches_add(search, query));
    for (size_t i = 0; i < search->run_count; i++) {
        const enum pawl_error error = run_read(search, search->runs[i]);
        if (error != PAWL_E_NOT_FOUND) /* it was deleted meanwhile */
            TRY(error);
    }
    return PAWL_OK;
}

static int path_compare(const void *left, const void *right)
{
    return bytes_compare(*(const struct bytes *)left, *(const struct bytes *)right);
}

static void files_pack(struct file_search *search, struct buffer *out)
{
    if (search->file_count > 1)
        qsort(search->files, search->file_count, sizeof *search->files, path_compare);

    const struct counted files = counted_array(out);
    for (size_t i = 0; i < search->file_count; i++)
        if (i == 0 || !bytes_equal(search->files[i], search->files[i - 1]))
            pack_string(out, search->files[i]);
    counted_close(files);
}

static bool files_list(const struct session *session, const char *run, const char *query,
                       struct buffer *out)
{
    struct arguments arguments = *session->arguments;
    struct file_search search = {.run_count = 0};
    arguments.values[OPTION_NAMESPACE] = pawl_namespace(session->pawl);
    if (session_open(&search.session, &arguments) != EXIT_OK)
        return false;

    enum pawl_error error = files_find(&search, run, query);
    if (error == PAWL_OK)
        files_pack(&search, out);
    if (out->is_failed)
        error = PAWL_E_NO_MEMORY;
    if (error != PAWL_OK)
        fprintf(warning_stream(session->arguments), "warning: stored files are not listed: %s\n",
                search.session.diag.text[0] != '\0' ? search.session.diag.text
                                                    : pawl_error_text(error));

    arena_done(&search.arena);
    session_close(&search.session);
    return error == PAWL_OK;
}

bool deleted_files_of_run(const struct session *session, const char *run, struct buffer *out)
{
    return files_list(session, run, NULL, out);
}

bool deleted_files_of_query(const struct session *session, const char *query, struct buffer *out)
{
    return files_list(session, NULL, query, out);
}

void deleted_files_print(struct bytes files)
{
    struct node_elements paths = node_elements_of(files);
    if (paths.left > 0)
        puts("these stored files stay until a sweep or pawl file rm; other workflows may share "
             "them:");

    for (struct bytes path, text; node_element_next(&paths, &path) && value_string(path, &text);) {
        fputs("file ", stdout);
        text_print(stdout, text);
        putchar('\n');
    }
}
