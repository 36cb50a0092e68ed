/* Selects the definitions or the scenarios in a folder and its subfolders. */
#ifndef PAWL_CLI_DEFINITION_FILES_H
#define PAWL_CLI_DEFINITION_FILES_H

#include "programs/common/shell/command.h"

enum file_kind { FILES_DEFINITIONS, FILES_SCENARIOS };

/* Visits the files in the order of their names, or `root` itself if it is a file. It also visits
 * the paths that it cannot read, so that the caller reports them. */
void files_visit(char *root, enum file_kind kind, void (*visit)(void *user, const char *path),
                 void *user);

/* Calls `run` with each folder among the arguments replaced by its files. If a folder has none,
 * it prints an error instead. */
enum exit_code files_run(const struct arguments *arguments, enum file_kind kind,
                         enum exit_code (*run)(const struct arguments *arguments));

#endif
