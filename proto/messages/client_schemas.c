/* The list of all schemas of the client protocol. */
#include "proto/messages/client_messages.h"

const struct schema *const client_schemas[] = {
    &schema_fence,     &schema_hello,   &schema_workers,   &schema_incidents, &schema_events,
    &schema_member,    &schema_welcome, &schema_leader,    &schema_attach,    &schema_attached,
    &schema_request,   &schema_cancel,  &schema_response,  &schema_start,     &schema_fault,
    &schema_report,    &schema_deploy,  &schema_target,    &schema_list,      &schema_definition,
    &schema_init,      &schema_join_at, &schema_members,   &schema_transfer,  &schema_drain,
    &schema_backup,    &schema_handout, &schema_handouts,  &schema_withdrawn, &schema_heartbeat,
    &schema_goodbye,   &schema_control, &schema_retention, &schema_right,     &schema_credential,
    &schema_revoke,    &schema_compact, &schema_status,    &schema_publish,   &schema_schedule,
    &schema_limit_act, &schema_batch,   &schema_quota,     &schema_receipt,   &schema_finish,
    &schema_task_act,  &schema_tasks,   &schema_serve,     &schema_defaults,  NULL,
};
