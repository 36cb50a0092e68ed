#include "node/host/disk_aside.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/base/array.h"

enum { NAME_BYTES = 256 };

struct disk_file {
    char name[NAME_BYTES]; /* as it is called by now; "": it was removed */
    int descriptor;        /* what is on the disk; -1: all of it is in memory */
    uint8_t *data;
    size_t size, capacity;
};

struct disk_aside {
    struct disk_file **files;
    size_t count, capacity;
};

static struct disk_file *find(const struct disk_aside *disk, const char *name)
{
    for (size_t i = 0; i < disk->count; i++)
        if (strcmp(disk->files[i]->name, name) == 0)
            return disk->files[i];
    return NULL;
}

static int add(struct disk_aside *disk, const char *name, int descriptor, struct disk_file **out)
{
    struct disk_file *file = calloc(1, sizeof *file);
    if (file == NULL || !ARRAY_RESERVE(&disk->files, &disk->capacity, disk->count + 1)) {
        free(file);
        return ENOMEM;
    }
    snprintf(file->name, sizeof file->name, "%s", name);
    file->descriptor = descriptor;
    disk->files[disk->count++] = file;
    *out = file;
    return 0;
}

static int aside_open(void *self, const char *name, bool create, struct disk_file **file_out)
{
    struct disk_file *file = find(self, name);
    if (create)
        return file != NULL ? EEXIST : add(self, name, -1, file_out);
    *file_out = file;
    return file != NULL ? 0 : ENOENT;
}

/* A file that was removed may still be open, so each of them stays until the disk is closed. */
static int aside_close(void *self, struct disk_file *file)
{
    (void)self, (void)file;
    return 0;
}

static int read_disk(int descriptor, uint64_t offset, uint8_t *out, size_t size, size_t *size_out)
{
    size_t done = 0;
    while (done < size) {
        const ssize_t count = pread(descriptor, out + done, size - done, (off_t)(offset + done));
        if (count == 0)
            break;
        if (count < 0 && errno != EINTR)
            return errno;
        done += count > 0 ? (size_t)count : 0;
    }
    *size_out = done;
    return 0;
}

static int aside_read(void *self, struct disk_file *file, uint64_t offset, void *out, size_t size,
                      size_t *size_out)
{
    (void)self;
    if (file->descriptor != -1)
        return read_disk(file->descriptor, offset, out, size, size_out);
    const size_t there = offset < file->size ? file->size - (size_t)offset : 0;
    *size_out = size < there ? size : there;
    if (*size_out > 0)
        memcpy(out, file->data + offset, *size_out);
    return 0;
}

static int aside_size(void *self, struct disk_file *file, uint64_t *bytes_out)
{
    (void)self;
    struct stat status;
    if (file->descriptor != -1 && fstat(file->descriptor, &status) != 0)
        return errno;
    *bytes_out = file->descriptor != -1 ? (uint64_t)status.st_size : file->size;
    return 0;
}

/* Its content leaves the disk for the memory, before the first change. */
static int take_over(struct disk_file *file)
{
    uint64_t bytes;
    const int error = aside_size(NULL, file, &bytes);
    if (file->descriptor == -1 || error != 0)
        return error;
    if (!ARRAY_RESERVE(&file->data, &file->capacity, (size_t)bytes))
        return ENOMEM;
    const int read_error = read_disk(file->descriptor, 0, file->data, (size_t)bytes, &file->size);
    if (read_error != 0)
        return read_error;
    close(file->descriptor);
    file->descriptor = -1;
    return 0;
}

static int aside_write(void *self, struct disk_file *file, uint64_t offset, const void *data,
                       size_t size)
{
    (void)self;
    const int error = take_over(file);
    const size_t end = (size_t)offset + size;
    if (error != 0)
        return error;
    if (!ARRAY_RESERVE(&file->data, &file->capacity, end))
        return ENOMEM;
    if (offset > file->size)
        memset(file->data + file->size, 0, (size_t)offset - file->size);
    memcpy(file->data + offset, data, size);
    if (end > file->size)
        file->size = end;
    return 0;
}

static int aside_sync(void *self, struct disk_file *file)
{
    (void)self, (void)file;
    return 0;
}

static int aside_remove(void *self, const char *name)
{
    struct disk_file *file = find(self, name);
    if (file == NULL)
        return ENOENT;
    file->name[0] = '\0';
    return 0;
}

static int aside_rename(void *self, const char *from, const char *to)
{
    struct disk_file *file = find(self, from);
    if (file == NULL)
        return ENOENT;
    (void)aside_remove(self, to);
    snprintf(file->name, sizeof file->name, "%s", to);
    return 0;
}

static int aside_sync_directory(void *self)
{
    (void)self;
    return 0;
}

static int aside_list(void *self, void (*each)(void *user, const char *name), void *user)
{
    const struct disk_aside *disk = self;
    for (size_t i = 0; i < disk->count; i++)
        if (disk->files[i]->name[0] != '\0')
            each(user, disk->files[i]->name);
    return 0;
}

static int aside_free_bytes(void *self, uint64_t *bytes_out)
{
    (void)self;
    *bytes_out = (uint64_t)1 << 40; /* memory is not counted */
    return 0;
}

static int add_there(struct disk_aside *disk, int directory, const char *name)
{
    struct disk_file *file;
    const int descriptor = openat(directory, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (descriptor == -1)
        return errno;
    const int error = add(disk, name, descriptor, &file);
    if (error != 0)
        close(descriptor);
    return error;
}

static int look(struct disk_aside *disk, const char *path)
{
    DIR *stream = opendir(path);
    int error = 0;
    if (stream == NULL)
        return errno == ENOENT ? 0 : errno;
    for (const struct dirent *entry; error == 0 && (entry = readdir(stream)) != NULL;)
        if (entry->d_name[0] != '.')
            error = add_there(disk, dirfd(stream), entry->d_name);
    closedir(stream);
    return error;
}

enum pawl_error disk_aside_open(const char *path, struct disk_aside **disk_out,
                                struct pawl_diag *diag)
{
    struct disk_aside *disk = calloc(1, sizeof *disk);
    if (disk == NULL)
        return PAWL_E_NO_MEMORY;
    const int error = look(disk, path);
    if (error != 0) {
        disk_aside_close(disk);
        return diag_fail(diag, PAWL_E_IO, "cannot read %s: %s", path, strerror(error));
    }
    *disk_out = disk;
    return PAWL_OK;
}

void disk_aside_close(struct disk_aside *disk)
{
    for (size_t i = 0; i < disk->count; i++) {
        if (disk->files[i]->descriptor != -1)
            close(disk->files[i]->descriptor);
        free(disk->files[i]->data);
        free(disk->files[i]);
    }
    free(disk->files);
    free(disk);
}

struct disk_port disk_aside_port(struct disk_aside *disk)
{
    return (struct disk_port){
        .self = disk,
        .open = aside_open,
        .close = aside_close,
        .read = aside_read,
        .write = aside_write,
        .sync = aside_sync,
        .size = aside_size,
        .rename = aside_rename,
        .remove = aside_remove,
        .sync_directory = aside_sync_directory,
        .list = aside_list,
        .free_bytes = aside_free_bytes,
    };
}
