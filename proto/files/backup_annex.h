/* A backup's last block can be followed by these bytes, and then by its stored files. The node
 * reads no further; programs/cli/files/annex.h has the rest of the format. */
#ifndef PAWL_PROTO_BACKUP_ANNEX_H
#define PAWL_PROTO_BACKUP_ANNEX_H

#define ANNEX_MAGIC "pawF"

enum { ANNEX_MAGIC_BYTES = sizeof ANNEX_MAGIC - 1 };

#endif
