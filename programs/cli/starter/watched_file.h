/* Checks and deploys one of the files that `pawl dev` watches. */
#ifndef PAWL_CLI_STARTER_WATCHED_FILE_H
#define PAWL_CLI_STARTER_WATCHED_FILE_H

#include "programs/common/shell/command.h"
#include "proto/base/limits.h"
#include "runtime/file.h"

enum watched_state {
    WATCHED_CHANGING,
    WATCHED_SAVED,    /* must be read */
    WATCHED_INVALID,  /* waits for the next save */
    WATCHED_VALID,    /* must be deployed */
    WATCHED_AFFECTED, /* must be deployed again, because another file may be its child or twin */
    WATCHED_REJECTED,
    WATCHED_DEPLOYED,
};

struct watched_file {
    struct watched_file *next;
    enum watched_state state;
    struct file_version version;
    uint32_t missed_scans;
    bool is_strict; /* a warning prevents its deployment */
    char namespace_name[NAME_BYTES_MAX + 1];
    /* These two are of the last valid save, and empty before it. */
    char name[NAME_BYTES_MAX + 1], written_version[NAME_BYTES_MAX + 1];
    struct buffer source;
    struct buffer valid_source; /* of the last valid save, with which the next is compared */
    char path[];
};

struct project {
    const struct arguments *arguments;
    const char *connection;
    struct watched_file *files;
    bool are_schedules_checked; /* since a definition last lost a file */
    bool has_started;           /* the banner reports the deployments before that */
};

struct watched_file *watched_file_new(const char *namespace_name, const char *path);
/* Frees a file that has left the project's list. */
void watched_file_remove(struct project *project, struct watched_file *file);
void watched_file_read(struct project *project, struct watched_file *file);
/* Leaves the state unchanged while the cluster is unavailable, or its version has yet to rise. */
void watched_file_deploy(const struct project *project, struct watched_file *file);

#endif
