/* pawld: one node of a pawl cluster. */
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>

#include "node/daemon/daemon.h"
#include "node/daemon/planted_defects.h"
#include "node/host/crash.h"
#include "node/host/say.h"
#include "node/manual.h"
#include "node/offline/import.h"
#include "node/offline/mentions.h"
#include "node/offline/rescue.h"
#include "node/offline/trial.h"
#include "node/settings.h"
#include "node/storage/system.h"
#include "proto/messages/redact.h"
#include "proto/text/json.h"
#include "runtime/init_process.h"
#include "runtime/log.h"
#include "runtime/variables.h"

enum { EXIT_USAGE = 2 };

static const char help_begin[] =
    "pawld: run one node of a pawl cluster\n"
    "\n"
    "  pawld --data DIR [--name NAME] [--peer HOST:PORT] [--client HOST:PORT]\n"
    "  pawld --config FILE\n"
    "\n"
    "  --config FILE       Read settings from a YAML file whose keys are these options without\n"
    "                      the leading dashes; command-line options take precedence\n";

static const char help_end[] =
    "  --check-config      Validate the configuration, print the effective settings and exit\n"
    "  --version, --help\n"
    "\n"
    "Each option can also be set in the environment: PAWLD_LISTEN_PEER for --listen-peer, and so\n"
    "on. An option overrides a variable, and a variable overrides the configuration file.\n"
    "\n"
    "A new node waits for `pawl cluster init` or `pawl cluster join`. Its identity and state are\n"
    "in its data directory; after a crash, restart it with the same command. If its data is lost,\n"
    "rejoin it with `pawl cluster join`, or restore its identity.json; it cannot vote until it "
    "has\n"
    "caught up. See docs/operating/recovery.md.\n"
    "\n"
    "`pawl backup` and `pawl offline` run this program for operations that need no running node.\n";

static void error_print(enum pawl_error error, const char *what)
{
    char text[1024];
    snprintf(text, sizeof text, "%s", what);
    secrets_redact(text);
    if (log_is_json())
        log_failure(error, text, NULL);
    else
        fprintf(stderr, "error[PAWL_%s]: %s\n", pawl_error_name(error), text);
}

static int refuse(enum pawl_error error, const char *what)
{
    error_print(error, what);
    if (!log_is_json())
        fputs("hint: pawld --help\n", stderr);
    return EXIT_USAGE;
}

static int usage(const char *what)
{
    return refuse(PAWL_E_INVALID, what);
}

static int stop_signals(void)
{
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    sigprocmask(SIG_BLOCK, &signals, NULL);
    signal(SIGPIPE, SIG_IGN);
    return signalfd(-1, &signals, SFD_CLOEXEC);
}

/* ---- while no node runs ---- */

typedef enum pawl_error offline_command(const struct offline_options *options,
                                        struct buffer *answer_out, struct pawl_diag *diag);

static offline_command *offline_of(int option)
{
    switch (option) {
    case 'I':
        return offline_inspect;
    case 'V':
        return offline_verify;
    case 'F':
        return offline_mentions;
    case 'T':
        return trial_run;
    case 'R':
        return offline_restore;
    case 'M':
        return offline_import;
    case 'K':
        return rescue_check;
    case 'E':
        return rescue_recover;
    default:
        return NULL;
    }
}

/* For `pawl`, which prints it: {"answer": ..., "error": {"number": ..., "detail": ...}}, each of
 * them if there is one. */
