#include "tests/bench/load/documents.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/bench/load/load.h"

enum { LINE_BYTES_MAX = 110, SPARE_BYTES = 128 };

static unsigned draw(unsigned short *random, unsigned count)
{
    return (unsigned)nrand48(random) % count;
}

static const char *word(unsigned short *random)
{
    static const char *const words[] = {"oak",   "steel", "linen", "glass", "black", "ivory",
                                        "small", "wide",  "lamp",  "desk",  "shelf", "chair",
                                        "cable", "frame", "hinge", "tray"};
    return words[draw(random, sizeof words / sizeof *words)];
}

char *document_new(unsigned number, unsigned bytes)
{
    unsigned short random[3] = {1, (unsigned short)number, (unsigned short)(number * 40503U)};
    const size_t capacity = (size_t)bytes + SPARE_BYTES, note_end = (size_t)bytes + 6;
    char *text = malloc(capacity);
    if (text == NULL)
        load_die("out of memory", "");
    size_t size = (size_t)snprintf(
        text, capacity, "{\"data\":{\"id\":\"%08x\",\"stage\":0,\"customer\":%u,\"lines\":[",
        draw(random, 1U << 31), draw(random, 1000000));
    for (const char *comma = ""; size + LINE_BYTES_MAX < bytes; comma = ",")
        size += (size_t)snprintf(
            text + size, capacity - size,
            "%s{\"sku\":\"%08X\",\"name\":\"%s %s %s\",\"quantity\":%u,\"cents\":%u,\"gift\":%s}",
            comma, draw(random, 1U << 31), word(random), word(random), word(random),
            1 + draw(random, 20), draw(random, 100000), draw(random, 8) == 0 ? "true" : "false");
    size += (size_t)snprintf(text + size, capacity - size, "],\"note\":\"");
    while (size < note_end)
        text[size++] = (char)('a' + draw(random, 26));
    snprintf(text + size, capacity - size, "\"}}");
    return text;
}

void document_advance(void *packed, size_t size)
{
    unsigned char *stage = memmem(packed, size, "\xa5stage", 6);
    if (stage != NULL)
        stage[6]++;
}
