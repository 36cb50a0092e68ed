/* Making a credential: the secret half of its key is drawn here and goes into what its holder gets,
 * a connection line or a join token. The cluster is told the open half only.
 */
#ifndef PAWL_CLI_CREDENTIAL_H
#define PAWL_CLI_CREDENTIAL_H

#include "programs/common/admin/credentials.h"
#include "programs/common/shell/session.h"

/* name NULL: one is drawn that begins with `kind`. Asks the cluster for its key and addresses. */
MUST_USE enum pawl_error credential_draw(struct session *session, const char *name,
                                         const char *kind, struct new_credential *credential_out);
/* What commands on credentials and on tokens share: a session around one, a table, a deletion by
 * name, which is the last word. */
enum exit_code with_session(const struct arguments *arguments,
                            enum exit_code (*run)(struct session *session));
void credentials_print(struct bytes answer);
enum exit_code credential_delete(struct session *session);

/* A new cluster's answer to init: whoever asked becomes its administrator, by a context. Where that
 * is not possible he is told, and the cluster is there all the same. */
void administrator_begin(struct session *session);

/* --ttl in milliseconds; without it `usual`. */
uint64_t credential_life_ms(const struct arguments *arguments, uint64_t usual_ms);

#endif
