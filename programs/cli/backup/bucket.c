#include "programs/cli/backup/bucket.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/backup/tool.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "proto/base/array.h"

#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

enum { LISTING_BYTES_MAX = 16 << 20, SCHEME_BYTES = sizeof "s3://" - 1 };
enum { RCLONE_DIRECTORY_NOT_FOUND = 3 }; /* an exit code */

/* ---- addresses ---- */

bool bucket_is_url(const char *text)
{
    const size_t size = strspn(text, LETTERS_AND_DIGITS);
    return size > 0 && strncmp(text + size, "://", 3) == 0;
}

static const char *backend_of(const char *url)
{
    static const char *const backends[][2] = {
        {"s3://", "s3"}, {"gs://", "gcs"}, {"az://", "azureblob"}};
    for (size_t i = 0; i < sizeof backends / sizeof backends[0]; i++)
        if (strncmp(url, backends[i][0], SCHEME_BYTES) == 0)
            return backends[i][1];
    return NULL;
}

/* The messages do not quote the URL, which may have a password. */
enum pawl_error bucket_url_check(const char *url, struct pawl_diag *diag)
{
    if (backend_of(url) == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "the URL must start with s3://, gs:// or az://");

    const char *bucket = url + SCHEME_BYTES;
    const char *path = bucket + strspn(bucket, LETTERS_AND_DIGITS "._-");
    if (strspn(bucket, LETTERS_AND_DIGITS) == 0 || (path[0] != '\0' && path[0] != '/') ||
        strchr(path, '?') != NULL)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "the URL must have the form %.*sBUCKET/PREFIX; credentials, the region and "
            "the endpoint come from the environment",
            SCHEME_BYTES, url);

    /* rclone would resolve such a segment, and might arrive in another bucket. */
    for (const char *slash = path; slash != NULL && *slash != '\0';
         slash = strchr(slash + 1, '/')) {
        const size_t size = strcspn(slash + 1, "/");
        if (size <= 2 && strspn(slash + 1, ".") == size && slash[1] != '\0')
            return diag_fail(diag, PAWL_E_INVALID, "the URL must not contain //, /./ or /../");
    }
    return PAWL_OK;
}

static const char *remote_of(struct arena *arena, const char *url)
{
    assert(bucket_url_check(url, NULL) == PAWL_OK);
    return texts_format(arena, ":%s:%s", backend_of(url), url + SCHEME_BYTES);
}

/* ---- settings ---- */

static void default_set(const char *name, const char *value)
{
    memory_require(setenv(name, value, 0) == 0);
}

/* Copies the first of the variables that is set. Returns whether `name` has a value afterwards. */
static bool default_copy(const char *name, const char *const *sources)
{
    for (; *sources != NULL; sources++) {
        const char *value = getenv(*sources);
        if (value != NULL && value[0] != '\0')
            default_set(name, value);
    }
    return bytes_string(getenv(name)).size > 0;
}

/* Variables instead of options, so that an admin can override each one. */
void bucket_environment_set(void)
{
    static const char *const defaults[][2] = {
        {"RCLONE_CONFIG", "/dev/null"},
        {"RCLONE_LOG_FORMAT", ""},
        /* rclone's own limits would wait for hours on a bucket that has stalled. */
        {"RCLONE_CONTIMEOUT", "20s"},
        {"RCLONE_TIMEOUT", "1m"},
        {"RCLONE_LOW_LEVEL_RETRIES", "3"},
        {"RCLONE_S3_ENV_AUTH", "true"},
        {"RCLONE_GCS_ENV_AUTH", "true"},
        {"RCLONE_AZUREBLOB_ENV_AUTH", "true"},
        /* The role need not create a bucket, set an ACL or read an object. */
        {"RCLONE_S3_NO_CHECK_BUCKET", "true"},
        {"RCLONE_GCS_NO_CHECK_BUCKET", "true"},
        {"RCLONE_AZUREBLOB_NO_CHECK_CONTAINER", "true"},
        {"RCLONE_GCS_BUCKET_POLICY_ONLY", "true"},
        {"RCLONE_S3_NO_HEAD", "true"},
    };
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++)
        default_set(defaults[i][0], defaults[i][1]);

    const bool has_endpoint =
        default_copy("RCLONE_S3_ENDPOINT", NAMES("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"));
    default_set("RCLONE_S3_PROVIDER", has_endpoint ? "Other" : "AWS");
    (void)default_copy("RCLONE_S3_REGION", NAMES("AWS_REGION", "AWS_DEFAULT_REGION"));
    (void)default_copy("RCLONE_CA_CERT", NAMES("AWS_CA_BUNDLE"));
    (void)default_copy("AZURE_STORAGE_ACCOUNT_NAME", NAMES("AZURE_STORAGE_ACCOUNT"));
}

