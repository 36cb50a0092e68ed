#include "client/cli/admin/credential.h"

#include <sodium.h>
#include <stdio.h>

#include "client/shell/context_files.h"
#include "proto/value/value.h"

static void key_draw(struct new_credential *credential)
{
    randombytes_buf(credential->line.secret, sizeof credential->line.secret);
    (void)crypto_scalarmult_base(credential->open, credential->line.secret);
}

/* The client addresses of all members, as a line has them. */
static void nodes_take(struct bytes members, char out[CONNECTION_NODES_BYTES])
{
    struct value_cursor cursor = value_cursor_of(members);
    struct value_head head;
    struct bytes member;
    size_t size = 0;
    out[0] = '\0';
    if (value_next(&cursor, &head) != PAWL_OK)
        return;
    for (uint32_t i = 0; i < head.count && value_take(&cursor, &member) == PAWL_OK; i++) {
        const struct bytes address = value_map_string(member, BYTES_LITERAL("clientAddress"));
        if (address.size > 0 && size + address.size + 2 < CONNECTION_NODES_BYTES)
            size += (size_t)snprintf(out + size, CONNECTION_NODES_BYTES - size, "%s%.*s",
                                     size > 0 ? "," : "", (int)address.size,
                                     (const char *)address.data);
    }
}

static enum pawl_error cluster_look(struct session *session, struct connection_line *line)
{
    struct pawl_answer *answer = NULL;
    struct bytes members = {NULL, 0};
    size_t size;
    TRY(pawl_status(session->pawl, &answer, &session->diag));
    const void *data = pawl_answer_msgpack(answer, &size);
    const struct bytes status = bytes_of(data, size);
    const struct bytes key = value_map_string(status, BYTES_LITERAL("clusterKey"));
    const bool is_member =
        value_map_get(status, BYTES_LITERAL("members"), &members) && key_parse(key, line->cluster);
    if (is_member)
        nodes_take(members, line->nodes);
    pawl_answer_free(answer);
    return is_member ? PAWL_OK
                     : diag_fail(&session->diag, PAWL_E_NOT_BOOTSTRAPPED, "%s",
                                 pawl_error_text(PAWL_E_NOT_BOOTSTRAPPED));
}

/* A node that has just joined hears soon who the members are. What is made before would lead
 * nowhere. */
static enum pawl_error cluster_ask(struct session *session, struct connection_line *line)
{
    enum { LOOK_MS = 20, PATIENCE_MS = 10 * 1000 };
    for (uint32_t waited_ms = 0; waited_ms < PATIENCE_MS; waited_ms += LOOK_MS) {
        TRY(cluster_look(session, line));
        if (line->nodes[0] != '\0')
            return PAWL_OK;
        pause_ms(LOOK_MS);
    }
    return diag_fail(&session->diag, PAWL_E_NO_LEADER,
                     "this node has joined but has not received the member list yet; nothing was "
                     "created; retry, or use another node");
}

enum pawl_error credential_draw(struct session *session, const char *name, const char *kind,
                                struct new_credential *credential_out)
{
    const char *namespace_name = pawl_namespace(session->pawl);
    *credential_out = (struct new_credential){.name = ""};
    if (sodium_init() < 0)
        return diag_fail(&session->diag, PAWL_E_INTERNAL,
                         "cannot initialize the random number generator");
    key_draw(credential_out);
    if (name != NULL)
        snprintf(credential_out->name, sizeof credential_out->name, "%s", name);
    else
        snprintf(credential_out->name, sizeof credential_out->name, "%s-%08x", kind,
                 (unsigned)randombytes_random());
    if (strcmp(namespace_name, "default") != 0 && strchr(namespace_name, '*') == NULL)
        snprintf(credential_out->line.namespace_name, sizeof credential_out->line.namespace_name,
                 "%s", namespace_name);
    return cluster_ask(session, &credential_out->line);
}

uint64_t credential_life_ms(const struct arguments *arguments, uint64_t usual_ms)
{
    return arguments->values[OPTION_TTL] != NULL ? option_duration_ms(arguments, OPTION_TTL)
                                                 : usual_ms;
}

enum exit_code with_session(const struct arguments *arguments,
                            enum exit_code (*run)(struct session *session))
{
    struct session session;
    enum exit_code code = session_open(&session, arguments);
    if (code != EXIT_OK)
        return code;
    code = run(&session);
    session_close(&session);
    return code;
}

void credentials_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NAME", "name"},
        {"KIND", "kind"},
        {"PERMISSIONS", "can"},
        {"EXPIRES", "expiresAt"},
        {"CREATED BY", "createdBy"},
        {"KEY", "key"},
        {0},
    };
    struct bytes credentials;
    if (value_map_get(answer, BYTES_LITERAL("credentials"), &credentials))
        table_print(credentials, columns);
}

static void deleted_print(struct bytes answer)
{
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("name")));
    puts(" is revoked");
}

/* The last word is its name. */
enum exit_code credential_delete(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    const enum pawl_error error =
        pawl_credential_delete(session->pawl, arguments->words[arguments->word_count - 1],
                               arguments->values[OPTION_REQUEST], &session->answer, &session->diag);
    return session_answered(session, error, deleted_print);
}

/* The context is there before the cluster knows of it, as in auth.c. */
static enum pawl_error administrator_make(struct session *session, const char *context)
{
    struct new_credential drawn;
    TRY(credential_draw(session, "administrator", "person", &drawn));
    const struct pawl_credential credential = {.size = sizeof credential,
                                               .name = drawn.name,
                                               .kind = PAWL_CREDENTIAL_PERSON,
                                               .key = drawn.open,
                                               .can = "admin"};
    struct access access = {.line = drawn.line};
    enum pawl_error error = context_keep(context, &access, &session->diag);
    sodium_memzero(&access, sizeof access);
    sodium_memzero(&drawn.line, sizeof drawn.line);
    TRY(error);
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    TRY(session_options(session->arguments, path, &options, &session->diag));
    context_members_link(context, options.connection);
    error = pawl_credential_create(session->pawl, &credential, NULL, &session->diag);
    if (error != PAWL_OK && pawl_error_outcome(error) != PAWL_OUTCOME_UNKNOWN)
        return context_remove(context, NULL, NULL) == PAWL_OK ? error : PAWL_E_IO;
    return error == PAWL_OK ? context_use_first(context, &session->diag) : error;
}

void administrator_begin(struct session *session)
{
    const char *cluster = pawl_answer_text(session->answer, "cluster");
    struct bytes existing;
    bool is_existing = true;
    char context[CONTEXT_NAME_BYTES];
    if (value_map_get(session_value(session), BYTES_LITERAL("existing"), &existing))
        (void)value_boolean(existing, &is_existing);
    if (is_existing || cluster == NULL)
        return;
    snprintf(context, sizeof context, "cluster-%.8s", cluster);
    if (administrator_make(session, context) == PAWL_OK)
        fprintf(stderr, "created an administrator credential in the context %s\n", context);
    else
        fprintf(stderr,
                "could not create an administrator credential (%s); run pawl auth create --can "
                "admin on this node\n",
                session->diag.text);
}
