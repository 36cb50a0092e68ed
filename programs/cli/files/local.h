/* The file store as a command finds it: on the machine that the command's connection leads to. */
#ifndef PAWL_CLI_FILES_LOCAL_H
#define PAWL_CLI_FILES_LOCAL_H

#include "programs/common/shell/command.h"
#include "proto/base/arena.h"

/* Returns the data directory of the node whose socket the command uses, or NULL. */
const char *local_data_find(const struct arguments *arguments, struct arena *arena);
/* Returns PAWL_FILES if that is set, or else the settings of the supervisor whose socket, or whose
 * connection under pawl dev, the command uses. Returns NULL for any other connection. */
const char *local_files_find(const struct arguments *arguments, struct arena *arena);

struct local_store {
    enum local_kind {
        STORE_UNKNOWN, /* the connection leads to no machine */
        STORE_OFF,
        STORE_BUCKET,
        STORE_UNUSED, /* the cluster has not recorded it, so nothing was stored */
        STORE_LAZY,   /* its first file creates the directory */
        STORE_MOUNTED,
    } kind;
    const char *directory;
    const char *proof; /* STORE_MOUNTED: a path that exists unless the mount is missing */
};

/* Interprets a result of local_files_find, without touching the store. */
struct local_store local_store_of(const char *settings, struct arena *arena);

#endif
