/* Playing a scenario.
 *
 * 1. Every type of step has a worker, with room for all that there are.
 * 2. What comes next is what is due first: a timer, an answer or an event. Timers go before the
 *    others, since a decision that goes on is one too.
 */
#include "workflow/trial/play.h"
#include "proto/reasons/details.h"
#include "proto/text/callback_token.h"

#include "proto/base/array.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"
#include "workflow/engine.h"
#include "workflow/rows/find.h"
#include "workflow/rows/shelf.h"
#include "workflow/trial/agenda.h"
#include "workflow/trial/answer.h"
#include "workflow/trial/mismatch.h"
#include "workflow/trial/outside.h"
#include "workflow/trial/trail.h"

/* A call that a worker has. */
struct call {
    struct id128 session;
    struct msg_handout handout;
    const struct answer *answer;
    uint64_t due_us; /* UINT64_MAX: never */
    bool is_over;
    size_t played_step; /* its index in played->steps */
};

/* A step of the journal. */
struct step {
    struct id128 run;
    uint32_t number;
    struct bytes task;
    bool is_undo;
};

struct play {
    const struct scenarios *scenarios;
    const struct scenario *scenario;
    const struct definition *definition;
    struct played *played;
    struct pawl_diag *diag;
    struct arena *arena; /* the caller's: what lasts */
    struct arena work;   /* of one decision */
    struct engine *engine;
    struct dispatch *dispatch;
    struct shelf rows;
    struct decision decision;
    uint64_t now_us, index;
    uint64_t cancel_us; /* UINT64_MAX: no cancel is pending */
    struct id128 run;   /* of the definition; it may run others */
    bool has_ended;
    struct call *calls;
    struct step *steps;
    struct given given;
    struct names served; /* step types, as dispatch names them */
    bool *is_published;  /* by the scenario's events */
    size_t call_count, call_capacity, step_count, step_capacity;
};

static struct id128 id_of(uint64_t number)
{
    struct id128 id = {{2}};
    be64_put(id.byte + 8, number);
    return id;
}

/* ---- what a decision tells ---- */

static const struct step *step_find(const struct play *play, struct id128 run, uint32_t number)
{
    static const struct step unknown = {.number = 0};
    for (size_t i = play->step_count; i > 0; i--)
        if (play->steps[i - 1].number == number && id128_equal(play->steps[i - 1].run, run))
            return &play->steps[i - 1];
    return &unknown;
}

static enum pawl_error step_note(struct play *play, struct id128 run,
                                 const struct journal_event *event)
{
    if (!ARENA_RESERVE(play->arena, &play->steps, &play->step_capacity, play->step_count + 1))
        return PAWL_E_NO_MEMORY;
    play->steps[play->step_count++] =
        (struct step){.run = run,
                      .number = event->step,
                      .task = arena_copy(play->arena, event->task),
                      .is_undo = bytes_equal(event->detail, BYTES_LITERAL(DETAIL_COMPENSATION))};
    return PAWL_OK;
}

static enum pawl_error journal_note(struct play *play, struct bytes value)
{
    struct journal_record record;
    TRY(journal_record_read(value, &play->work, &record));
    const struct journal_event *events = record.events.elements;
    const struct trail trail = {play->definition, play->played, play->arena};
    const struct view view = shelf_view(&play->rows);
    const struct changes rows = {.view = &view, .arena = &play->work};
    if (record.events.count > 0 &&
        events[0].kind == EV_WORKFLOW_STARTED) /* it may be a successor */
        (void)!find_named(&rows, definition_namespace(play->definition), BYTES_LITERAL("scenario"),
                          &play->run);
    for (size_t i = 0; i < record.events.count; i++) {
        /* The retry of an at-most-once step gets a new number without being scheduled again. */
        const bool is_renumbered = events[i].kind == EV_STEP_HANDED_OUT &&
                                   step_find(play, record.run, events[i].step)->number == 0;
        if (events[i].kind == EV_STEP_SCHEDULED || is_renumbered)
            TRY(step_note(play, record.run, &events[i]));
        if (events[i].warning.size > 0)
            TRY(trail_warnings_note(&trail, &events[i]));
        if (id128_equal(record.run, play->run))
            TRY(trail_note(&trail, &events[i]));
    }
    return trail_listens_note(&trail, &rows, play->run);
}

/* ---- calls ---- */

