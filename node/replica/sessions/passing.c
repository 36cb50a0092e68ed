#include "node/replica/sessions/passing.h"

#include "node/replica/base/partition.h"
#include "node/replica/membership/members.h"

static void answer(struct replica *replica, const struct client_connection *client,
                   enum pawl_error error, const char *detail)
{
    const struct msg_welcome welcome = {.error = (uint32_t)error, .detail = bytes_string(detail)};
    connection_send(replica, client->number, FRAME_WELCOME, &schema_welcome, &welcome);
}

enum pawl_error passing_begin(struct replica *replica, struct client_connection *client,
                              const struct msg_hello *hello, struct pawl_diag *diag)
{
    const struct links_port *links = &replica->options.links;
    const struct msg_member *member = members_find(&replica->partition, hello->node);
    const struct caller nobody = {.is_local = false};
    if (hello->is_passed_on || client->is_greeted)
        return diag_fail(diag, PAWL_E_INVALID, "a forwarded connection cannot be forwarded again");
    if (member == NULL)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "cannot forward the connection: unknown node %llu",
                         (unsigned long long)hello->node);
    const uint64_t number =
        links->client_dial != NULL ? links->client_dial(links->self, member->client_address) : 0;
    if (number == 0)
        return diag_fail(diag, PAWL_E_BUSY,
                         "this node has reached its limit of client connections");
    struct client_connection *way = client_connection_new(replica, number, &nobody);
    if (way == NULL) {
        links->client_close(links->self, number);
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot forward the connection: out of memory");
    }
    way->passed_to = client->number;
    client->passed_to = number;
    client->awaits_welcome = true;
    struct msg_hello passed = *hello;
    passed.node = 0;
    passed.is_passed_on = true;
    if (!client->caller.is_local)
        passed.caller = bytes_of(client->caller.key, sizeof client->caller.key);
    connection_send(replica, number, FRAME_HELLO, &schema_hello, &passed);
    return PAWL_OK;
}

bool passing_frame(struct replica *replica, struct client_connection *from, uint8_t type,
                   struct bytes body)
{
    struct client_connection *to = connection_find(replica, from->passed_to);
    const struct links_port *links = &replica->options.links;
    if (to == NULL || !links->client_send(links->self, to->number, type, body))
        return false;
    to->awaits_welcome = false;
    return true;
}

uint64_t passing_end(struct replica *replica, struct client_connection *ended)
{
    struct client_connection *left = connection_find(replica, ended->passed_to);
    if (left == NULL)
        return 0;
    left->passed_to = 0;
    if (left->awaits_welcome)
        answer(replica, left, PAWL_E_NO_LEADER, "this node cannot reach the requested node either");
    return left->number;
}

/* A member; or who can open this node's socket, and may do everything anyway. */
static bool is_believed(const struct partition *partition, const struct caller *caller)
{
    if (caller->is_local)
        return true;
    for (size_t i = 0; i < partition->members.count; i++)
        if (bytes_equal(partition->members.at[i].who.key,
                        bytes_of(caller->key, sizeof caller->key)))
            return true;
    return false;
}

enum pawl_error passing_caller(const struct replica *replica, const struct msg_hello *hello,
                               struct client_connection *connection)
{
    struct caller *caller = &connection->caller;
    if (!hello->is_passed_on)
        return PAWL_OK;
    if (!is_believed(&replica->partition, caller) ||
        (hello->caller.size != 0 && hello->caller.size != sizeof caller->key))
        return PAWL_E_INVALID;
    caller->is_local = hello->caller.size == 0;
    if (!caller->is_local)
        memcpy(caller->key, hello->caller.data, sizeof caller->key);
    connection->credential = NULL; /* of who was met before */
    return PAWL_OK;
}
