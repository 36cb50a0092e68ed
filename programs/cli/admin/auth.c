/* pawl auth ..., pawl audit: who may do what, and who has done what to the cluster. */
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/admin/commands.h"
#include "programs/cli/admin/credential.h"
#include "programs/cli/archive/audit_copy.h"
#include "programs/common/shell/context_files.h"
#include "proto/base/failpoint.h"
#include "proto/messages/rights.h"
#include "proto/value/value.h"

/* ---- create ---- */

static const char *const kinds[] = {"person", "service", "worker"};

/* Who is to be handed steps is a worker, unless it is said otherwise. */
static enum pawl_credential_kind kind_of(const struct arguments *arguments)
{
    const unsigned chosen = option_choice(arguments, OPTION_KIND);
    if (arguments->values[OPTION_KIND] != NULL)
        return (enum pawl_credential_kind)(PAWL_CREDENTIAL_PERSON + chosen);
    return credential_default_kind(arguments->values[OPTION_CAN]);
}

static void created_print(const struct session *session, const char *path)
{
    struct buffer out = {0};
    const struct bytes answer = session_value(session);
    const struct bytes name = value_map_string(answer, BYTES_LITERAL("name"));
    const struct bytes expires = value_map_string(answer, BYTES_LITERAL("expiresAt"));
    pack_map(&out, expires.size > 0 ? 3 : 2);
    pack_pair_string(&out, "name", name);
    pack_pair_string(&out, "file", bytes_string(path));
    if (expires.size > 0)
        pack_pair_string(&out, "expiresAt", expires);
    if (wants_json(session->arguments)) {
        json_print(buffer_bytes(&out));
    } else {
        map_print(buffer_bytes(&out));
        fprintf(
            stderr,
            "the file contains a private key; to test it, run: pawl auth whoami --connection %s\n",
            path);
    }
    buffer_done(&out);
}

/* The file is there before the cluster knows of it: a credential that is cut short opens nothing,
 * and none is lost. */
static enum exit_code create_in(struct session *session, const char *path,
                                const struct new_credential *drawn)
{
    const struct arguments *arguments = session->arguments;
    char request[37], hint[192];
    const struct pawl_credential credential = {.size = sizeof credential,
                                               .name = drawn->name,
                                               .kind = kind_of(arguments),
                                               .key = drawn->open,
                                               .can = arguments->values[OPTION_CAN],
                                               .groups = arguments->values[OPTION_GROUPS],
                                               .email = arguments->values[OPTION_EMAIL],
                                               .life_ms = credential_life_ms(arguments, 0),
                                               .request_id = request};
    request_draw(request);
    enum pawl_error error = connection_file_make(&drawn->line, path, &session->diag);
    if (error != PAWL_OK)
        return session_fail(session, error, "choose another file with --out FILE");
    FAILPOINT("credential-file-written");
    error = pawl_credential_create(session->pawl, &credential, &session->answer, &session->diag);
    FAILPOINT("credential-created");
    if (error == PAWL_OK) {
        created_print(session, path);
        return EXIT_OK;
    }
    snprintf(hint, sizeof hint,
             "the credential may or may not exist; look for \"%.64s\" in pawl auth ls",
             drawn->name);
    if (pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN)
        return session_fail(session, error, hint);
    (void)unlink(path);
    return session_fail(session, error, NULL);
}

static enum exit_code create(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    const char *name = arguments->word_count > 0 ? arguments->words[0] : NULL;
    struct new_credential drawn;
    char path[ACCESS_PATH_BYTES];
    const enum pawl_error error =
        credential_draw(session, name, kinds[kind_of(arguments) - PAWL_CREDENTIAL_PERSON], &drawn);
    if (error != PAWL_OK)
        return session_fail(session, error, NULL);
    snprintf(path, sizeof path, "%s.pawl", drawn.name);
    for (char *at = path; *at != '\0'; at++)
        if (*at == '/')
            *at = '_';
    if (arguments->values[OPTION_OUT] != NULL)
        snprintf(path, sizeof path, "%s", arguments->values[OPTION_OUT]);
    const enum exit_code code = create_in(session, path, &drawn);
    sodium_memzero(&drawn, sizeof drawn);
    return code;
}

/* What is wrong with them is said before anything is asked. */
static enum pawl_error can_check(const struct arguments *arguments, const char *can,
                                 struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct list rights;
    if (can == NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "missing permissions; pass --can, such as start,read,serve:payment.*");
    const enum pawl_error error =
        rights_parse(can, bytes_string(arguments->values[OPTION_NAMESPACE]), &arena, &rights, diag);
    arena_done(&arena);
    return error;
}

enum exit_code auth_create(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = can_check(arguments, arguments->values[OPTION_CAN], &diag);
    if (error == PAWL_OK)
        return with_session(arguments, create);
    (void)error_print(arguments, error, diag.text, NULL);
    return EXIT_USAGE;
}

/* ---- ls, delete ---- */

