/* Opening and closing a handle. Here it learns whom to tell of the steps that come. */
#include <assert.h>
#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "client/open.h"

#include "client/large/download.h"
#include "client/large/upload.h"
#include "client/lib/access.h"
#include "client/lib/loop.h"
#include "client/lib/options.h"
#include "client/lib/scope.h"
#include "client/threads/signals.h"
#include "client/worker/lifecycle.h"
#include "client/worker/pool.h"
#include "client/worker/progress.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"

enum { TIMEOUT_MS_DEFAULT = 30000 };

static void worker_due(struct pawl *pawl)
{
    progress_send(pawl);
    stop_advance(pawl);
}

static const struct worker_hooks worker_hooks = {
    .handed_out = pool_take,
    .withdrawn = pool_withdraw,
    .offer_changed = worker_follow_offer,
    .refused = worker_refused,
    .lease_renewed = pool_resume,
    .left = worker_left,
    .due = worker_due,
    .closed = worker_closed,
};

static const struct transfer_hooks transfer_hooks = {
    .upload = upload_start,
    .upload_again = upload_repeat,
    .download_for_answer = download_for_answer,
    .download_for_call = download_for_call,
    .cancel = transfer_cancel,
    .cancel_all = transfers_cancel,
};

static void handle_free(struct pawl *pawl)
{
    handle_stop(pawl);
    scope_release(pawl);
}

static enum pawl_error core_open(struct pawl *pawl, const struct pawl_options *options,
                                 struct bytes fallback_nodes, uint64_t forward_to,
                                 struct pawl_diag *diag)
{
    char host[NAME_BYTES_MAX + 1] = "";
    struct client_options core = {.nodes = bytes_string(options->nodes),
                                  .fallback_nodes = fallback_nodes,
                                  .forward_to = forward_to,
                                  .name = bytes_string(options->name),
                                  .version = bytes_string(options->version),
                                  .pid = (uint32_t)getpid(),
                                  .takes_large_values = true};
    if (gethostname(host, sizeof host - 1) == 0 && utf8_is_valid(bytes_string(host)))
        core.host = bytes_string(host);
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");
    randombytes_buf(&core.session, sizeof core.session);
    randombytes_buf(&core.seed, sizeof core.seed);
    TRY(client_new(&core, handle_now_ms(), &pawl->core, diag));
    client_set_login(pawl->core, pawl->login);
    return PAWL_OK;
}

/* Signals belong to the program, so the library's thread takes none. */
static bool thread_start(struct pawl *pawl)
{
    sigset_t before;
    signals_block(&before);
    bool is_started = pthread_create(&pawl->thread, NULL, handle_run, pawl) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return is_started;
}

