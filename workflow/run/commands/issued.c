#include "workflow/run/commands/issued.h"

#include "proto/base/utf8.h"
#include "proto/messages/issued.h"
#include "proto/reasons/reasons.h"
#include "workflow/run/commands/receipt.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"
#include "workflow/run/forms/contacts.h"

#define SHOWN(text) (int)(text).size, (const char *)(text).data

static const struct bytes nothing;

/* ---- rows ---- */

/* An absent row is returned as all zeros. */
static enum pawl_error row_get(struct decide *decide, struct bytes row_key,
                               struct credential_row *row_out)
{
    const enum pawl_error error = changes_get_row(&decide->changes, TABLE_CREDENTIAL, row_key,
                                                  &schema_credential_row, row_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    *row_out = (struct credential_row){0};
    return PAWL_OK;
}

static enum pawl_error row_put(struct decide *decide, struct bytes row_key,
                               const struct credential_row *row)
{
    return changes_put_row(&decide->changes, TABLE_CREDENTIAL, row_key, &schema_credential_row, row,
                           false);
}

static struct bytes name_key(struct decide *decide, struct bytes name)
{
    return issued_key(decide->arena, ISSUED_BY_NAME, name);
}

/* Returns the credential with this name, its block, or all zeros. */
static enum pawl_error find_by_name(struct decide *decide, struct bytes name,
                                    struct credential_row *row_out)
{
    TRY(row_get(decide, name_key(decide, name), row_out));
    if (row_out->key.size == 0)
        return PAWL_OK;
    return row_get(decide, issued_key_of(decide->arena, row_out->key), row_out);
}

static enum pawl_error count_change(struct decide *decide, bool is_added)
{
    const struct bytes key = issued_key(decide->arena, ISSUED_COUNT, nothing);
    struct bytes value;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_CREDENTIAL, key, &value);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;
    const uint64_t count = error == PAWL_OK && value.size == 8 ? be64_get(value.data) : 0;
    if (is_added && count >= ISSUED_MAX)
        return diag_fail(
            &decide->decision->diag, PAWL_E_LIMIT,
            "the cluster already has %d issued credentials; give them shorter lifetimes",
            ISSUED_MAX);
    if (!is_added && count <= 1)
        return changes_delete(&decide->changes, TABLE_CREDENTIAL, key);
    uint8_t *row = arena_alloc(decide->arena, 8);
    be64_put(row, is_added ? count + 1 : count - 1);
    return changes_put(&decide->changes, TABLE_CREDENTIAL, key, bytes_of(row, 8));
}

/* A hash, so that an issuer cannot choose a key whose timer replaces another timer. */
static struct id128 timer_owner(const struct credential_row *row)
{
    return credential_session(row->key.data, (struct id128){{0}});
}

static enum pawl_error timer_delete(struct decide *decide, const struct credential_row *row)
{
    return changes_delete(
        &decide->changes, TABLE_TIMER,
        key_timer(decide->arena, row->expires_us, timer_owner(row), REQUEST_TIMER_NUMBER));
}

static enum pawl_error key_remove(struct decide *decide, const struct credential_row *row)
{
    TRY(changes_delete(&decide->changes, TABLE_CREDENTIAL, issued_key_of(decide->arena, row->key)));
    TRY(timer_delete(decide, row));
    return wf_receipt_counter_delete(decide, row->key);
}

/* Stores the row and its timer. `old` is the row that it extends, or NULL. */
static enum pawl_error key_store(struct decide *decide, struct credential_row *row,
                                 const struct credential_row *old)
{
    if (old != NULL) {
        row->created_us = old->created_us;
        row->ended_logins = old->ended_logins;
        row->expires_us = old->expires_us > row->expires_us ? old->expires_us : row->expires_us;
    }
    TRY(row_put(decide, issued_key_of(decide->arena, row->key), row));
    if (old != NULL)
        TRY(timer_delete(decide, old));
    return wf_timer_row_put(decide, row->expires_us, timer_owner(row), REQUEST_TIMER_NUMBER,
                            &(struct timer_row){.kind = TIMER_CREDENTIAL, .row = row->key});
}

