/* The store as a whole: its identity, its small objects, and the deletion of files. The errors are
 * those of store.h, and backend.h lists the keys. */
#ifndef PAWL_FILES_UPKEEP_H
#define PAWL_FILES_UPKEEP_H

#include "programs/common/files/backend.h"
#include "programs/common/files/store.h"

/* Fails unless the store can be reached, and is that of the cluster. */
MUST_USE enum pawl_error file_store_check(struct file_store *store, struct pawl_diag *diag);
/* Marks the store as that of the cluster, unless it has another mark and `is_forced` is false. */
MUST_USE enum pawl_error file_store_claim(struct file_store *store, bool is_forced,
                                          struct pawl_diag *diag);

/* A note is a small object in a namespace. A missing one is PAWL_E_NOT_FOUND, without a message. */
MUST_USE enum pawl_error file_note_read(struct file_store *store, const char *space,
                                        const char *name, struct buffer *out,
                                        struct pawl_diag *diag);
MUST_USE enum pawl_error file_note_write(struct file_store *store, const char *space,
                                         const char *name, struct bytes text,
                                         struct pawl_diag *diag);

/* Lists the objects of a namespace or, if `space` is "", all objects. */
MUST_USE enum pawl_error file_store_list(struct file_store *store, const char *space,
                                         object_visitor visit, void *user, struct pawl_diag *diag);
/* Returns PAWL_E_CONFLICT, and keeps the object, if it was stored after `until_s`. */
MUST_USE enum pawl_error file_store_remove(struct file_store *store, const char *key,
                                           uint64_t until_s, struct pawl_diag *diag);
/* Deletes a file, whatever mentions it. */
MUST_USE enum pawl_error file_store_erase(struct file_store *store,
                                          const struct file_reference *reference,
                                          struct pawl_diag *diag);

/* Returns what an object counts for in the limit of its namespace. */
uint64_t file_charged_bytes(const struct object_entry *entry);
uint64_t file_store_space_bytes_max(const struct file_store *store);
/* Returns how much can be written to the local disk before it counts as nearly full. */
uint64_t file_store_room_bytes(const struct file_store *store);

/* For this folder. */
MUST_USE enum pawl_error draft_append(struct object_draft *draft, struct bytes data,
                                      struct pawl_diag *diag);
void draft_discard(struct object_draft *draft);
bool file_store_records_erasures(const struct file_store *store);
enum pawl_error file_missing(const char *key, struct pawl_diag *diag);

#endif