/* A call of a stand-in is one of the workflow that it stands for, by the task that runs that. */
static enum pawl_error asked_find(struct play *play, const struct msg_handout *handout,
                                  struct asked *asked_out)
{
    const struct step *step = step_find(play, handout->run, handout->step);
    const struct view view = shelf_view(&play->rows);
    const struct changes rows = {.view = &view, .arena = &play->work};
    struct run_row row;
    *asked_out = (struct asked){.type = handout->type,
                                .arguments = handout->input,
                                .definition = play->definition,
                                .is_undo = step->is_undo};
    if (bytes_have_prefix(handout->type, BYTES_LITERAL(STAND_IN))) {
        const size_t size = sizeof STAND_IN - 1;
        asked_out->type = bytes_of(handout->type.data + size, handout->type.size - size);
        TRY(find_run(&rows, handout->run, &row));
        step = step_find(play, row.parent.run, row.parent.step);
    }
    if (!asked_out->is_undo && id128_equal(step->run, play->run))
        asked_out->task = step->task;
    return PAWL_OK;
}

static void unanswered(struct play *play, const struct asked *asked)
{
    play->played->end = PLAYED_UNANSWERED;
    play->played->task = asked->task;
    play->played->type = asked->type;
    play->played->result = asked->arguments;
    play->has_ended = true;
}

static enum pawl_error dispatch_note(struct play *play, const struct msg_handout *handout,
                                     const struct asked *asked)
{
    struct played *played = play->played;
    const struct step *step = step_find(play, handout->run, handout->step);
    if (!ARENA_RESERVE(play->arena, &played->steps, &played->step_capacity, played->step_count + 1))
        return PAWL_E_NO_MEMORY;
    played->steps[played->step_count++] =
        (struct played_step){.task = id128_equal(step->run, play->run) ? step->task : asked->task,
                             .type = asked->type,
                             .arguments = asked->arguments,
                             .is_compensation = asked->is_undo};
    return staged_find(play->scenarios, &play->rows, handout->run, &play->work,
                       &played->steps[played->step_count - 1].definition);
}

static enum pawl_error call_add(struct play *play, const struct decision_handout *given)
{
    static const struct answer undone = {.times = 0}; /* an undo that nobody speaks of is done */
    static const struct answer echo = {.is_echo = true};
    struct asked asked;
    if (!ARENA_RESERVE(play->arena, &play->calls, &play->call_capacity, play->call_count + 1))
        return PAWL_E_NO_MEMORY;
    struct call *call = &play->calls[play->call_count];
    *call = (struct call){.session = given->session,
                          .handout = given->handout,
                          .played_step = play->played->step_count};
    call->handout.type = arena_copy(play->arena, given->handout.type);
    call->handout.input = arena_copy(play->arena, given->handout.input);
    call->handout.idempotency_key = arena_copy(play->arena, given->handout.idempotency_key);
    TRY(asked_find(play, &call->handout, &asked));
    TRY(dispatch_note(play, &call->handout, &asked));
    TRY(answer_rejection(&given->handout, play->arena, &call->answer));
    if (call->answer == NULL)
        call->answer =
            answer_find(play->scenarios, play->scenario, &asked, &play->given, play->arena);
    if (call->answer == NULL && asked.is_undo)
        call->answer = &undone;
    if (call->answer == NULL && play->scenarios->echoes_unmocked)
        call->answer = &echo;
    if (call->answer == NULL) {
        unanswered(play, &asked);
        return PAWL_OK;
    }
    call->due_us = call->answer->is_never ? UINT64_MAX : play->now_us + call->answer->after_us;
    play->call_count++;
    return PAWL_OK;
}

static void call_end(struct play *play, const struct msg_fence *fence)
{
    for (size_t i = 0; i < play->call_count; i++)
        if (fence_equal(&play->calls[i].handout.fence, fence))
            play->calls[i].is_over = true;
}

/* A human task is a call without a fence, whose key is the task's ID. */
static enum pawl_error human_tasks_note(struct play *play, struct bytes value)
{
    struct journal_record record;
    TRY(journal_record_read(value, &play->work, &record));
    const struct journal_event *event = record.events.elements;
    for (size_t left = record.events.count; left > 0 && !play->has_ended; left--, event++) {
        for (size_t i = 0; event->kind == EV_STEP_ABANDONED && i < play->call_count; i++)
            play->calls[i].is_over |= play->calls[i].handout.step == event->step &&
                                      id128_equal(play->calls[i].handout.run, record.run);
        if (event->kind != EV_HUMAN_TASK_OPENED)
            continue;
        const struct decision_handout task = {
            .handout = {.run = record.run,
                        .step = event->step,
                        .type = event->type,
                        .input = event->value,
                        .idempotency_key = arena_copy(play->arena, event->detail)}};
        TRY(call_add(play, &task));
    }
    return PAWL_OK;
}

