/* The part `files` of pawl serve: checks the store, reports its size, and sweeps it. No bytes of a
 * file pass through it. Its working directory is its own. */
#ifndef PAWL_CONNECT_STORE_KEEPER_H
#define PAWL_CONNECT_STORE_KEEPER_H

#include "programs/common/shell/command.h"

enum exit_code keeper_main(int count, char **texts);

#endif
