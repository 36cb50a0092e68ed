/* pawl limit ... */
#include <stdio.h>
#include <string.h>

#include "programs/cli/admin/commands.h"
#include "programs/common/shell/session.h"
#include "programs/common/shell/settings.h"
#include "programs/common/shell/text_file.h"
#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/text/yaml.h"
#include "workflow/definition/read/node.h"

/* ---- what there is ---- */

static struct node_elements elements_at(struct bytes map, const char *key)
{
    return node_elements_of(value_map_part(map, bytes_string(key)));
}

/* Those fields of a limit, null where it has none, and what it says as words. */
static void line_pack(struct bytes limit, struct buffer *out)
{
    static const char *const told[] = {"namespace", "type",   "running",
                                       "waiting",   "heldBy", "until"};
    enum { TOLD = sizeof told / sizeof told[0] };
    struct buffer words = {0};
    struct bytes value;
    settings_write(value_map_part(limit, BYTES_LITERAL("limits")), &words);
    pack_map(out, TOLD + 1);
    for (size_t i = 0; i < TOLD; i++) {
        pack_text(out, told[i]);
        pack_value(out, value_map_get(limit, bytes_string(told[i]), &value) ? value : value_null);
    }
    pack_pair_string(out, "limits", buffer_bytes(&words));
    buffer_done(&words);
}

static void limits_print(struct bytes answer)
{
    static const struct column columns[] = {{"NAMESPACE", "namespace"}, {"TYPE", "type"},
                                            {"RUNNING", "running"},     {"WAITING", "waiting"},
                                            {"BLOCKED BY", "heldBy"},   {"UNTIL", "until"},
                                            {"SETTINGS", "limits"},     {0}};
    struct node_elements limits = elements_at(answer, "limits");
    struct buffer lines = {0};
    struct bytes limit;
    pack_array(&lines, limits.left);
    while (node_element_next(&limits, &limit))
        line_pack(limit, &lines);
    table_print(buffer_bytes(&lines), columns);
    buffer_done(&lines);
    if (value_map_is_true(answer, BYTES_LITERAL("areMore")))
        puts("(more results: select a namespace with -n)");
}

/* What holds for a type. */
static void state_print(struct bytes limit)
{
    struct node_elements paused = elements_at(limit, "pausedKeys");
    struct buffer words = {0};
    const struct bytes limits = value_map_part(limit, BYTES_LITERAL("limits"));
    const bool has_key = value_map_string(limits, BYTES_LITERAL("key")).size > 0;
    struct bytes key, text;
    settings_write(limits, &words);
    text_print(stdout, value_map_string(limit, BYTES_LITERAL("type")));
    fputs(words.size > 0 ? " is limited: " : " has no limits", stdout);
    text_print(stdout, buffer_bytes(&words));
    text = value_map_string(limit, BYTES_LITERAL("declaredBy"));
    fputs(text.size > 0 ? ", as declared by " : "", stdout);
    text_print(stdout, text);
    putchar('\n');
    buffer_done(&words);
    if (value_map_is_true(limit, BYTES_LITERAL("isPaused")))
        puts("paused: steps wait until 'pawl limit resume'");
    while (node_element_next(&paused, &key))
        if (value_string(key, &text)) {
            fputs("paused key: ", stdout);
            text_print(stdout, text);
            putchar('\n');
        }
    if (elements_at(limit, "pausedKeys").left > 0)
        printf("%s until 'pawl limit resume TYPE KEY'\n",
               has_key ? "the steps of a paused key wait"
                       : "new steps have no key; older steps with a paused key wait");
}

static void limit_print(struct bytes answer)
{
    static const struct column columns[] = {{"KEY", "key"},           {"WEIGHT", "weight"},
                                            {"RUNNING", "running"},   {"WAITING", "waiting"},
                                            {"BLOCKED BY", "heldBy"}, {"UNTIL", "until"},
                                            {"BREAKER", "breaker"},   {0}};
    static const struct column whole[] = {{"RUNNING", "running"},
                                          {"WAITING", "waiting"},
                                          {"BLOCKED BY", "heldBy"},
                                          {"UNTIL", "until"},
                                          {"BREAKER", "breaker"},
                                          {"MESSAGE", "says"},
                                          {0}};
    struct node_elements limits = elements_at(answer, "limits");
    struct bytes limit, keys;
    if (!node_element_next(&limits, &limit))
        return;
    state_print(limit);
    putchar('\n');
    table_print(value_map_part(answer, BYTES_LITERAL("limits")), whole);
    if (elements_at(limit, "keys").left == 0 || !value_map_get(limit, BYTES_LITERAL("keys"), &keys))
        return;
    putchar('\n');
    table_print(keys, columns);
    if (value_map_is_true(limit, BYTES_LITERAL("areMoreKeys")))
        puts("(more results: add --after with the last key)");
}

