#include "node/cluster/forming.h"

#include <stdio.h>
#include <unistd.h>

#include "node/host/say.h"
#include "node/replica/replica.h"
#include "proto/base/failpoint.h"
#include "proto/messages/join_token.h"
#include "runtime/file.h"

#define TEXT(bytes) (int)(bytes).size, (const char *)(bytes).data

static const char claim_name[] = "claimed";
static const char silent_message[] = "waiting for an initial member to answer";
static const char empty_message[] = "an initial member has no cluster yet";
static const char member_message[] = "waiting to join the existing cluster";

/* The file */

static struct noise_keys keys_of(const uint8_t secret[KEY_BYTES])
{
    struct noise_key key;
    memcpy(key.byte, secret, KEY_BYTES);
    return noise_keys_of(&key);
}

static bool is_of_cluster(const struct forming *forming, const struct identity *identity)
{
    return memcmp(&forming->cluster_key.open, &identity->cluster_key.open, KEY_BYTES) == 0;
}

enum pawl_error forming_load(const char *path, const struct identity *identity, struct arena *arena,
                             struct forming **forming_out, struct pawl_diag *diag)
{
    struct buffer text = {0};
    struct pawl_diag why = {.text = ""};
    if (path[0] == '\0')
        return PAWL_OK;
    struct forming *forming = ARENA_NEW(arena, struct forming);
    if (forming == NULL)
        return PAWL_E_NO_MEMORY;
    enum pawl_error error = file_read(path, FORMATION_BYTES_MAX, &text, &why);
    if (error == PAWL_OK)
        error = formation_read(buffer_bytes(&text), arena, &forming->formation, &why);
    buffer_done(&text);
    if (error != PAWL_OK)
        return diag_fail(diag, error,
                         "cannot use the formation file %s: %s. Pass the formation.json that pawl "
                         "cluster prepare wrote",
                         path, why.text[0] != '\0' ? why.text : pawl_error_text(error));
    forming->cluster_key = keys_of(forming->formation.cluster_secret);
    forming->token_key = keys_of(forming->formation.token_secret).open;
    if (!id128_is_none(identity->cluster) && !is_of_cluster(forming, identity))
        say(SAY_WARNING,
            "the formation file has the key of another cluster; this node cannot rejoin by itself "
            "if it loses its data",
            "file=\"%s\"", path);
    *forming_out = forming;
    return formation_credentials(&forming->formation, arena, &forming->credentials);
}

void forming_done(struct forming *forming)
{
    if (forming != NULL)
        buffer_done(&forming->status);
}

/* A node with a cluster */

void forming_configure(const struct forming *forming, const struct identity *identity,
                       struct replica_options *options)
{
    if (forming == NULL || !is_of_cluster(forming, identity))
        return;
    options->formation = &forming->formation;
    options->first_credentials = forming->credentials;
}

/* Returns the size of "HOST:" in a valid address. */
static size_t host_size(struct bytes address)
{
    while (address.size > 0 && address.data[address.size - 1] != ':')
        address.size--;
    return address.size;
}

void forming_call_members(const struct forming *forming, struct peers *peers, struct bytes name,
                          struct bytes peer_address)
{
    const size_t at = host_size(peer_address);
    const struct bytes port = {peer_address.data + at, peer_address.size - at};
    for (size_t i = 0; forming != NULL && i < forming->formation.member_count; i++) {
        const struct formation_member *member = &forming->formation.members[i];
        const struct bytes host = {member->client_address.data, host_size(member->client_address)};
        char address[2 * NAME_BYTES_MAX];
        snprintf(address, sizeof address, "%.*s%.*s", TEXT(host), TEXT(port));
        if (!bytes_equal(member->name, name) && !bytes_equal(bytes_string(address), peer_address))
            peers_call(peers, bytes_string(address));
    }
}

/* A node without a cluster */

