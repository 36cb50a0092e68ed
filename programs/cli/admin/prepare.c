/* pawl cluster prepare: generates the secrets of a cluster that forms by itself. */
#include <limits.h>
#include <sodium.h>
#include <stdio.h>

#include "client/lib/connection_line.h"
#include "programs/cli/admin/commands.h"
#include "programs/cli/admin/prepared_files.h"
#include "programs/common/shell/print.h"
#include "programs/common/shell/text_file.h"
#include "proto/messages/formation.h"
#include "proto/messages/rights.h"
#include "proto/text/json.h"

#define LOWER_AND_DIGITS "abcdefghijklmnopqrstuvwxyz0123456789"
#define ALPHANUMERIC     LOWER_AND_DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

enum { CREDENTIAL_NAME_BYTES_MAX = 63, SECRET_NAME_BYTES_MAX = 253 };

struct preparation {
    struct arena arena;
    struct formation formation;
    struct connection_line line; /* the addresses and the cluster's public key */
    struct buffer pairs;         /* file names and contents */
    uint32_t file_count;
    struct buffer files; /* the same as a map */
    struct pawl_diag diag;
    struct reason reason;
};

/* Generating */

static void add_file(struct preparation *preparation, const char *name, struct bytes content)
{
    pack_pair_string(&preparation->pairs, name, content);
    preparation->file_count++;
}

/* No newline follows, so that the value of a Secret also works as an environment variable. */
static void add_text_file(struct preparation *preparation, const char *name, const char *text)
{
    add_file(preparation, name, bytes_string(text));
}

static void add_key_file(struct preparation *preparation, const char *name)
{
    enum { VARIANT = sodium_base64_VARIANT_ORIGINAL };
    uint8_t key[KEY_BYTES];
    char text[sodium_base64_ENCODED_LEN(KEY_BYTES, VARIANT)];
    randombytes_buf(key, sizeof key);
    add_text_file(preparation, name,
                  sodium_bin2base64(text, sizeof text, key, sizeof key, VARIANT));
}

static enum pawl_error add_member(struct preparation *preparation, const char *word)
{
    char *nodes = preparation->line.nodes;
    const char *equals = strchr(word, '=');
    if (equals == NULL)
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "\"%.128s\" is not of the form NAME=HOST:PORT", word);
    TRY(formation_add_member(&preparation->formation, bytes_of(word, (size_t)(equals - word)),
                             bytes_string(equals + 1), &preparation->diag));
    const size_t size = strlen(nodes);
    snprintf(nodes + size, CONNECTION_NODES_BYTES - size, "%s%s", size > 0 ? "," : "", equals + 1);
    return PAWL_OK;
}

/* If all permissions name one namespace, it becomes the default of the connection. */
static void choose_namespace(const struct list *rights, struct connection_line *line)
{
    const struct right *right = rights->elements;
    const struct bytes name = right[0].namespace_name;
    char text[CONNECTION_NAMESPACE_BYTES];
    for (size_t i = 1; i < rights->count; i++)
        if (!bytes_equal(right[i].namespace_name, name))
            return;
    if (name.size == 0 || name.size >= sizeof text)
        return;
    snprintf(text, sizeof text, "%.*s", (int)name.size, (const char *)name.data);
    if (strspn(text, ALPHANUMERIC "-") == name.size && strcmp(text, "default") != 0)
        memcpy(line->namespace_name, text, name.size + 1);
}

/* `pair` is NAME=PERMISSIONS. */
static enum pawl_error add_credential(struct preparation *preparation, const char *pair)
{
    struct formation *formation = &preparation->formation;
    struct connection_line line = preparation->line;
    const size_t size = strcspn(pair, "=");
    char file[CREDENTIAL_NAME_BYTES_MAX + sizeof ".pawl"], text[CONNECTION_LINE_BYTES];
    uint8_t public_key[KEY_BYTES];
    if (size > CREDENTIAL_NAME_BYTES_MAX || pair[0] == '.' ||
        strspn(pair, ALPHANUMERIC "-_.") != size)
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "invalid credential name \"%.*s\"; use at most %d letters, digits, '-', "
                         "'_' and '.', and do not start with '.'",
                         (int)size, pair, CREDENTIAL_NAME_BYTES_MAX);
    snprintf(file, sizeof file, "%.*s.pawl", (int)size, pair);
    if (strcmp(file, "gateway.pawl") == 0)
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "the name \"gateway\" is reserved: a gateway needs no credential, and "
                         "gateway.pawl is always written");
    randombytes_buf(line.secret, sizeof line.secret);
    (void)crypto_scalarmult_base(public_key, line.secret);
    TRY(formation_add_credential(formation, bytes_of(pair, size), bytes_string(pair + size + 1),
                                 public_key, &preparation->arena, &preparation->reason,
                                 &preparation->diag));
    choose_namespace(&formation->credentials[formation->credential_count - 1].rights, &line);
    connection_line_write(&line, text);
    add_text_file(preparation, file, text);
    return PAWL_OK;
}