/* Removes the key from `scoped_keys`, and then appends it if `is_kept`. */
static enum pawl_error scoped_keys_update(struct decide *decide, struct credential_row *primary,
                                          struct bytes key, bool is_kept)
{
    const struct bytes old = primary->scoped_keys;
    uint8_t *keys = arena_room(decide->arena, old.size + KEY_BYTES);
    size_t size = 0;
    for (size_t at = 0; at < old.size; at += KEY_BYTES) {
        memcpy(keys + size, old.data + at, KEY_BYTES);
        size += bytes_equal(bytes_of(keys + size, KEY_BYTES), key) ? 0 : KEY_BYTES;
    }
    if (is_kept) {
        memcpy(keys + size, key.data, KEY_BYTES);
        size += KEY_BYTES;
    }
    primary->scoped_keys = bytes_of(keys, size);
    /* The first is not counted, so that a service takes one of ISSUED_MAX. */
    return size == old.size || size == 0 || old.size == 0 ? PAWL_OK : count_change(decide, is_kept);
}

/* The caller stores or removes `primary`. */
static enum pawl_error scoped_remove(struct decide *decide, struct credential_row *primary,
                                     const uint8_t key[KEY_BYTES])
{
    struct credential_row row;
    TRY(row_get(decide, issued_key_of(decide->arena, bytes_of(key, KEY_BYTES)), &row));
    if (row.key.size != KEY_BYTES || !bytes_equal(row.primary_key, primary->key))
        return PAWL_E_CORRUPT;
    TRY(key_remove(decide, &row));
    return scoped_keys_update(decide, primary, row.key, false);
}

static enum pawl_error credential_remove(struct decide *decide, const struct credential_row *row)
{
    struct credential_row primary = *row;
    if (row->primary_key.size > 0) {
        const struct bytes row_key = issued_key_of(decide->arena, row->primary_key);
        TRY(row_get(decide, row_key, &primary));
        TRY(scoped_remove(decide, &primary, row->key.data));
        return row_put(decide, row_key, &primary);
    }
    while (primary.scoped_keys.size > 0)
        TRY(scoped_remove(decide, &primary, primary.scoped_keys.data));
    TRY(changes_delete(&decide->changes, TABLE_CREDENTIAL, name_key(decide, row->name)));
    TRY(count_change(decide, false));
    return key_remove(decide, row);
}

/* ---- what an issuer may grant ---- */

static bool has_group(const struct list *groups, struct bytes group,
                      bool (*matches)(struct bytes own, struct bytes group))
{
    const struct bytes *own = groups->elements;
    for (size_t i = 0; i < groups->count; i++)
        if (matches(own[i], group))
            return true;
    return false;
}

static enum pawl_error grant_check(struct decide *decide, const struct credential_row *issuer)
{
    const struct msg_credential *given = &decide->command->credential;
    const struct right *rights = given->rights.elements;
    const struct bytes *groups = given->groups.elements;
    struct pawl_diag *diag = &decide->decision->diag;
    if (!rights_issue(&issuer->rights, given->name))
        return rights_refuse(issuer->name, VERB_ISSUE, nothing, given->name, diag);
    if (given->subject.size != SUBJECT_BYTES)
        return diag_fail(diag, PAWL_E_INVALID, "a subject must have %d bytes", SUBJECT_BYTES);
    if (given->scoped_key.size != 0 && given->scoped_key.size != KEY_BYTES)
        return diag_fail(diag, PAWL_E_INVALID, "a public key must have %d bytes", KEY_BYTES);
    if (given->life_ms == 0 || given->life_ms > ISSUED_LIFE_MS_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "an issued credential must expire within 30 days");
    for (size_t i = 0; i < given->rights.count; i++) {
        const struct right *right = &rights[i];
        if (right->verb == VERB_ISSUE || right->verb == VERB_JOIN)
            return diag_fail(diag, PAWL_E_FORBIDDEN,
                             "an issued credential cannot have the permission %s",
                             verb_rule(right->verb)->text);
        if (!rights_cover(&issuer->rights, right))
            return rights_refuse(issuer->name, (enum verb)right->verb, right->namespace_name,
                                 right->type, diag);
    }
    for (size_t i = 0; i < given->groups.count; i++)
        if (!has_group(&issuer->groups, groups[i], pattern_matches))
            return diag_fail(diag, PAWL_E_FORBIDDEN,
                             "the credential \"%.*s\" was not given the group \"%.*s\"",
                             SHOWN(issuer->name), SHOWN(groups[i]));
    return PAWL_OK;
}

static enum pawl_error block_check(struct decide *decide, const struct credential_row *named)
{
    const struct msg_credential *given = &decide->command->credential;
    struct bytes name = named->name;
    const enum pawl_error error =
        named->is_blocked
            ? PAWL_OK
            : changes_get(&decide->changes, TABLE_CREDENTIAL,
                          issued_key(decide->arena, ISSUED_BLOCKED, given->subject), &name);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, CREDENTIAL_BLOCKED, named_text("name", name)),
                     "the credential \"%.*s\" is blocked; ask an administrator to unblock it",
                     SHOWN(name));
}

