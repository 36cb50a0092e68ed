/* What a node has found out about itself, and must know again after a restart. */
#ifndef PAWL_NODE_VERDICTS_H
#define PAWL_NODE_VERDICTS_H

#include "node/storage/storage.h"

enum { EXIT_FAILED = 70 };

/* It takes no part any more. Before anything else happens: a restart could take the same entries
 * for uncommitted ones, and give them up. The process ends if that cannot be written. */
void verdict_stopped(const struct data_dir *dir, struct bytes why);
/* Its store is damaged: the next start does not lead before it has found the same again. */
void verdict_damaged(struct storage *storage, struct bytes why);

#endif
