/* pawl serve: runs the node and every part that a pawl.yaml configures. */
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>

#include "programs/cli/serve/commands.h"
#include "programs/cli/serve/endpoint.h"
#include "programs/cli/serve/load.h"
#include "programs/common/shell/environment.h"
#include "programs/common/shell/print.h"
#include "runtime/clock.h"
#include "runtime/log.h"

static bool is_stop(int number)
{
    return number == SIGINT || number == SIGTERM;
}

static enum pawl_error run(struct machine *machine, struct pawl_diag *diag)
{
    const struct timespec tick = clock_timespec(MACHINE_TICK_MS);
    sigset_t awaited;
    sigemptyset(&awaited);
    sigaddset(&awaited, SIGINT);
    sigaddset(&awaited, SIGTERM);
    sigaddset(&awaited, SIGHUP);
    sigaddset(&awaited, SIGCHLD);
    sigprocmask(SIG_BLOCK, &awaited, NULL);
    (void)signal(SIGPIPE, SIG_IGN);
    (void)umask(0077);
    log_use_part("serve");
    TRY(machine_open(machine, diag));
    struct plan *plan = machine->plan;
    const char *address =
        config_address(&plan->config, config_listen_host(&plan->config, plan->self), PORT_MONITOR);
    TRY(endpoint_open(&machine->status, address, diag));
    log_print("info",
              "running %s; health and metrics are on %s; to administer it, set "
              "PAWL_CONNECTION=%s/pawl.sock",
              plan->self->name, address, plan->data);
    for (int number = 0; !is_stop(number); number = sigtimedwait(&awaited, NULL, &tick)) {
        if (number == SIGHUP)
            machine_reload(machine);
        TRY(machine_tick(machine, diag));
    }
    log_print("info", "draining; a second signal stops immediately");
    while (!machine_drain(machine) && !is_stop(sigtimedwait(&awaited, NULL, &tick)))
        continue;
    return PAWL_OK;
}

enum exit_code serve_run(const struct arguments *given)
{
    static struct machine machine;
    struct arguments arguments = *given;
    struct pawl_diag diag = {0};
    (void)signal(SIGCHLD, SIG_DFL);
    enum pawl_error error = service_begin(&arguments, "PAWL_SERVE", &diag);
    const bool is_check = arguments.values[OPTION_CHECK] != NULL;
    machine.file = arguments.words[0];
    machine.data = arguments.values[OPTION_DATA];
    machine.secret_path = arguments.values[OPTION_SECRET];
    machine.name = arguments.values[OPTION_NAME];
    if (error == PAWL_OK)
        error = is_check ? machine_check(&machine, &diag) : run(&machine, &diag);
    machine_kill(&machine);
    child_logs_flush();
    if (error != PAWL_OK) {
        const enum exit_code code = error_print(&arguments, error, diag.text, NULL);
        return error == PAWL_E_INVALID ? EXIT_USAGE : code;
    }
    if (is_check && wants_json(&arguments))
        puts("{\"valid\":true}");
    else if (is_check)
        printf("%s is valid\n", machine.file);
    return EXIT_OK;
}
