/* Turns the backup that a command names into one that pawld can read: downloads it, decrypts it,
 * and unpacks the tar archives that the Helm chart used to store. */
#ifndef PAWL_CLI_BACKUP_SOURCE_H
#define PAWL_CLI_BACKUP_SOURCE_H

#include "programs/common/shell/command.h"

/* Runs a command whose first word is a backup, after replacing that word with a plain file or with
 * standard input. For a prefix or a directory, it lists the backups there and fails. It never picks
 * one, because the newest may belong to an empty cluster that formed after the loss. */
enum exit_code source_use(const struct arguments *arguments,
                          enum exit_code (*run)(const struct arguments *arguments, void *self),
                          void *self);
/* Prints the backups in the directory or below the prefix that the first word names. */
enum exit_code source_list(const struct arguments *arguments);

#endif
