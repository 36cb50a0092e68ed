#include "programs/common/monitor/skeleton.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/eventfd.h>

#include "client/open.h"
#include "programs/common/shell/environment.h"
#include "runtime/clock.h"
#include "runtime/log.h"
#include "runtime/mistake.h"
#include "runtime/variables.h"

static struct {
    sigset_t signals;
    struct timespec delay;
    void (*stop)(void);
    int fd; /* readable once the delay is over */
} stopping;

static void *signals_wait(void *unused)
{
    int number;
    sigwait(&stopping.signals, &number);
    monitor_begin_shutdown();
    while (sigtimedwait(&stopping.signals, NULL, &stopping.delay) < 0 && errno == EINTR)
        continue;
    (void)eventfd_write(stopping.fd, 1);
    if (stopping.stop != NULL)
        stopping.stop();
    return unused;
}

static enum pawl_error signals_take(uint32_t delay_ms, void (*stop)(void), struct pawl_diag *diag)
{
    pthread_t thread;
    sigemptyset(&stopping.signals);
    sigaddset(&stopping.signals, SIGINT);
    sigaddset(&stopping.signals, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &stopping.signals, NULL);
    (void)signal(SIGPIPE, SIG_IGN);
    stopping.delay = clock_timespec(delay_ms);
    stopping.stop = stop;
    stopping.fd = eventfd(0, EFD_CLOEXEC);
    if (stopping.fd < 0 || pthread_create(&thread, NULL, signals_wait, NULL) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start a thread");
    pthread_detach(thread);
    return PAWL_OK;
}

bool skeleton_wait(uint32_t ms)
{
    return poll(&(struct pollfd){stopping.fd, POLLIN, 0}, 1, (int)ms) <= 0;
}

enum pawl_error skeleton_connect(const struct arguments *arguments, struct pawl_options *options,
                                 struct pawl **pawl_out, struct pawl_diag *diag)
{
    static char path[ACCESS_PATH_BYTES]; /* `options` borrows it */
    const struct pawl_options defaults = *options;
    const uint32_t timeout_ms = option_number(arguments, OPTION_TIMEOUT);
    TRY(session_options(arguments, path, options, diag));
    options->name = defaults.name;
    options->timeout_ms = timeout_ms != 0 ? timeout_ms : defaults.timeout_ms;
    if (options->namespace_name == NULL)
        options->namespace_name = defaults.namespace_name;
    return handle_open_raw(options, pawl_out, diag);
}

void skeleton_announce(const struct arguments *arguments, const char *key, const char *text)
{
    struct buffer value = {0};
    pack_map(&value, 1);
    pack_pair_string(&value, key, bytes_string(text));
    if (wants_json(arguments))
        json_print(buffer_bytes(&value));
    buffer_done(&value);
    (void)fflush(stdout);
}

bool skeleton_parse(const struct command *commands, int argc, char **argv,
                    struct arguments *arguments_out)
{
    if (arguments_parse(commands, argc - 1, argv + 1, arguments_out, NULL) == PAWL_OK &&
        arguments_out->command != NULL && arguments_out->values[OPTION_HELP] == NULL)
        return true;
    const char *noun = commands->noun;
    fprintf(stderr, "pawl-%s is started by pawl; see pawl %s --help\n", noun, noun);
    return false;
}

enum exit_code skeleton_exit(const struct arguments *arguments, enum pawl_error error,
                             const struct pawl_diag *diag)
{
    char hint[COMMAND_TEXT_BYTES];
    if (error == PAWL_OK)
        return EXIT_OK;
    snprintf(hint, sizeof hint, "see pawl %s --help", arguments->command->noun);
    const enum exit_code code = error_print(arguments, error, diag->text, hint);
    return error == PAWL_E_INVALID || error == PAWL_E_NOT_FOUND ? EXIT_USAGE : code;
}

static enum pawl_error service_run(const struct skeleton *skeleton, struct arguments *arguments,
                                   struct pawl_diag *diag)
{
    const char *noun = arguments->command->noun, *setting = arguments->command->words_setting;
    char variable[VARIABLE_NAME_BYTES];
    TRY(service_begin(arguments, skeleton->prefix, diag));
    if (skeleton->rejects_namespace)
        TRY(options_refuse(arguments, (enum option[]){OPTION_NAMESPACE, OPTION_COUNT}, noun, diag));
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot initialize libsodium");
    if (skeleton->file_read != NULL) {
        const char *path = arguments->word_count > 0
                               ? arguments->words[0]
                               : variable_get(skeleton->prefix, setting, variable);
        if (path == NULL)
            return diag_fail(diag, PAWL_E_INVALID, "pawl %s needs a %s: pawl %s FILE", noun,
                             skeleton->file_noun, noun);
        if (arguments->values[OPTION_CHECK] != NULL)
            mistake_check_begin();
        TRY(skeleton->file_read(skeleton->user, path, diag));
        if (arguments->values[OPTION_CHECK] != NULL) {
            skeleton->summary_print(skeleton->user, arguments, path);
            return PAWL_OK;
        }
    }
    TRY(signals_take(option_number(arguments, OPTION_SHUTDOWN_DELAY), skeleton->stop, diag));
    log_stop_waiting();
    return skeleton->serve(skeleton->user, arguments, diag);
}

enum exit_code skeleton_main(const struct skeleton *skeleton, int argc, char **argv)
{
    struct arguments arguments;
    struct pawl_diag diag = {0};
    if (!skeleton_parse(skeleton->commands, argc, argv, &arguments))
        return EXIT_USAGE;
    const enum pawl_error error = service_run(skeleton, &arguments, &diag);
    const enum exit_code code = skeleton_exit(&arguments, error, &diag);
    return error == PAWL_E_NOT_FOUND && skeleton->keeps_not_found ? EXIT_NOT_FOUND : code;
}
