/* The file store of a machine, as its supervisor passes it to the parts. Besides the store, the
 * data directory has:
 *
 *   parts/files.json      the settings, for commands that run on this machine
 *   parts/files.identity  a link whose target is the identity that the cluster has recorded
 *   parts/files/claim     lets the part `files` mark a new store with that identity
 *   parts/files/restored  extends that to a store with another mark
 *   parts/uploads/        files on their way to a bucket */
#ifndef PAWL_CLI_FILES_SETUP_H
#define PAWL_CLI_FILES_SETUP_H

#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"

struct file_setup {
    enum file_place {
        FILES_OFF,   /* several nodes, and no setting */
        FILES_LOCAL, /* in the data directory */
        FILES_SHARED,
        FILES_BUCKET,
    } place;
    const char *data;
    const char *directory; /* of the store, or of the uploads to a bucket */
    const char *settings;  /* the value of PAWL_FILES */
    bool is_used;          /* a local store has had a file */
};

/* What one part gets. All zeros: it uses no files. */
struct file_grant {
    const char *settings;
    const char *folder; /* that it may write; may be NULL */
};

/* Set `data` first. `section` is `files` of pawl.yaml, and `base` the directory of that file. Under
 * pawl dev, only the limits of the section count. */
void file_setup_make(struct file_setup *setup, struct arena *arena, struct bytes section,
                     const char *base, bool is_dev, size_t node_count);
/* `space` is NULL for a part that serves all namespaces. */
struct file_grant file_setup_grant(const struct file_setup *setup, struct arena *arena,
                                   const char *space);
struct file_grant file_grant_none(struct arena *arena, const char *why);

/* Creates what a part needs in the data directory. After a failure only its use of files fails. */
void file_setup_prepare(const struct file_setup *setup, const struct file_grant *grant,
                        struct arena *arena);
/* Returns whether the parts would reject files, because this machine has yet to learn which store
 * the cluster has. */
bool file_setup_lacks_identity(const struct file_setup *setup);
/* Returns whether the part `files` has work. It has none in a local store that was never used. */
bool file_setup_needs_keeper(struct file_setup *setup);
/* Returns whether the store is one that machines could confuse with another. */
bool file_setup_has_identity(const struct file_setup *setup);
/* Gives or withdraws the permission to mark a new store. */
void file_setup_allow_claim(const struct file_setup *setup, bool is_allowed, struct arena *arena);
/* A backup from before `files` was set has no identity, although its store has a mark by now. */
void file_setup_note_restore(const struct file_setup *setup, struct arena *arena);
void file_setup_publish_identity(const struct file_setup *setup, uint64_t identity,
                                 struct arena *arena);

#endif
