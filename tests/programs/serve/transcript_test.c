/* Plays tests/transcripts/serve (script.h) on a supervisor among fakes. Each field of a case is one
 * of the commands at the end of this file. "~" is the directory, and " // " starts a new line. */
#include <assert.h>
#include <dirent.h>
#include <signal.h>
#include <sys/wait.h>
#include <utime.h>

#include "programs/cli/dev_profile.h"
#include "programs/cli/lifecycle/load.h"
#include "programs/cli/lifecycle/reload.h"
#include "programs/cli/serve/commands.h"
#include "programs/common/resources/excerpt.h"
#include "programs/common/shell/text_file.h"
#include "proto/text/json.h"
#include "runtime/clock.h"
#include "runtime/parts.h"
#include "tests/programs/serve/directory.h"
#include "tests/programs/serve/fakes.h"
#include "tests/transcripts/script.h"
#include "tests/transcripts/transcript.h"

static struct pawl_diag diag;
static struct reloads reloads;
static int first_free_fd, reload_client;
static char *no_variables[1];

static char *replaced(const char *text, const char *old, const char *replacement)
{
    const char *done = "";
    for (const char *at; (at = strstr(text, old)) != NULL; text = at + strlen(old))
        done = FORMAT("%s%.*s%s", done, (int)(at - text), text, replacement);
    return FORMAT("%s%s", done, text);
}

static void error_record(enum pawl_error error)
{
    if (error != PAWL_OK)
        RECORD("%s: %s", pawl_error_name(error), diag.text);
}

/* The cluster and the files stay. */
static void machine_forget(void)
{
    reloads_close(&reloads);
    if (reload_client > 0)
        close(reload_client);
    reload_client = 0;

    /* A supervisor keeps its lock and the descriptors of its status until the process exits. */
    struct stat file;
    for (int fd = first_free_fd; fd < first_free_fd + 8; fd++)
        if (fstat(fd, &file) == 0 && (S_ISDIR(file.st_mode) || fd == machine.status.health_fd ||
                                      fd == machine.status.change_fd))
            close(fd);
    plan_free(machine.plan);

    memset(&machine, 0, sizeof machine);
    machine.file = "pawl.yaml";
    fakes.thread_count = 0;
}

static void world_renew(void)
{
    machine_forget();
    arena_done(&fakes.arena);
    fakes = (struct fakes){.arena = {.limit = HEAVY_ARENA_MAX}, .retention = "", .status = ""};
    environ = no_variables;
    directory_renew();
}

/* ---- files ---- */

static void files_touch(char *paths)
{
    const time_t now = FAKE_START_S + (time_t)(fakes.elapsed_ms / 1000);
    for (char *path; (path = strtok_r(paths, ", ", &paths)) != NULL;) {
        directory_put(path, "");
        (void)utime(path, &(struct utimbuf){now, now});
    }
}

static void file_put(char *text)
{
    const char *path = strsep(&text, " ");
    directory_put(path, text);
}

static void folder_list(const char *path)
{
    struct dirent **entries = NULL;
    const int count = scandir(path, &entries, NULL, alphasort);
    for (int i = 0; i < count; free(entries[i++]))
        if (entries[i]->d_name[0] != '.')
            RECORD("%s", entries[i]->d_name);
    free((void *)entries);
}

static void file_show(const char *path)
{
    struct buffer text = {0};
    struct stat file;
    if (stat(path, &file) == 0 && text_read(path, 10000, &text, &diag) == PAWL_OK)
        RECORD("mode %o: %s", file.st_mode & 0777, replaced((char *)text.data, "\n", ""));
    buffer_done(&text);
}

