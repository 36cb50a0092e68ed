#include "raft/peer.h"

#include <assert.h>

#include "raft/mutant.h"

bool raft_window_is_full(const struct raft_window *window, uint64_t bytes_max)
{
    return window->count == window->capacity || window->bytes >= bytes_max;
}

void raft_window_push(struct raft_window *window, raft_index last_index, uint64_t bytes)
{
    assert(window->count < window->capacity);
    uint32_t at = (window->first + window->count) % window->capacity;
    window->flights[at] = (struct raft_flight){last_index, bytes};
    window->count++;
    window->bytes += bytes;
}

static void window_free_up_to(struct raft_window *window, raft_index index)
{
    while (window->count > 0 && window->flights[window->first].last_index <= index) {
        window->bytes -= window->flights[window->first].bytes;
        window->first = (window->first + 1) % window->capacity;
        window->count--;
    }
}

static void window_clear(struct raft_window *window)
{
    window->first = 0;
    window->count = 0;
    if (!RAFT_MUTANT(WINDOW_BYTES_KEPT))
        window->bytes = 0;
}

void raft_peer_reset(struct raft_peer *peer, raft_index next_index, uint64_t now_ms)
{
    *peer = (struct raft_peer){.target_index = next_index,
                               .target_ms = now_ms,
                               .current_ms = now_ms,
                               .last_heard_ms = now_ms,
                               .accepted_ms = now_ms,
                               .window = peer->window};
    raft_peer_probe(peer, next_index);
}

void raft_peer_probe(struct raft_peer *peer, raft_index next_index)
{
    assert(next_index > peer->match_index);
    peer->is_replicating = false;
    peer->is_probe_out = false;
    peer->is_probe_old = false;
    peer->next_index = next_index;
    window_clear(&peer->window);
}

void raft_peer_age(struct raft_peer *peer)
{
    peer->is_probe_old = peer->is_probe_out;
}

void raft_peer_aim(struct raft_peer *peer, raft_index commit_index, uint64_t now_ms)
{
    if (peer->match_index < peer->target_index && peer->match_index < commit_index)
        return;
    peer->current_ms = peer->match_index >= commit_index ? now_ms : peer->target_ms;
    peer->has_reached_target = true;
    peer->target_index = commit_index;
    peer->target_ms = now_ms;
}

void raft_peer_replicate(struct raft_peer *peer)
{
    peer->is_replicating = true;
    peer->is_probe_out = false;
    peer->is_probe_old = false;
}

void raft_peer_matched(struct raft_peer *peer, raft_index match_index)
{
    if (match_index <= peer->match_index)
        return;
    peer->match_index = match_index;
    if (peer->next_index <= match_index)
        peer->next_index = match_index + 1;
    window_free_up_to(&peer->window, match_index);
}
