/* The lines that `pawl dev` prints once it is ready. */
#ifndef PAWL_CLI_DEV_BANNER_H
#define PAWL_CLI_DEV_BANNER_H

#include "programs/cli/dev_gateway.h"
#include "programs/cli/serve/plan.h"
#include "programs/cli/starter/watch.h"

struct dev_banner {
    const struct arguments *arguments;
    const struct dev_place *place;
    const struct dev_gateway *gateway;
    const char *context; /* "": there is none */
    bool is_in_use;      /* commands use that context by default */
    struct watch *watch; /* NULL: no file was given */
    struct plan *plan;
};

void dev_banner_print(const struct dev_banner *dev);
/* Returns the address of the plan's webhooks, in its arena, or "" if it has none. */
const char *dev_webhook_url(struct plan *plan);
void dev_webhook_url_print(const char *url);

#endif
