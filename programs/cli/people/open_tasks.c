/* pawl task, for operators. Each task changes by itself, so an interrupted command can be repeated. */
#include <string.h>

#include "programs/cli/people/commands.h"
#include "programs/cli/workflow/commands.h"
#include "programs/common/shell/session.h"
#include "proto/base/arena.h"
#include "workflow/definition/read/node.h"

static void page_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"ID", "id"},         {"NAMESPACE", "namespace"},  {"DUE", "dueAt"},   {"USERS", "users"},
        {"GROUPS", "groups"}, {"CLAIMED BY", "claimedBy"}, {"TITLE", "title"}, {0}};
    table_print(value_map_part(answer, BYTES_LITERAL("tasks")), columns);
}

enum exit_code people_task_ls(const struct arguments *arguments)
{
    const struct pawl_open_task_list list = {
        .size = sizeof list,
        .workflow_id = arguments->word_count > 0 ? arguments->words[0] : NULL,
        .user = arguments->values[OPTION_USER],
        .after = arguments->values[OPTION_AFTER],
        .limit = option_number(arguments, OPTION_LIMIT)};
    if (arguments->values[OPTION_ALL] == NULL && list.user == NULL)
        return human_task_ls(arguments);
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    code = session_page(&session,
                        pawl_open_task_list(session.pawl, &list, &session.answer, &session.diag),
                        page_print);
    session_close(&session);
    return code;
}

struct changing {
    struct session session;
    struct pawl_open_task_change change;
    bool is_release;
    bool is_stopped;     /* by an error that is not about one task */
    size_t count;        /* of the tasks that were tried */
    enum exit_code code; /* of the last error */
};

/* `space` is NULL for the session's namespace. */
static void task_change(struct changing *changing, const char *space, const char *id)
{
    const struct pawl_scope scope = {.size = sizeof scope, .namespace_name = space};
    struct session one = {.arguments = changing->session.arguments};
    struct pawl_open_task_change change = changing->change;
    char text[sizeof one.diag.text + 80];
    change.id = id;
    changing->count++;
    enum pawl_error error = pawl_scope(changing->session.pawl, &scope, &one.pawl, &one.diag);
    if (error == PAWL_OK)
        error = (changing->is_release ? pawl_open_task_release : pawl_open_task_reassign)(
            one.pawl, &change, &one.answer, &one.diag);
    if (error != PAWL_OK) {
        (void)snprintf(text, sizeof text, "task %.64s: %s", id, one.diag.text);
        changing->code = error_print(
            one.arguments, error, text,
            error == PAWL_E_NOT_FOUND
                ? "pawl task ls --all lists the open tasks; pass their namespace with -n"
                : NULL);
        changing->is_stopped =
            error != PAWL_E_CONFLICT && error != PAWL_E_NOT_FOUND && error != PAWL_E_LIMIT;
    } else if (wants_json(one.arguments)) {
        json_print(session_value(&one));
    } else {
        printf("%s %s\n", changing->is_release ? "released" : "reassigned", id);
    }
    pawl_answer_free(one.answer);
    pawl_close(one.pawl);
}

static const char *text_of(struct bytes map, const char *key, char text_out[NAME_BYTES_MAX])
{
    const struct bytes text = value_map_string(map, bytes_string(key));
    if (text.size == 0)
        return NULL;
    (void)snprintf(text_out, NAME_BYTES_MAX, "%.*s", TEXT_OF(text));
    return text_out;
}

static enum pawl_error user_tasks_change(struct changing *changing)
{
    struct session *session = &changing->session;
    struct pawl_open_task_list list = {.size = sizeof list, .user = changing->change.from};
    char after[NAME_BYTES_MAX], space[NAME_BYTES_MAX], id[NAME_BYTES_MAX];
    do {
        struct bytes task;
        pawl_answer_free(session->answer);
        TRY(pawl_open_task_list(session->pawl, &list, &session->answer, &session->diag));
        const struct bytes page = session_value(session);
        struct node_elements tasks = node_elements_of(value_map_part(page, BYTES_LITERAL("tasks")));
        while (!changing->is_stopped && node_element_next(&tasks, &task) &&
               text_of(task, "id", id) != NULL)
            task_change(changing, text_of(task, "namespace", space), id);
        list.after = text_of(page, "next", after);
    } while (list.after != NULL && !changing->is_stopped);
    if (changing->count > 0)
        return PAWL_OK;
    return diag_fail(&session->diag, PAWL_E_NOT_FOUND,
                     "no open task names \"%s\" or is claimed by that user; nothing was changed",
                     list.user);
}

static enum exit_code tasks_change(const struct arguments *arguments, struct changing *changing)
{
    changing->change.size = sizeof changing->change;
    changing->change.reason = arguments->values[OPTION_REASON];
    changing->code = session_open(&changing->session, arguments);
    if (changing->code != EXIT_OK)
        return changing->code;
    for (size_t i = 0; i < arguments->word_count && !changing->is_stopped; i++)
        task_change(changing, NULL, arguments->words[i]);
    const enum pawl_error error =
        arguments->word_count == 0 ? user_tasks_change(changing) : PAWL_OK;
    if (error != PAWL_OK)
        changing->code = session_fail(&changing->session, error, NULL);
    session_close(&changing->session);
    return changing->code;
}

enum exit_code people_task_release(const struct arguments *arguments)
{
    return tasks_change(arguments, &(struct changing){.is_release = true});
}

/* Splits at commas, and drops the spaces around each name. Returns NULL if there is no memory. */
static const char **names_split(struct arena *arena, const char *list, size_t *count)
{
    const char **names =
        (const char **)arena_array(arena, bytes_string(list).size + 1, sizeof *names);
    while (names != NULL && list != NULL) {
        list += strspn(list, " ");
        struct bytes name = bytes_of(list, strcspn(list, ","));
        list = list[name.size] == ',' ? list + name.size + 1 : NULL;
        while (name.size > 0 && name.data[name.size - 1] == ' ')
            name.size--;
        names[*count] = arena_string(arena, name);
        if (names[(*count)++] == NULL)
            return NULL;
    }
    return names;
}

enum exit_code people_task_reassign(const struct arguments *arguments)
{
    const char *users = arguments->values[OPTION_TO], *groups = arguments->values[OPTION_GROUPS];
    struct changing changing = {.change.from = arguments->values[OPTION_FROM]};
    struct pawl_open_task_change *change = &changing.change;
    struct arena arena = {0};
    if (users == NULL && groups == NULL)
        return error_print(arguments, PAWL_E_INVALID, "missing the new candidates",
                           "pass --to USER or --groups GROUP");
    if (arguments->word_count == 0 && change->from == NULL)
        return error_print(arguments, PAWL_E_INVALID, "missing the tasks to reassign",
                           "pass their IDs, or --from USER");
    change->users = names_split(&arena, users, &change->user_count);
    change->groups = names_split(&arena, groups, &change->group_count);
    const enum exit_code code = change->users != NULL && change->groups != NULL
                                    ? tasks_change(arguments, &changing)
                                    : error_print(arguments, PAWL_E_NO_MEMORY, NULL, NULL);
    arena_done(&arena);
    return code;
}
