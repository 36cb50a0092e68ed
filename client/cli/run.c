/* pawl run: any program as a worker. JSON in on standard input, JSON out on standard output; what
 * its end means for the step is outcome.h's. */
#include <stdio.h>
#include <unistd.h>

#include "client/exec/outcome.h"
#include "client/exec/program.h"
#include "client/exec/serving.h"
#include "client/exec/step_program.h"
#include "proto/base/arena.h"
#include "proto/base/limits.h"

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
    struct program program = {.words = runner->words,
                              .environment = step_environment(task, environ, &arena),
                              .input = bytes_string(input),
                              .output_bytes_max = TEXT_BYTES_MAX};
    enum pawl_error error = PAWL_E_NO_MEMORY;
    if (input != NULL && program.environment != NULL)
        error = step_program_execute(&runner->running, task, &program, &diag);
    if (error == PAWL_OK)
        outcome_report(task, &program);
    else if (error == PAWL_E_CANCELLED)
        (void)pawl_task_hand_over(task);
    else
        (void)pawl_task_fail(task, NULL, 0,
                             diag.text[0] != '\0' ? diag.text : pawl_error_text(error),
                             error == PAWL_E_LIMIT); /* it would say as much again */
    buffer_done(&program.output);
    buffer_done(&program.errors);
    arena_done(&arena);
    return PAWL_TASK_DONE;
}

enum exit_code worker_run(const struct arguments *arguments)
{
    struct runner runner = {.words = arguments->rest, .running = RUNNING_LIST_EMPTY};
    const char *const types[] = {arguments->values[OPTION_TYPE], NULL};
    const uint32_t concurrency = option_number(arguments, OPTION_CONCURRENCY);
    const struct serving serving = {.types = types,
                                    .handler = task_execute,
                                    .user = &runner,
                                    .running = &runner.running,
                                    .concurrency = concurrency > 0 ? concurrency : 1};
    if (types[0] == NULL) {
        (void)error_print(arguments, PAWL_E_INVALID, "--type is missing: the step type to serve",
                          NULL);
        return EXIT_USAGE;
    }
    struct pawl_diag diag = {0};
    const enum pawl_error error = program_find(arguments->rest[0], &diag);
    if (error != PAWL_OK)
        return error_print(arguments, error, diag.text, NULL);
    return serving_run(arguments, &serving);
}

void worker_explain(void)
{
    printf("\nThe command runs once for each step. Its arguments are JSON on standard input; "
           "PAWL_TYPE,\nPAWL_NAMESPACE, PAWL_WORKFLOW_ID, PAWL_RUN, PAWL_ATTEMPT, PAWL_FENCE and "
           "PAWL_IDEMPOTENCY_KEY\nsay which step it is. Exit code 0 completes the step with the "
           "JSON on standard output.\n\nAny other exit code fails it, with the end of standard "
           "error as the detail. These mean more:\n");
    for (const struct outcome_code *row = outcome_codes; row->name != NULL; row++)
        printf("  %d %-15s %s error%s\n", row->exit_code, row->name, row->type,
               row->is_final ? ", final: it is not tried again" : "");
    printf("\nA command that fails may say more in a problem object (RFC 9457) on standard "
           "output:\n  {\"type\": \"https://example.com/declined\", \"status\": 402, "
           "\"detail\": \"no money\", \"final\": true}\n");
}
