#include "programs/cli/dev_profile.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/exec/connect_command.h"
#include "programs/common/exec/gateway_command.h"
#include "proto/chaos/chaos_note.h"

/* ---- the profile ---- */

static enum pawl_error members_count(const struct dev_place *place, uint8_t key_out[KEY_BYTES],
                                     uint32_t *count_out, struct pawl_diag *diag)
{
    struct config scratch = {0};
    enum pawl_error error = PAWL_OK;
    for (uint32_t i = 0; i < place->node_count && error == PAWL_OK; i++) {
        const char *data = texts_format(&scratch.arena, "%s/n%u", place->directory, i + 1);
        uint8_t key[KEY_BYTES];
        bool is_member = false;
        error = cluster_key_read(&scratch, data, key, &is_member, diag);
        if (is_member)
            memcpy(key_out, key, KEY_BYTES);
        *count_out += is_member;
    }
    arena_done(&scratch.arena);
    return error;
}

static enum pawl_error formation_prepare(struct dev_profile *profile, struct pawl_diag *diag)
{
    const struct dev_place *place = profile->place;
    struct formation *formation = &profile->formation;
    uint32_t member_count = 0;
    TRY(members_count(place, formation->cluster_secret, &member_count, diag));
    if (member_count == place->node_count)
        return PAWL_OK;

    formation->is_new = member_count == 0;
    if (formation->is_new)
        randombytes_buf(formation->cluster_secret, KEY_BYTES);
    /* A start that was interrupted has installed the same token. */
    (void)crypto_generichash(formation->token_secret, KEY_BYTES, (const uint8_t *)"join",
                             strlen("join"), formation->cluster_secret, KEY_BYTES);

    for (uint32_t i = 0; i < place->node_count; i++)
        TRY(formation_add_member(formation, bytes_string(profile->names[i]),
                                 bytes_string(profile->addresses[i]), diag));
    return PAWL_OK;
}

/* The port follows from the key, so that the URL lasts as long as the token. It lies above the
 * ports of nodes, and below those of outgoing connections. */
static bool own_port_reserve(struct dev_profile *profile)
{
    enum { FIRST = 30000, COUNT = 2000 };
    uint8_t public_key[KEY_BYTES];
    char address[32];
    (void)crypto_scalarmult_base(public_key, profile->place->line.secret);
    snprintf(address, sizeof address, "127.0.0.1:%u", FIRST + be32_get(public_key) % COUNT);
    return tcp_reserve(address, &profile->port, &(struct pawl_diag){0}) == PAWL_OK;
}

/* With a reservation, a gateway on "any free port" returns to that port after a restart. */
static enum pawl_error port_reserve(struct dev_profile *profile, bool is_private,
                                    struct pawl_diag *diag)
{
    if (profile->listen == NULL && is_private)
        return dev_profile_move_gateway(profile, NULL, diag);

    const char *wanted = profile->listen != NULL ? profile->listen : GATEWAY_ADDRESS;
    profile->is_port_usual = profile->listen == NULL;
    if (tcp_reserve(wanted, &profile->port, &(struct pawl_diag){0}) == PAWL_OK)
        return PAWL_OK;
    if (profile->listen == NULL && own_port_reserve(profile))
        return PAWL_OK;
    if (profile->listen == NULL)
        return dev_profile_move_gateway(profile, NULL, diag);

    /* The gateway reports what is wrong with it. */
    snprintf(profile->port.address, sizeof profile->port.address, "%s", wanted);
    return PAWL_OK;
}

enum pawl_error dev_profile_open(struct dev_profile *profile, struct dev_place *place,
                                 const char *listen, bool is_private, struct pawl_diag *diag)
{
    uint8_t cluster[KEY_BYTES];
    *profile = (struct dev_profile){.place = place, .listen = listen, .port.fd = -1};
    profile->is_published = getenv("PAWL_LAUNCHER") != NULL;
    if (strlen(place->directory) + strlen("/n1/pawl.sock") >= SOCKET_PATH_BYTES)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "%s/n1/pawl.sock is too long for a socket path; the limit is %d bytes; "
                         "choose another directory with --data DIR",
                         place->directory, (int)SOCKET_PATH_BYTES - 1);

    for (uint32_t i = 0; i < place->node_count; i++) {
        snprintf(profile->names[i], sizeof profile->names[i], "n%u", i + 1);
        snprintf(profile->addresses[i], sizeof profile->addresses[i], "127.0.0.1:%u",
                 place->ports[i]);
    }
    TRY(formation_prepare(profile, diag));
    (void)crypto_scalarmult_base(cluster, profile->formation.cluster_secret);
    TRY(dev_place_keep(place, cluster, diag));

    if (pipe2(profile->gateway_output, O_CLOEXEC | O_NONBLOCK) != 0 ||
        pipe2(profile->stats_output, O_CLOEXEC | O_NONBLOCK) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot create a pipe: %s", strerror(errno));
    return port_reserve(profile, is_private, diag);
}

/* ---- the plan ---- */

/* Replaces the value of an option, or adds the option. */
static void option_set(struct plan *plan, struct spec *spec, const char *name, const char *value)
{
    char *word = texts_format(&plan->config.arena, "--%s=%s", name, value);
    for (size_t i = 0; i < spec->words.count; i++)
        if (strncmp(spec->words.at[i], word, strlen(name) + strlen("--=")) == 0) {
            spec->words.at[i] = word;
            return;
        }
    texts_append(&plan->config.arena, &spec->words, word);
}

