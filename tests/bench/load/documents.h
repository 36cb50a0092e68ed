/* The payloads of the benchmarks: orders with random contents. Each step adds one to `stage`. */
#ifndef PAWL_BENCH_DOCUMENTS_H
#define PAWL_BENCH_DOCUMENTS_H

#include <stddef.h>

enum { DOCUMENT_COUNT = 1024 };

/* Returns {"data": ORDER} as JSON, with an order of `bytes` bytes, or about 70 if that is more. The
 * same number gives the same document. The caller frees it. */
char *document_new(unsigned number, unsigned bytes);
/* Adds one to `stage`, if the MessagePack contains an order. */
void document_advance(void *packed, size_t size);

#endif
