/* The schedule of backups. The directory is its state: a machine makes a backup when the
 * newest one there is too old and no other is being written.
 * So machines that share a directory replace each other, and machines
 * that do not each have a complete series.
 *
 * For a bucket, the directory has the notes of this machine's jobs (programs/cli/backup/target.h).
 * So each machine starts a job in each interval, and the job looks whether it is needed. */
#ifndef PAWL_CLI_SERVE_BACKUPS_H
#define PAWL_CLI_SERVE_BACKUPS_H

#include "programs/cli/serve/status.h"

#define MOUNT_NOTE "parts/backups.mount" /* in the data directory */

struct backups {
    pthread_mutex_t mutex;
    struct backup_settings {
        char directory[4096];  /* "": there are no backups */
        char cluster[40];      /* its ID; the files of other clusters are left alone */
        char mount_note[4096]; /* a link on the own disk, to where `directory` was mounted */
        uint64_t every_s, keep, rank;
        bool is_bucket;
    } settings;
    _Atomic uint64_t newest_s;   /* 0: none */
    _Atomic uint64_t scanned_ms; /* when the last complete scan started */
    _Atomic uint64_t watched_ms; /* when the first one started; 0: there was none */
    _Atomic bool is_in_progress; /* another machine is writing a backup */
    _Atomic bool is_unmounted;
    /* This machine's first and last incomplete backup since the newest complete one; 0: none. */
    _Atomic uint64_t first_incomplete_s, incomplete_s;
};

/* Starts a thread that lists the directory and deletes old backups, so that a stalled file system
 * does not stall the supervisor. `backups` must live until the process exits. */
MUST_USE enum pawl_error backups_open(struct backups *backups, struct pawl_diag *diag);
void backups_configure(struct backups *backups, const struct backup_settings *settings);
/* Judges by the last scan, so wait for a new one after an attempt. */
bool backups_are_due(const struct backups *backups);
/* Returns whether the backups are not in order, and then describes why. */
bool backups_problem(const struct backups *backups, char *text_out, size_t size);
/* Returns how long to wait for the next attempt, when attempts have failed for `outage_s`. */
uint64_t backups_pause_s(const struct backups *backups, uint64_t outage_s);
/* Completes the command line of a job. `to` is a directory or a URL. */
void backups_add_words(const struct backups *backups, const char *to, struct arena *arena,
                       struct texts *words);

#endif