/* ---- deciding ---- */

static enum pawl_error adopt(struct play *play)
{
    const struct decision *decision = &play->decision;
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table !=
            TABLE_LIMIT) /* they are about many runs, and this is one */
            shelf_write(&play->rows, &decision->writes[i]);
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL)
            TRY(journal_note(play, decision->writes[i].value));
    for (size_t i = 0; i < decision->write_count; i++)
        if (decision->writes[i].table == TABLE_JOURNAL)
            TRY(human_tasks_note(play, decision->writes[i].value));
    for (size_t i = 0; i < decision->release_count; i++)
        call_end(play, &decision->releases[i].fence);
    for (size_t i = 0; i < decision->handout_count && !play->has_ended; i++)
        TRY(call_add(play, &decision->handouts[i]));
    wf_follow(play->dispatch, decision);
    return play->rows.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error decide_as(struct play *play, struct command *command,
                                 const struct credential_row *by)
{
    const struct view view = shelf_view(&play->rows);
    const uint64_t index = ++play->index;
    const struct command_context context = {.now_us = play->now_us,
                                            .term = 1,
                                            .index = index,
                                            .level = RELEASE_LEVEL,
                                            .ignores_limits = true,
                                            .seed = {index * 77, index * 1001},
                                            .dispatch = play->dispatch,
                                            .by = by,
                                            .arena = &play->work};
    command->request = id_of(index);
    arena_reset(&play->work);
    TRY(wf_decide_whole(play->engine, &view, command, &context, &play->decision));
    if (play->decision.rejection == PAWL_OK)
        return adopt(play);
    *play->diag = play->decision.diag;
    return play->decision.rejection;
}

static enum pawl_error decide(struct play *play, struct command *command)
{
    return decide_as(play, command, NULL);
}

/* ---- beginning ---- */

/* A worker for steps of a type, if nobody serves it yet. */
static enum pawl_error worker_begin(struct play *play, struct bytes space, struct bytes type)
{
    uint8_t room[STEP_TYPE_NAME_BYTES_MAX];
    if (type.size == 0)
        return PAWL_OK;
    const struct bytes name = step_type_name(space, type, room);
    for (size_t i = 0; i < play->served.count; i++)
        if (bytes_equal(play->served.name[i], name))
            return PAWL_OK;
    TRY(names_add(play->arena, name, &play->served));
    return dispatch_session_put(play->dispatch, id_of(play->served.count), &name, 1,
                                SESSION_CREDIT_MAX);
}

static enum pawl_error workers_begin(struct play *play, const struct definition *definition)
{
    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        TRY(worker_begin(play, definition->namespace_name, task->call_type));
        if (task->compensation != NULL)
            TRY(worker_begin(play, definition->namespace_name, task->compensation->type));
    }
    return PAWL_OK;
}

static enum pawl_error definition_deploy(struct play *play, struct bytes source)
{
    struct command deploy = {.kind = CMD_DEPLOY, .deploy = {.source = source}};
    return decide(play, &deploy);
}

static enum pawl_error stand_in_begin(struct play *play, const struct task *task)
{
    struct stand_in stand_in;
    TRY(stand_in_write(play->scenarios, task, play->arena, &stand_in));
    if (stand_in.source.size == 0)
        return PAWL_OK;
    TRY(worker_begin(play, stand_in.namespace_name, stand_in.type));
    return definition_deploy(play, stand_in.source);
}

static enum pawl_error event_publish(struct play *play, const struct timed_event *event)
{
    struct command publish = {.kind = CMD_PUBLISH,
                              .publish = event_request(play->definition, play->scenario, event)};
    play->is_published[event - play->scenario->events] = true;
    return decide(play, &publish);
}

