/* Fields have the node's names here, which the gateway and the command line translate. Before you
 * list a field, check that neither a payload nor the text of an error can reach it. */
#include "workflow/privacy/allowed.h"

#include "proto/reasons/details.h"
#include "workflow/filter/filter.h"

const struct allowed allowed_everything = {.shown = NULL};

bool allowed_names_have(const char *names, struct bytes name)
{
    while (names != NULL && *names != '\0') {
        const size_t size = strcspn(names, ",");
        if (bytes_equal(bytes_of(names, size), name))
            return true;
        names += size + (names[size] == ',');
    }
    return false;
}

static bool is_one_of(struct bytes map, const char *key, const char *names)
{
    return allowed_names_have(names, value_map_string(map, bytes_string(key)));
}

/* ---- rejections ---- */

/* The reasons would-fail, result-not-usable, renewal-rejected and schema-mismatch are missing on
 * purpose: their messages include an error of the run. */
bool allowed_message(struct bytes reason)
{
    static const char reasons[] =
        "backfill-running,batch-entry-invalid,batch-entry-unknown,batch-finished,"
        "batch-not-found,batch-option-invalid,batch-settling,child-cannot-continue,"
        "child-not-awaited,chunks-missing,cluster-not-formed,cluster-version-too-low,"
        "compensation-has-old-input,deadline-passed,definition-not-found,definition-unreleased,"
        "follows-function,fork-after-quarantine,fork-among-branches,"
        "fork-compensation-interrupted,fork-compensation-unassigned,fork-id-in-use,"
        "fork-in-loop,fork-step-missing,fork-too-large,fork-too-many-signals,"
        "fork-work-compensated,function-partly-done,has-queued-runs,history-not-replayable,"
        "history-not-stored,incident-not-open,incident-open,input-in-use,input-required,"
        "input-unused,invalid-cause,invalid-task-map,item-ambiguous,key-covers-iterations,"
        "key-may-have-effect,limit-full,limit-input-invalid,"
        "mailbox-full,migration-blocked,migration-changes-approved,migration-changes-input,"
        "migration-lacks-data,migration-too-complex,move-in-loop,move-repeats-iterations,"
        "move-target-ambiguous,move-target-not-found,needed-by-parent,never-listens,"
        "no-changed-arguments,no-doubtful-value,not-acceptable,not-at-task,"
        "nothing-to-set,nothing-to-settle,"
        "only-unknown-outcomes,open-workflows-quota,outcome-undecided,repeats-child,"
        "repeats-step,request-blocked,request-id-reused,reuse-not-stated,run-cancelling,"
        "run-changed,run-compensating,run-draining,run-faulted,run-finished,run-not-found,"
        "run-not-resumable,run-not-stopped,run-open,run-quarantined,run-queued,run-replaced,"
        "run-unsettled,children-remain,"
        "schedule-not-found,schedule-overlap,several-incidents,signal-not-found,"
        "start-rate-quota,step-ambiguous,step-in-progress,step-not-awaited,step-not-reached,"
        "storage-quota,task-ambiguous,task-not-found,too-many-batches,too-many-migrations,"
        "value-too-large,work-reversed,workflow-exists,workflow-not-found";
    return allowed_names_have(reasons, reason);
}

const struct allowed allowed_reason_values = {.shown = "failsSchema,cause,archiveNotSearched"};

const struct allowed allowed_error_answer = {.shown = "run,workflowId,status,quota,max,until"};

/* ---- searches ---- */