/* A process id would cost a system call each time. */
static enum pawl_error mark_make(struct pawl *pawl, struct pawl_diag *diag)
{
    bool *mark =
        mmap(NULL, sizeof *mark, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (mark == MAP_FAILED)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a handle");
    pawl->is_own = mark;
    if (madvise(mark, sizeof *mark, MADV_WIPEONFORK) != 0)
        return diag_fail(diag, PAWL_E_IO, "MADV_WIPEONFORK: %s", strerror(errno));
    *mark = true;
    return PAWL_OK;
}

/* A long-running program's addresses may all be outdated; its other handles have newer ones. */
static enum pawl_error loop_join(struct pawl *pawl, const struct pawl_options *options,
                                 const char *fallback_nodes, struct pawl_diag *diag)
{
    struct buffer learnt = {0};
    if (pawl->keys != NULL)
        loop_member_addresses(pawl->loop, &pawl->cluster, &learnt);
    const bool has_learnt = learnt.size > 0 && !learnt.is_failed;
    const enum pawl_error error = core_open(
        pawl, options, has_learnt ? buffer_bytes(&learnt) : bytes_string(fallback_nodes), 0, diag);
    buffer_done(&learnt);
    if (error == PAWL_OK)
        loop_add(pawl);
    return error;
}

static enum pawl_error handle_start(struct pawl *pawl, const struct pawl_options *options,
                                    const char *fallback_nodes, uint64_t forward_to,
                                    struct pawl_diag *diag)
{
    pawl->namespace_name = strdup(options->namespace_name);
    pawl->ids = calloc(1, sizeof *pawl->ids);
    if (pawl->namespace_name == NULL || pawl->ids == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a handle");
    TRY(mark_make(pawl, diag));
    if (pawl->loop != NULL)
        return loop_join(pawl, options, fallback_nodes, diag);
    TRY(core_open(pawl, options, bytes_string(fallback_nodes), forward_to, diag));
    const struct wire_options wire = {.connections_max = 64, .has_few_threads = true};
    TRY(wire_new(&wire, &pawl->wire, diag));
    if (!thread_start(pawl))
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create the handle's thread");
    return PAWL_OK;
}

/* Who comes by a socket needs none. */
static enum pawl_error keys_take(struct pawl *pawl, const struct access *access,
                                 struct pawl_diag *diag)
{
    struct noise_key secret;
    if (access->socket[0] != '\0')
        return PAWL_OK;
    pawl->keys = malloc(sizeof *pawl->keys);
    if (pawl->keys == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a handle");
    memcpy(&secret, access->line.secret, sizeof secret);
    memcpy(&pawl->cluster, access->line.cluster, sizeof pawl->cluster);
    *pawl->keys = (struct wire_keys){.plane = PLANE_CLIENT, .self = noise_keys_of(&secret)};
    sodium_memzero(&secret, sizeof secret);
    return PAWL_OK;
}

static enum pawl_error label_check(const char *text, const char *what, struct pawl_diag *diag)
{
    const struct bytes label = bytes_string(text);
    if (label.size <= NAME_BYTES_MAX && utf8_is_valid(label))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "the %s is not UTF-8 or longer than %d bytes", what,
                     NAME_BYTES_MAX);
}

static enum pawl_error open_with(const struct pawl_options *options, const struct access *access,
                                 uint64_t forward_to, struct id128 login, struct pawl **pawl_out,
                                 struct pawl_diag *diag)
{
    TRY(label_check(options->name, "name", diag));
    TRY(label_check(options->version, "version", diag));
    struct pawl *pawl = calloc(1, sizeof *pawl);
    if (pawl == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a handle");
    pawl->hooks = &worker_hooks;
    pawl->transfers.hooks = &transfer_hooks;
    pthread_mutex_init(&pawl->transfers.upload_gate, NULL);
    pthread_mutex_init(&pawl->transfers.download_gate, NULL);
    pawl->timeout_ms = options->timeout_ms != 0 ? options->timeout_ms : TIMEOUT_MS_DEFAULT;
    pawl->loop = options->loop;
    pawl->login = login;
    scope_init(pawl, pawl);
    enum pawl_error error = keys_take(pawl, access, diag);
    if (error == PAWL_OK)
        error = handle_start(pawl, options, access->members, forward_to, diag);
    if (error != PAWL_OK) {
        handle_free(pawl);
        return error;
    }
    *pawl_out = pawl;
    return PAWL_OK;
}

/* What the options leave open is as the way into the cluster has it. */
static enum pawl_error access_take(struct pawl_options *options, struct access *access,
                                   struct pawl_diag *diag)
{
    TRY(text_given_check(options->connection, "the connection", diag));
    TRY(text_given_check(options->namespace_name, "the namespace", diag));
    if (options->secret != NULL)
        TRY(access_with_secret(options->connection, options->secret, access, diag));
    else
        TRY(access_find(options->connection, access, diag));
    const bool is_socket = access->socket[0] != '\0';
    if (is_socket && options->nodes != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a local socket cannot be combined with other node addresses; use a "
                         "connection string, or a context that has one");
    if (options->nodes != NULL)
        access->members[0] = '\0'; /* the caller means these nodes */
    else
        options->nodes = is_socket ? access->socket : access->line.nodes;
    if (options->namespace_name == NULL)
        options->namespace_name = access->line.namespace_name;
    return PAWL_OK;
}

static enum pawl_error open_as(const struct pawl_options *given, bool is_raw, struct id128 login,
                               struct pawl **pawl_out, struct pawl_diag *diag)
{
    struct pawl_options options = {.size = sizeof options};
    struct access access;
    TRY(wire_fork_check(diag));
    TRY(options_take(&options, sizeof options, given, diag));
    enum pawl_error error = access_take(&options, &access, diag);
    if (error == PAWL_OK)
        error = open_with(&options, &access, 0, login, pawl_out, diag);
    if (error == PAWL_OK)
        (*pawl_out)->is_raw = is_raw;
    sodium_memzero(&access, sizeof access);
    return error;
}

enum pawl_error pawl_open(const struct pawl_options *options, struct pawl **pawl_out,
                          struct pawl_diag *diag)
{
    return open_as(options, false, (struct id128){}, pawl_out, diag);
}

enum pawl_error handle_open_raw(const struct pawl_options *options, struct pawl **pawl_out,
                                struct pawl_diag *diag)
{
    return open_as(options, true, (struct id128){}, pawl_out, diag);
}

enum pawl_error handle_open_login(const struct pawl_options *options, struct id128 login,
                                  struct pawl **pawl_out, struct pawl_diag *diag)
{
    return open_as(options, true, login, pawl_out, diag);
}

enum pawl_error handle_open_member(const struct pawl_options *options, uint64_t node,
                                   const char *address, struct pawl **pawl_out,
                                   struct pawl_diag *diag)
{
    struct pawl_options own = *options;
    struct access access;
    assert(node != 0 && own.loop == NULL);

    own.nodes = NULL;
    enum pawl_error error = access_take(&own, &access, diag);
    if (error == PAWL_OK) {
        const bool is_socket = access.socket[0] != '\0';
        own.nodes = is_socket ? access.socket : address;
        access.members[0] = '\0';
        error = open_with(&own, &access, is_socket ? node : 0, (struct id128){}, pawl_out, diag);
    }
    if (error == PAWL_OK)
        (*pawl_out)->is_raw = true;
    sodium_memzero(&access, sizeof access);
    return error;
}

bool handle_had_legacy_names(const struct pawl *pawl)
{
    return atomic_load_explicit(&pawl->scope.root->had_legacy_names, memory_order_relaxed);
}

void handle_close(struct pawl *pawl, struct buffer *members_out)
{
    if (pawl == NULL || handle_enter(pawl) != PAWL_OK)
        return; /* in a forked child the threads are gone, and so is the right to touch this */
    if (pawl->scope.root != pawl) {
        scope_close(pawl);
        return;
    }
    if (pawl->loop != NULL) {
        loop_close(pawl);
        scope_release(pawl);
        return;
    }
    pthread_mutex_lock(&pawl->mutex);
    pawl->is_closing = true;
    pthread_mutex_unlock(&pawl->mutex);
    wire_wake(pawl->wire);
    pthread_join(pawl->thread, NULL);
    worker_orphan(pawl->worker);
    if (members_out != NULL)
        client_member_addresses(pawl->core, members_out);
    handle_free(pawl);
}

void pawl_close(struct pawl *pawl)
{
    handle_close(pawl, NULL);
}
