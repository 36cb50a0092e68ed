#include "programs/cli/serve/secret.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/serve/commands.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/text_file.h"
#include "proto/messages/formation.h"
#include "proto/text/json.h"
#include "runtime/clock.h"

#define SECRET_FORMAT "pawl-secret-1"

void secret_derive(const struct secret *secret, const char *label, uint8_t key_out[KEY_BYTES])
{
    (void)crypto_generichash(key_out, KEY_BYTES, (const uint8_t *)label, strlen(label),
                             secret->root, KEY_BYTES);
}

static const char *members_text(struct config *config)
{
    struct texts members = {0};
    for (size_t i = 0; i < config->node_count; i++)
        TEXTS_ADD(&config->arena, &members, "%s=%s", config->nodes[i].name,
                  config_address(config, config->nodes[i].host, PORT_CLIENT));
    return texts_join(&config->arena, &members);
}

/* A rotated secret belongs to a cluster that exists. */
bool secret_may_found(const struct secret *secret, struct config *config)
{
    return secret->generation == 1 && strcmp(secret->founders, members_text(config)) == 0;
}

struct bytes secret_formation(const struct secret *secret, struct config *config)
{
    struct buffer text = {0};
    struct formation formation = secret->formation;
    formation.member_count = config->node_count;
    formation.founder = bytes_string(secret->founder);
    formation.is_founded = !secret_may_found(secret, config);
    memcpy(formation.cluster_secret, secret->cluster, KEY_BYTES);
    for (size_t i = 0; i < config->node_count; i++)
        formation.members[i] = (struct formation_member){
            bytes_string(config->nodes[i].name), bytes_string(config->nodes[i].client_address),
            config->nodes[i].is_standby};
    formation_write(&formation, &text);
    const struct bytes copy = arena_copy(&config->arena, buffer_bytes(&text));
    memory_require(!text.is_failed && copy.data != NULL);
    buffer_done(&text);
    return copy;
}

/* ---- files ---- */

static bool is_missing(const char *path)
{
    struct stat file;
    return lstat(path, &file) != 0 && errno == ENOENT;
}

/* The parser's message is dropped, because it may quote a key. */
static enum pawl_error json_load(const char *path, struct arena *arena, struct bytes *value_out,
                                 struct pawl_diag *diag)
{
    struct buffer text = {0}, value = {0};
    enum pawl_error error = text_read(path, FORMATION_BYTES_MAX, &text, diag);
    if (error == PAWL_OK &&
        json_read(bytes_of(text.data, text.size - 1), NULL, &value, NULL) != PAWL_OK)
        error = diag_fail(diag, PAWL_E_INVALID, "%s is incomplete or corrupt", path);
    *value_out = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&text);
    buffer_done(&value);
    return error == PAWL_OK ? PAWL_OK : PAWL_E_INVALID;
}

static const char *prepared_text(struct config *config, const struct secret *secret)
{
    struct buffer json = {0};
    json_write(secret->prepared.size > 0 ? secret->prepared : value_null, JSON_COMPACT, &json);
    memory_require(!json.is_failed);
    const char *text =
        texts_format(&config->arena, "%.*s", (int)json.size, (const char *)json.data);
    buffer_done(&json);
    return text;
}

static enum pawl_error prepared_read(struct config *config, struct secret *secret,
                                     struct pawl_diag *diag)
{
    return formation_read(bytes_string(prepared_text(config, secret)), &config->arena,
                          &secret->formation, diag);
}

static enum pawl_error secret_read(struct config *config, struct secret *secret,
                                   struct pawl_diag *diag)
{
    struct bytes value;
    int64_t generation = 0;
    TRY(json_load(secret->path, &config->arena, &value, diag));
    if (strcmp(config_text(config, value_member(value, "format")), SECRET_FORMAT) != 0 ||
        !key_parse(value_map_string(value, BYTES_LITERAL("clusterSecret")), secret->cluster) ||
        !key_parse(value_map_string(value, BYTES_LITERAL("rootSecret")), secret->root) ||
        !value_integer(value_member(value, "generation"), &generation) || generation < 1)
        return diag_fail(diag, PAWL_E_INVALID, "%s was not written by pawl secret create",
                         secret->path);
    secret->generation = (uint64_t)generation;
    secret->founders = config_text(config, value_member(value, "founders"));
    secret->founder = config_text(config, value_member(value, "founder"));
    secret->prepared = value_member(value, "formation");
    secret_derive(secret, "join", secret->formation.token_secret);
    return value_kind_of(secret->prepared) == VALUE_NULL ? PAWL_OK
                                                         : prepared_read(config, secret, diag);
}