static bool is_visible(const struct filter *filter)
{
    if (filter == NULL)
        return true;
    if (filter->kind != FILTER_COMPARE)
        return is_visible(filter->left) && is_visible(filter->right);

    switch (filter->subject) {
    case OF_STATUS:
    case OF_DEFINITION:
    case OF_VERSION:
    case OF_ID:
    case OF_STARTED:
    case OF_ENDED:
    case OF_INCIDENT:
    case OF_UNSETTLED:
    case OF_COMPENSATIONS:
    case OF_OUTCOMES:
    case OF_POSTPONED:
    case OF_ASSIGNED:
    case OF_CHANGED:
    case OF_TASK:
    case OF_CAUSE:
    case OF_PARENT:
    case OF_RUN:
    case OF_PERSON:
    case OF_FAILING:
        return true;
    case OF_ATTRIBUTE:
    case OF_ERROR:
    case OF_REQUEST:
        break;
    }
    return false;
}

enum pawl_error allowed_search(struct bytes query, struct pawl_diag *diag)
{
    const uint64_t any_time_us = UINT64_C(1) << 51; /* for `2h ago`; only the fields matter */
    struct arena arena = {0};
    const struct filter *filter;
    enum pawl_error error = filter_read(query, any_time_us, &arena, &filter, diag);
    if (error == PAWL_OK && !is_visible(filter))
        error = diag_fail(diag, PAWL_E_FORBIDDEN,
                          "a search by an attribute, @error or @request needs the permission read; "
                          "search by another field, such as status, @task or @cause");
    arena_done(&arena);
    return error;
}

/* ---- runs ---- */

static const struct allowed fault = {
    .shown = "type,status,effect", .masked = "detail", .label = "type"};

static const struct allowed position = {.shown = "position,due"};

static const struct allowed loop = {.shown = "task,items,finished,total"};

static const struct allowed pending_event = {.shown = "type,id"};

static const struct allowed step = {
    .shown = "step,type,task,state,attempt,undo,workflow,session",
    .nested = {{"fence", &allowed_everything}},
};

static const struct allowed compensation = {.shown = "task,type,capturedAt"};

static const struct allowed late_report = {
    .shown = "outcome,effect,at,omitted",
    .nested = {{"error", &fault}},
};

static const struct allowed unknown_step = {
    .shown = "workflowId,task,type,key,items,interrupted,compensated,cause,note,"
             "undeclared",
    .nested = {{"lateReport", &late_report}},
};

static const struct allowed incident_error = {
    .shown = "cause,count,workflowId,task,type,status,effect",
    .masked = "detail",
    .label = "type",
};

static const struct allowed incident = {
    .shown = "cause,namespace,kind,definition,task,raisedAt,resolvedAt,workflowId,run,"
             "incident,count,areMore",
    .masked = "detail",
    .nested = {{"errors", &incident_error}},
};

static const struct allowed incidents = {
    .shown = "next",
    .nested = {{"incidents", &incident}},
};

static const struct allowed run = {
    .shown = "namespace,workflowId,run,definition,version,status,startedAt,endedAt,"
             "parent,queuedBehind,nextRun,continuedAs,committed,priority,position,due,"
             "startAt,cancelKept,unknownOutcomes,noteCount",
    .masked = "input,output,state",
    .nested = {{"fault", &fault},
               {"positions", &position},
               {"loops", &loop},
               {"pendingEvents", &pending_event},
               {"steps", &step},
               {"compensations", &compensation},
               {"incidents", &incident},
               {"unknownSteps", &unknown_step},
               {"omitted", &allowed_everything}},
};

static const struct allowed listed_run = {
    .shown = "namespace,workflowId,run,definition,version,status,startedAt,endedAt,tasks,"
             "unknownKeys,parent",
    .masked = "errorMessage",
    .nested = {{"errors", &incident_error}},
};

static const struct allowed task_count = {.shown = "task,open,faulted,incidents,compensating"};

static const struct allowed runs = {
    .shown = "count,next,scans",
    .nested = {{"instances", &listed_run}, {"tasks", &task_count}},
};

/* ---- explanations ---- */

static const struct allowed repair_request = {
    .shown = "effect,key,task,incident,newKey,acceptArguments,accept,always,lateReport,"
             "renewDeadline",
};

