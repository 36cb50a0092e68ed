/* The command lines of `pawl file`, for the command tables of pawl and pawl-connect. */
#ifndef PAWL_EXEC_FILE_COMMAND_H
#define PAWL_EXEC_FILE_COMMAND_H

#include "programs/common/shell/command.h"

/* clang-format off */
#define FILE_STORE_DETAILS                                                                         \
    "With the socket of pawl serve, or under pawl dev, the command uses the store\n"               \
    "directly. Elsewhere it uses the gateway in PAWL_URL, with PAWL_TOKEN.\n"
#define FILE_REFERENCE_DETAILS                                                                     \
    "REFERENCE is a reference as JSON, its NAMESPACE/ID, or - for standard input.\n"

#define FILE_PUT_COMMAND(function)                                                                 \
    {"file", "put", "PATH", "Store a file, and print its reference",                               \
     "pawl file put invoice.pdf", WORDS(1, 1), .run = (function),                                  \
     OPTIONS(OPT(NAME, "Name in the reference (default: that of PATH)"),                           \
             OPT_AS(TYPE, "TYPE", "Media type (default: by the extension of the name)")),          \
     .details = "PATH is - for standard input.\n\n" FILE_STORE_DETAILS}
#define FILE_GET_COMMAND(function)                                                                 \
    {"file", "get", "REFERENCE [PATH]", "Save a stored file",                                      \
     "pawl file get - invoice.pdf", WORDS(1, 2), .run = (function),                                \
     .details = FILE_REFERENCE_DETAILS                                                             \
                "PATH is - for standard output. Without PATH, the file gets the name in its\n"     \
                "reference, and replaces no other file.\n\n" FILE_STORE_DETAILS}
#define FILE_RM_COMMAND(function)                                                                  \
    {"file", "rm", "REFERENCE...", "Delete stored files that nothing mentions",                    \
     "pawl file rm -", WORDS(1, SIZE_MAX), .run = (function),                                      \
     OPTIONS(OPT(FORCE, "Do not search the cluster, and delete a mentioned file too")),            \
     .details = FILE_REFERENCE_DETAILS "\n" FILE_STORE_DETAILS}
/* clang-format on */

#endif