/* ---- objects ---- */

static int object_compare(const void *left, const void *right)
{
    return strcmp(((const struct object *)left)->name, ((const struct object *)right)->name);
}

/* Each line is "SIZE NAME". */
static void listing_parse(struct arena *arena, char *lines, struct listing *out)
{
    size_t capacity = 0;
    char *rest = NULL, *name;
    for (char *line = strtok_r(lines, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        const uint64_t bytes = strtoull(line, &name, 10);
        if (name[0] != ' ')
            continue;
        memory_require(ARENA_RESERVE(arena, &out->at, &capacity, out->count + 1));
        out->at[out->count++] = (struct object){name + 1, bytes};
    }
    if (out->count > 0)
        qsort(out->at, out->count, sizeof *out->at, object_compare);
}

enum pawl_error bucket_list(struct arena *arena, const char *url, struct listing *out,
                            struct pawl_diag *diag)
{
    struct buffer lines = {.limit = LISTING_BYTES_MAX};
    int exit_code = 0;
    enum pawl_error error =
        tool_read(NAMES("rclone", "lsf", "--files-only", "--format=sp",
                        "--separator= ", remote_of(arena, url)),
                  -1, &lines, &exit_code, texts_format(arena, "cannot list %s", url), diag);

    /* A prefix without objects is an empty directory, so only a bucket can be missing. */
    if (exit_code == RCLONE_DIRECTORY_NOT_FOUND)
        error = diag_fail(diag, PAWL_E_NOT_FOUND,
                          "cannot list %s: the bucket %.*s does not exist; check its name, the "
                          "account and the endpoint, or create it with your provider's tools",
                          url, (int)strcspn(url + SCHEME_BYTES, "/"), url + SCHEME_BYTES);

    *out = (struct listing){0};
    if (error == PAWL_OK && lines.size > 0)
        listing_parse(arena, texts_format(arena, "%.*s", (int)lines.size, (char *)lines.data), out);
    buffer_done(&lines);
    return error;
}

/* rclone rcat would store a stream that was cut. A file has a known size and checksum. */
enum pawl_error bucket_upload(struct arena *arena, int fd, const char *url, struct pawl_diag *diag)
{
    return tool_run(NAMES("rclone", "copyto", "--copy-links", "--no-check-dest", "--retries=2",
                          "/proc/self/fd/0", remote_of(arena, url)),
                    fd, STDERR_FILENO, texts_format(arena, "cannot upload %s", url), diag);
}

enum pawl_error bucket_download(struct arena *arena, const char *url, uint64_t bytes, int fd,
                                struct pawl_diag *diag)
{
    const char *failure = texts_format(arena, "cannot download %s", url);
    struct stat file = {0};
    TRY(tool_run(NAMES("rclone", "cat", remote_of(arena, url)), -1, fd, failure, diag));

    /* rclone cat takes a missing object for an empty directory. */
    if (fstat(fd, &file) != 0 || (uint64_t)file.st_size != bytes)
        return diag_fail(diag, PAWL_E_IO, "%s: received %" PRIu64 " of its %" PRIu64 " bytes",
                         failure, (uint64_t)file.st_size, bytes);
    return PAWL_OK;
}

/* rclone deletefile would need the permission to read. */
enum pawl_error bucket_delete(struct arena *arena, const char *url, const struct listing *objects,
                              struct pawl_diag *diag)
{
    const char *failure = texts_format(arena, "cannot delete old backups in %s", url);
    int names = memfd_create("names", MFD_CLOEXEC);
    bool is_written = names >= 0;
    assert(objects->count > 0);
    for (size_t i = 0; is_written && i < objects->count; i++)
        is_written = dprintf(names, "%s\n", objects->at[i].name) > 0;

    struct buffer ignored = {0};
    const enum pawl_error error =
        is_written ? tool_read(NAMES("rclone", "delete", "--files-from-raw=-", "--max-depth=1",
                                     "--retries=1", "--log-level=CRITICAL", remote_of(arena, url)),
                               names, &ignored, NULL, failure, diag)
                   : diag_fail(diag, PAWL_E_IO, "%s: %s", failure, strerror(errno));
    buffer_done(&ignored);
    scratch_close(&names);
    return error;
}