static enum pawl_error read_formation(struct preparation *preparation, const char *path,
                                      struct formation *stored_out, struct pawl_diag *why)
{
    struct buffer text = {0};
    enum pawl_error error = text_read(path, FORMATION_BYTES_MAX, &text, why);
    if (error == PAWL_OK)
        error = formation_read(bytes_of(text.data, text.size - 1), &preparation->arena, stored_out,
                               why);
    buffer_done(&text);
    return error;
}

static enum pawl_error add_members(struct preparation *preparation,
                                   const struct arguments *arguments)
{
    for (size_t i = 0; i < arguments->word_count; i++)
        TRY(add_member(preparation, arguments->words[i]));
    return formation_check_size(&preparation->formation, &preparation->diag);
}

static enum pawl_error prepare_new(struct preparation *preparation,
                                   const struct arguments *arguments)
{
    struct formation *formation = &preparation->formation;
    char gateway[CONNECTION_LINE_BYTES];
    randombytes_buf(formation->cluster_secret, KEY_BYTES);
    randombytes_buf(formation->token_secret, KEY_BYTES);
    (void)crypto_scalarmult_base(preparation->line.cluster, formation->cluster_secret);
    TRY(add_members(preparation, arguments));
    TRY(add_credential(preparation, "admin=admin"));
    for (size_t i = 0; i < arguments->pair_count; i++)
        TRY(add_credential(preparation, arguments->pairs[i]));
    connection_line_show(&preparation->line, gateway);
    add_text_file(preparation, "gateway.pawl", gateway);
    add_key_file(preparation, "cookie.key");
    add_key_file(preparation, "stats.key");
    return PAWL_OK;
}

static enum pawl_error prepare_changed(struct preparation *preparation,
                                       const struct arguments *arguments)
{
    const char *path = arguments->values[OPTION_FROM];
    struct pawl_diag why = {.text = ""};
    if (arguments->pair_count > 0)
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "--credential cannot be used with --from; a running cluster gets further "
                         "credentials from pawl auth create");
    if (read_formation(preparation, path, &preparation->formation, &why) != PAWL_OK)
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "cannot use %s: %s. Pass the cluster's " FORMATION_FILE " to --from", path,
                         why.text);
    preparation->formation.is_founded = true;
    preparation->formation.member_count = 0;
    return add_members(preparation, arguments);
}

static enum pawl_error generate(struct preparation *preparation, const struct arguments *arguments)
{
    struct buffer text = {0};
    if (sodium_init() < 0)
        return diag_fail(&preparation->diag, PAWL_E_INTERNAL,
                         "cannot initialize the random number generator");
    TRY(arguments->values[OPTION_FROM] != NULL ? prepare_changed(preparation, arguments)
                                               : prepare_new(preparation, arguments));
    formation_write(&preparation->formation, &text);
    add_file(preparation, FORMATION_FILE, buffer_bytes(&text)); /* last: nodes wait for it */
    pack_map(&preparation->files, preparation->file_count);
    buffer_append(&preparation->files, preparation->pairs.data, preparation->pairs.size);
    const bool is_failed =
        text.is_failed || preparation->pairs.is_failed || preparation->files.is_failed;
    buffer_done(&text);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* A Kubernetes Secret */

/* A DNS subdomain, as Kubernetes requires. */
static bool is_secret_name(const char *name)
{
    for (const char *label = name;; label++) {
        const size_t size = strspn(label, LOWER_AND_DIGITS "-");
        if (size == 0 || label[0] == '-' || label[size - 1] == '-')
            return false;
        label += size;
        if (*label != '.')
            return *label == '\0' && label - name <= SECRET_NAME_BYTES_MAX;
    }
}

/* Each line is a JSON string, a colon and a JSON string, which is valid YAML. */
static enum pawl_error append_yaml_pairs(const struct preparation *preparation, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&preparation->pairs));
    for (uint32_t i = 0; i < 2 * preparation->file_count; i++) {
        struct bytes string;
        TRY(value_take(&cursor, &string));
        buffer_append(out, i % 2 == 0 ? "  " : ": ", 2);
        json_write(string, JSON_COMPACT, out);
        if (i % 2 == 1)
            buffer_append(out, "\n", 1);
    }
    return PAWL_OK;
}

/* The Secret is immutable, so that applying a second one cannot replace the cluster's keys. */
static enum pawl_error print_secret(struct preparation *preparation, const char *name, bool is_json)
{
    struct buffer data = {0};
    enum pawl_error error = PAWL_OK;
    if (is_json)
        json_write(buffer_bytes(&preparation->files), JSON_COMPACT, &data);
    else
        error = append_yaml_pairs(preparation, &data);
    if (data.is_failed)
        error = PAWL_E_NO_MEMORY;
    if (error == PAWL_OK)
        printf(is_json
                   ? "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"%s\"},"
                     "\"type\":\"Opaque\",\"immutable\":true,\"stringData\":%.*s}\n"
                   : "apiVersion: v1\nkind: Secret\nmetadata:\n  name: \"%s\"\ntype: Opaque\n"
                     "immutable: true\nstringData:\n%.*s",
               name, (int)data.size, (const char *)data.data);
    buffer_done(&data);
    return error;
}