static enum pawl_error unblock_count_get(struct decide *decide, struct bytes subject,
                                         uint64_t *count_out)
{
    struct bytes value;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_CREDENTIAL,
                    issued_key(decide->arena, ISSUED_UNBLOCKS, subject), &value);

    *count_out = error == PAWL_OK && value.size == 8 ? be64_get(value.data) : 0;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* The key of an earlier generation may have been stolen, and must not become valid again. */
static enum pawl_error generation_check(struct decide *decide)
{
    const struct msg_credential *given = &decide->command->credential;
    uint64_t count;
    if (given->generation == 0)
        return PAWL_OK;

    TRY(unblock_count_get(decide, given->subject, &count));
    if (given->generation == count + 1)
        return PAWL_OK;
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, CREDENTIAL_KEY_REVOKED, named_number("generation", count + 1)),
        "cannot issue \"%.*s\": a block has revoked this key; derive one for generation %llu",
        SHOWN(given->name), (unsigned long long)count + 1);
}

/* Returns PAWL_E_EXISTS unless the caller may replace `old`, which has the same name or key. */
static enum pawl_error replacement_check(struct decide *decide, const struct credential_row *old,
                                         const char *shared)
{
    const struct command_context *context = decide->context;
    const struct msg_credential *given = &decide->command->credential;
    struct credential_row issuer;
    if (old->key.size == 0 || credential_has_expired(old, context->now_us))
        return PAWL_OK;
    TRY(row_get(decide, old->issuer, &issuer));
    const bool is_foreign = !rights_issue(&context->by->rights, old->name) ||
                            (!bytes_equal(old->issuer, context->by_key) && issuer.name.size > 0 &&
                             issued_is_backed(old, &issuer, context->now_us));
    if (!is_foreign && bytes_equal(old->subject, given->subject))
        return PAWL_OK;
    return diag_fail(&decide->decision->diag, PAWL_E_EXISTS,
                     "cannot issue \"%.*s\": another %s holds the %s", SHOWN(given->name),
                     is_foreign ? "issuer" : "subject", shared);
}

static enum pawl_error key_reject(struct decide *decide)
{
    return diag_fail(&decide->decision->diag, PAWL_E_EXISTS,
                     "another credential already has this key");
}

static enum pawl_error ordinary_key_check(struct decide *decide, struct bytes key)
{
    const struct view *view = decide->changes.view;
    const struct bytes half = bytes_of(key.data, KEY_HALF_BYTES);
    struct row row;
    size_t count;
    TRY(view->scan(view->self, TABLE_CREDENTIAL, half, key_end(decide->arena, half), 1, &row,
                   &count));
    return count == 0 ? PAWL_OK : key_reject(decide);
}

/* ---- issuing ---- */

/* Returns whether `a` has every permission and group of `b`. */
static bool includes(const struct credential_row *a, const struct credential_row *b)
{
    const struct right *rights = b->rights.elements;
    const struct bytes *groups = b->groups.elements;
    bool is_so = true;
    for (size_t i = 0; i < b->rights.count; i++)
        is_so &= rights_cover(&a->rights, &rights[i]);
    for (size_t i = 0; i < b->groups.count; i++)
        is_so &= has_group(&a->groups, groups[i], bytes_equal);
    return is_so;
}

static struct credential_row row_of_command(struct decide *decide)
{
    const struct command_context *context = decide->context;
    const struct msg_credential *given = &decide->command->credential;
    return (struct credential_row){.name = given->name,
                                   .kind = given->kind,
                                   .is_new = true,
                                   .rights = given->rights,
                                   .created_us = context->now_us,
                                   .expires_us = context->now_us + given->life_ms * 1000,
                                   .created_by = context->by->name,
                                   .groups = given->groups,
                                   .email = given->email,
                                   .key = given->key,
                                   .subject = given->subject,
                                   .issuer = context->by_key,
                                   .issuer_created_us = context->by->created_us};
}

/* Removes the credentials that have the name and the key of `row`, and claims both. */
static enum pawl_error name_claim(struct decide *decide, const struct credential_row *row,
                                  const struct credential_row *named,
                                  const struct credential_row *keyed)
{
    TRY(ordinary_key_check(decide, row->key));
    if (named->key.size > 0)
        TRY(credential_remove(decide, named));
    if (keyed->key.size > 0 && !bytes_equal(keyed->key, named->key))
        TRY(credential_remove(decide, keyed));
    TRY(count_change(decide, true));
    return row_put(decide, name_key(decide, row->name), &(struct credential_row){.key = row->key});
}

