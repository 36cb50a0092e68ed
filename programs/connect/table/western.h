/* Tells Windows-1252 from the other code pages in which spreadsheets save text. Pure.
 *
 * Nearly all bytes are valid in all of them, so only the spelling can show a wrong guess. The test
 * prefers to doubt: a doubt costs the user one setting, and a wrong guess corrupts names. */
#ifndef PAWL_CONNECT_TABLE_WESTERN_H
#define PAWL_CONNECT_TABLE_WESTERN_H

#include "proto/base/bytes.h"

/* Returns false if `text`, read as Windows-1252, has a spelling that is rare in Western Europe. */
bool western_is_plausible(struct bytes text);

#endif
