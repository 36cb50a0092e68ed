/* pawl serve: runs the node and every part that a pawl.yaml configures. */
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>

#include "programs/cli/lifecycle/load.h"
#include "programs/cli/lifecycle/reload.h"
#include "programs/cli/lifecycle/rest.h"
#include "programs/cli/process/systemd.h"
#include "programs/cli/serve/commands.h"
#include "programs/cli/serve/endpoint.h"
#include "programs/common/shell/environment.h"
#include "programs/common/shell/print.h"
#include "runtime/clock.h"
#include "runtime/log.h"

static bool is_stop(int number)
{
    return number == SIGINT || number == SIGTERM;
}

/* Returns after a signal to stop. */
static enum pawl_error ticks_run(struct machine *machine, struct reloads *reloads,
                                 struct rest *rest, const sigset_t *awaited, struct pawl_diag *diag)
{
    for (int number = 0; !is_stop(number); number = rest_wait(rest, awaited, machine, reloads)) {
        if (number == SIGHUP)
            machine_reload(machine, NULL);
        const bool had_answered = machine->has_node_answered;
        TRY(machine_tick(machine, diag));
        /* Not /readyz: that needs the other machines, which may be started after this one. */
        if (machine->has_node_answered && !had_answered)
            systemd_report("READY=1");
        systemd_beat();
        reloads_tick(reloads, machine);
    }
    return PAWL_OK;
}

static enum pawl_error run(struct machine *machine, struct reloads *reloads, struct pawl_diag *diag)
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
    log_stop_waiting();
    systemd_open();
    TRY(machine_open(machine, diag));
    TRY(reloads_open(reloads, machine->plan->data, diag));
    struct plan *plan = machine->plan;
    const char *address =
        config_address(&plan->config, config_listen_host(&plan->config, plan->self), PORT_MONITOR);
    TRY(endpoint_open(&machine->status, address, diag));
    log_print("info",
              "running %s; health and metrics are on %s; to administer it, set "
              "PAWL_CONNECTION=%s/pawl.sock",
              plan->self->name, address, plan->data);

    struct rest rest;
    rest_open(&rest, &awaited, plan->data);
    const enum pawl_error error = ticks_run(machine, reloads, &rest, &awaited, diag);
    rest_close(&rest);
    TRY(error);

    systemd_report("STOPPING=1");
    reloads_close(reloads);
    log_print("info", "draining; a second signal stops immediately");
    while (!machine_drain(machine) && !is_stop(sigtimedwait(&awaited, NULL, &tick)))
        systemd_beat();
    return PAWL_OK;
}

static enum pawl_error reload(const struct machine *machine, struct pawl_diag *diag)
{
    struct arena arena = {0};
    const char *beside =
        texts_format(&arena, "%s/pawl-data", dirname(texts_format(&arena, "%s", machine->file)));
    const enum pawl_error error =
        reload_request(machine->data != NULL ? machine->data : beside, diag);
    arena_done(&arena);
    return error;
}

enum exit_code serve_run(const struct arguments *given)
{
    static struct machine machine;
    struct arguments arguments = *given;
    struct reloads reloads = {0};
    struct pawl_diag diag = {0};
    (void)signal(SIGCHLD, SIG_DFL);
    enum pawl_error error = service_begin(&arguments, "PAWL_SERVE", &diag);
    const bool is_check = arguments.values[OPTION_CHECK] != NULL;
    const bool is_reload = arguments.values[OPTION_RELOAD] != NULL;
    machine.file = arguments.words[0];
    machine.data = arguments.values[OPTION_DATA];
    machine.secret_path = arguments.values[OPTION_SECRET];
    machine.name = arguments.values[OPTION_NAME];
    if (error == PAWL_OK && is_check && is_reload)
        error = diag_fail(&diag, PAWL_E_INVALID, "pass either --check or --reload");
    if (error == PAWL_OK)
        error = is_check    ? machine_check(&machine, &diag)
                : is_reload ? reload(&machine, &diag)
                            : run(&machine, &reloads, &diag);
    reloads_close(&reloads);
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
    if (is_reload)
        puts(wants_json(&arguments) ? "{\"reloaded\":true}" : "reloaded");
    return EXIT_OK;
}