static bool content_write(struct config *config, const struct secret *secret, int fd)
{
    char cluster[KEY_TEXT_BYTES], root[KEY_TEXT_BYTES];
    key_format(secret->cluster, cluster);
    key_format(secret->root, root);
    return dprintf(fd,
                   "{\"format\":\"" SECRET_FORMAT "\",\"generation\":%llu,\"founders\":\"%s\","
                   "\"founder\":\"%s\",\"clusterSecret\":\"%s\",\"rootSecret\":\"%s\","
                   "\"formation\":%s}\n",
                   (unsigned long long)secret->generation, secret->founders, secret->founder,
                   cluster, root, prepared_text(config, secret)) > 0 &&
           fsync(fd) == 0;
}

/* The file appears complete or not at all. A replacement keeps the owner and the mode. */
static enum pawl_error secret_write(struct config *config, const struct secret *secret,
                                    bool is_replacement, struct pawl_diag *diag)
{
    char *temporary = texts_format(&config->arena, "%s.XXXXXX", secret->path);
    struct stat old;
    const int fd = mkostemp(temporary, O_CLOEXEC);
    bool is_done = fd >= 0 && content_write(config, secret, fd);
    if (is_done && is_replacement)
        is_done = stat(secret->path, &old) == 0 && fchown(fd, old.st_uid, old.st_gid) == 0 &&
                  fchmod(fd, old.st_mode & 0777) == 0 && rename(temporary, secret->path) == 0;
    else if (is_done)
        is_done = link(temporary, secret->path) == 0;
    const int failure = errno;
    if (fd >= 0) {
        close(fd);
        (void)unlink(temporary);
    }
    if (!is_done)
        return diag_fail(diag, failure == EEXIST ? PAWL_E_EXISTS : PAWL_E_IO,
                         "cannot write %s: %s; nothing was changed", secret->path,
                         strerror(failure));
    const int directory = open(dirname(temporary), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    is_done = directory >= 0 && fsync(directory) == 0;
    if (directory >= 0)
        close(directory);
    return is_done ? PAWL_OK
                   : diag_fail(diag, PAWL_E_IO, "cannot sync the directory of %s", secret->path);
}

enum pawl_error cluster_key_read(struct config *config, const char *data,
                                 uint8_t key_out[KEY_BYTES], bool *is_member_out,
                                 struct pawl_diag *diag)
{
    const char *path = texts_format(&config->arena, "%s/identity.json", data);
    struct bytes identity = {0};
    if (!is_missing(path))
        TRY(json_load(path, &config->arena, &identity, diag));
    *is_member_out = key_parse(value_map_string(identity, BYTES_LITERAL("clusterSecret")), key_out);
    return PAWL_OK;
}

static void secret_generate(struct config *config, struct secret *secret)
{
    randombytes_buf(secret->cluster, KEY_BYTES);
    randombytes_buf(secret->root, KEY_BYTES);
    secret->generation = 1;
    secret->founders = members_text(config);
    secret->founder = config_address(config, config->nodes[0].host, PORT_CLIENT);
}

/* Such a secret founds nothing, and supersedes every earlier one, even a rotated one. */
static void secret_mark_adopted(struct secret *secret)
{
    secret->founders = "";
    secret->generation = clock_wall_ms() / 1000;
}

static const char *path_choose(struct config *config, const char *given)
{
    return given != NULL ? given
                         : texts_format(&config->arena, "%s/pawl.secret", config->directory);
}

enum pawl_error secret_load(struct config *config, const char *path, const char *data,
                            bool may_generate, struct secret *secret_out, struct pawl_diag *diag)
{
    struct secret *secret = secret_out;
    uint8_t stored[KEY_BYTES];
    bool is_member = false;
    TRY(cluster_key_read(config, data, stored, &is_member, diag));
    secret->path = path_choose(config, path);
    /* A single node keeps its secret with its data, so that a new disk gets a new cluster key. */
    const bool is_own = path == NULL && config->node_count == 1 && is_missing(secret->path);
    if (is_own)
        secret->path = texts_format(&config->arena, "%s/parts/pawl.secret", data);
    if (is_own && !is_member && may_generate) {
        secret_generate(config, secret);
        TRY(secret_write(config, secret, !is_missing(secret->path), diag));
    }
    if (is_missing(secret->path))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the secret %s is missing; copy it from another machine, or run this on "
                         "the first one: pawl secret create %s%s%s",
                         path_choose(config, path), config->document.path,
                         is_member ? " --data " : "", is_member ? data : "");
    TRY(secret_read(config, secret, diag));
    if (is_member && sodium_memcmp(stored, secret->cluster, KEY_BYTES) != 0)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "%s and %s belong to different clusters; copy the right secret, or replace "
            "it by using pawl secret create with --data",
            secret->path, data);
    if (config_get(config, "nodes").size == 0 && !is_own &&
        (strchr(secret->founders, ',') != NULL || strncmp(secret->founder, "127.0.0.1:", 10) != 0))
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s has no 'nodes', but %s was created for a file that has them; check "
                         "that the file is complete",
                         config->document.path, secret->path);
    return PAWL_OK;
}

