/* P15: nobody without the right changes or reads anything. Credentials as a seed has drawn them,
 * what the chain says of their beginning and end, and what may happen under each.
 *
 *   starts      only in a namespace that the credential names, and only while its row is there
 *   hand-outs   the same
 *   reads       as of an index at which the row was there
 *   refusals    none of what is allowed, once the credential is known to be there
 */
#ifndef PAWL_SIM_PASSES_H
#define PAWL_SIM_PASSES_H

#include "client/core/core.h"
#include "proto/messages/peer_messages.h"

#define PASS_BAIT "guest-bait-" /* starts the IDs of the workflows that the warden starts */

struct sim;

enum { SPACES = 2, PASSES_MAX = 64 };
extern const char *const pass_spaces[SPACES]; /* namespaces in which only guests do anything */

struct pass {
    uint8_t key[KEY_BYTES];
    bool may_start[SPACES], may_read[SPACES], may_serve[SPACES];
    uint64_t life_us;                /* by the cluster's clock; 0: until it is deleted */
    uint64_t begin_index, end_index; /* of the entries that made and deleted it; 0: none yet */
    uint64_t expires_us;             /* as the entry that made it says */
    bool is_made, is_ending;         /* acknowledged; its deletion was asked for */
    struct id128 sessions[8];        /* of its holder, as rows call them */
    size_t session_count;
};

struct passes {
    struct pass at[PASSES_MAX];
    size_t count;
};

/* A new one with few rights. */
struct pass *pass_draw(struct sim *sim);
/* Who holds a key (NULL: none) begins a session. */
void passes_session(struct sim *sim, const uint8_t *key, struct id128 session);
/* Only what entries say from now on counts: all of them are read again from the first one on. */
void passes_set_back(struct passes *passes);
void passes_entry(struct sim *sim, uint64_t index, const struct entry *entry);

/* What a guest has asked, and heard. */
struct pass_question {
    bool is_open;
    size_t pass;
    enum request_kind kind;
    size_t space;
    bool was_made; /* when it was asked */
};
void passes_answer(struct sim *sim, const struct pass_question *question,
                   const struct client_output *answer);

#endif
