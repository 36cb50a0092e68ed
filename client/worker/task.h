/* A task: one hand-out, from the moment it arrives until its report is answered. */
#ifndef PAWL_CLIENT_TASK_H
#define PAWL_CLIENT_TASK_H

#include "client/values/reader.h"
#include "client/worker/worker.h"
#include "proto/messages/fence_text.h"
#include "proto/messages/traceparent.h"

/* What a handler has read by path and has built (values.c). One thread at a time uses it. */
struct task_values {
    struct path_reader arguments;
    struct pawl_builder *output; /* NULL: the output is null */
};

struct pawl_task {
    struct call report; /* once it has ended */
    LIST_LINK(struct pawl_task) waiting_link, open_link;
    struct pawl_worker *worker;
    const struct handler *handler;
    _Atomic uint32_t reference_count; /* its handler, and its end */
    _Atomic bool is_ended, is_withdrawn;
    _Atomic bool is_stop_seen; /* the handler has learned that the task is revoked */
    _Atomic bool is_returned;  /* it was never given to its handler */
    _Atomic bool is_too_large; /* its output was not taken for that */
    _Atomic(char *) refusal;   /* why its output was not taken; NULL: none was refused */
    bool is_forgotten;         /* by the core, before the goodbye */
    bool is_out_of_memory;     /* for `values` or their builder */
    uint64_t late_at_ms;       /* it does not begin from then on; UINT64_MAX: no limit */
    uint64_t share;
    uint64_t arrived_ms;
    uint64_t silent_ms;         /* of task_lease_lapsed, until its report is answered; 0: none */
    struct msg_handout handout; /* views into texts */
    char run[37];
    char fence[FENCE_TEXT_BYTES];
    char traceparent[TRACEPARENT_BYTES];
    const char *type, *namespace_name, *workflow_id, *idempotency_key;
    bool is_fetching;       /* it is in that list; under the worker's mutex */
    struct buffer restored; /* the input, if it has had large members */
    struct budget_part budget;
    struct buffer input_json;
    struct buffer checkpoint_json;
    struct buffer warning, doubt; /* for its report, like the next */
    bool is_keyless, is_unsent;
    _Atomic uint64_t save_count;
    struct task_progress *progress; /* one allocation, under the worker's mutex; NULL: none */
    struct task_stream *stream;     /* under the worker's mutex; NULL: none */
    uint8_t cut[3], cut_bytes;      /* likewise: the character in which its last text has ended */
    struct task_values *values;     /* NULL until the handler needs them */
    char texts[];                   /* the strings, each with its NUL, then the input */
};

/* A copy of a hand-out, with two references; NULL: no memory. */
struct pawl_task *task_new(struct pawl_worker *worker, const struct handler *handler,
                           const struct msg_handout *handout);
void task_hold(struct pawl_task *task);
void task_release(struct pawl_task *task);
/* It is one of its worker's from now on. The worker's mutex is held. */
void task_open(struct pawl_task *task);
/* Run the handler of a task, and see to its end. */
void task_handle(struct pawl_task *task);
/* Fails a task for which the handler has reported nothing that can be sent. `refusal` is why its
 * output was rejected, or NULL. An argument that could not be read takes precedence. */
void task_fail_unreported(struct pawl_task *task, const char *refusal, bool is_too_large);
/* Its handler is told, once. On the library's thread. */
void task_withdraw(struct pawl_task *task);
/* The cluster no longer has the assignment after a long silence. Reports the lost lease, unless the
 * task was revoked before or its report turns out to be accepted. On the library's thread. */
void task_lease_lapsed(struct pawl_task *task, uint64_t silent_ms);
/* It never began: give it back, and both references with it. */
void task_return(struct pawl_task *task);
/* Its input cannot be fetched, so it never began: fail it, and give both references with it. */
void task_fail_unfetched(struct pawl_task *task, const struct pawl_answer *failure);
/* Make call a report on it that tells of no outcome. */
void task_report_give(const struct pawl_task *task, enum report_outcome outcome, struct call *call);

#endif