static enum pawl_error begin(struct play *play)
{
    static const struct run_starter starter = {.name = BYTES_INITIAL("requester")};
    struct command start = {.kind = CMD_START,
                            .started_by = &starter,
                            .is_scenario = true,
                            .start = {.namespace_name = definition_namespace(play->definition),
                                      .definition = definition_name(play->definition),
                                      .version = definition_version(play->definition),
                                      .workflow_id = BYTES_LITERAL("scenario"),
                                      .input = play->scenario->input}};
    play->engine = engine_new();
    play->dispatch = dispatch_new();
    play->is_published = arena_array(play->arena, play->scenario->event_count + 1, sizeof(bool));
    if (play->engine == NULL || play->dispatch == NULL || play->is_published == NULL)
        return PAWL_E_NO_MEMORY;
    engine_skip_lint(play->engine); /* the caller has linted once for all scenarios */
    engine_know_zones(play->engine, play->scenarios->zones);
    for (size_t i = 0; i < play->scenario->event_count; i++)
        if (play->scenario->events[i].is_before_start)
            TRY(event_publish(play, &play->scenario->events[i]));
    for (size_t i = 0; i < play->scenarios->staged_count; i++) {
        const struct staged *staged = &play->scenarios->staged[i];
        TRY(workers_begin(play, staged->definition));
        for (uint32_t k = 1; k < staged->definition->task_count; k++)
            TRY(stand_in_begin(play, staged->definition->tasks[k]));
        TRY(definition_deploy(play, staged->source));
    }
    return decide(play, &start);
}

/* ---- going on ---- */

static struct call *call_next(const struct play *play)
{
    struct call *next = NULL;
    for (size_t i = 0; i < play->call_count; i++) {
        struct call *call = &play->calls[i];
        if (!call->is_over && call->due_us != UINT64_MAX &&
            (next == NULL || call->due_us < next->due_us))
            next = call;
    }
    return next;
}

static enum pawl_error human_answer(struct play *play, const struct call *call)
{
    const struct view view = shelf_view(&play->rows);
    const struct changes rows = {.view = &view, .arena = play->arena};
    struct command command = {.kind = CMD_TASK,
                              .task = {.id = call->handout.idempotency_key, .act = TASK_COMPLETE}};
    struct run_row row;
    if (call->answer->is_lost || call->answer->is_failure)
        return diag_fail(
            play->diag, PAWL_E_INVALID,
            "a human task cannot fail or be lost; give it an output, or let it time out");
    TRY(find_run(&rows, call->handout.run, &row));
    command.task.namespace_name = arena_copy(play->arena, row.namespace_name);
    TRY(answer_output(call->answer, call->handout.input, play->scenarios->zones, play->arena,
                      &command.task.data, play->diag));
    if (call->answer->by.size == 0)
        return decide(play, &command);

    /* An administrator is a candidate of every task that does not exclude the name. */
    struct credential_row user = {.name = call->answer->by};
    TRY(rights_parse("admin", command.task.namespace_name, play->arena, &user.rights, play->diag));
    command.verb = VERB_WORK;
    return decide_as(play, &command, &user);
}

static enum pawl_error call_answer(struct play *play, struct call *call)
{
    const struct answer *answer = call->answer;
    struct command command = {.kind = answer->is_lost ? CMD_LEASE_LOST : CMD_STEP_REPORT,
                              .session = call->session};
    call->is_over = true;
    play->played->response = answer->node;
    if (call->handout.fence.index == 0) {
        const enum pawl_error error = human_answer(play, call);
        if (error == PAWL_E_INVALID)
            mismatch_of_answer_note(play->decision.reason, call->played_step, play->arena,
                                    play->played);
        return error;
    }
    if (answer->is_lost) {
        command.session = (struct id128){{0}};
        command.lease.session = call->session;
        command.lease.fence = call->handout.fence;
        return decide(play, &command);
    }
    command.report =
        (struct msg_report){.run = call->handout.run,
                            .step = call->handout.step,
                            .fence = call->handout.fence,
                            .outcome = answer->is_failure ? REPORT_FAILED : REPORT_COMPLETED,
                            .fault = answer->fault};
    if (!answer->is_failure) {
        TRY(answer_output(answer, call->handout.input, play->scenarios->zones, play->arena,
                          &command.report.output, play->diag));
        play->played->steps[call->played_step].answer = answer;
        play->played->steps[call->played_step].result = command.report.output;
    }
    if (answer->is_failure || !call->handout.has_callback)
        return decide(play, &command);
    char name[CALLBACK_NAME_BYTES]; /* the output is that of the callback */
    callback_name(call->handout.run, call->handout.idempotency_key, name);
    command = (struct command){.kind = CMD_FINISH,
                               .verb = VERB_CALLBACK,
                               .finish = {.key = bytes_string(name),
                                          .outcome = REPORT_COMPLETED,
                                          .output = command.report.output}};
    return decide(play, &command);
}

