#include "runtime/parts.h"

#include <sodium.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "proto/value/value.h"

enum { PARTS_BYTES_MAX = 256 << 10 };

/* Precedes the value. The digest reveals a read that overlapped a write. */
struct header {
    uint64_t size;
    uint8_t digest[crypto_generichash_BYTES_MIN];
};

static struct header header_of(struct bytes value)
{
    struct header header = {.size = value.size};
    (void)crypto_generichash(header.digest, sizeof header.digest, value.data, value.size, NULL, 0);
    return header;
}

int parts_open(void)
{
    return memfd_create("pawl-parts", MFD_CLOEXEC);
}

static bool write_at(int fd, struct bytes bytes, off_t offset)
{
    return pwrite(fd, bytes.data, bytes.size, offset) == (ssize_t)bytes.size;
}

void parts_publish(int fd, const struct part_health *parts, size_t count)
{
    static const char *const states[] = {[HEALTH_DOWN] = "down",
                                         [HEALTH_NOT_READY] = "not-ready",
                                         [HEALTH_READY] = "ready",
                                         [HEALTH_STANDBY] = "standby"};
    struct buffer value = {0};
    pack_array(&value, (uint32_t)count);
    for (size_t i = 0; i < count; i++) {
        pack_map(&value, 3);
        pack_pair_string(&value, "name", bytes_string(parts[i].name));
        pack_pair_string(&value, "state", bytes_string(states[parts[i].state]));
        pack_pair_unsigned(&value, "restarts", parts[i].restart_count);
    }
    const struct header header = header_of(buffer_bytes(&value));
    if (!value.is_failed && write_at(fd, buffer_bytes(&value), sizeof header))
        (void)write_at(fd, bytes_of(&header, sizeof header), 0);
    buffer_done(&value);
}

/* Returns the value on the heap, or NULL unless it is complete. */
static void *value_load(int fd, size_t *size_out)
{
    struct header header;
    if (pread(fd, &header, sizeof header, 0) != (ssize_t)sizeof header || header.size == 0 ||
        header.size > PARTS_BYTES_MAX)
        return NULL;
    void *data = malloc(header.size);
    if (data != NULL && pread(fd, data, header.size, sizeof header) == (ssize_t)header.size) {
        const struct header found = header_of(bytes_of(data, header.size));
        *size_out = header.size;
        if (memcmp(found.digest, header.digest, sizeof header.digest) == 0)
            return data;
    }
    free(data);
    return NULL;
}

struct bytes parts_read(void)
{
    static void *last;
    static size_t last_size;
    const char *number = getenv(PARTS_VARIABLE);
    size_t size = 0;
    void *data = number != NULL ? value_load((int)strtol(number, NULL, 10), &size) : NULL;
    if (data != NULL) {
        free(last);
        last = data;
        last_size = size;
    }
    return bytes_of(last, last_size);
}
