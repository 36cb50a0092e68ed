#include "programs/cli/backup/source.h"

#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/backup/bucket.h"
#include "programs/cli/backup/series.h"
#include "programs/cli/backup/tool.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "proto/base/limits.h"
#include "proto/value/value.h"
#include "runtime/file.h"

enum { TAR_MAGIC_OFFSET = 257, OPEN_DIRECTORIES_MAX = 16 };

struct source {
    struct arena arena;
    const char *word;     /* as it was given */
    const char *identity; /* may be NULL */
    int fd;               /* the content so far; -1: pawld gets the word as it is */
    bool is_converted;    /* `fd` is no longer the file that the word names */
    char *unpacked;       /* the directory of an archive's contents; may be NULL */
    struct pawl_diag diag;
};

/* ---- finding it ---- */

static bool is_candidate(const char *name)
{
    const char *suffix = strrchr(name, '.');
    for (const char *const *known =
             NAMES(".backup", ".pawl", ".tar", INCOMPLETE_SUFFIX, ENCRYPTED_SUFFIX);
         suffix != NULL && *known != NULL; known++)
        if (strcmp(suffix, *known) == 0)
            return true;
    return false;
}

static const char *location_of(struct source *source, const struct object *object)
{
    const char *word = source->word, *slash = word[strlen(word) - 1] == '/' ? "" : "/";
    return texts_format(&source->arena, "%s%s%s", word, slash, object->name);
}

/* Removes all other objects from the listing. Fails if no backup is left. */
static enum pawl_error candidates_keep(struct source *source, struct listing *listing)
{
    size_t count = 0;
    for (size_t i = 0; i < listing->count; i++)
        if (is_candidate(listing->at[i].name))
            listing->at[count++] = listing->at[i];

    listing->count = count;
    if (count == 0)
        return diag_fail(&source->diag, PAWL_E_NOT_FOUND, "there is no backup at %s", source->word);
    return PAWL_OK;
}

/* The order of the names is by cluster, and then by time. */
static void candidates_print(struct source *source, const struct listing *listing)
{
    for (size_t i = 0; i < listing->count; i++) {
        char size[SIZE_TEXT_BYTES];
        size_write(listing->at[i].bytes, size);
        printf("%10s  ", size);
        text_print(stdout, bytes_string(location_of(source, &listing->at[i])));
        putchar('\n');
    }
    (void)fflush(stdout);
}

static void candidates_print_json(struct source *source, const struct listing *listing)
{
    struct buffer packed = {0};
    pack_map(&packed, 1);
    pack_text(&packed, "backups");
    pack_array(&packed, (uint32_t)listing->count);
    for (size_t i = 0; i < listing->count; i++) {
        pack_map(&packed, 2);
        pack_pair_string(&packed, "location", bytes_string(location_of(source, &listing->at[i])));
        pack_pair_unsigned(&packed, "bytes", listing->at[i].bytes);
    }

    memory_require(!packed.is_failed);
    json_print(buffer_bytes(&packed));
    buffer_done(&packed);
}

static enum pawl_error candidates_offer(struct source *source, struct listing *listing)
{
    TRY(candidates_keep(source, listing));
    candidates_print(source, listing);
    return diag_fail(&source->diag, PAWL_E_INVALID,
                     "%s has the %zu backup%s above; name one, and mind that the newest may belong "
                     "to an empty cluster that formed after a loss",
                     source->word, listing->count, listing->count > 1 ? "s" : "");
}

static enum pawl_error directory_list(struct source *source, struct listing *out)
{
    struct dirent **entries = NULL;
    const int count = scandir(source->word, &entries, NULL, alphasort);
    if (count < 0)
        return diag_fail(&source->diag, PAWL_E_IO, "cannot list %s: %s", source->word,
                         strerror(errno));

