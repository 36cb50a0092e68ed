/* pawl run: any program as a worker. JSON in on standard input, JSON out on standard output; what
 * its end means for the step is outcome.h's. */
#include <stdio.h>
#include <unistd.h>

#include "programs/cli/commands.h"
#include "programs/common/exec/directives.h"
#include "programs/common/exec/outcome.h"
#include "programs/common/exec/program.h"
#include "programs/common/exec/serving.h"
#include "programs/common/exec/step_program.h"
#include "programs/common/shell/environment.h"
#include "proto/base/arena.h"
#include "proto/base/limits.h"
#include "proto/large/lift.h"
#include "runtime/log.h"

struct runner {
    char *const *words;
    struct running_list running;
};

static enum pawl_task_state task_execute(struct pawl_task *task, void *user)
{
    struct runner *runner = user;
    struct arena arena = {0};
    struct pawl_diag diag = {0};
    const char *input = pawl_task_input_json(task);
    struct directives directives = {.task = task};
    struct program program = {.words = runner->words,
                              .environment = step_environment(task, environ, &arena),
                              .input = bytes_string(input),
                              .written = directives_take,
                              .user = &directives,
                              .output_bytes_max = LARGE_TEXT_BYTES_MAX};
    enum pawl_error error = PAWL_E_NO_MEMORY;
    if (input != NULL && program.environment != NULL)
        error = step_program_execute(&runner->running, task, &program, &diag);
    if (error == PAWL_OK)
        outcome_report(task, &program);
    else if (error == PAWL_E_CANCELLED)
        (void)pawl_task_hand_over(task);
    else if (error == PAWL_E_LIMIT) /* it was printing its result, and would print as much again */
        outcome_undeliverable(task, diag.text);
    else
        outcome_unattended(task, &program,
                           diag.text[0] != '\0' ? diag.text : pawl_error_text(error));
    directives_done(&directives);
    buffer_done(&program.output);
    buffer_done(&program.errors);
    arena_done(&arena);
    return PAWL_TASK_DONE;
}

/* Splits the comma-separated list in place. types_out ends with NULL. */
static enum pawl_error types_split(char *list, const char *types_out[SESSION_TYPES_MAX + 1],
                                   struct pawl_diag *diag)
{
    size_t count = 0;
    for (char *type; (type = strsep(&list, ",")) != NULL;) {
        type += strspn(type, " ");
        if (type[0] == '\0')
            return diag_fail(diag, PAWL_E_INVALID,
                             "--type has an empty entry; remove the extra comma");
        if (strchr(type, '*') != NULL)
            return diag_fail(diag, PAWL_E_INVALID,
                             "--type does not match patterns such as \"%s\"; list the step types "
                             "by their exact names, separated by commas",
                             type);
        size_t known = 0;
        while (known < count && strcmp(types_out[known], type) != 0)
            known++;
        if (known == SESSION_TYPES_MAX)
            return diag_fail(diag, PAWL_E_INVALID, "--type takes at most %d step types",
                             SESSION_TYPES_MAX);
        if (known == count)
            types_out[count++] = type;
    }
    types_out[count] = NULL;
    return PAWL_OK;
}

/* A step type may contain these characters, but they are more likely meant as a list or pattern. */
static void types_warn(const char *const *types)
{
    static const char advice[] =
        "\" is served as one step type with exactly that name; separate types with commas";
    for (; *types != NULL; types++) {
        if (strpbrk(*types, " ;|?[") == NULL)
            continue;
        if (log_is_json()) {
            log_print("warn", "\"%s%s", *types, advice);
            continue;
        }
        fputs("warning: \"", stderr);
        text_print(stderr, bytes_string(*types));
        fprintf(stderr, "%s\n", advice);
    }
}

static enum exit_code types_serve(const struct arguments *arguments)
{
    struct runner runner = {.words = arguments->rest, .running = RUNNING_LIST_EMPTY};
    const char *given = arguments->values[OPTION_TYPE], *types[SESSION_TYPES_MAX + 1];
    char list[LISTS_BYTES];
    struct pawl_diag diag = {0};
    const uint32_t concurrency = option_number(arguments, OPTION_CONCURRENCY);
    const struct serving serving = {.types = types,
                                    .handler = task_execute,
                                    .user = &runner,
                                    .running = &runner.running,
                                    .concurrency = concurrency > 0 ? concurrency : 1};
    enum pawl_error error;
    if (given == NULL)
        error = diag_fail(&diag, PAWL_E_INVALID, "missing step type; pass --type TYPE");
    else if ((size_t)snprintf(list, sizeof list, "%s", given) >= sizeof list)
        error =
            diag_fail(&diag, PAWL_E_INVALID, "--type is longer than %zu bytes", sizeof list - 1);
    else
        error = types_split(list, types, &diag);
    if (error != PAWL_OK) {
        (void)error_print(arguments, error, diag.text, NULL);
        return EXIT_USAGE;
    }
    if (!wants_json(arguments))
        types_warn(types);
    error = program_find(arguments->rest[0], &diag);
    if (error != PAWL_OK)
        return error_print(arguments, error, diag.text, NULL);
    return serving_run(arguments, &serving);
}

enum exit_code worker_run(const struct arguments *arguments)
{
    struct arguments complete = *arguments;
    struct pawl_diag diag = {0};
    /* PAWL_RUN_NAMESPACE takes precedence over PAWL_NAMESPACE. */
    if (service_begin(&complete, "PAWL_RUN", &diag) == PAWL_OK &&
        namespace_variable_take(&complete, &diag) == PAWL_OK)
        return types_serve(&complete);
    (void)error_print(arguments, PAWL_E_INVALID, diag.text, NULL);
    return EXIT_USAGE;
}