/* create | rotate, then `data` or `formation` for those options */
static void secret_command(char *text)
{
    char *file = FORMAT("pawl.yaml");
    struct arguments arguments = {.words = &file, .word_count = 1};
    arguments.values[OPTION_DATA] = strstr(text, "data") != NULL ? "pawl-data" : NULL;
    arguments.values[OPTION_FORMATION] = strstr(text, "formation") != NULL ? "formation" : NULL;
    const struct command command = {.noun = "secret", .verb = strsep(&text, " ")};
    arguments.command = &command;

    const enum exit_code code = secret_run(&arguments);
    if (code != EXIT_OK)
        RECORD("exit code %d", (int)code);
}

/* ---- the plan ---- */

static void list_record(const char *label, const struct texts *texts)
{
    if (texts->count > 0) /* only some machines have /etc/pawl */
        RECORD("  %s %s", label, replaced(texts_join(&fakes.arena, texts), ",/etc/pawl", ""));
}

static void spec_record(const struct spec *spec)
{
    RECORD("%s%s%s", spec->name, spec->sandbox.is_trusted ? ", trusted" : "",
           spec->sandbox.runs_scripts ? ", runs scripts" : "");
    list_record("runs", &spec->words);
    list_record("with", &spec->environment);
    list_record("can", &spec->permissions);
    list_record("reads", &spec->sandbox.readable);
    list_record("renews", &spec->sandbox.renewable);
    list_record("writes", &spec->sandbox.writable);

    for (size_t i = 0; i < spec->attachment_count; i++) {
        struct buffer json = {0};
        if (i == 0 && spec->section.size > 0)
            json_write(excerpt_value(spec->attachments[0]), JSON_COMPACT, &json);
        const char *text =
            arena_string(&fakes.arena, json.size > 0 ? buffer_bytes(&json) : spec->attachments[i]);
        RECORD("  gets %s", replaced(replaced(text, "\n", ""), "  ", ""));
        buffer_done(&json);
    }
}

static void plan_show(const char *prefix)
{
    for (size_t i = 0; i < machine.plan->spec_count; i++)
        if (bytes_have_prefix(bytes_string(machine.plan->specs[i].name), bytes_string(prefix)))
            spec_record(&machine.plan->specs[i]);
    if (prefix[0] == '\0')
        list_record("hidden", &machine.plan->hidden);
}

/* ---- the machine ---- */

/* [NAME | dev] */
static void open_command(const char *name)
{
    static const struct dev_place place = {.connection = "connection",
                                           .line.nodes = "127.0.0.1:1",
                                           .node_count = 3,
                                           .ports = {1, 3, 5}};
    static const struct dev_profile profile = {
        .place = &place,
        .names = {"n1", "n2", "n3"},
        .addresses = {"127.0.0.1:1", "127.0.0.1:3", "127.0.0.1:5"},
        .port.address = "127.0.0.1:7"};
    machine.name = name[0] != '\0' ? name : NULL;
    machine.dev_line = strcmp(name, "dev") == 0 ? &place.line : NULL;
    machine.dev_plan_make = dev_plan_make;
    machine.dev = &profile;
    fakes.holds_threads = true;
    error_record(machine_open(&machine, &diag));
    fakes.holds_threads = false;
}

/* --check | SIGNALS. The command has its own machine, which can run only once. */
static void serve_command(const char *text)
{
    char *file = FORMAT("pawl.yaml");
    const struct command command = {.noun = "serve"};
    struct arguments arguments = {.command = &command, .words = &file, .word_count = 1};
    arguments.values[OPTION_CHECK] = text[0] == '-' ? "" : NULL;
    arguments.values[OPTION_DATA] = machine.data;
    arguments.values[OPTION_SECRET] = machine.secret_path;
    arguments.values[OPTION_NAME] = "b";

    fakes.signals = text;
    fakes.holds_threads = true;
    const enum exit_code code = serve_run(&arguments);
    fakes.holds_threads = false;
    RECORD("exit code %d", (int)code);
}

static struct fake_process *process_named(const char *name)
{
    for (size_t i = fakes.process_count; i-- > 0;)
        if (strcmp(fakes.processes[i].name, name) == 0)
            return &fakes.processes[i];
    fprintf(stderr, "%s was never started\n", name);
    abort();
}

