/* Delegates the resources of the kind `sql` to pawl-sql, which alone has the database libraries. */
#ifndef PAWL_CONNECT_SQL_H
#define PAWL_CONNECT_SQL_H

#include "programs/common/resources/resources.h"
#include "programs/common/shell/command.h"

/* Returns true if a step type is for pawl-sql, which checks that the resource exists. */
bool sql_has_type(const struct resources *resources, const char *type);
/* Returns true if the file has `sql` resources, and the arguments do not select only others. */
bool sql_is_selected(const struct arguments *arguments, const struct resources *resources);

/* Returns EXIT_OK if no `sql` resource is selected.
 *
 * Without other work, replaces this process by pawl-sql. Otherwise starts pawl-sql and a copy of
 * this process, and returns EXIT_OK in that copy. The original forwards signals to both, stops one
 * when the other exits, and exits with the first nonzero code. Call this before any thread is
 * started. Any other result is that of an error that was printed. */
enum exit_code sql_start(const struct arguments *arguments, const struct resources *resources,
                         bool has_other_work);

#endif
