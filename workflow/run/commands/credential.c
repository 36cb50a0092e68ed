/* CMD_CREDENTIAL and CMD_REVOKE: who may do what, in rows by the open half of a key. A name belongs
 * to one credential at a time. What has expired is deleted when the next one is made. */
#include "workflow/run/commands/credential.h"

#include "proto/base/utf8.h"
#include "proto/messages/issued.h"
#include "proto/reasons/reasons.h"
#include "proto/records/old_names_row.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/commands/issued.h"
#include "workflow/run/commands/receipt.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/request.h"
#include "workflow/time/time.h"

enum { ROWS_PER_SCAN = 64 };

/* ---- all that there are ---- */

struct found {
    size_t count;
    struct bytes key;     /* of the one with the wanted name; empty: there is none */
    struct bytes issuer;  /* the name of one that may issue the wanted name */
    struct bytes covered; /* a name that the credential to be created could issue */
};

static enum pawl_error credential_delete(struct decide *decide, struct bytes key)
{
    TRY(changes_delete(&decide->changes, TABLE_CREDENTIAL, key));
    return wf_receipt_counter_delete(decide, key);
}

static enum pawl_error look_at(struct decide *decide, const struct row *row, struct bytes name,
                               bool deletes_expired, struct found *found)
{
    struct credential_row credential;
    TRY(wf_decode(decide, &schema_credential_row, row->value, &credential));
    if (deletes_expired && credential.expires_us != 0 &&
        credential.expires_us <= decide->context->now_us)
        return credential_delete(decide, arena_copy(decide->arena, row->key));
    found->count++;
    if (rights_issue(&credential.rights, name))
        found->issuer = credential.name;
    if (decide->command->kind == CMD_CREDENTIAL &&
        rights_issue(&decide->command->credential.rights, credential.name))
        found->covered = credential.name;
    if (bytes_equal(credential.name, name))
        found->key = arena_copy(decide->arena, row->key);
    return PAWL_OK;
}

static enum pawl_error look_through(struct decide *decide, struct bytes name, bool deletes_expired,
                                    struct found *found)
{
    const struct view *view = decide->changes.view;
    struct row rows[ROWS_PER_SCAN];
    struct bytes begin = {NULL, 0};
    size_t count = ROWS_PER_SCAN;
    *found = (struct found){0};
    while (count == ROWS_PER_SCAN) {
        TRY(view->scan(view->self, TABLE_CREDENTIAL, begin, bytes_of(NULL, 0), ROWS_PER_SCAN, rows,
                       &count));
        while (count > 0 && issued_kind_of(rows[count - 1].key) != ISSUED_NONE)
            count--;
        for (size_t i = 0; i < count; i++)
            TRY(look_at(decide, &rows[i], name, deletes_expired, found));
        if (count > 0)
            begin = key_end(decide->arena, rows[count - 1].key);
    }
    return PAWL_OK;
}

enum pawl_error wf_credential_key_find(struct decide *decide, struct bytes name,
                                       struct bytes *key_out)
{
    struct found found;
    TRY(look_through(decide, name, false, &found));
    *key_out = found.key;
    return PAWL_OK;
}

/* ---- making one ---- */

/* As such: an administrator needs no token to let nodes in. */
static bool has_join(const struct list *rights)
{
    const struct right *right = rights->elements;
    for (size_t i = 0; i < rights->count; i++)
        if (right[i].verb == VERB_JOIN)
            return true;
    return false;
}

