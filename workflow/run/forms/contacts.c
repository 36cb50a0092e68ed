#include "workflow/run/forms/contacts.h"

#include <assert.h>

#include "proto/memory/arena_try.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/timer_rows.h"

#define CONTACT_LIFE_US (180ull * 24 * 3600 * 1000 * 1000)

/* ---- reading ---- */

enum pawl_error contact_find(struct changes *rows, struct bytes name,
                             struct credential_row *contact_out)
{
    const enum pawl_error error =
        changes_get_row(rows, TABLE_CREDENTIAL, issued_key(rows->arena, ISSUED_CANDIDATE, name),
                        &schema_credential_row, contact_out);
    if (error != PAWL_E_NOT_FOUND)
        return error;

    return changes_get_row(rows, TABLE_CREDENTIAL, issued_key(rows->arena, ISSUED_REQUESTER, name),
                           &schema_credential_row, contact_out);
}

enum pawl_error contacts_scan(const struct changes *rows, enum issued_kind kind, size_t limit,
                              struct row *found_out, size_t *count_out)
{
    assert(kind == ISSUED_CANDIDATE || kind == ISSUED_REQUESTER);
    const struct bytes begin = issued_key(rows->arena, kind, bytes_of(NULL, 0));
    const struct bytes end = key_end(rows->arena, begin);

    return rows->view->scan(rows->view->self, TABLE_CREDENTIAL, begin, end, limit, found_out,
                            count_out);
}

enum pawl_error contact_is_backed(struct changes *rows, const struct credential_row *contact,
                                  uint64_t now_us, bool *is_backed_out)
{
    struct bytes value;
    enum pawl_error error = changes_get(rows, TABLE_CREDENTIAL, contact->issuer, &value);
    *is_backed_out = false;
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    /* A search asks for thousands of contacts, whose issuer's lists could fill its arena. */
    struct arena lists = {0};
    ARENA_SCOPED(&lists);
    struct credential_row issuer;
    error = codec_decode(&schema_credential_row, value, &lists, &issuer, NULL);
    *is_backed_out = error == PAWL_OK && issued_is_backed(contact, &issuer, now_us);
    return error;
}

/* ---- writing ---- */

/* Returns ISSUED_NONE for a person whom no task can ask. */
static enum issued_kind kind_of(const struct credential_row *person)
{
    const struct right *rights = person->rights.elements;
    enum issued_kind kind = ISSUED_NONE;
    for (size_t i = 0; i < person->rights.count; i++) {
        if (rights[i].verb == VERB_WORK || rights[i].verb == VERB_ADMIN)
            return ISSUED_CANDIDATE;
        if (rights[i].verb == VERB_REQUEST)
            kind = ISSUED_REQUESTER;
    }
    return kind;
}

/* A hash, as for the timer of the credential, from which it must differ. */
static struct id128 timer_owner(const struct credential_row *contact)
{
    return credential_session(contact->key.data, (struct id128){{1}});
}

/* Returns PAWL_E_LIMIT, and changes nothing, if there is no space for another contact. */
static enum pawl_error total_change(struct decide *decide, bool is_added)
{
    const struct bytes key = issued_key(decide->arena, ISSUED_TOTAL, bytes_of(NULL, 0));
    struct bytes value;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_CREDENTIAL, key, &value);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;

    const uint64_t total = error == PAWL_OK && value.size == 8 ? be64_get(value.data) : 0;
    if (is_added && total >= ISSUED_MAX)
        return PAWL_E_LIMIT;
    if (!is_added && total <= 1)
        return changes_delete(&decide->changes, TABLE_CREDENTIAL, key);

    uint8_t *row = arena_alloc(decide->arena, 8);
    be64_put(row, is_added ? total + 1 : total - 1);
    return changes_put(&decide->changes, TABLE_CREDENTIAL, key, bytes_of(row, 8));
}

enum pawl_error wf_contact_delete(struct decide *decide, struct bytes name)
{
    struct changes *rows = &decide->changes;
    struct credential_row contact;
    const enum pawl_error error = contact_find(rows, name, &contact);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    TRY(changes_delete(rows, TABLE_CREDENTIAL, issued_key(decide->arena, kind_of(&contact), name)));
    TRY(changes_delete(rows, TABLE_CREDENTIAL,
                       issued_key(decide->arena, ISSUED_SUBJECT, contact.subject)));
    TRY(changes_delete(
        rows, TABLE_TIMER,
        key_timer(decide->arena, contact.expires_us, timer_owner(&contact), REQUEST_TIMER_NUMBER)));
    return total_change(decide, false);
}

enum pawl_error wf_contact_delete_subject(struct decide *decide, struct bytes subject)
{
    struct bytes name;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_CREDENTIAL,
                    issued_key(decide->arena, ISSUED_SUBJECT, subject), &name);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    return wf_contact_delete(decide, name);
}

enum pawl_error wf_contact_store(struct decide *decide, const struct credential_row *issued)
{
    if (issued->kind != CREDENTIAL_PERSON)
        return PAWL_OK;

    TRY(wf_contact_delete_subject(decide, issued->subject));
    TRY(wf_contact_delete(decide, issued->name));
    if (kind_of(issued) == ISSUED_NONE)
        return PAWL_OK;

    /* A login must not fail for lack of space for its contact. */
    const enum pawl_error error = total_change(decide, true);
    if (error != PAWL_OK)
        return error == PAWL_E_LIMIT ? PAWL_OK : error;

    struct credential_row contact = *issued;
    contact.expires_us = decide->context->now_us + CONTACT_LIFE_US;
    contact.scoped_keys = bytes_of(NULL, 0);

    const struct bytes key = issued_key(decide->arena, kind_of(&contact), contact.name);
    TRY(changes_put_row(&decide->changes, TABLE_CREDENTIAL, key, &schema_credential_row, &contact,
                        false));
    TRY(changes_put(&decide->changes, TABLE_CREDENTIAL,
                    issued_key(decide->arena, ISSUED_SUBJECT, contact.subject),
                    issued_suffix(key)));
    return wf_timer_row_put(decide, contact.expires_us, timer_owner(&contact), REQUEST_TIMER_NUMBER,
                            &(struct timer_row){.kind = TIMER_CREDENTIAL, .row = key});
}
