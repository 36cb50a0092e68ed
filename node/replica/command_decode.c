#include "node/replica/command_decode.h"

#include "node/replica/base/partition.h"
#include "node/replica/sessions/callers.h"
#include "node/replica/sessions/remote.h"
#include "proto/repairs/repair_options.h"
#include "proto/text/callback_token.h"

/* Takes only the names, so that a client cannot supply the result of the scan. */
static enum pawl_error undeploy_decode(const struct msg_request *request, struct arena *arena,
                                       struct command *out)
{
    struct msg_definition asked;
    TRY(codec_decode(&schema_definition, request->body, arena, &asked, NULL));
    out->kind = CMD_UNDEPLOY;
    out->undeploy = (struct undeploy){.namespace_name = asked.namespace_name.size > 0
                                                            ? asked.namespace_name
                                                            : BYTES_LITERAL("default"),
                                      .name = asked.name,
                                      .version = asked.version};
    if (request->kind != REQUEST_UNDEPLOY)
        out->undeploy.operation =
            request->kind == REQUEST_WITHDRAW ? UNDEPLOY_WITHDRAW : UNDEPLOY_RESTORE;
    return asked.name.size > 0 && asked.version.size > 0 ? PAWL_OK : PAWL_E_INVALID;
}

static enum pawl_error start_decode(const struct msg_request *request, struct arena *arena,
                                    struct command *out)
{
    out->kind = CMD_START;
    /* A requester has only one ID, which the engine hashes. The alias is the canonical one. */
    if (request->kind == REQUEST_SUBMIT && !id128_is_none(out->alias)) {
        out->request = out->alias;
        out->alias = (struct id128){{0}};
    }
    return codec_decode(&schema_start, request->body, arena, &out->start, NULL);
}

static enum pawl_error save_decode(struct replica *replica, const struct msg_request *request,
                                   const struct client_connection *connection, struct command *out)
{
    out->kind = request->kind == REQUEST_SAVE ? CMD_STEP_SAVE : CMD_TURNS;
    TRY(codec_decode(request_rule(request->kind)->schema, request->body, &replica->turn_arena,
                     &out->save, NULL));
    out->session = remote_sender_id(replica, connection, out->save.worker);
    return PAWL_OK;
}

static enum pawl_error credential_decode(const struct msg_request *request, struct arena *arena,
                                         struct command *out)
{
    if (request_rule(request->kind)->schema == &schema_credential) {
        out->kind = CMD_CREDENTIAL;
        TRY(codec_decode(&schema_credential, request->body, arena, &out->credential, NULL));
        out->credential.is_extension = request->kind == REQUEST_CREDENTIAL_EXTEND;
        return PAWL_OK;
    }
    out->kind = CMD_REVOKE;
    TRY(codec_decode(&schema_revoke, request->body, arena, &out->revoke, NULL));
    out->revoke.is_unblock = request->kind == REQUEST_NAME_UNBLOCK;

    /* The engine goes by the login, and a LOG_OUT needs no permission. */
    const bool has_login = !id128_is_none(out->revoke.login);
    return has_login == (request->kind == REQUEST_LOG_OUT) ? PAWL_OK : PAWL_E_INVALID;
}

/* Replaces a callback token with the name of its step, or with nothing if its MAC is wrong. */
static enum pawl_error finish_decode(struct replica *replica, const struct msg_request *request,
                                     struct command *out)
{
    struct bytes *key = &out->finish.key;
    out->kind = CMD_FINISH;
    TRY(codec_decode(&schema_finish, request->body, &replica->turn_arena, &out->finish, NULL));
    if (request->kind != REQUEST_CALLBACK)
        return PAWL_OK;
    char *name = arena_alloc(&replica->turn_arena, CALLBACK_NAME_BYTES);
    if (name == NULL)
        return PAWL_E_NO_MEMORY;
    const bool is_valid = callback_token_open(replica->options.cluster_key.secret, *key, name);
    *key = bytes_string(is_valid ? name : "");
    return PAWL_OK;
}

/* The requests whose body is one value to store. */
static enum pawl_error stored_value_decode(const struct msg_request *request, struct arena *arena,
                                           struct command *out)
{
    if (request->kind == REQUEST_RECEIPT) {
        out->kind = CMD_RECEIPT;
        return codec_decode(&schema_receipt, request->body, arena, &out->receipt, NULL);
    }
    if (request->kind == REQUEST_CHUNK_PUT) {
        out->kind = CMD_CHUNK_PUT;
        return codec_decode(&schema_chunk_put, request->body, arena, &out->chunk_put, NULL);
    }
    if (request->kind == REQUEST_QUOTA) {
        out->kind = CMD_QUOTA;
        return codec_decode(&schema_quota, request->body, arena, &out->quota, NULL);
    }
    out->kind = CMD_SERVE_RECORD;
    return codec_decode(&schema_serve, request->body, arena, &out->serve_record, NULL);
}

static enum pawl_error deploy_decode(const struct msg_request *request, struct arena *arena,
                                     struct command *out)
{
    out->kind = CMD_DEPLOY;
    return codec_decode(&schema_deploy, request->body, arena, &out->deploy, NULL);
}

