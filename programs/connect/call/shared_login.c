#include "programs/connect/call/shared_login.h"

#include <assert.h>
#include <stdlib.h>

#include "programs/common/exec/connect_command.h"
#include "programs/common/shell/session.h"
#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"
#include "proto/messages/client_messages.h"
#include "runtime/log.h"

enum {
    LEASE_MS = 40 * 1000, /* a token request ends after 30 seconds */
    POLL_MS = 100,
    /* After an outage of the cluster, the holder gets this long to store its tokens. */
    GRACE_POLLS = 50,
    NONCE_BYTES = crypto_secretbox_NONCEBYTES,
    OVERHEAD_BYTES = NONCE_BYTES + crypto_secretbox_MACBYTES,
    TOKENS_BYTES_MAX = LOGIN_RECORD_BYTES_MAX - 256,
};

static const struct field tokens_fields[] = {
    FIELD(struct login_tokens, refresh, 1, FIELD_BINARY),
    FIELD(struct login_tokens, rotation_count, 2, FIELD_U64),
    FIELD(struct login_tokens, is_rejected, 3, FIELD_BOOL),
    FIELD(struct login_tokens, access, 4, FIELD_BINARY),
    FIELD(struct login_tokens, policy, 5, FIELD_BINARY),
    FIELD(struct login_tokens, life_ms, 6, FIELD_U64),
    FIELD(struct login_tokens, holder, 7, FIELD_U64),
};
const struct schema schema_login_tokens =
    SCHEMA("login tokens", struct login_tokens, tokens_fields);

/* ---- the record ---- */

/* Records are stored, so this function must never change. */
static void keys_derive(struct shared_login *login, struct bytes secret)
{
    uint8_t root[crypto_kdf_KEYBYTES];

    crypto_generichash(root, sizeof root, secret.data, secret.size, NULL, 0);
    crypto_kdf_derive_from_key(login->name, sizeof login->name, 1, "pawl.oau", root);
    crypto_kdf_derive_from_key(login->key, sizeof login->key, 2, "pawl.oau", root);
}

/* A record that cannot be decrypted counts as missing. */
static enum pawl_error tokens_read(struct shared_login *login, struct login_tokens *tokens_out)
{
    struct arena *arena = &login->call->arena;
    *tokens_out = (struct login_tokens){0};
    TRY(login_record_exchange(login->call, &login->record, bytes_of(NULL, 0), &login->diag));
    const struct bytes box = value_map_binary(buffer_bytes(&login->record.value), KEY("secretbox"));
    if (box.size <= OVERHEAD_BYTES)
        return PAWL_OK;

    uint8_t *plain = arena_alloc(arena, box.size);
    if (plain == NULL)
        return PAWL_E_NO_MEMORY;
    if (crypto_secretbox_open_easy(plain, box.data + NONCE_BYTES, box.size - NONCE_BYTES, box.data,
                                   login->key) != 0)
        return PAWL_OK;
    return codec_decode(&schema_login_tokens, bytes_of(plain, box.size - OVERHEAD_BYTES), arena,
                        tokens_out, NULL);
}

static enum pawl_error tokens_write(struct shared_login *login, uint64_t holder)
{
    struct arena *arena = &login->call->arena;
    struct login_tokens tokens = login->tokens;
    struct buffer encoded = {0}, packed = {0};
    if (holder == 0 && login->is_kept_only_if_rotated && tokens.rotation_count == 0)
        return login_record_exchange(login->call, &login->record, value_null, &login->diag);

    tokens.holder = holder;
    if (holder != 0 || tokens.refresh.size + tokens.access.size > TOKENS_BYTES_MAX)
        tokens.access = bytes_of(NULL, 0);

    codec_encode(&schema_login_tokens, &tokens, &encoded);
    const struct bytes plain = arena_take(arena, &encoded);
    uint8_t *box = arena_alloc(arena, plain.size + OVERHEAD_BYTES);
    if (plain.data == NULL || box == NULL)
        return PAWL_E_NO_MEMORY;
    randombytes_buf(box, NONCE_BYTES);
    crypto_secretbox_easy(box + NONCE_BYTES, plain.data, plain.size, box, login->key);

    pack_map(&packed, 1);
    pack_text(&packed, "secretbox");
    pack_binary(&packed, bytes_of(box, plain.size + OVERHEAD_BYTES));
    const struct bytes value = arena_take(arena, &packed);
    if (value.data == NULL)
        return PAWL_E_NO_MEMORY;
    return login_record_exchange(login->call, &login->record, value, &login->diag);
}