static void issued_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"NAME", "name"},
        {"PERMISSIONS", "can"},
        {"GROUPS", "groups"},
        {"EXPIRES", "expiresAt"},
        {"CREATED BY", "createdBy"},
        {"BLOCKED", "blocked"},
        {0},
    };
    table_print(value_map_part(answer, BYTES_LITERAL("credentials")), columns);
}

static enum exit_code issued_list(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    const char *after = arguments->values[OPTION_AFTER];
    const struct pawl_list list = {.size = sizeof list,
                                   .status = "issued",
                                   .query = arguments->word_count > 0 ? arguments->words[0] : NULL,
                                   .limit = option_number(arguments, OPTION_LIMIT),
                                   .after = after,
                                   .after_bytes = after != NULL ? strlen(after) : 0};
    return session_page(
        session, pawl_credential_list(session->pawl, &list, &session->answer, &session->diag),
        issued_print);
}

enum exit_code auth_ls(const struct arguments *arguments)
{
    return session_list(arguments, pawl_credential_list, credentials_print);
}

enum exit_code auth_issued(const struct arguments *arguments)
{
    return with_session(arguments, issued_list);
}

static void unblocked_print(struct bytes answer)
{
    text_print(stdout, value_map_string(answer, BYTES_LITERAL("name")));
    puts(" is unblocked");
}

static enum exit_code unblock(struct session *session)
{
    const struct arguments *arguments = session->arguments;
    const enum pawl_error error = pawl_credential_unblock(session->pawl, arguments->words[0],
                                                          arguments->values[OPTION_REQUEST],
                                                          &session->answer, &session->diag);
    return session_answered(session, error, unblocked_print);
}

enum exit_code auth_unblock(const struct arguments *arguments)
{
    return with_session(arguments, unblock);
}

enum exit_code auth_delete(const struct arguments *arguments)
{
    return with_session(arguments, credential_delete);
}

/* ---- token ---- */

static enum pawl_error token_find(const struct arguments *arguments, char token_out[KEY_TEXT_BYTES],
                                  struct pawl_diag *diag)
{
    char path[ACCESS_PATH_BYTES];
    struct pawl_options options;
    struct access access;
    TRY(session_options(arguments, path, &options, diag));
    TRY(access_find(options.connection, &access, diag));
    if (access.socket[0] != '\0')
        return diag_fail(diag, PAWL_E_INVALID,
                         "the connection is a node's local socket, which has no token; create a "
                         "credential with pawl auth create, and pass its file as --connection");
    key_format(access.line.secret, token_out);
    sodium_memzero(&access, sizeof access);
    return PAWL_OK;
}

enum exit_code auth_token(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    char token[KEY_TEXT_BYTES];
    const enum pawl_error error = token_find(arguments, token, &diag);
    if (error != PAWL_OK) {
        (void)error_print(arguments, error, diag.text, NULL);
        return EXIT_USAGE;
    }
    printf(wants_json(arguments) ? "{\"token\":\"%s\"}\n" : "%s\n", token);
    return EXIT_OK;
}

/* ---- whoami, can-i ---- */

static void whoami_print(struct bytes answer)
{
    answer_map_print(API_Credential, answer);
}

static enum exit_code whoami(struct session *session)
{
    return session_answered(session, pawl_whoami(session->pawl, &session->answer, &session->diag),
                            whoami_print);
}

enum exit_code auth_whoami(const struct arguments *arguments)
{
    return with_session(arguments, whoami);
}

static enum exit_code can_i(struct session *session)
{
    enum pawl_error error = pawl_whoami(session->pawl, &session->answer, &session->diag);
    if (error != PAWL_OK)
        return session_fail(session, error, NULL);
    error = credential_require(session_value(session), session->arguments->words[0],
                               pawl_namespace(session->pawl), &session->diag);
    if (error != PAWL_OK && error != PAWL_E_FORBIDDEN)
        return session_fail(session, error, NULL);
    const bool is_so = error == PAWL_OK;
    if (wants_json(session->arguments))
        printf("{\"allowed\":%s}\n", is_so ? "true" : "false");
    else
        puts(is_so ? "yes" : "no");
    return is_so ? EXIT_OK : EXIT_DENIED;
}

enum exit_code auth_can_i(const struct arguments *arguments)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = can_check(arguments, arguments->words[0], &diag);
    if (error == PAWL_OK)
        return with_session(arguments, can_i);
    (void)error_print(arguments, error, diag.text, NULL);
    return EXIT_USAGE;
}

/* ---- audit ---- */

static void acts_print(struct bytes answer)
{
    static const struct column columns[] = {
        {"TIME", "at"},       {"ACTOR", "by"},
        {"OPERATION", "act"}, {"DETAIL", "detail"},
        {"REASON", "reason"}, {"NAMESPACE", "namespace"},
        {"COUNT", "count"},   {0},
    };
    struct bytes acts;
    if (value_map_get(answer, BYTES_LITERAL("acts"), &acts))
        table_print(acts, columns);
}

enum exit_code audit_ls(const struct arguments *arguments)
{
    if (arguments->values[OPTION_ARCHIVE] != NULL)
        return audit_copy(arguments);
    return session_list(arguments, pawl_audit, acts_print);
}
