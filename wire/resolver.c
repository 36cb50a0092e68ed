#include "wire/resolver.h"

#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire/deadline.h"
#include "wire/reaper.h"

/* A lookup that hangs does not notice that the name server is back, so a dial joins it only while
 * it is recent, or while the name has the maximum number of lookups. */
enum { LOOKUP_SHARED_MS = 2000, LOOKUPS_PER_HOST_MAX = 8 };

struct lookup {
    struct resolver *resolver;
    char host[NAME_BYTES_MAX + 1];
    uint64_t started_ms;
    LIST_LINK(struct lookup) link;
};

struct resolver {
    pthread_mutex_t mutex;
    LIST_OF(struct lookup) lookups;
    LIST_OF(struct resolver_request) requests;
    bool is_released;
};

struct resolver *resolver_new(void)
{
    struct resolver *resolver = calloc(1, sizeof *resolver);
    if (resolver != NULL)
        pthread_mutex_init(&resolver->mutex, NULL);
    return resolver;
}

/* Unlocks the resolver, and frees it if neither its owner nor a lookup refers to it. */
static void resolver_unlock_or_free(struct resolver *resolver)
{
    const bool is_unused = resolver->is_released && resolver->lookups.first == NULL;
    pthread_mutex_unlock(&resolver->mutex);
    if (!is_unused)
        return;
    pthread_mutex_destroy(&resolver->mutex);
    free(resolver);
}

void resolver_release(struct resolver *resolver)
{
    if (resolver == NULL)
        return;
    pthread_mutex_lock(&resolver->mutex);
    resolver->is_released = true;
    resolver_unlock_or_free(resolver);
}

/* Blocks. The flags are those with which nng resolves the address of a listener. */
static void host_resolve(const char *host, struct host_addresses *result)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_ADDRCONFIG};
    struct addrinfo *found;
    const int error = getaddrinfo(host, NULL, &hints, &found);
    result->count = 0;
    result->failure =
        error == EAI_AGAIN ? "the name server is not responding" : "unknown host name";
    if (error != 0)
        return;
    for (const struct addrinfo *at = found; at != NULL && result->count < HOST_ADDRESSES_MAX;
         at = at->ai_next) {
        char text[NUMERIC_HOST_BYTES - 2];
        if (getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST) ==
            0)
            snprintf(result->at[result->count++], NUMERIC_HOST_BYTES,
                     at->ai_family == AF_INET6 ? "[%s]" : "%s", text);
    }
    freeaddrinfo(found);
}

static void request_detach(struct resolver *resolver, struct resolver_request *request)
{
    LIST_REMOVE(&resolver->requests, request, link);
    request->is_pending = false;
}

static void *lookup_run(void *self)
{
    struct lookup *lookup = self;
    struct resolver *resolver = lookup->resolver;
    struct host_addresses result = {.count = 0};
    (void)pthread_setname_np(pthread_self(), "resolver");
    struct resolver_request *next;
    host_resolve(lookup->host, &result);
    pthread_mutex_lock(&resolver->mutex);
    for (struct resolver_request *at = resolver->requests.first; at != NULL; at = next) {
        next = at->link.next;
        if (strcmp(at->host, lookup->host) != 0)
            continue;
        request_detach(resolver, at);
        at->result = result;
        nng_aio_cancel(at->aio); /* ends its sleep */
    }
    LIST_REMOVE(&resolver->lookups, lookup, link);
    free(lookup);
    resolver_unlock_or_free(resolver);
    return NULL;
}

static bool can_share_lookup(const struct resolver *resolver, const char *host)
{
    const uint64_t now_ms = deadline_now_ms();
    size_t count = 0;
    for (const struct lookup *at = resolver->lookups.first; at != NULL; at = at->link.next)
        if (strcmp(at->host, host) == 0 &&
            (now_ms - at->started_ms < LOOKUP_SHARED_MS || ++count == LOOKUPS_PER_HOST_MAX))
            return true;
    return false;
}

static bool lookup_start(struct resolver *resolver, const char *host)
{
    struct lookup *lookup = calloc(1, sizeof *lookup);
    pthread_t thread;
    sigset_t all, before; /* signals belong to the program */
    if (lookup == NULL)
        return false;
    lookup->resolver = resolver;
    lookup->started_ms = deadline_now_ms();
    snprintf(lookup->host, sizeof lookup->host, "%s", host);
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const bool is_started = pthread_create(&thread, NULL, lookup_run, lookup) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (!is_started) {
        free(lookup);
        return false;
    }
    pthread_detach(thread);
    LIST_APPEND(&resolver->lookups, lookup, link);
    return true;
}

bool resolver_start(struct resolver *resolver, struct resolver_request *request)
{
    pthread_mutex_lock(&resolver->mutex);
    request->result = (struct host_addresses){.failure = "the name server is not responding"};
    const bool is_started =
        can_share_lookup(resolver, request->host) || lookup_start(resolver, request->host);
    if (is_started) {
        request->is_pending = true;
        LIST_APPEND(&resolver->requests, request, link);
        reaper_sleep(request->aio);
    }
    pthread_mutex_unlock(&resolver->mutex);
    return is_started;
}

void resolver_finish(struct resolver *resolver, struct resolver_request *request)
{
    pthread_mutex_lock(&resolver->mutex);
    if (request->is_pending)
        request_detach(resolver, request);
    pthread_mutex_unlock(&resolver->mutex);
}