/* A directory */

static bool has_credential(const struct formation *formation,
                           const struct formation_credential *wanted)
{
    for (size_t i = 0; i < formation->credential_count; i++)
        if (bytes_equal(formation->credentials[i].name, wanted->name))
            return bytes_equal(formation->credentials[i].can, wanted->can);
    return false;
}

/* Returns what differs, or NULL. */
static const char *difference(const struct formation *a, const struct formation *b)
{
    if (a->is_founded != b->is_founded ||
        (a->is_founded && memcmp(a->cluster_secret, b->cluster_secret, KEY_BYTES) != 0))
        return "arguments";
    if (a->member_count != b->member_count)
        return "members";
    for (size_t i = 0; i < a->member_count; i++) {
        const size_t k = formation_find(b, a->members[i].name);
        if (k == b->member_count ||
            !bytes_equal(a->members[i].client_address, b->members[k].client_address))
            return "members";
    }
    for (size_t i = 0; i < a->credential_count; i++)
        if (!has_credential(b, &a->credentials[i]))
            return "credentials";
    return a->credential_count != b->credential_count ? "credentials" : NULL;
}

static enum pawl_error read_stored(struct preparation *preparation, const char *directory,
                                   struct formation *stored_out)
{
    char path[PATH_MAX + sizeof FORMATION_FILE];
    struct pawl_diag why = {.text = ""};
    snprintf(path, sizeof path, "%s/" FORMATION_FILE, directory);
    if (read_formation(preparation, path, stored_out, &why) == PAWL_OK)
        return PAWL_OK;
    return diag_fail(&preparation->diag, PAWL_E_CORRUPT,
                     "cannot use the existing %s: %s. Nothing was changed; restore the file, or "
                     "choose another directory",
                     path, why.text);
}

static void print_directory(const struct arguments *arguments, const struct formation *stored,
                            bool is_existing)
{
    const char *directory = arguments->values[OPTION_OUT];
    struct buffer out = {0};
    uint8_t key[KEY_BYTES];
    char text[KEY_TEXT_BYTES];
    (void)crypto_scalarmult_base(key, stored->cluster_secret);
    key_format(key, text);
    pack_map(&out, 3);
    pack_pair_string(&out, "directory", bytes_string(directory));
    pack_pair_string(&out, "clusterKey", bytes_string(text));
    pack_text(&out, "existing");
    pack_bool(&out, is_existing);
    if (wants_json(arguments)) {
        json_print(buffer_bytes(&out));
    } else {
        map_print(buffer_bytes(&out));
        fprintf(stderr, "start every member with: pawld --formation %s/" FORMATION_FILE "\n",
                directory);
    }
    buffer_done(&out);
}

static enum pawl_error write_directory(struct preparation *preparation,
                                       const struct arguments *arguments)
{
    const char *directory = arguments->values[OPTION_OUT];
    struct formation stored = {.member_count = 0};
    bool is_existing = false;
    TRY(prepared_files_write(directory, buffer_bytes(&preparation->files), &is_existing,
                             &preparation->diag));
    TRY(read_stored(preparation, directory, &stored));
    const char *what = difference(&preparation->formation, &stored);
    if (what != NULL)
        return diag_fail(&preparation->diag, PAWL_E_CONFLICT,
                         "%s was prepared with other %s, and was not changed. Repeat the original "
                         "arguments, or choose another directory. A running cluster gets other "
                         "members with --from, and further credentials from pawl auth create",
                         directory, what);
    print_directory(arguments, &stored, is_existing);
    return PAWL_OK;
}

static enum pawl_error prepare(struct preparation *preparation, const struct arguments *arguments)
{
    const char *secret = arguments->values[OPTION_KUBERNETES_SECRET];
    if ((secret == NULL) == (arguments->values[OPTION_OUT] == NULL))
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "pass either --out DIR or --kubernetes-secret NAME");
    if (arguments->values[OPTION_NAMESPACE] != NULL)
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "--namespace does not apply here; name pawl's namespace in each "
                         "permission, as in shop/start, and pass Kubernetes' namespace to kubectl");
    if (secret != NULL && !is_secret_name(secret))
        return diag_fail(&preparation->diag, PAWL_E_INVALID,
                         "invalid Secret name \"%.64s\"; use lower-case letters and digits, with "
                         "'-' or '.' between them",
                         secret);
    TRY(generate(preparation, arguments));
    return secret != NULL ? print_secret(preparation, secret, wants_json(arguments))
                          : write_directory(preparation, arguments);
}

enum exit_code cluster_prepare(const struct arguments *arguments)
{
    struct preparation preparation = {.file_count = 0};
    const enum pawl_error error = prepare(&preparation, arguments);
    arena_done(&preparation.arena);
    buffer_done(&preparation.pairs);
    buffer_done(&preparation.files);
    if (error == PAWL_OK)
        return EXIT_OK;
    const enum exit_code code =
        error_print_reason(arguments, error, preparation.reason, preparation.diag.text, NULL);
    return error == PAWL_E_INVALID || error == PAWL_E_LIMIT ? EXIT_USAGE : code;
}