enum pawl_error secret_restore_own(struct config *config, const char *data, struct pawl_diag *diag)
{
    const char *parts = texts_format(&config->arena, "%s/parts", data);
    struct secret secret = {.path = texts_format(&config->arena, "%s/pawl.secret", parts)};
    struct secret old = secret;
    bool is_member = false;
    if (config->node_count > 1 || !is_missing(path_choose(config, NULL)))
        return PAWL_OK;
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");

    secret_generate(config, &secret);
    secret_mark_adopted(&secret);
    TRY(cluster_key_read(config, data, secret.cluster, &is_member, diag));
    if (secret_read(config, &old, &(struct pawl_diag){0}) == PAWL_OK &&
        sodium_memcmp(old.cluster, secret.cluster, KEY_BYTES) == 0)
        return PAWL_OK;

    if (mkdir(parts, 0700) != 0 && errno != EEXIST)
        return diag_fail(diag, PAWL_E_IO, "cannot create %s: %s", parts, strerror(errno));
    return secret_write(config, &secret, !is_missing(secret.path), diag);
}

/* ---- commands ---- */

static enum pawl_error formation_adopt(struct config *config, const char *path,
                                       struct secret *secret, struct pawl_diag *diag)
{
    const struct formation *formation = &secret->formation;
    struct texts members = {0};
    TRY(json_load(path, &config->arena, &secret->prepared, diag));
    TRY(prepared_read(config, secret, diag));
    for (size_t i = 0; i < formation->member_count; i++)
        TEXTS_ADD(&config->arena, &members, "%.*s=%.*s", TEXT_OF(formation->members[i].name),
                  TEXT_OF(formation->members[i].client_address));
    const char *listed = texts_join(&config->arena, &members);
    if (formation->is_founded || strcmp(listed, secret->founders) != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "'nodes' must list the founding members of %s (%s); for a cluster whose "
                         "members have changed, use --data",
                         path, listed);
    memcpy(secret->cluster, formation->cluster_secret, KEY_BYTES);
    return PAWL_OK;
}

static enum pawl_error create(struct config *config, const char *const *options,
                              struct secret *secret, struct pawl_diag *diag)
{
    bool is_member = false;
    const char *data = options[OPTION_DATA], *formation = options[OPTION_FORMATION];
    secret_generate(config, secret);
    if (data != NULL && formation != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "pass either --data or --formation");
    if (formation != NULL) {
        TRY(formation_adopt(config, formation, secret, diag));
    } else if (data != NULL) {
        TRY(cluster_key_read(config, data, secret->cluster, &is_member, diag));
        if (!is_member)
            return diag_fail(diag, PAWL_E_INVALID,
                             "%s holds no member of a cluster; omit --data for a new cluster",
                             data);
        secret_mark_adopted(secret);
    } else if (config->node_count == 1) {
        return diag_fail(diag, PAWL_E_INVALID,
                         "a single node generates its own secret; list the machines in 'nodes', or "
                         "run pawl serve");
    }
    return secret_write(config, secret, false, diag);
}

static enum pawl_error rotate(struct config *config, struct secret *secret, struct pawl_diag *diag)
{
    TRY(secret_read(config, secret, diag));
    randombytes_buf(secret->root, KEY_BYTES);
    secret->generation++;
    if (secret->founders[0] == '\0') /* ends a changeover, which keeps the first join token */
        secret->founders = members_text(config);
    secret->prepared = value_null;
    return secret_write(config, secret, true, diag);
}

static enum pawl_error command_run(const struct arguments *arguments, struct config *config,
                                   struct pawl_diag *diag)
{
    const bool is_new = strcmp(arguments->command->verb, "create") == 0;
    struct buffer answer = {0};
    TRY(config_load(config, arguments->words[0], false, diag));
    TRY(config_report(config, false, diag));
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");
    struct secret secret = {.path = path_choose(config, arguments->values[OPTION_SECRET])};
    TRY(is_new ? create(config, arguments->values, &secret, diag) : rotate(config, &secret, diag));
    pack_map(&answer, 2);
    pack_pair_string(&answer, "file", bytes_string(secret.path));
    pack_pair_unsigned(&answer, "generation", secret.generation);
    if (wants_json(arguments))
        json_print(buffer_bytes(&answer));
    else
        printf("wrote %s; copy it to each machine, then %s pawl serve there\n", secret.path,
               is_new ? "start" : "reload");
    buffer_done(&answer);
    return PAWL_OK;
}

enum exit_code secret_run(const struct arguments *arguments)
{
    struct config config;
    struct pawl_diag diag = {0};
    const enum pawl_error error = command_run(arguments, &config, &diag);
    arena_done(&config.arena);
    const enum exit_code code =
        error == PAWL_OK ? EXIT_OK : error_print(arguments, error, diag.text, NULL);
    return error == PAWL_E_INVALID ? EXIT_USAGE : code;
}