static const struct allowed repair = {
    .shown = "operation,when,needs,cause",
    .nested = {{"request", &repair_request}},
};

static const struct allowed correlation = {.shown = "from"};

static const struct allowed awaited_event = {
    .shown = "type",
    .nested = {{"expected", &correlation}},
};

static const struct allowed wait_values = {
    .shown = "isConnector,removedApi,slots,paused,key,taskId,child,blockedWorkflow,incidentKind,"
             "gathered,selector,canMove,retryRejection,steps,isCluster",
    .nested = {{"events", &awaited_event}},
};

static const struct allowed runtime_change = {.shown = "recorded,failed"};

/* The other facts can quote the names of members, which are data. */
static const struct allowed doubt = {.shown = "check,id,expression"};

/* redact_why has removed the payloads that would reach `says`, `detail`, `summary` and `notes`. */
static const struct allowed wait = {
    .shown = "because,says,detail,summary,notes,visit,task,type,source,by,effect,step,"
             "attempt,incident,toUndo,items,since,due,keys,harmless,overdueSince",
    .nested = {{"values", &wait_values},
               {"repairs,choices", &repair},
               {"doubt", &doubt},
               {"runtimeChange", &runtime_change},
               {"workers,failedFunction", &allowed_everything}},
};

static const struct allowed explanation = {
    .shown = "namespace,workflowId,run,status,visit,unknownOutcomes,noteCount",
    .nested = {{"waits", &wait}, {"loops", &loop}, {"unknownSteps", &unknown_step}},
};

/* ---- history events ---- */

static const struct allowed with_detail = {.shown = "detail"};

static const struct allowed with_fault = {.nested = {{"value", &fault}}};

static const struct allowed with_detail_and_fault = {
    .shown = "detail",
    .nested = {{"value", &fault}},
};

static const struct allowed repair_options = {
    .shown = "from,to,byBlock,incident,effect,newKey,repeat,accept,always,cause",
    .nested = {{"map", &allowed_everything}},
};

static const struct allowed with_repair = {
    .shown = "detail",
    .nested = {{"value", &repair_options}},
};

/* The meaning of `detail` and `value` depends on the type of the event. */
static const struct allowed *event_further(struct bytes event)
{
    static const char keywords[] = DETAIL_COMPENSATION
        "," DETAIL_EXIT "," DETAIL_OUTCOME_UNKNOWN "," DETAIL_UNKNOWN_OUTCOMES
        "," DETAIL_REPORT_STALE "," DETAIL_REPORT_STOPPED "," DETAIL_REPORT_UNSTARTED
        "," DETAIL_TIMER_STEP_ATTEMPT "," DETAIL_ATTRIBUTES "," DETAIL_SETTLE;
    static const char plain_events[] =
        "timer-fired,drain-started,compensation-completed,human-task-opened,"
        "definition-deployed,clock-jumped,event-received,event-taken,event-dropped";
    const bool has_plain_detail =
        is_one_of(event, "detail", keywords) || is_one_of(event, "event", plain_events);

    /* The reason of a cancel can come from a requester or a function instead of an operator. */
    if (is_one_of(event, "event", "asked-for") &&
        is_one_of(event, "type", "pause,resume,retry,skip,settle,set,move,migrate,give-up"))
        return &with_repair;
    if (is_one_of(event, "event", "step-failed,task-faulted,workflow-faulted"))
        return has_plain_detail ? &with_detail_and_fault : &with_fault;
    return has_plain_detail ? &with_detail : NULL;
}

#define SHOWN_IF_SHOWN(name) "," name
#define SHOWN_IF_MASKED(name)
#define SHOWN_IF_BY_KIND(name)
#define SHOWN_IF_INTERNAL(name)
#define MASKED_IF_SHOWN(name)
#define MASKED_IF_MASKED(name) name ","
#define MASKED_IF_BY_KIND(name)
#define MASKED_IF_INTERNAL(name)

