#include "programs/cli/backup/target.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/backup/bucket.h"
#include "programs/cli/backup/tool.h"
#include "programs/cli/backup/watch.h"
#include "programs/cli/files/layout.h"
#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "runtime/clock.h"

#define UNDELETABLE_NOTE "undeletable"

/* ---- the command line ---- */

/* age's own keys are Bech32 strings (BIP 173): a prefix, the digit 1, and groups of five bits. */
static uint32_t checksum_add(uint32_t sum, uint32_t group)
{
    static const uint32_t generator[] = {0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd,
                                         0x2a1462b3};
    uint32_t next = (sum & 0x1ffffff) << 5 ^ group;
    for (unsigned bit = 0; bit < 5; bit++)
        if ((sum >> (25 + bit) & 1) != 0)
            next ^= generator[bit];
    return next;
}

bool target_key_is_mistyped(const char *key)
{
    static const char alphabet[] = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    if (strncmp(key, "age1", 4) != 0)
        return false;

    const char *separator = strrchr(key, '1');
    uint32_t sum = 1;
    for (const char *at = key; at < separator; at++)
        sum = checksum_add(sum, (uint8_t)*at >> 5);
    sum = checksum_add(sum, 0);
    for (const char *at = key; at < separator; at++)
        sum = checksum_add(sum, (uint8_t)*at & 31u);

    for (const char *at = separator + 1; *at != '\0'; at++) {
        const char *digit = strchr(alphabet, *at);
        if (digit == NULL)
            return true;
        sum = checksum_add(sum, (uint32_t)(digit - alphabet));
    }
    return sum != 1;
}

static enum pawl_error recipients_parse(struct target *target, const char *given,
                                        struct pawl_diag *diag)
{
    if (given == NULL && target->kind == TARGET_BUCKET)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "a backup holds the cluster's private key; pass --recipients with a public "
            "key from age-keygen, or --recipients none");
    if (given == NULL || strcmp(given, "none") == 0)
        return PAWL_OK;

    /* age would quote it in its error. */
    if (strcasestr(given, "AGE-SECRET-KEY") != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "--recipients has a private key; age-keygen -y prints its public key");
    if (given[strspn(given, ",")] == '\0')
        return diag_fail(diag, PAWL_E_INVALID, "--recipients has no key");
    if (strcmp(target->name, "-") == 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "--recipients does not apply to standard output; name a file");
    target->recipients = given;
    return PAWL_OK;
}

/* pawl serve chooses the name itself, because only it knows the machine's position. */
static void place_parse(struct target *target, const char *word)
{
    const char *last = strrchr(word, '/') != NULL ? strrchr(word, '/') + 1 : word;
    const bool is_named = layout_scheduled_s(word) != 0;
    target->name = word;
    if (!bucket_is_url(word) && !is_named && last[0] != '\0')
        return;

    target->kind = bucket_is_url(word) ? TARGET_BUCKET : TARGET_DIRECTORY;
    target->name = is_named ? last : "";
    if (is_named || last[0] == '\0')
        target->place =
            last == word ? "./" : texts_format(&target->arena, "%.*s", (int)(last - word), word);
    else
        target->place = texts_format(&target->arena, "%s/", word);
}

enum pawl_error target_parse(struct target *target, const struct arguments *arguments,
                             struct pawl_diag *diag)
{
    const char *word = arguments->words[0];
    const uint64_t every_ms = option_duration_ms(arguments, OPTION_EVERY);
    const uint32_t keep = option_number(arguments, OPTION_KEEP);
    *target = (struct target){.arena.limit = HEAVY_ARENA_MAX,
                              .rule = {.every_s = every_ms > 0 ? (every_ms + 999) / 1000 : 1,
                                       .keep = keep > 0 ? keep : UINT64_MAX}};
    if (bucket_is_url(word))
        TRY(bucket_url_check(word, diag));
    place_parse(target, word);

    if (target->kind == TARGET_FILE && (keep > 0 || every_ms > 0))
        return diag_fail(diag, PAWL_E_INVALID,
                         "--keep and --every need a URL, or a directory that ends with a slash");
    TRY(recipients_parse(target, arguments->values[OPTION_RECIPIENTS], diag));

