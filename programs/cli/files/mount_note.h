/* Without its mount, a directory is an ordinary one on the local disk. So a machine notes the mount
 * on which it has seen backups or archives. A note is a symbolic link on the machine's own disk. */
#ifndef PAWL_CLI_MOUNT_NOTE_H
#define PAWL_CLI_MOUNT_NOTE_H

#include <limits.h>

enum mount_state { MOUNT_UNCHANGED, MOUNT_NEW, MOUNT_MISSING };

/* With MOUNT_NEW, `mount_out` is the argument for mount_note. */
enum mount_state mount_inspect(const char *note, const char *directory, char mount_out[PATH_MAX]);
void mount_note(const char *note, const char *mount);

#endif