static enum pawl_error make_token(struct forming *forming, struct arena *arena)
{
    struct buffer addresses = {0}, text = {0};
    founding_addresses(&forming->founding, &addresses);
    struct join_token token = {.addresses = buffer_bytes(&addresses)};
    memcpy(token.cluster, &forming->cluster_key.open, KEY_BYTES);
    memcpy(token.secret, forming->formation.token_secret, KEY_BYTES);
    join_token_write(&token, &text);
    forming->token = arena_copy(arena, buffer_bytes(&text));
    const bool is_failed = addresses.is_failed || text.is_failed || forming->token.data == NULL;
    buffer_done(&addresses);
    buffer_done(&text);
    return is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* If the claim cannot be stored, the next call tries again. */
static void forming_claim(struct forming *forming)
{
    static const struct bytes text =
        BYTES_INITIAL("A running cluster has called this node, so the node founds no new one.\n");
    if (!forming->is_claimed)
        say(SAY_WARNING, "a running cluster has a member at this address", "name=\"%.*s\"",
            TEXT(forming->formation.members[forming->founding.self].name));
    forming->is_claimed = true;
    if (!forming->is_claim_stored)
        forming->is_claim_stored = data_dir_write(forming->dir, claim_name, text, NULL) == PAWL_OK;
}

enum pawl_error forming_start(struct forming *forming, struct bytes name, struct id128 process,
                              struct wire *wire, const struct data_dir *dir, struct arena *arena,
                              struct pawl_diag *diag)
{
    const struct formation *formation = &forming->formation;
    forming->founding = (struct founding){
        .formation = formation, .self = formation_find(formation, name), .process = process};
    if (forming->founding.self == formation->member_count)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the formation file has no member named \"%.*s\" (the first is \"%.*s\"). "
                         "Correct --name, or add this node to the cluster with --join TOKEN",
                         TEXT(name), TEXT(formation->members[0].name));
    forming->wire = wire;
    forming->dir = dir;
    forming->is_claim_stored = faccessat(dir->fd, claim_name, F_OK, 0) == 0;
    if (forming->is_claim_stored)
        forming_claim(forming);
    if (formation->member_count > 1)
        TRY(make_token(forming, arena));
    if (!wire_meet(wire, &(struct wire_keys){.plane = PLANE_CLIENT, .self = forming->cluster_key}))
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start the handshake thread");
    say(SAY_INFO, "asking the initial members for their cluster", "members=%zu founder=\"%.*s\"",
        formation->member_count,
        TEXT(formation->is_founded ? BYTES_LITERAL("") : formation->members[0].name));
    return PAWL_OK;
}

void forming_joined(const struct forming *forming)
{
    if (forming != NULL)
        (void)unlinkat(forming->dir->fd, claim_name, 0);
}

static bool has_caller(const struct forming *forming, uint64_t connection)
{
    for (size_t i = 0; i < FORMING_CALLERS_MAX; i++)
        if (forming->callers[i] == connection)
            return true;
    return false;
}

static bool answer_join(const struct forming *forming, const struct wire_event *event,
                        bool is_claimed)
{
    struct arena arena = {0};
    struct buffer frame = {0};
    struct msg_join join;
    struct msg_joined answer = {.error = 0};
    if (codec_decode(&schema_join, event->body, &arena, &join, NULL) == PAWL_OK) {
        answer = founding_answer(&forming->founding, join.name, is_claimed);
        codec_encode(&schema_joined, &answer, &frame);
        if (!frame.is_failed)
            (void)wire_send(forming->wire, event->connection, FRAME_PEER_JOINED,
                            buffer_bytes(&frame));
    }
    buffer_done(&frame);
    arena_done(&arena);
    return !id128_is_none(answer.process);
}

/* Clients are disconnected, and try another node. */
bool forming_serve(struct forming *forming, const struct wire_event *event, bool has_cluster,
                   bool is_dialled)
{
    if (event->kind == WIRE_MET && !has_cluster &&
        memcmp(&event->peer, &forming->cluster_key.open, KEY_BYTES) == 0)
        forming_claim(forming);
    if (event->kind == WIRE_MET && memcmp(&event->peer, &forming->token_key, KEY_BYTES) == 0) {
        forming->callers[forming->caller_count++ % FORMING_CALLERS_MAX] = event->connection;
        return false;
    }
    if (event->kind != WIRE_MET && event->kind != WIRE_FRAME)
        return false;
    const bool is_confirmed =
        event->kind == WIRE_FRAME && event->type == FRAME_PEER_JOIN &&
        has_caller(forming, event->connection) &&
        answer_join(forming, event, has_cluster || is_dialled || forming->is_claimed);
    wire_close(forming->wire, event->connection);
    if (is_confirmed)
        FAILPOINT("founding-confirmed");
    return is_confirmed;
}