static enum pawl_error work_check(struct decide *decide)
{
    const struct msg_credential *credential = &decide->command->credential;
    const struct right *rights = credential->rights.elements;
    const struct bytes *groups = credential->groups.elements;
    struct pawl_diag *diag = &decide->decision->diag;
    bool has_work = false, has_issue = false;
    for (size_t i = 0; i < credential->rights.count; i++) {
        has_work |= rights[i].verb == VERB_WORK;
        has_issue |= rights[i].verb == VERB_ISSUE;
    }
    if (credential->groups.count > 0 && !has_work && !has_issue &&
        decide->command->verb != VERB_ISSUE)
        return diag_fail(diag, PAWL_E_INVALID, "groups need the permission work");
    if (credential->groups.count > GROUPS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a credential can have at most %d groups", GROUPS_MAX);
    for (size_t i = 0; i < credential->groups.count; i++)
        if (!utf8_is_name(groups[i]))
            return diag_fail(diag, PAWL_E_INVALID, "a group name must be 1 to %d bytes of UTF-8",
                             NAME_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error email_check(struct decide *decide)
{
    const struct bytes email = decide->command->credential.email;
    if (email.size == 0)
        return PAWL_OK;
    if (!credential_email_is_valid(email))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID,
                         "'%.*s' is not an email address, such as ada@example.com", TEXT_OF(email));

    return PAWL_OK;
}

static enum pawl_error credential_check(struct decide *decide)
{
    const struct msg_credential *credential = &decide->command->credential;
    const bool is_token = credential->kind == CREDENTIAL_TOKEN;
    struct pawl_diag *diag = &decide->decision->diag;
    TRY(email_check(decide));
    if (!utf8_is_name(credential->name))
        return diag_fail(diag, PAWL_E_INVALID, "a credential name must be 1 to %d bytes of UTF-8",
                         NAME_BYTES_MAX);
    if (credential->key.size != KEY_BYTES)
        return diag_fail(diag, PAWL_E_INVALID, "a public key must have %d bytes", KEY_BYTES);
    if (credential->kind < CREDENTIAL_PERSON || credential->kind > CREDENTIAL_TOKEN)
        return diag_fail(diag, PAWL_E_INVALID, "unknown kind of credential");
    if (credential->life_ms > INT64_MAX / 1000)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the credential's lifetime is too long; omit it for no expiry");
    const bool may_be_empty =
        decide->command->verb == VERB_ISSUE && credential->scoped_key.size == 0;
    if (credential->rights.count > 0 || !may_be_empty)
        TRY(rights_check(&credential->rights, diag));
    TRY(work_check(decide));
    if (is_token != has_join(&credential->rights) || (is_token && credential->rights.count > 1) ||
        (!is_token && credential->nodes.count > 0))
        return wf_reject(
            decide, PAWL_E_INVALID, REASON(JOIN_PERMISSION),
            "the join permission belongs only to join tokens; create a join token instead");
    return PAWL_OK;
}

static enum pawl_error answer_make(struct decide *decide, const struct credential_row *row,
                                   bool is_matched)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    pack_map(out, 2u + 2u * row->is_blocked + (row->primary_key.size > 0));
    if (row->primary_key.size > 0) {
        pack_text(out, "scoped");
        pack_bool(out, true);
    }
    if (row->is_blocked) {
        pack_text(out, "blocked");
        pack_bool(out, true);
        pack_text(out, "revoked");
        pack_bool(out, is_matched);
    }
    pack_pair_string(out, "name", row->name);
    pack_text(out, "expiresAt");
    if (row->expires_us != 0)
        time_pack(row->expires_us, out);
    else
        pack_null(out);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

/* No ordinary credential has a name that can be issued, so issuing needs no scan of them. */
static enum pawl_error prefixes_check(struct decide *decide, const struct found *found)
{
    const struct msg_credential *credential = &decide->command->credential;
    const struct bytes covered =
        rights_issue(&credential->rights, credential->name) ? credential->name : found->covered;
    struct pawl_diag *diag = &decide->decision->diag;
    if (found->issuer.size > 0)
        return diag_fail(diag, PAWL_E_EXISTS,
                         "the name \"%.*s\" is reserved for credentials that \"%.*s\" issues; "
                         "choose another name",
                         (int)credential->name.size, (const char *)credential->name.data,
                         (int)found->issuer.size, (const char *)found->issuer.data);
    if (covered.size > 0)
        return diag_fail(diag, PAWL_E_EXISTS,
                         "the permission issue covers the name of the credential \"%.*s\"; choose "
                         "another prefix",
                         (int)covered.size, (const char *)covered.data);
    return wf_issued_check_unused(decide);
}

static enum pawl_error room_find(struct decide *decide)
{
    const struct msg_credential *credential = &decide->command->credential;
    struct pawl_diag *diag = &decide->decision->diag;
    struct found found;
    struct bytes value;
    TRY(look_through(decide, credential->name, true, &found));
    if (found.key.size > 0)
        return wf_reject(
            decide, PAWL_E_EXISTS,
            REASON_WITH(decide->arena, CREDENTIAL_EXISTS, named_text("name", credential->name)),
            "the credential \"%.*s\" already exists", (int)credential->name.size,
            (const char *)credential->name.data);
    TRY(prefixes_check(decide, &found));
    if (found.count >= CREDENTIALS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "the cluster already has %d credentials; delete some first",
                         CREDENTIALS_MAX);
    const enum pawl_error error = changes_get(&decide->changes, TABLE_CREDENTIAL,
                                              arena_copy(decide->arena, credential->key), &value);
    if (error == PAWL_OK)
        return diag_fail(diag, PAWL_E_EXISTS, "another credential already has this key");
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* Its rights, as they would be given. */
static struct bytes told(struct decide *decide, const struct msg_credential *credential)
{
    const struct right *rights = credential->rights.elements;
    const size_t begin = decide->scratch->size;
    struct bytes text = {NULL, 0};
    buffer_append(decide->scratch, credential->name.data, credential->name.size);
    for (size_t i = 0; i < credential->rights.count; i++) {
        buffer_append(decide->scratch, i == 0 ? ": " : ",", i == 0 ? 2 : 1);
        right_write(&rights[i], decide->scratch);
    }
    for (size_t i = 0; i < credential->groups.count; i++) {
        const struct bytes group = ((const struct bytes *)credential->groups.elements)[i];
        const struct bytes before = bytes_string(i == 0 ? "; groups: " : ",");
        buffer_append(decide->scratch, before.data, before.size);
        buffer_append(decide->scratch, group.data, group.size);
    }
    return wf_scratch_take(decide, begin, &text) == PAWL_OK ? text : credential->name;
}

static bool keeps_grants(const struct msg_credential *given, const struct credential_row *old)
{
    const struct right *rights = old->rights.elements;
    const struct bytes *groups = old->groups.elements, *given_groups = given->groups.elements;
    bool keeps = given->groups.count == old->groups.count;
    for (size_t i = 0; keeps && i < old->groups.count; i++)
        keeps = bytes_equal(groups[i], given_groups[i]);
    for (size_t i = 0; keeps && i < old->rights.count; i++)
        keeps = rights_cover(&given->rights, &rights[i]);
    return keeps;
}

/* Gives the credential with this key more permissions and a new name. The time of its creation
 * stays, so it still backs what it has issued; that is safe only because it loses no permission.
 * Repeating this is harmless, so no request row is stored. */
static enum pawl_error credential_extend(struct decide *decide)
{
    const struct msg_credential *given = &decide->command->credential;
    const struct bytes key = arena_copy(decide->arena, given->key);
    struct pawl_diag *diag = &decide->decision->diag;
    struct credential_row row;
    struct found found;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_CREDENTIAL, key, &schema_credential_row, &row);
    if (error == PAWL_E_NOT_FOUND)
        return diag_fail(diag, error, "no credential has this key");
    TRY(error);
    if (row.kind != given->kind || !keeps_grants(given, &row))
        return diag_fail(diag, PAWL_E_CONFLICT,
                         "an extension must keep the kind, groups and permissions of a credential");

    TRY(look_through(decide, given->name, false, &found));
    if (found.key.size > 0 && !bytes_equal(found.key, key))
        return diag_fail(diag, PAWL_E_EXISTS, "another credential already has this name");
    TRY(prefixes_check(decide, &found));

    row.name = given->name;
    row.rights = given->rights;
    TRY(changes_put_row(&decide->changes, TABLE_CREDENTIAL, key, &schema_credential_row, &row,
                        false));
    TRY(wf_audit(decide, "credential-changed", told(decide, given)));
    return answer_make(decide, &row, false);
}

enum pawl_error wf_credential(struct decide *decide)
{
    const struct msg_credential *given = &decide->command->credential;
    const uint64_t now_us = decide->context->now_us;
    const struct credential_row *by = decide->context->by;
    bool is_done;
    TRY(credential_check(decide));
    if (given->is_extension)
        return credential_extend(decide);
    TRY(wf_request_answered(decide, &is_done));
    if (is_done)
        return PAWL_OK;
    TRY(room_find(decide));
    struct bytes unused;
    const enum pawl_error found =
        changes_get(&decide->changes, TABLE_META, META_REQUIRED_DEFAULTS, &unused);
    if (found != PAWL_OK && found != PAWL_E_NOT_FOUND)
        return found;
    const struct credential_row row = {.name = given->name,
                                       .kind = given->kind,
                                       .is_new = true,
                                       .rights = given->rights,
                                       .created_us = now_us,
                                       .expires_us =
                                           given->life_ms == 0 ? 0 : now_us + given->life_ms * 1000,
                                       .created_by = by != NULL ? by->name : bytes_of(NULL, 0),
                                       .nodes = given->nodes,
                                       .groups = given->groups,
                                       .email = given->email,
                                       .has_standard_names = found == PAWL_OK};
    TRY(changes_put_row(&decide->changes, TABLE_CREDENTIAL, arena_copy(decide->arena, given->key),
                        &schema_credential_row, &row, true));
    TRY(wf_audit(decide, given->kind == CREDENTIAL_TOKEN ? "token-created" : "credential-created",
                 told(decide, given)));
    TRY(answer_make(decide, &row, false));
    return wf_request_answer_keep(decide);
}

/* Repeating it is harmless, so no request row is stored. */
enum pawl_error wf_issue(struct decide *decide)
{
    struct credential_row row;
    bool is_changed;
    TRY(credential_check(decide));
    TRY(wf_issued_put(decide, &row, &is_changed));
    const struct msg_credential now = {
        .name = row.name, .rights = row.rights, .groups = row.groups};
    if (is_changed)
        TRY(wf_audit(decide, "credential-changed", told(decide, &now)));
    return answer_make(decide, &row, false);
}

/* ---- deleting one ---- */

enum pawl_error wf_revoke(struct decide *decide)
{
    const struct bytes name = decide->command->revoke.name;
    struct found found;
    bool is_done, is_blocked = false, is_matched = false;
    TRY(wf_request_answered(decide, &is_done));
    if (is_done)
        return PAWL_OK;
    if (decide->command->revoke.is_unblock) {
        TRY(wf_issued_unblock(decide, name));
    } else {
        TRY(look_through(decide, name, false, &found));
        is_blocked = found.key.size == 0;
        TRY(is_blocked ? wf_issued_block(decide, name, found.issuer.size > 0, &is_matched)
                       : credential_delete(decide, found.key));
        TRY(wf_audit(decide, is_blocked ? "credential-blocked" : "credential-deleted", name));
    }
    TRY(answer_make(decide, &(struct credential_row){.name = name, .is_blocked = is_blocked},
                    is_matched));
    return wf_request_answer_keep(decide);
}

/* ---- a token lets a node in ---- */

enum pawl_error wf_token_redeem(struct decide *decide, struct bytes key, struct id128 joined)
{
    struct credential_row row;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_CREDENTIAL, arena_copy(decide->arena, key),
                        &schema_credential_row, &row);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    if (row.kind != CREDENTIAL_TOKEN || row.nodes.count > 0 || !id128_is_none(row.joined))
        return PAWL_OK;
    row.joined = joined;
    return changes_put_row(&decide->changes, TABLE_CREDENTIAL, arena_copy(decide->arena, key),
                           &schema_credential_row, &row, false);
}
