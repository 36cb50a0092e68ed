/* The length of a file does not show whether it was truncated. LMDB never writes a page that a
 * transaction has allocated and freed again, so a healthy file can end before its last page. A file
 * is complete exactly if every page after its end is in LMDB's tree of free pages.
 *
 * That tree may itself be among the lost pages, and LMDB can only read it through the map. This
 * file therefore reads it with pread. The structs are those of LMDB's data version 1. */
#include "runtime/disk/lmdb_inspect.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>
#include <unistd.h>

#define MAGIC 0xBEEFC0DEu
enum { DATA_VERSION = 1, PAGE_BYTES_MIN = 512, PAGE_BYTES_MAX = 64 << 10, DEPTH_MAX = 32 };
enum { NODE_HAS_OVERFLOW_PAGES = 1 };

/* In a page of a tree, the 16-bit offsets of its nodes follow. */
struct page_header {
    size_t number;
    uint16_t padding, flags, offsets_end, nodes_start;
};

/* The key follows, and in a leaf then the value or the number of its first overflow page. */
struct node_header {
    uint32_t child; /* in a branch; `flags` then holds the upper bits */
    uint16_t flags, key_bytes;
};

/* Pages 0 and 1, which commits write alternately. */
struct meta_page {
    struct page_header header;
    uint32_t magic, version;
    size_t map_address, map_bytes;
    struct {
        uint32_t page_bytes; /* only in the first tree */
        uint16_t flags, depth;
        size_t counts[4], root;
    } free_tree, main_tree;
    size_t last_page, transaction;
};

struct inspection {
    int fd;
    int error; /* of a read; the end of the file is not an error */
    uint64_t page_bytes, page_count;
    uint64_t visited_count;     /* bounds the scan of a corrupt tree */
    uint64_t absent_free_count; /* free pages after the end of the file */
};

static bool read_at(struct inspection *file, uint64_t offset, void *out, size_t size)
{
    const ssize_t count = pread(file->fd, out, size, (off_t)offset);
    if (count < 0)
        file->error = errno;
    return count == (ssize_t)size;
}

/* A list has its length, and then page numbers in descending order. */
static bool list_scan(struct inspection *file, uint64_t offset)
{
    size_t length, page;
    if (!read_at(file, offset, &length, sizeof length))
        return false;

    for (size_t i = 1; i <= length; i++) {
        if (!read_at(file, offset + i * sizeof page, &page, sizeof page))
            return false;
        if (page < file->page_count)
            break;
        file->absent_free_count++;
    }
    return true;
}

static bool leaf_node_scan(struct inspection *file, const struct node_header *node, uint64_t offset)
{
    const uint64_t value = offset + sizeof *node + node->key_bytes;
    if ((node->flags & NODE_HAS_OVERFLOW_PAGES) == 0)
        return list_scan(file, value);

    size_t page;
    return read_at(file, value, &page, sizeof page) && page < file->page_count &&
           list_scan(file, page * file->page_bytes + sizeof(struct page_header));
}

/* A leaf has the height 1. Returns false if a part of the tree cannot be read. */
static bool tree_scan(struct inspection *file, uint64_t page, unsigned height)
{
    const uint64_t start = page * file->page_bytes;
    struct page_header header;
    if (height == 0 || height > DEPTH_MAX || page >= file->page_count ||
        ++file->visited_count > file->page_count || !read_at(file, start, &header, sizeof header))
        return false;

    for (size_t at = sizeof header; at < header.offsets_end; at += sizeof(uint16_t)) {
        uint16_t offset;
        struct node_header node;
        if (!read_at(file, start + at, &offset, sizeof offset) ||
            !read_at(file, start + offset, &node, sizeof node))
            return false;

        const uint64_t child = (uint64_t)node.flags << 32 | node.child;
        const bool is_read = height == 1 ? leaf_node_scan(file, &node, start + offset)
                                         : tree_scan(file, child, height - 1);
        if (!is_read)
            return false;
    }
    return true;
}

static bool meta_is_valid(const struct meta_page *meta)
{
    const uint32_t bytes = meta->free_tree.page_bytes;
    return meta->magic == MAGIC && meta->version == DATA_VERSION && bytes >= PAGE_BYTES_MIN &&
           bytes <= PAGE_BYTES_MAX && (bytes & (bytes - 1)) == 0;
}

static enum lmdb_condition content_inspect(struct inspection *file)
{
    struct meta_page first, second;
    if (!read_at(file, 0, &first, sizeof first))
        return LMDB_TRUNCATED;
    if (!meta_is_valid(&first))
        return LMDB_BAD_HEADER;

    file->page_bytes = first.free_tree.page_bytes;
    if (!read_at(file, file->page_bytes, &second, sizeof second))
        return LMDB_TRUNCATED;
    if (!meta_is_valid(&second) || second.free_tree.page_bytes != file->page_bytes)
        return LMDB_BAD_HEADER;

    /* The length is read after the header, because another process may be appending. */
    struct stat status;
    if (fstat(file->fd, &status) != 0)
        return LMDB_UNREADABLE;
    file->page_count = (uint64_t)status.st_size / file->page_bytes;

    const struct meta_page *meta = second.transaction > first.transaction ? &second : &first;
    if (meta->last_page < file->page_count)
        return LMDB_COMPLETE;

    const bool are_all_free = tree_scan(file, meta->free_tree.root, meta->free_tree.depth) &&
                              file->absent_free_count == meta->last_page - file->page_count + 1;
    return are_all_free ? LMDB_COMPLETE : LMDB_TRUNCATED;
}

enum lmdb_condition lmdb_inspect(int fd)
{
    struct stat status;
    if (fstat(fd, &status) != 0)
        return LMDB_UNREADABLE;
    if (status.st_size == 0)
        return LMDB_COMPLETE;

    struct inspection file = {.fd = fd};
    const enum lmdb_condition condition = content_inspect(&file);
    if (file.error == 0)
        return condition;

    errno = file.error;
    return LMDB_UNREADABLE;
}