/* CODE PART...; a negative code is a signal */
static void processes_exit(char *text)
{
    const int code = (int)strtol(text, &text, 10);
    for (char *name; (name = strtok_r(text, ", ", &text)) != NULL;) {
        process_named(name)->has_exited = true;
        process_named(name)->status = code < 0 ? -code : W_EXITCODE(code, 0);
    }
}

static void retirees_finish(void)
{
    for (size_t i = 0; i < machine.retirees.count; i++)
        fakes.processes[machine.retirees.at[i].child.pid - FAKE_PID_FIRST].has_exited = true;
}

/* Acts as pawl serve --reload, without waiting. */
static void reload_ask(void)
{
    if (!reloads.is_open)
        error_record(reloads_open(&reloads, machine.plan->data, &diag));
    reload_client = unix_connect("pawl-data/parts/reload.sock");
}

static void reload_follow(void)
{
    char answer[sizeof diag.text] = "";
    reloads_tick(&reloads, &machine);
    if (reload_client > 0 && recv(reload_client, answer, sizeof answer - 1, MSG_DONTWAIT) > 0) {
        RECORD("result %c: %s", answer[0], answer + 1);
        close(reload_client);
        reload_client = 0;
    }
}

/* Ticks after each of the delays, which are in milliseconds. */
static void ticks_run(char *delays)
{
    for (char *delay; (delay = strtok_r(delays, ", ", &delays)) != NULL;) {
        fakes.elapsed_ms += strtoull(delay, NULL, 10);
        error_record(machine_tick(&machine, &diag));
        if (reloads.is_open)
            reload_follow();
    }
}

static void rest_show(void)
{
    const uint64_t due_ms = machine_due_ms(&machine), now_ms = clock_monotonic_ms();
    if (due_ms > now_ms)
        RECORD("rests for %llu ms", (unsigned long long)(due_ms - now_ms));
    else
        RECORD("keeps ticking");
}

/* Reads the health of the parts as the node does. */
static void health_show(void)
{
    struct buffer json = {0};
    setenv(PARTS_VARIABLE, FORMAT("%d", machine.status.health_fd), 1);
    json_write(parts_read(), JSON_COMPACT, &json);
    RECORD("%.*s", (int)json.size, (const char *)json.data);
    buffer_done(&json);
}

static void credentials_add(char *names)
{
    for (char *name; (name = strtok_r(names, ", ", &names)) != NULL;)
        texts_append(&fakes.arena, &fakes.credentials, name);
}

/* TEXT ERROR */
static void calls_fail(char *text)
{
    static const enum pawl_error errors[] = {
        PAWL_OK,       PAWL_E_INVALID,   PAWL_E_NO_LEADER, PAWL_E_NOT_BOOTSTRAPPED,
        PAWL_E_EXISTS, PAWL_E_NOT_FOUND, PAWL_E_CONFLICT,  PAWL_E_VERSION};
    fakes.failed_call = strsep(&text, " ");
    for (size_t i = 0; text != NULL && i < sizeof errors / sizeof errors[0]; i++)
        if (strstr(pawl_error_name(errors[i]), text) != NULL)
            fakes.failure = errors[i];
}

/* Keeps the lines so far that contain the text. */
static void lines_filter(const char *text)
{
    size_t kept = 0;
    for (size_t i = 0; i < fakes.lines.count; i++)
        if (strstr(fakes.lines.at[i], text) != NULL)
            fakes.lines.at[kept++] = fakes.lines.at[i];
    fakes.lines.count = kept;
}

#define COMMAND(name, action)                                                                      \
    if (strcmp(verb, name) == 0) {                                                                 \
        (void)(action);                                                                            \
        return;                                                                                    \
    }

