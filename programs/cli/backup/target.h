/* Where a new backup goes: a file, or a series in a directory or a bucket (series.h).
 *
 * The listing of a series is its only state. pawl serve has no credentials for a bucket, so the
 * command leaves it an empty file with the name of the newest backup, in the directory that
 * NOTES_VARIABLE names. */
#ifndef PAWL_CLI_BACKUP_TARGET_H
#define PAWL_CLI_BACKUP_TARGET_H

#include "programs/cli/backup/series.h"
#include "programs/common/shell/session.h"

#define NOTES_VARIABLE "PAWL_BACKUP_NOTES"

struct target {
    struct arena arena;
    enum { TARGET_FILE, TARGET_DIRECTORY, TARGET_BUCKET } kind;
    const char *place;      /* of a series; ends with a slash */
    const char *name;       /* in a series, without suffixes; otherwise the path */
    const char *recipients; /* separated by commas; NULL: the backup is not encrypted */
    struct series_rule rule;
    bool is_covered; /* --every was given, and the current interval has a backup */
};

/* Returns whether a public key of age has a wrong checksum. This needs no age, which the machine
 * that checks a pawl.yaml may not have. A key of SSH has no checksum. */
bool target_key_is_mistyped(const char *key);

/* Checks the command line. Call target_close whatever the result. */
MUST_USE enum pawl_error target_parse(struct target *target, const struct arguments *arguments,
                                      struct pawl_diag *diag);
/* Names the backup, and finds the failures that can be found before a snapshot. */
MUST_USE enum pawl_error target_open(struct target *target, struct session *session);
void target_close(struct target *target);

/* Returns whether the backup is first written to a temporary file, together with its files. */
bool target_is_staged(const struct target *target);
/* Returns the path or the URL of the new backup. */
const char *target_location(struct target *target, bool is_incomplete);

/* Loads the backup in a file, and checks every run, as pawl backup verify does. */
MUST_USE enum pawl_error target_verify(int fd, bool has_files, struct pawl_diag *diag);
/* Appends the encrypted content of a file to another one. */
MUST_USE enum pawl_error target_encrypt(struct target *target, int fd, int output_fd,
                                        struct pawl_diag *diag);
/* Uploads a file, and then deletes the expired backups. */
MUST_USE enum pawl_error target_upload(struct target *target, int fd, bool is_incomplete,
                                       struct pawl_diag *diag);
/* Deletes the expired backups of a directory. Call this after a new one has got its name. */
void target_prune_directory(const struct target *target);

#endif