    *out = (struct listing){.at = arena_array(&source->arena, (size_t)count + 1, sizeof *out->at)};
    memory_require(out->at != NULL);
    for (int i = 0; i < count; free(entries[i++])) {
        const char *name = texts_format(&source->arena, "%s", entries[i]->d_name);
        struct stat file;
        if (stat(texts_format(&source->arena, "%s/%s", source->word, name), &file) == 0 &&
            S_ISREG(file.st_mode))
            out->at[out->count++] = (struct object){name, (uint64_t)file.st_size};
    }
    free((void *)entries);
    return PAWL_OK;
}

static enum pawl_error objects_list(struct source *source, struct listing *out)
{
    TRY(bucket_url_check(source->word, &source->diag));
    bucket_environment_set();
    return bucket_list(&source->arena, source->word, out, &source->diag);
}

static enum pawl_error identity_require(struct source *source)
{
    if (source->identity != NULL)
        return PAWL_OK;
    return diag_fail(&source->diag, PAWL_E_INVALID,
                     "%s is encrypted; pass --identity with the file of a private key",
                     source->word);
}

static enum pawl_error object_fetch(struct source *source)
{
    const char *url = source->word, *name = strrchr(url, '/') + 1, *suffix = strrchr(name, '.');
    struct listing listing;
    TRY(objects_list(source, &listing));
    if (listing.count != 1 || strcmp(listing.at[0].name, name) != 0)
        return candidates_offer(source, &listing);
    if (suffix != NULL && strcmp(suffix, ENCRYPTED_SUFFIX) == 0)
        TRY(identity_require(source));

    source->is_converted = true;
    TRY(scratch_open(&source->fd, &source->diag));
    return bucket_download(&source->arena, url, listing.at[0].bytes, source->fd, &source->diag);
}

/* pawld reports a file that cannot be opened. Only it may open a pipe, whose data is read once. */
static enum pawl_error file_open(struct source *source)
{
    struct stat file;
    if (strcmp(source->word, "-") == 0 || stat(source->word, &file) != 0)
        return PAWL_OK;
    if (S_ISDIR(file.st_mode)) {
        struct listing listing = {0};
        TRY(directory_list(source, &listing));
        return candidates_offer(source, &listing);
    }

    if (S_ISREG(file.st_mode))
        source->fd = file_open_regular(source->word, &(uint64_t){0}, NULL);
    return PAWL_OK;
}

/* ---- converting it ---- */

static bool has_magic(const struct source *source, off_t offset, const char *magic)
{
    char found[32];
    const size_t size = strlen(magic);
    return source->fd >= 0 && pread(source->fd, found, size, offset) == (ssize_t)size &&
           memcmp(found, magic, size) == 0;
}

/* age authenticates each chunk and the end, so nothing is used before all of it has succeeded. */
static enum pawl_error decrypt(struct source *source, int input_fd)
{
    int plain_fd;
    TRY(identity_require(source));
    TRY(scratch_open(&plain_fd, &source->diag));

    const enum pawl_error error = tool_run(
        NAMES("age", "--decrypt", texts_format(&source->arena, "--identity=%s", source->identity)),
        input_fd, plain_fd, texts_format(&source->arena, "cannot decrypt %s", source->word),
        &source->diag);
    scratch_close(&source->fd);
    source->fd = plain_fd;
    source->is_converted = true;
    return error;
}

/* Such an archive has `backup`, or `backup.missing-files`, and the folder `backup.files`. */
static enum pawl_error unpack(struct source *source, char **word_out)
{
    char *folder = texts_format(&source->arena, "%s/pawl.unpacked-XXXXXX", scratch_directory());
    source->unpacked = mkdtemp(folder);
    if (source->unpacked == NULL)
        return diag_fail(&source->diag, PAWL_E_IO, "cannot create %s: %s", folder, strerror(errno));