/* The first names are those that an answer adds to the stored fields. */
static const char event_shown[] =
    "id,event,time,namespace,workflowId,run,definition,version,startedAt,startAt,parent,"
    "traceparent,valueOmitted"
#define EVENT_FIELD(member, number, type, privacy, position, name, replay) SHOWN_IF_##privacy(name)
#include "workflow/rows/event_fields.def"
    ;

static const char event_masked[] =
#define EVENT_FIELD(member, number, type, privacy, position, name, replay) MASKED_IF_##privacy(name)
#include "workflow/rows/event_fields.def"
    ;

static const struct allowed event = {
    .shown = event_shown,
    .masked = event_masked,
    .further = event_further,
};

static const struct allowed history = {
    .shown = "workflowId,run,status,truncated,previous,next",
    .nested = {{"events", &event}},
};

static const struct allowed feed = {
    .shown = "next,areMore,missingUpTo,setBackTo",
    .nested = {{"events", &event}},
};

/* ---- repairs ---- */

static const struct allowed child = {.shown = "namespace,workflowId,run,status"};

static const struct allowed value_change = {.masked = "before,after"};

static const struct allowed task_change = {.shown = "before,after,how"};

static const struct allowed collected = {
    .shown = "task,items,results,remainingBytes,remainingNodes",
};

static const struct allowed listed_step = {.shown = "task,incident,type,count"};

/* These messages and titles quote only definitions and the request itself. */
static const struct allowed remark = {.shown = "reason,kind,message,task,title,dueAt,renewable"};

static const struct allowed control_result = {
    .shown = "run,workflowId,status,toUndo,limitAt,children,draining,committed,kept,"
             "cancelling,undecidedCompensations,"
             "unknownOutcomes,noteCount,deletedChildCount,remainingChildCount,"
             "discardedSignals,discardedCompensations,unsettledChildCount,"
             "renewedCompensations,outdatedCompensations,version,dataUnchecked,"
             "incidentLeftOpen,from,task,undoneBy,restartedCount,lastingWorkPartial,batch",
    .nested = {{"awaitedChildren,remainingChildren", &child},
               {"variables,input", &value_change},
               {"tasks", &task_change},
               {"collected", &collected},
               {"outdatedSteps,lastingWork", &listed_step},
               {"warning,consequences", &remark}},
};

/* ---- batches ---- */

static const struct allowed with_message = {
    .shown = "reason,detail",
    .nested = {{"values", &allowed_everything}},
};

static const struct allowed with_query = {.shown = "query"};

static const struct allowed *rejection_further(struct bytes map)
{
    return allowed_message(value_map_string(map, BYTES_LITERAL("stableReason"))) ? &with_message
                                                                                 : NULL;
}

static const struct allowed *result_further(struct bytes map)
{
    const bool is_plain = is_one_of(map, "outcome", "applied,skipped") ||
                          allowed_message(value_map_string(map, BYTES_LITERAL("reason")));
    return is_plain ? &with_message : NULL;
}

static const struct allowed *batch_further(struct bytes map)
{
    return allowed_search(value_map_string(map, BYTES_LITERAL("query")), NULL) == PAWL_OK
               ? &with_query
               : NULL;
}

static const struct allowed rejection = {
    .shown = "count,run,entry,stableReason",
    .masked = "reason",
    .label = "stableReason",
    .nested = {{"values", &allowed_reason_values}},
    .further = rejection_further,
};

static const struct allowed batch = {
    .shown = "batch,namespace,verb,version,rate,by,reason,state,begunAt,endedAt,done,"
             "passed,refused,nextAt,listed,effect,unsettledCount,children,left,"
             "leftAreMore,deletedChildCount,remainingChildCount,archiveNotSearched",
    .masked = "query",
    .nested = {{"refusals", &rejection}, {"remainingChildren", &child}},
    .further = batch_further,
};