static int run_offline(offline_command *command, const struct offline_options *options)
{
    struct pawl_diag diag = {0};
    struct buffer answer = {.limit = MENTIONS_BYTES_MAX}, value = answer, text = answer;
    enum pawl_error error = system_begin(&diag);
    if (error == PAWL_OK)
        error = command(options, &answer, &diag);
    pack_map(&value, (answer.size > 0) + (error != PAWL_OK));
    if (answer.size > 0) {
        pack_text(&value, "answer");
        pack_value(&value, buffer_bytes(&answer));
    }
    if (error != PAWL_OK) {
        pack_text(&value, "error");
        pack_map(&value, 2);
        pack_pair_unsigned(&value, "number", (uint64_t)error);
        pack_pair_string(&value, "detail", bytes_string(diag.text));
    }
    json_write(buffer_bytes(&value), JSON_COMPACT, &text);
    printf("%.*s\n", (int)text.size, (const char *)text.data);
    buffer_done(&answer);
    buffer_done(&value);
    buffer_done(&text);
    return error == PAWL_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* ---- a node ---- */

static int run_node(const struct daemon_options *options, char *const words[])
{
    struct pawl_diag diag = {0};
    const int stop_fd = stop_signals();
    crash_catch(words);
    planted_defects_enable();
    say_begin();
    const enum pawl_error error = daemon_run(options, stop_fd, &diag);
    say_end();
    if (error == PAWL_OK)
        return EXIT_SUCCESS;
    error_print(error, diag.text[0] != '\0' ? diag.text : pawl_error_text(error));
    return EXIT_FAILURE;
}

/* ---- the command line ---- */

struct command_line {
    struct settings settings;
    struct offline_options offline;
    offline_command *command; /* NULL: run a node */
    const char *config;       /* a file; NULL: none */
    bool is_check, resumes, has_invalid_setting;
    struct pawl_diag setting_diag;
};

enum { FIRST_SETTING = 1000 };

static void say_help(void)
{
    struct buffer settings = {0};
    settings_help(&settings);
    printf("%s%.*s%s", help_begin, (int)settings.size, (const char *)settings.data, help_end);
    buffer_done(&settings);
}

/* An invalid setting is reported in the log format, which a later option can still select. */
static void take_setting(struct command_line *line, size_t number)
{
    if (line->has_invalid_setting && strcmp(setting_table[number].name, "log-format") != 0)
        return;
    if (settings_option(&line->settings, number, optarg, &line->setting_diag) != PAWL_OK)
        line->has_invalid_setting = true;
}

/* EXIT_SUCCESS: go on; is_done_out: there is nothing more to do. */
static int take_option(struct command_line *line, int option, bool *is_done_out)
{
    if (option >= FIRST_SETTING) {
        take_setting(line, (size_t)(option - FIRST_SETTING));
        return EXIT_SUCCESS;
    }
    switch (option) {
    case 'c':
        line->config = optarg;
        return EXIT_SUCCESS;
    case 'C':
        line->is_check = true;
        return EXIT_SUCCESS;
    case 'A':
        line->offline.abandoned = optarg;
        return EXIT_SUCCESS;
    case 'H':
        line->offline.rehearsal = optarg;
        return EXIT_SUCCESS;
    case 'N':
        line->offline.has_new_key = true;
        return EXIT_SUCCESS;
    case 'O':
        line->offline.is_once = true;
        return EXIT_SUCCESS;
    case 'U':
        line->resumes = true;
        return EXIT_SUCCESS;
    case 'D':
        line->offline.is_copy = line->offline.has_new_key = true;
        return EXIT_SUCCESS;
    case 'Y':
        line->offline.is_confirmed = true;
        return EXIT_SUCCESS;
    case 'v':
        puts("pawld " PAWL_VERSION);
        *is_done_out = true;
        return EXIT_SUCCESS;
    case 'P': /* for the installation */
        manual_print(stdout);
        *is_done_out = true;
        return EXIT_SUCCESS;
    case 'h':
        say_help();
        *is_done_out = true;
        return EXIT_SUCCESS;
    default:
        line->command = offline_of(option);
        line->offline.file = optarg;
        return line->command != NULL ? EXIT_SUCCESS : usage("unknown option");
    }
}

static int take_options(struct command_line *line, int argc, char **argv, bool *is_done_out)
{
    static const struct option others[] = {{"config", required_argument, NULL, 'c'},
                                           {"check-config", no_argument, NULL, 'C'},
                                           {"version", no_argument, NULL, 'v'},
                                           {"help", no_argument, NULL, 'h'},
                                           {"inspect", required_argument, NULL, 'I'},
                                           {"verify", required_argument, NULL, 'V'},
                                           {"check", no_argument, NULL, 'K'},
                                           {"recover", no_argument, NULL, 'E'},
                                           {"abandon", required_argument, NULL, 'A'},
                                           {"trial", required_argument, NULL, 'T'},
                                           {"restore", required_argument, NULL, 'R'},
                                           {"import", required_argument, NULL, 'M'},
                                           {"new-key", no_argument, NULL, 'N'},
                                           {"once", no_argument, NULL, 'O'},
                                           {"resume", no_argument, NULL, 'U'},
                                           {"copy", no_argument, NULL, 'D'},
                                           {"yes", no_argument, NULL, 'Y'},
                                           {"rehearsal", required_argument, NULL, 'H'},
                                           {"manual", no_argument, NULL, 'P'},
                                           {"mentions", required_argument, NULL, 'F'},
                                           {NULL, 0, NULL, 0}};
    struct option options[SETTING_COUNT + sizeof others / sizeof others[0]];
    int option, code = EXIT_SUCCESS;
    for (int i = 0; i < SETTING_COUNT; i++)
        options[i] =
            (struct option){setting_table[i].name,
                            setting_table[i].kind == SETTING_FLAG ? no_argument : required_argument,
                            NULL, FIRST_SETTING + i};
    memcpy(&options[SETTING_COUNT], others, sizeof others);
    while (code == EXIT_SUCCESS && !*is_done_out &&
           (option = getopt_long(argc, argv, "", options, NULL)) != -1)
        code = take_option(line, option, is_done_out);
    return code;
}

/* What no single setting can say of itself. NULL: all is well. */
static const char *problem_of(const struct command_line *line)
{
    const struct daemon_options *daemon = &line->settings.options;
    const bool is_of_file = line->offline.file != NULL && line->command != offline_restore &&
                            line->command != offline_import;
    if (daemon->data_path[0] == '\0' && !is_of_file)
        return "missing data directory; pass --data DIR, or set data: DIR in the configuration "
               "file";
    if (line->resumes && line->command != offline_restore && line->command != rescue_recover)
        return "only a restore or a recovery takes --resume; a node needs pawl cluster resume";
    if (line->resumes && line->offline.is_copy)
        return "a copy always starts paused; omit --resume";
    return NULL;
}

static int check_config(const struct settings *settings)
{
    struct buffer text = {0};
    settings_write(settings, &text);
    printf("%.*s", (int)text.size, (const char *)text.data);
    buffer_done(&text);
    return EXIT_SUCCESS;
}

/* Adds the environment and the file to the options, and selects the log format. */
static enum pawl_error settings_complete(struct command_line *line, struct pawl_diag *diag)
{
    char name[VARIABLE_NAME_BYTES];
    const char *file = line->config != NULL ? line->config : variable_get("PAWLD", "config", name);
    enum pawl_error error = settings_environment(&line->settings, diag);
    if (error == PAWL_OK && file != NULL)
        error = settings_read(&line->settings, file, diag);
    log_use_json(strcmp(line->settings.options.log_format, "json") == 0);
    settings_warn_unknown();
    return error;
}

static int run(struct command_line *line, int argc, char **argv)
{
    struct pawl_diag diag = {0};
    bool is_done = false;
    const int code = take_options(line, argc, argv, &is_done);
    if (code != EXIT_SUCCESS || is_done)
        return code;
    if (optind < argc)
        return usage("unexpected argument; pawld takes options only");
    const enum pawl_error error = settings_complete(line, &diag);
    if (line->has_invalid_setting)
        return usage(line->setting_diag.text);
    if (error != PAWL_OK)
        return refuse(error, diag.text);
    const char *problem = problem_of(line);
    if (problem != NULL)
        return usage(problem);
    if (timing_check(&line->settings.options.timing, &diag) != PAWL_OK)
        return usage(diag.text);
    if (line->is_check)
        return check_config(&line->settings);
    if (line->settings.options.is_debug)
        say_level_set(SAY_DEBUG);
    line->offline.daemon = &line->settings.options;
    line->offline.is_paused = !line->resumes;
    return line->command != NULL ? run_offline(line->command, &line->offline)
                                 : run_node(&line->settings.options, argv);
}

int main(int argc, char **argv)
{
    struct command_line line = {0};
    init_process_split();
    settings_begin(&line.settings);
    const int code = run(&line, argc, argv);
    arena_done(&line.settings.arena);
    return code;
}