    if (target->kind == TARGET_BUCKET)
        bucket_environment_set();
    /* The copy of the store that verifies such a backup goes beside it, as for any file. */
    if (target->kind == TARGET_DIRECTORY && !target_is_staged(target))
        memory_require(setenv("TMPDIR", target->place, 1) == 0);
    return PAWL_OK;
}

void target_close(struct target *target)
{
    arena_done(&target->arena);
}

bool target_is_staged(const struct target *target)
{
    return target->kind == TARGET_BUCKET || target->recipients != NULL;
}

const char *target_location(struct target *target, bool is_incomplete)
{
    const bool is_series = target->kind != TARGET_FILE;
    return texts_format(&target->arena, "%s%s%s%s", is_series ? target->place : "", target->name,
                        is_incomplete ? INCOMPLETE_SUFFIX : "",
                        is_series && target->recipients != NULL ? ENCRYPTED_SUFFIX : "");
}

/* ---- notes for pawl serve ---- */

/* Returns NULL if the command was not started by pawl serve. */
static const char *note_path(struct target *target, const char *name)
{
    const char *notes = getenv(NOTES_VARIABLE);
    if (notes == NULL)
        return NULL;
    (void)mkdir(notes, 0700);
    return texts_format(&target->arena, "%s/%s", notes, name);
}

static enum pawl_error note_write(struct target *target, const char *name, struct pawl_diag *diag)
{
    const char *path = note_path(target, name);
    if (path == NULL)
        return PAWL_OK;

    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create %s: %s", path, strerror(errno));
    close(fd);
    return PAWL_OK;
}

/* ---- before the snapshot ---- */

/* Lists the bucket, and notes its newest backup. Leaves only the expired ones in the listing.
 * `uploaded` must be among the objects, unless it is NULL. */
static enum pawl_error bucket_survey(struct target *target, const struct object *uploaded,
                                     struct series *series_out, struct listing *expired_out,
                                     struct pawl_diag *diag)
{
    struct listing listing;
    const char *newest = NULL;
    bool has_uploaded = false;
    TRY(bucket_list(&target->arena, target->place, &listing, diag));

    *series_out = (struct series){0};
    *expired_out =
        (struct listing){.at = arena_array(&target->arena, listing.count + 1, sizeof *listing.at)};
    memory_require(expired_out->at != NULL);
    target->rule.now_s = clock_wall_ms() / 1000;
    for (size_t i = listing.count; i-- > 0;) {
        const struct object object = listing.at[i];
        const bool is_new = uploaded != NULL && strcmp(object.name, uploaded->name) == 0;
        has_uploaded |= is_new && object.bytes == uploaded->bytes;
        if (!series_add(series_out, &target->rule, object.name) && !is_new)
            expired_out->at[expired_out->count++] = object;
        if (newest == NULL && series_out->newest_s != 0)
            newest = object.name;
    }

    if (uploaded != NULL && !has_uploaded)
        return diag_fail(diag, PAWL_E_IO, "%s does not list %s after its upload", target->place,
                         uploaded->name);
    return newest != NULL ? note_write(target, newest, diag) : PAWL_OK;
}

static enum pawl_error series_open(struct target *target, struct session *session)
{
    struct pawl_answer *status = NULL;
    const enum pawl_error error = pawl_status(session->pawl, &status, &session->diag);
    const char *cluster = error == PAWL_OK ? pawl_answer_text(status, "cluster") : NULL;
    target->rule.cluster = texts_format(&target->arena, "%s", cluster != NULL ? cluster : "");
    target->rule.now_s = clock_wall_ms() / 1000;
    pawl_answer_free(status);
    TRY(error);

    if (target->name[0] == '\0')
        target->name = series_name(&target->arena, &target->rule);
    if (layout_scheduled_s(target->name) == 0)
        return diag_fail(&session->diag, PAWL_E_NOT_BOOTSTRAPPED, "the node has not joined yet");