static const struct allowed batches = {.nested = {{"batches", &batch}}};

static const struct allowed result = {
    .shown = "outcome,count,example,reason",
    .masked = "detail",
    .label = "reason",
    .nested = {{"values", &allowed_reason_values}},
    .further = result_further,
};

static const struct allowed evaluation = {.shown = "next", .nested = {{"results", &result}}};

/* ---- schedules and human tasks ---- */

static const struct allowed schedule_settings = {
    .shown = "cron,everyMs,timeZone,overlap,catchUpMs",
    .masked = "input",
};

static const struct allowed backfill = {.shown = "from,until,total,done"};

static const struct allowed schedule = {
    .shown = "namespace,definition,key,version,kind,when,timeZone,isPaused,nextAt,"
             "lastRun,started,missed,backfilledTo,workflowId,run,overlaps",
    .nested = {{"settings", &schedule_settings}, {"backfill", &backfill}},
};

static const struct allowed schedules = {
    .shown = "next,areMore",
    .nested = {{"schedules", &schedule}},
};

static const struct allowed open_task = {
    .shown = "id,namespace,openedAt,dueAt,claimedBy,unreachable,workflowId,users,groups,"
             "excluded",
    .masked = "title",
};

static const struct allowed open_tasks = {.shown = "next", .nested = {{"tasks", &open_task}}};

/* ---- requests ---- */

static const struct allowed followed_event = {.shown = "event,id,run,status"};

static const struct allowed followed = {
    .shown = "first,finished",
    .nested = {{"events", &followed_event}},
};

static const struct allowed quotas = {
    .shown = "areMore",
    .nested = {{"quotas,events", &allowed_everything}},
};

const struct allowed *allowed_answer(enum request_kind kind)
{
    static const struct allowed *const answers[UINT8_MAX + 1] = {
        [REQUEST_SHOW] = &run,
        [REQUEST_LIST] = &runs,
        [REQUEST_FIND] = &runs,
        [REQUEST_HISTORY] = &history,
        [REQUEST_EVENTS] = &feed,
        [REQUEST_FOLLOW] = &followed,
        [REQUEST_WHY] = &explanation,
        [REQUEST_INCIDENTS] = &incidents,
        [REQUEST_CONTROL] = &control_result,
        [REQUEST_CONTROL_AT] = &control_result,
        [REQUEST_CONTROL_RENEW] = &control_result,
        [REQUEST_CONTROL_VERSIONED] = &control_result,
        [REQUEST_BATCH] = &batch,
        [REQUEST_BATCHES] = &batches,
        [REQUEST_EVALUATE] = &evaluation,
        [REQUEST_SCHEDULE] = &schedule,
        [REQUEST_SCHEDULE_LIST] = &schedules,
        [REQUEST_OPEN_TASKS] = &open_tasks,
        [REQUEST_DEFINITION_LIST] = &allowed_everything,
        [REQUEST_DEFINITION_SHOW] = &allowed_everything,
        [REQUEST_RETENTION] = &allowed_everything,
        [REQUEST_RETENTION_SET] = &allowed_everything,
        [REQUEST_RETENTION_SET_FAILED] = &allowed_everything,
        [REQUEST_RETENTION_SUSPEND] = &allowed_everything,
        [REQUEST_LIMIT] = &allowed_everything,
        [REQUEST_LIMIT_LIST] = &allowed_everything,
        [REQUEST_STEPS] = &allowed_everything,
        [REQUEST_ORPHANS] = &allowed_everything,
        [REQUEST_WORKERS] = &allowed_everything,
        [REQUEST_WORKER_DRAIN] = &allowed_everything,
        [REQUEST_OPEN_TASK] = &allowed_everything,
        [REQUEST_QUOTAS] = &quotas,
        [REQUEST_RECEIPT] = &allowed_everything, /* the caller has stored that answer itself */
    };
    return answers[(uint8_t)kind];
}
