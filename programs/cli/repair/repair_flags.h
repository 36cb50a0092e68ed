/* Reads the flags of a repair or a batch, as proto/messages/repair_options.def declares them. */
#ifndef PAWL_CLI_REPAIR_REPAIR_FLAGS_H
#define PAWL_CLI_REPAIR_REPAIR_FLAGS_H

#include "programs/common/shell/session.h"
#include "proto/repairs/repair_options.h"

/* Writes `options_json` for the session's command, with a final NUL. `pairs` has further options,
 * packed, and may be empty. `checks_archive`: the caller deletes, and reports what the archive
 * keeps (erasure/of_cluster.h). Prints the error if it fails. */
MUST_USE enum exit_code repair_flags_read(struct session *session, enum repair_scope scope,
                                          struct bytes pairs, bool checks_archive,
                                          struct buffer *json);

#endif
