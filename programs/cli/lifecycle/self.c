#include "programs/cli/lifecycle/self.h"

#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "runtime/bounded.h"
#include "runtime/log.h"
#include "runtime/tcp.h"

enum { NUMBER_BYTES = 64, NOTE_BYTES = 512 };
enum { PATIENCE_MS = 2000 };       /* while the machine may be able to start without the answer */
enum { LAST_PATIENCE_MS = 12000 }; /* the resolver asks its third name server after 10 seconds */

struct lookup {
    char address[NOTE_BYTES + sizeof "[]:0"];
    unsigned patience_ms;
    enum { HOST_UNANSWERED, HOST_UNRESOLVED, HOST_ELSEWHERE, HOST_LOCAL } result;
    char number[NUMBER_BYTES]; /* of a local host; "": unknown */
};

/* ---- lookups ---- */

static struct lookup lookup_of(const char *host, unsigned patience_ms)
{
    struct lookup lookup = {.patience_ms = patience_ms, .result = HOST_UNANSWERED};
    snprintf(lookup.address, sizeof lookup.address, strchr(host, ':') != NULL ? "[%s]:0" : "%s:0",
             host);
    return lookup;
}

static void lookup_run(void *self)
{
    struct lookup *lookup = self;
    struct tcp_listener reserved;
    const enum pawl_error error = tcp_reserve(lookup->address, &reserved, &(struct pawl_diag){0});
    if (error != PAWL_OK) {
        lookup->result = error == PAWL_E_IO ? HOST_ELSEWHERE : HOST_UNRESOLVED;
        return;
    }

    struct sockaddr_storage bound;
    socklen_t size = sizeof bound;
    lookup->result = HOST_LOCAL;
    if (getsockname(reserved.fd, (struct sockaddr *)&bound, &size) == 0)
        (void)getnameinfo((struct sockaddr *)&bound, size, lookup->number, sizeof lookup->number,
                          NULL, 0, NI_NUMERICHOST);
    close(reserved.fd);
}

static void *lookup_await(void *self)
{
    struct lookup *lookup = self, *copy = malloc(sizeof *copy);
    if (copy == NULL)
        return NULL;
    *copy = *lookup;

    /* An overdue lookup must not reject a more patient one. */
    char subject[sizeof lookup->address + NUMBER_BYTES];
    snprintf(subject, sizeof subject, "%s %u", lookup->address, lookup->patience_ms);
    if (bounded_call(&(struct bounded){subject, lookup->patience_ms, lookup_run, free, copy})) {
        *lookup = *copy;
        free(copy);
    }
    return NULL;
}

static struct lookup host_look_up(const char *host, unsigned patience_ms)
{
    struct lookup lookup = lookup_of(host, patience_ms);
    (void)lookup_await(&lookup);
    return lookup;
}

struct candidates {
    const struct config_node *local, *unanswered; /* one of each kind, or NULL */
    size_t local_count;
};

/* Looks up all hosts concurrently. */
static struct candidates candidates_find(const struct config *config, unsigned patience_ms)
{
    const size_t count = config->node_count;
    struct lookup lookups[MEMBERS_MAX];
    pthread_t threads[MEMBERS_MAX];
    for (size_t i = 0; i < count; i++) {
        lookups[i] = lookup_of(config->nodes[i].host, patience_ms);
        memory_require(pthread_create(&threads[i], NULL, lookup_await, &lookups[i]) == 0);
    }

    struct candidates found = {0};
    for (size_t i = 0; i < count; i++) {
        (void)pthread_join(threads[i], NULL);
        if (lookups[i].result == HOST_UNANSWERED)
            found.unanswered = &config->nodes[i];
        if (lookups[i].result == HOST_LOCAL) {
            found.local = &config->nodes[i];
            found.local_count++;
        }
    }
    return found;
}

/* ---- the own node ---- */

/* Unlike after PAWL_E_INVALID, a service manager tries again. */
static enum pawl_error silence_fail(const char *host, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_NOT_FOUND,
                     "cannot find this machine's address, because the name server does not answer "
                     "for %s; repair it, or add this machine's host to /etc/hosts",
                     host);
}