static bool grants_differ(const struct credential_row *a, const struct credential_row *b)
{
    return !includes(a, b) || !includes(b, a);
}

/* A scoped credential extends its primary one, but must not revive permissions that have expired,
 * or whose issuer is gone. */
static void own_grant_keep(const struct decide *decide, const struct credential_row *old,
                           struct credential_row *primary)
{
    const uint64_t expires_us = old->own_expires_us != 0 ? old->own_expires_us : old->expires_us;
    if (old->rights.count == 0 || expires_us <= decide->context->now_us ||
        !issued_share_issuer(old, primary))
        return;
    primary->kind = old->kind;
    primary->rights = old->rights;
    primary->groups = old->groups;
    primary->email = old->email;
    primary->own_expires_us = expires_us;
}

/* Turns `row` into the command's scoped credential, and stores it and its primary one. `extended`
 * is the previous row of the primary credential, or NULL. */
static enum pawl_error scoped_put(struct decide *decide, struct credential_row *row,
                                  const struct credential_row *extended, bool *is_changed_out)
{
    struct credential_row primary = *row, old;
    primary.rights = primary.groups = (struct list){NULL, 0};
    if (extended != NULL)
        own_grant_keep(decide, extended, &primary);
    row->key = decide->command->credential.scoped_key;
    row->primary_key = primary.key;
    row->scoped_keys = nothing;
    TRY(row_get(decide, issued_key_of(decide->arena, row->key), &old));
    const bool is_new = old.key.size == 0;
    if (is_new ? memcmp(row->key.data, primary.key.data, KEY_HALF_BYTES) == 0
               : !bytes_equal(old.key, row->key) || !bytes_equal(old.primary_key, primary.key))
        return key_reject(decide);
    *is_changed_out =
        is_new ? *is_changed_out || primary.scoped_keys.size > 0 : grants_differ(&old, row);
    if (is_new)
        TRY(ordinary_key_check(decide, row->key));
    if (is_new && primary.scoped_keys.size / KEY_BYTES == SCOPED_MAX)
        TRY(scoped_remove(decide, &primary, primary.scoped_keys.data));
    TRY(scoped_keys_update(decide, &primary, row->key, true));
    TRY(key_store(decide, row, is_new ? NULL : &old));
    return key_store(decide, &primary, extended);
}

static enum pawl_error primary_disable(struct decide *decide, struct credential_row *row,
                                       bool *is_changed_out)
{
    *is_changed_out =
        row->rights.count > 0 && !credential_has_expired(row, decide->context->now_us);
    row->rights = row->groups = (struct list){NULL, 0};
    return *is_changed_out ? row_put(decide, issued_key_of(decide->arena, row->key), row) : PAWL_OK;
}

enum pawl_error wf_issued_put(struct decide *decide, struct credential_row *row_out,
                              bool *is_changed_out)
{
    struct credential_row *row = row_out, named, keyed;
    if (decide->context->by == NULL)
        return PAWL_E_FORBIDDEN;
    TRY(grant_check(decide, decide->context->by));
    TRY(generation_check(decide));
    *row = row_of_command(decide);
    TRY(row_get(decide, issued_key_of(decide->arena, row->key), &keyed));
    if (keyed.primary_key.size > 0)
        return key_reject(decide);
    TRY(replacement_check(decide, &keyed, "key"));
    if (row->rights.count == 0) {
        TRY(wf_contact_delete_subject(decide, row->subject));
        *row = keyed;
        return primary_disable(decide, row, is_changed_out);
    }
    TRY(find_by_name(decide, row->name, &named));
    TRY(block_check(decide, &named));
    /* With a new name, a person could approve what that person requested under the old one. */
    if (keyed.key.size > 0 && !credential_has_expired(&keyed, decide->context->now_us)) {
        row->name = keyed.name;
        named = keyed;
    }
    TRY(replacement_check(decide, &named, "name"));

    const struct credential_row *old = named.key.size > 0 ? &named : &keyed;
    const bool is_same_subject = bytes_equal(old->subject, row->subject);
    const struct credential_row *extended =
        is_same_subject && bytes_equal(named.key, row->key) ? old : NULL;
    *is_changed_out = is_same_subject && old->rights.count > 0 && grants_differ(old, row);
    if (extended != NULL)
        row->scoped_keys = extended->scoped_keys;
    else
        TRY(name_claim(decide, row, &named, &keyed));
    if (decide->command->credential.scoped_key.size > 0)
        return scoped_put(decide, row, extended, is_changed_out);
    TRY(wf_contact_store(decide, row));
    return key_store(decide, row, extended);
}