static struct bytes member_name(const struct forming *forming, size_t member)
{
    return member < forming->formation.member_count ? forming->formation.members[member].name
                                                    : BYTES_LITERAL("leader");
}

static struct forming_report report_of(struct bytes name, const struct msg_joined *answer,
                                       struct bytes why)
{
    struct forming_report report = {.message = silent_message};
    if (answer == NULL) {
        snprintf(report.why, sizeof report.why, "%.*s", TEXT(why));
        return report;
    }
    const bool has_cluster = answer->error != PAWL_E_NOT_BOOTSTRAPPED;
    if (!has_cluster && !bytes_equal(answer->name, name)) {
        snprintf(report.why, sizeof report.why, "the address leads to %.*s", TEXT(answer->name));
        return report;
    }
    why = answer->detail;
    if (answer->error == PAWL_E_NOT_LEADER)
        why = bytes_string(answer->contacts.count > 0 ? "not the leader" : "no leader");
    else if (answer->error == PAWL_E_UNAUTHENTICATED)
        why = BYTES_LITERAL("the join token is unknown, revoked or expired; if the secret or the "
                            "formation file of this machine is outdated, copy that of a member");
    else if (answer->error == PAWL_E_BUSY)
        why = BYTES_LITERAL("another membership change is in progress");
    else if (has_cluster && why.size == 0)
        why = bytes_string(pawl_error_text((enum pawl_error)answer->error));
    report.has_cluster = has_cluster;
    report.message = has_cluster || why.size > 0 ? member_message : empty_message;
    if (why.size > 0)
        snprintf(report.why, sizeof report.why, "%.*s", TEXT(why));
    return report;
}

void forming_record(struct forming *forming, struct bytes address, const struct msg_joined *answer,
                    struct bytes why)
{
    if (forming == NULL)
        return;
    const size_t member = founding_member_at(&forming->founding, address);
    const struct bytes name = member_name(forming, member);
    struct forming_report report = report_of(name, answer, why), *last = &forming->reports[member];
    founding_record(&forming->founding, address, answer);
    for (char *quote = strchr(report.why, '"'); quote != NULL; quote = strchr(quote, '"'))
        *quote = '\'';
    if (report.message == last->message && strcmp(report.why, last->why) == 0)
        return;
    *last = report;
    if (report.message == empty_message)
        say(SAY_INFO, report.message, "member=\"%.*s\" address=%.*s", TEXT(name), TEXT(address));
    else
        say(SAY_WARNING, report.message, "member=\"%.*s\" address=%.*s why=\"%s\"", TEXT(name),
            TEXT(address), report.why);
}

static void append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* Lists the other members whose last report has this message. Returns false if there are none. */
static bool append_members(struct forming *forming, const char *message, const char *before)
{
    struct buffer *out = &forming->status;
    for (size_t i = 0; i < forming->formation.member_count; i++) {
        const struct forming_report *report = &forming->reports[i];
        const struct bytes name = member_name(forming, i);
        if (report->message != message)
            continue;
        append(out, out->size == 0 ? before : "; ");
        buffer_append(out, name.data, name.size);
        append(out, ": ");
        append(out, report->why);
    }
    return out->size > 0;
}

static bool may_be_admitted(const struct forming *forming)
{
    for (size_t i = 0; i <= forming->formation.member_count; i++)
        if (forming->reports[i].message == silent_message || forming->reports[i].has_cluster)
            return true;
    return false;
}

const char *forming_status(struct forming *forming)
{
    buffer_reset(&forming->status);
    if (forming->is_claimed && !may_be_admitted(forming))
        return "its data: a running cluster has called this node. To rejoin, restart the node "
               "with --join and a token of that cluster. If that cluster is gone permanently, "
               "delete the file claimed in the data directory and restart the node";
    if (append_members(forming, member_message, "the existing cluster to admit it; ") ||
        append_members(forming, silent_message, "every initial member to answer; ")) {
        buffer_append(&forming->status, "", 1);
        return forming->status.is_failed ? "the initial members"
                                         : (const char *)forming->status.data;
    }
    if (forming->formation.is_founded)
        return "a member with data: this formation file has changed members and founds no "
               "cluster. Restore a backup on one node, or prepare a new cluster";
    return "the first initial member to found the cluster; see the log of that node";
}