    TRY(tool_run(NAMES("tar", "--extract", "--no-same-owner", "--file=-", "--directory", folder),
                 source->fd, STDERR_FILENO,
                 texts_format(&source->arena, "cannot unpack %s", source->word), &source->diag));
    scratch_close(&source->fd);

    *word_out = texts_format(&source->arena, "%s/backup", folder);
    if (access(*word_out, F_OK) != 0)
        *word_out = texts_format(&source->arena, "%s/backup" INCOMPLETE_SUFFIX, folder);
    return PAWL_OK;
}

static enum pawl_error source_open(struct source *source, char **word_out)
{
    if (source->identity != NULL && access(source->identity, R_OK) != 0)
        return diag_fail(&source->diag, PAWL_E_IO, "cannot read the file of --identity: %s",
                         strerror(errno));
    TRY(bucket_is_url(source->word) ? object_fetch(source) : file_open(source));

    if (strcmp(source->word, "-") == 0 && source->identity != NULL)
        TRY(decrypt(source, STDIN_FILENO));
    else if (has_magic(source, 0, "age-encryption.org/") || has_magic(source, 0, "-----BEGIN AGE"))
        TRY(decrypt(source, source->fd));

    if (!has_magic(source, 0, "pawB") && has_magic(source, TAR_MAGIC_OFFSET, "ustar"))
        return unpack(source, word_out);
    if (!source->is_converted)
        return PAWL_OK;

    *word_out = texts_format(&source->arena, "-");
    if (lseek(source->fd, 0, SEEK_SET) != 0 || dup2(source->fd, STDIN_FILENO) < 0)
        return diag_fail(&source->diag, PAWL_E_IO, "cannot read %s: %s", source->word,
                         strerror(errno));
    return PAWL_OK;
}

static int entry_remove(const char *path, const struct stat *, int, struct FTW *)
{
    (void)remove(path);
    return 0;
}

enum exit_code source_use(const struct arguments *arguments,
                          enum exit_code (*run)(const struct arguments *arguments, void *self),
                          void *self)
{
    struct source source = {.arena.limit = HEAVY_ARENA_MAX,
                            .word = arguments->words[0],
                            .identity = arguments->values[OPTION_IDENTITY],
                            .fd = -1};
    struct arguments local = *arguments;
    char *words[] = {arguments->words[0], NULL};
    local.words = words;

    const enum pawl_error error = source_open(&source, &words[0]);
    const enum exit_code code = error == PAWL_OK
                                    ? run(&local, self)
                                    : error_print(arguments, error, source.diag.text, NULL);

    if (source.unpacked != NULL)
        (void)nftw(source.unpacked, entry_remove, OPEN_DIRECTORIES_MAX, FTW_DEPTH | FTW_PHYS);
    scratch_close(&source.fd);
    arena_done(&source.arena);
    return code;
}

/* ---- pawl backup ls ---- */

static enum pawl_error candidates_find(struct source *source, struct listing *out)
{
    const char *word = source->word;
    TRY(bucket_is_url(word) ? objects_list(source, out) : directory_list(source, out));

    /* The URL of an object lists that object. */
    const char *slash = strrchr(word, '/');
    if (bucket_is_url(word) && out->count == 1 && strcmp(out->at[0].name, slash + 1) == 0)
        source->word = texts_format(&source->arena, "%.*s", (int)(slash - word), word);
    return candidates_keep(source, out);
}

enum exit_code source_list(const struct arguments *arguments)
{
    struct source source = {.arena.limit = HEAVY_ARENA_MAX, .word = arguments->words[0], .fd = -1};
    struct listing listing = {0};
    const enum pawl_error error = candidates_find(&source, &listing);
    if (error == PAWL_OK && wants_json(arguments))
        candidates_print_json(&source, &listing);
    else if (error == PAWL_OK)
        candidates_print(&source, &listing);

    arena_done(&source.arena);
    return error == PAWL_OK ? EXIT_OK : error_print(arguments, error, source.diag.text, NULL);
}