enum pawl_error wf_issued_check_unused(struct decide *decide)
{
    const struct msg_credential *given = &decide->command->credential;
    struct credential_row row;
    TRY(find_by_name(decide, given->name, &row));
    if (row.name.size > 0)
        return diag_fail(&decide->decision->diag, PAWL_E_EXISTS,
                         "the name \"%.*s\" is %s; choose another name", SHOWN(given->name),
                         row.is_blocked ? "blocked" : "held by an issued credential");
    TRY(row_get(decide, issued_key_of(decide->arena, given->key), &row));
    return row.name.size == 0 ? PAWL_OK : key_reject(decide);
}

enum pawl_error wf_issued_expire(struct decide *decide, struct bytes key)
{
    struct credential_row row = {0};
    if (issued_kind_of(key) != ISSUED_NONE)
        TRY(wf_contact_delete(decide, issued_suffix(key)));
    else
        TRY(row_get(decide, issued_key_of(decide->arena, key), &row));
    if (credential_has_expired(&row, decide->context->now_us))
        TRY(credential_remove(decide, &row));
    return changes_delete(&decide->changes, TABLE_TIMER,
                          arena_copy(decide->arena, decide->command->timer_key));
}

/* ---- blocking ---- */

enum pawl_error wf_issued_block(struct decide *decide, struct bytes name, bool is_reserved,
                                bool *is_matched_out)
{
    const struct credential_row *by = decide->context->by;
    struct credential_row old = {0};
    if (utf8_is_name(name))
        TRY(find_by_name(decide, name, &old));
    if (old.name.size == 0 && !(is_reserved && utf8_is_name(name)))
        return wf_reject(decide, PAWL_E_NOT_FOUND,
                         REASON_WITH(decide->arena, CREDENTIAL_NOT_FOUND, named_text("name", name)),
                         "there is no credential \"%.*s\"", SHOWN(name));
    *is_matched_out = old.subject.size > 0;
    if (old.is_blocked)
        return PAWL_OK;
    TRY(wf_contact_delete(decide, name));
    if (old.key.size > 0) {
        TRY(credential_remove(decide, &old));
        TRY(wf_contact_delete_subject(decide, old.subject));
        TRY(changes_put(&decide->changes, TABLE_CREDENTIAL,
                        issued_key(decide->arena, ISSUED_BLOCKED, old.subject),
                        arena_copy(decide->arena, name)));
    }
    return row_put(decide, name_key(decide, name),
                   &(struct credential_row){.name = name,
                                            .kind = old.kind != 0 ? old.kind : CREDENTIAL_PERSON,
                                            .created_us = decide->context->now_us,
                                            .created_by = by != NULL ? by->name : nothing,
                                            .subject = old.subject,
                                            .is_blocked = true});
}

static enum pawl_error generation_advance(struct decide *decide, struct bytes subject)
{
    uint64_t count;
    if (subject.size == 0)
        return PAWL_OK;
    TRY(unblock_count_get(decide, subject, &count));

    uint8_t *row = arena_alloc(decide->arena, 8);
    be64_put(row, count + 1);
    return changes_put(&decide->changes, TABLE_CREDENTIAL,
                       issued_key(decide->arena, ISSUED_UNBLOCKS, subject), bytes_of(row, 8));
}

enum pawl_error wf_issued_unblock(struct decide *decide, struct bytes name)
{
    struct credential_row block = {0};
    struct bytes blocked;
    if (utf8_is_name(name))
        TRY(find_by_name(decide, name, &block));
    if (!block.is_blocked)
        return diag_fail(&decide->decision->diag, PAWL_E_NOT_FOUND,
                         "the name \"%.*s\" is not blocked", SHOWN(name));
    TRY(changes_delete(&decide->changes, TABLE_CREDENTIAL, name_key(decide, name)));
    const struct bytes subject = issued_key(decide->arena, ISSUED_BLOCKED, block.subject);
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_CREDENTIAL, subject, &blocked);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;
    if (error == PAWL_OK && bytes_equal(blocked, name))
        TRY(changes_delete(&decide->changes, TABLE_CREDENTIAL, subject));
    TRY(generation_advance(decide, block.subject));
    return wf_audit(decide, "credential-unblocked", name);
}
