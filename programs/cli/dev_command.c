#include "programs/cli/dev_command.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "programs/cli/chaos/rollbacks.h"
#include "programs/cli/chaos/waiters.h"
#include "programs/cli/process/warden.h"
#include "runtime/clock.h"

enum { CHAOS_NODES = 3, GENERATED_SEED_MAX = 999999 };
enum { EXIT_TIMED_OUT = 124 }; /* as in timeout(1) */

/* ---- the options ---- */

/* As for every other command, `pawl dev -- FILE` also passes FILE as an argument. */
static bool is_file_alone(char *const *words)
{
    struct stat file;
    if (words[1] != NULL)
        return false;
    return fnmatch("*.@(yaml|yml|json)", words[0], FNM_EXTMATCH) == 0 ||
           (stat(words[0], &file) == 0 && S_ISREG(file.st_mode) && access(words[0], X_OK) != 0);
}

static bool is_missing_or_empty(const char *path)
{
    DIR *directory = opendir(path);
    if (directory == NULL)
        return errno == ENOENT;

    bool is_empty = true;
    for (const struct dirent *entry; is_empty && (entry = readdir(directory)) != NULL;)
        is_empty = strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0;
    closedir(directory);
    return is_empty;
}

static enum pawl_error chaos_read(struct dev_command *command, const struct arguments *arguments,
                                  uint32_t *node_count, struct pawl_diag *diag)
{
    const char *const *options = arguments->values;
    if (command->words == NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "--chaos needs a command after --, as in "
                         "pawl dev pawl.yaml --chaos -- pytest");
    if (options[OPTION_DEMO] != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "--chaos needs a new cluster that runs only your workflows; omit --demo");
    if (options[OPTION_DATA] != NULL && !is_missing_or_empty(options[OPTION_DATA]))
        return diag_fail(diag, PAWL_E_INVALID,
                         "--chaos needs a new cluster, but %s is not an empty directory; nothing "
                         "was changed; give --data a new directory",
                         options[OPTION_DATA]);

    if (*node_count == 0)
        *node_count = CHAOS_NODES;
    if (*node_count < CHAOS_NODES)
        return diag_fail(diag, PAWL_E_INVALID, "--chaos needs at least 3 nodes; omit --nodes");

    command->seed = option_number(arguments, OPTION_SEED);
    if (command->seed == 0)
        command->seed = 1 + randombytes_uniform(GENERATED_SEED_MAX);

    /* This finds a typo early. The option is read again once the workers are known. */
    TRY(fault_set_read(options[OPTION_FAULTS], true, &command->faults, diag));
    return egress_init(&command->egress, options[OPTION_ALLOW], diag);
}

enum pawl_error dev_command_read(struct dev_command *command, const struct arguments *arguments,
                                 uint32_t *node_count, struct pawl_diag *diag)
{
    static const enum option of_chaos[] = {OPTION_SEED, OPTION_FAULTS, OPTION_ALLOW, OPTION_STRICT,
                                           OPTION_COUNT};
    char *const *rest = arguments->rest;
    *command = (struct dev_command){.file = arguments->word_count > 0 ? arguments->words[0] : NULL,
                                    .words = rest != NULL && rest[0] != NULL ? rest : NULL,
                                    .timeout_ms = option_number(arguments, OPTION_TIMEOUT),
                                    .has_chaos = arguments->values[OPTION_CHAOS] != NULL};
    if (arguments->values[OPTION_WORKER] != NULL && arguments->values[OPTION_NO_WORKERS] != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "--worker already replaces the workers of the file; omit --no-workers");
    if (command->has_chaos)
        return chaos_read(command, arguments, node_count, diag);

    if (command->file == NULL && command->words != NULL && is_file_alone(command->words)) {
        command->file = command->words[0];
        command->words = NULL;
    }
    return options_refuse(arguments, of_chaos, "dev without --chaos", diag);
}

/* ---- the process ---- */

/* The user's terminal may name another cluster, also for one program: PAWL_RUN_CONNECTION. */
static bool is_connection_setting(const char *pair)
{
    return fnmatch("PAWL_?(+([A-Z])_)@(CONNECTION|CONTEXT|NODES)=*", pair, FNM_EXTMATCH) == 0 ||
           fnmatch("PAWL_@(?(TEST_)@(URL|TOKEN)|TOKEN_FILE|FILES)=*", pair, FNM_EXTMATCH) == 0;
}

struct texts dev_environment_make(const struct dev_command *command,
                                  const struct dev_gateway *gateway, struct arena *arena)
{
    struct texts environment = {0};
    for (char **pair = environ; *pair != NULL; pair++)
        if (!is_connection_setting(*pair))
            texts_append(arena, &environment, *pair);
    if (command->rollbacks[0] != '\0')
        TEXTS_ADD(arena, &environment, CHAOS_ROLLBACKS_VARIABLE "=%s", command->rollbacks);

    for (const char *const *prefix = NAMES("PAWL", "PAWL_TEST"); *prefix != NULL; prefix++) {
        TEXTS_ADD(arena, &environment, "%s_CONNECTION=%s", *prefix, gateway->place->connection);
        if (gateway->url[0] == '\0')
            continue;
        TEXTS_ADD(arena, &environment, "%s_URL=%s", *prefix, gateway->url);
        TEXTS_ADD(arena, &environment, "%s_TOKEN=%s", *prefix, gateway->token);
    }
    return environment;
}

enum pawl_error dev_command_start(struct dev_command *command, const struct dev_gateway *gateway,
                                  bool is_json, struct pawl_diag *diag)
{
    struct arena arena = {.limit = HEAVY_ARENA_MAX};
    assert(command->words != NULL && command->warden == 0);

    /* A runner that kills a hanging test leaves no verdict to read the seed from. */
    if (command->has_chaos)
        fprintf(stderr, "injecting faults with --seed %u\n", command->seed);

    struct texts environment = dev_environment_make(command, gateway, &arena);
    if (command->has_chaos)
        TEXTS_ADD(&arena, &environment, CHAOS_WAIT_VARIABLE "=%s", command->wait_socket);

    const pid_t warden = warden_start(&(struct warden_launch){
        .words = command->words,
        .environment = environment.at,
        .output_fd = command->has_chaos && is_json ? STDERR_FILENO : STDOUT_FILENO});
    const int failure = errno;
    arena_done(&arena);
    if (warden < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot run %s: %s", command->words[0],
                         strerror(failure));

    command->warden = warden;
    command->started_ms = clock_monotonic_ms();
    return PAWL_OK;
}

void dev_command_enforce_timeout(struct dev_command *command)
{
    if (command->warden == 0 || command->interruption != 0 || command->timeout_ms == 0 ||
        clock_monotonic_ms() - command->started_ms < command->timeout_ms)
        return;

    fprintf(stderr, "stopping %s, which has exceeded --timeout\n", command->words[0]);
    command->has_timed_out = true;
    command->interruption = SIGTERM;
    warden_interrupt(command->warden, SIGTERM);
}

bool dev_command_has_exited(struct dev_command *command, int *code_out)
{
    if (!warden_has_exited(command->warden, code_out))
        return false;

    /* Tests that were interrupted have not passed. */
    if (command->has_timed_out)
        *code_out = EXIT_TIMED_OUT;
    else if (*code_out == 0 && command->interruption != 0)
        *code_out = EXIT_SIGNAL_BASE + command->interruption;
    command->warden = 0;
    return true;
}
