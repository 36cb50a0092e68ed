/* Calls of those who operate a cluster: what it runs, who works for it, who belongs to it, and who
 * may do what. */
#include "client/lib/options.h"
#include "client/lib/question.h"
#include "client/lib/receipts.h"
#include "proto/base/limits.h"
#include "proto/messages/address.h"
#include "proto/text/json.h"

/* schedules */

enum pawl_error pawl_schedule(struct pawl *pawl, const struct pawl_schedule *given,
                              struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_schedule schedule = {.size = sizeof schedule};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&schedule, sizeof schedule, given, diag));
    TRY(text_given_check(schedule.definition, "the definition name", diag));

    struct buffer settings = {0};
    enum pawl_error error = PAWL_OK;
    if (schedule.settings_json != NULL)
        error = json_read(bytes_string(schedule.settings_json), NULL, &settings, diag);

    const struct msg_schedule message = {.namespace_name = question_namespace(pawl),
                                         .definition = bytes_string(schedule.definition),
                                         .act = (uint8_t)schedule.act,
                                         .from_us = schedule.from_us,
                                         .until_us = schedule.until_us,
                                         .settings = buffer_bytes(&settings)};
    const struct question question = {.kind = REQUEST_SCHEDULE,
                                      .message = &message,
                                      .request_id = schedule.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    buffer_done(&settings);
    return error;
}

enum pawl_error pawl_schedule_list(struct pawl *pawl, const struct pawl_list *list,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_SCHEDULE_LIST, list, waiting_way(answer_out), diag);
}

/* limits */

static enum pawl_error limit_ask(struct pawl *pawl, const struct pawl_limit *limit,
                                 struct bytes document, struct pawl_answer **answer_out,
                                 struct pawl_diag *diag)
{
    const struct msg_limit message = {.namespace_name = question_namespace(pawl),
                                      .type = bytes_string(limit->type),
                                      .act = (uint8_t)limit->act,
                                      .document = document,
                                      .key = bytes_string(limit->key)};
    const struct question question = {.kind = REQUEST_LIMIT,
                                      .message = &message,
                                      .request_id = limit->request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_limit(struct pawl *pawl, const struct pawl_limit *given,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_limit limit = {.size = sizeof limit};
    struct buffer document = {0};
    enum pawl_error error = PAWL_OK;
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&limit, sizeof limit, given, diag));
    TRY(text_given_check(limit.type, "the type", diag));
    TRY(text_given_check(limit.key, "the key", diag));
    if (limit.limits_json != NULL)
        error = json_read(bytes_string(limit.limits_json), NULL, &document, diag);
    if (error == PAWL_OK)
        error = limit_ask(pawl, &limit, buffer_bytes(&document), answer_out, diag);
    buffer_done(&document);
    return error;
}

