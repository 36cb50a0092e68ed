/* What the machines record in the cluster: which revision of pawl.yaml is in force, which revision
 * each machine has, which revision set each rule, and which machine is restarting its parts.
 *
 * A revision is a digest of the file's content. Revisions have no order, so a file counts as newer
 * only if it replaces the revision in force on some machine. Pure. */
#ifndef PAWL_CLI_SERVE_RECORD_H
#define PAWL_CLI_SERVE_RECORD_H

#include "programs/cli/serve/config.h"

enum { FORMER_REVISIONS_MAX = 64, RECORDED_MACHINES_MAX = 32 };

struct recorded_rule {
    uint64_t key, value; /* digests of what the rule governs, and of what the file says */
    uint64_t revision;
    uint64_t periods; /* of retention: a digest of the stored rule; 0: set by 0.8.0 */
};

/* Digests are never 0, so 0 stands for none. */
struct record {
    uint64_t version; /* counts the replacements of the record; 0: there is none yet */
    uint64_t revision;
    uint64_t former[FORMER_REVISIONS_MAX]; /* the newest first */
    struct recorded_machine {
        uint64_t name, revision;
    } machines[RECORDED_MACHINES_MAX]; /* the one that changed last is first */
    struct recorded_rule *rules;
    size_t rule_count;
    uint64_t turn_holder;                  /* the digest of a machine's name */
    uint64_t turn_until_ms;                /* by its wall clock */
    uint64_t broken_part, broken_revision; /* with which that machine keeps its turn */
    uint64_t file_store; /* the random identity of the store that the machines share */
    bool has_bucket;     /* that store is one, which a backup from elsewhere must know */
};

/* Digests are stored, so this function must never change. */
uint64_t record_digest(struct bytes bytes);
/* Reads an answer of serve_record_ask. */
void record_read(struct bytes answer, struct arena *arena, struct record *record_out);
void record_write(const struct record *record, struct buffer *out);
/* Notes that the machine has this file, and puts the file in force if it is newer. Returns whether
 * the record has changed. `reloaded_from` is the revision that a reload has replaced, or 0. */
bool record_offer(struct record *record, const struct config *config, const char *machine,
                  uint64_t reloaded_from);
/* Returns NULL if no revision has set the rule. */
const struct recorded_rule *record_find_rule(const struct record *record, uint64_t key);

#endif