static enum exit_code list(const struct arguments *arguments, void (*print)(struct bytes answer))
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    const char *type = arguments->word_count > 0 ? arguments->words[0] : NULL;
    const enum pawl_error error = pawl_limits(session.pawl, type, arguments->values[OPTION_AFTER],
                                              &session.answer, &session.diag);
    code = error == PAWL_E_NOT_FOUND ? session_missed(&session)
                                     : session_answered(&session, error, print);
    session_close(&session);
    return code;
}

enum exit_code limit_ls(const struct arguments *arguments)
{
    return list(arguments, limits_print);
}

enum exit_code limit_show(const struct arguments *arguments)
{
    return list(arguments, limit_print);
}

/* ---- what is to be ---- */

static enum pawl_error file_read(const char *path, struct buffer *out, struct pawl_diag *diag)
{
    struct buffer text = {0};
    struct arena arena = {0};
    enum pawl_error error = text_read(path, TEXT_BYTES_MAX, &text, diag);
    if (error == PAWL_OK)
        error = yaml_read(bytes_of(text.data, text.size - 1), NULL, &arena, out, NULL, diag);
    diag_locate(path_name(path), diag);
    arena_done(&arena);
    buffer_done(&text);
    return error;
}

/* The words behind the type: a file, or settings. As JSON with a NUL behind it. */
static enum pawl_error document_read(const struct arguments *arguments, struct buffer *json,
                                     struct pawl_diag *diag)
{
    const char *const *words = (const char *const *)arguments->words + 1;
    const size_t count = arguments->word_count - 1;
    const bool is_file = count == 1 && (words[0][0] == '@' || strcmp(words[0], "-") == 0);
    struct buffer value = {0};
    const enum pawl_error error = is_file ? file_read(words[0] + (words[0][0] == '@'), &value, diag)
                                          : settings_read(words, count, &value, diag);
    if (error == PAWL_OK)
        json_write(buffer_bytes(&value), JSON_COMPACT, json);
    buffer_append(json, "", 1);
    buffer_done(&value);
    return error;
}

static enum pawl_error replace(struct session *session, const struct pawl_limit *limit)
{
    struct buffer before = {0};
    struct bytes old;
    const enum pawl_error read_error =
        pawl_limits(session->pawl, limit->type, NULL, &session->answer, NULL);
    if (read_error == PAWL_OK) {
        struct node_elements limits = elements_at(session_value(session), "limits");
        if (node_element_next(&limits, &old))
            pack_value(&before, value_map_part(old, BYTES_LITERAL("limits")));
    }
    session_answer_take(session, NULL);

    const enum pawl_error error =
        pawl_limit(session->pawl, limit, &session->answer, &session->diag);
    if (error == PAWL_OK)
        settings_removed_warn(read_error, buffer_bytes(&before),
                              value_map_part(session_value(session), BYTES_LITERAL("limits")));
    buffer_done(&before);
    return error;
}

static enum exit_code ask(const struct arguments *arguments, enum pawl_limit_act act)
{
    struct session session;
    struct buffer json = {0};
    struct pawl_limit limit = {.size = sizeof limit,
                               .type = arguments->words[0],
                               .act = act,
                               .request_id = arguments->values[OPTION_REQUEST]};
    enum pawl_error error = PAWL_OK;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    if (act == PAWL_LIMIT_SET)
        error = document_read(arguments, &json, &session.diag);
    else if (arguments->word_count > 1)
        limit.key = arguments->words[1];
    limit.limits_json = (const char *)json.data;
    if (error == PAWL_OK)
        error = act == PAWL_LIMIT_SET
                    ? replace(&session, &limit)
                    : pawl_limit(session.pawl, &limit, &session.answer, &session.diag);
    code = error == PAWL_E_NOT_FOUND ? session_missed(&session)
                                     : session_answered(&session, error, state_print);
    buffer_done(&json);
    session_close(&session);
    return code;
}

enum exit_code limit_set(const struct arguments *arguments)
{
    struct pawl_diag diag;
    if (strchr(arguments->words[0], '=') == NULL)
        return ask(arguments, PAWL_LIMIT_SET);
    (void)diag_fail(&diag, PAWL_E_INVALID, "missing step type before '%s'; nothing was changed",
                    arguments->words[0]);
    (void)error_print(arguments, PAWL_E_INVALID, diag.text,
                      "the step type comes first: pawl limit set charge running=20");
    return EXIT_USAGE;
}

enum exit_code limit_rm(const struct arguments *arguments)
{
    return ask(arguments, PAWL_LIMIT_REMOVE);
}

enum exit_code limit_pause(const struct arguments *arguments)
{
    return ask(arguments, PAWL_LIMIT_PAUSE);
}

enum exit_code limit_resume(const struct arguments *arguments)
{
    return ask(arguments, PAWL_LIMIT_RESUME);
}