static bool can_try_again(enum pawl_error error)
{
    return error == PAWL_E_CONFLICT || error == PAWL_E_TIMEOUT;
}

/* ---- before a refresh ---- */

static bool cluster_is_temporary(void)
{
    return getenv(TEMPORARY_CLUSTER_VARIABLE) != NULL;
}

void shared_login_check_cluster(const char *type)
{
    if (cluster_is_temporary())
        log_print("warn",
                  "%s has a refresh token, and this cluster is temporary; if the service replaces "
                  "that token at the first call, the login is lost when pawl dev exits; to keep "
                  "it, start pawl dev with --data DIRECTORY before that call",
                  type);
}

/* Returns PAWL_E_CONFLICT while another connector has the lease. */
static enum pawl_error lease_try(struct shared_login *login, struct bytes policy,
                                 struct bytes spent_access, bool may_take_over)
{
    struct login_tokens stored;
    TRY(tokens_read(login, &stored));
    const uint64_t age_ms = login->record.age_ms;
    const bool is_held = stored.holder != 0 && stored.holder != login->holder;
    if (is_held && (age_ms < LEASE_MS || !may_take_over))
        return PAWL_E_CONFLICT;

    const bool is_current = stored.rotation_count >= login->tokens.rotation_count;
    if (is_current)
        login->tokens = stored;
    if (is_current && stored.access.size > 0 && age_ms < stored.life_ms &&
        bytes_equal(stored.policy, policy) && !bytes_equal(stored.access, spent_access)) {
        login->tokens.life_ms -= age_ms;
        login->state = SHARED_LOGIN_CURRENT;
        return PAWL_OK;
    }

    TRY(tokens_write(login, login->holder));
    login->state = SHARED_LOGIN_LEASED;
    return PAWL_OK;
}

enum pawl_error shared_login_open(struct shared_login *login, struct bytes secret,
                                  struct bytes policy)
{
    struct call *call = login->call;
    const struct bytes spent_access = login->tokens.access;
    assert(login->state == SHARED_LOGIN_LOCAL);

    keys_derive(login, secret);
    login->record.type = call->task != NULL ? pawl_task_type(call->task) : call->probed_type;
    login->record.name = bytes_of(login->name, sizeof login->name);
    randombytes_buf(&login->holder, sizeof login->holder);
    login->holder |= 1;

    for (unsigned poll_count = 0; !call_is_cancelled(call); pause_ms(POLL_MS)) {
        const enum pawl_error error =
            lease_try(login, policy, spent_access, poll_count >= GRACE_POLLS);
        if (!can_try_again(error))
            return error;
        poll_count = error == PAWL_E_CONFLICT ? poll_count + 1 : 0;
    }
    return PAWL_E_CANCELLED;
}

/* ---- after a refresh ---- */

/* After the lease was lost, only a token that is not older than the stored one replaces it. */
static enum pawl_error store_try(struct shared_login *login, bool has_rotated)
{
    struct login_tokens stored;
    TRY(tokens_read(login, &stored));

    if (stored.holder == login->holder)
        return tokens_write(login, 0);
    if (has_rotated && login->tokens.rotation_count >= stored.rotation_count)
        return tokens_write(login, stored.holder);
    return PAWL_OK;
}

static bool must_exit(struct running_list *running)
{
    pthread_mutex_lock(&running->mutex);
    const bool is_due = running->end_at_ms <= ending_now_ms();
    pthread_mutex_unlock(&running->mutex);
    return is_due;
}

void shared_login_store(struct shared_login *login, bool has_rotated)
{
    assert(login->state != SHARED_LOGIN_CURRENT);

    enum pawl_error error =
        login->state == SHARED_LOGIN_LEASED ? tokens_write(login, 0) : PAWL_E_UNSUPPORTED;
    while (can_try_again(error) && !must_exit(&login->call->connector->running)) {
        pause_ms(POLL_MS);
        error = store_try(login, has_rotated);
    }

    if (error != PAWL_OK && has_rotated)
        call_warn(login->call,
                  "the rotated refresh token of %s is only in this connector's memory, so a "
                  "restart loses the login; the cluster did not store it: %s",
                  login->record.type, login->diag.text);
    else if (has_rotated && cluster_is_temporary())
        call_warn(login->call,
                  "the service has replaced the refresh token of %s, and this temporary cluster "
                  "loses the new one when it exits; if the service then rejects the old one, "
                  "authorize again, and start pawl dev with --data DIRECTORY",
                  login->record.type);
}

void shared_login_close(struct shared_login *login)
{
    buffer_done(&login->record.value);
    sodium_memzero(login->key, sizeof login->key);
}