static void command_run(const char *verb, char *text)
{
    COMMAND("new", directory_put("pawl.yaml", text))
    COMMAND("edit", directory_put("pawl.yaml", text))
    COMMAND("write", file_put(text))
    COMMAND("touch", files_touch(text))
    COMMAND("remove", remove(text))
    COMMAND("share", chmod(text, 0640))
    COMMAND("list", folder_list(text))
    COMMAND("show", file_show(text))
    COMMAND("env", putenv(text))

    COMMAND("secret", secret_command(text))
    COMMAND("serve", serve_command(text))
    COMMAND("--data", machine.data = text)
    COMMAND("--secret", machine.secret_path = text)
    COMMAND("check", error_record(machine_check(&machine, &diag)))
    COMMAND("open", open_command(text))
    COMMAND("reload", machine_reload(&machine, NULL))
    COMMAND("ask", reload_ask())
    COMMAND("off", machine_forget())
    COMMAND("tick", ticks_run(text))
    COMMAND("rest", rest_show())
    COMMAND("drain", RECORD("%s", machine_drain(&machine) ? "drained" : "draining"))
    COMMAND("abort", machine_kill(&machine))
    COMMAND("probe", fake_thread_round(THREAD_PROBES))
    COMMAND("scan", fake_thread_round(THREAD_BACKUPS))
    COMMAND("http", endpoint_request(text))
    COMMAND("plan", plan_show(text))
    COMMAND("health", health_show())
    COMMAND("launch", RECORD("%s", process_named(text)->launch))

    COMMAND("exit", processes_exit(text))
    COMMAND("object", texts_append(&fakes.arena, &fakes.objections, text))
    COMMAND("stall", fakes.stalled = text[0] != '\0' ? text : NULL)
    COMMAND("stall-on", fakes.failing_mount = text)
    COMMAND("consent", fakes.objections.count = 0)
    COMMAND("answer", texts_append(&fakes.arena, &fakes.answers, text))
    COMMAND("unconfined", fakes.sandbox_problem = text)
    COMMAND("no-renewal", fakes.cannot_renew = true)
    COMMAND("hang", fakes.hung_mount = text[0] != '\0' ? text : NULL)
    COMMAND("finish", retirees_finish())
    COMMAND("statuses", fakes.statuses = text)
    COMMAND("status", fakes.status = text)
    COMMAND("save-record", fakes.saved_record = fakes.record)
    COMMAND("race", fakes.is_racing = true)
    COMMAND("grant", credentials_add(text))
    COMMAND("revoke-all", fakes.credentials.count = 0)
    COMMAND("retention", fakes.retention = text)
    COMMAND("fail", calls_fail(text))

    COMMAND("quiet", fakes.lines.count = 0)
    COMMAND("only", lines_filter(text))
    fprintf(stderr, "unknown command %s\n", verb);
    abort();
}

static void case_run(const char *verb, char *const *fields, FILE *out)
{
    if (strcmp(verb, "new") == 0)
        world_renew();

    for (size_t i = 0; i < CASE_FIELDS_MAX && (i == 0 || fields[i][0] != '\0'); i++) {
        char *text = replaced(replaced(fields[i], " // ", "\n"), "~", directory);
        if (i > 0)
            verb = strsep(&text, " ");
        command_run(verb, text != NULL ? text : FORMAT("%s", ""));
    }

    for (size_t i = 0; i < fakes.lines.count; i++)
        fprintf(out, "%s%s", i > 0 ? "\n= " : "", replaced(fakes.lines.at[i], directory, "~"));
    fakes.lines.count = 0;
}

static bool play(const char *script, FILE *out)
{
    script_play(script, case_run, out);
    return true;
}

int main(int argc, char **argv)
{
    (void)signal(SIGPIPE, SIG_IGN);
    first_free_fd = dup(STDERR_FILENO);
    close(first_free_fd);

    const int status = transcripts_main(argc, argv, play);
    machine_forget();
    directory_remove();
    return status;
}
