#include "workflow/run/forms/claim.h"

#include "workflow/run/forms/contacts.h"

/* A person who has only signed out keeps the claim. */
static enum pawl_error contact_holds(struct changes *rows, struct bytes name, uint64_t now_us,
                                     bool *holds_out)
{
    struct credential_row contact;
    const enum pawl_error error = contact_find(rows, name, &contact);
    *holds_out = false;
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return contact_is_backed(rows, &contact, now_us, holds_out);
}

enum pawl_error claimant_find(struct changes *rows, const struct human_task *task, uint64_t now_us,
                              struct bytes *name_out)
{
    struct credential_row row;
    *name_out = task->by;
    if (task->claimant_key.size == 0)
        return PAWL_OK;

    const enum pawl_error error =
        changes_get_row(rows, TABLE_CREDENTIAL, task->claimant_key, &schema_credential_row, &row);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);

    bool holds = error == PAWL_OK && !row.is_blocked && !credential_has_expired(&row, now_us);
    if (error == PAWL_E_NOT_FOUND && issued_kind_of(task->claimant_key) == ISSUED_BY_NAME)
        TRY(contact_holds(rows, task->by, now_us, &holds));
    if (!holds)
        *name_out = bytes_of(nullptr, 0);
    return PAWL_OK;
}