static enum pawl_error task_decode(const struct msg_request *request, struct arena *arena,
                                   struct command *out)
{
    out->kind = CMD_TASK;
    return codec_decode(&schema_task_act, request->body, arena, &out->task, NULL);
}

static enum pawl_error publish_decode(const struct msg_request *request, struct arena *arena,
                                      struct command *out)
{
    out->kind = CMD_PUBLISH;
    return codec_decode(&schema_publish, request->body, arena, &out->publish, NULL);
}

static enum pawl_error control_decode(const struct msg_request *request, struct arena *arena,
                                      struct command *out)
{
    out->kind = CMD_CONTROL;
    return codec_decode(&schema_control, request->body, arena, &out->control, NULL);
}

static enum pawl_error scheduling_decode(const struct msg_request *request, struct arena *arena,
                                         struct command *out)
{
    if (request->kind == REQUEST_SCHEDULE) {
        out->kind = CMD_SCHEDULE;
        return codec_decode(&schema_schedule, request->body, arena, &out->schedule, NULL);
    }
    out->kind = CMD_LIMIT;
    return codec_decode(&schema_limit_act, request->body, arena, &out->limit, NULL);
}

static enum pawl_error retention_decode(const struct msg_request *request, struct arena *arena,
                                        struct command *out)
{
    out->kind = CMD_RETAIN;
    return codec_decode(&schema_retention, request->body, arena, &out->retention, NULL);
}

static enum pawl_error body_decode(struct replica *replica, const struct msg_request *request,
                                   const struct client_connection *connection, struct command *out)
{
    struct arena *arena = &replica->turn_arena;
    switch ((enum request_kind)request->kind) {
    case REQUEST_START:
    case REQUEST_START_AT:
    case REQUEST_SUBMIT:
        return start_decode(request, arena, out);
    case REQUEST_REPORT:
        out->kind = CMD_STEP_REPORT;
        return codec_decode(&schema_report, request->body, arena, &out->report, NULL);
    case REQUEST_FINISH:
    case REQUEST_CALLBACK:
        return finish_decode(replica, request, out);
    case REQUEST_SAVE:
    case REQUEST_TURNS:
        return save_decode(replica, request, connection, out);
    case REQUEST_TASK:
    case REQUEST_OPEN_TASK:
    case REQUEST_REQUESTER_ACT:
        return task_decode(request, arena, out);
    case REQUEST_DEPLOY:
        return deploy_decode(request, arena, out);
    case REQUEST_UNDEPLOY:
    case REQUEST_WITHDRAW:
    case REQUEST_RESTORE:
        return undeploy_decode(request, arena, out);
    case REQUEST_CONTROL:
    case REQUEST_CONTROL_AT:
    case REQUEST_CONTROL_RENEW:
    case REQUEST_CONTROL_VERSIONED:
        return control_decode(request, arena, out);
    case REQUEST_CREDENTIAL:
    case REQUEST_CREDENTIAL_EXTEND:
    case REQUEST_ISSUE:
    case REQUEST_REVOKE:
    case REQUEST_NAME_UNBLOCK:
    case REQUEST_LOG_OUT:
        return credential_decode(request, arena, out);
    case REQUEST_SCHEDULE:
    case REQUEST_LIMIT:
        return scheduling_decode(request, arena, out);
    case REQUEST_BATCH:
        out->kind = CMD_BATCH;
        return codec_decode(&schema_batch, request->body, arena, &out->batch, NULL);
    case REQUEST_CHUNK_PUT:
    case REQUEST_RECEIPT:
    case REQUEST_SERVE_RECORD:
    case REQUEST_LOGIN_RECORD:
    case REQUEST_QUOTA:
        return stored_value_decode(request, arena, out);
    case REQUEST_RETENTION_SET:
    case REQUEST_RETENTION_SET_FAILED:
    case REQUEST_RETENTION_SUSPEND:
        return retention_decode(request, arena, out);
    case REQUEST_PUBLISH:
    case REQUEST_PUBLISH_AT:
    case REQUEST_SIGNAL:
    case REQUEST_SIGNAL_REUSE:
        return publish_decode(request, arena, out);
        REQUESTS_READ(REQUEST_CASE)
        REQUESTS_OF_NODE(REQUEST_CASE)
        REQUESTS_OF_CLUSTER(REQUEST_CASE)
        REQUESTS_REMOTE(REQUEST_CASE)
        break;
    }
    return PAWL_E_UNSUPPORTED;
}

enum pawl_error command_decode(struct replica *replica, const struct msg_request *request,
                               const struct client_connection *connection, struct command *out)
{
    *out = (struct command){.request = request->request,
                            .alias = request->alias,
                            .session = connection->session,
                            .verb = request_rule(request->kind)->verb};
    return body_decode(replica, request, connection, out);
}

uint32_t command_level(const struct command *command)
{
    if (command->kind == CMD_REVOKE && !id128_is_none(command->revoke.login))
        return LEVEL_ENDED_LOGINS;
    return command->kind == CMD_CONTROL ? repair_options_level(&command->control) : 0;
}
