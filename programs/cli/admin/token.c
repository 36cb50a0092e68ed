/* pawl cluster token ...: one line by which a new node finds the cluster, knows that it is the
 * right one, and is let in. */
#include <sodium.h>
#include <stdio.h>

#include "programs/cli/admin/commands.h"
#include "programs/cli/admin/credential.h"
#include "proto/value/value.h"

/* The line alone on standard output, so that it can be handed on. */
static void created_print(const struct session *session, struct bytes line)
{
    const struct arguments *arguments = session->arguments;
    struct bytes expires = {NULL, 0};
    const bool is_json = wants_json(arguments);
    (void)value_map_get(session_value(session), BYTES_LITERAL("expiresAt"), &expires);
    if (is_json) {
        struct buffer out = {0};
        pack_map(&out, 3);
        pack_pair_string(&out, "name",
                         value_map_string(session_value(session), BYTES_LITERAL("name")));
        pack_pair_string(&out, "token", line);
        pack_text(&out, "expiresAt");
        buffer_append(&out, expires.data, expires.size);
        json_print(buffer_bytes(&out));
        buffer_done(&out);
        return;
    }
    printf("%.*s\n", (int)line.size, (const char *)line.data);
    fprintf(stderr, "on the new node: pawl cluster join 'pawl1...'; %s\n",
            arguments->word_count > 1 ? "the token admits the named nodes until it is deleted"
                                      : "the token admits one node");
}

static enum exit_code create(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    const size_t node_count = arguments->word_count - 1;
    struct new_credential drawn;
    struct buffer line = {0};
    enum pawl_error error =
        credential_draw(session, arguments->values[OPTION_NAME], "token", &drawn);
    const struct pawl_credential credential = {
        .size = sizeof credential,
        .name = drawn.name,
        .kind = PAWL_CREDENTIAL_TOKEN,
        .key = drawn.open,
        .can = "join",
        .life_ms = credential_life_ms(arguments, node_count > 0 ? 0 : JOIN_TOKEN_LIFE_MS),
        .nodes = (const char *const *)(arguments->words + 1),
        .node_count = node_count};
    if (error == PAWL_OK)
        error = credential_join_token(&drawn, &line);
    if (error == PAWL_OK)
        error =
            pawl_credential_create(session->pawl, &credential, &session->answer, &session->diag);
    if (error == PAWL_OK)
        created_print(session, buffer_bytes(&line));
    sodium_memzero(&drawn, sizeof drawn);
    if (line.data != NULL)
        sodium_memzero(line.data, line.size);
    buffer_done(&line);
    if (error == PAWL_OK)
        return EXIT_OK;
    const char *hint = error == PAWL_E_NOT_BOOTSTRAPPED
                           ? "first create the cluster with pawl cluster init on one node"
                           : NULL;
    return session_fail(session, error, hint);
}

static enum exit_code list(struct session *session)
{
    const struct pawl_list tokens = {
        .size = sizeof tokens, .status = "token", .limit = CREDENTIALS_MAX - 24};
    const enum pawl_error error =
        pawl_credential_list(session->pawl, &tokens, &session->answer, &session->diag);
    return session_answered(session, error, credentials_print);
}

/* others: options that only another act takes. */
static enum exit_code act_run(const struct arguments *arguments, const enum option *others,
                              enum exit_code (*run)(struct session *session))
{
    char what[32];
    struct pawl_diag diag;
    snprintf(what, sizeof what, "cluster token %s", arguments->words[0]);
    if (options_refuse(arguments, others, what, &diag) == PAWL_OK)
        return with_session(arguments, run);
    (void)error_print(arguments, PAWL_E_INVALID, diag.text,
                      "--ttl and --name apply to create; --request applies to delete");
    return EXIT_USAGE;
}

enum exit_code cluster_token(const struct arguments *arguments)
{
    static const enum option of_create[] = {OPTION_TTL, OPTION_NAME, OPTION_COUNT};
    static const enum option of_delete[] = {OPTION_REQUEST, OPTION_COUNT};
    static const enum option of_both[] = {OPTION_TTL, OPTION_NAME, OPTION_REQUEST, OPTION_COUNT};
    const char *act = arguments->words[0];
    if (strcmp(act, "create") == 0)
        return act_run(arguments, of_delete, create);
    if (strcmp(act, "ls") == 0 && arguments->word_count == 1)
        return act_run(arguments, of_both, list);
    if (strcmp(act, "delete") == 0 && arguments->word_count == 2)
        return act_run(arguments, of_create, credential_delete);
    (void)error_print(arguments, PAWL_E_INVALID,
                      "usage: pawl cluster token create [NODE...] | ls | delete NAME", NULL);
    return EXIT_USAGE;
}
