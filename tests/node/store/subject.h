/* A store of either kind, for tests that both must pass. */
#ifndef PAWL_TESTS_STORE_SUBJECT_H
#define PAWL_TESTS_STORE_SUBJECT_H

#include "node/store/lmdb/rows_lmdb.h"
#include "node/store/rows_map.h"
#include "tests/node/store/scratch.h"

enum { SUBJECT_PARTITIONS = 2 };

struct subject {
    struct rows_port rows;
    struct rows_map *map;
    struct rows_lmdb *lmdb;
    struct scratch scratch;
};

extern const struct rows_sum_key subject_sum_key;

void subject_open(struct subject *subject, bool is_lmdb);
/* As after the end of its process. */
void subject_reopen(struct subject *subject);
void subject_close(struct subject *subject);

#endif
