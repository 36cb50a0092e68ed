/* pawl.yaml. packaging/pawl.schema.json lists its keys, for editors and for this reader. The parts
 * check their own sections (check.h). */
#ifndef PAWL_CLI_SERVE_CONFIG_H
#define PAWL_CLI_SERVE_CONFIG_H

#include "programs/cli/process/texts.h"
#include "programs/common/resources/document.h"
#include "proto/base/limits.h"

enum { MISTAKES_MAX = 100 };
enum port {
    PORT_CLIENT,
    PORT_PEER,
    PORT_MONITOR,
    PORT_HTTP,
    PORT_WEBHOOKS,
    PORT_STATS,
    PORT_COUNT
};

struct config {
    struct arena arena;
    struct document document; /* its path is absolute */
    const char *directory;
    bool is_dev; /* pawl dev uses only the namespaces and the settings of webhooks */
    struct config_node {
        const char *name, *host, *client_address;
        bool is_standby;
    } nodes[MEMBERS_MAX];
    size_t node_count, voter_count; /* with and without the standbys */
    const char *own_address;        /* of this machine's host, for `listen: host`; NULL: unknown */
    unsigned ports[PORT_COUNT];
    struct mistake {
        unsigned line, column;
        const char *text;
        bool is_of_part;      /* it need not keep the node from starting */
    } mistakes[MISTAKES_MAX]; /* in the order of the file */
    size_t mistake_count;
};

/* Returns PAWL_E_INVALID unless the file is a YAML map; other mistakes are only recorded. The
 * config must not move. Free its arena whatever the result. */
MUST_USE enum pawl_error config_load(struct config *config, const char *path, bool is_dev,
                                     struct pawl_diag *diag);
/* Records a mistake at a node, unless the node already has one. `text` is borrowed. */
void config_reject(struct config *config, struct bytes node, const char *text);
/* The same for a mistake that stops only one part, such as a missing file. */
void config_reject_part(struct config *config, struct bytes node, const char *text);
bool config_has_only_part_mistakes(const struct config *config);
/* Rejects a period of retention such as 6m, by which people also mean months. */
MUST_USE enum pawl_error config_period_check(struct bytes text, struct pawl_diag *diag);
#define REJECT(config, node, ...)                                                                  \
    config_reject(config, node, texts_format(&(config)->arena, __VA_ARGS__))
/* Prints the mistakes, as log records if `is_log`. Returns PAWL_E_INVALID if there are any. */
MUST_USE enum pawl_error config_report(const struct config *config, bool is_log,
                                       struct pawl_diag *diag);

/* Under pawl dev, the sections that describe machines count as absent. */
struct bytes config_get(const struct config *config, const char *key);

/* Returns a string, the digits of an integer, or a list with commas; otherwise "". */
char *config_text(struct config *config, struct bytes node);
/* Returns an absolute path. */
char *config_path(struct config *config, struct bytes node);
/* Returns 0 unless the node is a positive duration. */
uint64_t config_duration_ms(struct bytes node);
/* Returns HOST:PORT. */
char *config_address(struct config *config, const char *host, enum port port);
/* Returns the host on which a node listens. */
const char *config_listen_host(struct config *config, const struct config_node *node);

#endif