static void spec_own(struct plan *plan, struct spec *spec, const char *log)
{
    struct arena *arena = &plan->config.arena;
    spec->own_log = texts_format(arena, "%s/%s.log", plan->data, log);
    spec->monitor_option = NULL;
    spec->sandbox = (struct sandbox){.hidden = &plan->hidden};

    /* The user's terminal may name another cluster. */
    spec->environment = (struct texts){0};
    for (char **pair = environ; *pair != NULL; pair++)
        if (fnmatch("PAWL_*CONNECTION=*", *pair, 0) != 0 && fnmatch("PAWL_FILES=*", *pair, 0) != 0)
            TEXTS_ADD(arena, &spec->environment, "%s", *pair);
    TEXTS_ADD(arena, &spec->environment, "PAWL_LOG_FORMAT=text");
}

static void node_describe(const struct dev_profile *profile, struct plan *plan, uint32_t number,
                          struct spec *spec)
{
    struct arena *arena = &plan->config.arena;
    struct buffer text = {0};
    buffer_done(&spec->omitted);
    buffer_done(&spec->lists);
    *spec = (struct spec){.name = profile->names[number], .role = ROLE_NODE};
    spec_own(plan, spec, spec->name);
    if (profile->chaos_socket[0] != '\0')
        TEXTS_ADD(arena, &spec->environment, CHAOS_SOCKET_VARIABLE "=%s", profile->chaos_socket);

    for (const char *const *word = NAMES("pawld", "--name", spec->name); *word != NULL; word++)
        TEXTS_ADD(arena, &spec->words, "%s", *word);
    TEXTS_ADD(arena, &spec->words, "--data=%s/%s", plan->data, spec->name);
    TEXTS_ADD(arena, &spec->words, "--client=%s", profile->addresses[number]);
    TEXTS_ADD(arena, &spec->words, "--peer=127.0.0.1:%u", profile->place->ports[number] + 1U);
    if (profile->formation.member_count == 0)
        return;

    formation_write(&profile->formation, &text);
    spec->attachments[spec->attachment_count++] = arena_copy(arena, buffer_bytes(&text));
    memory_require(!text.is_failed && spec->attachments[0].data != NULL);
    buffer_done(&text);
    TEXTS_ADD(arena, &spec->words, "--formation=/proc/self/fd/%d", ATTACHMENT_FD_FIRST);
}

static void server_own(struct plan *plan, struct spec *spec, const char *address, int output_fd)
{
    spec_own(plan, spec, spec->name);
    option_set(plan, spec, "listen", address);
    option_set(plan, spec, "output", "json");
    spec->output_fd = output_fd;
}

/* A container runtime forwards a port to the container's interface, not to its loopback address. */
static void server_publish(struct plan *plan, struct spec *spec, const char *address)
{
    struct arena *arena = &plan->config.arena;
    const char *port = strrchr(address, ':');
    option_set(plan, spec, "listen", texts_format(arena, "0.0.0.0%s", port != NULL ? port : ""));
    TEXTS_ADD(arena, &spec->words, "--allow-plain-http");

    /* The gateway rejects foreign host names by itself only on loopback. */
    if (spec->role == ROLE_GATEWAY)
        option_set(plan, spec, "hosts", "localhost");
}

void dev_plan_make(const void *self, struct plan *plan)
{
    const struct dev_profile *profile = self;
    struct config *config = &plan->config;
    const bool has_default = value_member(config_get(config, "namespaces"), "default").size > 0;
    memcpy(plan->secret.root, profile->place->line.secret, KEY_BYTES);
    plan_make(plan);

    for (struct spec *spec = plan->specs; spec < plan->specs + plan->spec_count; spec++) {
        if (spec->role == ROLE_GATEWAY) {
            server_own(plan, spec, profile->port.address, profile->gateway_output[1]);
            option_set(plan, spec, "connection", profile->place->connection);
        } else if (spec->role == ROLE_STATS) {
            server_own(plan, spec, plan->stats_address, profile->stats_output[1]);
            option_set(plan, spec, "data", texts_format(&config->arena, "%s/stats", plan->data));
            spec->state = NULL;
        } else if (!has_default && strcmp(spec->name, "connect/default") == 0) {
            spec_own(plan, spec, "connect");
        }
        if (profile->is_published && spec->role == ROLE_GATEWAY)
            server_publish(plan, spec, profile->port.address);
        if (profile->is_published && spec->role == ROLE_HOOKS)
            server_publish(plan, spec, config_address(config, "127.0.0.1", PORT_WEBHOOKS));
        if (spec->role == ROLE_CONNECT && !profile->place->is_kept)
            TEXTS_ADD(&config->arena, &spec->environment, TEMPORARY_CLUSTER_VARIABLE "=1");
    }

    if (profile->egress != NULL)
        egress_restrict(profile->egress, plan);

    assert(plan->specs[0].role == ROLE_NODE);
    node_describe(profile, plan, 0, &plan->specs[0]);
    for (uint32_t i = 1; i < profile->place->node_count; i++)
        if (plan->spec_count < PARTS_MAX)
            node_describe(profile, plan, i, &plan->specs[plan->spec_count++]);
        else
            REJECT(config, config_get(config, "namespaces"), "a machine runs at most %d parts",
                   PARTS_MAX);
}

enum pawl_error dev_profile_move_gateway(struct dev_profile *profile, struct plan *plan,
                                         struct pawl_diag *diag)
{
    if (profile->port.fd >= 0)
        close(profile->port.fd);
    profile->is_port_usual = false;
    TRY(tcp_reserve("127.0.0.1:0", &profile->port, diag));

    for (size_t i = 0; plan != NULL && i < plan->spec_count; i++)
        if (plan->specs[i].role == ROLE_GATEWAY)
            option_set(plan, &plan->specs[i], "listen", profile->port.address);
    return PAWL_OK;
}
