/* Here a connection is the name of its namespace, and an answer is a value. */
#include <stdlib.h>

#include "client/open.h"
#include "client/pawl.h"
#include "tests/programs/serve/fakes.h"

#define RESULT struct pawl_answer **answer_out, struct pawl_diag *diag

static enum pawl_error answer_give(const char *yaml, RESULT)
{
    struct buffer *value = ARENA_NEW(&fakes.arena, struct buffer);
    struct yaml_places places;
    *answer_out = (struct pawl_answer *)value;
    return yaml_read(bytes_string(yaml), NULL, &fakes.arena, value, &places, diag);
}

static enum pawl_error change(struct pawl *pawl, const char *call, RESULT)
{
    (void)answer_out;
    RECORD("%s: %s", (const char *)pawl, call);
    if (fakes.is_racing && strcmp((const char *)pawl, "cluster") != 0) {
        fakes.record = fakes.saved_record;
        fakes.record_version++;
        fakes.is_racing = false;
    }
    if (fakes.failed_call != NULL && strstr(call, fakes.failed_call) != NULL)
        return diag_fail(diag, fakes.failure, "the cluster says no");
    return PAWL_OK;
}

WRAP(enum pawl_error, handle_open_raw, const struct pawl_options *options, struct pawl **pawl_out,
     struct pawl_diag *diag)
{
    const char *name = options->namespace_name;
    (void)diag;
    *pawl_out = (struct pawl *)FORMAT("%s", name != NULL ? name : "cluster");
    return PAWL_OK;
}

WRAP(void, pawl_close, struct pawl *pawl)
{
    (void)pawl;
}

WRAP(const void *, pawl_answer_msgpack, const struct pawl_answer *answer, size_t *size_out)
{
    const struct buffer *value = (const void *)answer;
    *size_out = value->size;
    return value->data;
}

WRAP(const char *, pawl_answer_text, struct pawl_answer *answer, const char *key)
{
    return arena_string(&fakes.arena,
                        value_map_string(buffer_bytes((void *)answer), bytes_string(key)));
}

WRAP(void, pawl_answer_free, struct pawl_answer *answer)
{
    if (answer != NULL)
        buffer_done((void *)answer);
}

WRAP(enum pawl_error, pawl_status, struct pawl *pawl, RESULT)
{
    (void)pawl;
    return answer_give(FORMAT("{ cluster: c1, %s }", fakes.status), answer_out, diag);
}

WRAP(enum pawl_error, pawl_cluster_status, struct pawl *pawl, RESULT)
{
    (void)pawl;
    return answer_give(FORMAT("statuses: [%s]", fakes.statuses != NULL ? fakes.statuses : "{}"),
                       answer_out, diag);
}

WRAP(enum pawl_error, pawl_change_members, struct pawl *pawl, const struct pawl_members *members,
     RESULT)
{
    return change(pawl, FORMAT("set %u voters", (unsigned)members->voters), answer_out, diag);
}

WRAP(enum pawl_error, credential_locate_cluster, struct bytes status, struct connection_line *line,
     struct pawl_diag *diag)
{
    (void)status, (void)line, (void)diag;
    return PAWL_OK;
}

/* A page has two credentials, so that every list has several pages. */
WRAP(enum pawl_error, pawl_credential_list, struct pawl *pawl, const struct pawl_list *list, RESULT)
{
    size_t at =
        strtoul(arena_string(&fakes.arena, bytes_of(list->after, list->after_bytes)), NULL, 10);
    const char *page = "";
    (void)pawl;
    for (const size_t end = at + 2; at < end && at < fakes.credentials.count; at++)
        page = FORMAT("%s name: '%s',", page, fakes.credentials.at[at]);

    const char *next = at < fakes.credentials.count ? FORMAT("'%zu'", at) : "null";
    return answer_give(FORMAT("{ credentials: [%s], next: %s }", page, next), answer_out, diag);
}

WRAP(enum pawl_error, pawl_credential_create, struct pawl *pawl,
     const struct pawl_credential *given, RESULT)
{
    const char *call = FORMAT("create %s, kind %d, key %02x%02x, can %s", given->name,
                              (int)given->kind, given->key[0], given->key[1], given->can);
    for (size_t i = 0; i < given->node_count; i++)
        call = FORMAT("%s %s", call, given->nodes[i]);
    if (given->groups != NULL)
        call = FORMAT("%s, groups %s", call, given->groups);

    TRY(change(pawl, call, answer_out, diag));
    TEXTS_ADD(&fakes.arena, &fakes.credentials, "%s", given->name);
    return PAWL_OK;
}

WRAP(enum pawl_error, pawl_credential_delete, struct pawl *pawl, const char *name,
     const char *request_id, RESULT)
{
    (void)request_id;
    TRY(change(pawl, FORMAT("revoke %s", name), answer_out, diag));
    for (size_t i = 0; i < fakes.credentials.count; i++)
        if (strcmp(fakes.credentials.at[i], name) == 0)
            fakes.credentials.at[i][0] = '\0';
    return PAWL_OK;
}

WRAP(enum pawl_error, credential_extend_ask, struct pawl *pawl, const struct pawl_credential *given,
     struct pawl_diag *diag)
{
    return change(pawl, FORMAT("extend to %s, can %s", given->name, given->can), NULL, diag);
}

WRAP(enum pawl_error, serve_record_ask, struct pawl *pawl, uint64_t version, struct bytes value,
     RESULT)
{
    (void)pawl;
    if (fakes.failed_call != NULL && strcmp(fakes.failed_call, "record") == 0)
        return diag_fail(diag, fakes.failure, "the cluster says no");
    if (value.size > 0 && version != fakes.record_version)
        return PAWL_E_CONFLICT;
    if (value.size > 0) {
        fakes.record = arena_copy(&fakes.arena, value);
        fakes.record_version++;
    }

    struct buffer *answer = ARENA_NEW(&fakes.arena, struct buffer);
    pack_map(answer, 2);
    pack_pair_unsigned(answer, "version", fakes.record_version);
    pack_text(answer, "value");
    pack_value(answer, fakes.record_version > 0 ? fakes.record : value_null);
    *answer_out = (struct pawl_answer *)answer;
    return PAWL_OK;
}

WRAP(enum pawl_error, pawl_retention, struct pawl *pawl, RESULT)
{
    (void)pawl;
    return answer_give(FORMAT("rules: [%s]", fakes.retention), answer_out, diag);
}

WRAP(enum pawl_error, pawl_retention_set, struct pawl *pawl, const struct pawl_retention *rule,
     RESULT)
{
    return change(
        pawl,
        FORMAT("keep %lld, failed %lld", (long long)rule->keep_s, (long long)rule->keep_failed_s),
        answer_out, diag);
}

WRAP(enum pawl_error, retention_suspend_ask, struct pawl *pawl, const char *space, bool suspends,
     RESULT)
{
    return change(pawl, FORMAT("%s retention in %s", suspends ? "suspend" : "resume", space),
                  answer_out, diag);
}

WRAP(enum pawl_error, pawl_quota, struct pawl *pawl, const struct pawl_quota *quota, RESULT)
{
    return change(pawl, FORMAT("quota %s", quota->quota_json), answer_out, diag);
}

WRAP(enum pawl_error, pawl_limit, struct pawl *pawl, const struct pawl_limit *limit, RESULT)
{
    return change(pawl, FORMAT("limit %s %s", limit->type, limit->limits_json), answer_out, diag);
}
