/* The store that holds the bytes of files: a directory or a bucket, which the programs of a
 * machine use directly. Every function may block, and any thread may call it. A reader or a writer
 * belongs to one thread at a time.
 *
 * Each error comes with a message for the user:
 *
 *   PAWL_E_UNSUPPORTED  no store is configured
 *   PAWL_E_NOT_READY    the store cannot be reached, or is not that of the cluster; retryable
 *   PAWL_E_DISK_FULL    the disk is nearly full; retryable
 *   PAWL_E_QUOTA        the namespace is full
 *   PAWL_E_LIMIT        the file is too large
 *   PAWL_E_FORBIDDEN    the reference belongs to another namespace
 *   PAWL_E_NOT_FOUND    the file was deleted, or never stored
 *   PAWL_E_CORRUPT      the bytes do not match the reference
 */
#ifndef PAWL_FILES_STORE_H
#define PAWL_FILES_STORE_H

#include "programs/common/files/reference.h"

#define FILE_SIZE_UNKNOWN UINT64_MAX

struct file_store;
struct file_reader;
struct file_writer;

/* Reads the variable PAWL_FILES and removes it, so call this before the process has threads. Does
 * not touch the store. Without the variable it succeeds, and every use is PAWL_E_UNSUPPORTED. */
MUST_USE enum pawl_error file_store_open(struct file_store **out, struct pawl_diag *diag);
/* Accepts NULL. */
void file_store_close(struct file_store *store);

/* Fails unless the file exists, in the namespace `space`. Reading from offset 0 verifies it. */
MUST_USE enum pawl_error file_reader_open(struct file_store *store, const char *space,
                                          const struct file_reference *reference, uint64_t offset,
                                          struct file_reader **out, struct pawl_diag *diag);
/* Returns the size of the whole file. */
uint64_t file_reader_size(const struct file_reader *reader);
/* Reads up to `capacity` bytes; 0 means the end. The call that would return the last bytes of a
 * corrupt file fails instead, so a receiver never gets all of it. */
MUST_USE enum pawl_error file_reader_read(struct file_reader *reader, void *data, size_t capacity,
                                          size_t *size_out, struct pawl_diag *diag);
/* Continues at an offset. Offset 0 restarts the verification, and any other ends it. */
void file_reader_seek(struct file_reader *reader, uint64_t offset);
/* Accepts NULL. */
void file_reader_close(struct file_reader *reader);

/* Fails if the store is unusable or full. `size` is FILE_SIZE_UNKNOWN, or what is announced. */
MUST_USE enum pawl_error file_writer_open(struct file_store *store, const char *space,
                                          uint64_t size, struct file_writer **out,
                                          struct pawl_diag *diag);
/* Binds the ID to the credential that uploads the file, so that it can submit it in a form. */
void file_writer_set_owner(struct file_writer *writer, struct bytes credential);
/* Checks the limits for a size that was announced after the writer was opened. */
MUST_USE enum pawl_error file_writer_expect(struct file_writer *writer, uint64_t size,
                                            struct pawl_diag *diag);
MUST_USE enum pawl_error file_writer_write(struct file_writer *writer, struct bytes data,
                                           struct pawl_diag *diag);
/* Makes the file durable. Equal bytes get equal IDs. `name` and `type` may be any bytes. */
MUST_USE enum pawl_error file_writer_commit(struct file_writer *writer, struct bytes name,
                                            struct bytes type, struct file_reference *out,
                                            struct pawl_diag *diag);
/* Leaves nothing of a file that was not committed. Accepts NULL. */
void file_writer_close(struct file_writer *writer);

/* Stores bytes that are in memory. */
MUST_USE enum pawl_error file_store_put(struct file_store *store, const char *space,
                                        struct bytes data, struct bytes name, struct bytes type,
                                        struct file_reference *out, struct pawl_diag *diag);

#endif
