#include <sodium.h>

#include "proto/base/limits.h"
#include "proto/messages/client_messages.h"

static const struct field finish_fields[] = {
    FIELD(struct msg_finish, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the run; empty: any"),
    FIELD(struct msg_finish, key, 2, FIELD_STRING, .max = 1024,
          .meaning = "the idempotency key of the step, or its callback token"),
    FIELD(struct msg_finish, outcome, 3, FIELD_U8, .is_required = true,
          .meaning = "completed or failed"),
    FIELD(struct msg_finish, output, 4, FIELD_VALUE, .takes_handles = true, .max = VALUE_BYTES_MAX,
          .meaning = "of a completed step"),
    FIELD(struct msg_finish, fault, 5, FIELD_MESSAGE, .schema = &schema_fault,
          .meaning = "of a failed step"),
};
const struct schema schema_finish = SCHEMA("finish", struct msg_finish, finish_fields);

static const struct field task_act_fields[] = {
    FIELD(struct msg_task_act, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default"),
    FIELD(struct msg_task_act, id, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the human task"),
    FIELD(struct msg_task_act, act, 3, FIELD_U8, .is_required = true,
          .meaning = "1 claim, 2 release, 3 complete, 4 reassign, 5 withdraw a request"),
    FIELD(struct msg_task_act, data, 4, FIELD_VALUE, .max = VALUE_BYTES_MAX,
          .meaning = "the filled form"),
    FIELD(struct msg_task_act, users, 5, FIELD_STRING, .is_list = true,
          .meaning = "the new candidates"),
    FIELD(struct msg_task_act, groups, 6, FIELD_STRING, .is_list = true,
          .meaning = "the new candidates"),
    FIELD(struct msg_task_act, from, 7, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "the user to replace; empty: all candidates"),
    FIELD(struct msg_task_act, reason, 8, FIELD_STRING, .max = 1024, .meaning = "for the history"),
    FIELD(struct msg_task_act, revision, 9, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of the task as it was shown; empty: any"),
};
const struct schema schema_task_act = SCHEMA("task-act", struct msg_task_act, task_act_fields);

static const struct field tasks_fields[] = {
    FIELD(struct msg_tasks, namespace_name, 1, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "empty: default, or for a page all that are permitted"),
    FIELD(struct msg_tasks, id, 2, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "of one human task; empty: a page"),
    FIELD(struct msg_tasks, limit, 3, FIELD_U32, .meaning = "of the page"),
    FIELD(struct msg_tasks, after, 4, FIELD_BINARY, .max = NAME_BYTES_MAX,
          .meaning = "next of the previous page"),
    FIELD(struct msg_tasks, viewer.name, 5, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "set by the node"),
    FIELD(struct msg_tasks, viewer.groups, 6, FIELD_STRING, .is_list = true, .max = GROUPS_MAX,
          .meaning = "set by the node"),
    FIELD(struct msg_tasks, viewer.is_admin, 7, FIELD_BOOL, .meaning = "set by the node"),
    FIELD(struct msg_tasks, workflow_id, 8, FIELD_STRING, .max = WORKFLOW_ID_BYTES_MAX,
          .meaning = "only the tasks of this workflow"),
    FIELD(struct msg_tasks, viewer.rights, 9, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_right, .meaning = "set by the node"),
    FIELD(struct msg_tasks, viewer.subject, 10, FIELD_BINARY, .max = SUBJECT_BYTES,
          .meaning = "set by the node"),
    FIELD(struct msg_tasks, viewer.created_us, 11, FIELD_U64, .meaning = "set by the node"),
    FIELD(struct msg_tasks, user, 12, FIELD_STRING, .max = NAME_BYTES_MAX,
          .meaning = "for an operator: only the tasks of this user"),
    FIELD(struct msg_tasks, viewer.email, 13, FIELD_STRING, .meaning = "set by the node"),
    FIELD(struct msg_tasks, words, 14, FIELD_STRING, .max = 1024,
          .meaning = "of a search: only the tasks that show all of them"),
    FIELD(struct msg_tasks, is_decided, 15, FIELD_BOOL,
          .meaning = "of a search: the tasks that the viewer has completed"),
};
const struct schema schema_tasks = SCHEMA("tasks", struct msg_tasks, tasks_fields);

struct task_viewer task_viewer_of(const struct credential_row *credential)
{
    return (struct task_viewer){.name = credential->name,
                                .subject = credential->subject,
                                .email = credential->email,
                                .groups = credential->groups,
                                .rights = credential->rights,
                                .created_us = credential->created_us,
                                .is_admin = rights_have(&credential->rights, VERB_ADMIN)};
}

struct id128 requester_of(const struct task_viewer *viewer)
{
    uint8_t created[crypto_generichash_KEYBYTES_MIN] = {0};
    struct bytes name = viewer->name, key = bytes_of(created, sizeof created);
    struct id128 requester = {{0}};
    be64_put(created, viewer->created_us);
    if (viewer->subject.size > 0) {
        /* The prefix stays, so that another issuer cannot claim the subject. */
        const uint8_t *colon = memchr(name.data, ':', name.size);
        name.size = colon != NULL ? (size_t)(colon - name.data) : name.size;
        key = viewer->subject;
    }
    (void)crypto_generichash(requester.byte, sizeof requester.byte, name.data, name.size, key.data,
                             key.size);
    return requester;
}

struct id128 requester_request_id(struct id128 requester, struct id128 request)
{
    struct id128 id;
    (void)crypto_generichash(id.byte, sizeof id.byte, request.byte, sizeof request.byte,
                             requester.byte, sizeof requester.byte);
    return id;
}
