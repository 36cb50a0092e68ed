#include "programs/cli/dev_banner.h"

#include "programs/cli/dev_demo.h"
#include "programs/common/shell/context_files.h"
#include "programs/common/shell/print.h"
#include "proto/value/counted.h"
#include "proto/value/value.h"

/* Prints the assignment for a shell. The data directory can have any name. */
static void connection_print(const struct dev_banner *dev)
{
    fputs("PAWL_CONNECTION='", stdout);
    for (const char *at = dev->place->connection; *at != '\0'; at++)
        if (*at == '\'')
            fputs("'\\''", stdout);
        else
            putchar(*at);
    putchar('\'');
}

const char *dev_webhook_url(struct plan *plan)
{
    struct config *config = &plan->config;

    for (size_t i = 0; i < plan->spec_count; i++)
        if (plan->specs[i].role == ROLE_HOOKS)
            return texts_format(
                &config->arena, "http://%s",
                config_address(config, config_listen_host(config, plan->self), PORT_WEBHOOKS));
    return "";
}

void dev_webhook_url_print(const char *url)
{
    if (url[0] != '\0')
        printf("Webhooks:  %s\n", url);
}

static void project_explain(const struct dev_banner *dev, const char *by)
{
    const struct dev_gateway *gateway = dev->gateway;
    if (gateway->url[0] != '\0') {
        printf("Console:   %s\nWorkers:   export PAWL_URL=%s PAWL_TOKEN=%s ", gateway->login_url,
               gateway->url, gateway->token);
        connection_print(dev);
        putchar('\n');
    }
    dev_webhook_url_print(dev_webhook_url(dev->plan));
    fputs("Deployed:  ", stdout);
    watch_summary_print(dev->watch);
    fputs("\nCommands:  ", stdout);
    if (dev->context[0] == '\0') {
        fputs("export ", stdout);
        connection_print(dev);
        fputs("; ", stdout);
    }
    printf("pawl%s wf start NAME -i JSON, pawl%s wf ls, pawl help\n", by, by);
    printf("Data:      %s %s; press Ctrl-C to stop\n",
           dev->place->is_kept ? "kept in" : "deleted at exit (see --data), with the logs in",
           dev->place->directory);
}

static void explain(const struct dev_banner *dev)
{
    char by[CONTEXT_NAME_BYTES + 8] = "";
    if (dev->context[0] != '\0' && !dev->is_in_use)
        snprintf(by, sizeof by, " -c %s", dev->context);
    if (dev->watch != NULL) {
        project_explain(dev, by);
        return;
    }
    printf("a %u-node cluster is running; press Ctrl-C to stop it. In another terminal:\n\n",
           dev->place->node_count);
    if (dev->context[0] == '\0')
        printf("  export PAWL_CONNECTION=%s\n", dev->place->connection);
    printf("  pawl%s wf start sample -i '{\"name\":\"Ada\"}' --wait\n"
           "  pawl%s cluster status\n\n",
           by, by);
    dev_gateway_explain(dev->gateway);
    if (dev->arguments->values[OPTION_DEMO] != NULL)
        printf("the demo is running in the namespace " DEV_DEMO_NAMESPACE "\n");
    printf("%s %s\n",
           dev->place->is_kept
               ? "data and logs are kept in"
               : "the data is deleted at exit (keep it with --data DIR); logs are in",
           dev->place->directory);
}

void dev_banner_print(const struct dev_banner *dev)
{
    struct buffer value = {0};
    if (!wants_json(dev->arguments)) {
        explain(dev);
    } else {
        const struct counted map = counted_map(&value);
        pack_pair_string(&value, "connection", bytes_string(dev->place->connection));
        pack_pair_string(&value, "context", bytes_string(dev->context));
        pack_pair_string(&value, "nodes", bytes_string(dev->place->line.nodes));
        dev_gateway_pack(dev->gateway, &value);
        pack_pair_string(&value, "webhookUrl", bytes_string(dev_webhook_url(dev->plan)));
        counted_close(map);
        json_print(buffer_bytes(&value));
        buffer_done(&value);
    }
    (void)fflush(stdout);
}
