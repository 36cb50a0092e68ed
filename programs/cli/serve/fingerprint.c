#include "programs/cli/serve/fingerprint.h"

#include <sodium.h>

#include "programs/cli/process/paths.h"
#include "programs/common/resources/excerpt.h"
#include "runtime/file.h"

static uint64_t digest_add(uint64_t digest, struct bytes bytes)
{
    const uint64_t key[2] = {digest};
    (void)crypto_shorthash((uint8_t *)&digest, bytes.data, bytes.size, (const uint8_t *)key);
    return digest;
}

static uint64_t digest_texts(uint64_t digest, const struct texts *texts)
{
    for (size_t i = 0; i < texts->count; i++)
        digest = digest_add(digest, bytes_string(texts->at[i]));
    return digest;
}

static uint64_t digest_inode(uint64_t digest, uint64_t inode)
{
    return digest_add(digest, bytes_of(&inode, sizeof inode));
}

uint64_t key_basis_of(const struct plan *plan, const struct spec *spec)
{
    return digest_add(digest_texts(0, &spec->permissions), bytes_of(plan->secret.root, KEY_BYTES));
}

static uint64_t settings_digest(const struct plan *plan, const struct spec *spec,
                                const uint8_t key[KEY_BYTES], enum isolation isolation)
{
    uint64_t digest = digest_texts(digest_texts(0, &spec->words), &spec->environment);
    digest = digest_add(digest, bytes_of(key, KEY_BYTES));
    digest = digest_add(digest, bytes_string(plan->line.nodes));
    for (size_t i = 0; i < spec->attachment_count; i++)
        digest = digest_add(digest, i == 0 && spec->section.size > 0
                                        ? excerpt_value(spec->attachments[i])
                                        : spec->attachments[i]);
    if (spec->files.settings != NULL)
        digest = digest_add(digest, bytes_string(spec->files.settings));

    /* A sandbox does not cover the replacement of a file, so the part needs a new one. */
    const struct texts *files = &spec->sandbox.readable;
    for (size_t i = 0; isolation != ISOLATION_NONE && i < files->count; i++) {
        const struct path_facts file = path_inspect(files->at[i]);
        if (isolation == ISOLATION_FIXED || texts_contain(&spec->read_once, files->at[i]) ||
            !texts_contain(&spec->sandbox.renewable, files->at[i]))
            digest = digest_inode(digest ^ file.device, file.inode);
    }
    return digest;
}

/* Returns whether a sandbox with these readable trees has to make an exception for the path. */
static bool is_exception(const struct survey *survey, const struct texts *trees, const char *path)
{
    for (size_t i = 0; i < trees->count; i++) {
        bool is_reached = path_is_below(path, trees->at[i]);
        for (size_t k = 0; k < survey->secrets.count && is_reached; k++)
            is_reached = !path_is_below(path, survey->secrets.at[k]) ||
                         !path_is_below(survey->secrets.at[k], trees->at[i]);
        if (is_reached)
            return true;
    }
    return false;
}

/* A new secret concerns scripts only if it lies in a directory that they can read. */
static void exceptions_add(struct fingerprint *fingerprint, const struct survey *survey,
                           const struct spec *spec)
{
    struct arena arena = {0};
    struct texts named = spec->sandbox.readable, trees = {0};
    sandbox_list_variable_paths(&arena, &named);
    sandbox_list_system_paths(&arena, &trees);
    for (size_t i = 0; i < named.count; i++) {
        const struct path_facts facts = path_inspect(named.at[i]);
        if (facts.inode != 0)
            TEXTS_ADD(&arena, &trees, "%s", facts.resolved);
    }

    for (size_t i = 0; i < survey->secrets.count; i++)
        if (is_exception(survey, &trees, survey->secrets.at[i]))
            fingerprint->surroundings =
                digest_add(fingerprint->surroundings, bytes_string(survey->secrets.at[i]));
    for (size_t i = 0; i < survey->hung_mounts.count; i++)
        fingerprint->hung_count += is_exception(survey, &trees, survey->hung_mounts.at[i]);
    arena_done(&arena);
}

/* A rule does not cover a new mount of the same export, which differs only in its device. */
static uint64_t store_digest(const struct plan *plan, const struct spec *spec)
{
    const struct path_facts folder = spec_inspect_store(plan, spec);
    return folder.state == PATH_KNOWN && folder.inode != 0
               ? digest_inode(folder.device, folder.inode)
               : 0;
}

/* The keys of a bucket and the files that variables name are optional, so a part starts without
 * them while they hang. */
static void optional_files_add(struct fingerprint *fingerprint, const struct survey *survey,
                               const struct spec *spec)
{
    struct arena arena = {0};
    struct texts paths = spec->optional;
    if (spec->role != ROLE_NODE)
        sandbox_list_variable_paths(&arena, &paths);
    for (size_t i = 0; i < paths.count; i++)
        fingerprint->hung_count += texts_contain(&survey->hung, paths.at[i]);
    arena_done(&arena);
}

struct fingerprint fingerprint_take(const struct plan *plan, const struct spec *spec,
                                    const uint8_t key[KEY_BYTES], enum isolation isolation)
{
    const struct survey *survey = &plan->survey;
    struct fingerprint fingerprint = {.settings = settings_digest(plan, spec, key, isolation)};
    optional_files_add(&fingerprint, survey, spec);
    if (isolation == ISOLATION_NONE)
        return fingerprint;

    for (size_t i = 0; isolation == ISOLATION_FIXED && i < survey->system_files.count; i++) {
        struct file_version version = {0};
        (void)file_has_changed(survey->system_files.at[i], &version);
        fingerprint.surroundings = digest_inode(fingerprint.surroundings, version.inode);
    }
    if (spec->sandbox.runs_scripts)
        exceptions_add(&fingerprint, survey, spec);
    fingerprint.store = store_digest(plan, spec);
    return fingerprint;
}

bool fingerprint_is_current(struct fingerprint running, struct fingerprint wanted)
{
    return running.settings == wanted.settings && running.surroundings == wanted.surroundings &&
           (wanted.store == 0 || running.store == wanted.store) &&
           running.hung_count <= wanted.hung_count;
}
