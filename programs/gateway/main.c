/* pawl-gateway: the program that `pawl gateway` executes, so that other commands do not load an
 * HTTP server. */
#include <stdio.h>

#include "programs/common/exec/gateway_command.h"
#include "programs/common/monitor/skeleton.h"
#include "programs/gateway/authoring/child.h"
#include "programs/gateway/health_tls.h"
#include "programs/gateway/lifecycle.h"
#include "programs/gateway/openapi/document.h"
#include "programs/gateway/settings.h"

static enum exit_code health_run(const struct arguments *arguments)
{
    return health_check(arguments, health_tls_exchange);
}

static const struct command commands[] = {GATEWAY_COMMAND(NULL), HEALTH_COMMAND(health_run), {0}};

static enum exit_code document_print(void)
{
    struct arena arena = {0};
    struct buffer json = {0};
    struct bytes document;
    struct pawl_diag diag = {0};
    const bool is_merged = document_merge(api_fragments, &arena, &document, &diag) == PAWL_OK;
    if (is_merged)
        document_published(document, JSON_INDENTED, &json);
    else
        fprintf(stderr, "%s\n", diag.text);
    buffer_append(&json, "\n", 1);
    const bool is_printed = is_merged && !json.is_failed &&
                            fwrite(json.data, json.size, 1, stdout) == 1 && fflush(stdout) == 0;
    buffer_done(&json);
    arena_done(&arena);
    return is_printed ? EXIT_OK : EXIT_FAILED;
}

int main(int argc, char **argv)
{
    struct arguments arguments;
    struct config config;
    struct pawl_diag diag = {0};
    if (authoring_is_child(argc, argv))
        return authoring_child_main(argv);
    if (argc == 2 && strcmp(argv[1], "--openapi") == 0)
        return document_print();
    if (!skeleton_parse(commands, argc, argv, &arguments))
        return EXIT_USAGE;
    if (arguments.command->run != NULL)
        return arguments.command->run(&arguments);
    enum pawl_error error = config_read(&arguments, &config, &diag);
    if (error == PAWL_OK)
        error = gateway_serve(&config, &arguments, &diag);
    return skeleton_exit(&arguments, error, &diag);
}
