#include "client/names/answer_schema.h"

/* The other answers have the same names on the wire, or are a user's data. */
static const enum api_schema schemas[UINT8_MAX + 1] = {
    [REQUEST_START] = API_StartedWorkflow,
    [REQUEST_START_AT] = API_StartedWorkflow,
    [REQUEST_AWAIT] = API_StartedWorkflow,
    [REQUEST_SHOW] = API_Workflow,
    [REQUEST_WHY] = API_Explanation,
    [REQUEST_HISTORY] = API_History,
    [REQUEST_LIST] = API_WorkflowList,
    [REQUEST_FIND] = API_WorkflowList, /* which has the members of a count too */
    [REQUEST_EVENTS] = API_FeedPage,
    [REQUEST_PUBLISH] = API_EventReceipt,
    [REQUEST_PUBLISH_AT] = API_EventReceipt,
    [REQUEST_SIGNAL] = API_EventReceipt,
    [REQUEST_SIGNAL_REUSE] = API_EventReceipt,
    [REQUEST_DEPLOY] = API_Deployment,
    [REQUEST_BATCH] = API_Batch,
    [REQUEST_BATCHES] = API_BatchList,
    [REQUEST_SCHEDULE] = API_Schedule,
    [REQUEST_SCHEDULE_LIST] = API_ScheduleList,
    [REQUEST_LIMIT] = API_Limit,
    [REQUEST_LIMIT_LIST] = API_LimitList,
    [REQUEST_QUOTA] = API_Quota,
    [REQUEST_QUOTAS] = API_QuotaList,
    [REQUEST_RETENTION] = API_Retention,
    [REQUEST_RETENTION_SET] = API_Retention,
    [REQUEST_RETENTION_SET_FAILED] = API_Retention,
    [REQUEST_STEPS] = API_QueueList,
    [REQUEST_WORKERS] = API_WorkerList,
    [REQUEST_WORKER_DRAIN] = API_WorkerList,
    [REQUEST_CREDENTIAL] = API_Credential,
    [REQUEST_ISSUE] = API_Credential,
    [REQUEST_REVOKE] = API_Credential,
    [REQUEST_NAME_UNBLOCK] = API_Credential,
    [REQUEST_WHOAMI] = API_Credential,
    [REQUEST_CREDENTIAL_LIST] = API_CredentialList,
    [REQUEST_AUDIT] = API_AuditRecordList,
    [REQUEST_STATUS] = API_NodeStatus,
    [REQUEST_INIT] = API_NodeStatus,
    [REQUEST_JOIN] = API_NodeStatus,
    [REQUEST_DRAIN] = API_NodeDrain,
    [REQUEST_COMPACT] = API_NodeStore,
    [REQUEST_MEMBERS] = API_Membership,
    [REQUEST_TRANSFER] = API_Leadership,
};

enum api_schema answer_schema(enum request_kind kind, const void *message)
{
    if (request_rule((uint8_t)kind)->schema == &schema_control) {
        const struct msg_control *control = message;
        return control->act == CONTROL_FORK ? API_ForkResult : API_ControlResult;
    }
    if (kind == REQUEST_INCIDENTS) {
        const struct msg_incidents *incidents = message;
        return incidents->cause.size > 0 ? API_IncidentList : API_IncidentCauseList;
    }
    return schemas[(uint8_t)kind];
}

enum api_schema rejection_schema(enum pawl_error error)
{
    return error == PAWL_E_QUOTA || error == PAWL_E_QUOTA_PAYLOAD ? API_ExceededQuota : API_NONE;
}
