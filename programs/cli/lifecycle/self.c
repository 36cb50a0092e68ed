#include "programs/cli/lifecycle/self.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "runtime/bounded.h"
#include "runtime/log.h"
#include "runtime/tcp.h"

enum { PATIENCE_MS = 2000, NUMBER_BYTES = 64, NOTE_BYTES = 512 };

struct lookup {
    char address[NOTE_BYTES + sizeof "[]:0"];
    enum { HOST_UNRESOLVED, HOST_ELSEWHERE, HOST_LOCAL } result;
    char number[NUMBER_BYTES]; /* of a local host */
};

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
    if (getsockname(reserved.fd, (struct sockaddr *)&bound, &size) == 0 &&
        getnameinfo((struct sockaddr *)&bound, size, lookup->number, sizeof lookup->number, NULL, 0,
                    NI_NUMERICHOST) == 0)
        lookup->result = HOST_LOCAL;
    close(reserved.fd);
}

static struct lookup host_look_up(const char *host)
{
    struct lookup result = {.result = HOST_UNRESOLVED}, *lookup = calloc(1, sizeof *lookup);
    if (lookup == NULL)
        return result;

    snprintf(lookup->address, sizeof lookup->address, strchr(host, ':') != NULL ? "[%s]:0" : "%s:0",
             host);
    if (bounded_call(&(struct bounded){host, PATIENCE_MS, lookup_run, free, lookup})) {
        result = *lookup;
        free(lookup);
    }
    return result;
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

    *lookup_out = host_look_up(host);
    if (lookup_out->result == HOST_UNRESOLVED) {
        log_print("warn", "cannot resolve %s; trying its last address, %s", host, number);
        *lookup_out = host_look_up(number);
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
        return config_find_self(config, name, &plan->self, diag);

    struct lookup lookup = {.result = HOST_UNRESOLVED};
    plan->self = node_recall(config, link, name, &lookup);
    if (plan->self == NULL) {
        TRY(config_find_self(config, name, &plan->self, diag));
        lookup = host_look_up(plan->self->host);
    }
    if (lookup.result != HOST_LOCAL)
        return PAWL_OK;

    note_write(&config->arena, link, plan->self->host, lookup.number);
    if (listens_on_host)
        config->own_address = texts_format(&config->arena, "%s", lookup.number);
    return PAWL_OK;
}