static enum pawl_error local_select(const struct config *config,
                                    const struct config_node **node_out, struct pawl_diag *diag)
{
    struct candidates found = candidates_find(config, PATIENCE_MS);
    if (found.local == NULL && found.unanswered != NULL)
        found = candidates_find(config, LAST_PATIENCE_MS);
    if (found.local == NULL && found.unanswered != NULL)
        return silence_fail(found.unanswered->host, diag);

    /* The name server may be down, so a service manager should retry. */
    if (found.local_count != 1)
        return diag_fail(diag, PAWL_E_NOT_FOUND,
                         "%zu of the hosts in 'nodes' have an address of this machine; select one "
                         "with --name or PAWL_SERVE_NAME",
                         found.local_count);
    *node_out = found.local;
    return PAWL_OK;
}

enum pawl_error self_select(const struct config *config, const char *name,
                            const struct config_node **node_out, struct pawl_diag *diag)
{
    if (name == NULL)
        return local_select(config, node_out, diag);

    for (size_t i = 0; i < config->node_count; i++)
        if (strcmp(config->nodes[i].name, name) == 0) {
            *node_out = &config->nodes[i];
            return PAWL_OK;
        }
    return diag_fail(diag, PAWL_E_INVALID, "%s has no node named %s", config->document.path, name);
}

/* Returns the node that this machine was at its last start, if it still is. The address must still
 * be local, or a copy of the data directory would start on any machine. */
static const struct config_node *node_recall(const struct config *config, const char *link,
                                             const char *name, struct lookup *lookup_out)
{
    char host[NOTE_BYTES] = "";
    char *number = readlink(link, host, sizeof host - 1) > 0 ? strrchr(host, '=') : NULL;
    if (number == NULL)
        return NULL;
    *number++ = '\0';

    const struct config_node *node = config->nodes, *end = node + config->node_count;
    while (node < end && strcmp(node->host, host) != 0)
        node++;
    if (node == end || (name != NULL && strcmp(name, node->name) != 0))
        return NULL;

    *lookup_out = host_look_up(host, PATIENCE_MS);
    if (lookup_out->result == HOST_UNANSWERED || lookup_out->result == HOST_UNRESOLVED) {
        log_print("warn", "cannot resolve %s; trying its last address, %s", host, number);
        *lookup_out = host_look_up(number, PATIENCE_MS);
    }
    return lookup_out->result == HOST_LOCAL ? node : NULL;
}

static void note_write(struct arena *arena, const char *link, const char *host, const char *number)
{
    const char *draft = texts_format(arena, "%s.new", link);
    (void)unlink(draft);
    if (symlink(texts_format(arena, "%s=%s", host, number), draft) == 0)
        (void)rename(draft, link);
}

enum pawl_error self_find(struct plan *plan, const char *name, struct pawl_diag *diag)
{
    struct config *config = &plan->config;
    const char *link = texts_format(&config->arena, "%s/parts/address", plan->data);
    const bool listens_on_host =
        strcmp(config_text(config, config_get(config, "listen")), "host") == 0;
    if (config_get(config, "nodes").size == 0 || (name != NULL && !listens_on_host))
        return self_select(config, name, &plan->self, diag);

    struct lookup lookup = {.result = HOST_UNRESOLVED};
    plan->self = node_recall(config, link, name, &lookup);
    if (plan->self == NULL) {
        TRY(self_select(config, name, &plan->self, diag));
        assert(plan->self != NULL);
        lookup = host_look_up(plan->self->host, LAST_PATIENCE_MS);
    }
    if (lookup.result == HOST_UNANSWERED && listens_on_host)
        return silence_fail(plan->self->host, diag);
    if (lookup.number[0] == '\0')
        return PAWL_OK;

    note_write(&config->arena, link, plan->self->host, lookup.number);
    if (listens_on_host)
        config->own_address = texts_format(&config->arena, "%s", lookup.number);
    return PAWL_OK;
}
