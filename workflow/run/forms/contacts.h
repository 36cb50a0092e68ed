/* Contacts: the people who have logged in through single sign-on.
 *
 * Such a person's credential ends with the session, but a task must reach the person between
 * sessions. Each login therefore stores a copy of the credential under a key that no node consults
 * to authenticate a client.
 *
 * A name and a subject each have at most one contact, and each contact has a timer that deletes it.
 * Those who can only submit requests are stored apart, so that a search of groups skips them.
 *
 * For example, Ada logs in on Monday for eight hours. A task for her group opens on Thursday, and
 * its notice goes to the address that she had on Monday.
 */
#ifndef PAWL_WORKFLOW_RUN_FORMS_CONTACTS_H
#define PAWL_WORKFLOW_RUN_FORMS_CONTACTS_H

#include "proto/messages/issued.h"
#include "workflow/run/decision/decide.h"

/* Replaces the contacts with the name or the subject of a credential that has just been issued. */
MUST_USE enum pawl_error wf_contact_store(struct decide *decide,
                                          const struct credential_row *issued);
/* These do nothing if there is no such contact. */
MUST_USE enum pawl_error wf_contact_delete(struct decide *decide, struct bytes name);
MUST_USE enum pawl_error wf_contact_delete_subject(struct decide *decide, struct bytes subject);

/* Returns PAWL_E_NOT_FOUND if the name has no contact. */
MUST_USE enum pawl_error contact_find(struct changes *rows, struct bytes name,
                                      struct credential_row *contact_out);
/* Reads the first contacts of the kind ISSUED_CANDIDATE or ISSUED_REQUESTER. */
MUST_USE enum pawl_error contacts_scan(const struct changes *rows, enum issued_kind kind,
                                       size_t limit, struct row *found_out, size_t *count_out);
/* Finds out whether the issuer of a contact, or of an issued credential, still exists. */
MUST_USE enum pawl_error contact_is_backed(struct changes *rows,
                                           const struct credential_row *contact, uint64_t now_us,
                                           bool *is_backed_out);

#endif