static enum pawl_error ask(struct play *play, enum request_kind kind, struct bytes *answer_out)
{
    const struct msg_target target = {.namespace_name = definition_namespace(play->definition),
                                      .workflow_id = BYTES_LITERAL("scenario")};
    const struct view view = shelf_view(&play->rows);
    struct id128 run;
    return wf_query(play->engine, &view, kind,
                    codec_encode_in(&play->work, &schema_target, &target), play->arena, answer_out,
                    &run, play->diag);
}

/* How the run has ended, if it has. */
static enum pawl_error end_find(struct play *play)
{
    struct bytes answer = {NULL, 0};
    const enum pawl_error error = ask(play, REQUEST_RESULT, &answer);
    if (error == PAWL_E_NOT_READY)
        return PAWL_OK;
    if (error != PAWL_OK && error != PAWL_E_WORKFLOW_FAILED)
        return error;
    for (size_t i = 0; i < play->scenario->event_count; i++)
        if (play->scenario->events[i].starts && !play->is_published[i] &&
            play->scenario->now_us + play->scenario->events[i].after_us <= play->scenario->stop_us)
            return PAWL_OK; /* another run follows */
    play->has_ended = true;
    play->played->end = error == PAWL_OK             ? PLAYED_COMPLETED
                        : play->played->is_cancelled ? PLAYED_CANCELLED
                                                     : PLAYED_FAILED;
    play->played->result = answer;
    return PAWL_OK;
}

/* What rows say that it waits for. */
static enum pawl_error wait_find(struct play *play, struct bytes *says_out)
{
    const struct workers_seen workers = {.since_us = 0};
    struct bytes found, why;
    TRY(ask(play, REQUEST_WHY, &found));
    TRY(wf_why_tell(found, &workers, play->now_us, play->arena, &why));
    return trail_waits_note(play->arena, why, play->played, says_out);
}

/* Notes an open incident of a descendant at the task that awaits it. */
static enum pawl_error child_incident_note(struct play *play, const struct view *view,
                                           struct row found)
{
    const struct changes rows = {.view = view, .arena = &play->work};
    const struct definition *definition;
    struct incident_row incident;
    struct run_row row;
    memcpy(&row.parent.run, found.key.data, sizeof row.parent.run);
    TRY(codec_decode(&schema_incident_row, found.value, &play->work, &incident, NULL));
    TRY(staged_find(play->scenarios, &play->rows, row.parent.run, &play->work, &definition));
    if (incident.resolved_us != 0 || definition == NULL)
        return PAWL_OK;
    do {
        TRY(find_run(&rows, row.parent.run, &row));
    } while (row.parent.step != 0 && !id128_equal(row.parent.run, play->run));
    const struct journal_event event = {.kind = EV_INCIDENT_RAISED,
                                        .task = step_find(play, play->run, row.parent.step)->task,
                                        .value = incident.doubt,
                                        .detail = incident.detail};
    const struct trail trail = {play->definition, play->played, play->arena};
    return row.parent.step != 0 ? trail_note(&trail, &event) : PAWL_OK;
}

/* While a child is stopped, its parent keeps waiting. */
static enum pawl_error child_incidents_note(struct play *play)
{
    const struct view view = shelf_view(&play->rows);
    struct row found;
    size_t count;
    for (struct bytes begin = {NULL, 0};; begin = arena_next(&play->work, found.key)) {
        TRY(view.scan(view.self, TABLE_INCIDENT, begin, bytes_of(NULL, 0), 1, &found, &count));
        if (count == 0)
            return PAWL_OK;
        TRY(child_incident_note(play, &view, found));
    }
}

