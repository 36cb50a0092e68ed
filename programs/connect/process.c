#include "programs/connect/process.h"

#include <stdio.h>
#include <strings.h>
#include <unistd.h>

#include "programs/common/exec/outcome.h"
#include "programs/common/exec/step_program.h"
#include "programs/common/results/reduction.h"
#include "programs/connect/call/result.h"
#include "programs/connect/call/values.h"
#include "programs/connect/file/folder.h"
#include "programs/connect/http/resource.h"
#include "programs/connect/script.h"
#include "programs/connect/workspace.h"
#include "proto/base/array.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "proto/text/shell_command.h"
#include "runtime/log.h"

enum { RUNTIME_FAILED = 125 /* the exit code of docker and podman for their own errors */ };

/* A program being put together; all of it lies in the call's arena. */
struct process {
    struct call *call;
    struct bytes given; /* what stands under `shell` and so on */
    char **words;
    size_t word_count, word_capacity;
    char **environment;
    size_t variable_count, variable_capacity;
    struct bytes file;     /* for descriptor 3: a script, or variables of a container */
    const char *container; /* its name; NULL: it is none */
    bool has_own_name;     /* no other container can have it */
    struct workspace workspace;
};

/* ---- words ---- */

static enum pawl_error text_add(char ***texts, size_t *count, size_t *capacity, struct call *call,
                                struct bytes text)
{
    if (text.size > 0 && memchr(text.data, '\0', text.size) != NULL)
        return call_refuse(call, "configuration", "no program can be given a zero byte");
    char *copy = arena_string(&call->arena, text);
    if (copy == NULL || !ARENA_RESERVE(&call->arena, texts, capacity, *count + 2))
        return PAWL_E_NO_MEMORY;
    (*texts)[(*count)++] = copy;
    (*texts)[*count] = NULL;
    return PAWL_OK;
}

static enum pawl_error word_add(struct process *process, struct bytes text)
{
    return text_add(&process->words, &process->word_count, &process->word_capacity, process->call,
                    text);
}

static enum pawl_error words_add(struct process *process, const char *const *words)
{
    for (; *words != NULL; words++)
        TRY(word_add(process, bytes_string(*words)));
    return PAWL_OK;
}

/* A text as it is, all else as JSON. */
static struct bytes text_of(struct call *call, struct bytes value)
{
    struct bytes text;
    if (value.size == 0 || value_string(value, &text))
        return value.size == 0 ? value : text;
    return json_text_of(&call->arena, value);
}

static enum pawl_error arguments_add(struct process *process)
{
    const struct bytes list = value_map_part(process->given, KEY("arguments"));
    struct value_cursor cursor = value_cursor_of(list);
    struct value_head head;
    struct bytes part;
    if (value_kind_of(list) != VALUE_ARRAY || value_next(&cursor, &head) != PAWL_OK)
        return PAWL_OK;
    while (cursor.at != cursor.end && value_take(&cursor, &part) == PAWL_OK)
        TRY(word_add(process, text_of(process->call, part)));
    return PAWL_OK;
}

/* Each pair of a map as "NAME=value" or so. */
static enum pawl_error pairs_each(struct process *process, const char *key,
                                  enum pawl_error (*take)(struct process *process,
                                                          struct bytes name, struct bytes value))
{
    const struct bytes map = value_map_part(process->given, bytes_string(key));
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head head;
    struct bytes name, text, value;
    if (value_kind_of(map) != VALUE_MAP || value_next(&cursor, &head) != PAWL_OK)
        return PAWL_OK;
    while (cursor.at != cursor.end && value_take(&cursor, &name) == PAWL_OK &&
           value_take(&cursor, &value) == PAWL_OK)
        if (value_string(name, &text) && value_kind_of(value) != VALUE_NULL)
            TRY(take(process, text, text_of(process->call, value)));
    return PAWL_OK;
}

static enum pawl_error joined_add(struct process *process, char ***texts, size_t *count,
                                  size_t *capacity, struct bytes name, const char *between,
                                  struct bytes value)
{
    struct buffer text = {.limit = 0};
    buffer_append(&text, name.data, name.size);
    buffer_append(&text, between, strlen(between));
    buffer_append(&text, value.data, value.size);
    const enum pawl_error error =
        text.is_failed ? PAWL_E_NO_MEMORY
                       : text_add(texts, count, capacity, process->call, buffer_bytes(&text));
    buffer_done(&text);
    return error;
}

/* ---- its environment ---- */