    struct series series = {0};
    struct listing expired;
    struct series_rule keeping_all = target->rule;
    const bool has_schedule = session->arguments->values[OPTION_EVERY] != NULL;
    keeping_all.keep = UINT64_MAX;
    if (target->kind == TARGET_BUCKET)
        TRY(bucket_survey(target, NULL, &series, &expired, &session->diag));
    else if (has_schedule)
        series = series_prune_directory(&keeping_all, target->place, false);

    const uint64_t every_s = target->rule.every_s;
    target->is_covered = has_schedule && series.newest_s != 0 &&
                         series.newest_s / every_s >= layout_scheduled_s(target->name) / every_s;
    return PAWL_OK;
}

static enum pawl_error recipients_check(struct target *target, struct pawl_diag *diag)
{
    int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
    const enum pawl_error error = target_encrypt(target, -1, nowhere, diag);
    scratch_close(&nowhere);
    return error;
}

enum pawl_error target_open(struct target *target, struct session *session)
{
    if (target->kind != TARGET_FILE)
        TRY(series_open(target, session));
    if (target->is_covered)
        return PAWL_OK;

    if (target->recipients != NULL)
        TRY(recipients_check(target, &session->diag));
    if (target->kind != TARGET_FILE || target_is_staged(target))
        watch_disk(session->arguments, scratch_directory());
    return PAWL_OK;
}

/* ---- after the snapshot ---- */

enum pawl_error target_verify(int fd, bool has_files, struct pawl_diag *diag)
{
    struct buffer report = {0};
    const enum pawl_error error =
        tool_read(NAMES("pawl", "backup", "verify", "-", has_files ? NULL : "--without-files"), fd,
                  &report, NULL, "the new backup could not be verified, and was not stored", diag);
    if (error != PAWL_OK && report.size > 0)
        (void)fwrite(report.data, 1, report.size, stderr);
    buffer_done(&report);
    return error;
}

enum pawl_error target_encrypt(struct target *target, int fd, int output_fd, struct pawl_diag *diag)
{
    struct texts words = {0};
    char *rest = NULL;
    assert(target->recipients != NULL);
    TEXTS_ADD(&target->arena, &words, "age");
    for (char *key = strtok_r(texts_format(&target->arena, "%s", target->recipients), ",", &rest);
         key != NULL; key = strtok_r(NULL, ",", &rest))
        TEXTS_ADD(&target->arena, &words, "--recipient=%s", key);

    return tool_run((const char *const *)words.at, fd, output_fd, "cannot encrypt the backup",
                    diag);
}

/* A role that can only put and list is a good choice, so this fails no backup, and warns once. */
static void expired_delete(struct target *target, const struct listing *expired)
{
    const char *note = note_path(target, UNDELETABLE_NOTE);
    if (bucket_delete(&target->arena, target->place, expired, NULL) == PAWL_OK) {
        if (note != NULL)
            (void)unlink(note);
        return;
    }

    if (note == NULL || access(note, F_OK) != 0)
        fprintf(stderr,
                "warning: cannot delete old backups in %s; allow the role to delete, or let the "
                "bucket's lifecycle rules expire them\n",
                target->place);
    const enum pawl_error ignored = note_write(target, UNDELETABLE_NOTE, NULL);
    (void)ignored;
}

enum pawl_error target_upload(struct target *target, int fd, bool is_incomplete,
                              struct pawl_diag *diag)
{
    const char *url = target_location(target, is_incomplete);
    struct stat file;
    struct series series;
    struct listing expired;
    if (fstat(fd, &file) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot upload %s: %s", url, strerror(errno));
    TRY(bucket_upload(&target->arena, fd, url, diag));

    const struct object uploaded = {url + strlen(target->place), (uint64_t)file.st_size};
    TRY(bucket_survey(target, &uploaded, &series, &expired, diag));
    if (expired.count > 0 && target->rule.keep != UINT64_MAX)
        expired_delete(target, &expired);
    return is_incomplete ? note_write(target, uploaded.name, diag) : PAWL_OK;
}

void target_prune_directory(const struct target *target)
{
    struct series_rule rule = target->rule;
    rule.now_s = clock_wall_ms() / 1000;
    if (target->kind == TARGET_DIRECTORY && rule.keep != UINT64_MAX)
        (void)series_prune_directory(&rule, target->place, true);
}