/* Nothing can happen any more, or not before the scenario's `stop`. */
static enum pawl_error standstill(struct play *play)
{
    struct played *played = play->played;
    play->has_ended = true;
    played->end = play->scenario->stop_us != UINT64_MAX ? PLAYED_OPEN : PLAYED_WAITS;
    if (played->end == PLAYED_OPEN)
        play->now_us = play->scenario->stop_us;
    TRY(child_incidents_note(play));
    struct bytes says = {0};
    TRY(wait_find(play, &says));
    if (played->incidents.count > 0) {
        played->end = PLAYED_ASKS;
        played->task = played->incidents.name[played->incidents.count - 1];
        played->result = played->causes.name[played->causes.count - 1];
        return PAWL_OK;
    }
    for (size_t i = 0; i < play->call_count; i++)
        if (!play->calls[i].is_over)
            played->type = play->calls[i].handout.type;
    if (played->type.size == 0 && says.size > 0)
        played->result = says;
    return PAWL_OK;
}

static enum pawl_error cancel(struct play *play)
{
    struct command command = {.kind = CMD_CONTROL,
                              .control = {.namespace_name = definition_namespace(play->definition),
                                          .run = play->run,
                                          .act = CONTROL_CANCEL}};
    play->now_us = play->cancel_us;
    play->cancel_us = UINT64_MAX;

    /* A cancel that is too late is an outcome of the scenario, and no error in it. */
    const enum pawl_error error = decide(play, &command);
    const struct reason too_late = REASON(CANCEL_TOO_LATE);
    if (error != PAWL_E_CONFLICT || !bytes_equal(play->decision.reason.name, too_late.name))
        return error;

    *play->diag = (struct pawl_diag){.text = ""};
    return PAWL_OK;
}

static enum pawl_error turn(struct play *play)
{
    struct call *call = call_next(play);
    const struct timed_event *event = agenda_event(play->scenario, play->is_published);
    struct row timer;
    bool moves;
    TRY(agenda_timer(&play->rows, &play->work, &timer, &moves));
    if (!moves && call == NULL && event == NULL && play->cancel_us == UINT64_MAX)
        return standstill(play);
    const uint64_t timer_us = timer.key.size > 0 ? timer_key_due_us(timer.key) : UINT64_MAX;
    const uint64_t call_us = call != NULL ? call->due_us : UINT64_MAX;
    const uint64_t event_us = event != NULL ? play->scenario->now_us + event->after_us : UINT64_MAX;
    const uint64_t answer_us = call_us <= event_us ? call_us : event_us;
    const uint64_t due_us = timer_us <= answer_us ? timer_us : answer_us;
    if (play->cancel_us < due_us)
        return cancel(play);
    if (play->scenario->stop_us < due_us)
        return standstill(play);
    play->now_us = due_us > play->now_us ? due_us : play->now_us;
    if (timer_us > answer_us)
        return call_us <= event_us ? call_answer(play, call) : event_publish(play, event);
    struct command fire = {.kind = CMD_TIMER_FIRE, .timer_key = arena_copy(play->arena, timer.key)};
    return decide(play, &fire);
}

static enum pawl_error run(struct play *play)
{
    TRY(begin(play));
    for (int i = 0; i < PLAYED_TURNS_MAX && !play->has_ended; i++) {
        if (play->decision.closed_count > 0)
            TRY(end_find(play));
        if (!play->has_ended)
            TRY(turn(play));
        play->played->response.size = 0;
    }
    if (!play->has_ended)
        play->played->end = PLAYED_ENDLESS;
    if (play->played->end == PLAYED_FAILED && play->played->path.count == 0)
        mismatch_of_input_note(play->definition, play->scenario->input, play->arena, play->played);
    const bool is_asked = play->scenario->expected.attributes.size > 0;
    return is_asked ? ask(play, REQUEST_SHOW, &play->played->shown) : PAWL_OK;
}

enum pawl_error scenario_play(const struct scenarios *scenarios, size_t number, struct arena *arena,
                              struct played *played_out, struct pawl_diag *diag)
{
    const struct scenario *scenario = &scenarios->scenario[number];
    struct play play = {.scenarios = scenarios,
                        .scenario = scenario,
                        .definition = scenarios->staged[0].definition,
                        .played = played_out,
                        .diag = diag,
                        .arena = arena,
                        .cancel_us = scenario->cancel_us,
                        .now_us = scenario->now_us};
    *played_out = (struct played){.result = value_null};
    const enum pawl_error error = run(&play);
    if (error != PAWL_OK)
        played_out->end = PLAYED_REJECTED;
    played_out->took_us = play.now_us - scenario->now_us;
    shelf_done(&play.rows);
    engine_free(play.engine);
    dispatch_free(play.dispatch);
    arena_done(&play.work);
    return error;
}
