/* Reads a mapping from a string. */
#ifndef PAWL_TESTS_KAFKA_MAPPING_H
#define PAWL_TESTS_KAFKA_MAPPING_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "programs/kafka/config/mapping.h"

#define MAPPING_HEAD "name: shop\nkafka: { bootstrap.servers: localhost }\n"

/* Replaces a zeroed or loaded mapping. */
static inline void mapping_load(struct mapping *mapping, const char *head, const char *rest)
{
    char path[] = "/tmp/pawl-mapping.XXXXXX";
    struct pawl_diag diag = {0};
    const int fd = mkstemp(path);
    dprintf(fd, "%s%s\n", head, rest);
    close(fd);
    arena_done(&mapping->arena);
    const enum pawl_error error = mapping_read(path, mapping, &diag);
    unlink(path);
    if (error != PAWL_OK)
        fail_msg("%s", diag.text);
}

#endif
