#include "programs/sql/worker.h"

#include <stdio.h>

#include "client/worker/assignment.h"
#include "programs/common/exec/outcome.h"
#include "programs/common/exec/serving.h"
#include "programs/common/exec/step_warning.h"
#include "programs/sql/copy/copy.h"
#include "programs/sql/service.h"
#include "programs/sql/steps/statements.h"
#include "proto/large/lift.h"
#include "proto/reasons/argument_notes.h"

static const struct {
    const char *type, *title; /* the title is for failures without a SQLSTATE */
} problems[] = {
    [FAILURE_CONNECTION] = {"communication", NULL},
    [FAILURE_CONFLICT] = {"communication", NULL},
    [FAILURE_BUSY] = {"communication", NULL},
    [FAILURE_TIMEOUT] = {"timeout", NULL},
    [FAILURE_DUPLICATE] = {"validation", NULL},
    [FAILURE_DATA] = {"validation", NULL},
    [FAILURE_AUTHENTICATION] = {"authentication", NULL},
    [FAILURE_AUTHORIZATION] = {"authorization", NULL},
    [FAILURE_MISSING_TABLE] = {"configuration", NULL},
    [FAILURE_INVALID] = {"configuration", NULL},
    [FAILURE_ROW_COUNT] = {"validation", "Unexpected row count"},
    [FAILURE_TOO_LARGE] = {"runtime", "Result too large"},
    [FAILURE_EXPRESSION] = {"expression", NULL},
    [FAILURE_KEY_REUSED] = {"runtime", "Key already used"},
    [FAILURE_OTHER] = {"runtime", NULL},
};

static bool is_cancelled(void *user)
{
    const struct running *running = user;
    return pawl_task_is_withdrawn(running->task) || ending_now_ms() >= running->ending.at_ms;
}

/* A database quotes rows in its errors, such as the one that violates a constraint. */
static const char *cause_of(const struct transaction *transaction)
{
    const enum failure_kind kind = transaction->failure.kind;
    const bool quotes_nothing = !transaction->has_begun || kind == FAILURE_ROW_COUNT ||
                                kind == FAILURE_EXPRESSION || kind == FAILURE_KEY_REUSED;
    return transaction->is_sensitive && !quotes_nothing ? OUTCOME_WITHHELD
                                                        : transaction->failure.text;
}

/* A transaction in doubt restarts instead of failing, so a failure normally has no effect. */
static void failure_report(struct pawl_task *task, const struct transaction *transaction)
{
    const struct failure *failure = &transaction->failure;
    char title[16], detail[sizeof failure->text + 200];
    snprintf(title, sizeof title, "SQLSTATE %s", failure->sqlstate);
    snprintf(detail, sizeof detail, "%s: %s; %s", pawl_task_type(task), cause_of(transaction),
             transaction->is_unreadable ? "the step may have committed"
                                        : "this attempt committed nothing");
    const struct pawl_problem problem = {
        .size = sizeof problem,
        .type = problems[failure->kind].type,
        .title = failure->sqlstate[0] != '\0' ? title : problems[failure->kind].title,
        .detail = detail,
        .is_final = !failure_is_transient(failure),
        .effect = transaction->is_unreadable ? PAWL_EFFECT_UNKNOWN : PAWL_EFFECT_NONE,
        .is_retryable = failure_is_transient(failure)};
    (void)pawl_task_fail_as(task, &problem, NULL);
}

static void doubts_report(struct pawl_task *task, const struct transaction *transaction)
{
    for (size_t i = 0; i < STATEMENTS_MAX; i++) {
        const struct parameter_doubt doubt = transaction->doubts[i];
        char text[300];
        if (doubt.number == 0)
            continue;

        snprintf(text, sizeof text, "statement %zu: parameter %zu %s", i + 1, doubt.number,
                 doubt.text);
        step_warn(task, text);
    }
}

static struct pool *pool_find(void *service, const char *type)
{
    struct database *database = service_find(service, type);
    return database != NULL ? &database->pool : NULL;
}

static bool business_key_check(const struct pawl_task *task, struct transaction *transaction)
{
    struct pawl_diag lost;

    return argument_notes_check_key(assignment_argument_notes(task), BUSINESS_KEY, &lost) ==
               PAWL_OK ||
           failure_set(&transaction->failure, FAILURE_INVALID, "%s", lost.text);
}

static bool arguments_read(struct service *service, struct bytes arguments, struct arena *arena,
                           struct transaction *transaction)
{
    return copy_is_requested(arguments)
               ? copy_read(arguments, pool_find, service, arena, transaction)
               : statements_read(arguments, arena, transaction);
}

bool step_can_serve(void *service, const char *type)
{
    const struct database *database = service_find(service, type);
    return database->is_usable && !database->pool.is_locked_out;
}

bool step_can_reach(void *service, const char *type)
{
    return service_find(service, type)->is_up;
}

enum pawl_task_state step_handle(struct pawl_task *task, void *user)
{
    struct service *service = user;
    struct database *database = service_find(service, pawl_task_type(task));
    struct running running;
    struct transaction transaction = {.pool = &database->pool,
                                      .store = service->store,
                                      .task = task,
                                      .output_filter = bytes_string(assignment_output_filter(task)),
                                      .is_compensation = assignment_is_compensation(task),
                                      .namespace = pawl_task_namespace(task),
                                      .key = pawl_task_idempotency_key(task),
                                      .watch = {.is_cancelled = is_cancelled, .user = &running}};
    struct arena arena = {.limit = 2 * LARGE_TEXT_BYTES_MAX}; /* the parameters as text */
    struct buffer result = {.limit = LARGE_BUFFER_BYTES_MAX};
    size_t size;
    const void *input = pawl_task_input_msgpack(task, &size);
    if (!running_begin(&service->running, &running, task)) {
        (void)failure_set(&transaction.failure, FAILURE_BUSY, "no file descriptor is left");
        failure_report(task, &transaction);
        return PAWL_TASK_DONE;
    }
    const enum step_outcome outcome =
        arguments_read(service, bytes_of(input, size), &arena, &transaction) &&
                business_key_check(task, &transaction)
            ? transaction_run(&transaction, &result)
            : OUTCOME_FAILED;
    running_end(&service->running, &running);
    doubts_report(task, &transaction);
    database->steps[outcome]++;
    database->restarts += transaction.restarts;
    if (transaction.is_locked_out) /* or the step would come straight back */
        pause_ms(2 * SERVING_POLL_MS);
    if (transaction.is_locked_out && !transaction.is_in_doubt)
        (void)assignment_return(task);
    else if (outcome == OUTCOME_FAILED)
        failure_report(task, &transaction);
    else if (outcome == OUTCOME_CANCELLED ||
             pawl_task_complete_msgpack(task, result.data, result.size, NULL) != PAWL_OK)
        (void)pawl_task_hand_over(task); /* the next worker finds the key if it has committed */
    buffer_done(&result);
    arena_done(&arena);
    return PAWL_TASK_DONE;
}
