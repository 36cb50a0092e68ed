#include "programs/cli/batch/deleted_files.h"

#include "programs/common/admin/file_search.h"
#include "workflow/definition/read/node.h"

static enum pawl_error files_find(struct session *session, struct file_search *search,
                                  struct buffer *out)
{
    while (search->stage != FILE_SEARCH_DONE) {
        pawl_answer_free(session->answer);
        session->answer = NULL;
        const enum pawl_error error =
            file_search_ask(session->pawl, search, &session->answer, &session->diag);
        TRY(file_search_take(search, error, session->answer, &session->diag));
    }

    file_search_pack(search, out);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static bool files_list(const struct session *session, const char *run, const char *query,
                       struct buffer *out)
{
    struct arguments arguments = *session->arguments;
    struct file_search search = {.namespace_name = pawl_namespace(session->pawl),
                                 .run = run,
                                 .query = query,
                                 .includes_children = arguments.values[OPTION_CHILDREN] != NULL};
    struct session limited;
    arguments.values[OPTION_NAMESPACE] = search.namespace_name;
    if (session_open(&limited, &arguments) != EXIT_OK)
        return false;

    const enum pawl_error error = files_find(&limited, &search, out);
    if (error != PAWL_OK)
        fprintf(warning_stream(session->arguments), "warning: stored files are not listed: %s\n",
                limited.diag.text[0] != '\0' ? limited.diag.text : pawl_error_text(error));

    file_search_done(&search);
    session_close(&limited);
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
        puts("these stored files stay until a sweep or pawl file rm:");

    for (struct bytes path, text; node_element_next(&paths, &path) && value_string(path, &text);) {
        fputs("file ", stdout);
        text_print(stdout, text);
        putchar('\n');
    }
}