enum pawl_error pawl_limits(struct pawl *pawl, const char *type, const char *after,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(text_given_check(type, "the type", diag));
    const char *space = type != NULL ? pawl_namespace(pawl) : pawl->namespace_name;
    const struct msg_list message = {.namespace_name = bytes_string(space),
                                     .definition = bytes_string(type),
                                     .after = bytes_string(after),
                                     .asked_us = question_now_us()};
    const struct question question = {
        .kind = REQUEST_LIMIT_LIST, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* quotas */

enum pawl_error pawl_quota(struct pawl *pawl, const struct pawl_quota *given,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_quota quota = {.size = sizeof quota};
    struct buffer document = {0};
    enum pawl_error error = PAWL_OK;
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&quota, sizeof quota, given, diag));
    if (quota.quota_json != NULL)
        error = json_read(bytes_string(quota.quota_json), NULL, &document, diag);
    const struct msg_quota message = {.namespace_name = question_namespace(pawl),
                                      .document = buffer_bytes(&document)};
    const struct question question = {.kind = REQUEST_QUOTA,
                                      .message = &message,
                                      .request_id = quota.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    buffer_done(&document);
    return error;
}

enum pawl_error pawl_quotas(struct pawl *pawl, const char *namespace_name,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_list message = {
        .namespace_name =
            bytes_string(namespace_name != NULL ? namespace_name : pawl->namespace_name)};
    const struct question question = {
        .kind = REQUEST_QUOTAS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* steps */

enum pawl_error pawl_steps(struct pawl *pawl, struct pawl_answer **answer_out,
                           struct pawl_diag *diag)
{
    const struct msg_list message = {.namespace_name = bytes_string(pawl->namespace_name),
                                     .asked_us = question_now_us()};
    const struct question question = {
        .kind = REQUEST_STEPS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* workers */

enum pawl_error pawl_orphans(struct pawl *pawl, struct pawl_answer **answer_out,
                             struct pawl_diag *diag)
{
    const struct msg_list message = {.namespace_name = bytes_string(pawl->namespace_name)};
    const struct question question = {
        .kind = REQUEST_ORPHANS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

static enum pawl_error workers_ask(struct pawl *pawl, enum request_kind kind, const char *worker,
                                   bool is_over, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag)
{
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(text_given_check(worker, "the worker", diag));
    const char *space = kind == REQUEST_WORKERS ? pawl->namespace_name : pawl_namespace(pawl);
    const struct msg_workers message = {
        .namespace_name = bytes_string(space), .worker = bytes_string(worker), .is_over = is_over};
    const struct question question = {
        .kind = kind, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_workers(struct pawl *pawl, const char *worker, struct pawl_answer **answer_out,
                             struct pawl_diag *diag)
{
    return workers_ask(pawl, REQUEST_WORKERS, worker, false, answer_out, diag);
}

enum pawl_error pawl_worker_drain(struct pawl *pawl, const char *worker, bool is_over,
                                  struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return workers_ask(pawl, REQUEST_WORKER_DRAIN, worker, is_over, answer_out, diag);
}

/* retention */

enum pawl_error pawl_retention_set(struct pawl *pawl, const struct pawl_retention *rule,
                                   struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_retention given = {.size = sizeof given};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, rule, diag));
    TRY(text_given_check(given.definition, "the definition name", diag));
    const struct msg_retention message = {.namespace_name = question_namespace(pawl),
                                          .definition = bytes_string(given.definition),
                                          .keep_s = given.keep_s,
                                          .keep_failed_s = given.keep_failed_s,
                                          .is_removed = given.is_removed};
    const struct question question = {
        .kind = given.keep_failed_s != 0 ? REQUEST_RETENTION_SET_FAILED : REQUEST_RETENTION_SET,
        .message = &message,
        .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error retention_suspend_ask(struct pawl *pawl, const char *namespace_name, bool suspends,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_retention message = {.namespace_name = bytes_string(namespace_name),
                                          .change =
                                              suspends ? RETENTION_SUSPEND : RETENTION_RESUME};
    const struct question question = {
        .kind = REQUEST_RETENTION_SUSPEND, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_retention(struct pawl *pawl, struct pawl_answer **answer_out,
                               struct pawl_diag *diag)
{
    const struct msg_retention message = {.namespace_name = question_namespace(pawl)};
    const struct question question = {
        .kind = REQUEST_RETENTION, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* The rest */

enum pawl_error pawl_definition_show(struct pawl *pawl, const char *name, const char *version,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(text_given_check(name, "the definition name", diag));
    TRY(text_given_check(version, "the version", diag));
    const struct msg_definition message = {.namespace_name = question_namespace(pawl),
                                           .name = bytes_string(name),
                                           .version = bytes_string(version)};
    const struct question question = {
        .kind = REQUEST_DEFINITION_SHOW, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

static enum pawl_error version_change(struct pawl *pawl, enum request_kind kind, const char *name,
                                      const char *version, const char *request_id,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(text_given_check(name, "the definition name", diag));
    TRY(text_given_check(version, "the version", diag));
    if (name == NULL || version == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "missing definition name or version");
    const struct msg_definition message = {.namespace_name = question_namespace(pawl),
                                           .name = bytes_string(name),
                                           .version = bytes_string(version)};
    const struct question question = {.kind = kind,
                                      .message = &message,
                                      .request_id = request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_definition_delete(struct pawl *pawl, const char *name, const char *version,
                                       const char *request_id, struct pawl_answer **answer_out,
                                       struct pawl_diag *diag)
{
    return version_change(pawl, REQUEST_UNDEPLOY, name, version, request_id, answer_out, diag);
}

enum pawl_error pawl_definition_withdraw(struct pawl *pawl, const char *name, const char *version,
                                         const char *request_id, struct pawl_answer **answer_out,
                                         struct pawl_diag *diag)
{
    return version_change(pawl, REQUEST_WITHDRAW, name, version, request_id, answer_out, diag);
}

enum pawl_error pawl_definition_restore(struct pawl *pawl, const char *name, const char *version,
                                        const char *request_id, struct pawl_answer **answer_out,
                                        struct pawl_diag *diag)
{
    return version_change(pawl, REQUEST_RESTORE, name, version, request_id, answer_out, diag);
}

enum pawl_error pawl_deploy(struct pawl *pawl, const char *source, struct pawl_answer **answer_out,
                            struct pawl_diag *diag)
{
    const struct msg_deploy message = {.source = bytes_string(source), .keeps_source = true};
    const struct question question = {
        .kind = REQUEST_DEPLOY, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_status(struct pawl *pawl, struct pawl_answer **answer_out,
                            struct pawl_diag *diag)
{
    const struct msg_status message = {.is_of_all = false};
    const struct question question = {
        .kind = REQUEST_STATUS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_cluster_status(struct pawl *pawl, struct pawl_answer **answer_out,
                                    struct pawl_diag *diag)
{
    const struct msg_status message = {.is_of_all = true};
    const struct question question = {
        .kind = REQUEST_STATUS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_backup(struct pawl *pawl, const void *place, size_t place_bytes,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_backup message = {.place = bytes_of(place, place_bytes)};
    const struct question question = {
        .kind = REQUEST_BACKUP, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_init(struct pawl *pawl, uint32_t voters, struct pawl_answer **answer_out,
                          struct pawl_diag *diag)
{
    const struct msg_init message = {.voters = voters};
    const struct question question = {
        .kind = REQUEST_INIT, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_join(struct pawl *pawl, const char *token, struct pawl_answer **answer_out,
                          struct pawl_diag *diag)
{
    const struct msg_join_at message = {.token = bytes_string(token)};
    const struct question question = {
        .kind = REQUEST_JOIN, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_change_members(struct pawl *pawl, const struct pawl_members *members,
                                    struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_members given = {.size = sizeof given};
    struct bytes names[MEMBERS_MAX];
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, members, diag));
    if (given.remove_count > MEMBERS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a cluster has at most %d members", MEMBERS_MAX);
    for (size_t i = 0; i < given.remove_count; i++)
        names[i] = bytes_string(given.remove[i]);
    const struct msg_members message = {.remove = {.elements = names, .count = given.remove_count},
                                        .voters = given.voters,
                                        .standby = bytes_string(given.standby),
                                        .end_standby = bytes_string(given.end_standby)};
    if ((given.standby != NULL) + (given.end_standby != NULL) +
            (given.remove_count > 0 || given.voters > 0) >
        1)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a change of a standby cannot be combined with another change. Nothing "
                         "was changed; send them separately");
    if ((given.standby != NULL || given.end_standby != NULL) &&
        message.standby.size + message.end_standby.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "the name of the standby is empty");
    const struct question question = {
        .kind = REQUEST_MEMBERS, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* The next leader is asked again, and would hand over once more if it were not told to whom. */
static bool transfer_to_successor(struct user_call *call, struct pawl_answer *answer)
{
    if (pawl_answer_error(answer) != PAWL_OK)
        return false;
    const char *successor = pawl_answer_text(answer, "successor");
    const struct msg_transfer message = {.node = bytes_string(successor != NULL ? successor : "?")};
    call->follow_up = NULL;
    buffer_reset(&call->call.body);
    codec_encode(&schema_transfer, &message, &call->call.body);
    if (call->call.body.is_failed)
        answer_set(answer, PAWL_E_NO_MEMORY, bytes_of(NULL, 0), bytes_of(NULL, 0), 0);
    return !call->call.body.is_failed;
}

enum pawl_error pawl_transfer(struct pawl *pawl, const char *node, struct pawl_answer **answer_out,
                              struct pawl_diag *diag)
{
    const struct msg_transfer message = {.node = bytes_string(node)};
    const struct question question = {.kind = REQUEST_TRANSFER,
                                      .message = &message,
                                      .timeout_ms = pawl->timeout_ms,
                                      .follow_up =
                                          message.node.size == 0 ? transfer_to_successor : NULL};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_unblock(struct pawl *pawl, struct pawl_answer **answer_out,
                             struct pawl_diag *diag)
{
    const struct question question = {.kind = REQUEST_UNBLOCK, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_drain(struct pawl *pawl, uint64_t node, bool is_over,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_drain message = {.node = node, .is_over = is_over};
    const struct question question = {
        .kind = REQUEST_DRAIN, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_compact(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                             struct pawl_diag *diag)
{
    const struct msg_compact message = {.node = node};
    const struct question question = {
        .kind = REQUEST_COMPACT, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

/* credentials */

#define GROUP_SPACES " \t\r\n"

static struct bytes plain_group_take(const char **text)
{
    struct bytes group = bytes_of(*text, strcspn(*text, ","));
    *text += group.size;
    while (group.size > 0 && strchr(GROUP_SPACES, group.data[group.size - 1]) != NULL)
        group.size--;
    return group;
}

/* As in CSV, two quotes stand for one. */
static enum pawl_error quoted_group_take(const char **text, struct arena *arena,
                                         struct bytes *group_out, struct pawl_diag *diag)
{
    const char *at = *text + 1;
    char *group = arena_room(arena, strlen(at) + 1);
    size_t size = 0;
    if (group == NULL)
        return PAWL_E_NO_MEMORY;
    for (; *at != '\0' && (*at != '"' || at[1] == '"'); at += *at == '"' ? 2 : 1)
        group[size++] = *at;
    *group_out = bytes_of(group, size);
    *text = *at == '"' ? at + 1 : at;
    if (*at != '"' || plain_group_take(text).size > 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a group that starts with a double quote must end with one");
    return PAWL_OK;
}

static enum pawl_error groups_split(const char *text, struct arena *arena, struct list *groups_out,
                                    struct pawl_diag *diag)
{
    struct bytes *groups = arena_array(arena, GROUPS_MAX, sizeof *groups);
    if (groups == NULL)
        return PAWL_E_NO_MEMORY;
    for (*groups_out = (struct list){groups, 0}; text != NULL;) {
        if (groups_out->count == GROUPS_MAX)
            return diag_fail(diag, PAWL_E_LIMIT, "a credential can have at most %d groups",
                             GROUPS_MAX);
        struct bytes *group = &groups[groups_out->count++];
        text += strspn(text, GROUP_SPACES);
        if (groups_out->count > 1 &&
            (strncasecmp(text, "OU=", 3) == 0 || strncasecmp(text, "DC=", 3) == 0))
            return diag_fail(diag, PAWL_E_INVALID,
                             "commas separate groups; put an LDAP name in double quotes: "
                             "'\"CN=finance,DC=example\"'");
        if (*text == '"')
            TRY(quoted_group_take(&text, arena, group, diag));
        else
            *group = plain_group_take(&text);
        text = *text == ',' ? text + 1 : NULL;
    }
    return PAWL_OK;
}

static enum pawl_error credential_message(const struct pawl_credential *given, struct arena *arena,
                                          struct msg_credential *message_out,
                                          struct pawl_diag *diag)
{
    struct bytes *nodes = arena_array(arena, given->node_count, sizeof *nodes);
    if (given->name == NULL || given->key == NULL || given->can == NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a credential needs a name, a public key and permissions");
    if (nodes == NULL && given->node_count > 0)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < given->node_count; i++)
        nodes[i] = bytes_string(given->nodes[i]);
    *message_out = (struct msg_credential){
        .name = bytes_string(given->name),
        .key = bytes_of(given->key, KEY_BYTES),
        .kind = given->kind != 0 ? (uint8_t)given->kind : CREDENTIAL_SERVICE,
        .life_ms = given->life_ms,
        .email = bytes_string(given->email != NULL ? given->email : ""),
        .nodes = {.elements = nodes, .count = given->node_count}};
    return groups_split(given->groups, arena, &message_out->groups, diag);
}

static enum pawl_error credential_ask(struct pawl *pawl, enum request_kind kind,
                                      const struct pawl_credential *credential,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_credential given = {.size = sizeof given};
    struct msg_credential message;
    struct arena arena = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, credential, diag));
    enum pawl_error error = credential_message(&given, &arena, &message, diag);
    if (error == PAWL_OK)
        error = rights_parse(given.can, question_namespace(pawl), &arena, &message.rights, diag);
    const struct question question = {.kind = kind,
                                      .message = &message,
                                      .request_id = given.request_id,
                                      .timeout_ms = pawl->timeout_ms};
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    arena_done(&arena);
    return error;
}

enum pawl_error pawl_credential_create(struct pawl *pawl, const struct pawl_credential *credential,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return credential_ask(pawl, REQUEST_CREDENTIAL, credential, answer_out, diag);
}

enum pawl_error credential_extend_ask(struct pawl *pawl, const struct pawl_credential *credential,
                                      struct pawl_diag *diag)
{
    return credential_ask(pawl, REQUEST_CREDENTIAL_EXTEND, credential, NULL, diag);
}

static enum pawl_error issued_message(const struct pawl_issued_credential *given,
                                      struct bytes groups[GROUPS_MAX],
                                      struct msg_credential *message_out, struct pawl_diag *diag)
{
    if (given->name == NULL || given->subject == NULL || given->key == NULL || given->can == NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "an issued credential needs a name, a subject, a key and permissions");
    if (given->group_count > GROUPS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a credential can have at most %d groups", GROUPS_MAX);
    for (size_t i = 0; i < given->group_count; i++)
        groups[i] = bytes_string(given->groups[i]);
    *message_out = (struct msg_credential){
        .name = bytes_string(given->name),
        .key = bytes_of(given->key, KEY_BYTES),
        .kind = given->kind != 0 ? (uint8_t)given->kind : CREDENTIAL_SERVICE,
        .life_ms = given->life_ms,
        .generation = given->generation,
        .email = bytes_string(given->email != NULL ? given->email : ""),
        .groups = {.elements = groups, .count = given->group_count},
        .subject = bytes_of(given->subject, SUBJECT_BYTES),
        .scoped_key = bytes_of(given->scoped_key, given->scoped_key != NULL ? KEY_BYTES : 0)};
    return PAWL_OK;
}

enum pawl_error pawl_credential_issue(struct pawl *pawl,
                                      const struct pawl_issued_credential *credential,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_issued_credential given = {.size = sizeof given};
    struct bytes groups[GROUPS_MAX];
    struct msg_credential message;
    struct arena arena = {0};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&given, sizeof given, credential, diag));
    TRY(issued_message(&given, groups, &message, diag));
    const struct question question = {
        .kind = REQUEST_ISSUE, .message = &message, .timeout_ms = pawl->timeout_ms};
    enum pawl_error error = given.can[0] == '\0' ? PAWL_OK
                                                 : rights_parse(given.can, question_namespace(pawl),
                                                                &arena, &message.rights, diag);
    if (error == PAWL_OK)
        error = question_wait(pawl, &question, answer_out, diag);
    arena_done(&arena);
    return error;
}

enum pawl_error pawl_credential_unblock(struct pawl *pawl, const char *name, const char *request_id,
                                        struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_revoke message = {.name = bytes_string(name)};
    const struct question question = {.kind = REQUEST_NAME_UNBLOCK,
                                      .message = &message,
                                      .request_id = request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_credential_delete(struct pawl *pawl, const char *name, const char *request_id,
                                       struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_revoke message = {.name = bytes_string(name)};
    const struct question question = {.kind = REQUEST_REVOKE,
                                      .message = &message,
                                      .request_id = request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_credential_list(struct pawl *pawl, const struct pawl_list *list,
                                     struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_CREDENTIAL_LIST, list, waiting_way(answer_out), diag);
}

enum pawl_error pawl_whoami(struct pawl *pawl, struct pawl_answer **answer_out,
                            struct pawl_diag *diag)
{
    const struct question question = {.kind = REQUEST_WHOAMI, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_whoami_async(struct pawl *pawl, uint32_t timeout_ms, pawl_answered answered,
                                  void *user, struct pawl_diag *diag)
{
    const struct question question = {.kind = REQUEST_WHOAMI,
                                      .timeout_ms = question_timeout_ms(pawl, timeout_ms)};
    return question_ask(pawl, &question, async_way(answered, user), diag);
}

enum pawl_error pawl_audit(struct pawl *pawl, const struct pawl_list *list,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return question_list(pawl, REQUEST_AUDIT, list, waiting_way(answer_out), diag);
}