/* Returns true for a variable that would change docker or podman itself, not only the container. */
static bool configures_runtime(struct bytes name)
{
    static const char *const prefixes[] = {
        "DOCKER_",    "PODMAN_", "CONTAINER", "REGISTRY_", "STORAGE_", "XDG_",
        "DBUS_",      "SSH_",    "SSL_",      "LD_",       "GODEBUG",  "GOMAXPROCS",
        "GOMEMLIMIT", "TMPDIR",  "HOME",      "PATH",      "USER"};
    static const char proxy[] = "_proxy";
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
        if (bytes_have_prefix(name, bytes_string(prefixes[i])))
            return true;
    return name.size >= strlen(proxy) &&
           strncasecmp((const char *)name.data + name.size - strlen(proxy), proxy, strlen(proxy)) ==
               0;
}

static enum pawl_error variable_add(struct process *process, struct bytes name, struct bytes value)
{
    if (name.size == 0 || memchr(name.data, '=', name.size) != NULL)
        return call_refuse(process->call, "configuration", "'%s' names no variable",
                           call_quote(process->call, name));
    if (process->container != NULL && configures_runtime(name))
        return PAWL_OK;
    return joined_add(process, &process->environment, &process->variable_count,
                      &process->variable_capacity, name, "=", value);
}

static bool is_given(const struct process *process, const char *pair)
{
    const size_t size = strcspn(pair, "=") + 1;
    for (size_t i = 0; i < process->variable_count; i++)
        if (strncmp(process->environment[i], pair, size) == 0)
            return true;
    return false;
}

