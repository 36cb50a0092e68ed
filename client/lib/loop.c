#include "client/lib/loop.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "client/lib/scope.h"
#include "proto/base/array.h"

enum { WAIT_MS_MAX = 60000 }; /* a caller's timer may stop while the machine is suspended */
enum { INPUT_SLOTS = 4 };     /* so that memory does not grow with the number of handles */

struct route {
    uint64_t connection;
    struct pawl *pawl;
};

struct pawl_loop {
    struct wire *wire;
    LIST_OF(struct pawl) handles, active;
    size_t active_count;
    struct route *routes; /* sorted, because connection numbers increase */
    size_t route_count, route_capacity;
    uint64_t due_ms;          /* no handle has an earlier deadline */
    _Atomic pthread_t runner; /* the thread inside pawl_loop_run; 0: none */
    _Atomic bool is_poked;    /* a shared handle has submissions from outside pawl_loop_run */
    bool is_fork_reported;
};

enum pawl_error pawl_loop_new(struct pawl_loop **loop_out, struct pawl_diag *diag)
{
    struct pawl_loop *loop = calloc(1, sizeof *loop);
    if (loop == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a loop");
    const struct wire_options options = {.input_slots = INPUT_SLOTS, .has_few_threads = true};
    const enum pawl_error error = wire_new(&options, &loop->wire, diag);
    if (error != PAWL_OK) {
        free(loop);
        return error;
    }
    loop->due_ms = UINT64_MAX;
    *loop_out = loop;
    return PAWL_OK;
}

/* ---- connections ---- */

static bool route_add(struct pawl *pawl, uint64_t connection)
{
    struct pawl_loop *loop = pawl->loop;
    assert(loop->route_count == 0 || loop->routes[loop->route_count - 1].connection < connection);
    if (!ARRAY_RESERVE(&loop->routes, &loop->route_capacity, loop->route_count + 1))
        return false;
    loop->routes[loop->route_count++] = (struct route){connection, pawl};
    return true;
}

static int route_compare(const void *key, const void *element)
{
    const uint64_t wanted = *(const uint64_t *)key;
    const struct route *route = element;
    return (wanted > route->connection) - (wanted < route->connection);
}

/* Returns the handle of an event, or NULL if the handle has closed. */
static struct pawl *route_event(struct pawl_loop *loop, const struct wire_event *event)
{
    struct route *route = loop->route_count == 0
                              ? NULL
                              : bsearch(&event->connection, loop->routes, loop->route_count,
                                        sizeof *loop->routes, route_compare);
    if (route == NULL)
        return NULL;
    struct pawl *pawl = route->pawl;
    if (event->kind == WIRE_CLOSED) {
        loop->route_count--;
        memmove(route, route + 1,
                (size_t)(loop->routes + loop->route_count - route) * sizeof *route);
    }
    return pawl;
}

static void routes_close(struct pawl_loop *loop, const struct pawl *pawl)
{
    size_t kept_count = 0;
    for (size_t i = 0; i < loop->route_count; i++) {
        if (loop->routes[i].pawl == pawl)
            wire_close(loop->wire, loop->routes[i].connection);
        else
            loop->routes[kept_count++] = loop->routes[i];
    }
    loop->route_count = kept_count;
}

/* ---- handles ---- */

static void loop_activate(struct pawl *pawl)
{
    if (pawl->is_active)
        return;
    pawl->is_active = true;
    LIST_APPEND(&pawl->loop->active, pawl, active_link);
    pawl->loop->active_count++;
}

static void deactivate(struct pawl_loop *loop, struct pawl *pawl)
{
    if (!pawl->is_active)
        return;
    pawl->is_active = false;
    LIST_REMOVE(&loop->active, pawl, active_link);
    loop->active_count--;
}

static void poke(struct pawl_loop *loop)
{
    if (!atomic_exchange(&loop->is_poked, true))
        wire_poke(loop->wire);
}

void loop_add(struct pawl *pawl)
{
    static const struct loop_hooks hooks = {.submitted = loop_activate, .dialled = route_add};
    pawl->loop_hooks = &hooks;
    pawl->loop_poke = poke;
    pawl->wire = pawl->loop->wire;
    scope_hold(pawl);
    LIST_APPEND(&pawl->loop->handles, pawl, loop_link);
    loop_activate(pawl);
}

/* Outside pawl_loop_run, the caller may be any thread, and must not touch the loop's lists. */
static void shared_activate(struct pawl *pawl)
{
    struct pawl_loop *loop = pawl->loop;
    if (pthread_equal(atomic_load_explicit(&loop->runner, memory_order_relaxed), pthread_self()))
        loop_activate(pawl);
    else
        poke(loop);
}

static const struct loop_hooks shared_hooks = {.submitted = shared_activate, .dialled = route_add};

void loop_share(struct pawl *pawl)
{
    if (pawl->loop_hooks != &shared_hooks) /* the tasks of an earlier worker may be reading it */
        pawl->loop_hooks = &shared_hooks;
}

void loop_close(struct pawl *pawl)
{
    if (pawl->is_closing)
        return;
    pthread_mutex_lock(&pawl->mutex);
    pawl->is_closing = true;
    pthread_mutex_unlock(&pawl->mutex);
    loop_activate(pawl);
}

void loop_member_addresses(const struct pawl_loop *loop, const struct noise_key *cluster,
                           struct buffer *out)
{
    for (const struct pawl *at = loop->handles.first; at != NULL && out->size == 0;
         at = at->loop_link.next)
        if (at->keys != NULL && memcmp(&at->cluster, cluster, sizeof *cluster) == 0)
            client_member_addresses(at->core, out);
}

static void finish(struct pawl_loop *loop, struct pawl *pawl)
{
    handle_end(pawl);
    pawl->hooks->closed(pawl);
    routes_close(loop, pawl);
    deactivate(loop, pawl);
    LIST_REMOVE(&loop->handles, pawl, loop_link);
    handle_stop(pawl);
    scope_release(pawl);
}

/* ---- running ---- */

static void deadline_note(struct pawl_loop *loop, uint64_t due_ms)
{
    if (due_ms < loop->due_ms)
        loop->due_ms = due_ms;
}

static void activate_due(struct pawl_loop *loop)
{
    const uint64_t now_ms = handle_now_ms();
    if (now_ms < loop->due_ms)
        return;
    loop->due_ms = UINT64_MAX;
    for (struct pawl *pawl = loop->handles.first; pawl != NULL; pawl = pawl->loop_link.next) {
        const uint64_t due_ms = handle_deadline_ms(pawl);
        if (due_ms <= now_ms)
            loop_activate(pawl);
        else
            deadline_note(loop, due_ms);
    }
}

/* A handle that a callback activates again waits for the next call, so that the caller keeps
 * control. */
static void work(struct pawl_loop *loop)
{
    for (size_t left = loop->active_count; left > 0 && loop->active.first != NULL; left--) {
        struct pawl *pawl = loop->active.first;
        deactivate(loop, pawl);
        if (handle_work(pawl))
            deadline_note(loop, handle_deadline_ms(pawl));
        else
            finish(loop, pawl);
    }
}

static void activate_poked(struct pawl_loop *loop)
{
    if (!atomic_load(&loop->is_poked))
        return;

    wire_poke_take(loop->wire);
    atomic_store(&loop->is_poked, false);
    for (struct pawl *pawl = loop->handles.first; pawl != NULL; pawl = pawl->loop_link.next)
        if (atomic_exchange(&pawl->is_poked, false) || pawl->loop_hooks == &shared_hooks)
            loop_activate(pawl);
}

/* A service that has made itself a daemon too late would otherwise wait for steps forever. */
static void fork_report(struct pawl_loop *loop)
{
    if (loop->is_fork_reported)
        return;

    struct pawl_diag diag;
    const enum pawl_error error = wire_fork_check(&diag);
    loop->is_fork_reported = true;
    for (struct pawl *pawl = loop->handles.first; pawl != NULL; pawl = pawl->loop_link.next) {
        pthread_mutex_init(&pawl->mutex, NULL); /* a thread of the parent may have held it */
        pawl->hooks->refused(pawl, error, bytes_string(diag.text));
    }
}

void pawl_loop_run(struct pawl_loop *loop)
{
    if (wire_is_inherited()) {
        fork_report(loop);
        return;
    }

    const struct wire_event *events;
    atomic_store_explicit(&loop->runner, pthread_self(), memory_order_relaxed);
    const size_t count = wire_take(loop->wire, &events);
    for (size_t i = 0; i < count; i++) {
        struct pawl *pawl = route_event(loop, &events[i]);
        if (pawl == NULL)
            continue;
        handle_event(pawl, &events[i]);
        loop_activate(pawl);
    }
    activate_poked(loop);
    activate_due(loop);
    work(loop);
    wire_flush(loop->wire);
    atomic_store_explicit(&loop->runner, 0, memory_order_relaxed);
}

int pawl_loop_prepare(struct pawl_loop *loop)
{
    if (wire_is_inherited())
        return loop->is_fork_reported ? -1 : 0;

    const bool is_busy =
        loop->active.first != NULL || wire_fd(loop->wire) != wire_idle_fd(loop->wire);
    const uint64_t now_ms = handle_now_ms();
    /* A handle sends no heartbeats to a former leader, so it would never close that connection. */
    deadline_note(loop, wire_close_stalled(loop->wire, now_ms));
    if (is_busy)
        return 0;
    if (loop->due_ms == UINT64_MAX)
        return -1;
    const uint64_t wait_ms = loop->due_ms > now_ms ? loop->due_ms - now_ms : 0;
    return wait_ms < WAIT_MS_MAX ? (int)wait_ms : WAIT_MS_MAX;
}

int pawl_loop_fd(const struct pawl_loop *loop)
{
    return wire_is_inherited() ? -1 : wire_idle_fd(loop->wire);
}

void pawl_loop_free(struct pawl_loop *loop)
{
    if (loop == NULL || wire_is_inherited())
        return;
    while (loop->handles.first != NULL) { /* a callback may open another handle */
        for (struct pawl *pawl = loop->handles.first; pawl != NULL; pawl = pawl->loop_link.next)
            loop_close(pawl);
        work(loop);
    }
    wire_free(loop->wire);
    free(loop->routes);
    free(loop);
}
