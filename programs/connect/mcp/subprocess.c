#include "programs/connect/mcp/subprocess.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "programs/common/exec/step_program.h"
#include "programs/connect/call/values.h"
#include "programs/connect/http/content.h"

enum {
    INPUT,
    OUTPUT,
    ERRORS,
    STREAMS,
    EXIT_MS = 1000, /* from the end of its input to SIGTERM */
    POLL_MS = 60 * 1000,
    CHUNK_BYTES = 64 << 10,
    ERRORS_BYTES_SHOWN = 1000,
};

struct subprocess {
    struct session session;
    pid_t pid;
    int exit_fd;          /* readable when the process has exited */
    int fds[STREAMS];     /* the connector's ends; -1: closed */
    struct buffer input;  /* not yet written */
    struct buffer output; /* not yet parsed */
    struct buffer errors; /* the end of its standard error */
};

/* ---- streams ---- */

static void fd_close(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static void buffer_drop(struct buffer *buffer, size_t size)
{
    if (size > 0)
        memmove(buffer->data, buffer->data + size, buffer->size - size);
    buffer->size -= size;
}

static void stream_read(int *fd, struct buffer *into)
{
    char chunk[CHUNK_BYTES];
    const ssize_t size = read(*fd, chunk, sizeof chunk);
    if (size > 0)
        buffer_append(into, chunk, (size_t)size);
    else if (size == 0 || (errno != EAGAIN && errno != EINTR))
        fd_close(fd);
}

static void errors_read(struct subprocess *server)
{
    stream_read(&server->fds[ERRORS], &server->errors);
    if (server->errors.size > CHUNK_BYTES)
        buffer_drop(&server->errors, server->errors.size - CHUNK_BYTES);
}

static void input_write(struct subprocess *server)
{
    const ssize_t size = send(server->fds[INPUT], server->input.data, server->input.size,
                              MSG_NOSIGNAL | MSG_DONTWAIT);
    if (size >= 0)
        buffer_drop(&server->input, (size_t)size);
    else if (errno != EAGAIN && errno != EINTR)
        fd_close(&server->fds[INPUT]);
}

static enum pawl_error exit_report(struct subprocess *server, const struct rpc *rpc)
{
    static const char exited[] = "exited without a response";
    struct call *call = server->session.call;
    struct buffer masked = {0}, why = {0};
    errors_read(server);
    masks_write(&call->masks, buffer_bytes(&server->errors), &masked);
    buffer_append(&why, exited, strlen(exited));
    buffer_append(&why, ": ", masked.size > 0 ? 2 : 0);
    utf8_keep_last(buffer_bytes(&masked), ERRORS_BYTES_SHOWN, &why);
    buffer_done(&masked);
    const char *text = (const char *)arena_take(&call->arena, &why).data;
    return rpc_lost(&server->session, rpc, text != NULL ? text : exited);
}

/* Waits once, and moves the bytes that are ready. */
static enum pawl_error streams_pump(struct subprocess *server, const struct rpc *rpc)
{
    enum { EXITED = STREAMS, CANCELLED, POLLERS };
    const struct session *session = &server->session;
    struct call *call = session->call;
    struct pollfd pollers[POLLERS] = {
        [INPUT] = {.fd = server->input.size > 0 ? server->fds[INPUT] : -1, .events = POLLOUT},
        [OUTPUT] = {.fd = server->fds[OUTPUT], .events = POLLIN},
        [ERRORS] = {.fd = server->fds[ERRORS], .events = POLLIN},
        [EXITED] = {.fd = server->exit_fd, .events = POLLIN},
        [CANCELLED] = {.fd = call->running.ending.fd, .events = POLLIN}};
    const uint64_t now_ms = ending_now_ms();
    uint64_t wait_ms = ending_left_ms(&call->running.ending);
    if (wait_ms == 0 || pawl_task_is_withdrawn(call->task) ||
        !call_await_memory(call, server->output.size))
        return PAWL_E_CANCELLED;
    if (now_ms >= session->deadline_ms)
        return rpc_lost(session, rpc, "did not respond in time");
    wait_ms = wait_ms < session->deadline_ms - now_ms ? wait_ms : session->deadline_ms - now_ms;
    if (poll(pollers, POLLERS, wait_ms < POLL_MS ? (int)wait_ms : POLL_MS) < 0 && errno != EINTR)
        return PAWL_E_IO;
    if (pollers[INPUT].revents != 0)
        input_write(server);
    if (pollers[ERRORS].revents != 0)
        errors_read(server);
    const size_t size_before = server->output.size;
    if (pollers[OUTPUT].revents != 0 || pollers[EXITED].revents != 0)
        stream_read(&server->fds[OUTPUT], &server->output);
    if (server->output.is_failed)
        return call_refuse(call, "runtime", "a message of %s has more than %d MiB", session->server,
                           RESPONSE_BYTES_MAX >> 20);
    return pollers[EXITED].revents != 0 && server->output.size == size_before
               ? exit_report(server, rpc)
               : PAWL_OK;
}

/* ---- messages ---- */

static void pong_queue(struct subprocess *server, struct bytes ping)
{
    static const char before[] = "{\"jsonrpc\":\"2.0\",\"result\":{},\"id\":";
    const struct bytes id = json_text_of(&server->session.call->arena, value_member(ping, "id"));
    buffer_append(&server->input, before, strlen(before));
    buffer_append(&server->input, id.data, id.size);
    buffer_append(&server->input, "}\n", 2);
}

/* Takes complete lines up to the response. A line that is not an object, such as a banner, is
 * skipped. */
static enum pawl_error lines_take(struct subprocess *server, uint32_t id, struct reply *reply)
{
    const struct bytes output = buffer_bytes(&server->output);
    const uint8_t *end;
    size_t at = 0;
    while (reply->message.size == 0 && at < output.size &&
           (end = memchr(output.data + at, '\n', output.size - at)) != NULL) {
        const struct bytes line = bytes_of(output.data + at, (size_t)(end - output.data) - at);
        enum rpc_kind kind = RPC_IGNORED;
        struct bytes message = {0};
        at += line.size + 1;
        if (bytes_have_prefix(line, KEY("{")))
            TRY(rpc_receive(&server->session, line, id, &kind, &message));
        if (kind == RPC_PING)
            pong_queue(server, message);
        if (kind == RPC_RESPONSE)
            reply->message = message;
    }
    buffer_drop(&server->output, at);
    return PAWL_OK;
}

static enum pawl_error message_send(struct session *session, const struct rpc *rpc,
                                    struct reply *reply_out)
{
    struct subprocess *server = (struct subprocess *)session;
    const struct bytes text = rpc_text(session->call, rpc);
    buffer_append(&server->input, text.data, text.size);
    buffer_append(&server->input, "\n", 1);
    if (text.data == NULL || server->input.is_failed)
        return PAWL_E_NO_MEMORY;
    if (rpc->is_write)
        effect_send(&session->call->effect);
    while (rpc->id != 0 && reply_out->message.size == 0) {
        TRY(streams_pump(server, rpc));
        TRY(lines_take(server, rpc->id, reply_out));
    }
    return PAWL_OK;
}

/* ---- the command ---- */

/* Makes "NAME=VALUE", or only the text of `value` if `name` is empty. */
static enum pawl_error word_make(struct call *call, struct bytes name, struct bytes value,
                                 char **word_out)
{
    struct buffer text = {0};
    buffer_append(&text, name.data, name.size);
    buffer_append(&text, "=", name.size > 0);
    value_text_append(value, &text);
    const struct bytes word = arena_take(&call->arena, &text);
    *word_out = word.data != NULL ? arena_string(&call->arena, word) : NULL;
    if (*word_out == NULL)
        return PAWL_E_NO_MEMORY;
    return memchr(word.data, '\0', word.size) == NULL
               ? PAWL_OK
               : call_refuse(call, "configuration", "a command or a variable has a zero byte");
}

static enum pawl_error words_read(struct call *call, struct bytes settings, struct program *program)
{
    const struct bytes arguments = value_member(settings, "arguments"), no_name = {0};
    char **words = arena_array(&call->arena, element_count(arguments) + 2, sizeof *words);
    struct pawl_diag diag = {0};
    struct bytes value;
    size_t count = 1;
    if (words == NULL)
        return PAWL_E_NO_MEMORY;
    program->words = words;
    TRY(word_make(call, no_name, value_member(settings, "command"), &words[0]));
    for (struct value_cursor elements = elements_of(arguments); element_next(&elements, &value);)
        TRY(word_make(call, no_name, value, &words[count++]));
    if (program_find(words[0], &diag) == PAWL_OK)
        return PAWL_OK;
    return call_refuse(call, "configuration",
                       "the program '%s' was not found; 'command' is one program, and its "
                       "arguments belong under 'arguments'",
                       call_quote(call, bytes_string(words[0])));
}

/* A server is mostly a third party's program, so it does not get the connector's other variables,
 * which may hold the keys of resources. */
static bool is_inherited(struct bytes name)
{
    for (const char *const *kept =
             NAMES("HOME", "LANG", "LOGNAME", "PATH", "SHELL", "TERM", "TMPDIR", "USER");
         *kept != NULL; kept++)
        if (bytes_equal(name, bytes_string(*kept)))
            return true;
    return false;
}

static enum pawl_error environment_read(struct call *call, struct bytes given,
                                        struct program *program)
{
    struct bytes name, value;
    size_t capacity = 1, count = 0;
    for (char **pair = environ; *pair != NULL; pair++)
        capacity++;
    for (struct value_cursor members = members_of(given); member_next(&members, &name, &value);)
        capacity++;
    char **pairs = arena_array(&call->arena, capacity, sizeof *pairs);
    if (pairs == NULL)
        return PAWL_E_NO_MEMORY;
    for (char **pair = environ; *pair != NULL; pair++) {
        name = bytes_of(*pair, strcspn(*pair, "="));
        if (is_inherited(name) && value_map_part(given, name).size == 0)
            pairs[count++] = *pair;
    }
    for (struct value_cursor members = members_of(given); member_next(&members, &name, &value);) {
        if (name.size == 0 || memchr(name.data, '=', name.size) != NULL)
            return call_refuse(call, "configuration", "'%s' is not a valid name of a variable",
                               call_quote(call, name));
        if (value_kind_of(value) != VALUE_NULL)
            TRY(word_make(call, name, value, &pairs[count++]));
    }
    program->environment = step_environment(call->task, pairs, &call->arena);
    return program->environment != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

/* ---- the process ---- */

static void subprocess_close(struct session *session)
{
    struct subprocess *server = (struct subprocess *)session;
    struct ending *ending = &session->call->running.ending;
    struct pollfd exited = {.fd = server->exit_fd, .events = POLLIN};
    fd_close(&server->fds[INPUT]);
    ending_ask(ending, ending_now_ms() + EXIT_MS);
    for (int wait_ms; exited.fd >= 0 && (wait_ms = ending_look(ending, server->pid)) >= 0;)
        if (poll(&exited, 1, wait_ms) > 0)
            break;
    kill(-server->pid, SIGKILL); /* also whatever it has started */
    while (waitpid(server->pid, NULL, 0) < 0 && errno == EINTR)
        continue;
    fd_close(&server->fds[OUTPUT]);
    fd_close(&server->fds[ERRORS]);
    fd_close(&server->exit_fd);
    buffer_done(&server->input);
    buffer_done(&server->output);
    buffer_done(&server->errors);
}

/* Returns 0 or an errno. The input is a socket, because writing to one can avoid SIGPIPE. */
static int subprocess_start(struct subprocess *server, const struct program *program)
{
    int ends[STREAMS][2] = {{-1, -1}, {-1, -1}, {-1, -1}}; /* the connector's end is the first */
    int failure;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends[INPUT]) != 0 ||
        pipe2(ends[OUTPUT], O_CLOEXEC) != 0 || pipe2(ends[ERRORS], O_CLOEXEC) != 0 ||
        fcntl(ends[OUTPUT][0], F_SETFL, O_NONBLOCK) != 0 ||
        fcntl(ends[ERRORS][0], F_SETFL, O_NONBLOCK) != 0)
        failure = errno;
    else
        failure =
            program_spawn(program, ends[INPUT][1], ends[OUTPUT][1], ends[ERRORS][1], &server->pid);
    for (size_t i = 0; i < STREAMS; i++) {
        fd_close(&ends[i][1]);
        if (failure != 0)
            fd_close(&ends[i][0]);
        server->fds[i] = ends[i][0];
    }
    if (failure != 0)
        return failure;
    server->exit_fd = (int)syscall(SYS_pidfd_open, server->pid, 0);
    if (server->exit_fd >= 0)
        return 0;
    failure = errno;
    subprocess_close(&server->session);
    return failure;
}

enum pawl_error subprocess_open(const struct session *base, struct bytes settings,
                                struct session **session_out)
{
    struct call *call = base->call;
    struct subprocess *server = ARENA_NEW(&call->arena, struct subprocess);
    struct program program = {0};
    if (server == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(words_read(call, settings, &program));
    TRY(environment_read(call, value_member(settings, "environment"), &program));
    server->session = *base;
    server->session.server = call_quote(call, bytes_string(program.words[0]));
    server->session.send = message_send;
    server->session.close = subprocess_close;
    server->output.limit = RESPONSE_BYTES_MAX;
    const int failure = subprocess_start(server, &program);
    if (failure != 0)
        return call_fail(call, "runtime", "cannot start %s: %s", server->session.server,
                         strerror(failure));
    *session_out = &server->session;
    return PAWL_OK;
}
