#include "proto/messages/client_messages.h"

#include "proto/base/limits.h"
#include "proto/codec/codec_loops.h"
#include "proto/messages/join_token.h"
#include "proto/messages/traceparent.h"

static const struct field fence_fields[] = {
    FIELD(struct msg_fence, partition, 1, FIELD_U32, .meaning = "partition of the run"),
    FIELD(struct msg_fence, term, 2, FIELD_U64, .meaning = "term of the deciding leader"),
    FIELD(struct msg_fence, index, 3, FIELD_U64, .meaning = "log index of the hand-out"),
    FIELD(struct msg_fence, ordinal, 4, FIELD_U32, .meaning = "of the hand-out in its entry"),
};
SCHEMA_LOOPS(fence)
const struct schema schema_fence = SCHEMA_LOOPED("fence", struct msg_fence, fence);

static const struct field hello_fields[] = {
    FIELD(struct msg_hello, version_min, 1, FIELD_U32, .is_required = true,
          .meaning = "oldest protocol version spoken"),
    FIELD(struct msg_hello, version_max, 2, FIELD_U32, .is_required = true,
          .meaning = "newest protocol version spoken"),
    FIELD(struct msg_hello, cluster, 3, FIELD_ID, .meaning = "expected cluster; absent: any"),
    FIELD(struct msg_hello, session, 4, FIELD_ID, .is_required = true,
          .meaning = "one life of one client handle"),
    FIELD(struct msg_hello, name, 5, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the program, for people"),
    FIELD(struct msg_hello, node, 6, FIELD_U64,
          .meaning = "who shall answer, passed on to if need be; absent: who hears it"),
    FIELD(struct msg_hello, is_passed_on, 7, FIELD_BOOL, .meaning = "by a node, for somebody else"),
    FIELD(struct msg_hello, caller, 8, FIELD_BINARY, .max = KEY_BYTES,
          .meaning = "whose key that one has proved to hold; absent: who has the node's socket"),
    FIELD(struct msg_hello, ancestor, 9, FIELD_ID, .meaning = "of the expected cluster"),
    FIELD(struct msg_hello, term, 10, FIELD_U64,
          .meaning = "that the expected cluster has reached"),
    FIELD(struct msg_hello, login, 11, FIELD_ID, .meaning = "the browser session that it serves"),
};
const struct schema schema_hello = SCHEMA("hello", struct msg_hello, hello_fields);

static const struct field member_fields[] = {
    FIELD(struct msg_member, node, 1, FIELD_U64, .is_required = true, .meaning = "node id"),
    FIELD(struct msg_member, name, 2, FIELD_STRING, .max = NAME_BYTES_MAX, .meaning = "node name"),
    FIELD(struct msg_member, peer_address, 3, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host:port for nodes"),
    FIELD(struct msg_member, client_address, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host:port for clients"),
    FIELD(struct msg_member, data, 5, FIELD_ID, .meaning = "id of its data"),
    FIELD(struct msg_member, votes, 6, FIELD_U8,
          .meaning = "1: among the voters; 2: among those before, while they change; 0: a learner"),
    FIELD(struct msg_member, replaces, 7, FIELD_U64,
          .meaning = "node id of the member whose place it takes"),
    FIELD(struct msg_member, key, 8, FIELD_BINARY, .max = KEY_BYTES,
          .meaning = "open half of its node's key"),
    FIELD(struct msg_member, is_standby, 9, FIELD_BOOL, .meaning = "it is never promoted"),
};
const struct schema schema_member = SCHEMA("member", struct msg_member, member_fields);

static const struct field welcome_fields[] = {
    FIELD(struct msg_welcome, version, 1, FIELD_U32, .meaning = "protocol version chosen"),
    FIELD(struct msg_welcome, cluster, 2, FIELD_ID, .meaning = "absent: not bootstrapped"),
    FIELD(struct msg_welcome, node, 3, FIELD_U64, .meaning = "node id; 0: not bootstrapped"),
    FIELD(struct msg_welcome, name, 4, FIELD_STRING, .max = NAME_BYTES_MAX, .meaning = "node name"),
    FIELD(struct msg_welcome, heartbeat_ms, 5, FIELD_U32,
          .meaning = "send a heartbeat this often while attached"),
    FIELD(struct msg_welcome, backoff_ms_max, 6, FIELD_U32,
          .meaning = "longest pause between two dials"),
    FIELD(struct msg_welcome, members, 7, FIELD_MESSAGE, .is_list = true, .max = MEMBERS_MAX,
          .schema = &schema_member, .meaning = "all nodes of the cluster"),
    FIELD(struct msg_welcome, error, 8, FIELD_U32, .meaning = "the connection is refused"),
    FIELD(struct msg_welcome, detail, 9, FIELD_STRING, .meaning = "why, for people"),
    FIELD(struct msg_welcome, ancestor, 10, FIELD_ID,
          .meaning = "the oldest cluster from which this one was restored"),
    FIELD(struct msg_welcome, term, 11, FIELD_U64, .meaning = "of the node"),
    FIELD(struct msg_welcome, has_standard_names, 12, FIELD_BOOL,
          .meaning = "the command line of 0.8.0 prints the standard names for this caller"),
    FIELD(struct msg_welcome, is_new_caller, 13, FIELD_BOOL,
          .meaning = "the caller did not exist under 0.8.0"),
};
const struct schema schema_welcome = SCHEMA("welcome", struct msg_welcome, welcome_fields);

static const struct field leader_fields[] = {
    FIELD(struct msg_leader, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_leader, term, 2, FIELD_U64, .meaning = "the higher term wins"),
    FIELD(struct msg_leader, node, 3, FIELD_U64, .meaning = "0: nobody known"),
    FIELD(struct msg_leader, client_address, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "host:port"),
    FIELD(struct msg_leader, members, 5, FIELD_MESSAGE, .is_list = true, .max = MEMBERS_MAX,
          .schema = &schema_member, .meaning = "all nodes of the cluster, if that is new"),
    FIELD(struct msg_leader, members_index, 6, FIELD_U64, .meaning = "as of this log entry"),
};
const struct schema schema_leader = SCHEMA("leader", struct msg_leader, leader_fields);

static const struct field attach_fields[] = {
    FIELD(struct msg_attach, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_attach, term, 2, FIELD_U64, .is_required = true,
          .meaning = "the leader's term"),
    FIELD(struct msg_attach, attachment, 3, FIELD_U64, .is_required = true,
          .meaning = "rises with every attach of the session"),
    FIELD(struct msg_attach, session, 4, FIELD_ID, .is_required = true,
          .meaning = "one life of one client handle"),
    FIELD(struct msg_attach, credit, 5, FIELD_U32, .meaning = "steps it takes at once"),
    FIELD(struct msg_attach, types, 6, FIELD_STRING, .is_list = true, .max = REMOTE_TYPES_MAX,
          .meaning = "step types it serves"),
    FIELD(struct msg_attach, held, 7, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "received, report not yet acknowledged"),
    FIELD(struct msg_attach, namespace_name, 8, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "whose steps it serves; empty: default"),
    FIELD(struct msg_attach, program, 9, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of a worker, for people, like the next four"),
    FIELD(struct msg_attach, version, 10, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the program"),
    FIELD(struct msg_attach, host, 11, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "where it runs"),
    FIELD(struct msg_attach, pid, 12, FIELD_U32, .meaning = "its process there"),
    FIELD(struct msg_attach, serving_ms, 13, FIELD_U64,
          .meaning = "for how long it has been a worker"),
    FIELD(struct msg_attach, fallback_count, 17, FIELD_U32,
          .meaning = "of the first types, which it takes only if no other worker serves them"),
    FIELD(struct msg_attach, can_confirm, 20, FIELD_BOOL, .meaning = "it confirms assignments"),
    FIELD(struct msg_attach, takes_large_values, 21, FIELD_BOOL,
          .meaning = "it can receive steps whose input has handles"),
};
const struct schema schema_attach = SCHEMA("attach", struct msg_attach, attach_fields);

static const struct field attached_fields[] = {
    FIELD(struct msg_attached, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_attached, term, 2, FIELD_U64, .meaning = "the leader's term"),
    FIELD(struct msg_attached, attachment, 3, FIELD_U64, .meaning = "of the attach it answers"),
    FIELD(struct msg_attached, error, 4, FIELD_U32, .meaning = "0: attached"),
    FIELD(struct msg_attached, clock_ms, 5, FIELD_U64, .meaning = "the cluster's clock"),
    FIELD(struct msg_attached, withdrawn, 6, FIELD_MESSAGE, .is_list = true,
          .max = SESSION_HELD_MAX, .schema = &schema_fence,
          .meaning = "held by the session, and out no more"),
    FIELD(struct msg_attached, monotonic_ms, 7, FIELD_U64,
          .meaning = "the leader's monotonic clock"),
    FIELD(struct msg_attached, detail, 8, FIELD_STRING, .meaning = "for people"),
    FIELD(struct msg_attached, waits_max, 9, FIELD_U32,
          .meaning = "waiting requests allowed in addition to others; absent: cannot cancel"),
    FIELD(struct msg_attached, confirm_ms, 20, FIELD_U32,
          .meaning = "send a frame this soon after an assignment"),
};
const struct schema schema_attached = SCHEMA("attached", struct msg_attached, attached_fields);

static const struct field request_fields[] = {
    FIELD(struct msg_request, correlation, 1, FIELD_U64, .is_required = true,
          .meaning = "the response echoes it"),
    FIELD(struct msg_request, partition, 2, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_request, term, 3, FIELD_U64, .meaning = "of the attachment"),
    FIELD(struct msg_request, attachment, 4, FIELD_U64, .meaning = "0: none"),
    FIELD(struct msg_request, request, 5, FIELD_ID, .meaning = "kept over retries"),
    FIELD(struct msg_request, kind, 6, FIELD_U8, .is_required = true, .meaning = "which request"),
    FIELD(struct msg_request, body, 7, FIELD_BINARY, .meaning = "the message of that kind"),
    FIELD(struct msg_request, wait_ms, 8, FIELD_U32,
          .meaning = "when the client gives up; absent: never (result), immediately (await)"),
    FIELD(struct msg_request, alias, 9, FIELD_ID, .meaning = "a second ID of the request"),
};
SCHEMA_LOOPS(request)
const struct schema schema_request = SCHEMA_LOOPED("request", struct msg_request, request);

static const struct field cancel_fields[] = {
    FIELD(struct msg_cancel, correlation, 1, FIELD_U64, .is_required = true,
          .meaning = "of the waiting request"),
};
const struct schema schema_cancel = SCHEMA("cancel", struct msg_cancel, cancel_fields);

static const struct field response_fields[] = {
    FIELD(struct msg_response, correlation, 1, FIELD_U64, .is_required = true,
          .meaning = "of the request"),
    FIELD(struct msg_response, error, 2, FIELD_U32, .meaning = "0: success"),
    FIELD(struct msg_response, detail, 3, FIELD_STRING, .meaning = "for people"),
    FIELD(struct msg_response, answer, 4, FIELD_VALUE, .takes_handles = true, .meaning = "a map"),
    FIELD(struct msg_response, index, 5, FIELD_U64,
          .meaning = "the answer is as of this log index"),
    FIELD(struct msg_response, reason, 6, FIELD_STRING, .meaning = "of an error, for programs"),
    FIELD(struct msg_response, values, 7, FIELD_VALUE, .meaning = "a map; of the reason"),
    FIELD(struct msg_response, states_reasons, 8, FIELD_BOOL,
          .meaning = "an error without a reason has none"),
    FIELD(struct msg_response, run, 9, FIELD_ID, .meaning = "of a result that has handles"),
};
SCHEMA_LOOPS(response)
const struct schema schema_response = SCHEMA_LOOPED("response", struct msg_response, response);

static const struct field start_fields[] = {
    FIELD(struct msg_start, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_start, definition, 2, FIELD_STRING, .is_required = true, .max = NAME_BYTES_MAX,
          .meaning = "name of the definition"),
    FIELD(struct msg_start, version, 3, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: the newest"),
    FIELD(struct msg_start, workflow_id, 4, FIELD_STRING, .max = WORKFLOW_ID_BYTES_MAX,
          .meaning = "empty: the request id"),
    FIELD(struct msg_start, input, 5, FIELD_VALUE, .takes_handles = true, .max = VALUE_BYTES_MAX,
          .meaning = "empty: null"),
    FIELD(struct msg_start, on_conflict, 6, FIELD_U8,
          .meaning = "when the workflow id runs: 0 fail, 1 use existing, 2 terminate it, 3 queue"),
    FIELD(struct msg_start, on_reuse, 7, FIELD_U8,
          .meaning = "when the workflow id has ended: 0 allow, 1 if failed, 2 reject"),
    FIELD(struct msg_start, attributes, 8, FIELD_VALUE, .max = VALUE_BYTES_MAX,
          .meaning = "a map of texts, numbers and truths by which it is found; empty: none"),
    FIELD(struct msg_start, priority, 9, FIELD_U8,
          .meaning = "1 (first) to 5; 0: as its definition says"),
    FIELD(struct msg_start, traceparent, 10, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "W3C trace context of the caller"),
    FIELD(struct msg_start, baggage, 11, FIELD_STRING, .max = BAGGAGE_BYTES_MAX,
          .meaning = "W3C baggage of the caller"),
    FIELD(struct msg_start, is_reuse_unstated, 12, FIELD_BOOL,
          .meaning = "the caller has chosen no on_reuse, which is 0; a finished id is an error"),
    FIELD(struct msg_start, start_at_us, 13, FIELD_U64,
          .meaning = "when the run is to begin, in microseconds since 1970; 0: now"),
    FIELD(struct msg_start, nonce, 14, FIELD_U64,
          .meaning = "counts as content when the request id is compared; 0: none"),
};
SCHEMA_LOOPS(start)
const struct schema schema_start = SCHEMA_LOOPED("start", struct msg_start, start);

const char *step_effect_name(enum step_effect effect)
{
    static const char *const names[] = {
        [EFFECT_NONE] = "none", [EFFECT_UNKNOWN] = "unknown", [EFFECT_DONE] = "done"};
    return effect <= EFFECT_DONE ? names[effect] : NULL;
}

enum step_effect step_effect_parse(struct bytes name)
{
    for (enum step_effect effect = EFFECT_NONE; effect <= EFFECT_DONE; effect++)
        if (bytes_equal(name, bytes_string(step_effect_name(effect))))
            return effect;
    return EFFECT_UNSTATED;
}

static const struct field fault_fields[] = {
    FIELD(struct msg_fault, type, 1, FIELD_STRING, .max = 512,
          .meaning = "URI, or last segment of a standard one"),
    FIELD(struct msg_fault, status, 2, FIELD_U32, .meaning = "0: the type's own"),
    FIELD(struct msg_fault, title, 3, FIELD_STRING, .max = 1024, .meaning = "short"),
    FIELD(struct msg_fault, detail, 4, FIELD_STRING, .max = FAULT_TEXT_BYTES_MAX,
          .meaning = "long"),
    FIELD(struct msg_fault, is_final, 5, FIELD_BOOL,
          .meaning = "no retry, whatever the policy says"),
    FIELD(struct msg_fault, retry_after_ms, 6, FIELD_U64,
          .meaning = "least delay before the next attempt"),
    FIELD(struct msg_fault, effect, 7, FIELD_U8,
          .meaning = "0 unstated, 1 none, 2 unknown, 3 done"),
    FIELD(struct msg_fault, is_retryable, 8, FIELD_BOOL,
          .meaning = "a retry can help, whatever the status"),
    FIELD(struct msg_fault, message, 9, FIELD_STRING, .max = ERROR_MESSAGE_BYTES_MAX,
          .meaning = "the detail without a stack trace"),
    FIELD(struct msg_fault, data.value, 10, FIELD_VALUE, .max = ERROR_DATA_BYTES_MAX,
          .meaning = "for programs"),
    FIELD(struct msg_fault, data.is_omitted, 11, FIELD_BOOL, .meaning = "the data did not fit"),
};
const struct schema schema_fault = SCHEMA("fault", struct msg_fault, fault_fields);

static const struct field report_fields[] = {
    FIELD(struct msg_report, run, 1, FIELD_ID, .is_required = true, .meaning = "the run"),
    FIELD(struct msg_report, step, 2, FIELD_U32, .is_required = true,
          .meaning = "step number in the run"),
    FIELD(struct msg_report, fence, 3, FIELD_MESSAGE, .is_required = true, .schema = &schema_fence,
          .meaning = "of the hand-out"),
    FIELD(struct msg_report, outcome, 4, FIELD_U8, .is_required = true,
          .meaning = "1 completed, 2 failed, 3 never begun, 4 handed over, 5 detached"),
    FIELD(struct msg_report, output, 5, FIELD_VALUE, .takes_handles = true, .max = VALUE_BYTES_MAX,
          .meaning = "of a completed step"),
    FIELD(struct msg_report, fault, 6, FIELD_MESSAGE, .schema = &schema_fault,
          .meaning = "of a failed step"),
    FIELD(struct msg_report, turn, 20, FIELD_VALUE, .takes_handles = true, .max = VALUE_BYTES_MAX,
          .meaning = "of a function, with a completed step"),
    FIELD(struct msg_report, warning, 30, FIELD_STRING, .max = WARNING_BYTES_MAX,
          .meaning = "for the history, one on each line"),
    FIELD(struct msg_report, is_keyless, 31, FIELD_BOOL,
          .meaning = "the service cannot recognise a repetition"),
    FIELD(struct msg_report, is_unsent, 40, FIELD_BOOL,
          .meaning = "the stated effect is that of an earlier attempt"),
    FIELD(struct msg_report, doubt, 51, FIELD_VALUE, .max = DOUBT_BYTES_MAX,
          .meaning = "about the output of a completed step"),
};
SCHEMA_LOOPS(report)
const struct schema schema_report = SCHEMA_LOOPED("report", struct msg_report, report);

static const struct field deploy_fields[] = {
    FIELD(struct msg_deploy, source, 1, FIELD_STRING, .is_required = true,
          .max = DEFINITION_BYTES_MAX, .meaning = "YAML or JSON"),
    FIELD(struct msg_deploy, keeps_source, 2, FIELD_BOOL, .meaning = "store the text too"),
};
const struct schema schema_deploy = SCHEMA("deploy", struct msg_deploy, deploy_fields);

static const struct field target_fields[] = {
    FIELD(struct msg_target, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_target, workflow_id, 2, FIELD_STRING, .max = WORKFLOW_ID_BYTES_MAX,
          .meaning = "its newest run"),
    FIELD(struct msg_target, run, 3, FIELD_ID, .meaning = "or exactly this run"),
    FIELD(struct msg_target, before, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "history: previous of the page behind"),
    FIELD(struct msg_target, is_told, 5, FIELD_BOOL,
          .meaning = "result: also when it waits for a person"),
    FIELD(struct msg_target, after, 6, FIELD_STRING, .max = FOLLOW_ID_BYTES_MAX,
          .meaning = "history: next of the page before; follow: the ID of the last event"),
    FIELD(struct msg_target, event_id, 7, FIELD_STRING, .max = PUBLISH_BYTES_MAX,
          .meaning = "reply: of the signal"),
    FIELD(struct msg_target, event_source, 8, FIELD_STRING, .max = PUBLISH_BYTES_MAX,
          .meaning = "reply: of the signal"),
    /* It stays the last field of STATE, for node/replica/base/suspect.c. */
    FIELD(struct msg_target, asked_us, 9, FIELD_U64, .meaning = "state: set by the leader"),
    FIELD(struct msg_target, omissions, 10, FIELD_U8, .meaning = "follow: what to leave out"),
    FIELD(struct msg_target, started_run, 11, FIELD_ID,
          .meaning = "with a workflow ID: this run, or its newest continuation or fork"),
    FIELD(struct msg_target, includes_children, 12, FIELD_BOOL,
          .meaning = "follow: also the streams of its descendants"),
};
SCHEMA_LOOPS(target)
const struct schema schema_target = SCHEMA_LOOPED("target", struct msg_target, target);

#define WIRE_BOOL   FIELD_BOOL
#define WIRE_NUMBER FIELD_U32
#define WIRE_EFFECT FIELD_U8
#define WIRE_TEXT   FIELD_STRING
#define WIRE_VALUE  FIELD_VALUE
#define WIRE_TABLE  FIELD_BINARY

#define CONTROL_IS(a, b) (offsetof(struct msg_control, a) == offsetof(struct msg_control, b))
#define IS_PAYLOAD(member)                                                                         \
    (CONTROL_IS(member, input) || CONTROL_IS(member, output) || CONTROL_IS(member, variables))

static const struct field control_fields[] = {
    FIELD(struct msg_control, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_control, workflow_id, 2, FIELD_STRING, .max = WORKFLOW_ID_BYTES_MAX,
          .meaning = "its newest run"),
    FIELD(struct msg_control, run, 3, FIELD_ID, .meaning = "or exactly this run"),
    FIELD(struct msg_control, act, 4, FIELD_U8, .is_required = true,
          .meaning = "1 cancel, 2 terminate, 3 pause, 4 resume, 5 retry, 6 skip, 7 delete, 8 set, "
                     "9 move, 10 migrate, 11 fork, 20 give up, 21 delete with children, "
                     "28 skip signals, 29 settle"),
#define REPAIR_OPTION(member, number, kind, max_, meaning_, ...)                                   \
    FIELD(struct msg_control, member, number, WIRE_##kind, .max = (max_),                          \
          .takes_handles = IS_PAYLOAD(member), .meaning = (meaning_)),
#include "proto/messages/repair_options.def"
    FIELD(struct msg_control, required_level, 127, FIELD_U32,
          .meaning = "the cluster version that the options need"),
};
const struct schema schema_control = SCHEMA("control", struct msg_control, control_fields);

static const struct field publish_fields[] = {
    FIELD(struct msg_publish, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_publish, event, 2, FIELD_VALUE, .is_required = true, .max = VALUE_BYTES_MAX,
          .meaning = "attributes and data as CloudEvents 1.0 has them; at least a type"),
    FIELD(struct msg_publish, keep_ms, 3, FIELD_U64, .meaning = "the time to live; 0: an hour"),
    FIELD(struct msg_publish, by, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "who sends it, as the caller tells it"),
    FIELD(struct msg_publish, is_for_run, 5, FIELD_BOOL, .meaning = "for the run of the next two"),
    FIELD(struct msg_publish, workflow_id, 6, FIELD_STRING, .max = WORKFLOW_ID_BYTES_MAX,
          .meaning = "its newest run"),
    FIELD(struct msg_publish, run, 7, FIELD_ID, .meaning = "this one"),
    FIELD(struct msg_publish, visit, 8, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "only if the run is still at this task visit"),
    FIELD(struct msg_publish, wants_reply, 9, FIELD_BOOL, .meaning = "for REPLY"),
    FIELD(struct msg_publish, definition, 10, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "to start"),
    FIELD(struct msg_publish, version, 11, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "to start"),
    FIELD(struct msg_publish, input, 12, FIELD_VALUE, .takes_handles = true, .max = VALUE_BYTES_MAX,
          .meaning = "to start"),
    FIELD(struct msg_publish, on_reuse, 13, FIELD_U8, .meaning = "to start"),
    FIELD(struct msg_publish, baggage, 14, FIELD_STRING, .max = BAGGAGE_BYTES_MAX,
          .meaning = "to start"),
    FIELD(struct msg_publish, started_run, 15, FIELD_ID, .meaning = "the newest of its lineage"),
    FIELD(struct msg_publish, nonce, 16, FIELD_U64, .meaning = "as in a start"),
};
const struct schema schema_publish = SCHEMA("publish", struct msg_publish, publish_fields);

static const struct field retention_fields[] = {
    FIELD(struct msg_retention, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default; of RETENTION: all"),
    FIELD(struct msg_retention, definition, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all that have no rule of their own"),
    FIELD(struct msg_retention, keep_s, 3, FIELD_U64, .meaning = "seconds; 0: for ever"),
    FIELD(struct msg_retention, is_removed, 4, FIELD_BOOL, .meaning = "there is no such rule"),
    FIELD(struct msg_retention, keep_failed_s, 11, FIELD_U64, .meaning = "0: keep_s"),
    FIELD(struct msg_retention, change, 12, FIELD_U8, .max = RETENTION_RESUME,
          .meaning = "0: the rule; 1: suspend all rules; 2: resume them"),
};
const struct schema schema_retention = SCHEMA("retention", struct msg_retention, retention_fields);

static const struct field schedule_fields[] = {
    FIELD(struct msg_schedule, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_schedule, definition, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "the name of the schedule: DEFINITION or DEFINITION:KEY"),
    FIELD(struct msg_schedule, act, 3, FIELD_U8,
          .meaning = "1 pause, 2 resume, 3 trigger, 4 backfill, 5 trigger that respects overlap, "
                     "6 dry run of a backfill, 7 stop the backfill, 8 set, 9 delete"),
    FIELD(struct msg_schedule, from_us, 4, FIELD_U64, .meaning = "backfill: microseconds of 1970"),
    FIELD(struct msg_schedule, until_us, 5, FIELD_U64, .meaning = "likewise, not included"),
    FIELD(struct msg_schedule, settings, 6, FIELD_VALUE, .max = VALUE_BYTES_MAX, .meaning = "set"),
};
const struct schema schema_schedule = SCHEMA("schedule", struct msg_schedule, schedule_fields);

static const struct field limit_act_fields[] = {
    FIELD(struct msg_limit, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_limit, type, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the steps"),
    FIELD(struct msg_limit, act, 3, FIELD_U8, .meaning = "1 set, 2 remove, 3 pause, 4 resume"),
    FIELD(struct msg_limit, document, 4, FIELD_VALUE, .max = VALUE_BYTES_MAX,
          .meaning = "set: all that limits them"),
    FIELD(struct msg_limit, key, 5, FIELD_STRING, .max = CONTROL_TEXT_BYTES_MAX,
          .meaning = "pause, resume: only steps of this key; empty: all"),
};
const struct schema schema_limit_act = SCHEMA("limit-act", struct msg_limit, limit_act_fields);

static const struct field quota_fields[] = {
    FIELD(struct msg_quota, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_quota, document, 2, FIELD_VALUE, .max = CONTROL_TEXT_BYTES_MAX,
          .meaning = "all that it may use; absent: it has no quota any more"),
};
const struct schema schema_quota = SCHEMA("quota", struct msg_quota, quota_fields);

static const struct field receipt_fields[] = {
    FIELD(struct msg_receipt, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_receipt, answer, 2, FIELD_VALUE, .max = RECEIPT_BYTES_MAX,
          .meaning = "stored unless the request has one; absent: only look it up"),
};
const struct schema schema_receipt = SCHEMA("receipt", struct msg_receipt, receipt_fields);

static const struct field serve_record_fields[] = {
    FIELD(struct msg_serve_record, version, 1, FIELD_U64, .meaning = "that is replaced"),
    FIELD(struct msg_serve_record, value, 2, FIELD_VALUE, .max = SERVE_RECORD_BYTES_MAX,
          .meaning = "absent: only read the record"),
    FIELD(struct msg_serve_record, namespace_name, 3, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of a login record; empty: default"),
    FIELD(struct msg_serve_record, type, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of a login record: a step type of the caller"),
    FIELD(struct msg_serve_record, name, 5, FIELD_BINARY, .max = 32,
          .meaning = "of a login record; empty: the problem of the type"),
};
const struct schema schema_serve =
    SCHEMA("serve record", struct msg_serve_record, serve_record_fields);

static const struct field batch_fields[] = {
    FIELD(struct msg_batch, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default; of BATCHES: all"),
    FIELD(struct msg_batch, act, 2, FIELD_U8,
          .meaning = "1 begin, 2 pause, 3 resume, 4 stop, 5 begin with a list or a renewal, "
                     "6 begin with a required level, 7 audit a deletion from an archive"),
    FIELD(struct msg_batch, batch, 3, FIELD_ID, .meaning = "which one; of begin none"),
    FIELD(struct msg_batch, query, 4, FIELD_STRING, .max = QUERY_BYTES_MAX,
          .meaning = "begin: of which runs, as FIND has it"),
    FIELD(struct msg_batch, control, 5, FIELD_MESSAGE, .schema = &schema_control,
          .meaning = "begin: what each of them is asked; it names none"),
    FIELD(struct msg_batch, event, 6, FIELD_VALUE, .max = VALUE_BYTES_MAX,
          .meaning = "begin: what each of them is sent instead, as PUBLISH has it"),
    FIELD(struct msg_batch, rate, 7, FIELD_U32,
          .meaning = "begin: at most so many runs in the time of the next; 0: 100"),
    FIELD(struct msg_batch, rate_s, 8, FIELD_U32, .meaning = "seconds; 0: one"),
    FIELD(struct msg_batch, list, 9, FIELD_BINARY, .max = BATCH_LIST_BYTES_MAX,
          .meaning = "workflow IDs or run IDs, each followed by a line feed"),
    FIELD(struct msg_batch, lists_keys, 10, FIELD_BOOL, .meaning = "idempotency keys instead"),
    FIELD(struct msg_batch, after, 11, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of an evaluation: `next` of the previous page"),
};
const struct schema schema_batch = SCHEMA("batch", struct msg_batch, batch_fields);

static const struct field list_fields[] = {
    FIELD(struct msg_list, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all"),
    FIELD(struct msg_list, definition, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all"),
    FIELD(struct msg_list, status, 3, FIELD_STRING, .max = NAME_BYTES_MAX, .meaning = "empty: all"),
    FIELD(struct msg_list, limit, 4, FIELD_U32, .meaning = "0: 50; at most 1000"),
    FIELD(struct msg_list, after, 5, FIELD_BINARY, .max = 512,
          .meaning = "next of the page before"),
    FIELD(struct msg_list, query, 6, FIELD_STRING, .max = QUERY_BYTES_MAX,
          .meaning = "of FIND: which ones; empty: all"),
    FIELD(struct msg_list, is_count, 7, FIELD_BOOL, .meaning = "of FIND: only how many"),
    FIELD(struct msg_list, asked_us, 8, FIELD_U64,
          .meaning = "of FIND: the moment that `2h ago` counts from"),
    FIELD(struct msg_list, has_details, 9, FIELD_BOOL,
          .meaning =
              "of LIST and FIND: with tasks and errors; of DEFINITION_LIST: the client knows "
              "that `observe` permits it"),
};
const struct schema schema_list = SCHEMA("list", struct msg_list, list_fields);

static const struct field incidents_fields[] = {
    FIELD(struct msg_incidents, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all"),
    FIELD(struct msg_incidents, cause, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "one by one; empty: a line for each cause"),
    FIELD(struct msg_incidents, limit, 3, FIELD_U32, .meaning = "0: 50; at most 1000"),
    FIELD(struct msg_incidents, after, 4, FIELD_BINARY, .max = 512,
          .meaning = "next of the page before"),
};
const struct schema schema_incidents = SCHEMA("incidents", struct msg_incidents, incidents_fields);

static const struct field events_fields[] = {
    FIELD(struct msg_events, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all"),
    FIELD(struct msg_events, definition, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all"),
    FIELD(struct msg_events, types, 3, FIELD_STRING, .max = QUERY_BYTES_MAX,
          .meaning = "names, a comma between two; empty: all"),
    FIELD(struct msg_events, after, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "next of the page before, an index, or now"),
    FIELD(struct msg_events, wait_ms, 5, FIELD_U32,
          .meaning = "without any, the answer waits so long for the first"),
    FIELD(struct msg_events, omit_payloads, 6, FIELD_BOOL,
          .meaning = "only the values that statistics need"),
};
const struct schema schema_events = SCHEMA("events", struct msg_events, events_fields);

static const struct field workers_fields[] = {
    FIELD(struct msg_workers, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: all"),
    FIELD(struct msg_workers, worker, 2, FIELD_STRING, .max = WORKER_TEXT_BYTES_MAX,
          .meaning = "its session, program, host or host:pid; empty: all"),
    FIELD(struct msg_workers, is_over, 3, FIELD_BOOL,
          .meaning = "drain: they are handed steps again"),
};
const struct schema schema_workers = SCHEMA("workers", struct msg_workers, workers_fields);

static const struct field definition_fields[] = {
    FIELD(struct msg_definition, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_definition, name, 2, FIELD_STRING, .is_required = true, .max = NAME_BYTES_MAX,
          .meaning = "of the definition"),
    FIELD(struct msg_definition, version, 3, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: the newest"),
};
const struct schema schema_definition =
    SCHEMA("definition", struct msg_definition, definition_fields);

static const struct field init_fields[] = {
    FIELD(struct msg_init, voters, 2, FIELD_U32, .meaning = "that the cluster is to have; 0: 3"),
};
const struct schema schema_init = SCHEMA("init", struct msg_init, init_fields);

static const struct field join_at_fields[] = {
    FIELD(struct msg_join_at, token, 1, FIELD_STRING, .is_required = true,
          .max = JOIN_TOKEN_BYTES_MAX, .meaning = "a join token"),
};
const struct schema schema_join_at = SCHEMA("join-at", struct msg_join_at, join_at_fields);

static const struct field members_fields[] = {
    FIELD(struct msg_members, remove, 1, FIELD_STRING, .is_list = true, .max = MEMBERS_MAX,
          .meaning = "names of nodes that are to leave"),
    FIELD(struct msg_members, voters, 2, FIELD_U32,
          .meaning = "that the cluster is to have; 0: as many as before"),
    FIELD(struct msg_members, standby, 3, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "a learner that becomes a standby"),
    FIELD(struct msg_members, end_standby, 4, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "a standby that becomes a learner"),
    FIELD(struct msg_members, resumes, 5, FIELD_BOOL, .meaning = "ends the pause of a restore"),
};
const struct schema schema_members = SCHEMA("members", struct msg_members, members_fields);

static const struct field transfer_fields[] = {
    FIELD(struct msg_transfer, node, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "name or id of the node that is to lead; empty: who would be the best?"),
};
const struct schema schema_transfer = SCHEMA("transfer", struct msg_transfer, transfer_fields);

static const struct field status_fields[] = {
    FIELD(struct msg_status, is_of_all, 1, FIELD_BOOL, .meaning = "of the other nodes, too"),
};
const struct schema schema_status = SCHEMA("status", struct msg_status, status_fields);

static const struct field drain_fields[] = {
    FIELD(struct msg_drain, node, 1, FIELD_U64, .is_required = true,
          .meaning = "id of the node that is meant"),
    FIELD(struct msg_drain, is_over, 2, FIELD_BOOL, .meaning = "it may lead again"),
    FIELD(struct msg_drain, is_maintenance, 3, FIELD_BOOL, .meaning = "of the whole machine"),
};
const struct schema schema_drain = SCHEMA("drain", struct msg_drain, drain_fields);

static const struct field compact_fields[] = {
    FIELD(struct msg_compact, node, 1, FIELD_U64, .is_required = true,
          .meaning = "id of the node that is meant"),
};
const struct schema schema_compact = SCHEMA("compact", struct msg_compact, compact_fields);

static const struct field backup_fields[] = {
    FIELD(struct msg_backup, place, 1, FIELD_BINARY, .max = 1024,
          .meaning = "as it came with the piece before; empty: the first piece"),
};
const struct schema schema_backup = SCHEMA("backup", struct msg_backup, backup_fields);

static const struct field revoke_fields[] = {
    FIELD(struct msg_revoke, name, 1, FIELD_STRING, .is_required = true, .max = NAME_BYTES_MAX,
          .meaning = "of the credential"),
    FIELD(struct msg_revoke, login, 2, FIELD_ID, .meaning = "the browser session that ends"),
};
const struct schema schema_revoke = SCHEMA("revoke", struct msg_revoke, revoke_fields);

static const struct field handout_fields[] = {
    FIELD(struct msg_handout, fence, 1, FIELD_MESSAGE, .is_required = true, .schema = &schema_fence,
          .meaning = "of this hand-out"),
    FIELD(struct msg_handout, run, 2, FIELD_ID, .is_required = true, .meaning = "the run"),
    FIELD(struct msg_handout, step, 3, FIELD_U32, .is_required = true,
          .meaning = "step number in the run"),
    FIELD(struct msg_handout, attempt, 4, FIELD_U32, .meaning = "from 1"),
    FIELD(struct msg_handout, type, 5, FIELD_STRING, .is_required = true, .max = NAME_BYTES_MAX,
          .meaning = "step type"),
    FIELD(struct msg_handout, namespace_name, 6, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the run"),
    FIELD(struct msg_handout, workflow_id, 7, FIELD_STRING, .max = WORKFLOW_ID_BYTES_MAX,
          .meaning = "of the run"),
    FIELD(struct msg_handout, idempotency_key, 8, FIELD_STRING, .max = 256,
          .meaning = "the same over all attempts"),
    FIELD(struct msg_handout, input, 9, FIELD_VALUE, .takes_handles = true, .max = VALUE_BYTES_MAX,
          .meaning = "arguments"),
    FIELD(struct msg_handout, deadline_ms, 10, FIELD_U64, .meaning = "cluster clock; 0: none"),
    FIELD(struct msg_handout, is_at_most_once, 11, FIELD_BOOL, .meaning = "never handed out again"),
    FIELD(struct msg_handout, checkpoint, 15, FIELD_VALUE, .meaning = "of an earlier attempt"),
    FIELD(struct msg_handout, callback_token, 20, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of a step with a callback URL"),
    FIELD(struct msg_handout, has_compensation, 21, FIELD_BOOL, .meaning = "its task has one"),
    FIELD(struct msg_handout, is_in_doubt, 22, FIELD_BOOL,
          .meaning = "an earlier attempt may have had an effect"),
    FIELD(struct msg_handout, is_compensation, 23, FIELD_BOOL,
          .meaning = "it compensates another step"),
    FIELD(struct msg_handout, output_filter, 24, FIELD_STRING, .max = EXPRESSION_BYTES_MAX,
          .meaning = "the jq program that reduces a result that is too large"),
    /* 25 was used */
    FIELD(struct msg_handout, empty_segment, 26, FIELD_U8,
          .meaning = "of its path: 1 an inner one, 2 the last, 3 possibly the last, 4 null; "
                     "5 in its query; 6 accepted"),
    FIELD(struct msg_handout, baggage, 30, FIELD_STRING, .max = BAGGAGE_BYTES_MAX,
          .meaning = "of the run"),
    FIELD(struct msg_handout, argument_notes, 31, FIELD_VALUE,
          .meaning = "the engine's warning about its arguments, and their lost idempotency keys"),
};
SCHEMA_LOOPS(handout)
const struct schema schema_handout = SCHEMA_LOOPED("handout", struct msg_handout, handout);

static const struct field handouts_fields[] = {
    FIELD(struct msg_handouts, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_handouts, term, 2, FIELD_U64, .is_required = true,
          .meaning = "of the attachment"),
    FIELD(struct msg_handouts, attachment, 3, FIELD_U64, .is_required = true,
          .meaning = "taken only under the newest"),
    FIELD(struct msg_handouts, handouts, 4, FIELD_MESSAGE, .is_list = true,
          .max = SESSION_CREDIT_MAX, .schema = &schema_handout, .meaning = "steps to run"),
    FIELD(struct msg_handouts, clock_ms, 5, FIELD_U64,
          .meaning = "the cluster's clock when they were recorded; 0: sent again"),
    FIELD(struct msg_handouts, monotonic_ms, 6, FIELD_U64,
          .meaning = "the leader's monotonic clock then"),
};
SCHEMA_LOOPS(handouts)
const struct schema schema_handouts = SCHEMA_LOOPED("handouts", struct msg_handouts, handouts);

static const struct field withdrawn_fields[] = {
    FIELD(struct msg_withdrawn, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_withdrawn, term, 2, FIELD_U64, .is_required = true,
          .meaning = "of the attachment"),
    FIELD(struct msg_withdrawn, attachment, 3, FIELD_U64, .is_required = true,
          .meaning = "the newest"),
    FIELD(struct msg_withdrawn, fences, 4, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "hand-outs that ended without a report"),
};
const struct schema schema_withdrawn = SCHEMA("withdrawn", struct msg_withdrawn, withdrawn_fields);

static const struct field heartbeat_fields[] = {
    FIELD(struct msg_heartbeat, partition, 1, FIELD_U32, .meaning = "which partition"),
    FIELD(struct msg_heartbeat, term, 2, FIELD_U64, .is_required = true,
          .meaning = "of the attachment"),
    FIELD(struct msg_heartbeat, attachment, 3, FIELD_U64, .is_required = true,
          .meaning = "the newest"),
    FIELD(struct msg_heartbeat, sent_ms, 4, FIELD_U64,
          .meaning = "on the session's clock; the answer repeats it"),
    FIELD(struct msg_heartbeat, clock_ms, 5, FIELD_U64,
          .meaning = "in the answer: the cluster's clock"),
    FIELD(struct msg_heartbeat, monotonic_ms, 6, FIELD_U64,
          .meaning = "in the answer: the leader's monotonic clock"),
    FIELD(struct msg_heartbeat, is_confirmation, 7, FIELD_BOOL,
          .meaning = "of assignments; it gets no response"),
};
const struct schema schema_heartbeat = SCHEMA("heartbeat", struct msg_heartbeat, heartbeat_fields);

static const struct field goodbye_fields[] = {
    FIELD(struct msg_goodbye, session, 1, FIELD_ID, .is_required = true,
          .meaning = "gone for good"),
    FIELD(struct msg_goodbye, begun, 2, FIELD_MESSAGE, .is_list = true, .max = SESSION_HELD_MAX,
          .schema = &schema_fence, .meaning = "hand-outs that may have begun"),
    FIELD(struct msg_goodbye, is_begun_known, 3, FIELD_BOOL,
          .meaning = "those are all: no other one has begun, or ever will"),
};
const struct schema schema_goodbye = SCHEMA("goodbye", struct msg_goodbye, goodbye_fields);