/* What the definition gives, and of our own what is neither a secret nor a way into the cluster. */
static enum pawl_error environment_make(struct process *process)
{
    static const char *const kept[] = {SECRET_VARIABLE, "PAWL_CONNECTION="};
    TRY(pairs_each(process, "environment", variable_add));
    if (process->workspace.own[0] != '\0' && !is_given(process, "TMPDIR="))
        TRY(variable_add(process, KEY("TMPDIR"), bytes_string(process->workspace.own)));
    for (char **pair = environ; *pair != NULL; pair++) {
        if (is_given(process, *pair) || strncmp(*pair, kept[0], strlen(kept[0])) == 0 ||
            strncmp(*pair, kept[1], strlen(kept[1])) == 0)
            continue;
        TRY(text_add(&process->environment, &process->variable_count, &process->variable_capacity,
                     process->call, bytes_string(*pair)));
    }
    process->environment =
        step_environment(process->call->task, process->environment, &process->call->arena);
    return process->environment != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* ---- what is run ---- */

/* Adds the arguments of sh. $0 is "sh", and the arguments begin with $1. */
static enum pawl_error shell_add(struct process *process, struct bytes command)
{
    struct value_cursor arguments = elements_of(value_map_part(process->given, KEY("arguments")));
    TRY(word_add(process, KEY("-c")));
    if (arguments.at != arguments.end && shell_arguments_of(command) == SHELL_ARGUMENTS_APPENDED)
        TRY(joined_add(process, &process->words, &process->word_count, &process->word_capacity,
                       shell_command_trim(command), " ", KEY("\"$@\"")));
    else
        TRY(word_add(process, command));
    TRY(word_add(process, KEY("sh")));
    return arguments_add(process);
}

static enum pawl_error shell_make(struct process *process)
{
    TRY(word_add(process, KEY("sh")));
    return shell_add(process, value_map_string(process->given, KEY("command")));
}

/* For the program its arguments stand where they would if it were a file. */
static enum pawl_error script_make(struct process *process)
{
    struct call *call = process->call;
    const struct bytes language = value_map_string(process->given, KEY("language"));
    const char *const *words = script_words(language);
    struct bytes code = value_map_string(process->given, KEY("code")), source, authentication;
    if (words == NULL)
        return call_refuse(call, "configuration", "scripts are in 'js' or 'python', not in '%s'",
                           call_quote(call, language));
    if (value_map_get(process->given, KEY("source"), &source)) {
        struct request request;
        struct answer answer;
        TRY(resource_read(call, source, &request, &authentication));
        TRY(resource_fetch(call, &request, authentication, &answer));
        code = answer.body;
    }
    process->file = code.size > 0 ? code : KEY("");
    TRY(words_add(process, words));
    return arguments_add(process);
}

/* By its name: the value is in the environment, where no list of processes shows it. A variable
 * that must stay out of that environment goes into a file instead. */
static enum pawl_error container_variable(struct process *process, struct bytes name,
                                          struct bytes value)
{
    struct buffer file = {0};
    if (!configures_runtime(name)) {
        TRY(word_add(process, KEY("-e")));
        return word_add(process, name);
    }
    if (!is_one_line(name) || !is_one_line(value))
        return call_refuse(process->call, "configuration",
                           "the variable '%s' of a container must be a single line",
                           call_quote(process->call, name));
    buffer_append(&file, process->file.data, process->file.size);
    buffer_append(&file, name.data, name.size);
    buffer_append(&file, "=", 1);
    buffer_append(&file, value.data, value.size);
    buffer_append(&file, "\n", 1);
    process->file = arena_take(&process->call->arena, &file);
    return process->file.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static enum pawl_error container_environment(struct process *process)
{
    char **pair = step_environment(process->call->task, (char *[]){NULL}, &process->call->arena);
    if (pair == NULL)
        return PAWL_E_NO_MEMORY;
    for (; *pair != NULL; pair++)
        TRY(container_variable(process, bytes_of(*pair, strcspn(*pair, "=")), KEY("")));
    TRY(pairs_each(process, "environment", container_variable));
    if (process->file.size == 0)
        return PAWL_OK;
    return words_add(process, (const char *const[]){"--env-file", "/dev/fd/3", NULL});
}

static enum pawl_error pair_word(struct process *process, const char *option, struct bytes name,
                                 struct bytes value)
{
    TRY(word_add(process, bytes_string(option)));
    return joined_add(process, &process->words, &process->word_count, &process->word_capacity, name,
                      ":", value);
}

static enum pawl_error container_port(struct process *process, struct bytes host,
                                      struct bytes inside)
{
    return pair_word(process, "-p", host, inside);
}

static enum pawl_error container_volume(struct process *process, struct bytes host,
                                        struct bytes inside)
{
    return pair_word(process, "-v", host, inside);
}

/* Ours has no number of an attempt, so that no two of one step ever run here. */
static enum pawl_error container_name(struct process *process)
{
    const struct call *call = process->call;
    char text[80];
    snprintf(text, sizeof text, "pawl-%s-%u", pawl_task_run(call->task),
             pawl_task_step(call->task));
    struct bytes name = value_map_string(process->given, KEY("name"));
    process->has_own_name = name.size == 0;
    if (process->has_own_name)
        name = bytes_string(text);
    TRY(word_add(process, KEY("--name")));
    TRY(word_add(process, name));
    process->container = process->words[process->word_count - 1];
    return PAWL_OK;
}

static enum pawl_error container_options(struct process *process)
{
    const struct bytes pull = value_map_string(process->given, KEY("pullPolicy"));
    const struct bytes cleanup =
        value_map_string(value_map_part(process->given, KEY("lifetime")), KEY("cleanup"));
    TRY(word_add(process, bytes_equal(pull, KEY("always"))  ? KEY("--pull=always")
                          : bytes_equal(pull, KEY("never")) ? KEY("--pull=never")
                                                            : KEY("--pull=missing")));
    if (bytes_equal(cleanup, KEY("eventually")))
        return call_refuse(process->call, "configuration",
                           "this connector deletes a container at once (cleanup: always) or never");
    if (bytes_equal(cleanup, KEY("always")))
        TRY(word_add(process, KEY("--rm")));
    TRY(container_environment(process));
    TRY(pairs_each(process, "ports", container_port));
    return pairs_each(process, "volumes", container_volume);
}

static enum pawl_error container_make(struct process *process)
{
    const struct bytes command = value_map_string(process->given, KEY("command"));
    const struct bytes image = value_map_string(process->given, KEY("image"));
    const bool has_docker = program_find("docker", NULL) == PAWL_OK;
    if (image.size == 0 || image.data[0] == '-')
        return call_refuse(process->call, "configuration", "the container names no image");
    TRY(words_add(process,
                  (const char *const[]){has_docker ? "docker" : "podman", "run", "-i", NULL}));
    TRY(container_name(process));
    TRY(container_options(process));
    if (command.size > 0) /* an entry point would take the shell for its own argument */
        TRY(words_add(process, (const char *const[]){"--entrypoint", "sh", NULL}));
    TRY(word_add(process, image));
    return command.size > 0 ? shell_add(process, command) : arguments_add(process);
}

/* ---- running it ---- */

/* One that is only begun is left to itself by a shell, which ends at once. A subshell removes the
 * program's own directory, which is $0, afterwards. */
static enum pawl_error leave_to_itself(struct process *process)
{
    char **const words = process->words;
    const size_t count = process->word_count;
    process->container = NULL;
    process->words = NULL;
    process->word_count = process->word_capacity = 0;
    const char *own = process->workspace.own;
    const char *command = own[0] != '\0'
                              ? "exec 4<&0; { \"$@\"; rm -rf \"$0\"; } <&4 4<&- >/dev/null 2>&1 &"
                              : "exec 4<&0; \"$@\" <&4 4<&- >/dev/null 2>&1 &";
    TRY(words_add(process,
                  (const char *const[]){"sh", "-c", command, own[0] != '\0' ? own : "sh", NULL}));
    for (size_t i = 0; i < count; i++)
        TRY(word_add(process, bytes_string(words[i])));
    return PAWL_OK;
}

/* The client of containers may end before its container does. */
static void container_end(const struct process *process)
{
    char *const words[] = {process->words[0], (char[]){"rm"}, (char[]){"-f"},
                           (char *)(uintptr_t)process->container, NULL};
    struct program program = {.words = words,
                              .environment = process->environment,
                              .output_bytes_max = TEXT_BYTES_MAX,
                              .keeps_errors = true};
    const enum pawl_error error = program_execute(&program, NULL);
    (void)error; /* there may be none */
    buffer_done(&program.output);
    buffer_done(&program.errors);
}

static void text_pack(struct bytes text, struct buffer *out)
{
    struct buffer whole = {.limit = LARGE_BUFFER_BYTES_MAX};
    utf8_repair(text, &whole);
    out->is_failed |= whole.is_failed;
    pack_string(out, buffer_bytes(&whole));
    buffer_done(&whole);
}

static void result_pack(const struct program *program, struct bytes wanted, struct buffer *out)
{
    const struct bytes output = buffer_bytes(&program->output);
    const struct bytes errors = buffer_bytes(&program->errors);
    if (bytes_equal(wanted, KEY("none"))) {
        pack_null(out);
    } else if (bytes_equal(wanted, KEY("code"))) {
        pack_integer(out, program->exit_code);
    } else if (bytes_equal(wanted, KEY("stderr"))) {
        text_pack(errors, out);
    } else if (bytes_equal(wanted, KEY("all"))) {
        pack_map(out, 3);
        pack_text(out, "code");
        pack_integer(out, program->exit_code);
        pack_text(out, "stdout");
        text_pack(output, out);
        pack_text(out, "stderr");
        text_pack(errors, out);
    } else {
        text_pack(output, out);
    }
}

/* The result of a step with `outputs` is a map: their references, and the parts that it returns. */
static enum pawl_error outputs_pack(const struct process *process, const struct program *program,
                                    struct bytes wanted, struct buffer *out)
{
    static const char *const parts[] = {"code", "stdout", "stderr"};
    const bool wants_all = bytes_equal(wanted, KEY("all"));
    if (wanted.size == 0)
        wanted = KEY("stdout");

