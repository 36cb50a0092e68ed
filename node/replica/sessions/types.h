/* The state that partition.h embeds for client connections and worker sessions. */
#ifndef PAWL_NODE_REPLICA_SESSIONS_TYPES_H
#define PAWL_NODE_REPLICA_SESSIONS_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node/replica/base/id_map.h"
#include "node/store/memory/memory.h"
#include "proto/base/limits.h"
#include "proto/base/list.h"
#include "proto/base/shares.h"
#include "proto/messages/client_messages.h"
#include "proto/messages/credential.h"
#include "proto/messages/rows.h"
#include "workflow/engine.h"

/* What all credentials share: see admission.h. */
enum pool {
    POOL_CONNECTIONS,
    POOL_BUFFERS,
    POOL_SESSIONS,
    POOL_REMOTE,
    POOL_TYPES,
    POOL_HEARTBEATS,
    POOL_COMMANDS,
    POOL_COMMAND_BYTES,
    POOL_RESPONSES,
    POOL_READS,
    POOL_FEEDS,
    POOL_RESULTS,
    POOL_PROGRESS,
    POOL_STREAMS,
    POOL_COUNT,
};

/* Collects the responses to the commands of one request. */
struct reply_group {
    struct arena arena; /* of the details */
    size_t pending_count;
};

struct reply_part {
    struct reply_group *group;
    enum pawl_error error;
    struct bytes detail;
    struct bytes turn; /* of a report that had one: "accepted" or "stale" */
};

/* Who waits for an answer. */
struct origin {
    uint64_t connection;     /* 0: nobody, an internal command */
    uint64_t correlation;    /* of a timer: the number of its line (timers.h) */
    uint64_t attachment;     /* under which it came */
    struct reply_part *part; /* receives the response instead of the connection; may be NULL */
    bool may_wait;           /* request_may_wait */
    bool may_defer;          /* a worker's report: its answer may wait for the next assignment */
    uint8_t redacted_kind;   /* enum request_kind, if the caller may see no payloads; otherwise 0 */
    bool uses_stored_input;  /* as in redact_response */
    const struct id128 *run; /* as in struct msg_response; only while the response is encoded */
};

struct credentials {
    struct id_map map;                  /* of the committed ones, by half of their keys */
    LIST_OF(struct credential) all;     /* the committed ones that are not issued */
    LIST_OF(struct credential) issued;  /* the others */
    uint64_t issue_count;               /* changes of issued ones that are not counted below */
    LIST_OF(struct credential) decided; /* by this leader, the newest first */
    uint64_t change_count;              /* what was found before the last change may be void */
    uint64_t expires_us;                /* the first does then, by the cluster's clock */
    bool are_defaults_required;         /* by the committed row META_REQUIRED_DEFAULTS */
};

struct sessions {
    LIST_OF(struct client_session) all; /* in the order of their appearance */
    struct id_map map;
    size_t count, lost_count;
    uint64_t due_us; /* none expires before */
};

struct remote {
    LIST_OF(struct remote_worker) all;
    LIST_OF(struct remote_worker) awake;
    size_t count;
    uint64_t due_us; /* no worker is due before */
};

struct registry {
    LIST_OF(struct past) past; /* newest first */
    size_t past_count;
    uint64_t since_us; /* monotonic: this node leads */
};

struct heartbeats {
    LIST_OF(struct heartbeat) waiting; /* oldest first */
};

struct progress {
    LIST_OF(struct progress_entry) all;
    struct id_map map; /* by fence */
};

struct attaching {
    size_t count; /* attaches that wait */
};

struct handouts {
    LIST_OF(struct resend) resends;
};

struct withdrawn {
    size_t count; /* of all sessions together */
};

struct connections {
    struct id_map map; /* by number */
    LIST_OF(struct client_connection) all;
    uint64_t
        expelled_of; /* clients.c: all of them are known after so many changes of credentials */
    uint64_t identified_of; /* the same, by the count of issued ones */
    uint64_t measure_us;    /* when their buffers are measured next */
    uint64_t members_told;  /* see replica_member_changes */
};

#endif
