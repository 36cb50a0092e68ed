/* Keeps private keys out of error messages, which end up in logs. */
#ifndef PAWL_PROTO_MESSAGES_REDACT_H
#define PAWL_PROTO_MESSAGES_REDACT_H

/* Replaces the secret of each connection string and the body of each join token in `text` with
 * "***", in place. Secrets that are cut short are replaced too. */
void secrets_redact(char *text);

#endif