    pack_map(out, wants_all ? 4 : bytes_equal(wanted, KEY("none")) ? 1 : 2);
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (!wants_all && !bytes_equal(wanted, bytes_string(parts[i])))
            continue;
        pack_text(out, parts[i]);
        result_pack(program, bytes_string(parts[i]), out);
    }

    pack_text(out, "files");
    if (program->exit_code == 0)
        return folder_collect(process->call, process->workspace.own, out);
    pack_map(out, 0); /* those of a failed program may be incomplete */
    return PAWL_OK;
}

static void mask(const struct call *call, struct buffer *text)
{
    struct buffer masked = {.limit = 0};
    masks_write(&call->masks, buffer_bytes(text), &masked);
    buffer_done(text);
    *text = masked;
}

#define NO_SPACE                                                                                   \
    "%s is full, because the rest of the disk is reserved for the node; delete files there, or "   \
    "enlarge the disk"

/* The program's own error says only that a file is too large. */
static void space_explain(const struct process *process, struct program *program)
{
    char text[PATH_MAX + sizeof NO_SPACE];
    if (!workspace_is_full(&process->workspace))
        return;

    snprintf(text, sizeof text, NO_SPACE, process->workspace.shared);
    log_print("error", "%s", text);
    buffer_append(&program->errors, "\n", program->errors.size > 0);
    buffer_append(&program->errors, text, strlen(text));
}

static enum pawl_error outcome_take(const struct process *process, struct program *program,
                                    struct buffer *output)
{
    struct call *call = process->call;
    const struct bytes wanted = value_map_string(call->arguments, KEY("return"));
    const bool has_run = process->container == NULL || program->exit_code != RUNTIME_FAILED;
    if (program->exit_code == 0 ||
        (has_run && (bytes_equal(wanted, KEY("code")) || bytes_equal(wanted, KEY("all"))))) {
        if (program->exit_code == 0)
            effect_answer(&call->effect, PAWL_EFFECT_DONE);
        if (value_map_part(call->arguments, KEY("outputs")).size > 0)
            return outputs_pack(process, program, wanted, output);
        result_pack(program, wanted, output);
        return PAWL_OK;
    }
    space_explain(process, program);
    mask(call, &program->output);
    mask(call, &program->errors);
    outcome_fail(call->task, program, call->privacy != PRIVACY_NONE);
    call->is_ended = true;
    return PAWL_OK;
}

static enum pawl_error execute(struct process *process, struct buffer *output)
{
    struct call *call = process->call;
    const struct bytes input = value_map_part(process->given, KEY("stdin"));
    struct program program = {.words = process->words,
                              .environment = process->environment,
                              .input = text_of(call, input),
                              .file = process->file,
                              .output_bytes_max = UNREDUCED_BYTES_MAX,
                              .task = call->task,
                              .errors_bytes_kept = VALUE_BYTES_MAX,
                              .keeps_errors = true,
                              .ending = &call->running.ending};
    struct pawl_diag diag = {.line = 0};
    if (input.size > 0 && program.input.data == NULL)
        return PAWL_E_NO_MEMORY;
    if (process->workspace.confinement.directory != NULL)
        program.confinement = &process->workspace.confinement;
    enum pawl_error error = program_execute(&program, &diag);
    if (error == PAWL_E_DISK_FULL) {
        (void)diag_fail(&diag, error, "the script was killed: " NO_SPACE,
                        process->workspace.shared);
        log_print("error", "%s", diag.text);
    }
    if (program.has_started)
        effect_send(&call->effect);
    if (error != PAWL_OK && process->container != NULL)
        container_end(process);
    if (error == PAWL_OK)
        error = outcome_take(process, &program, output);
    else if (error == PAWL_E_LIMIT)
        error = call_refuse(call, "runtime", "%s", diag.text);
    else if (error != PAWL_E_CANCELLED)
        error = call_fail(call, "runtime", "%s", diag.text);
    buffer_done(&program.output);
    buffer_done(&program.errors);
    return error;
}

static enum pawl_error words_make(struct process *process)
{
    const char *type = pawl_task_type(process->call->task);
    process->given = value_map_part(process->call->arguments, bytes_string(type));
    if (strcmp(type, "shell") == 0)
        return shell_make(process);
    return strcmp(type, "script") == 0 ? script_make(process) : container_make(process);
}

static enum pawl_error prepared_run(struct process *process, bool is_awaited, struct buffer *output)
{
    struct call *call = process->call;
    struct pawl_diag diag = {.line = 0};
    TRY(environment_make(process));
    if (program_find(process->words[0], &diag) != PAWL_OK)
        return call_refuse(call, "configuration", "%s", diag.text);
    if (folder_is_needed(call))
        TRY(folder_fill(call, process->workspace.own,
                        process->workspace.confinement.file_bytes_max));
    if (process->has_own_name && pawl_task_attempt(call->task) > 1)
        container_end(process); /* that of an earlier attempt */
    if (!is_awaited)
        TRY(leave_to_itself(process));
    return execute(process, output);
}

enum pawl_error process_run(struct call *call, struct buffer *output)
{
    struct process process = {.call = call};
    struct pawl_diag diag = {.line = 0};
    struct bytes part;
    bool is_awaited = true;
    if (value_map_get(call->arguments, KEY("await"), &part))
        (void)value_boolean(part, &is_awaited);
    TRY(words_make(&process));
    const enum workspace_use use = folder_is_needed(call) ? WORKSPACE_SEPARATE
                                   : is_awaited           ? WORKSPACE_USUAL
                                                          : WORKSPACE_LASTING;
    /* A container has its own files, and its relative volumes start at our working directory. */
    const bool needs_workspace = process.container == NULL || use == WORKSPACE_SEPARATE;
    if (needs_workspace && workspace_open(&process.workspace, use, &diag) != PAWL_OK)
        return call_fail(call, "runtime", "%s", diag.text);

    const enum pawl_error error = prepared_run(&process, is_awaited, output);
    if (is_awaited || error != PAWL_OK)
        workspace_close(&process.workspace);
    return error;
}
