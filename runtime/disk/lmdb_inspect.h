/* Checks an LMDB data file before LMDB maps it. LMDB trusts the file's header, and an access to a
 * page after the end of the file raises SIGBUS. */
#ifndef PAWL_RUNTIME_DISK_LMDB_INSPECT_H
#define PAWL_RUNTIME_DISK_LMDB_INSPECT_H

enum lmdb_condition {
    LMDB_COMPLETE,   /* the file has every page that is in use, or is empty */
    LMDB_TRUNCATED,  /* it ends before a page that is in use */
    LMDB_BAD_HEADER, /* it is corrupt, or not a file of LMDB 0.9 */
    LMDB_UNREADABLE, /* errno has the cause */
};

/* Reads the open file, and changes nothing. */
enum lmdb_condition lmdb_inspect(int fd);

#endif
