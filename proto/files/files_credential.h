/* The part `files` has a credential only in a cluster whose file store is in use. Its name
 * therefore shows, also in a backup, that runs can refer to stored files. */
#ifndef PAWL_PROTO_FILES_CREDENTIAL_H
#define PAWL_PROTO_FILES_CREDENTIAL_H

#define CREDENTIAL_PREFIX       "serve." /* of all parts of `pawl serve` */
#define FILES_CREDENTIAL_PREFIX CREDENTIAL_PREFIX "files."

#endif
